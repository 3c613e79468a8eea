#!/usr/bin/env bats
# Runs the complete program with its journal in a real etcd cluster of three members.
# shellcheck disable=SC2030,SC2031 # each test has a state folder of its own

load cluster
load book

setup_file() {
	reason=$(etcd_why_not) && skip "$reason"
	etcd_new plain
	etcd_start plain 0 1 2
	etcd_ready plain
}

teardown_file() { etcd_kill plain 0 1 2; }

setup() {
	etcd_whole plain
	cd "$BATS_TEST_TMPDIR" || return
	export XDG_STATE_HOME=$BATS_TEST_TMPDIR/state
	store=etcd://$(etcd_hosts plain)/t$BATS_TEST_NUMBER
	write_book
}

# bats test_tags=short
@test "other machines can read a run, and an exported run can be imported into a file and into etcd" {
	touch go
	q run book.yaml --yes --store "$store"
	XDG_STATE_HOME=$BATS_TEST_TMPDIR/elsewhere q show last --store "$store" | grep 'the run is complete'
	q export last --store "$store" >run.jsonl
	q import run.jsonl --store sqlite:file.db
	q export last --store sqlite:file.db | cmp - run.jsonl
	q import run.jsonl --store "$store" | grep 'already, with the same'
	q import run.jsonl --store "$store-b"
	q export last --store "$store-b" | cmp - run.jsonl
}

@test "a run continues with a single warning after one of three members was killed" {
	run_book --store "$store"
	etcd_kill plain 0
	touch go
	wait_for_run
	cat out.txt err.txt
	[ "$(cat status)" = 0 ]
	[ "$(grep -c 'skipped the journal' err.txt)" = 1 ]
	[ "$(wc -l <err.txt)" = 1 ]
	[ "$(tr '\n' ' ' <trace)" = "one begun two three " ]
	q runs --store "$store" | grep ' ok '
}

# two_of_three STATE: kills two of three members during a run. After their restart, resumes the run with the state folder STATE.
two_of_three() {
	run_book --store "$store"
	etcd_kill plain 0 1
	touch go
	wait_for_run
	cat out.txt err.txt
	[ "$(cat status)" = 9 ]
	grep 'no member has answered successfully' err.txt
	[ "$(grep -c 'no member has answered\|^error:' err.txt)" = 1 ]
	[ "$(tr '\n' ' ' <trace)" = "one begun two " ]
	etcd_whole plain
	grep 'later records are kept in ' err.txt
	q show last --store "$store" | grep 'start.*two'
	export XDG_STATE_HOME=$1
	# etcd did not confirm the last records, so these records may be missing. quorate may therefore ask whether step `two` has ended, or whether step
	# `three` has begun. quorate must not repeat either step without asking.
	status=0 skipped=()
	q resume last --yes --store "$store" >again.txt 2>&1 || status=$?
	cp again.txt resumed.txt
	while [ "$status" = 7 ] && ((${#skipped[@]} < 2)); do
		cat again.txt
		skipped+=("$(sed -nE 's/.*--skip ([a-z]+) --because.*/\1/p' again.txt | tail -n 1)")
		status=0
		q resume last --skip "${skipped[-1]}" --because "seen in the file" --yes --store "$store" >again.txt 2>&1 || status=$?
	done
	cat again.txt
	[ "$status" = 0 ]
	[[ "$(tr '\n' ' ' <trace)" =~ ^"one begun two "("three ")?$ ]]
}

@test "after two of three members were killed, no step begins, and the run is resumed with the records that were kept on this machine" {
	two_of_three "$XDG_STATE_HOME"
	[ -z "$(find "$XDG_STATE_HOME/quorate/spool" -type f)" ]
	[ -z "$(sed -n 's/.*--skip \(two\) --because.*/\1/p' "$BATS_TEST_TMPDIR"/resumed.txt)" ]
}

# bats test_tags=short
@test "after two of three members were killed, another machine resumes the run without the records that were kept on the first machine" {
	two_of_three "$BATS_TEST_TMPDIR/elsewhere"
}

@test "resume refuses a run that is still active, names its process, and exits with 8" {
	run_book --store "$store"
	status=0
	q resume last --yes --store "$store" >other.txt 2>&1 || status=$?
	cat other.txt
	[ "$status" = 8 ]
	grep 'is in use by .*process [0-9]*, since 2' other.txt
	q show last --store "$store" | grep 'This run has not ended: it is in use by .*process [0-9]*, since 2'
	touch go
	wait_for_run
	[ "$(cat status)" = 0 ]
	[ "$(tr '\n' ' ' <trace)" = "one begun two three " ]
}

@test "resume refuses a run that is still active, with the journal in a file" {
	store=sqlite:j.db
	run_book --store "$store"
	status=0
	q resume last --yes --store "$store" >other.txt 2>&1 || status=$?
	cat other.txt
	[ "$status" = 8 ]
	touch go
	wait_for_run
	[ "$(cat status)" = 0 ]
	[ -z "$(ls j.db-held)" ]
}

@test "without etcd, quorate reports an error in time and begins no step" {
	etcd_kill plain 0 1 2
	status=0
	q run book.yaml --yes --store "$store" >out.txt 2>&1 || status=$?
	cat out.txt
	[ "$status" = 9 ]
	grep 'no member has answered successfully: .*connection refused' out.txt
	[ ! -e trace ]
}

@test "a run with a named lock leaves the site free, and another machine can follow it" {
	echo "{ site: team, nodes: { a: {} }, store: '$store' }" >site.yaml
	echo 'steps: [{ command: ["true"] }]' >urgent.yaml
	echo 'lock: keys' >>book.yaml
	run_book
	XDG_STATE_HOME=$BATS_TEST_TMPDIR/elsewhere q show last --follow >watched.txt 3>&- 4>&- &
	watcher=$!
	until_ok 30 grep -q two watched.txt
	q run urgent.yaml --yes
	run q run book.yaml --yes
	[ "$status" = 8 ]
	run q unlock
	[[ $status = 8 && $output == *"The lock 'keys' of site team is held"* ]]
	touch go
	wait_for_run
	wait "$watcher"
	grep 'the run is complete' watched.txt
	q unlock
}

# bats test_tags=short
@test "a prune deletes each key of an old run, and keeps its plan used, and a run in progress" {
	touch go
	q plan book.yaml --out saved.plan
	q run saved.plan --yes --store "$store"
	old=$(q runs --store "$store" | cut -d ' ' -f 1)
	q run book.yaml --yes --store "$store"
	rm go trace
	run_book --store "$store"
	q runs --prune 0s --dry-run --store "$store" | grep 'would delete 1 run'
	q show "$old" --store "$store"
	q runs --prune 0s --store "$store" | grep 'deleted 1 run'
	touch go
	wait_for_run
	[ "$(cat status)" = 0 ]
	[ "$(q runs --store "$store" | grep -c ' ok ')" = 2 ]
	etcdctl --endpoints "$(etcd_member plain 0)" get --prefix "t$BATS_TEST_NUMBER/" --keys-only | grep -v /plans/ >keys
	[ -s keys ]
	[ "$(grep -c "$old" keys)" = 0 ]
	q run saved.plan --yes --store "$store" 2>&1 | grep plan-used
}

@test "the list of runs has the order of their creation, also beyond one answer of etcd" {
	for batch in 5 4 3 2 1 0; do
		{ echo; printf "put t$BATS_TEST_NUMBER/head/r$batch%s \"0 token\"\n" {00..99}; printf '\n\n'; } |
			etcdctl --endpoints "$(etcd_member plain 0)" txn >/dev/null
	done
	[ "$(q runs --store "$store" | cut -c 1-2 | uniq -c | xargs)" = '100 r0 100 r1 100 r2 100 r3 100 r4 100 r5' ]
}
