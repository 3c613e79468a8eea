#!/usr/bin/env bats
# shellcheck disable=SC2154
# The machines of a swarm get addresses in another network. The managers still advertise their old addresses. So the managers cannot find each other.
# In a swarm of one manager, the workers cannot find this manager. Like an operator, the test runs the commands that quorate prints.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	crash_seed
}
teardown_file() { lab_close; }
setup() {
	lab_need
	export SITE=$QUORATE_LAB/new.yaml
}
teardown() { lab_evidence; }

in_net() { nsenter --net="/run/netns/qlab$QUORATE_LAB_NET-$1" "${@:2}"; }
new_address() { echo "10.99.$QUORATE_LAB_NET.$((128 + ${1#node}))"; }

# move NODE...: gives the machines addresses in the upper half of the lab's network, and restarts their engines. An engine of the lab listens on the node's old
# address, so the engine can start only with ip_nonlocal_bind (ip(7)).
move() {
	local node
	"$lab" stop "$@"
	printf 'site: lab\nstore: "sqlite:journal.db"\nnodes:\n' >"$SITE"
	for node; do
		in_net "$node" sysctl -qw net.ipv4.ip_nonlocal_bind=1
		in_net "$node" ip address flush dev eth0 scope global
		in_net "$node" ip address add "$(new_address "$node")/25" dev eth0
		in_net "$node" ip route add default via "10.99.$QUORATE_LAB_NET.254"
		printf '  %s: { engine: "unix://%s", address: %s }\n' "$node" "$QUORATE_LAB/$node/docker.sock" "$(new_address "$node")" >>"$SITE"
	done
	"$lab" start "$@"
}

# obey RUN VERB: runs each `ip address VERB` and `ip route VERB` command from the output of RUN. Each command runs on the node that the output names.
obey() {
	local node command
	said "$1" | tr -s ' \n' ' ' | grep -oE "on node[0-9], run: ip (address|route) $2 [^)]*\)" | sort -u >"$BATS_TEST_TMPDIR/commands"
	[[ -s $BATS_TEST_TMPDIR/commands ]]
	while IFS= read -r command; do
		node=${command#on } node=${node%%,*}
		in_net "$node" sh -c "${command#*run: }"
	done <"$BATS_TEST_TMPDIR/commands"
}

asks_for_addresses() { cat "$BATS_FILE_TMPDIR"/part?.out | grep '^{"type":"note".*ip address add' >"$BATS_FILE_TMPDIR/note.out"; }
add_old_addresses() { until_ 100 asks_for_addresses && obey note add; }

advertised() { nodes_of "$(voice)" 'select(.ManagerStatus) | "\(.Description.Hostname) \(.ManagerStatus.Addr)"' | sort; }
at_new_addresses() { local node; for node; do echo "$node $(new_address "$node"):2377"; done; }
states() { nodes_of "$(voice)" .Status.State | sort -u; }
label_of() { nodes_of "$(voice)" "select(.Description.Hostname == \"$1\") | .Spec | \"\(.Role) \(.Availability) \(.Labels.zone)\""; }

@test "three managers with new addresses do not find each other, and diagnose suggests the runbook" {
	rest_depends
	lab_up 4 --workers 1
	"$lab" service web 4 --mount type=volume,source=web,target=/web
	docker_on node1 node update --label-add zone=b --availability pause node2
	move node1 node2 node3 node4
	until_ 60 no_quorum node1
	quorate_as diagnose diagnose
	exits diagnose 1
	says diagnose 'plan swarm/change-address'
}

@test "the run waits for the old addresses, and then changes one manager at a time" {
	rest_depends
	quorate_start change run swarm/change-address --yes --input prefix=25
	once change 200 says change 'ip address add'
	obey change add
	quorate_end change
	exits change 0
	same "$(at_new_addresses node1 node2 node3)" advertised
	same "manager pause b" label_of node2
	same "" ghosts
	obey change del
}

@test "without the old addresses, the swarm works, and a machine can join" {
	until_ 60 same ready states
	one_leader
	until_ 60 tasks_run web 4
	nothing_left_for swarm/change-address
	cli_shows "node1 node2 node3" node4
	docker_on node4 swarm leave
	docker_on node4 swarm join --token "$(docker_on node1 swarm join-token -q manager)" "$(new_address node1):2377"
	until_ 30 same "node1 node2 node3 node4" eval 'reachable_managers | xargs'
	diagnoses '!swarm.wrong_address'
}

# bats test_tags=medium
@test "a single manager keeps its state, and its worker finds it again, although quorate is killed three times" {
	lab_up 2 --workers 1
	"$lab" service web 2
	docker_on node1 node update --label-add zone=a node1
	move node1 node2
	until_ 60 same "down ready" eval 'nodes_of node1 .Status.State | sort | xargs'
	quorate_as diagnose diagnose
	says diagnose 'plan swarm/change-address'
	meanwhile add_old_addresses
	run_killed swarm/change-address --input prefix=25
	exits killed 0
	obey killed del
	same "$(at_new_addresses node1)" advertised
	same "manager active a" label_of node1
	until_ 60 same ready states
	until_ 60 tasks_run web 2
	nothing_left_for swarm/change-address
	cli_shows node1 node2
	same worker eval 'label_of node2 | cut -d" " -f1'
}

@test "if the site file has the old address of the leader, a join fails and adds no manager" {
	lab_up 2 --workers 1
	docker_on node2 swarm leave
	move node1
	until_ 60 same "active true" raft_state node1
	# The connection can time out instead of failing (seen once on Docker Engine 28.5.2). The suspected cause is an old entry in the ARP cache of node2.
	in_net node2 ip neighbour flush dev eth0
	cat >"$BATS_FILE_TMPDIR/join.yaml" <<-END
		{ runbook: join, version: 1.0.0, title: Join node2, state: { swarm: { probe: swarm.cluster } },
		  steps: [{ id: join, uses: swarm.join, with: { node: node2, left: true } }] }
	END
	SITE=$QUORATE_LAB/site.yaml quorate_as join run "$BATS_FILE_TMPDIR/join.yaml" --yes --accept-risk swarm.odd_voters
	exits join 1
	says join 'swarm/change-address'
	same 1 swarm_of node1 .Managers
	same node1 reachable_managers
}
