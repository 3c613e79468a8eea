#!/bin/sh
# Prints as JSON the slow facts of this running member: its logins at the other members, its unit, files, settings and rules.
# stdlib/postgresql/risks.lua and risks_replication.lua judge them.
# The input is a line with the variables of read-login.sh, a line with the login of a replica, and a line "NAME ADDRESS PORT"
# for each member.
# A member without a port gets no login.
set -e
. ./lib/machine.sh # include
. ./lib/folders.sh # include
. ./lib/login.sh # include
. ./lib/session.sh # include
. ./lib/records.sh # include
. ./lib/databases.sh # include
read_login() (
. ./read-login.sh # include
)
export PGDATABASE=postgres LC_ALL=C
print_boolean() { if "$@" >/dev/null 2>&1; then echo true; else echo false; fi; }

read -r STANDBY OWNER SITE_LOGIN
read -r borrowed
members='' addresses=''
while read -r name address port || [ "$name" ]; do
  members="$members$name $address $port$line_end" addresses="$addresses${addresses:+ }$address"
done

# ---- logins

# A member that was always the primary will get the login of a replica. Its password is not known here.
if [ "$SITE_LOGIN$(query -c 'show primary_conninfo')" ]; then
  is_borrowed=false both=$(read_login)
  login=${both%%"$line_end"*} password=${both#"$login"} password=${password#"$line_end"}
else
  is_borrowed=true password='' login=$borrowed
fi

# try_login NAME ADDRESS PORT: prints the name, whether pg_rewind could read from the member, and the error of the login.
try_login() (
  export PGPASSWORD="$password"
  may_rewind='' error=''
  if ! said=$(primary="host=$2 port=$3" ask_primary IDENTIFY_SYSTEM 2>&1 >/dev/null); then
    error=$(shorten_login_error "${said:-psql has failed}")
  elif [ "$lack" ] && ! $is_borrowed; then
    # A refused login fills the server's log, so only a member without room for a copy tries that of pg_rewind. It needs
    # an ordinary connection, and four functions: https://www.postgresql.org/docs/15/app-pgrewind.html
    may_rewind=$("$BIN/psql" -XAtw -d "$login host=$2 port=$3 target_session_attrs=any" -c "
      select bool_and(has_function_privilege(f, 'execute'))
      from unnest(array['pg_ls_dir(text, boolean, boolean)', 'pg_stat_file(text, boolean)', 'pg_read_binary_file(text)',
        'pg_read_binary_file(text, bigint, bigint, boolean)']) as f" 2>/dev/null) || may_rewind=f
  fi
  printf '%s\t%s\t%s\n' "$1" "$may_rewind" "$error"
)

sizes=$(query -F ' ' <<'SQL'
select pg_tablespace_size(oid) / 1024, coalesce(nullif(pg_tablespace_location(oid), ''), current_setting('data_directory'))
  from pg_tablespace where pg_tablespace_location(oid) ~ '^(/|$)'
SQL
)
lack=$(printf '%s\n' "$sizes" | find_lack)

# All logins run at the same time, so that closed ports cost one timeout.
logins=$(printf '%s\n' "$members" | {
  while read -r name address port; do
    [ -z "$port" ] || [ -z "$login" ] || try_login "$name" "$address" "$port" </dev/null &
  done
  wait
})

closed=$(list_closed_databases)
locales=$([ -z "$closed" ] || locale -a 2>/dev/null) || true

# ---- the host

read -r postmaster <"$PGDATA/postmaster.pid"
folders=$(printf '%s\n' "$CONFIG" "$BIN"
  list_folders "$PGDATA" | while read -r _ folder; do printf '%s\n' "$folder"; done)
# pg_basebackup fails at a file that it cannot read. The runbooks replace postgresql.auto.conf.
unusable=$(find "$PGDATA/" -ignore_readdir_race \( -name base -o -name pg_wal \) -prune -o ! -type l ! -readable -print -quit \
  2>/dev/null) || true
[ "$unusable" ] || [ -w "$PGDATA/postgresql.auto.conf" ] || unusable=$PGDATA/postgresql.auto.conf
missing=$(for program in "$BIN/pg_controldata" "$BIN/pg_ctl" "$BIN/pg_isready" findmnt mountpoint pgrep runuser; do
  path=$(PATH=$PATH:/usr/sbin:/sbin command -v "$program") && [ -x "$path" ] || echo "$program"
done)
wal_reader=$(check_wal_reader) || wal_reader=${wal_reader:-pg_waldump fails}

query -v logins="$logins" -v role="$(name_role)" -v is_borrowed="$is_borrowed" \
  -v has_password="$(print_boolean test "$password")" -v lack="$lack" -v folders="$folders" -v unusable="$unusable" \
  -v missing="$missing" -v wal_reader="$wal_reader" -v libc="$(getconf GNU_LIBC_VERSION 2>/dev/null || true)" \
  -v addresses="$addresses" -v closed="$closed" -v locales="$locales" \
  -v runs_in_unit="$(print_boolean runs_in_service "$postmaster")" \
  -v is_enabled="$(print_boolean does_service_start_at_boot)" -v loses_memory="$(print_boolean is_memory_removed_at_logout)" \
  -v has_signal="$(print_boolean test -e "$PGDATA/standby.signal")" <<'SQL'
select json_strip_nulls(json_build_object(
  'version', current_setting('server_version_num')::int,
  'libc', nullif(:'libc', ''),
  'sorts_with_libc', exists (select from pg_database as d where datcollate !~ '^(C|POSIX)($|\.)'
    and coalesce(to_jsonb(d) ->> 'datlocprovider', 'c') = 'c'),
  'logins', array(select json_build_object('member', field[1], 'may_rewind', nullif(field[2], '')::boolean,
      'error', nullif(field[3], ''))
    from unnest(string_to_array(:'logins', E'\n')) as line, string_to_array(line, E'\t') as field order by line),
  -- locale -a prints UTF-8 as utf8.
  'closed_databases', array(select json_build_object('name', datname, 'error', field[2],
      'missing_locale', (select min(name) from unnest(array[datcollate, datctype]::text[]) as name where :'locales' <> ''
        and lower(replace(name, '-', '')) <> all (string_to_array(lower(replace(:'locales', '-', '')), E'\n'))))
    from unnest(string_to_array(:'closed', E'\n')) as line, string_to_array(line, E'\t') as field, pg_database
    where oid::text = field[1] and datallowconn and datconnlimit <> -2 order by datname),
  'role', :'role', 'is_login_borrowed', :is_borrowed, 'has_password', :has_password,
  'replication_rule', (select json_build_object('type', type, 'method', auth_method) from pg_hba_file_rules
    where 'replication' = any (database) and type <> 'local' and address not in ('127.0.0.1', '::1')
      and auth_method <> 'reject' limit 1),
  'runs_in_unit', :runs_in_unit, 'is_enabled', :is_enabled, 'loses_memory', :loses_memory, 'has_standby_signal', :has_signal,
  'broken_lines', array(
    select json_build_object('file', current_setting('hba_file'), 'line', line_number, 'error', error)
      from pg_hba_file_rules where error is not null
    union all select json_build_object('file', sourcefile, 'line', sourceline, 'error', error) from pg_file_settings
      where error is not null and coalesce(name, '') not in (select name from pg_settings where pending_restart)),
  'folders', string_to_array(:'folders', E'\n'), 'unusable_file', nullif(:'unusable', ''),
  'missing_programs', string_to_array(:'missing', E'\n'), 'wal_reader_error', nullif(:'wal_reader', ''),
  'lack_for_copy', string_to_array(:'lack', E'\n'),
  'logs_hints', current_setting('wal_log_hints')::boolean or current_setting('data_checksums')::boolean,
  'target_timeline', current_setting('recovery_target_timeline'),
  'recovery_targets', array(select name from pg_settings
    where name ~ '^recovery_target(_lsn|_name|_time|_xid)?$' and setting <> ''),
  'has_fixed_conninfo', exists (select from pg_settings where name = 'primary_conninfo' and source = 'command line'),
  'trigger_file', (select file from nullif(current_setting('promote_trigger_file', true), '') as file
    where (pg_stat_file(file, true)).size is not null),
  'hot_standby', current_setting('hot_standby')::boolean,
  'unreplayed_bytes', case when pg_is_in_recovery() then pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn() end,
  'max_wal_bytes', pg_size_bytes(current_setting('max_wal_size')),
  'max_wal_senders', current_setting('max_wal_senders')::int,
  'max_replication_slots', current_setting('max_replication_slots')::int,
  'logical_slots', array(select slot_name from pg_replication_slots where slot_type = 'logical' and not temporary order by 1),
  'idle_slots', array(select slot_name from pg_replication_slots
    where slot_type = 'logical' and not active and case when not pg_is_in_recovery() then
      pg_current_wal_lsn() - restart_lsn > pg_size_bytes(current_setting('max_wal_size')) end),
  -- After an error, a worker ends, and the next one starts 5 s later (wal_retrieve_retry_interval).
  'stopped_subscriptions', array(select subname from pg_subscription as own where subenabled and not pg_is_in_recovery()
    and not exists (select from pg_stat_subscription where subid = own.oid and pid is not null) order by 1),
  'databases', array(select datname from pg_database where datallowconn order by 1),
  'invalid_databases', array(select datname from pg_database where datconnlimit = -2),
  'expects_remote_clients', exists (select from pg_hba_file_rules where type <> 'local' and auth_method <> 'reject'
    and address !~ '^(127\.|::1$|localhost$|samehost$)'),
  -- The changed settings. A text can contain a secret, so of most texts only a digest leaves the host.
  'settings', (select json_object_agg(name, case
      when vartype <> 'string' then shown
      when name ~* '^(lc_|timezone$|datestyle$|search_path$|default_t|synchronous_standby_names$)|_preload_libraries$'
        then setting
      else '...' || left(md5(setting), 4) end)
    from (select name, vartype, boot_val, setting, current_setting(name) from pg_settings
        where context <> 'internal' and source not in ('default', 'override', 'client', 'session')
      -- The options of this connection hide the values of the server, which only the files have.
      union all (select distinct on (own.name) own.name, vartype, boot_val, file.setting, file.setting
        from pg_settings as own join pg_file_settings as file on lower(file.name) = own.name
        where source = 'client' and own.name not in ('application_name', 'client_encoding') order by own.name, seqno desc)
      ) as changed (name, vartype, boot_val, setting, shown)
    where setting <> coalesce(boot_val, '') and setting <> '(disabled)' and name <> 'primary_conninfo'),
  -- Barman and pg_receivewal copy the WAL. Each needs its slot, and a rule for replication on a new primary.
  'backup_slots', array(select slot_name from pg_replication_slots left join pg_stat_replication on pid = active_pid
    where slot_type = 'physical' and not temporary and concat(slot_name, application_name) ~ 'barman|pg_receivewal' order by 1),
  'replication_rules', array(select json_build_object(
      'rule', concat_ws(' ', type, 'replication', array_to_string(user_name, ','), address, netmask, auth_method),
      'serves_backup', array_to_string(user_name, ',') ~ 'barman' or exists (select from pg_stat_replication
        where application_name ~ 'barman|pg_receivewal' and user_name && array[usename::text, 'all']
          and case when netmask is null then true when family(client_addr) = family(netmask::inet)
            then host(client_addr & netmask::inet) = host(address::inet & netmask::inet) end))
    from pg_hba_file_rules where 'replication' = any (database) and type <> 'local' and auth_method <> 'reject'),
  -- Rules for the members differ on each host, and the logins test them.
  'rules', array(select concat_ws(' ', type, array_to_string(database, ','), array_to_string(user_name, ','),
      address, netmask, auth_method)
    from pg_hba_file_rules where type <> 'local' and auth_method <> 'reject' and database <> '{replication}'
      and address <> all (string_to_array(:'addresses' || ' 127.0.0.1 ::1', ' ')))))
SQL
