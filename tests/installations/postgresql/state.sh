# shellcheck shell=bash disable=SC2154
# Each kind of state of PostgreSQL: https://www.postgresql.org/docs/15/sql-commands.html. installation.sh adds a setting.

seed_state() {
	administer node1 "create role seed_readers; create user seed_ada password 'Ada' valid until '2100-01-01' in role seed_readers;
		alter role seed_ada set work_mem = '9MB'; alter database shop set lock_timeout = '90s';
		create schema seed_schema authorization seed_ada; set search_path = seed_schema;
		create type seed_mood as enum ('calm', 'busy');
		create table seed_notes (id integer primary key, mood seed_mood, body text check (body <> ''));
		insert into seed_notes select n, 'calm', repeat(md5(n::text), 200) from generate_series(1, 5) as n;
		create index seed_moods on seed_notes (mood); comment on table seed_notes is 'kept';
		create materialized view seed_totals as select count(*) from seed_notes;
		create function seed_touch() returns trigger language plpgsql as 'begin return new; end';
		create trigger seed_trigger before update on seed_notes for each row execute function seed_touch();
		alter table seed_notes enable row level security; create policy seed_policy on seed_notes using (id > 1);
		grant select (id) on seed_notes to seed_readers; alter default privileges grant select on tables to seed_readers;
		create sequence seed_numbers; select setval('seed_numbers', 4711);
		select lo_from_bytea(90001, 'an invoice'); grant select on large object 90001 to seed_readers;" shop
}

# Reads a dump. Each statement follows a comment with the name of its object, and a role is its third word.
name_lines() {
	awk '/^-- (Data for )?Name: / { name = $0; sub(/.*Name: /, "", name); sub(/[;(].*/, "", name); sub(/.* /, "", name) }
		/^(--|$|\\(un)?restrict )/ { next }
		{ gsub(/\t/, " "); print "shared\t" (name ? name : $3) "\t" name ": " substr($0, 1, 7000) }'
}

# The client changes the rows of `keys`, `padding` only takes room, and a crash deletes unlogged rows.
# The runs set the settings of the role.
dump_state() {
	local database dump omit="--exclude-table-data='(keys|padding)' --no-unlogged-table-data"
	dump=$(as_postgres "$1" "$bin/pg_dumpall -p $port --globals-only") && name_lines <<<"$dump" || return
	for database in $(administer "$1" 'select datname from pg_database where not datistemplate'); do
		dump=$(as_postgres "$1" "$bin/pg_dump -p $port --create $omit $database") && name_lines <<<"$dump" || return
	done
	administer "$1" "select concat_ws(E'\t', 'own', name || '|nothing for [^ ]*postgresql.conf', name || ' = ' || setting)
			from pg_settings where source = 'configuration file' and name !~ '^primary_(conninfo|slot_name)$';
		select concat_ws(E'\t', 'own', 'pg_hba.conf', concat_ws(' ', type, database, user_name, address, auth_method))
			from pg_hba_file_rules"
}
