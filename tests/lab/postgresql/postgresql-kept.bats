#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system postgresql on real servers: commits that leave the cluster stay in a copy, and a primary starts again if it can.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

# read_copy NODE SQL: asks the copy with the command that the last run has printed.
read_copy() {
	local command
	command=$(said "$screen" | grep -E '^ +sudo -u postgres ' | tail -n 1)
	on "$1" "cd /; $command -XAtq" <<<"$2"
}

# abandon NAME: kills this run, and removes its lock.
abandon() {
	slay "$1" all
	type_in "quorate unlock $(said "$1" | grep -oE '[0-9]{8}-[0-9]{6}-[0-9a-f]{4}' | head -n 1) --yes"
}

@test "a second primary is copied and then rewound, and the printed command reads its rows" {
	sql node1 'create unlogged table scratch as select 7 as number'
	sql node3 'select pg_promote()'
	put node1 only-old
	put node1 only-old-too
	put node3 new
	kept=$(contents node3)
	type_in 'quorate plan postgresql/resolve'
	names "$screen" primary=node1 primary=node3 ' commits'
	type_in 'quorate run postgresql/resolve --yes --input primary=node3 --discard node1,node2'
	exits "$screen" 0
	says "$screen" 'pg_rewind: servers diverged'
	same before copies node1
	same '200|7' read_copy node1 "select count(*), (table scratch) from entries where name like 'only-old%'"
	works node3
}

@test "the copy of a crashed primary shares no file with the member, although its WAL creates a tablespace" {
	each "install -d -o postgres /srv/disk /srv/disk/space"
	sql node1 "create tablespace space location '/srv/disk/space'; create table far tablespace space as select 1 as number"
	until_ 30 same 1 sql node3 'table far'
	until_ 30 same 1 sql node2 'table far'
	stop_sending
	sql node1 'insert into far values (2)'
	crash node1
	await_loss
	type_in 'quorate run postgresql/failover --yes --input new=node3 --input patience=0s'
	exits "$screen" 0
	sql node3 'insert into far values (4)'
	type_in 'quorate run postgresql/rejoin --yes --input node=node1 --discard node1'
	exits "$screen" 0
	says "$screen" 'pg_rewind: servers diverged'
	on node1 "systemctl stop $unit"
	files=$(on node1 'find /srv/disk/space -type f | sort | xargs md5sum')
	same 3 read_copy node1 'select sum(number) from far'
	same 3 read_copy node1 'select sum(number) from far'
	same "$files" on node1 'find /srv/disk/space -type f | sort | xargs md5sum'
	on node1 "systemctl start $unit"
	until_ 30 same 5 sql node1 'select sum(number) from far'
}

@test "without room the plan says that no copy stays, and room that ends after the plan stops the run" {
	on node1 "systemctl stop $unit; mv ${data%/*} /root/old; mkdir ${data%/*}
		mount -t tmpfs -o size=120m,uid=postgres,gid=postgres small ${data%/*}; cp -a /root/old/. ${data%/*}; systemctl start $unit"
	until_ 60 led_by node1
	fail_over_with_loss
	on node1 "mv $bin/pg_rewind $bin/pg_rewind.real"
	printf '%s\n' '#!/bin/sh' "fallocate -l 50M ${data%/*}/filler" 'exec "$0.real" "$@"' |
		on node1 "cat >$bin/pg_rewind; chmod +x $bin/pg_rewind"
	type_in 'quorate run postgresql/rejoin --yes --input node=node1 --discard node1'
	exits "$screen" 1
	step_ended data.keep failed
	names "$screen" keep=false
	says_not "$screen" 'servers diverged'
	type_in 'quorate run postgresql/rejoin --yes --input node=node1 --discard node1'
	exits "$screen" 0
	names "$screen" 'not fit'
	same '' copies node1
	works node3
}

@test "a site's runbook gives a member another data folder" {
	kept=$(contents node1)
	as_postgres node3 "$bin/pg_basebackup -D ${data%/*}/other -N -c fast"
	mkdir "$QUORATE_LAB/runbooks"
	echo 'library: [runbooks]' >>"$QUORATE_SITE"
	cat >"$QUORATE_LAB/runbooks/swap.yaml" <<-YAML
		steps:
		  - { uses: "runbook:postgresql/fence", with: { node: node3 } }
		  - joins: node3
		    steps:
		      - { uses: "runbook:postgresql/exchange", with: { node: node3, folder: ${data%/*}/other } }
		      - { uses: "runbook:postgresql/start-server", with: { node: node3, wait: true } }
	YAML
	type_in 'quorate run swap --yes'
	exits "$screen" 0
	same 100 read_copy node3 'select count(*) from entries'
	works node1
}

@test "if the replica dies while the primary stops, the primary starts again, and repair brings the replica back" {
	kept=$(contents node1)
	printf '%s\n' '[Service]' ExecStop= "ExecStop=/bin/sh -c 'touch /run/stopping; until [ -e /run/go ]; do sleep 0.1; done'" \
		'ExecStop=/usr/bin/pg_ctlcluster --skip-systemctl-redirect -m fast %i stop' |
		on node1 "mkdir -p /etc/systemd/system/$unit.service.d; cat >/etc/systemd/system/$unit.service.d/slow.conf
			systemctl daemon-reload"
	quorate_start switch run postgresql/switchover --yes --input new=node2
	once switch 180 on node1 test -e /run/stopping
	crash node2
	on node1 touch /run/go
	quorate_end switch
	exits switch 1
	step_ended promote.cancel failed
	says_not switch --retry
	same primary role node1
	type_in 'quorate repair --yes --approve postgresql/rejoin'
	exits "$screen" 0
	works node1
}

@test "repair starts a crashed primary once, and asks before it starts one that was stopped" {
	lose_primary_now
	type_in 'quorate repair --yes'
	exits "$screen" 0
	says_not "$screen" 'postgresql/rejoin'
	works node1
	on node1 "systemctl stop $unit"
	await_loss
	type_in 'quorate repair --yes'
	exits "$screen" 5
	names "$screen" postgresql/start@ 'stopped cleanly'
	on node1 "systemctl start $unit"
	until_ 60 led_by node1
	lose_primary_now
	on node1 "echo mistake >>$config/pg_hba.conf"
	type_in 'quorate repair --yes'
	exits "$screen" 5
	names "$screen" '--approve postgresql/failover@'
}

@test "after an interrupted pg_rewind, a new run names the copy of the first run" {
	fail_over_with_loss
	on node1 "mv $bin/pg_rewind $bin/pg_rewind.real"
	printf '%s\n' '#!/bin/sh -e' '"$0.real" "$@"' 'case $* in *--dry-run) exit ;; esac' 'touch /tmp/rewinding; sleep 600' |
		on node1 "cat >$bin/pg_rewind; chmod +x $bin/pg_rewind"
	quorate_start cut run postgresql/rejoin --input node=node1 --discard node1 --yes
	once cut 180 on node1 test -e /tmp/rewinding
	abandon cut
	"$lab" kill node1
	"$lab" start node1
	type_in 'quorate run postgresql/rejoin --yes --input node=node1 --discard node1'
	exits "$screen" 0
	names "$screen" 'Incomplete files'
	same 100 read_copy node1 "select count(*) from entries where name like 'lost/%'"
	works node3
}

@test "the way back waits for a stop that is still in progress" {
	kept=$(contents node1)
	# A frozen sender keeps the server in its shutdown, and the first systemctl stop fails at once.
	senders=$(sql node1 "select string_agg(pid::text, ' ') from pg_stat_replication")
	printf '%s\n' '#!/bin/sh' 'if [ "$1" = stop ] && mkdir /run/stopped 2>/dev/null; then' \
		"kill -STOP $senders; systemd-run --quiet sh -c 'sleep 20; kill -CONT $senders'" \
		'/usr/bin/systemctl --no-block "$@"; exit 1; fi' 'exec /usr/bin/systemctl "$@"' |
		on node1 'cat >/usr/local/bin/systemctl; chmod +x /usr/local/bin/systemctl'
	type_in 'quorate run postgresql/switchover --yes'
	exits "$screen" 1
	step_ended stop.report failed
	until_ 30 led_by node1
	works node1
}

@test "if the only other member goes silent during its promotion, repair reinstates the old primary" {
	kept=$(contents node1)
	power_off node3
	write_site 'postgresql: { system: postgresql, members: [node1, node2] }'
	on node2 "mv $bin/psql $bin/psql.real"
	printf '%s\n' '#!/bin/sh' 'case $* in *" -v slots=") touch /tmp/promoting; sleep 600 ;; esac' \
		'exec "$0.real" "$@"' | on node2 "cat >$bin/psql; chmod +x $bin/psql"
	quorate_start switch run postgresql/switchover --yes
	once switch 180 on node2 test -e /tmp/promoting
	power_off node2
	abandon switch # the run would wait for 5 minutes
	type_in 'quorate repair --yes'
	names "$screen" postgresql/reinstate
	type_in 'quorate repair --yes --input node=node1 --approve postgresql/reinstate --attest node2'
	same primary role node1
	power_on node2
	until_ 60 led_by node1 node2
	works node1 node2
}
