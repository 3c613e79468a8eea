#!/usr/bin/env bats
# shellcheck disable=SC2154
# The leader can list an active engine as down until its next start (stdlib/swarm/lib/registration.lua). That race needs exact
# timing, so here a firewall causes the same state: it closes after the first start, and opens at the next stop.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --ssh
	cat >"$BATS_FILE_TMPDIR/engine" <<'SCRIPT'
#!/bin/bash
lab=$1 verb=$2 node=$3 other=$4 starts=$0.starts rule='OUTPUT -p tcp --dport 2377 -j REJECT --reject-with tcp-reset'
await() { for _ in {1..60}; do "$lab" docker "${@:2}" | grep -qxE "$1" && return; sleep 1; done; exit 1; }
[[ $verb = start ]] || exec "$lab" ssh "$node" "systemctl stop docker.socket docker; iptables -D $rule || true"
"$lab" ssh "$node" systemctl start docker
echo "$node" >>"$starts"
[[ $(wc -l <"$starts") = 1 ]] || exit 0
await 'active|locked' "$node" info -f '{{.Swarm.LocalNodeState}}'
"$lab" docker "$other" swarm unlock-key -q | "$lab" docker "$node" swarm unlock
await active "$node" info -f '{{.Swarm.LocalNodeState}}'
"$lab" ssh "$node" "iptables -I $rule"
await down "$other" node inspect -f '{{.Status.State}}' "$node"
SCRIPT
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
	leader=$(nodes_of node1 'select(.ManagerStatus.Leader) | .Description.Hostname')
	follower=node$((${leader#node} % 3 + 1))
	script=$BATS_FILE_TMPDIR/engine
	commands=(--input "stop_engine=bash,$script,$lab,stop,{node}" --input "start_engine=bash,$script,$lab,start,{node},$leader")
	rm -f "$script.starts"
}
teardown() { lab_evidence; }

starts_twice() {
	quorate_as twice run "$@" --yes "${commands[@]}"
	exits twice 0
	same "$follower $follower" xargs -a "$script.starts"
	same 'ready ready ready' eval 'nodes_of node1 .Status.State | xargs'
}

@test "swarm/start starts an engine once more if it stays down" {
	"$lab" stop "$follower"
	starts_twice swarm/start
}

@test "swarm/restart does the same" {
	starts_twice swarm/restart --input "nodes=$follower"
}

@test "swarm/backup does the same, and unlocks the engine again" {
	docker_on "$leader" swarm update --autolock=true
	starts_twice swarm/backup --input "node=$follower" --input "file=$BATS_TEST_TMPDIR/backup.tgz"
}
