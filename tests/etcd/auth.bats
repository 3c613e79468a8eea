#!/usr/bin/env bats
# During a run, etcd's tokens expire, or an administrator changes etcd's users. Each test has its own cluster.

load cluster
load book

setup() {
	reason=$(etcd_why_not) && skip "$reason"
	cd "$BATS_TEST_TMPDIR" || return
	export XDG_STATE_HOME=$PWD/state PASS=annpass99
	cluster=auth$BATS_TEST_NUMBER
	write_book
}

teardown() {
	touch "$BATS_TEST_TMPDIR/go"
	etcd_kill "$cluster" 0 1 2
}

admin() { etcdctl --endpoints "$(etcd_member "$cluster" 0)" --dial-timeout 30s --command-timeout 30s --user root:rootpass "$@"; }

# start_cluster simple|jwt SECONDS: starts a cluster with this type and lifetime of tokens, and writes a site that logs in as ann.
start_cluster() {
	local tokens=--auth-token-ttl=$2
	echo 'a key for tests' >jwt.key
	[[ $1 == simple ]] || tokens=--auth-token=jwt,sign-method=HS256,priv-key=$PWD/jwt.key,ttl=$2s
	etcd_new "$cluster" "$tokens" --bcrypt-cost=4
	etcd_start "$cluster" 0 1 2
	etcd_ready "$cluster"
	admin user add root:rootpass
	admin user add "ann:$PASS"
	admin role add journal
	admin role grant-permission journal --prefix=true readwrite quorate/
	admin user grant-role ann journal
	admin auth enable
	cat >site.yaml <<-Y
		site: auth
		nodes: { n1: {} }
		store: { url: "etcd://$(etcd_hosts "$cluster")", username: ann, password: { from: "env:PASS" } }
	Y
}

# finish_run STATUS: lets the run continue, and checks its exit status.
finish_run() {
	touch go
	wait_for_run
	cat out.txt err.txt
	[ "$(cat status)" = "$1" ]
}

assert_complete() {
	[ "$(tr '\n' ' ' <trace)" = "one begun two three " ]
	q show last | grep 'the run is complete'
}

# assert_stopped PATTERN: the run must stop before its next step, with a single error that matches PATTERN.
assert_stopped() {
	finish_run 9
	[ "$(tr '\n' ' ' <trace)" = "one begun two " ]
	[ "$(grep -c '^error:' err.txt)" = 1 ]
	grep "$1" err.txt
}

lease_id() { admin get --prefix quorate/owner/ -w fields | awk '/"Lease"/ { print $3 }' | xargs printf %x; }

# Waits until the remaining time of the run's lease grows. Fails if the lease expires.
wait_for_renewal() {
	local id before=1000 left
	id=$(lease_id)
	while left=$(admin lease timetolive "$id" | sed -nE 's/.*remaining\(([0-9]+)s\).*/\1/p') && [[ -n $left ]]; do
		((left <= before)) || return 0
		before=$left
		sleep 1
	done
	echo "the lease has expired"
	return 1
}

# quorate logs in at the first renewal of the lease. The token expires before the second renewal, 10 s later.
# The server reports the expired token inside the stream of lease/keepalive (seen on etcd 3.5.30). An older server reports it only at the next append to the
# journal (seen on etcd 3.4.23).
outlive_tokens() {
	start_cluster "$1" 4
	run_book
	wait_for_renewal
	wait_for_renewal
	run q resume last --yes
	[ "$status" = 8 ]
	finish_run 0
	assert_complete
}

@test "a run keeps its lease and continues after simple tokens have expired" { outlive_tokens simple; }

@test "a run keeps its lease and continues after JSON Web Tokens have expired" { outlive_tokens jwt; }

# bats test_tags=short
@test "a run continues after another user was added" {
	start_cluster jwt 600
	run_book
	admin user add bob:bobpass99
	finish_run 0
	assert_complete
}

@test "a run continues while a script adds many roles" {
	start_cluster jwt 600
	for i in $(seq 60); do echo "  - { id: more$i, command: [sleep, 0.02] }"; done >>book.yaml
	run_book
	touch go
	until [ -e status ]; do admin role add "role$((++i))"; done
	finish_run 0
	assert_complete
}

@test "a run continues after authentication was turned off" {
	start_cluster simple 600
	run_book
	admin auth disable
	finish_run 0
	assert_complete
}

@test "a run continues after authentication was turned on" {
	start_cluster simple 600
	admin auth disable
	run_book
	admin auth enable
	finish_run 0
	assert_complete
}

@test "a run stops after its password was changed, and is resumed with the new password" {
	start_cluster simple 600
	run_book
	admin user passwd ann --interactive=false <<<newpass99
	assert_stopped 'authentication failed.*check `username` and `password` of the store'
	PASS=newpass99
	q resume last --yes
	assert_complete
}

@test "a run stops after its role was revoked, and is resumed when the user has the role again" {
	start_cluster jwt 600
	run_book
	admin user revoke-role ann journal
	assert_stopped 'permission denied.*needs a role with readwrite on the keys that begin with quorate/'
	admin user grant-role ann journal
	q resume last --yes
	assert_complete
}

@test "a run continues after its lease has ended and its user was created again" {
	start_cluster jwt 600
	run_book
	admin user delete ann
	admin lease revoke "$(lease_id)"
	admin user add "ann:$PASS"
	admin user grant-role ann journal
	finish_run 0
	assert_complete
}

@test "quorate waits longer if the login is slow on all members" {
	start_cluster simple 600
	cat "$BATS_FILE_TMPDIR/$cluster"/*.pid | xargs kill -STOP
	q runs &
	sleep 9 # longer than the first round of login attempts, which allows 2 s for each member
	cat "$BATS_FILE_TMPDIR/$cluster"/*.pid | xargs kill -CONT
	wait $!
}
