#!/usr/bin/env bats
# shellcheck disable=SC2154
# Lost managers return when their records are already deleted in the new cluster. The old managers then elect a second leader (seen on Docker Engine
# 20.10.24). See return.bash.

bats_require_minimum_version 1.5.0
load ../scenario
load return

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

@test "the old managers return after their records were removed by hand, and the run must report two swarms" {
	local pid
	power_cut
	once run 120 forced node1
	once run 60 noticed
	# Without the records, the run has nothing to wait for. On a busy machine, it could end before the old managers have started.
	pid=$(pgrep -P "$(<"$BATS_FILE_TMPDIR/run.pid")")
	kill -STOP "$pid"
	docker_on node1 node rm node2 node3
	"$lab" start node2 node3
	kill -CONT "$pid"
	well_or_loud
	! exits run 0 || false
}
