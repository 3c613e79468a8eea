#!/usr/bin/env bats
# shellcheck disable=SC2154
# The test damages UCP on each of three managers, and quorate restores a backup. The test kills quorate at random points, and resumes the run each
# time. The run must uninstall UCP once and restore it once. UCP must be healthy on all three managers at the end.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	crash_seed
	lab_up 3
	"$lab" enterprise ucp
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

at() { echo "https://10.99.$QUORATE_LAB_NET.${1#node}"; }
ping_of() { curl -sk -m 8 -o /dev/null -w '%{http_code}' "$(at "$1")/_ping" || true; }
sign_in() {
	jq -n --arg p "$(<"$QUORATE_LAB/ucp/password")" '{username: "admin", password: $p}' | curl -sfk -d @- "$(at "$1")/auth/login" | jq -e .auth_token
}
components() { docker_on "$1" ps --filter name=ucp- --format '{{.Names}}' | grep -v '^ucp-agent' | sort | xargs; }
manager="ucp-auth-api ucp-auth-store ucp-auth-worker ucp-client-root-ca ucp-cluster-root-ca ucp-controller ucp-dsinfo ucp-kv ucp-metrics ucp-proxy ucp-swarm-manager"

tool_runs() { [[ $(docker_on node1 ps --no-trunc --filter name='^/ucp$' --format '{{.Command}}') = *$1* ]]; }

@test "UCP is backed up, and its data is damaged on every manager" {
	rest_depends
	quorate_as backup run ucp/backup --yes --input "file=$BATS_FILE_TMPDIR/ucp.tar"
	exits backup 0
	damage_ucp node1 node2 node3
	until_ 60 same 500 ping_of node1
}

@test "the program is killed several times during the restore, and the resumed run succeeds" {
	rest_depends
	"$lab" mark
	events_begin node1 node2 node3
	# With half of the seeds, the first kill happens while UCP's tool uninstalls UCP.
	local first=
	(($(roll tool 2))) || first='tool_runs uninstall-ucp'
	ride 53 "$first" ucp/restore-from-backup --input "file=$BATS_FILE_TMPDIR/ucp.tar"
	exits ride 0
}

# A kill can interrupt the transfer of the backup file to the stand-in for UCP's tool. The stand-in then fails before it changes anything, and quorate starts
# the restore again.
@test "UCP was uninstalled once and restored once" {
	same 1 eval 'events die | grep -c "^restore 0$"'
	same $((1 + $(events die | grep -c '^restore [^0]') + $(never_started restore))) eval 'tool_commands | grep -c "^restore$"'
	same $((1 + $(never_started uninstall))) eval 'tool_commands | grep -c "^uninstall-ucp$"'
	same "" eval 'events die | grep "^uninstall [^0]"'
}

@test "UCP is healthy on every manager, and users can sign in" {
	for node in node1 node2 node3; do
		until_ 60 same 200 ping_of "$node"
		same "$manager" components "$node"
	done
	sign_in node1
	same 1 eval "docker_on node1 service ls --format '{{.Name}}' | grep -c '^ucp-agent$'"
}

@test "no container of UCP's tool and no lock is left" {
	for node in node1 node2 node3; do
		same "" docker_on "$node" ps -aq --filter label=com.quorate.run
		same "" docker_on "$node" volume ls -q --filter name=quorate-lock
	done
}
