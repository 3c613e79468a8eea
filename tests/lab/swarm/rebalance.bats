#!/usr/bin/env bats
# shellcheck disable=SC2154
# A node that returns has no tasks, because a swarm does not rebalance running tasks automatically
# (https://docs.docker.com/engine/swarm/admin_guide/#force-the-swarm-to-rebalance).

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --workers 2
	"$lab" service web 6
	docker_on node1 node update --availability drain node3
	until_ 60 skewed
	docker_on node1 node update --availability active node3
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

on() { containers web | grep -cx "$1" || true; }
skewed() { tasks_run web 6 && [[ $(on node3) = 0 ]]; }

@test "the plan shows the service and changes nothing" {
	[[ $(on node3) = 0 ]]
	quorate_as plan plan swarm/rebalance
	exits plan 0
	same "" "$lab" changes
	says plan 'web'
}

@test "the run moves tasks to the idle node" {
	quorate_as run run swarm/rebalance --yes
	exits run 0
	tasks_run web 6
	(($(on node3) >= 2))
}

@test "a command runs on the named node over ssh, with unchanged arguments" {
	cat >"$BATS_TEST_TMPDIR/there.yaml" <<-'YAML'
		runbook: there
		version: 1.0.0
		title: A command on a node
		steps:
		  - { id: there, on: node3, command: [sh, -c, 'hostname; printf "%s|" "$@"', sh, "a  b", "it's $HOME", "*"] }
	YAML
	quorate_as there run "$BATS_TEST_TMPDIR/there.yaml" --yes
	exits there 0
	said there | grep -E '\| +there +node3$'
	said there | grep -F "a  b|it's \$HOME|*|"
}
