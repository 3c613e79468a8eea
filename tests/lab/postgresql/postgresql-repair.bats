#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2034
# `quorate repair` on a terminal, after the primary has crashed. OLD_QUORATE names a release that begins the killed repair.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load ../repair
load postgresql

decide() { entry "$1" postgresql/failover || echo; }

# repair would first start the primary, but not one that would begin a restore.
lose_primary_for_good() { as_postgres node1 "touch $data/recovery.signal" && lose_primary_now; }

@test "one repair fails over and brings the old primary back" {
	lose_primary_for_good
	repair_start first
	repair_ends first
	same $'postgresql/failover 0\npostgresql/rejoin 0' rounds
	same 3 questions first # the choice of the repair, and two plans
	works node2
}

@test "after kill -9 before and after the promotion, the next repair asks once and continues" {
	confirm_for 10s
	lose_primary_for_good
	QUORATE=${OLD_QUORATE:-$QUORATE} repair_start 1
	kill_in 1 postgresql/failover ^fence
	repair_start 2
	kill_in 2 postgresql/failover ^commit
	same 1 questions 2
	repair_start 3
	repair_ends 3
	same $'postgresql/failover 0\npostgresql/rejoin 0' rounds
	same 2 questions 3 # the rest of the failover, and the rejoin
	works node2
}
