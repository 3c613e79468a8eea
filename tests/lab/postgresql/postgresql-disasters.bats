#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# postgresql/restore after the common disasters: a dropped database, a wrong first restore, and a lost machine.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql
load backups

in_shop() { sql node1 "\\c shop"$'\n'"$1"; }
count_entries() { sql node1 'select count(*) from entries'; }
take_time() { sleep 1; sql node1 "select to_char(now() at time zone 'UTC', 'YYYY-MM-DD HH24:MI:SS.US+00')"; sleep 1; }

# restore STATUS OPTIONS [WORD...]
restore() {
	type_in "quorate run postgresql/restore $2"
	exits "$screen" "$1"
	names "$screen" "${@:3}"
}

replace_server() {
	on node1 "cd /; pg_dropcluster --stop $version main; rm -rf $config; pg_createcluster $version main -- --no-sync >/dev/null
		[ $version -ge 15 ] || echo \"unix_socket_directories = '/var/run/postgresql, /tmp'\" >>$config/postgresql.conf
		echo \"restore_command = 'cp /srv/wal/%f %p' # the old machine's archive\" >>$config/postgresql.conf; systemctl start $unit"
}

create_shop() {
	use_plain_backups
	sql node1 'create database shop'
	in_shop 'create table orders as select generate_series(1, 500)'
	take_backup one
}

@test "a dropped database comes back alone, or with the whole server, and a target inside the drop asks" {
	create_shop
	before=$(take_time)
	begin=$(sql node1 'select pg_current_wal_lsn()')
	sql node1 'drop database shop'
	commit=$(as_postgres node1 "$bin/pg_waldump -p $data/pg_wal -s $begin -r Transaction 2>/dev/null" |
		sed -nE 's/.* lsn: ([^,]*),.* COMMIT .*/\1/p' | head -n 1)
	archive_rows later

	restore 5 "--input before=$commit --discard node1" 'despite this result' 'the database shop'
	same 200 count_entries

	type_in 'quorate plan postgresql/restore'
	exits "$screen" 4
	restore 5 "$(grep -om 1 -- '--input before=[0-9A-F/]*' "$BATS_FILE_TMPDIR/$screen.out")" 'Each database accepts a login'
	command=$(grep -om 1 'sudo .* --create shop .*' "$BATS_FILE_TMPDIR/$screen.out")
	on node1 "cd /; ${command//sudo -u postgres/runuser -u postgres --}"
	same 500 in_shop 'select count(*) from orders'
	same 200 count_entries
	names "$screen" '--table=TABLE DATABASE'
	type_in "$(grep -om 1 'quorate unlock .*' "$BATS_FILE_TMPDIR/$screen.out") --yes"
	exits "$screen" 0

	restore 0 "--input 'before=$before' --discard node1"
	same 500 in_shop 'select count(*) from orders'
	same 100 count_entries
}

@test "a time on a timeline that an earlier restore has left names this timeline, and asks" {
	use_plain_backups
	configure node1 "restore_command = 'cat /srv/wal/%f >%p'"
	configure node1 'autovacuum = off'
	take_backup one
	put node1 one
	early=$(take_time)
	# The first commit after the fork is many WAL files away.
	sql node1 "begin; create table large as select repeat('x', 1000) from generate_series(1, 8000);
		insert into entries select 'two/' || generate_series(1, 100); commit"
	late=$(take_time)
	archive_rows three
	restore 0 "--input 'before=$early' --discard node1"
	same 200 count_entries
	archive_rows four
	restore 5 "--input 'before=$late' --discard node1" '--input timeline=1'
	same 100 sql node1 "select count(*) from entries where name like 'four/%'"
	restore 0 "--input 'before=$late' --input timeline=1 --discard node1"
	same 100 sql node1 "select count(*) from entries where name like 'two/%'"
	same 300 count_entries
}

@test "a new machine takes the settings of the backup, after a test that can fail and be corrected" {
	use_plain_backups
	configure node1 "work_mem = '7MB'"
	configure node1 "shared_preload_libraries = 'missing_module'"
	configure node1 "listen_addresses = '192.0.2.1'"
	on node1 "echo \"shop.mode = 'fast'\" >>$data/postgresql.auto.conf"
	take_backup one
	archive_rows one
	replace_server
	type_in 'quorate diagnose'
	exits "$screen" 1
	names "$screen" 'is a new installation'

	restore 1 '--discard node1' missing_module
	step_ended check.settings failed
	same 1 sql node1 'select 1'
	on node1 "sed -i '/missing_module/d; /shop.mode/d' $data.quorate-side-restore/taken/postgresql.auto.conf"
	type_in 'quorate resume last --retry --yes'
	exits "$screen" 0
	names "$screen" 'postgresql.auto.conf from the backup' shared_preload_libraries shop.mode
	names "$screen" "$config/postgresql.conf and $config/pg_hba.conf"
	same "192.0.2.1,$(address_of node1)" sql node1 'show listen_addresses'
	same 200 count_entries
	same 7MB sql node1 'show work_mem'
	archive_rows two
}

@test "an empty server with unreadable backups is a fault, and one with tables gets a warning until its first backup" {
	use_plain_backups
	take_backup one
	archive_rows one
	replace_server
	on node1 'mv /srv/base /srv/away'
	type_in 'quorate repair'
	exits "$screen" 1
	names "$screen" 'cannot read its backups' /srv/base
	on node1 'install -d -o postgres /srv/base'
	type_in 'quorate repair'
	exits "$screen" 0
	names "$screen" 'finds no backup'
	on node1 'rmdir /srv/base; mv /srv/away /srv/base'
	sql node1 'create table migrations ()'
	type_in 'quorate repair'
	exits "$screen" 0
	names "$screen" 'of another database' backup=one
	take_backup two
	type_in 'quorate repair'
	names_not "$screen" 'of another database'
}

@test "the restore test accepts a database that is invalid in production, too" {
	use_plain_backups
	sql node1 'create database tenant'
	sql node1 "update pg_database set datconnlimit = -2 where datname = 'tenant'"
	take_backup one
	type_in 'quorate run postgresql/test-restore --yes'
	exits "$screen" 0
}

@test "settings that the operator has changed during a break stay" {
	use_plain_backups "restore_check: 'select false'"
	configure node1 "work_mem = '7MB'"
	take_backup one
	archive_rows one
	replace_server
	restore 5 '--discard node1'
	configure node1 "work_mem = '9MB'"
	type_in 'quorate resume last --done doubt --yes'
	names "$screen" "$data/postgresql.auto.conf has changed"
	same 0 sql node1 "select count(*) from pg_class where relname = 'entries'"
	restore 5 '--discard node1'
	type_in 'quorate resume last --done doubt --yes'
	same 200 count_entries
	same 9MB sql node1 'show work_mem'
}

@test "a chosen file of the backup is kept if the operator changes the file of the member instead" {
	use_plain_backups
	configure node1 "shared_preload_libraries = 'missing_module'"
	take_backup one
	archive_rows one
	replace_server
	restore 1 '--discard node1' missing_module
	configure node1 "work_mem = '9MB'"
	type_in 'quorate resume last --retry --yes'
	same 200 count_entries
	same 9MB sql node1 'show work_mem'
	on node1 "grep -q missing_module $data.settings-*/postgresql.auto.conf.unused"
}

@test "a restore that gives up commits leaves each subscription disabled, and names what it loses" {
	use_plain_backups
	publish() { as_postgres node1 "$bin/psql -h /tmp -p 5499 -Xqc '$1'"; }
	as_postgres node1 "$bin/initdb -D /var/lib/postgresql/other --no-sync -A trust >/dev/null"
	as_postgres node1 "$bin/pg_ctl start -sD /var/lib/postgresql/other -o '-p 5499 -k /tmp -c wal_level=logical' -l /dev/null"
	use_site "base_backups: /srv/base, unit: $unit"
	publish 'create table feed (id int primary key); create publication feed for table feed; insert into feed values (1)'
	sql node1 "create table feed (id int primary key); create unlogged table cache ();
		create subscription billing connection 'host=/tmp port=5499' publication feed"
	until_ 30 same 1 sql node1 'select count(*) from feed'
	take_backup one
	before=$(take_time)
	publish 'insert into feed values (2)'
	until_ 30 same 2 sql node1 'select count(*) from feed'
	type_in "quorate plan postgresql/restore --input 'before=$before'"
	names "$screen" billing cache
	names_not "$screen" 'outputs.' '${{'
	(($(said "$screen" | wc -l) <= 30))
	restore 11 "--input 'before=$before' --discard node1" 'has disabled the subscription'
	same f sql node1 'select subenabled from pg_subscription'
}

@test "without namespaces, a restore changes nothing, and prints the command of the backup tool, which works" {
	use_pgbackrest
	use_site
	archive_rows one
	target=$(sql node1 'select pg_current_wal_lsn()')
	archive_rows two
	on node1 'cp -a /srv/repo /srv/good; echo damage | dd of=$(echo /srv/repo/backup/shop/2*/pg_data/base/1/1259) conv=notrunc'
	restore 1 "--input before=$target --discard node1" 'backup is damaged'
	names_not "$screen" --delta
	on node1 'cp -aT /srv/good /srv/repo'
	on node1 'mkdir /etc/systemd/system/lab-sshd.service.d; cd /etc/systemd/system/lab-sshd.service.d
		printf "%s\n" "[Service]" "CapabilityBoundingSet=~CAP_SYS_ADMIN" >container.conf
		systemctl daemon-reload; systemctl restart lab-sshd'
	restore 1 "--input before=$target --discard node1"
	same 300 count_entries
	command=$(grep -om 1 'pgbackrest .* restore' "$BATS_FILE_TMPDIR/$screen.out")
	on node1 "systemctl stop $unit"
	as_postgres node1 "$command --log-level-file=off"
	on node1 "systemctl start $unit"
	until_ 60 same primary role node1
	same 200 count_entries
}

@test "the WAL on its own disk counts after the loss of the data folder, and stays on this disk" {
	on node1 "systemctl stop $unit; install -d -o postgres /srv/disk; mv $data/pg_wal /srv/disk; ln -s /srv/disk/pg_wal $data"
	on node1 "systemctl start $unit"
	use_pgbackrest
	use_site
	archive_rows one
	configure node1 "archive_command = 'false'"
	put node1 two
	sql node1 'select from pg_switch_wal()'
	put node1 three
	crash node1
	on node1 "systemctl stop $unit; find $data -mindepth 1 -delete; cp /etc/shop.conf /etc/pgbackrest.conf"
	on node1 'mv /srv/disk /srv/device; install -d -o postgres /srv/disk/pg_wal; echo /srv/device /srv/disk none bind >>/etc/fstab'
	restore 5 '--discard node1' '/srv/disk is not mounted'
	on node1 'rm -r /srv/disk; mv /srv/device /srv/disk; sed -i "\$d" /etc/fstab'
	restore 0 '--discard node1' 'pg_wal in /srv/disk/pg_wal'
	same 400 count_entries
	same /srv/disk/pg_wal on node1 readlink "$data/pg_wal"
}

@test "the question about timelines shows the last commits in an archive of pgBackRest" {
	use_pgbackrest
	use_site
	archive_rows one
	as_postgres node1 "sh -ec 'mkdir -m 700 /tmp/copy; cd /tmp/copy; $backrest --pg1-path=\$PWD --no-delta restore
		echo max_connections = 100 >postgresql.conf; echo local all all peer >pg_hba.conf
		$bin/pg_ctl start -sD . -l log -o \"-p 5499 -k /tmp -c hot_standby=off -c archive_mode=on\"
		until $bin/psql -h /tmp -p 5499 -c \"delete from entries\"; do sleep 0.2; done; $bin/pg_ctl stop -sD .
		for file in pg_wal/*.history pg_wal/00000002????????????????; do $backrest archive-push \$PWD/\$file || true; done'"
	archive_rows two
	crash node1
	on node1 "systemctl stop $unit; find $data -mindepth 1 -delete; cp /etc/shop.conf /etc/pgbackrest.conf"
	restore 4 '--discard node1' 'timeline 1 has its last commit at' 'timeline 2 has its last commit at'
}

@test "a timeline that no member confirms is doubted if its parent has later commits" {
	use_plain_backups
	take_backup one
	archive_rows one
	as_postgres node1 "cp -a /srv/base/one /srv/base/.test"
	as_postgres node1 "sh -ec 'cd /srv/base/.test; touch recovery.signal postgresql.conf; echo local all all peer >pg_hba.conf
		$bin/pg_ctl start -sD . -l log -o \"-p 5499 -k /tmp -c hot_standby=off\"
		until $bin/psql -h /tmp -p 5499 -c \"delete from entries\"; do sleep 0.2; done; $bin/pg_ctl stop -sD .; rm -r \$PWD'"
	for name in two three four five; do archive_rows "$name"; done
	on node1 "echo \"restore_command = 'cp /srv/wal/%f %p'\" >>$config/postgresql.conf"
	crash node1
	on node1 "systemctl stop $unit; find $data -mindepth 1 -delete"
	restore 4 '--discard node1' 'timeline 1 has its last commit at' 'timeline 2 has its last commit at'
	restore 5 '--input timeline=2 --discard node1' 'Timeline 1 has a later commit' '--input timeline=1'
	newest=$(on node1 "ls /srv/wal | grep -xE '00000001.{16}' | tail -n 1")
	on node1 "echo \"restore_command = 'test %f != $newest || exit 126; cp /srv/wal/%f %p'\" >>$config/postgresql.conf"
	restore 5 '--input timeline=2 --discard node1' 'could not search the archive'
	on node1 "sed -i '\$d' $config/postgresql.conf"
	restore 5 '--input timeline=1 --discard node1' 'lacks the commits of timeline 2'
	type_in 'quorate resume last --done doubt --yes'
	exits "$screen" 0
	same 600 count_entries
}

@test "a lost tablespace is a fault, and the restore asks before it moves the files to the disk of the data" {
	each 'install -d /srv/disk; install -d -o postgres /srv/disk/tables'
	sql node1 "create tablespace fast location '/srv/disk/tables'"
	on node1 'mv /srv/disk/tables /srv/disk/away'
	type_in 'quorate diagnose'
	names_not "$screen" tablespace
	on node1 'mv /srv/disk/away /srv/disk/tables'
	sql node1 'alter table entries set tablespace fast'
	use_plain_backups
	take_backup one -Ft
	put node1 one
	on node1 "systemctl stop $unit; rm -r /srv/disk/tables; systemctl start $unit"
	await_fault 'a tablespace has no files' /srv/disk/tables
	on node1 "systemctl stop $unit"
	restore 5 '--discard node1' 'would move to the disk of the data'
	on node1 "$(grep -om 1 'install -d .* /srv/disk/tables' "$BATS_FILE_TMPDIR/$screen.out")"
	restore 0 '--discard node1'
	names_not "$screen" 'The old files of'
	same 200 count_entries
	same /srv/disk/tables sql node1 "select pg_tablespace_location(oid) from pg_tablespace where spcname = 'fast'"
}
