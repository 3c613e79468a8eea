#!/usr/bin/env bats
# shellcheck disable=SC2154
# A swarm has a custom listen port, data path port and data path addresses. Two of its four managers lose power, and an empty machine replaces one of
# these two. The recovered swarm must use the same ports and addresses. Otherwise, its nodes and containers cannot reach each other.
# quorate can read the files of the two surviving managers.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 5 --workers 1 --addresses
	"$lab" service web 4
	"$lab" kill node2 node4
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# Prints the listen port, the advertised address and the data path address of each node.
addresses() {
	local node
	for node in $(engines_up); do
		jq -r --arg node "$node" '"\($node) \(.ListenAddr | sub(".*:"; "")) \(.AdvertiseAddr) \(.DataPathAddr)"' "$QUORATE_LAB/$node/data/swarm/docker-state.json"
	done
}

forcings() { "$lab" changes | grep 'POST .*/swarm/init'; }

wanted() {
	local n
	for n in 1 2 3 5; do echo "node$n 2400 10.99.$QUORATE_LAB_NET.$n:2400 10.98.$QUORATE_LAB_NET.$n"; done
}

@test "the run recovers the swarm, with the other old manager and an empty machine" {
	rest_depends
	until_ 60 no_quorum node1
	quorate_start run run swarm/recover-quorum --yes --attest node2,node4 "${quick[@]}" \
		--input "data_path_addr={node2: 10.98.$QUORATE_LAB_NET.2}"
	once run 120 forced node1
	replace node2
	quorate_end run
	exits run 0
	# A note names each part of the state that differs from the prediction.
	same "" last_run 'select(.type == "note").text | select(test("state[.]swarm[^ ]*: "))'
	same 1 count forcings
	one_leader
	same $'node1\nnode2\nnode3' reachable_managers
}

@test "all nodes have their old ports and addresses" { same "$(wanted)" addresses; }
@test "the swarm has its old data path port" { same 5789 eval 'engine_get node1 /swarm | jq .DataPathPort'; }
@test "the worker is back, and four tasks run" { same "" half_managers && tasks_run web 4; }
