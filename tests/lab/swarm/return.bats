#!/usr/bin/env bats
# shellcheck disable=SC2154
# Lost managers return right after the new cluster was forced. See return.bash.

bats_require_minimum_version 1.5.0
load ../scenario
load return

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

@test "the old managers return as soon as the new cluster is forced" {
	power_cut
	once run 120 forced node1
	"$lab" start node2 node3
	well_or_loud
}
