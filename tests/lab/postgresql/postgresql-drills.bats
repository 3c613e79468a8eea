#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The drills of runbooks/postgresql on real servers.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

@test "the drills of failover pass" { sampled 3; drill postgresql/failover; }
@test "the drills of rejoin pass" { sampled 3; drill postgresql/rejoin; }
@test "the drills of resolve pass" { sampled 3; drill postgresql/resolve; }
@test "the drills of switchover pass" { sampled 3; drill postgresql/switchover; }
@test "the drills of restart pass" { sampled 3; drill postgresql/restart; }
