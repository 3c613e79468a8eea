#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system postgresql on real servers: the old primary's last WAL, and copies under bad conditions.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

newest_file() { sql node1 'select pg_walfile_name(pg_current_wal_lsn())'; }

@test "a primary whose WAL ends inside a record keeps its commits, and follows without a rewind" {
	local last
	stop_sending
	put node1 unsent
	kept=$(contents node1)
	sql node1 "select from pg_logical_emit_message(true, 'a', repeat('x', 2500000))"
	last=$(newest_file)
	crash node1
	await_loss
	on node1 "rm $data/pg_wal/$last"
	type_in 'quorate run postgresql/failover --yes --input new=node2'
	exits "$screen" 0
	says "$screen" 'gone +nothing'
	type_in 'quorate run postgresql/rejoin --yes --input node=node1'
	exits "$screen" 0
	says_not "$screen" 'data\.sync'
	works node2
}

@test "damaged WAL does not reach the replica, and a fence that another run has removed does not count in a resume" {
	local first run
	stop_sending
	until_ 30 on node1 "grep -q 'rejects replication' /var/log/postgresql/postgresql-$version-$name.log"
	put node1 unsent
	first=$(newest_file)
	sql node1 "select from pg_logical_emit_message(true, 'a', repeat('x', 20000000))"
	put node1 later
	kept=$(contents node1)
	crash node1
	await_loss
	on node1 "cd $data/pg_wal; cp -p $first /root; dd if=/dev/zero of=$first bs=8k seek=127 count=1 conv=notrunc"
	quorate_as paused run postgresql/failover --yes
	exits paused 5
	step_ended wal.move.apply failed
	names paused pg_waldump
	same 'down alone alone' roles
	run=$(said paused | sed -n 's/.*quorate resume \([-0-9a-f]*\).*/\1/p' | tail -n 1)
	on node1 "cp -p /root/$first $data/pg_wal"
	type_in 'quorate run postgresql/start --input node=node1'
	until_ 60 led_by node1
	crash node1
	await_loss
	quorate_as outdated resume "$run" --done wal.loss --yes
	exits outdated 6 # node1 has run since
	quorate_as resumed resume "$run" --done wal.loss --yes --approve "$(plan_id outdated)"
	exits resumed 5
	says resumed 'attest node1'
	same 'down alone alone' roles
}

@test "WAL that pg_waldump cannot read is not taken for no WAL, and no rejoin cuts it" {
	stop_sending
	put node1 unsent
	kept=$(contents node1)
	crash node1
	await_loss
	on node1 "mv $bin/pg_waldump /root"
	quorate_as paused run postgresql/failover --yes
	exits paused 5
	says paused 'pg_waldump is missing'
	same 'down alone alone' roles
	on node1 "mv /root/pg_waldump $bin"
	quorate_as resumed resume last --done unreadable --yes
	exits resumed 4
	names resumed 'not planned'
	type_in 'quorate run postgresql/failover --yes --input new=node2'
	exits "$screen" 0
	on node1 "printf '#!/bin/sh\n' >$bin/pg_waldump"
	type_in 'quorate run postgresql/rejoin --yes --input node=node1'
	exits "$screen" 0
	same before copies node1
	works node2
}

@test "a copy without room changes nothing, and deletes the old data only with --discard" {
	kept=$(contents node1)
	on node3 "systemctl stop $unit; mv $data /root/old; mkdir $data
		mount -t tmpfs -o size=56m,mode=700,uid=postgres,gid=postgres small $data; cp -a /root/old/. $data; echo key >$data/own.key"
	on node3 "chown postgres: $data/own.key
		echo '02:14:07 PANIC:  could not write: No space left' >>/var/log/postgresql/postgresql-$version-$name.log"
	type_in 'quorate diagnose'
	says "$screen" 'PANIC'
	quorate_as full run postgresql/rejoin --yes --input copy=true
	exits full 1
	names full 'MB free' '--discard node3'
	on node3 "diff -r /root/old/base $data/base"
	quorate_as copied run postgresql/rejoin --yes --input copy=true --discard node3
	exits copied 0
	same key on node3 "cat $data/own.key"
	works node1
}

@test "after a power cut between the old and the new files, the member cannot start, and a rejoin finishes the copy" {
	kept=$(contents node1)
	on node3 sh -e <<-SH
		printf '%s\n' '#!/bin/sh' \
			'case "\$*" in "-t $data -- "*) /bin/mv -t $data "\$4" "\$5"; sync; touch /tmp/moving; sleep 600 ;; esac' \
			'exec /bin/mv "\$@"' >/usr/local/bin/mv
		chmod +x /usr/local/bin/mv
	SH
	quorate_start cut run postgresql/rejoin --yes --input node=node3 --input copy=true
	once cut 180 on node3 test -e /tmp/moving
	slay cut all
	on node3 'rm /usr/local/bin/mv; sync'
	"$lab" kill node3
	"$lab" start node3
	on node3 systemctl is-system-running --wait || true
	same 'primary replica down' roles
	quorate_as resumed resume last --yes
	exits resumed 0
	works node1
	same before copies node3
	on node3 "$bin/pg_controldata $data.before-* && test -d $data.before-*/base/1"
}

@test "a failed pg_rewind does not take the user's files with it" {
	as_postgres node1 "sh -c 'echo key >$data/own.key'"
	lose_primary process
	type_in 'quorate run postgresql/failover --yes --input patience=0s'
	exits "$screen" 0
	says "$screen" '[0-9]+ commits?'
	on node1 sh -es "$bin" <<-'SH'
		printf '%s\n' '#!/bin/sh' 'case $* in *--dry-run) exit ;; esac' ': >own.key; exit 1' >"$1/pg_rewind"
	SH
	type_in 'quorate run postgresql/rejoin --yes --input node=node1 --discard node1'
	exits "$screen" 0
	same key on node1 "cat $data/own.key"
	works node3
}

@test "a former primary whose last WAL was deleted is copied, because its tables can be ahead, and gets a slot" {
	local last
	put node1 second
	sql node1 'select from pg_switch_wal()'
	put node1 third
	last=$(newest_file)
	until_ 30 all_have "$(contents node1)"
	lose_primary_now
	on node1 "rm $data/pg_wal/$last"
	type_in 'quorate run postgresql/failover --yes --input new=node2'
	type_in 'quorate run postgresql/rejoin --yes --input node=node1'
	exits "$screen" 0
	same before copies node1
	works node2
	same 'node1|t' slots node2
}

@test "a server without a unit is not ready, also under the name of another unit, and the printed unit makes it a member" {
	local settings
	on node3 "systemctl stop $unit; cp -a $data /srv/own; cp $config/pg_*.conf /srv/own
		cp $config/conf.d/lab.conf /srv/own/postgresql.conf; chown postgres: /srv/own/*.conf"
	as_postgres node3 "$bin/pg_ctl start -D /srv/own -l /tmp/own.log"
	for settings in '{ data: /srv/own, config: /srv/own }' '{}'; do
		write_site "postgresql: { system: postgresql, members: [node3], with: $settings }"
		type_in 'quorate diagnose'
		exits "$screen" 1
		names "$screen" /srv/own postgresql-own.service
	done
	said "$screen" | tr -s ' \n' ' ' | sed -n 's/.*\(\[Service\].*multi-user.target\)\. .*/\1\n/p' | sed 's/ | /\n/g' |
		on node3 'cat >/etc/systemd/system/postgresql-own.service'
	as_postgres node3 "$bin/pg_ctl stop -D /srv/own"
	on node3 "rm -r $config; systemctl enable --now postgresql-own"
	write_site 'postgresql: { system: postgresql, members: [node1, node2, node3] }'
	until_ 30 led_by node1
	type_in 'quorate run postgresql/rejoin --yes --input node=node3'
	exits "$screen" 0
	is_healthy
}
