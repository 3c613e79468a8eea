#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# The machines of a site are in two swarms. swarm/merge moves the machines of one swarm to the other swarm.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash
load return

setup_file() {
	lab_claim "$QUORATE"
	crash_seed
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

two_leaders() { [[ $(leaders | grep -vc '^none:') = 2 ]]; }
merged() { one_leader && same 3 count reachable_managers && same "" ghosts && same "" half_managers; }
swarm_changes() { "$lab" changes | grep -E ' /(v[0-9.]+/)?(swarm|nodes|services)' || true; }
role_of() { nodes_of node1 "select(.Description.Hostname == \"$1\") | .Spec.Role"; }

overlay_addresses() {
	local node
	for node in node{1..5}; do docker_on "$node" network inspect back | jq -r '.[0].Containers[].IPv4Address'; done
}

overlay_works() {
	local node address from
	from=$(docker_on node1 ps --quiet --filter name=agent)
	for node in node{2..5}; do
		address=$(docker_on "$node" inspect --format '{{.NetworkSettings.Networks.back.IPAddress}}' "$(docker_on "$node" ps --quiet --filter name=agent)") || return
		docker_on node1 exec "$from" busybox ping -c 1 -W 2 "$address" || return
	done
}

split_swarm() {
	"$lab" kill node2 node3
	until_ 60 no_quorum node1
	docker_on node1 swarm init --force-new-cluster --advertise-addr "10.99.$QUORATE_LAB_NET.1"
	until_ 60 noticed
	docker_on node1 node rm node2 node3
	"$lab" start node2 node3
	until_ 60 two_leaders
}

# own_swarm MANAGER WORKER: these two machines leave the swarm by force, and form a new one.
own_swarm() {
	docker_on "$1" swarm leave --force
	docker_on "$2" swarm leave --force
	docker_on "$1" swarm init --advertise-addr "10.99.$QUORATE_LAB_NET.${1#node}"
	docker_on "$2" swarm join --token "$(docker_on "$1" swarm join-token -q worker)" "10.99.$QUORATE_LAB_NET.${1#node}:2377"
}

@test "two old managers return after a new cluster was forced, and form a second swarm" {
	rest_depends
	lab_up 5 --workers 2
	docker_on node1 network create --driver overlay back
	"$lab" service web 4
	docker_on node1 service create --quiet --no-resolve-image --name agent --mode global --network back "$("$lab" image)"
	split_swarm
	docker_on node2 node update --label-add zone=b node3
	docker_on node2 service create --detach --no-resolve-image --name report "$("$lab" image)"
	"$lab" mark
}

@test "without a choice, the run is refused and names the command for each swarm" {
	quorate_as diagnose diagnose
	exits diagnose 1
	says diagnose 'swarm/merge --input'
	quorate_as refused run swarm/merge --yes
	exits refused 4
	says refused 'keep=node1'
	says refused 'keep=node[23]'
	same "" swarm_changes
}

@test "the swarm of the old managers is not kept by mistake" {
	quorate_as stale run swarm/merge --input keep=node2 --yes
	exits stale 4
	says stale 'discard_recovered=true'
	same "" swarm_changes
}

@test "the services of the other swarm can be exported before the merge" {
	echo "{ site: old, nodes: { node2: { engine: 'unix://$QUORATE_LAB/node2/docker.sock', address: 10.99.$QUORATE_LAB_NET.2 } } }" >"$BATS_FILE_TMPDIR/old.yaml"
	SITE=$BATS_FILE_TMPDIR/old.yaml quorate_as exported run swarm/export-objects --input file=old.json --yes
	exits exported 0
	jq -e .services.report "$BATS_FILE_TMPDIR/home/old.json"
}

@test "the old managers join the swarm to keep with their role and labels" {
	rest_depends
	quorate_as merge run swarm/merge --input keep=node1 --yes
	exits merge 0
	says merge 'services report'
	nothing_left_for swarm/merge
	cli_shows "node1 node2 node3" "node4 node5"
	merged
	same b nodes_of node1 'select(.Description.Hostname == "node3") | .Spec.Labels.zone'
	until_ 30 tasks_run web 4
	same 0 count containers report
}

@test "after the merge, the tasks reach each other, and no overlay address is assigned twice" {
	until_ 60 overlay_works
	same "" eval 'overlay_addresses | sort | uniq -d'
}

@test "the exported services run in the kept swarm" {
	quorate_as recreated run swarm/recreate-objects --input file=old.json --yes
	exits recreated 0
	until_ 30 tasks_run report 1
}

@test "a swarm without services is merged by default, although quorate is killed three times" {
	own_swarm node5 node4
	run_killed swarm/merge
	exits killed 0
	nothing_left_for swarm/merge
	cli_shows "node1 node2 node3" "node4 node5"
	merged
	same worker role_of node4
	same worker role_of node5 # four managers tolerate only one failure, the same as three managers
	until_ 30 tasks_run web 4
}

@test "a merge ends only when the moved machines have found the overlay networks" {
	local rules='for p in tcp udp; do for c in INPUT OUTPUT; do iptables $o $c -p $p --dport 7946 -j DROP; done; done'
	own_swarm node5 node4
	"$lab" ssh node4 "o=-I; $rules"
	quorate_start late run swarm/merge --yes
	once late 300 says late ' overlay +.*no contact with node4'
	"$lab" ssh node4 "o=-D; $rules"
	quorate_end late
	exits late 0
	nothing_left_for swarm/merge
	until_ 30 overlay_works
}

@test "two swarms with one ID are merged, although quorate is killed three times" {
	lab_up 3
	"$lab" service web 2
	split_swarm
	run_killed swarm/merge --input keep=node1
	exits killed 0
	nothing_left_for swarm/merge
	cli_shows "node1 node2 node3"
	merged
}
