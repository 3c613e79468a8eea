#!/usr/bin/env bats
# shellcheck disable=SC2154
# The test kills quorate during an emergency repair of DTR, but the container that makes the repair continues. The resumed run must wait for this container
# and must not start a second one.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --managers 1 --workers 3
	"$lab" enterprise front
	"$lab" enterprise dtr node2 node3 node4
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

ok_replicas() {
	curl -sk -m 10 -u "admin:$(<"$QUORATE_LAB/ucp/password")" "https://10.99.$QUORATE_LAB_NET.${1#node}/api/v0/meta/cluster_status" |
		jq -r '.replica_health | to_entries[] | select(.value == "OK") | .key' | sort
}
tool_runs() { [[ $(docker_on "$1" ps --filter name=quorate-dtr-tool --format '{{.Status}}') = Up* ]]; }
tools_made() { "$lab" changes "$1" | grep -c 'containers/create?name=quorate-dtr-tool' || true; }

# Kills the program itself, not the `timeout` that runs it.
die() { kill -9 "$(pgrep -P "$(<"$BATS_FILE_TMPDIR/$1.pid")")"; }

@test "after the program was killed, another run cannot start DTR's tool a second time" {
	rest_depends
	docker_on node3 stop dtr-rethinkdb-000000000003
	docker_on node4 stop dtr-rethinkdb-000000000004
	"$lab" fault node2 emergency-repair slow=20
	"$lab" mark
	quorate_start broken run dtr/emergency-repair --input replicas=1 --yes
	once broken 60 tool_runs node2
	die broken
	until_ 10 quorate_ended broken
	quorate_as other run dtr/emergency-repair --input replicas=1 --yes
	[[ $(status_of other) = [48] ]]
	same 1 tools_made node2
}

@test "the resumed run waits for the container of DTR's tool instead of starting it again" {
	LIMIT=180 quorate_as resumed resume last --yes
	exits resumed 0
	says resumed 'an earlier attempt of this step has left the container'
	same 000000000002 ok_replicas node2
	same 1 tools_made node2
	same "" docker_on node2 ps -aq --filter name=quorate-dtr-tool
	same "" docker_on node2 volume ls -q --filter name=quorate-lock
}
