#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# A run on the swarm must match its rehearsal on a captured world file. The run must start the same steps in the same order, and reach the predicted state.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --workers 1
	"$lab" service web 4
	docker_on node1 node update --label-add zone=b node2
	"$lab" kill node2 node3
	until_ 60 no_quorum node1
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

home() { echo "$BATS_FILE_TMPDIR/home/$1"; }

# order NAME: prints the steps of a run in the order in which they started.
order() { said "$1" | jq -r 'select(.type == "step.started") | .path'; }

# end_of_plan NAME: prints the quorum, the managers, the nodes and the services that a plan predicts for the end.
end_of_plan() {
	said "$1" | jq -S 'select(.type == "plan") | .after.swarm | {
		quorum: .quorum | del(.why), leader: (.leader != null), split,
		managers: [.managers[] | {name, in_raft, answers, members: (.members | length)}] | sort,
		nodes: [.nodes[] | {name, role, in_raft, state, availability, labels, ghost}] | sort,
		services: .services | map_values({desired, running})}'
}

# predicted FILTER: applies a jq filter to the predicted final state of the real swarm. Prints the sorted results on one line.
predicted() { jq -r "select(.type == \"plan\") | .after.swarm | $1" "$(home live.json)" | sort | xargs; }

@test "a plan for the captured world predicts the same final state as a plan for the swarm" {
	rest_depends
	quorate_as capture capture
	exits capture 0
	said capture >"$(home world.yaml)"
	quorate_as live plan swarm/recover-quorum "${quick[@]}" --attest node2,node3 -o json
	exits live 0
	said live >"$(home live.json)"
	quorate_as captured plan swarm/recover-quorum "${quick[@]}" --attest node2,node3 -o json --world world.yaml
	exits captured 0
	[[ -n $(end_of_plan live) ]]
	same "$(end_of_plan live)" end_of_plan captured
}

@test "a rehearsed run and a real run start the same steps in the same order" {
	rest_depends
	quorate_as rehearsed rehearse swarm/recover-quorum "${quick[@]}" --yes --attest node2,node3 -o json --world world.yaml
	exits rehearsed 0
	quorate_start run run swarm/recover-quorum "${quick[@]}" --yes --attest node2,node3 -o json
	once run 120 forced node1
	replace node2 node3
	quorate_end run
	exits run 0
	[[ $(order run | wc -l) -gt 10 ]]
	same "$(order rehearsed)" order run
}

@test "the swarm has the predicted state" {
	one_leader
	same "$(predicted '.managers[] | select(.in_raft) | .name')" eval 'reachable_managers | xargs'
	same "$(predicted '.nodes[] | select(.state == "ready") | .name')" \
		eval 'docker_on node1 node ls --format "{{.Hostname}} {{.Status}}" | awk "\$2 == \"Ready\" { print \$1 }" | sort | xargs'
	same "map[zone:b]" docker_on node1 node inspect node2 --format '{{.Spec.Labels}}'
	tasks_run web 4
}
