#!/usr/bin/env bats
# shellcheck disable=SC2154
# quorate compares the addresses in the swarm with the machines' own addresses. The operator types what quorate prints.

bats_require_minimum_version 1.5.0
load ../scenario
load ../journey

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() {
	lab_need
	new_desk
}
teardown() { lab_evidence; }

flat() { said "$screen" | tr -s ' \n' ' '; }
in_net() { ip -n "qlab$QUORATE_LAB_NET-$1" "${@:2}"; }

@test "a second address as the source breaks the overlay network, and the command of diagnose repairs it" {
	local command
	rest_depends
	lab_up 5 --workers 2
	deploy_stack node4
	type_in "quorate new site --from ssh://root@$(address_of node1)"
	in_net node5 address add "$(address_of node5)0/24" dev eth0
	in_net node5 route replace "10.99.$QUORATE_LAB_NET.0/24" dev eth0 src "$(address_of node5)0"
	run ! stack_works
	type_in 'quorate diagnose'
	exits "$screen" 1
	command=$(flat | grep -oE 'ip route replace [^ ]+ dev eth0 src [0-9.]+')
	type_in "quorate plan swarm/reset-node --input nodes=node5"
	exits "$screen" 4
	says "$screen" swarm.own_address
	"$lab" ssh node5 "$command"
	until_ 30 stack_works
	type_in 'quorate diagnose'
	exits "$screen" 0
}

@test "two of three managers are lost, and all other machines have new addresses" {
	local node
	"$lab" kill node1 node2 node3 node4 node5
	for node in node3 node4 node5; do move_machine "$node" "$(address_of "$node")0"; done
	"$lab" start node3 node4 node5
	type_in "quorate new site --from ssh://root@$(address_of node3)0"
	flat | grep -E "$(address_of node3)[^0-9][^.]*$(address_of node3)0"
	grep -F "address: $(address_of node3)0" "$desk/site.yaml"
	for node in node4 node5; do # no engine knows the new addresses of the workers
		sed -i "/^nodes:/a\\  $node: { engine: \"ssh://root@$(address_of "$node")0\", address: $(address_of "$node")0 }" \
			"$desk/site.yaml"
	done
	follow_to_the_end
	follow # the only manager is a warning
	follow_to_the_end
	recovered 3
}
