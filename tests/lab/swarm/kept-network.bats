#!/usr/bin/env bats
# shellcheck disable=SC2154
# An engine keeps its ingress network after it has left the swarm (the cause is in stdlib/swarm/lib/old_networks.lua).

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	lab_up 2 --workers 1 --ssh
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

networks() { engine_get node2 /networks | jq -r '.[] | select(.Scope == "swarm") | .Name'; }
balancer() { engine_get node2 /networks/ingress | jq -er '.Containers["ingress-sbox"].IPv4Address'; }

# Makes node2 leave while its record changes. Succeeds if the engine has kept the network. Otherwise, node2 joins again.
leave_during_changes() {
	local id n changes
	id=$(swarm_of node2 .NodeID)
	for n in {1..12}; do docker_on node1 node update --label-add "n=$n" "$id" || true; done >/dev/null 2>&1 3>&- &
	changes=$!
	docker_on node2 swarm leave
	wait "$changes"
	docker_on node1 node rm --force "$id"
	[[ $(networks) != ingress ]] || return 0
	docker_on node2 swarm join --token "$(docker_on node1 swarm join-token -q worker)" "10.99.$QUORATE_LAB_NET.1:2377"
	return 1
}

@test "quorate does not restart an engine with a kept network if a container would stay down, and the advice ends the run" {
	rest_depends
	docker_on node2 run -d --name by-hand "$("$lab" image)"
	until_ 60 leave_during_changes
	local old new
	old=$(balancer)
	docker_on node1 service create --quiet --no-resolve-image --name agent --mode global --publish 8080:80 "$("$lab" image)"
	cat >"$BATS_FILE_TMPDIR/join.yaml" <<-YAML
		runbook: join
		version: 1.0.0
		title: Join a worker
		state: { swarm: { probe: swarm.cluster } }
		steps:
		  - { id: join, uses: swarm.join, with: { node: node2, role: worker, left: true } }
	YAML
	"$lab" mark
	quorate_as first run "$BATS_FILE_TMPDIR/join.yaml" --yes
	exits first 1
	names first ingress by-hand swarm/restart nodes=node2
	says first 'quorate resume .*--retry'
	run ! asked node2 ' POST .*/swarm/join'

	"$lab" stop node2
	"$lab" start node2
	quorate_as second resume last --retry --yes
	exits second 0
	until_ 30 tasks_run agent 2
	new=$(balancer)
	[[ $new != "$old" ]]
}

@test "otherwise the join restarts this engine" {
	docker_on node1 service rm agent
	until_ 60 leave_during_changes
	quorate_as run run "$BATS_FILE_TMPDIR/join.yaml" --yes
	exits run 0
	names run 'restarts its engine'
	same active swarm_of node2 .LocalNodeState
}
