#!/usr/bin/env bats
# shellcheck disable=SC2154
# Renews the certificates of all nodes, and makes a manager with an expired certificate join again.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash
load expire

setup_file() {
	lab_claim "$QUORATE"
	crash_seed
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

@test "every node gets a new certificate, and the tasks keep running" {
	local before after
	rest_depends
	lab_up 4 --workers 1
	"$lab" service web 4
	until_ 60 tasks_run web 4
	before=$(serials node{1..4})
	tasks=$(engine_get node1 /tasks | jq -r '.[].ID' | sort)
	quorate_as renew run swarm/renew-certificates --yes
	exits renew 0
	after=$(serials node{1..4})
	same "" comm -12 <(echo "$before") <(echo "$after")
	same "$tasks" bash -c 'curl -s --unix-socket "$1/node1/docker.sock" http://engine/tasks | jq -r ".[].ID" | sort' - "$QUORATE_LAB"
	one_leader
}

@test "an expired node joins again and all certificates are renewed, although quorate is killed three times" {
	local before
	expire node3 >"$BATS_FILE_TMPDIR/expire" 2>&1
	until_ 30 expired node3
	until_ 60 same down docker_on node1 node inspect node3 --format '{{.Status.State}}'
	diagnoses swarm.certificate
	exits findings 1
	same swarm/renew-certificates json_of findings 'select(.finding == "swarm.certificate").runbook'
	before=$(serials node{1..4})
	run_killed swarm/renew-certificates --input rotate=true
	exits killed 0
	nothing_left_for swarm/renew-certificates
	cli_shows "node1 node2 node3" node4
	same "" comm -12 <(echo "$before") <(serials node{1..4})
	until_ 30 one_leader
	openssl x509 -noout -checkend 0 -in "$(certificate node3)"
}
