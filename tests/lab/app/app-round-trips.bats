#!/usr/bin/env bats
# shellcheck disable=SC2154
# Generated projects must come back whole. SEED selects them, TRIPS is their number, and TRIP='…' repeats one.

bats_require_minimum_version 1.5.0
load ../scenario
load app
load trip

# bats test_tags=medium
@test "a generated project comes back, with the oldest restic and the classic image store" {
	[[ -z ${TRIP-} ]] || skip 'TRIP selects another one'
	round_trip 1 stable classic classic
}

# bats test_tags=medium
@test "a generated project comes back, with the newest restic and Compose and the containerd image store" {
	[[ -z ${TRIP-} ]] || skip 'TRIP selects another one'
	[[ $(<"$QUORATE_LAB/node1/engine") != 20.* ]] || skip 'this engine is too old for both'
	round_trip 2 newest containerd containerd
}

# Compose 1 cannot replace a container on a new engine (https://github.com/docker/compose/issues/11742).
choose_tools() {
	[[ $(<"$QUORATE_LAB/node1/engine") != 20.* ]] || { echo "$(pick age oldest stable) classic classic"; return; }
	echo "$(pick age stable newest newest) $(pick first classic containerd) $(pick second classic containerd)"
}

@test "random projects come back, with random tools" {
	local round
	for ((round = 1; round <= ${TRIPS:-3}; round++)); do
		((round == 1)) || setup
		seed=${SEED:-1}-$round
		# shellcheck disable=SC2086 # a list of words
		round_trip ${TRIP:-$seed $(choose_tools)}
		[[ -z ${TRIP-} ]] || break
	done
}
