#!/usr/bin/env bats
# shellcheck disable=SC2154
# All managers run, but their leader keeps changing, or they elect none.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --workers 1
	"$lab" service web 3
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

all_ready() { same "ready ready ready ready" eval 'nodes_of node1 .Status.State | xargs'; }
leader_name() { nodes_of "$1" 'select(.ManagerStatus.Leader) | .Description.Hostname'; }
has_left() { [[ $(raft_state "$1") = inactive* ]]; }

# A leader that is demoted hands over at once, so three elections fit into two minutes.
replace_leader() {
	local old other=node1
	old=$(leader_name node1)
	[[ $old != node1 ]] || other=node2
	until_ 20 docker_on "$other" node demote "$old" # the engine refuses it if it has just updated the record itself
	until_ 60 same 2 eval "nodes_of $other 'select(.ManagerStatus) | .ID' | wc -l"
	until_ 60 same "ready ready ready ready" eval "nodes_of $other .Status.State | xargs"
	until_ 20 docker_on "$other" node promote "$old"
	until_ 60 same 3 count reachable_managers
	until_ 60 one_leader
}

# mute_raft -I|-D: the managers accept connections, but get no data. With a closed port, quorate would refuse the rebuild.
mute_raft() {
	for node in node1 node2 node3; do
		"$lab" ssh $node "iptables $1 INPUT ! -i lo -p tcp --dport 2377 --tcp-flags PSH PSH -j REJECT --reject-with tcp-reset"
	done
}

# The newest Raft log decides which manager stays.
managers_that_left() { for node in node1 node2 node3; do ! has_left "$node" || echo "$node"; done; }

@test "a swarm whose leader keeps changing is not healthy, although all nodes are ready" {
	replace_leader
	replace_leader
	replace_leader
	until_ 60 all_ready
	diagnoses swarm.unstable
	exits findings 1
	# The evidence has the number of elections. That of a swarm which only settles has no number.
	json_of findings 'select(.finding == "swarm.unstable").evidence[0]' | grep -wE '[3-9]|[1-9][0-9]'
}

@test "managers that elect no leader are rebuilt from one of them" {
	local node SITE=$BATS_FILE_TMPDIR/ssh.yaml # quorate needs a shell on each manager to copy its folder
	echo "{ site: lab, nodes: {" >"$SITE"
	for node in 1 2 3 4; do
		echo "  node$node: { engine: 'ssh://node$node', address: 10.99.$QUORATE_LAB_NET.$node, ssh: { config: '$QUORATE_LAB/ssh_config' } }," >>"$SITE"
	done
	echo "  } }" >>"$SITE"
	mute_raft -I
	until_ 90 no_quorum node1
	until_ 90 no_quorum node2
	until_ 90 no_quorum node3
	quorate_as diagnose diagnose
	says diagnose 'quorate plan swarm/rebuild'
	quorate_start rebuild run swarm/rebuild --yes
	until_ 400 same 2 count managers_that_left # each look at a majority without a leader takes 25 s
	mute_raft -D
	quorate_end rebuild
	exits rebuild 0
	cli_shows "node1 node2 node3" "node4"
	until_ 60 tasks_run web 3
}
