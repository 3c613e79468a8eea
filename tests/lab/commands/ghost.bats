#!/usr/bin/env bats
# shellcheck disable=SC2154
# Compares predicted with observed states on real engines. Ordinary steps must make exactly the predicted changes. If a manager
# is still a member after the step that should remove it, quorate must report the difference.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3
	"$lab" service web 3
	runbooks
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

head='requires: [swarm.quorum]\nstate: { swarm: { probe: swarm.cluster } }\nsteps:\n'

# Prints the notes of the newest run that name a fact of the swarm. Such a note reports a difference from the prediction.
differences() {
	last_run 'select(.type == "note" and .kind == null).text | select(contains("state.swarm") and (startswith("waiting") | not))'
}

runbooks() {
	mkdir -p "$BATS_FILE_TMPDIR/home"
	cd "$BATS_FILE_TMPDIR/home" || return
	{
		printf 'runbook: ordinary\nversion: 1.0.0\ntitle: Every change of a swarm once\n%b' "$head"
		cat <<-'END'
			  - { id: drain, uses: swarm.set_availability, with: { node_id: "${{ swarm.node_id(state.swarm, 'node3') }}", availability: drain } }
			  - { id: active, uses: swarm.set_availability, with: { node_id: "${{ swarm.node_id(state.swarm, 'node3') }}", availability: active } }
			  - { id: scale, uses: swarm.scale, with: { service: web, replicas: 4 } }
			  - { id: restart, uses: swarm.force_update, with: { service: web } }
			  - { id: demote, uses: swarm.demote, with: { node_id: "${{ swarm.node_id(state.swarm, 'node3') }}" } }
			  - { id: promote, uses: swarm.promote, with: { node_id: "${{ swarm.node_id(state.swarm, 'node3') }}" } }
			  - { id: leave, uses: swarm.leave, with: { node: node3, node_id: "${{ swarm.node_id(state.swarm, 'node3') }}" } }
			  - id: down
			    wait_for: swarm.state_of(state.swarm, steps.leave.outputs.node_id) == "down"
			    timeout: 90s
			    effect: { swarm: "${{ swarm.after_down(state.swarm, steps.leave.outputs.node_id) }}" }
			  - { id: remove, uses: swarm.remove_node, with: { node_id: "${{ steps.leave.outputs.node_id }}", name: node3 } }
			  - { id: join, uses: swarm.join, with: { node: node3, labels: { zone: c }, left: true } }
		END
	} >ordinary.yaml
	{
		printf 'runbook: ghost\nversion: 1.0.0\ntitle: A manager leaves by force and joins again, and its old record stays\n%b' "$head"
		cat <<-END
			  - id: leave
			    command: [env, QUORATE_LAB=$QUORATE_LAB, QUORATE_LAB_NET=$QUORATE_LAB_NET, $lab, docker, node3, swarm, leave, --force]
			    effect: { swarm.engines.node3.local_state: inactive, swarm.quorum.voters: 2 }
			  - { id: join, uses: swarm.join, with: { node: node3, left: true } }
		END
	} >ghost.yaml
}

@test "ordinary steps change exactly what the plan has predicted" {
	quorate_as ordinary run ordinary.yaml --yes --events 0
	exits ordinary 0
	same "" differences
	same "" ghosts
}

@test "after a forced leave, the manager is still a member: quorate reports this and continues" {
	rest_depends
	quorate_as ghost run ghost.yaml --yes --accept-risk swarm.odd_voters
	exits ghost 0
	names ghost swarm.odd_voters
	differences | grep -E 'state\.swarm\.quorum\.voters[^0-9]+2[^0-9]+3'
}

@test "the swarm has one record without an engine" { same 1 count ghosts; }
