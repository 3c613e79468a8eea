#!/usr/bin/env bats
# shellcheck disable=SC2154
# The drills of runbooks/swarm, on three managers. The site reaches each engine over ssh, so the drills skip no case.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	lab_up 3 --ssh
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

@test "the drills of a lost quorum pass" { sampled 3; drill swarm/recover-quorum; }
@test "the drills of a lost manager pass" { sampled 3; drill swarm/replace-manager; }
@test "the drill of a restore passes" { sampled 3; drill swarm/restore; }
@test "the drill of a locked manager passes" { sampled 3; drill swarm/unlock; }
