# A Redis or Valkey primary with replicas under systemd. quorate reads each setting without a value
# on the machine.
inputs:
  unit: { type: string, description: The systemd unit. Set it if a machine has several servers }
  config: { type: string, description: "The main configuration file (default: from the unit)" }
  port: { type: integer, min: 1, max: 65535, description: The port for clients and replicas }
  data: { type: string, description: The folder of the data files }
  user: { type: string, description: "The ACL user (default: the user `default`)" }
  password:
    type: secret
    from: [env:REDISCLI_AUTH, env:VALKEYCLI_AUTH]
    required: false
    description: "The user's password (default: REDISCLI_AUTH, or else requirepass)"
  tls_ca: { type: string, description: The file of the authority on each member }
  tls_cert: { type: string, description: "The client certificate (default: that of the server)" }
  tls_key: { type: string, description: The key of this certificate }
  backups: { type: path, default: backups, description: The folder for backups on this machine }

kind: primary
on: ${{ item }}
become: true
env: ${{ cluster.with }}
stdin: "${{ item }} ${{ site.nodes[item].address or '-' }} ${{ count(cluster.members) }}\n"
script: scripts/state.sh
timeout: 30s
parse: redis.parse_member(value, site, cluster.name)

leads: value.role == "master"
follows: value.link == "up"
down: status == 3
position: redis.position(value)
history: value.id
forks: value.old_id and { [value.old_id] = value.old_end - 1 }
started: value.run
eligible: value.priority ~= "0"

repair: [redis/failover, redis/restore]
rejoin: redis/rejoin
resolve: redis/resolve
faults:
  - if: value.obstacle == "container"
    message: Redis runs in a container, which the system redis does not support
    causes: quorate fences a systemd unit and edits its files. A container engine would ignore both.
    remedy: Write runbooks for your container engine, or run Redis under systemd.
  - if: value.obstacle == "no-unit"
    message: Redis runs without a systemd unit, which the system redis needs
    causes: A person or an init script has started the server. Both would ignore a fence.
    remedy: Write a unit that starts Redis with its present configuration file.
  - if: >-
      value.role == "master" and value.replicas == 0 and (value.problems or {}).listens and
      { value.problems.listens }
    message: no replica can reach the primary
    causes: The server has started before its network, or `bind` or `protected-mode` is wrong.
    remedy: Correct this setting with CONFIG SET and in the file. The replicas then return.
  - if: redis.ignored_snapshot(value)
    message: the primary has started without the keys of its snapshot, and can overwrite it
    causes: With `appendonly yes`, Redis reads only its append-only files, or starts empty.
    remedy: >-
      First copy the snapshot, while Redis runs. Then load the copy with redis/restore. If you do
      not need its keys, delete the snapshot.
  - if: redis.ignored_log(value)
    message: the primary has started without the later writes in its append-only files
    causes: CONFIG SET has turned on `appendonly`, but the configuration file has not.
    remedy: >-
      First copy these files. Then set 'appendonly yes' in the configuration and restart Redis,
      which drops the writes since its start. If you do not need the files, delete them.
  - if: redis.full_disk(value)
    message: Redis cannot save on its disk
    causes: Logs, old copies or files temp-*.rdb have filled the disk, or the disk has failed.
    remedy: >-
      Free space there, or repair the file system. Do not restart Redis, because this loses unsaved
      data.
  - if: redis.refusal(value) == "MISCONF" and not redis.full_disk(value)
    message: the primary refuses writes, because it cannot save its data (MISCONF)
    causes: The data folder is not writable, or the server lacks the memory for a fork.
    remedy: >-
      Repair the cause in the log, and send BGSAVE. Do not restart Redis, because this loses unsaved
      data.
  - if: >-
      value.failed_save and redis.refusal(value) ~= "MISCONF" and not redis.full_disk(value) and
      { value.failed_save .. " has failed" }
    message: Redis cannot save its data
    causes: The data folder is not writable, or the server lacks the memory for a fork.
    remedy: Repair the cause in the log, and send this command again. Do not restart Redis before.
  - if: redis.refusal(value) == "NOREPLICAS"
    message: a primary refuses writes, because it has fewer replicas than min-replicas-to-write
    causes: Replicas are down, disconnected or too far behind.
    remedy: Repair the replicas. To accept writes without them, CONFIG SET min-replicas-to-write 0
  - if: redis.full_memory(value)
    message: the primary refuses writes, because it has reached maxmemory
    causes: The data or the buffers of clients have grown, and maxmemory-policy frees too little.
    remedy: >-
      If the machine has the memory, raise maxmemory with CONFIG SET and in the file. Or delete keys
      that you do not need. To find large keys, run redis-cli --bigkeys
  - if: redis.refusal(value) == "BUSY"
    message: a script blocks Redis, so it refuses all clients (BUSY)
    repair: redis/kill
    causes: A Lua script or function has an endless loop, or too much work.
    remedy: Run redis/kill. After SHUTDOWN NOSAVE, systemd could start Redis with old data.
  - if: redis.full_connections(value, "MAXCLIENTS")
    message: Redis refuses new connections, because it has reached maxclients
    causes: A client does not close its connections, or LimitNOFILE has lowered maxclients.
    remedy: Restart the client that holds the connections. Then raise maxclients.
  - if: redis.full_connections(value, "DESCRIPTORS")
    message: Redis accepts no new connection, because it has no file descriptor left
    causes: The limit of the process is lower than maxclients needs.
    remedy: Raise the limit with prlimit, and LimitNOFILE of the unit.
  - if: redis.refusal(value) == "FAILOVER"
    message: the primary has paused its writes for a FAILOVER, which waits for a replica
    causes: The command has no timeout, and the replica does not catch up.
    remedy: If this lasts, send FAILOVER ABORT to the primary.
  - if: redis.refusal(value) == "TIMEOUT"
    message: the primary answers other commands, but no write within 3 s
    causes: A client has sent CLIENT PAUSE, or the server waits for its replicas before a shutdown.
    remedy: Send CLIENT UNPAUSE. If writes still wait, read the log of the server.
  - if: redis.other_refusal(value)
    message: the primary refuses writes
    causes: A module or a proxy refuses the write, or the role has just changed.
    remedy: Repair the cause in this answer.
  - if: redis.buffer_overflows(value)
    message: each full copy to a replica ends at client-output-buffer-limit, and begins again
    causes: During a copy, the primary holds the new writes in a buffer, which is too small.
    remedy: Raise the limit, or pause the clients that write most. Do not restart the primary.
  - if: redis.failed_copies(value)
    message: >-
      a replica begins one full copy after the other. Correct the cause in its log, or in that of
      the primary
    causes: The replica is too old for the data, lacks disk or memory, or repl-timeout is too short.
    remedy: Read the logs of both servers. A rejoin would only begin another copy.
  - if: value.can_follow == false
    message: a member needs a login but has no masterauth, so it cannot follow another member
    causes: The login was set up for clients, but not for replication.
    remedy: Set masterauth on each member, also in its configuration file.

state:
  readiness:
    for_each: ${{ redis.members_to_inspect(cluster) }}
    on: ${{ item }}
    become: true
    env: ${{ cluster.with }}
    stdin: ${{ redis.readiness_input(cluster, site, item) }}
    script: scripts/read-readiness.sh
    timeout: 2m
    mock: { value: {} }
  server_log:
    on: ${{ item }}
    become: true
    env: ${{ cluster.with }}
    stdin: ${{ redis.log_input(cluster, site, item) }}
    script: scripts/read-log.sh
    timeout: 30s
    mock: { value: { lines: [] } }
  backups:                                 # on this machine
    for_each: ${{ redis.first_reachable(cluster) }}
    env:
      FOLDER: ${{ inputs.backups }}
      CLUSTER: ${{ site.name }}-${{ cluster.name }}
      MOST: 2
      UPTIME: ${{ redis.facts(cluster, item).uptime or "" }}
    script: scripts/read-backups.sh
    parse: redis.judge_backups(value)
    mock: { value: { files: [] } }

# Where a risk has only `value` as its message, this value has the cause and the remedy.
risks:
  - id: readable
    if: redis.find_failed_reading(cluster, item)
    message: quorate cannot read the users and settings (${{ value }})
    remedy: Correct this error, or read the server's log.
  - id: version
    if: redis.find_old_version(cluster, item)
    message: ${{ value }} is not supported, and lacks the command FAILOVER
    remedy: Upgrade to Redis 6.2 or later, or to Valkey.
  - id: mixed-versions
    if: redis.find_older_members(cluster, item)
    before: [promotes]
    message: a primary with ${{ value.version }} can send data that ${{ value.older }} cannot load
    remedy: Give all members the same product and version.
  - id: primary-users
    if: redis.find_lost_users(cluster, item)
    message: "the primary refuses users that another member has: ${{ value }}"
    remedy: If your clients use them, create them on the primary, and save them.

  - id: write-test
    if: redis.find_untested_write(cluster, item)
    before: []
    message: quorate cannot test whether the primary accepts writes (${{ value }})
    remedy: Allow quorate's user SET for the keys quorate:*
  - id: refusals
    if: redis.find_refusals(cluster, item)
    before: []
    message: ${{ value.cause }}
    remedy: ${{ value.remedy }}

  # ---- what can run out
  - id: maxmemory
    if: redis.find_full_memory(cluster, item)
    before: []
    message: the primary will soon refuse writes at maxmemory (${{ value }})
    remedy: Raise maxmemory, or delete keys that you do not need.
  - id: memory
    if: redis.find_low_memory(cluster, item)
    before: []
    message: "memory is short: ${{ value.cause }}"
    remedy: ${{ value.remedy }}
  - id: clients
    if: redis.find_many_clients(cluster, item)
    before: []
    message: Redis will soon refuse connections at maxclients (${{ value }})
    remedy: Find the client that holds them with CLIENT LIST, or raise maxclients.
  - id: disk-space
    if: redis.find_full_disk(cluster, item)
    before: []
    message: the disk of the data folder has only ${{ value }}
    remedy: Delete files that you do not need, or enlarge the disk.

  # ---- each change of a role. The runbooks refuse a step that these obstacles would let fail.
  - id: command
    if: redis.problems(cluster, item).command
    before: [promotes, joins]
    message: ${{ value }}
  - id: role
    if: count(cluster.members) > 1 and redis.problems(cluster, item).role
    before: [promotes, joins]
    message: ${{ value }}
  - id: disk
    if: >-
      (count(cluster.members) > 1 or not redis.facts(cluster, item).is_cache) and
      redis.problems(cluster, item).disk
    before: [promotes, joins]
    message: ${{ value }}
  - id: unit
    if: redis.problems(cluster, item).unit
    before: [fences, joins]
    message: ${{ value }}

  # ---- a promotion
  - id: listens
    if: redis.find_closed_port(cluster, item)
    before: [promotes]
    message: ${{ value }}
  - id: users
    if: redis.find_other_users(cluster, item)
    before: [promotes]
    message: as the primary, it can refuse clients, because Redis does not replicate users
    remedy: >-
      Give these users the passwords and rights that they have on ${{ value.primary }}
      (requirepass belongs to the user default), on ${{ item }}: ${{ value.names }}${{
      value.offer or "" }}
  - id: settings
    if: redis.find_other_settings(cluster, item)
    before: [promotes]
    message: as the primary, it would have other settings than ${{ cluster.leader }}
    remedy: "Set on ${{ item }}: ${{ value }}"
  - id: replica-count
    if: redis.find_too_few_replicas(cluster, item)
    before: [promotes]
    message: after a failover, the new primary would refuse writes until the old one has rejoined
    remedy: Add a replica, or set min-replicas-to-write ${{ value.spare }}
  - id: persistence
    if: redis.find_stale_start(cluster, item)
    before: [promotes]
    message: >-
      after a crash or a power cut, systemd would restart a primary empty or with an old snapshot,
      and its replicas would copy it
    remedy: |
      ${{ value.advice }} add this line to ${{ value.file }}:
      appendonly yes
  - id: switchover
    if: count(cluster.members) > 1 and redis.readiness(cluster, item).failover
    before: [demotes]
    message: ${{ value }}

  # ---- a replica
  - id: logins
    if: redis.find_broken_links(cluster, item)
    before: [joins]
    message: ${{ value }}
    remedy: ${{ redis.advise_broken_links(cluster, item) }}
  - id: save
    if: count(cluster.members) > 1 and redis.readiness(cluster, item).save
    before: [joins]
    message: quorate could not keep the data of a member that rejoins. ${{ value }}
  - id: writable
    if: redis.is_writable_replica(cluster, item)
    before: [joins]
    message: as a replica, the member accepts writes, and loses them
    remedy: Set 'replica-read-only yes' there.
  - id: room
    if: redis.find_lack_of_room(cluster, item)
    before: [joins]
    message: >-
      the data folder has ${{ value.free }} MiB free, but a copy of the primary can need
      ${{ value.needed }} MiB
    remedy: Free space.

  # ---- a restart or a boot
  - id: keys
    if: redis.find_lost_keys(cluster, item)
    before: [promotes, stops]
    message: a restart would lose the keys, because ${{ value.cause }}
    remedy: ${{ value.remedy }}
  - id: restart
    if: redis.find_restart_changes(cluster, item)
    before: [promotes, joins]
    message: ${{ value }}
  - id: boot
    if: redis.find_boot_problem(cluster, item)
    before: [promotes, joins]
    message: ${{ value }}

  # ---- only for a cluster that has backups
  - id: backup
    if: redis.find_backup_problem(cluster, item)
    before: []
    message: ${{ value }}
    remedy: |
      Make a backup now, and each day from cron:
      ${{ suggest({ runbook = "redis/backup", cluster = cluster.name }) }}
  - id: keys-in-backup
    if: redis.find_keys_in_backup(cluster, item)
    before: []
    message: the primary has far fewer keys than the ${{ value.keys }} of ${{ value.file }}
    remedy: If Redis has lost them, run redis/restore with this file. Otherwise make a new backup.
