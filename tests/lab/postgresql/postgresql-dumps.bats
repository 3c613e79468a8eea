#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The test and the restore of dumps on real servers.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql
load backups

# dump FILE COMMAND: root writes the file, with mode 600.
dump() {
	on node1 "cd /; umask 077; mkdir -p /srv/dumps; runuser -u postgres -- env PATH=$bin:/usr/bin sh >/srv/dumps/$1" <<<"$2"
}
day() { date -d "$1 days ago" +%F; }
in_shop() { sql "$1" "\\c ${3:-shop}"$'\n'"$2"; }
create_shop() {
	sql node1 "create user shop password 'first-secret'; create database shop owner shop ${1-};
		alter database shop set work_mem = '5MB'"
	in_shop node1 "set role shop; create table orders as select id, 'private-row' as note from generate_series(1, 5000) as id;
		alter table orders add primary key (id); analyze orders"
}
use_dumps() { use_site "dumps: /srv/dumps${1:+, $1}"; }
use_all_members() {
	write_site 'postgresql: { system: postgresql, members: "${{ site.groups.hosts }}", confirm: 1s, with: { dumps: /srv/dumps } }'
}
ends() { type_in "quorate $2"; exits "$screen" "$1" && names "$screen" "${@:3}"; }
leaves_nothing() { same '' on "$1" "find /var/lib/postgresql /srv /tmp -name '*quorate-sid[e]*'; pgrep -f 'quorate-sid[e]'"; }
tests() { ends "$1" 'run postgresql/test-restore' "${@:2}" && leaves_nothing node1; }
keeps_secrets() { ! cat "$QUORATE_LAB"/journal.db* | grep -aoE 'private-row|first-secret|SCRAM-SHA-256\$'; }

# bats test_tags=medium
@test "dumps are tested, and replace the data of a primary and its replicas" {
	use_all_members
	each 'install -d -o postgres /srv/fast'
	create_shop
	sql node1 "create tablespace fast owner shop location '/srv/fast'"
	in_shop node1 'alter table orders set tablespace fast'
	dump "shop_backup_$(day 0).sql.gz" 'pg_dump shop | gzip'
	dump "postgres_$(day 0).dump" 'pg_dump -Fc postgres'
	tests 0 'shop (5000 rows)' 'No dump has the role'
	ends 0 'check --live' 'restore test passed' 'all dumps are on the members'
	in_shop node1 'delete from orders where id > 10'
	sql node1 'create database later'
	ends 5 'run postgresql/restore' 'No dump has the database later'
	type_in "$(said "$screen" | tr -s ' \n' ' ' | grep -oP 'under a new name: \K.*?-f -' | sed 's/DATABASE/shop/g' |
		{ read -r line; printf '%q on node1 %q' "$lab" "cd /; $line"; })"
	same 5000 in_shop node1 'select count(*) from orders' shop_restored
	ends 0 'resume last --done doubt --discard node1,node2,node3 --yes' 'Dumps have no settings'
	until_ 30 led_by node1
	until_ 30 same '5000|fast|5MB' in_shop node3 "select count(*), min(tablespace), current_setting('work_mem')
		from orders, pg_tables where tablename = 'orders'"
	same /srv/fast sql node1 "select pg_tablespace_location(oid) from pg_tablespace where spcowner = 'shop'::regrole"
	same shop on node1 "PGPASSWORD=first-secret $bin/psql -XAt -h 127.0.0.1 -U shop -c 'select current_user'"
	same '2|1MB' sql node1 "select timeline_id, current_setting('wal_segment_size') from pg_control_checkpoint()"
	same 10 as_postgres node1 "sh $data.before-*/quorate-read psql -XAt shop -c 'select count(*) from orders'"
	leaves_nothing node1
	ends 0 diagnose
	keeps_secrets
}

@test "each format and compression loads, and fails if it is cut" {
	use_dumps 'restore_check: "select count(*) = 5000 from orders", restore_database: shop'
	create_shop
	while read -ru 4 command; do
		on node1 'rm -rf /srv/dumps'
		dump backup.data "$command"
		tests 0 'restore_check is true'
		# On its standard output, pg_dump 17 repeats the table of contents at the end, and nothing reads this.
		on node1 'truncate -s $(($(stat -c %s /srv/dumps/backup.data) * 7 / 10)) /srv/dumps/backup.data'
		type_in 'quorate run postgresql/test-restore'
		exits "$screen" 1 || exits "$screen" 4
	done 4<<-'END'
		pg_dump -Ft shop | zstd
		pg_dump -Fc shop
		pg_dump --inserts --clean shop | xz
		pg_dumpall --clean | lz4
		pg_dumpall | sed 's/$/\r/' | bzip2 -1
	END
	dump backup.data 'pg_dump -Ft shop | gzip | head -c -8; printf 12345678'
	tests 1 'crc error'
	on node1 'rm -r /srv/dumps/*'
	as_postgres node1 "$bin/pg_dump -Fd -f /tmp/folder shop"
	on node1 'cp -r /tmp/folder /srv/dumps/; chmod -R go= /srv/dumps'
	tests 0 'restore_check is true'
	on node1 'truncate -s 2000 /srv/dumps/folder/*.dat.gz'
	tests 1 'is not complete'
	keeps_secrets
}

insert_before_rows() {
	on node1 "cat >/tmp/lines; sed -i -e '/^.\(un\)\?restrict/d' -e '/^COPY /{ e cat /tmp/lines' -e '}' /srv/dumps/shop.sql"
}

@test "a dump reaches neither production, nor the network, nor another file" {
	use_dumps
	create_shop
	socket=$(sql node1 'show unix_socket_directories' | cut -d , -f 1)
	postmaster=$(on node1 "head -n 1 $data/postmaster.pid")
	attack="touch /tmp/reached $data/reached /proc/$postmaster/cwd/reached $data.quorate-side-restore/reached;"
	attack+=" kill -INT $postmaster; $bin/psql -h $socket -c \"drop database shop\"; $bin/pg_isready -h 127.0.0.1 && exit;"
	attack+=" ln -s /srv $data.quorate-side-restore/data/pg_tblspc/99999; (setsid sleep 4321 &)"
	dump shop.sql 'pg_dump --create shop'
	dump postgres.sql 'pg_dump postgres'
	insert_before_rows <<-END
		\\! $attack
		copy (select) to program '$attack';
		alter system set archive_command = 'touch /tmp/reached';
	END
	ends 1 'run postgresql/restore --discard node1' 'has created the link'
	# In its own namespace, the ID of the postmaster can be that of a process of the copy.
	same '' on node1 "find /tmp /var/lib/postgresql -name reached ! -path '$data.quorate-side-restore/data/*'"
	same "$postmaster" on node1 "head -n 1 $data/postmaster.pid"
	same '' on node1 "pgrep -f 'sleep 432[1]' || true"
	printf '%s\n' "\\connect \"host=$socket dbname=shop\"" 'drop table public.orders;' | insert_before_rows
	ends 1 'run postgresql/restore --discard node1' 'does not load to its end'
	same 5000 in_shop node1 'select count(*) from orders'
	leaves_nothing node1
}

@test "a dump that would fill the disk stops before, and a killed run leaves a copy that the next one replaces" {
	use_dumps 'restore_folder: /srv/small/copies'
	create_shop
	on node1 'mkdir /srv/small; mount -t tmpfs -o size=200m none /srv/small; install -d -o postgres /srv/small/tables'
	each 'install -d -o postgres /srv/small/tables'
	sql node1 "create tablespace small location '/srv/small/tables'"
	dump shop.sql 'pg_dump shop'
	on node1 'mv /srv/dumps/shop.sql /tmp
		awk "1; /^COPY / { for (n = 10000; n < 9e6; n++) print n \"\tx\" }" /tmp/shop.sql | gzip -1 >/srv/dumps/shop.gz'
	tests 1 'MB left'
	type_in "command quorate run postgresql/test-restore --yes >run.out 2>&1 &
		until grep -q 'start.* side.load' run.out; do kill -0 \$! || exit; sleep 0.1; done; sleep 2; kill -9 \$!"
	on node1 'rm /srv/dumps/shop.gz; mv /tmp/shop.sql /srv/dumps'
	on node1 "for lock in /run/quorate-load-*.lock; do flock \$lock sleep 20 </dev/null >/dev/null 2>&1 & done"
	tests 0 'shop (5000 rows)' 'Waiting for an earlier run'
}

@test "an error is named without its row, and only a person accepts it" {
	use_dumps
	create_shop
	in_shop node1 "create extension unaccent; create extension postgres_fdw;
		create function plain(text) returns text language sql immutable as 'select unaccent(\$1)';
		create table names (name text, key text generated always as (plain(name)) stored); insert into names values ('é');
		create server self foreign data wrapper postgres_fdw options (dbname 'shop'); create user mapping for postgres server self;
		create foreign table remote (id int) server self options (table_name 'orders');
		create materialized view mirror as table remote; create materialized view on_top as table mirror"
	dump "shop-$(day 1).sql" 'pg_dump shop'
	tests 0 'search_path = public' 'views public.mirror and public.on_top' 'No dump has the database postgres'
	dump "shop-$(day 0).sql" "pg_dump shop | sed 's/^7\t/private-row\t/'"
	tests 1 '22P02' 'COPY public.orders'
	dump "shop-$(day 0).sql" true
	tests 1 'is empty'
	ends 4 'run postgresql/restore --discard node1' "backup=shop-$(day 1).sql"
	dump "shop-$(day 0).sql" "pg_dump shop | sed 's/^CREATE EXTENSION IF NOT EXISTS postgres_fdw/CREATE EXTENSION absent/'"
	ends 5 'run postgresql/restore --discard node1' 'extension'
	ends 11 "$(said "$screen" | grep -oP 'quorate \Kresume \S+') --done doubt --discard node1 --yes" 'errors, the first'
	same 5000 in_shop node1 'select count(*) from orders'
	keeps_secrets
}

@test "repair restores an empty server, although the nightly job has dumped it since" {
	use_dumps
	create_shop
	dump "all-$(day 2).sql.gz" 'pg_dumpall | gzip'
	on node1 "systemctl stop $unit; pg_dropcluster $version main; cd /
		pg_createcluster -p 5432 $version main -- --no-sync >/dev/null
		[ $version -ge 15 ] || echo \"unix_socket_directories = '/var/run/postgresql, /tmp'\" >>$config/postgresql.conf
		systemctl daemon-reload; systemctl start $unit"
	dump "all-$(day 0).sql.gz" 'pg_dumpall | gzip'
	ends 1 diagnose 'is a new installation'
	ends 5 repair 'no table' before=
	ends 5 "run postgresql/restore --input backup=all-$(day 0).sql.gz --discard node1" 'no row'
	ends 0 "$(said "$screen" | grep -oP 'quorate \Kunlock \S+' | head -n 1) --yes"
	ends 1 diagnose 'is a new installation'
	[[ $(said "$screen") != *container* ]]
	ends 0 "run postgresql/restore --input before=$(day 1)T12:00Z --discard node1"
	same 5000 in_shop node1 'select count(*) from orders'
	ends 0 diagnose
}

@test "restore_on tests the dumps that it has, and backups.days limits their age" {
	use_dumps 'restore_on: node2'
	create_shop
	dump "all-$(day 3).sql" pg_dumpall
	on node1 'tar -C /srv -c dumps && rm -r /srv/dumps' | on node2 'tar -C /srv -x'
	tests 0 'shop (5000 rows)'
	echo "backups: { folder: $QUORATE_LAB, days: 1 }" >>"$QUORATE_SITE"
	tests 1 'the limit is 1 day'
	leaves_nothing node2
}

@test "a load has the member's zone, formats, passwords and tablespaces, and replaces a subscriber of an older dump" {
	use_dumps
	create_shop
	on node1 'install -d -o postgres /srv/fast; localedef -i de_DE -f UTF-8 de_DE.UTF-8; systemctl restart '"$unit"
	sql node1 "alter system set timezone = 'America/New_York'; alter system set lc_monetary = 'de_DE.UTF-8'; select pg_reload_conf();
		create tablespace fast location '/srv/fast'; create database wiki tablespace fast is_template true"
	in_shop node1 "alter database shop set lc_messages = 'de_DE.UTF-8'; create table prices as select 1234.5::money as price;
		create materialized view days as select '2026-03-15 02:00Z'::timestamptz::date as day;
		create subscription feed connection 'dbname=none' publication feed with (connect = false)" 2>/dev/null
	in_shop node1 "create type state as enum ('new'); create table pages (id int primary key, state state);
		insert into pages values (1); create view counts as select id, state, count(*) from pages group by id" wiki
	sql node1 "alter role all set work_mem = '7MB'"
	dump "all-$(day 1).sql" 'pg_dumpall --no-role-passwords'
	dump "shop-$(day 0).dump" 'pg_dump -Fc shop'
	dump "wiki-$(day 0).sql" 'pg_dump --clean --if-exists wiki'
	dump "wiki-schema.dump" 'pg_dump -Fc --schema-only wiki'
	tests 0 'lack the password of the role' shop
	on node1 'rm /srv/dumps/all-*'
	dump "postgres-$(day 0).sql" 'pg_dump postgres'
	dump "roles-$(day 0).sql" 'pg_dumpall --roles-only --no-role-passwords'
	sql node1 "create user later; alter role later set search_path = a, b"
	state="select rolpassword from pg_authid where rolname = 'shop'; table days; table prices;
		select setrole::regrole::text, setconfig from pg_db_role_setting where setdatabase = 0 order by 1;
		select spcname from pg_database join pg_tablespace as t on t.oid = dattablespace where datname = 'wiki'"
	before=$(in_shop node1 "$state")
	ends 11 'run postgresql/restore --discard node1' feed
	same "$before" in_shop node1 "$state"
	leaves_nothing node1
}

@test "a folder that pg_dump has not finished fails, lacking data is named, and a table returns with its partitions" {
	use_dumps
	create_shop "template template0 encoding 'UTF8'"
	in_shop node1 "select lo_from_bytea(0, 'text'); create table parts (id int) partition by range (id);
		create table first_part partition of parts default; insert into parts select generate_series(1, 100); analyze"
	whole="rm -rf /tmp/shop; pg_dump -Fd -Z0 -f /tmp/shop shop"
	for damage in : ': >$(ls blobs*.toc)' 'truncate -s 100 $(ls -S [0-9]*.dat | head -n 1)' ': >$(ls [0-9]*.dat | head -n 1)'; do
		dump job.log "$whole; cd /tmp/shop; $damage"
		on node1 'rm -rf /srv/dumps/*; mv /tmp/shop /srv/dumps'
		if [[ $damage = : ]]; then tests 0 '5100 rows'; else tests 1 'empty or cut'; fi
	done
	on node1 'rm -r /srv/dumps/*'
	dump all.sql 'pg_dumpall -g; pg_dump -C shop'
	tests 0 '5100 rows'
	on node1 'rm -r /srv/dumps/*'
	dump shop.dump 'pg_dump -Fc -n public --exclude-table-data=first_part shop'
	tests 0 shop.public.first_part 'large objects of shop'
	in_shop node1 'grant select on orders to public; grant select on parts to shop; revoke all on parts from shop'
	dump shop.dump 'pg_dump --create --no-owner shop'
	tests 0 'rights of shop.public.orders,'
	dump shop.dump 'pg_dump --create --section=pre-data --section=data shop'
	tests 0 'keys and indexes of shop.public.orders.'
	dump shop.dump 'pg_dump -Fc shop'
	in_shop node1 'drop table parts'
	ends 5 'run postgresql/restore'
	load=$(grep -om 1 'sudo -u postgres [^ ]*pg_dump.*--table=TABLE.*-f -' "$BATS_FILE_TMPDIR/$screen.out")
	load=${load//TABLE/parts}
	on node1 "cd /; ${load//DATABASE/shop}"
	same 100 in_shop node1 'select count(*) from parts'
	load=$(grep -om 1 'sudo -u postgres [^ ]*createdb.*-f -' "$BATS_FILE_TMPDIR/$screen.out")
	on node1 "cd /; ${load//DATABASE/shop}"
	same UTF8 in_shop node1 'show server_encoding' shop_restored
}

@test "without a server, a restore names what it cannot compare, a link, and the tables that a partial dump drops" {
	use_dumps
	create_shop
	in_shop node1 "create table prices as select 1 as id;
		create view notes as select id, note from orders group by id order by note collate \"C\""
	dump backup.tar.gz 'cd /tmp; pg_dump shop >shop.sql; tar cz shop.sql; rm shop.sql'
	ends 4 'run postgresql/test-restore' 'unpack it'
	on node1 'rm /srv/dumps/*; mkdir /srv/more; ln -s /srv/more /srv/dumps/daily'
	dump "all-$(day 1).sql" "pg_dumpall | sed 's/COLLATE \"C\"/COLLATE absent/'"
	tests 1 'CREATE OR REPLACE VIEW public.notes'
	dump "all-$(day 1).sql" "pg_dumpall | sed 's/COLLATE \"C\"/::absent.text/'"
	tests 1 'CREATE OR REPLACE VIEW public.notes' 'schema "absent"'
	dump "all-$(day 1).sql" pg_dumpall
	tests 0 'daily (a link'
	dump prices.dump 'pg_dump -Fc -t prices shop'
	on node1 "systemctl stop $unit; printf '%s\n' \"lc_time = 'C'\" >>$config/postgresql.conf"
	ends 5 'run postgresql/restore --discard node1' 'has shop.public.orders, but' 'server is stopped'
	ends 0 "$(said "$screen" | grep -oP 'quorate \Kunlock \S+' | head -n 1) --yes"
	on node1 "rm /srv/dumps/daily /srv/dumps/prices.dump; find $data -mindepth 1 -delete
		echo 'min_wal_size = 5MB' >>$config/postgresql.conf"
	ends 0 'run postgresql/restore --discard node1' 'check the encoding'
	same 'UTF8|5000' in_shop node1 "select pg_encoding_to_char(encoding), (select count(*) from orders)
		from pg_database where datname = 'template1'"
}

@test "a folder with each compression loads, also with an empty large object, and fails if one file is cut" {
	use_dumps
	create_shop
	in_shop node1 "select lo_create(0); create table second as table orders; create table third as table orders; analyze"
	methods=(1)
	((version < 16)) || methods+=(lz4 zstd)
	for method in "${methods[@]}"; do
		dump job.log "rm -rf /tmp/shop; pg_dump -Fd -Z $method -f /tmp/shop shop"
		on node1 'rm -rf /srv/dumps/*; mv /tmp/shop /srv/dumps'
		tests 0 '15000 rows'
		on node1 'truncate -s -20 $(ls /srv/dumps/shop/[0-9]*.dat.* | tail -n 1)'
		tests 1 'empty or cut'
	done
	dump job.log 'rm -rf /tmp/shop; pg_dump -Fd -Z 1 -f /tmp/shop shop; : >$(ls /tmp/shop/blob_*)'
	on node1 'rm -rf /srv/dumps/*; mv /tmp/shop /srv/dumps'
	tests 1 'empty or cut'
}

@test "a restore asks about a database with only its schema, and if the server has stopped before it gave its roles" {
	use_dumps
	create_shop
	sql node1 'create database big; create user reader'
	in_shop node1 'create table log (id int)' big
	dump all.sql 'pg_dumpall --exclude-database=big'
	for name in big shop; do dump "$name.sql" "pg_dump --schema-only $name"; done
	ends 5 'run postgresql/restore --discard node1' 'big.sql has only the schema'
	ends 0 "$(said "$screen" | grep -oP 'quorate \Kunlock \S+' | head -n 1) --yes"
	on node1 'rm /srv/dumps/*'
	dump shop.dump 'pg_dump -Fc shop'
	stop="until pgrep -fx 'flock 8'; do sleep 0.2; done; systemctl stop $unit"
	on node1 "flock /run/quorate-load-*.lock sh -c \"$stop\" </dev/null >/dev/null 2>&1 &"
	ends 5 'run postgresql/restore --discard node1' 'could not copy the roles'
}
