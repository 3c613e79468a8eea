#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The primary's server crashes again and again, and its disk stays readable. SEED chooses the moments, and CRASHES their number.
# The default is 4, or 20 with FULL=1.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

setup() {
	postgresql_reset
	sql node1 "create user shop password 'Cl1ent';
		create table commits (id int primary key, filler text); grant all on commits to shop"
	admit_shop
	primary=node1
	rm -f "$BATS_FILE_TMPDIR"/acknowledged-*
}

# The client finds the primary itself.
client() {
	PGPASSWORD=Cl1ent psql -XAtqw -v ON_ERROR_STOP=1 -d "host=$(address_of node1),$(address_of node2),$(address_of node3)
		user=shop dbname=postgres target_session_attrs=read-write connect_timeout=2"
}

# write_commits NUMBER: psql prints each ID after its commit, until the server fails. Some records span pages and files.
write_commits() {
	seq "${1}00000" "${1}99999" | sed "s/.*/insert into commits values (&, repeat(md5('&'), & % 60)) returning id;/" |
		client >"$BATS_FILE_TMPDIR/acknowledged-$1" 2>/dev/null || true
}

count_acknowledged() { cat "$BATS_FILE_TMPDIR"/acknowledged-* | wc -l; }
has_acknowledged() { (($(count_acknowledged) >= $1)); }
await_commits() { until_ 60 has_acknowledged $(($(count_acknowledged) + $1)); }

# count_missing NODE...: prints the number of acknowledged commits that none of these members has.
count_missing() {
	local node
	for node; do sql "$node" 'select id from commits'; done | sort -u |
		comm -13 - <(sort "$BATS_FILE_TMPDIR"/acknowledged-*) | wc -l
}

list_replicas() { hosts | grep -vx "$primary"; }
is_idle() { same RecoveryRetrieveRetryInterval sql "$1" "select wait_event from pg_stat_activity where backend_type ~ 'start'"; }

fail_over() {
	local node
	old=$primary
	type_in "quorate run postgresql/failover"
	exits "$screen" 0
	primary=$(for node in $(list_replicas); do [[ $(role "$node") != primary ]] || echo "$node"; done)
	for node in $(hosts | grep -vx "$old"); do until_ 30 same 0 count_missing "$node"; done
}

rejoin() {
	type_in "quorate run postgresql/rejoin --input node=$old"
	exits "$screen" 0
	until_ 30 led_by "$primary"
	until_ 30 same 0 count_missing "$old"
}

@test "no acknowledged commit is lost in crashes under load" {
	local round writers unsent with_unsent=0 rounds=4 node
	[[ -z ${FULL-} ]] || rounds=20
	rounds=${CRASHES:-$rounds}
	for ((round = 1; round <= rounds; round++)); do
		write_commits "${round}1" 3>&- &
		writers=($!)
		write_commits "${round}2" 3>&- &
		writers+=($!)
		sleep 0.2
		await_commits $(($(roll "start $round" 500) + 50))
		# A network that stalls is rare on one machine. So the senders stall in three of four rounds.
		if ((round % 4)); then
			on "$primary" kill -STOP "$(sql "$primary" "select string_agg(pid::text, ' ') from pg_stat_replication")"
			await_commits $(($(roll "end $round" 2000) + 20))
		fi
		crash "$primary"
		wait "${writers[@]}"
		for node in $(list_replicas); do until_ 30 is_idle "$node"; done
		# shellcheck disable=SC2046 # names of nodes
		unsent=$(count_missing $(list_replicas))
		((unsent == 0)) || with_unsent=$((with_unsent + 1))
		fail_over
		echo "# crash $round: $(count_acknowledged) acknowledged commits, $unsent of them on no replica, none lost" >&3
		# A reset is much cheaper than a rejoin. So only some crashes hit a primary that was promoted before.
		if ((round % 7 == 1)); then rejoin; elif ((round < rounds)); then setup; fi
	done
	echo "# $rounds crashes, $with_unsent with unsent commits" >&3
	((with_unsent >= rounds / 2))
}
