# A PostgreSQL primary with streaming replicas. Change the settings and the nodes.
site: postgresql
library: [runbooks/]

settings:
  unit: postgresql@15-main
  port: 5432
  bin: /usr/lib/postgresql/15/bin
  data: /var/lib/postgresql/15/main
  config: /etc/postgresql/15/main          # the folder of postgresql.conf
  login: user=replicator dbname=postgres   # between members; the password is in ~postgres/.pgpass

nodes:
  db1: { ssh: deploy@db1.example.org, address: 10.0.0.21, groups: [postgresql] }
  db2: { ssh: deploy@db2.example.org, address: 10.0.0.22, groups: [postgresql] }
  db3: { ssh: deploy@db3.example.org, address: 10.0.0.23, groups: [postgresql] }

clusters:
  postgresql:
    kind: primary
    members: ${{ site.groups.postgresql }}
    on: ${{ item }}
    become: postgres
    cwd: /
    env:
      LC_ALL: C
      PGPORT: ${{ site.settings.port }}
      PGDATA: ${{ site.settings.data }}
      BIN: ${{ site.settings.bin }}
    # A promotion replays all WAL that a replica has received, so received WAL counts. After a
    # restart, the received position is null until the replica has replayed the WAL on its disk.
    # A stopped server has at least the WAL up to its last checkpoint.
    shell: |
      "$BIN/psql" -XAtw -v ON_ERROR_STOP=1 <<'SQL' && exit
      select json_build_object(
        'primary', not pg_is_in_recovery(),
        'streaming', exists (select from pg_stat_wal_receiver where status = 'streaming'),
        'position', case
          when not pg_is_in_recovery() then pg_current_wal_lsn()
          when pg_last_wal_receive_lsn() is not null
            then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) end - '0/0',
        'timeline', (select ('x' || max(left(name, 8)))::bit(32)::int
          from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$'),
        'slot', current_setting('primary_slot_name'),
        'idle_slots', (select count(*) from pg_replication_slots where slot_type = 'physical'
          and not active and current_setting('max_slot_wal_keep_size') = '-1'),
        'source', (select sender_host from pg_stat_wal_receiver),
        'replicas', (select count(*) from pg_stat_replication
          where application_name not in ('pg_basebackup', 'pg_receivewal')
          and pid not in (select active_pid from pg_replication_slots
            where slot_type = 'logical' and active)))
      SQL
      "$BIN/pg_ctl" status >/dev/null 2>&1 && exit 1
      control() { "$BIN/pg_controldata" | sed -n "s/^Latest checkpoint$1: *//p"; }
      at=$(control " location") timeline=$(control "'s TimeLineID")
      [ -z "$at" ] ||
        echo "{\"timeline\": $timeline, \"position\": $((0x${at%/*} << 32 | 0x${at#*/}))}"
      exit 3
    parse: value
    leads: value.primary
    follows: value.streaming
    down: status == 3 and (stderr:match("No such file") or stderr:match("Connection refused"))
    position: value and value.position and { value.timeline, value.position }
    repair: postgresql/failover
    rejoin: postgresql/rejoin
    resolve: postgresql/rejoin
    faults:
      - if: value.streaming and value.replicas > 0
        message: a replica has replicas of its own, which would prevent a failover
        repair: postgresql/rejoin
      - if: value.idle_slots and value.idle_slots > 0
        message: >-
          an inactive replication slot keeps WAL until the disk is full. If its replica does not
          return soon, remove it with pg_drop_replication_slot
