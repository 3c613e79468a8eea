#!/usr/bin/env bats
# shellcheck disable=SC2154
# Unlocks the managers of an autolocked swarm after a restart. The key comes from another manager or from a file.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	crash_seed
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

restart() { "$lab" kill "$@" && "$lab" start "$@" && "$lab" mark; }
locked() { [[ $(swarm_of "$1" .LocalNodeState) = locked ]]; }

# Fails if the key is in quorate's output, or in a file in quorate's working folder.
key_hidden() {
	local key
	key=$(<"$QUORATE_LAB/unlock-key")
	[[ $key = SWMKEY-* ]] || return 1
	! grep -rlF -- "$key" "$BATS_FILE_TMPDIR"
}

@test "a manager that has restarted is unlocked with the key of another manager" {
	rest_depends
	lab_up 4 --workers 1 --autolock
	restart node3
	until_ 30 locked node3
	quorate_as diagnose diagnose
	exits diagnose 1
	says diagnose 'quorate plan swarm/unlock'
	quorate_as one run swarm/unlock --yes
	exits one 0
	nothing_left_for swarm/unlock
	cli_shows "node1 node2 node3" node4
	one_leader
	key_hidden
}

@test "without a quorum and without a key, nothing is changed" {
	restart node1 node2 node3
	until_ 30 locked node1
	until_ 30 locked node3
	quorate_as refused run swarm/unlock --yes
	exits refused 4
	says refused 'key_file=FILE'
	same "" "$lab" changes
}

@test "a wrong key leaves the engines locked" {
	echo SWMKEY-1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA >"$BATS_FILE_TMPDIR/wrong"
	quorate_as wrong run swarm/unlock --yes --input key_file="$BATS_FILE_TMPDIR/wrong"
	exits wrong 1
	names wrong 'POST /swarm/unlock' key_file=FILE
	locked node1
	locked node2
}

@test "all managers are unlocked with the key from a file, although quorate is killed three times" {
	run_killed swarm/unlock --input key_file="$QUORATE_LAB/unlock-key"
	exits killed 0
	nothing_left_for swarm/unlock
	cli_shows "node1 node2 node3" node4
	one_leader
	key_hidden
}
