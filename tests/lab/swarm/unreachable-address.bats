#!/usr/bin/env bats
# shellcheck disable=SC2154
# The network of the advertised addresses fails for good. The machines keep these addresses, and also have a second network.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

second_address() { echo "10.97.$QUORATE_LAB_NET.${1#node}"; }

# The machine of the tests has an address in the upper half of the network, so ssh keeps working.
break_network() {
	local node
	for node; do
		"$lab" ssh "$node" "ip address add $(second_address "$node")/24 dev eth0 &&
			iptables -I INPUT -i eth0 -s 10.99.$QUORATE_LAB_NET.0/25 -j DROP"
	done
}

have_moved() {
	local node
	for node; do
		same "$(second_address "$node")" swarm_of "$node" .NodeAddr
		same 0 count "$lab" ssh "$node" 'iptables-save | grep QUORATE; ls /run/quorate-forwarding 2>/dev/null'
	done
	same ready eval "nodes_of $(voice) .Status.State | sort -u"
}

@test "three managers and a worker move to the second network without a force" {
	lab_up 4 --workers 1 --ssh
	echo x | docker_on node1 secret create kept -
	break_network node1 node2 node3 node4
	until_ 90 no_quorum node1
	quorate_as rebuild plan swarm/rebuild
	exits rebuild 4
	diagnoses swarm.unreachable_address
	quorate_as repair repair --approve swarm/change-address
	exits repair 0
	have_moved node1 node2 node3 node4
	docker_on "$(voice)" secret inspect kept
}

@test "a recovery plans no join to an unreachable survivor, and the repair then moves it" {
	lab_up 3 --ssh
	echo x | docker_on node1 secret create kept -
	docker_on node1 node update --label-add zone=b node2
	"$lab" kill node2 node3
	replace node2
	break_network node1 node2
	until_ 90 no_quorum node1
	quorate_as plan plan swarm/recover-quorum --attest node3 -o json
	exits plan 0
	has_ids action "$(json_of plan 'select(.type == "plan").lines[] | select(.will == "run").uses')" \
		swarm.force_new_cluster '!swarm.join'
	quorate_as repair repair --approve swarm/recover-quorum --approve swarm/change-address --attest node3 --input replacements=1s
	exits repair 0
	have_moved node1 node2
	docker_on "$(voice)" secret inspect kept
	same b docker_on "$(voice)" node inspect -f '{{.Spec.Labels.zone}}' node2
}

@test "an only manager moves with the help of an empty machine" {
	lab_up 2 --workers 1 --ssh
	docker_on node2 swarm leave
	until_ 60 same down docker_on node1 node inspect -f '{{.Status.State}}' node2
	break_network node1 node2
	quorate_as repair repair --approve swarm/change-address
	exits repair 0
	have_moved node1 node2
	same node1 reachable_managers
}

@test "a move that stops while a node is outside keeps the new address of this node" {
	lab_up 2 --ssh
	break_network node1 node2
	until_ 90 no_quorum node1
	quorate_start first repair --approve swarm/change-address
	once first 300 says first 'ok +change\[node2\]\.leave'
	kill -INT "$(pgrep -P "$(<"$BATS_FILE_TMPDIR/first.pid")")"
	quorate_end first
	quorate_as second run swarm/change-address --input "addresses={node1: $(second_address node1)}" --yes
	exits second 0
	have_moved node1 node2
}
