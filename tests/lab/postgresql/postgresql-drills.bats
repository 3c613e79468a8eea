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

@test "the drills of failover pass" { drill postgresql/failover; }
@test "the drills of rejoin pass" { drill postgresql/rejoin; }
@test "the drills of resolve pass" { drill postgresql/resolve; }
@test "the drills of switchover pass" { drill postgresql/switchover; }
@test "the drills of restart pass" { drill postgresql/restart; }
