#!/usr/bin/env bats
# shellcheck disable=SC2154
# All managers run and answer quorate, but the link between two of them is broken. No manager is lost, and the quorum returns when the link is repaired. So
# quorate must not change anything.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --managers 2
	"$lab" service web 3
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# unchanged NAME STATUS QUORATE-ARGUMENT...: runs quorate, which must end with this status and must not ask any engine for a change.
unchanged() {
	quorate_as "$1" "${@:3}"
	same "" "$lab" changes
	exits "$1" "$2"
}

endpoint_of() { echo "$1 (10.99.$QUORATE_LAB_NET.${1#node}:2377)"; }

# Waits until all nodes and tasks are back. After that, `diagnose` must find no problem. A repaired link can cause an
# election, and `diagnose` then asks the operator to wait a minute.
well() {
	until_ 60 same "ready ready ready" eval 'nodes_of node1 .Status.State | xargs'
	until_ 60 tasks_run web 3
	until_ 60 unchanged well 0 diagnose
	same "" "$lab" changes
}

@test "two managers that cannot reach each other: quorate names the link and forces no new cluster" {
	rest_depends
	"$lab" sever node1 node2
	until_ 60 no_quorum node1
	until_ 60 no_quorum node2
	diagnoses swarm.no_quorum
	exits findings 1
	json_of findings 'select(.finding == "swarm.no_quorum").advice' | grep -F "$(endpoint_of node1)" |
		grep -F "$(endpoint_of node2)"
	# The last resort is swarm/rebuild, not swarm/recover-quorum.
	same swarm/rebuild json_of findings 'select(.finding == "swarm.no_quorum") | .runbook // .refused'
	unchanged recover 4 run swarm/recover-quorum --yes --attest node1,node2 "${quick[@]}"
	names recover "$(endpoint_of node1)" "$(endpoint_of node2)" swarm/rebuild
	unchanged force 4 run swarm/recover-quorum --yes --input survivor=node1 --attest node2 "${quick[@]}"
	unchanged backup 4 run swarm/backup --yes --input file=x.tgz
	unchanged rebalance 4 run swarm/rebalance --yes --input services=web
}

@test "the quorum returns with the link, and nothing else has changed" {
	"$lab" heal node1
	until_ 60 one_leader
	until_ 60 same "node1 node2" eval 'reachable_managers | xargs'
	well
}

@test "quorate does not remove a manager that only the leader cannot reach" {
	local leader other
	docker_on node1 node promote node3
	until_ 60 same "node1 node2 node3" eval 'reachable_managers | xargs'
	leader=$(nodes_of node1 'select(.ManagerStatus.Leader) | .Description.Hostname')
	other=node$((${leader#node} % 3 + 1))
	"$lab" mark
	"$lab" sever "$leader" "$other"
	until_ 60 same unreachable nodes_of "$leader" "select(.Description.Hostname == \"$other\") | .ManagerStatus.Reachability"
	unchanged recover 4 run swarm/recover-quorum --yes --attest "$other" "${quick[@]}"
	names recover "$leader and $(endpoint_of "$other")"
	"$lab" heal "$other"
	until_ 60 same "node1 node2 node3" eval 'reachable_managers | xargs'
	well
}

@test "a manager that the leader reaches, but that cannot report to it, is a fault" {
	local leader other rule=(OUTPUT -p tcp --dport 2377 -j DROP)
	leader=$(nodes_of node1 'select(.ManagerStatus.Leader) | .Description.Hostname')
	other=node$((${leader#node} % 3 + 1))
	"$lab" ssh "$other" iptables -I "${rule[@]}"
	until_ 60 same 'down reachable' nodes_of "$leader" \
		"select(.Description.Hostname == \"$other\") | .Status.State + \" \" + .ManagerStatus.Reachability"
	diagnoses swarm.manager_unavailable
	json_of findings 'select(.finding == "swarm.manager_unavailable") | tojson' | grep "$other reaches TCP port 2377"
	"$lab" ssh "$other" iptables -D "${rule[@]}"
	well
}
