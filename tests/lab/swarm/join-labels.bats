#!/usr/bin/env bats
# shellcheck disable=SC2154
# The test kills quorate after quorate has asked a node to join, but before quorate has set the node's labels.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	lab_up 2 --workers 1
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

labels() { docker_on node2 node inspect "$(swarm_of node1 .NodeID)" --format '{{.Spec.Labels}}'; }

@test "the resumed run sets the labels, although the condition of the step has become false" {
	docker_on node2 swarm leave
	docker_on node1 swarm leave --force
	docker_on node2 swarm init --advertise-addr "10.99.$QUORATE_LAB_NET.2"
	cat >"$BATS_TEST_TMPDIR/join.yaml" <<-YAML
		runbook: join
		version: 1.0.0
		title: Join a worker with a label
		state: { swarm: { probe: swarm.cluster } }
		steps:
		  - { id: join, if: 'swarm.can_join(state.swarm, "node1")', uses: swarm.join, with: { node: node1, role: worker, labels: { zone: c }, left: true } }
	YAML
	"$lab" mark
	"$lab" sever node1 node2 # delays the join until quorate is killed
	quorate_start first run "$BATS_TEST_TMPDIR/join.yaml" --yes
	once first 120 asked node1 ' POST .*/swarm/join'
	kill -9 "$(pgrep -P "$(<"$BATS_FILE_TMPDIR/first.pid")")"
	"$lab" heal node1
	quorate_end first
	until_ 30 same 'map[]' labels
	quorate_as second resume last --yes
	exits second 0
	same 'map[zone:c]' labels
}
