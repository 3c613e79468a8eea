#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The drills of runbooks/etcd on real servers, with TLS, client certificates and the default of `confirm`.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load etcd

setup_file() {
	etcd_prepare
	[[ -z ${WHY_NOT-} ]] || return 0
	use_tls
	etcd_start 3
	[[ -z ${WHY_NOT-} ]] || return 0
	sed -i "s|confirm: 1s,|with: { backups: $QUORATE_LAB/backups },|" "$QUORATE_SITE"
	"$lab" save
}
setup() { lab_need; }
teardown_file() { lab_close; }
teardown() { hosts_evidence; }

@test "the drills of recover pass" { sampled 3; drill etcd/recover; }
@test "the drills of restore pass" { sampled 3; drill etcd/restore; }
@test "the drills of replace pass" { sampled 3; drill etcd/replace; }
@test "the drills of isolate pass" { sampled 3; drill etcd/isolate; }
@test "the drills of start pass" { sampled 3; drill etcd/start; }
@test "the drills of restart pass" { sampled 3; drill etcd/restart; }
