#!/usr/bin/env bats
# shellcheck disable=SC2154
# All tasks can run while the overlay networks are split. quorate compares the gossip of the leader with its nodes, and
# connects from task to task.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --ssh
	docker_on node1 network create -d overlay back
	docker_on node1 service create -d --no-resolve-image --name web --mode global --network back --endpoint-mode dnsrr \
		--stop-signal KILL lab/sleep
	until_ 30 docker_on node1 node demote node2 node3 # Docker Engine 20.10.24 sometimes refuses the second demotion
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
}
teardown() { lab_evidence; }

count_peers() { docker_on node1 network inspect -f '{{len .Peers}}' ingress; }

# in_task NODE COMMAND: runs a command of the machine in the network namespace of the node's task.
in_task() {
	"$lab" ssh "$1" "nsenter -n -t $(docker_on "$1" inspect -f '{{.State.Pid}}' "$(docker_on "$1" ps -qf name=web)") $2"
}
split_has() { json_of findings "select(.finding == \"swarm.overlay_split\") | $1" | grep -E -- "$2"; }
list_unchecked() { json_of findings 'select(.type == "verdict").unchecked[]?'; }
count_tasks() { docker_on node1 service ps -f desired-state=running --format '{{.CurrentState}}' web | grep -c ^Running; }
is_connected() { diagnoses '!swarm.overlay_split' '!swarm.overlay_mtu' && ! list_unchecked | grep overlay; }

@test "a firewall that drops only the packets of containers is a fault, and the advice names all ports" {
	until_ 60 same 3 count_tasks
	until_ 60 is_connected
	"$lab" ssh node3 iptables -I INPUT -p udp --dport 4789 -j DROP
	diagnoses swarm.overlay_split
	quorate_as split repair
	"$lab" ssh node3 iptables -D INPUT 1
	exits split 1
	split_has .what 'node3.*node1.*node2'
	names split 7946 4789
	is_connected
}

# The rule drops the VXLAN packets that carry TCP, as a wrong checksum does. Byte 59 is the protocol of the inner packet.
@test "if a ping crosses the network and TCP does not, the advice names the checksum offload" {
	"$lab" ssh node3 'iptables -I INPUT -p udp --dport 4789 -m u32 --u32 "56&0xff=6" -j DROP'
	diagnoses swarm.overlay_split
	"$lab" ssh node3 iptables -D INPUT 1
	names findings tx-checksum-ip-generic
	same null json_of findings 'select(.finding == "swarm.overlay_split").fix'
	until_ 30 is_connected
}

@test "the firewall of a task is no fault of the network" {
	in_task node3 'iptables -A INPUT -i eth+ -j DROP'
	diagnoses '!swarm.overlay_split'
	in_task node3 'iptables -F INPUT'
	exits findings 0
	list_unchecked | grep -E 'overlay.* back.*node3'
}

@test "the restore of a renamed copy succeeds only if the overlay networks connect all nodes" {
	local data=$QUORATE_LAB/node1/data
	until_ 60 same 3 count_peers
	"$lab" stop node1
	mv "$data/swarm" "$data/swarm.before"
	tar -C "$data" -czf "$BATS_TEST_TMPDIR/copy.tgz" swarm.before
	"$lab" ssh node1 systemctl start docker
	until_ 60 docker_on node1 info
	quorate_as restore run swarm/restore --input "file=$BATS_TEST_TMPDIR/copy.tgz" --yes \
		--input "engine=$(docker_on node1 version -f '{{.Server.Version}}' | cut -d+ -f1)"
	if [[ $(count_peers) = 3 ]]; then
		exits restore 0
	else
		exits restore 11
		has_ids 'failed check' "$(last_run 'select(.type == "run.ended").checks[]?.id')" overlay
		"$lab" stop node2
		"$lab" ssh node2 systemctl start docker
		until_ 120 same 3 count_peers
	fi
}

restart_manager() {
	"$lab" stop node1
	"$lab" ssh node1 systemctl start docker
	until_ 90 docker_on node1 start proxy
	until_ 150 same 3 count_peers
}

# Asks each engine for its own containers, so the answer does not depend on the gossip.
list_duplicates() {
	for node in node1 node3; do docker_on $node network inspect open; done |
		jq -r '.[].Containers[].IPv4Address' | sort | uniq -d | grep .
}

@test "diagnose names the addresses that the swarm has given out twice after a force" {
	docker_on node1 network create -d overlay --attachable open
	docker_on node1 service create -d --no-resolve-image --name api --network open --endpoint-mode dnsrr --stop-signal KILL \
		--constraint node.hostname==node3 lab/sleep
	until_ 60 docker_on node1 run -d --name proxy --network open --stop-signal KILL lab/sleep
	diagnoses '!swarm.duplicate_addresses'
	# The fault must exist before quorate is asked. A force can also leave the manager outside the gossip (seen on Docker Engine
	# 20.10.24), which is a different fault.
	for tasks in 5 9 13; do
		timeout 90 "$lab" docker node1 swarm init --force-new-cluster --advertise-addr "10.99.$QUORATE_LAB_NET.1"
		until_ 60 docker_on node1 service scale -d "api=$tasks"
		if ! until_ 40 same 3 count_peers; then
			until_ 60 diagnoses swarm.overlay_split
		elif until_ 20 list_duplicates; then
			break
		fi
		echo "# the force before task $tasks has not given the fault" >&3
		restart_manager
	done
	list_duplicates
	until_ 200 diagnoses swarm.duplicate_addresses || { docker_on node1 network inspect -v open; false; }
	json_of findings 'select(.finding == "swarm.duplicate_addresses").evidence[]' | grep -E 'open: (proxy|open-endpoint) .*api'
	restart_manager
	diagnoses '!swarm.duplicate_addresses'
}

@test "diagnose names a leader that could not create its ingress network" {
	local id
	docker_on node1 service create -d --no-resolve-image --name front --publish 8080:80 --stop-signal KILL \
		--constraint node.role==worker lab/sleep
	id=$(docker_on node1 network inspect -f '{{index .Options "com.docker.network.driver.overlay.vxlanid_list"}}' ingress)
	"$lab" stop node1
	"$lab" ssh node1 "ip -brief link | grep -o '^vx-[^ @]*' | xargs -rn 1 ip link delete" # a leftover of the stop can have the ID
	until_ 30 "$lab" ssh node1 ip link add blocker type vxlan id "$id" dstport 4789
	"$lab" ssh node1 systemctl start docker
	until_ 30 grep 'Failed creating ingress network' "$QUORATE_LAB/node1/log"
	until_ 150 eval 'diagnoses swarm.overlay_split && split_has .what "^node1 lacks the ingress"'
	until_ 10 same 0 count_peers # each new attempt lists the engine itself for a moment
	quorate_as lacking diagnose
	names lacking 'Failed creating ingress network' swarm/restart 'nodes=["node1"]'
	"$lab" ssh node1 ip link delete blocker
	quorate_as restart run swarm/restart --input nodes=node1 --yes
	exits restart 0
	same 3 count_peers
	docker_on node1 service rm front
}

@test "diagnose names a node whose firewall closes the port of the gossip" {
	"$lab" ssh node3 'for p in tcp udp; do iptables -I INPUT -p $p --dport 7946 -j DROP;
		iptables -I OUTPUT -p $p --dport 7946 -j DROP; done'
	until_ 120 same 2 count_peers
	diagnoses swarm.overlay_split
	split_has .what 'node1.*node3'
	split_has '.evidence[]' '[.]Peers'
}
