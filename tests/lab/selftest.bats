#!/usr/bin/env bats
# shellcheck disable=SC2154
# Tests the lab itself. Each command must affect only the named nodes, and nothing may be left at the end.

bats_require_minimum_version 1.5.0
load scenario

setup_file() {
	lab_claim
	lab_up 4 --workers 1
}
teardown_file() { lab_close; }
setup() {
	lab_need
	other_net=$((QUORATE_LAB_NET + 1))
	other=/var/tmp/quorate-lab-$other_net
}
teardown() { lab_evidence; }

# beside COMMAND...: runs a command on a second lab, beside this one.
beside() { QUORATE_LAB=$other QUORATE_LAB_NET=$other_net "$@"; }

# traces NET FOLDER: prints everything on this machine that belongs to the lab on this network and in this folder.
traces() {
	ip netns list | grep "^qlab$1-" || true
	ip -o link | grep ": qlab$1[n:@]" || true
	grep " $2/" /proc/mounts || true
	find /sys/fs/cgroup -maxdepth 2 -name "qlab$1" || true
	pgrep -af "$2/" || true
	[[ ! -e $2 ]] || echo "$2"
}

@test "a swarm of three managers and a worker runs, and all nodes know the leader" {
	same "node1 node2 node3" eval 'reachable_managers | xargs'
	same "active false" raft_state node4
	one_leader
	same "" ghosts
	same "" half_managers
	[[ $(traces "$QUORATE_LAB_NET" "$QUORATE_LAB" | wc -l) -gt 20 ]]
}

@test "each engine answers at the URL in the site" {
	local tls=$QUORATE_LAB/tls ip=10.99.$QUORATE_LAB_NET
	same OK curl -s --unix-socket "$QUORATE_LAB/node1/docker.sock" http://localhost/_ping
	same OK curl -s --cacert "$tls/ca.pem" --cert "$tls/cert.pem" --key "$tls/key.pem" "https://$ip.2:2376/_ping"
	"$lab" ssh node3 -N -o ExitOnForwardFailure=yes -L "$BATS_TEST_TMPDIR/s:$QUORATE_LAB/node3/docker.sock" 3>&- &
	until_ 5 same OK curl -s --unix-socket "$BATS_TEST_TMPDIR/s" http://localhost/_ping
	kill $!
	same OK curl -s "http://$ip.4:2375/_ping"
	same 4 grep -cE '^  node[1-4]: \{ engine: "(unix|tcp|ssh)://' "$("$lab" site)"
}

@test "an engine with TLS refuses clients without a certificate" {
	run ! curl -s --cacert "$QUORATE_LAB/tls/ca.pem" "https://10.99.$QUORATE_LAB_NET.2:2376/_ping"
	run ! curl -s "http://10.99.$QUORATE_LAB_NET.2:2375/_ping"
}

@test "a service runs, and its tasks are counted" {
	"$lab" service web 4
	tasks_run web 4
	same 4 eval 'tasks_on_ready_nodes web | sort -u | wc -l'
}

@test "only changing requests are listed, with the engine that received them" {
	"$lab" mark
	docker_on node2 node ls
	docker_on node2 service ls
	same "" "$lab" changes
	docker_on node2 service scale -d web=3
	"$lab" changes
	[[ $("$lab" changes) =~ ^node2\ POST\ /v[0-9.]+/services/[a-z0-9]+/update ]]
	same "" "$lab" changes node1 node3 node4
	"$lab" mark
	same "" "$lab" changes
}

@test "a node that is cut off answers only on its own socket, and returns" {
	local ip=10.99.$QUORATE_LAB_NET.4
	"$lab" cut node4
	[[ $("$lab" ls) =~ node4\ +$ip\ +up\ +cut ]]
	run ! curl -s --max-time 2 "http://$ip:2375/_ping"
	same OK curl -s --unix-socket "$QUORATE_LAB/node4/docker.sock" http://localhost/_ping
	"$lab" heal node4
	until_ 10 same OK curl -s --max-time 2 "http://$ip:2375/_ping"
}

@test "a machine with a stopped engine stays up, and the engine starts again as the same node" {
	local id
	id=$(swarm_of node4 .NodeID)
	"$lab" stop node4
	[[ $("$lab" ls) =~ node4\ +[0-9.]+\ +stopped ]]
	same node4 "$lab" ssh node4 hostname
	"$lab" start node4
	until_ 20 same "active false" raft_state node4
	same "$id" swarm_of node4 .NodeID
}

@test "the start of an engine deletes a VXLAN interface that Docker has left, but not that of a test" {
	"$lab" stop node4
	"$lab" ssh node4 ip link add vx-left type vxlan id 7 dstport 4789
	"$lab" ssh node4 ip link add vx-test group 1 type vxlan id 8 dstport 4789
	"$lab" start node4
	same vx-test "$lab" ssh node4 "ip -brief link | grep -Eo '^vx-(left|test)'"
	"$lab" ssh node4 ip link delete vx-test
	until_ 20 same "active false" raft_state node4
}

@test "a machine without power has no processes, and starts again as the same node" {
	local id
	id=$(swarm_of node4 .NodeID)
	until_ 20 same 3 count containers web
	"$lab" kill node4
	same "" ip netns pids "qlab$QUORATE_LAB_NET-node4"
	[[ $("$lab" ls) =~ node4\ +[0-9.]+\ +down ]]
	run ! "$lab" ssh node4 hostname
	"$lab" start node4
	until_ 20 same "active false" raft_state node4
	same "$id" swarm_of node4 .NodeID
}

@test "a wiped machine is in no swarm and has the image" {
	run ! "$lab" wipe node4
	[[ $output = *'kill it first'* ]]
	"$lab" kill node4
	replace node4
	same "inactive false" raft_state node4
	docker_on node4 image inspect "$("$lab" image)"
}

@test "a second lab does not affect the first" {
	beside "$lab" up 1 --autolock
	beside same "active true" raft_state node1
	same "active true" raft_state node1

	# After a restart, an autolocked manager stays locked until it gets its key (https://docs.docker.com/engine/swarm/swarm_manager_locking/).
	beside "$lab" stop node1
	beside "$lab" start node1
	[[ $(beside raft_state node1) = "locked false"* ]]
	beside docker_on node1 swarm unlock <"$other/unlock-key"
	beside until_ 20 same "active true" raft_state node1

	# Two labs cannot use the same network.
	QUORATE_LAB=$other run -1 "$lab" up 1
	[[ $output = *"belongs to the lab in $QUORATE_LAB"* ]]

	beside "$lab" down
	same "" traces "$other_net" "$other"
	run ! ip route get "10.99.$other_net.1"
	[[ $output = *'No route to host'* ]]
	same "active true" raft_state node1
}

@test "nothing is left after 'up' was killed and 'down' has run" {
	local after pid
	for after in 0.3 0.8 1.6; do
		QUORATE_LAB=$other QUORATE_LAB_NET=$other_net setsid "$lab" up 3 >/dev/null 2>&1 3>&- &
		pid=$!
		sleep "$after"
		kill -9 "$pid"
		beside "$lab" down
		same "" traces "$other_net" "$other"
	done
}

@test "'reset' gives a new swarm with the marks for drills, and after 'save' the saved disks" {
	local cluster
	beside "$lab" up 1 --ssh
	cluster=$(beside swarm_of node1 .Cluster.ID)
	beside "$lab" cut node1
	beside "$lab" reset
	[[ $(beside swarm_of node1 .Cluster.ID) != "$cluster" ]]
	same lab beside "$lab" ssh node1 cat /etc/quorate/disposable
	same '[quorate.disposable=lab]' beside docker_on node1 info --format '{{.Labels}}'
	beside docker_on node1 volume create before
	beside "$lab" save
	beside docker_on node1 volume create after
	beside "$lab" reset
	same before beside docker_on node1 volume ls -q
	beside "$lab" down
}

@test "engines can start without a swarm" {
	beside "$lab" up 2 --no-swarm
	beside same "inactive false" raft_state node1
	beside same "inactive false" raft_state node2
	beside "$lab" down
}

@test "engines of different versions form one swarm" {
	local engines=$root/tests/lab/engines majors versions node
	majors=$("$engines" list | awk '{ print $1 }' | paste -sd,)
	[[ $majors = *,* ]] || skip "only the machine's own engine is ready; 'engines prepare' gets others"
	versions=$("$engines" list | awk '{ print $2 }')
	beside "$lab" up "$(wc -l <<<"$versions")" --engine "$majors"
	same "$versions" eval "beside docker_on node1 node ls --format '{{.Hostname}} {{.EngineVersion}}' | sort | sed 's/.* //; s/+.*//'"
	beside one_leader
	beside "$lab" service web 4
	beside tasks_run web 4

	# `lab changes` must parse the log of every engine version, also after a restart.
	beside "$lab" mark
	for node in $(beside engines_up); do
		beside "$lab" stop "$node"
		beside "$lab" start "$node"
		beside docker_on "$node" volume create kept
		beside docker_on "$node" volume ls
		[[ $(beside "$lab" changes "$node") =~ ^$node\ POST\ /v[0-9.]+/volumes/create$ ]]
		same "$node" beside "$lab" ssh "$node" hostname
	done
	beside "$lab" down
	same "" traces "$other_net" "$other"
}

@test "wrong arguments are refused with the reason" {
	run -1 "$lab" up 10
	[[ $output = *'1 to 9'* ]]
	run -1 "$lab" up 3 --managers
	[[ $output = *'takes a number'* ]]
	run -1 "$lab" up 3 --managers 2 --workers 3
	[[ $output = *'are not 3 engines'* ]]
	run -1 "$lab" up 3 --engine 19
	[[ $output = *'engines prepare 19'* ]]
	run -1 "$lab" kill node9
	[[ $output = *"no node 'node9'"* ]]
	run -1 "$lab" stop
	[[ $output = *'which node?'* ]]
	run -2 "$lab" frobnicate
	QUORATE_LAB=/etc run -1 "$lab" up 1
	[[ $output = *"not a lab's"* ]]
	QUORATE_LAB=relative run -1 "$lab" up 1
	same "active true" raft_state node1
}

@test "'deps' prints names of Debian packages" {
	run -0 "$lab" deps
	((${#lines[@]} > 5))
	run -1 grep -vE '^[a-z0-9][a-z0-9+.-]+$' <<<"$output"
}

@test "nothing is left after 'down', even with lost, cut off and stopped nodes, and a paused container" {
	docker_on node1 run -d --name paused "$("$lab" image)"
	docker_on node1 pause paused
	"$lab" kill node2
	"$lab" cut node3
	"$lab" stop node4
	"$lab" down
	same "" traces "$QUORATE_LAB_NET" "$QUORATE_LAB"
	run -1 "$lab" ls
	[[ $output = *"'lab up N' makes one"* ]]
}
