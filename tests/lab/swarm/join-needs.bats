#!/usr/bin/env bats
# shellcheck disable=SC2154
# A node leaves only if it could join again, a plan names what it deletes, and a join that was interrupted can be resumed.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	lab_up 3 --ssh
}
teardown_file() { lab_close; }
setup() {
	lab_need
	replace=(swarm/replace-manager --input managers=node3 --accept-risk swarm.held_quorum)
}
teardown() { lab_evidence; }

# firewall -I|-D NODE CHAIN TARGET: a rule for new connections to the port of the managers. The running swarm does not notice it.
firewall() { "$lab" ssh "$2" iptables "$1" "$3" -p tcp --syn --dport 2377 -j "$4"; }

@test "a closed port is found by check --live, and before the node leaves" {
	firewall -I node3 INPUT DROP
	"$lab" mark
	quorate_as ready check --live
	quorate_as refused run "${replace[@]}" --yes
	firewall -D node3 INPUT DROP
	names ready "node3 at 10.99.$QUORATE_LAB_NET.3:2377"
	exits refused 4
	names refused "node3 at 10.99.$QUORATE_LAB_NET.3:2377"
	same "" "$lab" changes
}

@test "the plan names an anonymous volume, the manager keeps a copy, and a join that the leader rejects can be repeated" {
	"$lab" service cache 1 --constraint node.hostname==node3 --mount type=volume,dst=/data
	docker_on node1 node update --label-add rack=r3 node3
	quorate_as plan plan "${replace[@]}"
	names plan LOSES ' /data of cache'
	firewall -I node3 INPUT REJECT # looks like a port on which nothing listens yet
	quorate_as failed run "${replace[@]}" --yes
	firewall -D node3 INPUT REJECT
	exits failed 1
	names failed 'prospective new cluster member' firewall
	ls "$QUORATE_LAB"/node3/data/swarm.quorate-*/raft/wal*/*.wal
	quorate_as retried resume last --retry --yes
	exits retried 0
	names retried "node3: $QUORATE_LAB/node3/data/swarm.quorate-"
	same r3 docker_on node1 node inspect -f '{{.Spec.Labels.rack}}' node3
}

@test "a manager that registers before the leader rejects it leaves no record" {
	# Each connection loses its first packet, so the rejection takes a second.
	local delay=(INPUT -p tcp --syn --dport 2377 -m statistic --mode nth --every 2 --packet 0 -j DROP)
	firewall -I node3 INPUT REJECT
	"$lab" ssh node3 iptables -I "${delay[@]}"
	quorate_as slow run "${replace[@]}" --yes
	"$lab" ssh node3 iptables -D "${delay[@]}"
	firewall -D node3 INPUT REJECT
	exits slow 1
	names slow 'prospective new cluster member'
	same 2 count nodes_of node1 .ID
	quorate_as retried resume last --retry --yes
	exits retried 0
}

@test "a join that hangs when quorate is killed can be resumed" {
	# Connections open, but carry no data.
	local rule=(INPUT -p tcp --dport 2377 -m length --length 100: -j DROP)
	quorate_start killed run "${replace[@]}" --yes
	once killed 120 says killed ' leaving$'
	"$lab" ssh node3 iptables -I "${rule[@]}"
	once killed 120 same pending swarm_of node3 .LocalNodeState
	slay killed all
	sleep 25
	"$lab" ssh node3 iptables -D "${rule[@]}"
	quorate_as resumed resume last --yes
	exits resumed 0
	same $'reachable\nreachable\nreachable' nodes_of node1 .ManagerStatus.Reachability
}

@test "a merge waits for the end of the partition, and names the secret that it removes" {
	"$lab" sever node3 node1
	"$lab" sever node3 node2
	timeout 90 "$lab" docker node3 swarm init --force-new-cluster --advertise-addr "10.99.$QUORATE_LAB_NET.3"
	echo x | docker_on node3 secret create newer -
	"$lab" mark
	quorate_as merge run swarm/merge --input keep=node1 --input discard_recovered=true --yes
	exits merge 4
	says merge "10[.]99[.]${QUORATE_LAB_NET}[.][12]:2377"
	same "" "$lab" changes
	quorate_as plan plan swarm/merge --input keep=node1 --input discard_recovered=true -v
	names plan 'LOSES the secrets: newer'
}

@test "a restore names the service that is newer than its backup" {
	lab_up 2 --workers 1 --ssh
	local file=(--input file="$QUORATE_LAB/swarm.tgz")
	"$lab" service old 1 --constraint node.role==worker
	quorate_as backup run swarm/backup --yes "${file[@]}" --input outage=true --accept-risk swarm.held_quorum
	exits backup 0
	"$lab" service billing 1 --constraint node.role==worker
	"$lab" kill node1
	replace node1
	quorate_as plan plan swarm/restore "${file[@]}"
	names plan billing LOSES
}
