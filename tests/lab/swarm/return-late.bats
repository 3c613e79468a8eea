#!/usr/bin/env bats
# shellcheck disable=SC2154
# Lost managers return when the new cluster already reports them as down. See return.bash.

bats_require_minimum_version 1.5.0
load ../scenario
load return

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

@test "the old managers return while the run waits for replacements" {
	power_cut
	once run 120 forced node1
	once run 60 noticed
	"$lab" start node2 node3
	well_or_loud
}
