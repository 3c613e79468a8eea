#!/usr/bin/env bats
# shellcheck disable=SC2154
# Two of three managers lose power permanently, and empty machines replace them during the run. The test kills quorate at random points, and
# resumes the run each time. The run must force a new cluster exactly once, and join each machine exactly once.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	crash_seed
	lab_up 3
	"$lab" service web 4
	docker_on node1 node update --label-add zone=b node2
	tokens >"$BATS_FILE_TMPDIR/tokens"
	"$lab" kill node2 node3
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# Prints the join tokens and the ID of the swarm. The tokens and the ID must stay the same when a new cluster is forced.
tokens() { docker_on node1 swarm join-token -q manager && docker_on node1 swarm join-token -q worker && swarm_of node1 .Cluster.ID; }

@test "the program is killed several times, and the resumed run succeeds" {
	rest_depends
	until_ 60 no_quorum node1
	(
		echo "$BASHPID" >"$BATS_FILE_TMPDIR/machines.pid"
		until_ 200 forced node1
		replace node2 node3
	) >/dev/null 2>&1 </dev/null 3>&- &
	# With half of the seeds, the first kill happens while node2 joins, before the run restores the label of node2.
	local first=
	(($(roll joining 2))) || first='asked node2 POST.*/swarm/join'
	ride 115 "$first" swarm/recover-quorum --attest node2,node3 "${quick[@]}"
	exits ride 0
}

@test "a new cluster was forced once, and each machine has joined once" {
	same 1 requests node1 ' POST .*/swarm/init'
	same 1 requests node2 ' POST .*/swarm/join'
	same 1 requests node3 ' POST .*/swarm/join'
	for node in node1 node2 node3; do same 0 requests "$node" ' POST .*/swarm/(leave|unlock)'; done
	same 1 eval 'grep -cE "form[ -]data.*ForceNewCluster.*:true" "$QUORATE_LAB/node1/log"'
	# These requests delete the records of the two lost managers.
	same 2 eval '"$lab" changes node1 | grep -oE " DELETE .*/nodes/.*" | sort -u | wc -l'
}

@test "the swarm has kept its ID and its join tokens" { same "$(<"$BATS_FILE_TMPDIR/tokens")" tokens; }
@test "all engines name the same leader" { one_leader; }
@test "three managers are reachable" { same "node1 node2 node3" eval 'reachable_managers | xargs'; }
@test "there is one node record for each machine, and all managers are complete" {
	same $'node1\nnode2\nnode3' eval "docker_on node1 node ls --format '{{.Hostname}}' | sort"
	same "" ghosts
	same "" half_managers
	same "active map[zone:b]" docker_on node1 node inspect node2 --format '{{.Spec.Availability}} {{.Spec.Labels}}'
}
@test "four tasks run on ready nodes, and the engines run four containers" { until_ 30 tasks_run web 4; }
@test "no lock is left" {
	for node in node1 node2 node3; do same "" docker_on "$node" volume ls -q --filter name=quorate-lock; done
}
