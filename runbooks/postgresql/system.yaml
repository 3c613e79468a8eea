# A PostgreSQL primary with streaming replicas. Each member reads the settings that `with` omits.
inputs:
  port: { type: integer, min: 1, max: 65535, description: Chooses among the instances of a host }
  unit: { type: string, description: The systemd unit. It also chooses among instances }
  bin: { type: string, pattern: "/[^ ]*", description: The folder of the programs }
  data: { type: string, pattern: "/[^ ]*", description: The data folder }
  config: { type: string, pattern: "/[^ ]*", description: The folder of postgresql.conf }
  login:
    type: string
    description: The replication login without its password, such as user=replicator
  base_backups:
    type: string
    pattern: "/.*"
    description: The folder with the backups of pg_basebackup. pgBackRest needs no setting
  dumps:
    type: string
    pattern: "/.*"
    description: The folder with the files of pg_dump or pg_dumpall. The other backups come first
  restore_folder: { type: string, pattern: "/.*", description: The folder for a side copy }
  restore_on: { type: string, description: The node for a side copy. Default is the primary }
  restore_check: { type: string, description: A query that is true in a good restore }
  restore_database: { type: string, description: The database of this query. Default is postgres }

kind: primary
on: ${{ item }}
become: postgres
cwd: /
env:
  LC_ALL: C
  PORT: ${{ inputs.port or "" }}
  UNIT: ${{ inputs.unit or "" }}
  BIN: ${{ inputs.bin or "" }}
  DATA: ${{ inputs.data or "" }}
  CONFIG: ${{ inputs.config or "" }}
script: scripts/state.sh
parse: postgresql.parse_member(value, site, item)

leads: value.primary
follows: value.streaming or value.connects_after_delay
down: status == 3
position: value.position
history: value.history
forks: value.forks
at_least: value.at_least
started: value.started
eligible: not value.delayed

repair: [postgresql/failover, postgresql/restore]
rejoin: postgresql/rejoin
resolve: postgresql/resolve
faults:
  - if: value.primary ~= nil and postgresql.disk_trouble(value)
    message: the server cannot write to its disk
    causes: Data, logs or WAL have filled the disk. Or the kernel has found errors on it.
    remedy: Enlarge or repair the disk. Never delete files in pg_wal.
  - if: value.lost_tablespace and list{ value.lost_tablespace }
    message: >-
      a tablespace has no files that postgres can read. Mount its disk, and check its owner. If they
      are lost, read the plan of postgresql/restore, or postgresql/rejoin for a replica. Its folder
    causes: The disk is not mounted or was replaced, or the folder has another owner.
    remedy: Mount the disk, or give the folder to postgres.
  - if: postgresql.connection_trouble(value)
    message: the server has no connection left for clients
    causes: A client leaks connections, or many sessions wait for one lock.
    remedy: Restart this client, or end the session that holds the lock.
  - if: postgresql.wraparound_trouble(value)
    message: the primary refuses writes to avoid a wraparound
    causes: VACUUM fails, or a transaction or a slot holds it back.
    remedy: Remove this cause, and run VACUUM in each database.
  - if: value.primary and value.commits_wait
    message: >-
      commits wait for a synchronous standby that is missing or has another name. Rejoin it, or
      change synchronous_standby_names
    causes: Too few of the standbys in synchronous_standby_names are connected.
    remedy: Run postgresql/rejoin for the standby, or change this setting.
  - if: postgresql.waiting_commits(value)
    message: >-
      commits wait for a synchronous standby that is connected, but does not confirm them. Repair
      it, or change synchronous_standby_names. Evidence
    causes: The standby or its network hangs. With remote_apply, its replay can stand still.
    remedy: Look at pg_stat_replication on the primary, and read the log of the standby.
  - if: postgresql.archiver_trouble(value)
    message: >-
      the archiver makes no progress, so backups lack new WAL. Repair archive_command. Evidence
    causes: The archive is full or cannot be reached, or it refuses a file that it has already.
    remedy: Run archive_command as postgres to see its error. Never delete files in pg_wal.
  - if: value.replay_paused
    message: >-
      a replica has paused its replay. Raise the setting that its log names, and restart it. If it
      names none, run: select pg_wal_replay_resume()
    causes: A person has paused it. Or a setting such as max_connections is below the primary's.
    remedy: Read the log first. If a setting is too low, pg_wal_replay_resume() stops the server.
  - if: postgresql.replay_trouble(value)
    message: >-
      a replica receives WAL, but does not replay it. End its long queries, or read its log.
      Evidence
    causes: A query holds the replay, and max_standby_streaming_delay allows this. Or a disk hangs.
    remedy: Look at pg_stat_activity on the replica, and end the query with pg_terminate_backend.
  - if: value.primary and value.read_only
    message: >-
      the primary refuses writes, because default_transaction_read_only is on. Switch it off, and
      reload the server
    causes: The setting was switched on, for example for maintenance.
    remedy: >-
      If this member should accept writes, switch the setting off, and reload the server. \drds in
      psql shows whether a database has its own value.
  - if: value.unfenced_by and status == 0
    message: the server runs, but it is fenced, so it cannot start again
    repair: postgresql/start
    causes: A run has fenced the member, but could not stop it. Or the server was started by hand.
    remedy: If the member has the right role, run postgresql/start, which removes the fence.
  - if: value.lacks_tools
    message: pg_rewind or pg_basebackup is missing beside the server. Install it
    causes: The installation is incomplete, or the setting bin is wrong.
    remedy: Install these programs in the version of the server, or correct bin.
  - if: value.idle_slots and value.idle_slots > 0 and (value.idle_slot_names or true)
    message: >-
      an inactive replication slot keeps WAL until the disk is full. Repair its user. If it has
      none, remove it with pg_drop_replication_slot
    causes: The replica or the subscriber of the slot is down, or was removed.
    remedy: Start the subscriber, or run postgresql/rejoin. Drop a slot only if it has no user.

state:
  readiness:
    for_each: ${{ postgresql.members_to_inspect(cluster) }}
    on: ${{ item }}
    become: postgres
    cwd: /
    env: ${{ postgresql.readiness_env(cluster, item) }}
    stdin: ${{ postgresql.readiness_input(cluster, site, item, inputs.login) }}
    script: scripts/read-readiness.sh
    timeout: 1m
    mock: { value: {} }
  commands:
    for_each: ${{ postgresql.members_to_inspect(cluster) }}
    on: ${{ item }}
    become: postgres
    cwd: /
    env: ${{ postgresql.readiness_env(cluster, item) }}
    stdin: ${{ postgresql.lost_addresses(cluster, site) }}
    script: scripts/read-commands.sh
    timeout: 1m
    mock: { value: {} }
  server_log:
    for_each: ${{ postgresql.members_with_log(cluster) }}
    on: ${{ item }}
    become: true
    cwd: /
    env: ${{ postgresql.log_env(cluster, item, inputs.login) }}
    script: scripts/read-log.sh
    timeout: 30s
    mock: { value: { lines: [] } }
  container:
    for_each: ${{ postgresql.members_in_doubt(cluster, inputs.unit or inputs.port or inputs.data) }}
    on: ${{ item }}
    become: true
    cwd: /
    script: scripts/read-container.sh
    timeout: 30s
    mock: { value: {} }
  own_data:
    for_each: ${{ postgresql.members_to_measure(cluster) }}
    on: ${{ item }}
    become: postgres
    cwd: /
    env: >-
      ${{ postgresql.env(cluster, item, { FORK = postgresql.find_fork(cluster, item) or "",
        COUNTS_TABLES = postgresql.has_other_database(cluster, item) }) }}
    script: scripts/read-own-data.sh
    timeout: 1m
    mock: { value: {} }
  guard:
    for_each: ${{ postgresql.guards_to_test(cluster) }}
    on: ${{ item }}
    become: postgres
    cwd: /
    env: ${{ postgresql.env(cluster, item) }}
    script: scripts/guard/read.sh
    parse: postgresql.parse_guard(stdout)
    timeout: 1m
    mock: { value: {} }
  backups:
    for_each: ${{ take(cluster.leading, 1) }}
    on: ${{ postgresql.backups_host(cluster.with, item, cluster) }}
    become: ${{ cluster.with.dumps and "root" or "postgres" }}
    cwd: /
    env: ${{ postgresql.brief_backups_env(cluster, cluster.with, site, item) }}
    script: scripts/side/list.sh
    parse: postgresql.judge_backups(postgresql.parse_backups(stdout))
    timeout: 20s
    mock: { value: {} }

risks:
  # ---- what runs out, or blocks the clients
  - id: disk
    if: postgresql.find_low_disk(postgresql.facts(cluster, item))
    before: []
    message: a disk is nearly full, because ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: connections
    if: postgresql.find_few_connections(postgresql.facts(cluster, item))
    before: []
    message: few connections are left, because ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: memory
    if: postgresql.has_lacked_memory(cluster, item)
    before: []
    message: the server has run out of memory in the last minutes
    remedy: Stop the largest queries, lower work_mem, or give the machine or the unit more memory.
  - id: wraparound
    if: postgresql.find_old_ids(postgresql.facts(cluster, item))
    before: []
    message: the primary will refuse writes, because ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: locks
    if: postgresql.find_lock_queue(postgresql.facts(cluster, item))
    before: []
    message: a lock blocks the clients. ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: prepared
    if: postgresql.find_old_prepared(postgresql.facts(cluster, item))
    before: []
    message: a prepared transaction has held its locks and blocked VACUUM ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: databases
    if: postgresql.find_closed_databases(cluster, item)
    before: []
    message: each login to ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: damage
    if: postgresql.find_damage(cluster, item)
    before: [promotes]
    message: queries keep failing, because ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: local-only
    if: postgresql.refuses_remote_clients(cluster, site, item)
    before: []
    message: the primary listens only on localhost, so it refuses all other machines
    remedy: |
      If they need it, set this there, and restart the server:
      listen_addresses = '*'
  - id: subscriptions
    if: postgresql.find_stopped_subscriptions(cluster, item)
    before: []
    message: logical replication has stopped, because the subscription ${{ value }} has no worker
    remedy: >-
      Remove the cause of the worker's error in the log. After a conflict, correct the row on this
      server. The worker then starts again by itself.

  # ---- the software
  - id: container
    if: postgresql.find_container(cluster, item)
    message: quorate may have found the wrong server. ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: readable
    if: postgresql.find_failed_reading(cluster, item)
    message: quorate cannot read the logins and settings (${{ value }})
    remedy: Correct this error, or read the server's log.
  - id: version
    if: postgresql.find_old_version(cluster, item)
    message: PostgreSQL ${{ value.version }} is not supported, and ${{ value.lacks }}
    remedy: Upgrade to PostgreSQL 14 or later.
  - id: mixed-versions
    if: postgresql.find_mixed_versions(cluster, item)
    before: [promotes, joins]
    message: the versions do not fit, because ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: programs
    if: postgresql.find_missing_programs(cluster, item)
    message: the runbooks need ${{ value }}, which this member lacks
    remedy: Install the missing programs.
  - id: wal-reader
    if: postgresql.find_wal_reader_error(cluster, item)
    message: a failover could not move the last commits, because ${{ value }}
    remedy: Install pg_waldump in the version of the server.

  # ---- a restart or a boot
  - id: started
    if: postgresql.find_start_problem(cluster, item)
    before: [promotes, joins, stops]
    message: the server would not return as it runs now, because ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: boot
    if: postgresql.find_boot_problem(cluster, item)
    before: [promotes, joins]
    message: after a boot, ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: port
    if: postgresql.facts(cluster, item).rival
    before: [promotes, joins]
    message: at a boot, another instance can take the port of this member
    remedy: Replace auto by manual in ${{ value }}.
  - id: no-guard
    if: postgresql.lacks_guard(cluster, item)
    optional: true
    message: if the primary's machine is off during a failover, it boots as a second primary
    remedy: To prevent this, run postgresql/protect.
  - id: guard
    if: postgresql.find_guard_problem(cluster, site, item)
    before: []
    message: the boot guard would not work, because ${{ value }}
    remedy: Run postgresql/protect again. With --input remove=true, it removes the guard.

  # ---- a promotion
  - id: listens
    if: postgresql.listens_only_locally(cluster, item)
    before: [promotes]
    message: the server listens only on localhost, so no client could reach it as the primary
    remedy: |
      Set this there, and restart the server:
      listen_addresses = '*'
  - id: replays
    if: postgresql.has_paused_replay(cluster, item)
    before: [promotes]
    message: the replica has paused its replay
    remedy: |
      If its log names a setting that is too low, raise it, and restart. Otherwise, run this there:
      select pg_wal_replay_resume();
  - id: replay
    if: postgresql.find_replay_problem(cluster, item)
    before: [promotes, joins]
    message: the member could not take over, or follow a new primary, because ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: restore
    if: postgresql.find_restore_problem(cluster, site, item)
    before: [promotes, joins]
    message: the member could fail as a replica, because ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: archiver
    if: postgresql.find_archive_problem(cluster, site, item)
    before: [promotes]
    message: as the primary, the member could not archive, because ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: settings
    if: postgresql.find_other_settings(cluster, item)
    before: [promotes]
    message: as the primary, the member would have other settings than ${{ cluster.leader }}
    remedy: |
      Change its postgresql.conf in this way, and restart the server:
      ${{ value }}
  - id: isolation
    if: postgresql.is_serializable(cluster, item)
    optional: true
    message: a new primary would lack the isolation level serializable
    remedy: >-
      Set default_transaction_isolation there after the promotion. With this level, a replica
      refuses each query.
  - id: backup-logins
    if: postgresql.find_missing_backup_rules(cluster, item)
    before: [promotes]
    message: as the primary, the member would refuse Barman or pg_receivewal
    remedy: |
      Add this to its pg_hba.conf, with the options that ${{ cluster.leader }} has, and reload:
      ${{ value }}
  - id: backup-slots
    if: postgresql.find_backup_slots(cluster, item)
    optional: true
    message: a failover would lose the slot ${{ value }}, and the backups would get no new WAL
    remedy: >-
      Give Barman create_slot = auto. After a failover, put the new primary into its conninfo and
      streaming_conninfo, and take a new backup. pg_receivewal needs --create-slot.
  - id: clients
    if: postgresql.find_missing_rules(cluster, item)
    before: [promotes]
    message: as the primary, the member could refuse clients that ${{ cluster.leader }} accepts
    remedy: |
      Add this to its pg_hba.conf, with the options that ${{ cluster.leader }} has, and reload:
      ${{ value }}
  - id: senders
    if: postgresql.find_low_limits(cluster, item)
    before: [promotes]
    message: as the primary, the member could not serve all others
    remedy: |
      Set at least this on each member, and restart the replicas first:
      ${{ value }}
  - id: synchronous
    if: postgresql.find_missing_standbys(cluster, item)
    before: [promotes]
    message: after a failover, commits would wait for a standby, because ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: subscribers
    if: postgresql.find_unsynced_slots(cluster, item)
    before: [promotes]
    message: a failover would lose the logical slot ${{ value }}, so a subscriber needs a new copy
    remedy: ${{ postgresql.advise_slot_copies(cluster, item) }}
  - id: slots
    if: postgresql.find_idle_slots(cluster, item)
    message: the inactive logical slot ${{ value }} keeps WAL until the disk is full
    remedy: Start its subscriber, or remove it with pg_drop_replication_slot.

  # ---- following a new primary
  - id: logins
    if: postgresql.find_refused_logins(cluster, item)
    before: [joins]
    message: the member could not follow a new primary, because it ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: password
    if: postgresql.find_missing_password(cluster, item)
    before: [joins]
    message: the member lacks the right replication password, so it could not rejoin
    remedy: |
      Put this into its ~postgres/.pgpass, with the mode 600:
      ${{ value }}
  - id: files
    if: postgresql.find_file_problem(cluster, item)
    before: [joins]
    message: a rejoin would fail, because ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: room
    if: postgresql.find_lack_of_room(cluster, item)
    before: [joins]
    message: a rejoin could not rewind, and has no room for a copy. ${{ value.cause }}
    remedy: ${{ value.remedy }}
