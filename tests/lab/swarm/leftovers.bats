#!/usr/bin/env bats
# shellcheck disable=SC2154
# A recovery is killed, and a colleague without its journal follows what quorate prints.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# kill_recovery [OPTION...]: ends a recovery on node1 between the edit of its log and the force. A slow `sync` gives the time.
kill_recovery() {
	local id
	sleep 5
	echo x | docker_on node1 secret create last -
	sleep 3
	"$lab" kill node1 node2 node3
	"$lab" start node1
	printf '#!/bin/sh\necho "$*" >>%s/synced; case "$*" in *wal-v3*) sleep 30 ;; esac\n' "$QUORATE_LAB" |
		"$lab" ssh node1 'cat >/usr/local/sbin/sync; chmod +x /usr/local/sbin/sync'
	quorate_start killed run swarm/recover-quorum --attest node2,node3 --input grace=1s --yes "$@"
	once killed 300 grep -q wal-v3 "$QUORATE_LAB/synced"
	slay killed all
	"$lab" ssh node1 rm /usr/local/sbin/sync
	id=$(said killed | grep -oE -m 1 '[0-9]{8}-[0-9]{6}-[0-9a-f]{4}')
	rm -r "$QUORATE_LAB"/journal.db*
	quorate_as unlocked unlock "$id" --yes
	exits unlocked 0
}

leads() { docker_on node2 node ls | grep -qE "$1 .*Leader"; }

survives_restart() {
	[[ ! -e $QUORATE_LAB/node1/data/swarm/raft/quorate ]]
	"$lab" stop node1
	"$lab" start node1
	until_ 90 docker_on node1 secret inspect later
	same 3 count reachable_managers node2
}

follows_leader() { [[ $(nodes_of node1 .Status.State | sort -u) = ready ]]; }

@test "an edited log is put back under a running engine" {
	lab_up 3 --ssh
	kill_recovery
	"$lab" start node2 node3
	until_ 120 follows_leader
	echo x | docker_on node2 secret create later -
	diagnoses swarm.interrupted_run
	# An unused copy of the log would only be a warning.
	same fault json_of findings 'select(.finding == "swarm.interrupted_run").severity'
	quorate_as repair repair --approve swarm/remove-leftovers
	exits repair 0
	survives_restart
}

@test "a manager that has started with an edited log joins again" {
	lab_up 3 --ssh
	kill_recovery
	"$lab" stop node1
	"$lab" start node2 node3
	until_ 120 leads 'node[23]'
	echo x | docker_on node2 secret create later -
	"$lab" start node1
	quorate_as repair repair --approve swarm/replace-manager --approve swarm/reset-node
	exits repair 0
	survives_restart
}

@test "a decrypted key is encrypted again" {
	lab_up 3 --ssh --autolock
	kill_recovery --input key_file="$QUORATE_LAB/unlock-key"
	diagnoses swarm.interrupted_run
	json_of findings 'select(.finding == "swarm.interrupted_run").evidence[]' | grep decrypted
	quorate_as removed run swarm/remove-leftovers --yes
	exits removed 0
	same locked swarm_of node1 .LocalNodeState
	[[ ! -L $QUORATE_LAB/node1/data/swarm/certificates/swarm-node.key && ! -e $QUORATE_LAB/node1/data/swarm/raft/quorate ]]
	has_no_plain_key node1
}

@test "a node that stops during its demotion starts as a worker, and the only manager keeps its quorum" {
	lab_up 2 --workers 1 --ssh
	local id
	id=$(swarm_of node2 .NodeID)
	docker_on node1 node promote node2
	until_ 60 same true swarm_of node2 .ControlAvailable
	sleep 5
	docker_on node1 node demote node2
	until_ 60 same false swarm_of node2 .ControlAvailable
	"$lab" stop node2
	quorate_as repair repair --approve swarm/start
	exits repair 0
	same "$id false" swarm_of node2 '"\(.NodeID) \(.ControlAvailable)"'
	same 1 swarm_of node1 .Managers
}
