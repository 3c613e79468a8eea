world:
  nodes: { db1: { address: 192.0.2.1 }, db2: { address: 192.0.2.2 } }
  state: {}
events: 0
set:
  cluster.members.db1: { role: leading, position: 90000000, history: "7:1" }
  cluster.members.db2: { role: following, position: 90000000, history: "7:1" }
  cluster.members.db1.value:
    { database: "7", env: &env { UNIT: postgresql@17-main, BIN: /bin, PGPORT: "5432" } }
  cluster.members.db2.value: { database: "7", has_login: true, env: *env }
inputs: { before: "2026-03-14 02:10:00+01" }
discard: [db1, db2]
# The backup has 1 MB, and is from 2026-03-14 00:00 UTC. The archive ends at 0/6000000.
mock:
  state.pg_restore_backups: &backups
    stdout: "now\t1773460000\nroom\t9999\ntool\tpgbackrest\npgbackrest\t[{\"status\": {\"code\": 0},
      \"db\": [{\"id\": 1, \"system-id\":7}], \"archive\": [{\"id\": \"17-1\", \"database\":
      {\"id\": 1}, \"max\": \"000000010000000000000005\"}], \"backup\": [{\"label\": \"first\",
      \"database\": {\"id\": 1}, \"archive\": {\"stop\": \"000000010000000000000002\"}, \"info\":
      {\"size\": 1048576}, \"timestamp\": {\"start\": 1773446400, \"stop\": 1773446460}}]}]\n"
  mark: { stdout: "801\n" }
  replay: { stdout: '{"outcome": "target", "position": 80000000}' }
  report:
    stdout: >-
      {"outcome": "target", "position": 80000000, "from_disk": 0, "check": "true", "seconds": 3,
      "folder": "/side", "data": "/side/data", "socket": "/tmp/side"}
  count: { stdout: "commits\t37\t1\t2026-03-14 01:10:02\t2026-03-14 01:31:07\n" }
  login: { stdout: "user=replicator\nmade-up-password\n" }
cases:
  - name: the cluster goes back to a time, and the primary stops last
    expect:
      order: [mark, fetch, replay, report, count, decide, finish, ready, "fence[db2]",
        "fence[db1]", exchange, promote, tidy, "rejoin[db2]", commits]
      never: [discard, in_place, doubt, queue]
      with:
        decide: 37 commits from 2026-03-14 01:10:00+00 on, the last at 2026-03-14 01:31:07+00
        count: 'OWN_XID: 801'
        show: The restore loses 37 commits
      state: cluster.leader == "db1" and count(cluster.following) == 1

  - name: without --discard, the run measures the loss, and stops before the first fence
    discard: []
    expect: { exit: 5, order: [report, count], never: [finish, fence] }

  - name: a failed archiver and unreadable WAL do not stop the restore
    fail: { mark: failed, count: failed }
    expect: { order: [promote], with: { decide: all commits from 2026-03-14 01:10:00+00 on } }

  - name: production stays untouched until the side copy works
    fail_each: [side.confine, fetch, replay, unlock, report, show, decide, finish, ready]
    expect: { exit: 1, never: [fence], state: count(cluster.following) == 1 }

  - name: a replay that misses the target leaves no copy
    mock:
      replay:
        stdout: >-
          {"outcome": "end", "position": 50331648, "archive": "lacks",
          "file": "000000010000000000000003", "later_file": "000000010000000000000005"}
    expect: { exit: 1, order: [missed, side.remove], never: [fence], message: has a gap }

  - name: a copy that cannot be deleted does not hide the first failure
    fail: { replay: failed, side.remove: failed }
    expect: { exit: 1, never: [fence], message: replay }

  - name: a person must accept a failed check
    mock:
      report:
        stdout: >-
          {"outcome": "target", "position": 80000000, "from_disk": 0, "check": "false",
          "seconds": 3, "folder": "/side", "data": "/side/data", "socket": "/tmp/side"}
    expect: { order: [doubt, decide], with: { doubt: restore_check is false } }

  - name: a failed fence or exchange starts no server
    fail_each: ["fence[db1].fence", exchange.exchange]
    expect: { exit: 1, never: [promote] }

  - name: after a failed start, the replicas keep their data
    fail_each: [promote, tidy]
    expect: { exit: 1, never: [rejoin] }

  - name: a restored primary that does not work fails the run
    set: { cluster.members.db1.value.archive_mode: "on" }
    fail_each: [works.commits, works.archives, works.replays]
    expect: { exit: 1, message: a check above has failed }

  - name: a replica without a login stays fenced, and does not prevent the restore
    set:
      cluster.members.db2.value.has_login: false
    expect: { exit: 11, check: all-members, order: [promote], never: ["rejoin[db2]"] }

  - name: a replica that cannot rejoin leaves the primary working
    fail: { "rejoin[db2].data.configure": failed }
    expect: { exit: 11, check: all-members, state: 'cluster.leader == "db1"' }

  - name: a member that quorate cannot reach needs an attestation, and must rejoin later
    set: { cluster.members.db2: { role: down, unreachable: true } }
    attest: [db2]
    events: 1
    expect:
      exit: 11
      never: ["fence[db2]"]
      fix: { runbook: postgresql/rejoin, inputs: { node: db2 } }

  - name: without a target, a working cluster gets the commits that have destroyed the most
    inputs: { before: null }
    mock:
      state.pg_restore_commits:
        stdout: "commits\t9\t0\t2026-03-14 00:30:00\t2026-03-14 01:31:07\n\
          change\t0/1000028\t2026-03-13 23:00:00\t90000\tshop\tbefore_the_backup\n\
          change\t0/4000028\t2026-03-14 01:10:02\t500\tshop\torders\n"
    expect:
      verdict: refused
      check: target
      fix: { runbook: postgresql/restore, inputs: { before: 0/4000028 } }

  - name: a time needs its zone
    inputs: { before: "2026-03-14 02:10:00" }
    expect: { verdict: refused, check: backup, message: neither a time with its zone }

  - name: Patroni would undo the restore
    set: { cluster.members.db2.value.managed_by: Patroni }
    expect: { verdict: refused, check: manager }

  - name: of two primaries, the operator chooses first
    set: { cluster.members.db2.role: leading }
    expect: { verdict: refused, check: one-primary }

  - name: a replica does not get the backup while the primary runs
    inputs: { before: 0/4000028, node: db2 }
    expect: { verdict: refused, check: primary }

  - name: the backup needs a machine
    set:
      cluster.members.db1: &lost { role: down, unreachable: true }
      cluster.members.db2: *lost
    expect: { verdict: refused, check: member }

  - name: a working server is never restored in place
    mock: &no_room
      state.pg_restore_room: &too_little
        stdout: "need\t1024\t1\t/data\nroom\t10\t1\t/data\ntables\t2000\t1\t/data/base\n"
      state.pg_restore_backups: &tight
        stdout: "now\t1773460000\nroom\t10\ntool\tplain\n\
          backup\tfirst\t7\t1\t0/2000028\t0/2000100\t1773446400\t1773446460\t1048576\n"
    expect: { verdict: refused, check: room, message: set restore_folder }

  - name: without room beside production, the operator can take tables from another machine
    set: &spare { cluster.with.restore_on: db2 }
    discard: []
    mock: *no_room
    expect:
      order: [side.source, fetch, report, elsewhere]
      never: [discard, decide, finish, fence, exchange, promote, works]
      with: { mark: 'UNIT: postgresql@17-main', fetch: db2, report: db2 }

  - name: a copy on another machine stops at its first failure
    set: *spare
    discard: []
    mock: *no_room
    fail_each: [side.source, elsewhere]
    expect: { exit: 1, never: [fence] }

  - name: a copy on another machine never replaces production
    set: *spare
    mock: *no_room
    expect: { verdict: refused, check: room }

  - name: without usable data, the copy replays the archive and then the WAL on the disk
    inputs: &to_the_end { before: null }
    set: &dead
      cluster.members.db1: { role: down, position: 70000000, at_least: true, history: "7:1" }
      cluster.members.db1.value: { database: "7", env: *env }
      cluster.members.db2: { role: down, value: { has_login: true, env: *env } }
    mock: &at_the_end
      replay: { stdout: '{"outcome": "end", "position": 80000000, "archive": "lacks"}' }
      report:
        stdout: >-
          {"outcome": "end", "position": 80000000, "from_disk": 2, "check": "true", "seconds": 3,
          "folder": "/side", "data": "/side/data", "socket": "/tmp/side", "archive": "lacks"}
    expect:
      order: [discard, fetch, "fence[db1]", queue, exchange, promote, "rejoin[db2]"]
      never: [mark, count, doubt, in_place]
      state: count(cluster.following) == 1

  - name: WAL that cannot stay for the archive does not stop the restore
    inputs: *to_the_end
    set: *dead
    mock: *at_the_end
    fail: { queue: failed }
    expect: { order: [queue, promote] }

  - name: a person must accept a gap
    inputs: *to_the_end
    set: *dead
    mock:
      <<: *at_the_end
      report:
        stdout: >-
          {"outcome": "end", "position": 50331648, "from_disk": 0, "check": "true", "seconds": 3,
          "folder": "/side", "data": "/side/data", "socket": "/tmp/side", "archive": "lacks",
          "file": "000000010000000000000003", "later_file": "000000010000000000000005"}
    expect: { order: [doubt, "fence[db1]"], with: { doubt: The archive has a gap } }

  - name: a dead server without room loses its tables first
    inputs: *to_the_end
    set: *dead
    mock: { <<: [*at_the_end, *no_room] }
    expect: { order: [discard, in_place.fence, delete, fetch, exchange, promote] }

  - name: the tables stay if the disk has grown since the plan
    inputs: *to_the_end
    set: *dead
    mock:
      <<: *at_the_end
      state.pg_restore_backups: *tight
      state.pg_restore_room:
        - *too_little
        - { after: in_place.fence, stdout: "need\t1024\t1\t/data\nroom\t9999\t1\t/data\n" }
    expect: { order: [in_place.fence, fetch, promote], never: [delete] }

  - name: a restore in place stops at its first failure
    inputs: *to_the_end
    set: *dead
    mock: *no_room
    fail_each: [discard, in_place.confine, in_place.fence, delete]
    expect: { exit: 1, never: [fetch] }

  - name: after a restore in place, a single server needs no second fence
    world: { nodes: { db1: {} }, state: {} }
    inputs: *to_the_end
    set: { cluster.members.db1: { role: down, value: { env: *env } } }
    discard: [db1]
    mock: { <<: [*at_the_end, *no_room] }
    expect: { order: [in_place.fence, exchange, promote], never: ["fence[db1]"] }

  - name: the backup goes to the member that has lost its control file, but not its WAL
    inputs: *to_the_end
    set:
      cluster.members.db1: { role: down }
      cluster.members.db2: { role: down }
      cluster.members.db1.value: { has_login: true, env: *env }
      cluster.members.db2.value: { wal_error: pg_controldata cannot read it, env: *env }
    mock: *at_the_end
    expect: { state: cluster.leader == "db2" }

  - name: if no member shows production's timeline, the operator chooses it
    inputs: *to_the_end
    set:
      cluster.members.db1: { role: down }
      cluster.members.db2: { role: down }
      cluster.members.db1.value: { env: *env }
    mock:
      state.pg_restore_backups:
        stdout: "now\t1773460000\nroom\t9999\ntool\tplain\nfork\t00000002.history\t1\t0/3000000\n\
          backup\tfirst\t7\t1\t0/2000028\t0/2000100\t1773446400\t1773446460\t1048576\n"
    expect:
      verdict: refused
      check: backup
      fix: { runbook: postgresql/restore, inputs: { timeline: 2 } }

  - name: a replica that is newer than the archive comes first
    inputs: *to_the_end
    set:
      <<: *dead
      cluster.members.db2: { role: alone, position: 100663400, history: "7:1" }
    discard: []
    expect: { verdict: refused, check: newer-replica, fix: { runbook: postgresql/failover } }

  - name: a replica that is older than the archive does not
    inputs: *to_the_end
    set:
      <<: *dead
      cluster.members.db2:
        { role: alone, position: 60000000, history: "7:1", value: { has_login: true, env: *env } }
    mock: *at_the_end
    expect: { order: ["fence[db2]", "fence[db1]", promote] }

  - name: a server that only lacks room needs no restore
    inputs: *to_the_end
    set:
      <<: *dead
      cluster.members.db1.value: { is_disk_full: true, wal: { last: 80000000 }, env: *env }
    discard: []
    expect: { verdict: refused, check: full-disk }

  - name: a new machine tests the settings of the backup, and takes them before its start
    world: &single { nodes: { db1: {} }, state: {} }
    inputs: *to_the_end
    set: &new
      cluster.members.db1: { role: leading, position: 900, history: "9:1" }
      cluster.members.db1.value: { database: "9", is_empty: true, env: *env }
    discard: [db1]
    mock:
      <<: *at_the_end
      check.settings: { stdout: '{"taken": ["pg_hba.conf"], "differing": ["port"]}' }
    expect: { order: [discard, check.settings, fence, exchange.settings, promote], never: [mark] }

  - name: settings that do not work start no server
    world: *single
    inputs: *to_the_end
    set: *new
    discard: [db1]
    mock: *at_the_end
    fail_each: [check.settings, exchange.settings]
    expect: { exit: 1, never: [promote] }

  - name: an empty server still needs --discard
    world: *single
    inputs: *to_the_end
    set: *new
    discard: []
    expect: { exit: 5, never: [fetch] }

  - name: a new server that has tables gets the backup only by its name
    world: *single
    inputs: *to_the_end
    set: { <<: *new, cluster.members.db1.value: { database: "9", env: *env } }
    discard: [db1]
    expect: { verdict: refused, fix: { runbook: postgresql/restore, inputs: { backup: first } } }

  - name: a server that has lost its last database is not new
    inputs: *to_the_end
    set: { cluster.members.db1.value.is_empty: true }
    expect: { verdict: refused, check: target }

  - name: a person must accept an unusable database, or a time on an abandoned timeline
    mock:
      report:
        stdout: >-
          {"outcome": "target", "position": 80000000, "from_disk": 0, "check": "true", "seconds": 3,
          "folder": "/side", "data": "/side/data", "socket": "/tmp/side",
          "unusable": ["shop is invalid"], "abandoned_timeline": 2}
    expect: { order: [doubt, decide], with: { doubt: --input timeline=2 } }

  - name: the loss names a database that only production has
    mock:
      state.pg_restore_objects: { stdout: '{"databases": ["new", "shop"]}' }
      report:
        stdout: >-
          {"outcome": "target", "position": 80000000, "from_disk": 0, "check": "true", "seconds": 3,
          "folder": "/side", "data": "/side/data", "socket": "/tmp/side", "databases": ["shop"]}
    expect: { with: { decide: "the database new, and 37 commits" } }

  - name: a disabled subscription and a missing archive are remaining work
    mock:
      report:
        stdout: >-
          {"outcome": "target", "position": 80000000, "from_disk": 0, "check": "true", "seconds": 3,
          "folder": "/side", "data": "/side/data", "socket": "/tmp/side",
          "subscriptions": ["feed"], "has_archive": true}
    expect: { exit: 11, message: archive_mode = on, with: { finish: "DISABLES_SUBSCRIPTIONS: true" } }

  - name: dumps need no target, and replace production only after the side copy has shown the loss
    inputs: { before: "" }
    mock: &dumps
      state.pg_restore_backups:
        stdout: "now\t1700003600\ntool\tdumps\ndump_folder\t/d\nroom\t900000\n\
          dump\tshop.sql\t1700000000\t+0000\t5000\tplain\t\t\t\n"
      report:
        stdout: >-
          {"position": 80000000, "check": "true", "seconds": 3, "folder": "/side",
          "data": "/side/data", "socket": "/tmp/side", "databases": ["shop"],
          "rows": ["1 8 shop"]}
      state.pg_restore_objects: { stdout: '{"databases": ["shop"], "rows": ["1 9 shop"]}' }
    expect:
      order: [side.load, report, decide, finish, "fence[db1]", exchange, promote, "rejoin[db2]"]
      never: [discard, mark, fetch, replay, unlock, count, doubt, queue]
      with: { decide: all commits since the dump of 2023-11-14 22:13:20+00 }

  - name: a dump that does not load leaves production untouched
    inputs: { before: "" }
    mock: *dumps
    fail: { side.load: failed }
    expect: { exit: 1, order: [side.remove], never: [fence] }
