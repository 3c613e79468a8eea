#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2034
# A person brings a lost site back with one `quorate repair`. SEED selects the first journey, and JOURNEYS is their number.

bats_require_minimum_version 1.5.0
load ../scenario
load ../repair
load app
load lost-site

setup() { lab_need; }

# bats test_tags=medium
@test "one repair with at most five questions brings back the swarm, the stack and its data" {
	local seed
	for ((seed = ${SEED:-1}; seed < ${SEED:-1} + ${JOURNEYS:-1}; seed++)); do play_journey "$seed"; done
}

@test "one machine at a new address gets the whole swarm and the stack back, and the repair names what is left" {
	managers=1 workers=0 all=(node1) lost=(node1) database=node1 files=node1 source=node1 addresses=new names=old
	lose_site
	repair_start repair
	quorate_end repair
	exits repair 1
	says repair '^ran +swarm/restore'
	names repair "advertises"
	until_ 30 shop_works
}
