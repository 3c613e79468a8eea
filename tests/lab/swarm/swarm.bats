#!/usr/bin/env bats
# shellcheck disable=SC2154
# Tests the main use of quorate. Two of three managers lose power permanently. Two operators start a recovery at the same time, and only one of them may
# continue. After this operator's quorate has forced the new cluster, the test kills it with -9. The test resumes the run, while empty machines replace the
# lost managers.

# bats file_tags=short
bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3
	"$lab" service web 3
	"$lab" kill node2 node3
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# Each operator has a separate journal, so only the lock on the engines can stop one of the operators.
operate() { quorate_start "$1" "${@:2}" --store "sqlite:$1.db"; }
one_has_ended() { quorate_ended ann || quorate_ended ben; }

@test "without attestations of the missing machines, nothing is changed" {
	rest_depends
	until_ 60 no_quorum node1
	quorate_as silent run swarm/recover-quorum --yes "${quick[@]}"
	exits silent 5
	same "" "$lab" changes
	says silent '--attest.*node2'
	says silent '--attest.*node3'
}

@test "of two operators, one may continue, and the other is refused" {
	rest_depends
	operate ann run swarm/recover-quorum --yes --attest node2,node3 --input grace=30s
	operate ben run swarm/recover-quorum --yes --attest node2,node3 --input grace=30s
	until_ 60 one_has_ended
	if quorate_ended ann; then loser=ann winner=ben; else loser=ben winner=ann; fi
	exits "$loser" 8
	says "$loser" '[0-9]{8}-[0-9]{6}-[0-9a-f]+ .*node1' # the run that holds the lock, and its engine
	echo "$winner" >"$BATS_FILE_TMPDIR/winner"
}

@test "the program is killed after it has forced the new cluster, and the resumed run succeeds" {
	rest_depends
	local winner
	winner=$(<"$BATS_FILE_TMPDIR/winner")
	once "$winner" 120 forced node1
	slay "$winner" alone
	operate "$winner" resume last --yes
	replace node2 node3
	quorate_end "$winner"
	exits "$winner" 0
	same 1 requests node1 ' POST .*/swarm/init'
	same "" docker_on node1 volume ls -q --filter name=quorate-lock
}

@test "there is one swarm with three managers and all tasks, and without other records" {
	one_leader
	same "node1 node2 node3" eval 'reachable_managers | xargs'
	same "" ghosts
	same "" half_managers
	tasks_run web 3
}
