# shellcheck shell=sh disable=SC2154
# A part of state.sh. Asks the running server for its role, and whether it commits, archives and replays.
# stdlib/postgresql/health.lua judges the latter.

# query_server [FOLDER]: prints these lines. The facts are JSON without the braces.
#   the data folder
#   position | replayed position | process of the WAL receiver | facts of the role
#   whether the replica waits for its delay without a connection | facts of the work
#   system ID | size of a WAL file | start of the last checkpoint | "unmanaged". It is missing if pg_control is damaged
# With FOLDER, it prints nothing unless the server uses the settings in this folder, and these files are valid now and still
# name its data folder: https://www.postgresql.org/docs/15/view-pg-file-settings.html
query_server() {
  PGHOST=$socket PGPORT=$port PGOPTIONS=$local_options "$bin/psql" -XAtw -v ON_ERROR_STOP=1 -v config="${1-}" \
    -d "dbname=postgres ${as_sender:+replication=database}" <<'SQL'
select :'config' <> '' and (select current_setting('config_file') <> :'config' || '/postgresql.conf' or count(error) > 0
    or rtrim(coalesce((array_agg(setting order by seqno desc) filter (where lower(name) = 'data_directory'))[1], :'config'), '/')
      <> current_setting('data_directory')
  from pg_file_settings) as differs \gset
\if :differs
  \quit
\endif
show data_directory;
select case
    when not pg_is_in_recovery() then pg_current_wal_lsn()
    when pg_last_wal_receive_lsn() is not null
      then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) end - '0/0',
  case when pg_is_in_recovery() and not streaming
    and pg_last_wal_replay_lsn() < pg_last_wal_receive_lsn() then pg_last_wal_replay_lsn() - '0/0' end,
  (select pid from pg_stat_wal_receiver where status = 'streaming'),
  btrim(json_build_object(
  'primary', not pg_is_in_recovery(),
  'streaming', streaming,
  'started', pg_postmaster_start_time(),
  'delayed', pg_is_in_recovery() and current_setting('recovery_min_apply_delay') <> '0',
  'replay_paused', case when pg_is_in_recovery() then pg_is_wal_replay_paused() end,
  'listens_locally', regexp_split_to_array(current_setting('listen_addresses'), '[ ,]+')
    <@ array['', 'localhost', '127.0.0.1', '::1'],
  'listen_addresses', case when current_setting('listen_addresses') !~ '^(|\*|localhost)$'
    then regexp_split_to_array(btrim(current_setting('listen_addresses')), '[ ,]+') end,
  -- A default of the role postgres does not affect the clients.
  -- Neither does that of this database, if another one accepts writes.
  'read_only', case when current_setting('default_transaction_read_only')::boolean then
    (select source not like '%user' and (source <> 'database' or not exists (
       select from pg_database where datallowconn and not datistemplate and datname <> current_database()
         and not coalesce(
           (select split_part(entry, '=', 2) from pg_db_role_setting, unnest(setconfig) as entry
            where setdatabase = pg_database.oid and setrole = 0 and entry like 'default_transaction_read_only=%'),
           (select setting from pg_file_settings where lower(name) = 'default_transaction_read_only' and error is null
            order by seqno desc limit 1), 'off')::boolean))
     from pg_settings where name = 'default_transaction_read_only') else false end,
  'commits_wait', names <> ''
    and (current_setting('synchronous_commit') not in ('off', 'local')
      or exists (select from pg_stat_activity where wait_event = 'SyncRep'))
    and (select count(*) from pg_stat_replication where sync_state in ('sync', 'quorum'))
      < needed,
  'needs_standbys', case when names <> '' and current_setting('synchronous_commit') not in ('off', 'local') then needed end,
  'standbys', standbys,
  'name', name,
  -- If this member leads, its commits need a standby with this name, which no other replica has.
  'spare_name', (select spare from unnest(standbys) as spare where spare ~ '^[-.\w]+$' and '*' <> all (standbys)
    and cardinality(standbys) <= needed and spare not in (select lower(application_name) from pg_stat_replication)
    and (spare = name or cardinality(standbys) = 1 and current_setting('primary_conninfo') = '') limit 1),
  'has_login', nullif(current_setting('primary_conninfo') <> '', false),
  'slot', current_setting('primary_slot_name'),
  'idle_slots', case when coalesce(current_setting('max_slot_wal_keep_size', true), '-1') = '-1'
    then cardinality(idle) else 0 end,
  'idle_slot_names', idle,
  'is_logical', current_setting('wal_level') = 'logical',
  -- The login without its secrets. The primary will use these options when it rejoins.
  'login', (select string_agg(word, ' ') from pg_stat_wal_receiver, regexp_split_to_table(conninfo, ' ') as word
    where word ~ '^(user|passfile|channel_binding|gssencmode|ssl(mode|cert|key|rootcert|crl))=[-@./\w]+$'),
  'source', (select sender_host from pg_stat_wal_receiver),
  'connections', case when pg_is_in_recovery() then
    array(select host(client_addr) || ':' || client_port from pg_stat_replication where client_addr is not null) end,
  'synced_slots', array(select slot_name from pg_replication_slots as slot
    where not temporary and to_jsonb(slot) @> '{"synced": true, "invalidation_reason": null}'),
  'replicas', (select count(*) from pg_stat_replication
    where application_name !~ '^(pg_basebackup|pg_receivewal|barman_.*)$' and pid <> pg_backend_pid()
    and pid not in (select active_pid from pg_replication_slots
      where slot_type = 'logical' and active)))::text, '{}')
from current_setting('synchronous_standby_names') as names,
  coalesce(substring(names from '(?i)^\s*(?:any|first)?\s*(\d+)\s*\(')::int, 1) as needed,
  regexp_split_to_array(lower(translate(btrim(coalesce(substring(names from '\((.*)\)'), names)), '"', '')), '\s*,\s*')
    as standbys,
  lower(coalesce(substring(current_setting('primary_conninfo') from '.*\mapplication_name *= *''?([^ ''&]+)'),
    nullif(current_setting('cluster_name'), ''), 'walreceiver')) as name,
  (select array(select slot_name from pg_replication_slots
    where slot_type = 'physical' and not active order by 1)) as slots (idle),
  (select exists (select from pg_stat_wal_receiver where status = 'streaming')) as receiver (streaming);
-- What can run out. Most looks need only these numbers. stdlib/postgresql/exhaustion.lua judges them.
select count(*) filter (where backend_type = 'client backend' and pid <> pg_backend_pid()) as clients,
  current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int
    - coalesce(current_setting('reserved_connections', true)::int, 0) as client_limit,
  count(*) filter (where wait_event_type = 'Lock' and wait_event <> 'advisory' and backend_type = 'client backend'
    and query_start < now() - interval '5 s') as blocked,
  (select max(greatest(age(datfrozenxid), mxid_age(datminmxid))) from pg_database) as id_age,
  exists (select from pg_prepared_xact() where prepared < now() - interval '1 min') as has_prepared,
  '{}' as strain
from pg_stat_activity \gset
select :clients >= :client_limit * 0.8 or :blocked > 0 or :id_age > 1e9 or :'has_prepared' as is_strained \gset
\if :is_strained
  with session as (select pid, usename, state, backend_xid, backend_xmin, backend_type,
      coalesce(host(client_addr), 'the local socket') as host, extract(epoch from now() - xact_start)::bigint as age,
      extract(epoch from now() - query_start)::bigint as query_age,
      case when wait_event_type = 'Lock' and wait_event <> 'advisory' then pg_blocking_pids(pid) else '{}' end as blockers
    from pg_stat_activity where pid <> pg_backend_pid()),
  prepared as (select gid, database, transaction, extract(epoch from now() - prepared)::bigint as age from pg_prepared_xacts)
  select json_strip_nulls(json_build_object(
    'clients', :clients, 'client_limit', :client_limit,
    'largest_group', (select json_build_object('count', count(*), 'role', usename, 'host', host, 'state', state) from session
      where backend_type = 'client backend' group by usename, host, state order by count(*) desc limit 1),
    -- The head of a queue waits for no lock itself. A prepared transaction has the process 0.
    'queue', (select json_build_object('count', :blocked, 'pid', head, 'role', usename, 'state', state, 'age', holder.age,
        'long_waits', (select count(*) from pg_locks as waiting join session using (pid)
          where not granted and locktype not in ('advisory', 'virtualxid') and backend_type = 'client backend'
            and (to_jsonb(waiting) ->> 'waitstart')::timestamptz < now() - interval '30 s'),
        'wait', (select coalesce(max(query_age), 0) from session where blockers <> '{}'))
      from (select unnest(blockers) from session) as blocker (head) left join session as holder on pid = head
      where :blocked > 0 and coalesce(holder.blockers, '{}') = '{}' order by holder.age desc nulls first limit 1),
    'prepared', (select json_build_object('name', quote_literal(gid), 'database', database, 'age', age) from prepared
      order by age desc limit 1),
    'ids', (select json_build_object('age', :id_age, 'database', datname, 'is_multixact', age(datfrozenxid) < :id_age,
        'freeze_age', current_setting('autovacuum_' || case when age(datfrozenxid) < :id_age then 'multixact_' else '' end
          || 'freeze_max_age')::int)
      from pg_database order by greatest(age(datfrozenxid), mxid_age(datminmxid)) desc, datallowconn desc limit 1),
    'id_holder', (select json_build_object('kind', kind, 'name', name, 'database', database, 'age', age) from (
        select 'prepared', quote_literal(gid), database, age(transaction) from prepared
        union all select 'slot', slot_name, null, greatest(age(xmin), age(catalog_xmin)) from pg_replication_slots
        union all select 'session', pid::text, null, greatest(age(backend_xid), age(backend_xmin)) from session
          where backend_type <> 'autovacuum worker') as holder (kind, name, database, age)
      where age is not null order by age desc limit 1))) as strain \gset
\endif
-- One instant is weak evidence. So look at a commit that waits, and at a replay that stands, for 3 s.
select array(select pid || ' ' || query_start from pg_stat_activity
    where wait_event = 'SyncRep' and query_start < now() - interval '5 s') as waiters,
  coalesce(pg_last_wal_replay_lsn(), '0/0') as replayed,
  coalesce((select wait_event from pg_stat_activity where backend_type = 'startup'), '') as event,
  coalesce(pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn(), 0) as backlog,
  extract(epoch from now() - coalesce(pg_last_xact_replay_timestamp(), pg_postmaster_start_time()))::bigint as age \gset
-- A replica that waits for WAL can have the first pages of an incomplete record.
select pg_is_in_recovery() and :age > 10
  and :'event' not in ('RecoveryApplyDelay', 'RecoveryPause', 'RecoveryRetrieveRetryInterval')
  and :backlog > case :'event' when 'RecoveryWalStream' then 131072 else 0 end as may_stand \gset
select count(pg_sleep(0.05)) from generate_series(1, 60)
  where :'waiters' <> '{}' or :'may_stand' and pg_last_wal_replay_lsn() = :'replayed' \gset
select :'event' = 'RecoveryApplyDelay' and not exists (select from pg_stat_wal_receiver), btrim(json_build_object(
  'waiting_commits', (select count(*) from pg_stat_activity
    where wait_event = 'SyncRep' and pid || ' ' || query_start = any (:'waiters')),
  'standing_replay', case when :'may_stand' and pg_last_wal_replay_lsn() = :'replayed' then json_build_object(
    'wait_event', :'event', 'bytes', :backlog, 'commit_age', :age,
    'conflict_limit', (select setting::int / 1000.0 from pg_settings where name = 'max_standby_streaming_delay')) end,
  'archiver', case when mode = 'always' or mode = 'on' and not pg_is_in_recovery() then (select json_build_object(
      'has_command', current_setting('archive_command') || coalesce(current_setting('archive_library', true), '') <> '',
      'waiting', queue.files, 'oldest', replace(queue.name, '.ready', ''),
      'oldest_age', extract(epoch from now() - queue.since)::bigint,
      'success_age', extract(epoch from now() - greatest(last_archived_time, pg_postmaster_start_time()))::numeric(20, 3),
      'failure_age', extract(epoch from now() - last_failed_time)::numeric(20, 3))
    from pg_stat_archiver, (select count(*), min(name), min(modification) from pg_ls_archive_statusdir()
      where name like '%.ready') as queue (files, name, since) where queue.files > 0) end,
  'strain', nullif(:'strain', '{}')::json,
  'archive_mode', mode)::text, '{}')
from current_setting('archive_mode') as mode;
\set ON_ERROR_STOP off
select system_identifier, pg_size_bytes(current_setting('wal_segment_size')), redo_lsn,
  case when :'config' = '' then '' when position('Patroni' in text) + position('auto-failover' in text) = 0 then 'unmanaged' end
from pg_control_system(), pg_control_checkpoint(),
  pg_read_binary_file(nullif(:'config', '') || '/postgresql.conf', 0, 10000000, true) as text;
SQL
}

# A delayed replica connects only when it has replayed the WAL on its disk. This tests the login that it will then use.
# psql gets the password on its input, because other users can read its arguments.
reaches_primary() {
  "$bin/psql" -XAtqw -v ON_ERROR_STOP=1 2>/dev/null <<'SQL' | grep -q "^$system|"
select 'connect_timeout=3 ' || current_setting('primary_conninfo')
  || ' replication=true dbname=replication target_session_attrs=primary' as login \gset
\connect -reuse-previous=off :login
IDENTIFY_SYSTEM;
SQL
}

# has_no_tables OID: whether each database confirms that it has no lasting table or index in this tablespace. Such a tablespace
# is often on a disk that each boot clears.
has_no_tables() (
  databases=$("$bin/psql" -XAtqw -c 'select datname from pg_database where datallowconn' 2>/dev/null) || exit
  printf '%s\n' "$databases" | while IFS= read -r database; do
    [ "$(PGDATABASE=$database "$bin/psql" -XAtqw 2>/dev/null -c "select exists (select from pg_database where dattablespace = $1)
      or exists (select from pg_class where reltablespace = $1 and relpersistence <> 't')")" = f ] || exit 1
  done
)
