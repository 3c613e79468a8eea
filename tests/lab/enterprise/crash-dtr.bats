#!/usr/bin/env bats
# shellcheck disable=SC2154
# DTR has lost its quorum. The test kills quorate while DTR's tool makes the emergency repair, and then at random points. The test resumes the run after
# each kill. The repair and each join of a new replica must happen exactly once.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	crash_seed
	lab_up 5 --managers 1 --workers 4
	"$lab" enterprise front
	"$lab" enterprise dtr node2 node3 node4
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

address() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }
ping_is() { [[ $(curl -sk -m 5 -o /dev/null -w '%{http_code}' "https://$(address "$1")/_ping") = "$2" ]]; }
ok_replicas() {
	curl -sk -m 10 -u "admin:$(<"$QUORATE_LAB/ucp/password")" "https://$(address "$1")/api/v0/meta/cluster_status" |
		jq -r '.replica_health | to_entries[] | select(.value == "OK") | .key' | sort
}
# databases NODE...: prints the IDs of the replicas that have a database container on these nodes, running or not.
databases() { for node; do docker_on "$node" ps -a --filter name=dtr-rethinkdb --format '{{.Names}}'; done | sed 's/.*-//' | sort; }
tool_runs() { [[ $(docker_on "$1" ps --filter name=quorate-dtr-tool --format '{{.Status}}') = Up* ]]; }

@test "the program is killed several times during and after the emergency repair, and the resumed run succeeds" {
	rest_depends
	docker_on node3 stop dtr-rethinkdb-000000000003
	docker_on node4 stop dtr-rethinkdb-000000000004
	"$lab" fault node2 emergency-repair slow=20 # the resumed run must find the tool still running
	"$lab" mark
	events_begin node1 node2 node3 node4 node5
	ride 148 'tool_runs node2' dtr/emergency-repair --input replicas=3 --input join_on=node5,node3
	exits ride 0
}

@test "the repair and each join were started once and succeeded" {
	same $'alone.repair[node2].replica\njoin[node3].replica\njoin[node5].replica' events start
	same $'alone.repair[node2].replica 0\njoin[node3].replica 0\njoin[node5].replica 0' events die
}

@test "DTR has three healthy replicas on the requested nodes, and no others" {
	same 3 count ok_replicas node2
	same "$(ok_replicas node2)" databases node1 node2 node3 node4 node5
	same 000000000002 databases node2
	same 1 count databases node3
	same 1 count databases node5
	for node in node2 node3 node5; do ping_is "$node" 200; done
}

@test "no container of DTR's tool and no lock is left" {
	for node in node1 node2 node3 node4 node5; do
		same "" docker_on "$node" ps -aq --filter label=com.quorate.run
		same "" docker_on "$node" volume ls -q --filter name=quorate-lock
	done
}
