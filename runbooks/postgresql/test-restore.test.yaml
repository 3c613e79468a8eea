world:
  nodes: { db1: {}, db2: {} }
  state: {}
set:
  cluster.members.db1.value:
    database: "7"
    env: { UNIT: postgresql@17-main, BIN: /usr/lib/postgresql/17/bin, PGDATA: /data }
mock:
  state.pg_tested_backups:
    stdout: "now\t1700003600\ntool\tplain\nroom\t900000\n\
      backup\tmonday\t7\t1\t0/2000028\t0/2000100\t1700000000\t1700000060\t50000000\n"
  side.replay: { stdout: '{"outcome": "target", "position": 83886080}' }
  report:
    stdout: >-
      {"outcome": "target", "position": 83886080, "seconds": 40, "check": "true", "folder": "/f",
      "socket": "/s"}
cases:
  - name: the copy is checked and deleted, and the result has its time
    expect:
      order: [mark, side.fetch, side.replay, report, passed, remove]
      never: [side.source, side.remove]
      with: { passed: This took 40 s }

  - name: another machine gets the member's tool
    set: { cluster.with.restore_on: db2 }
    inputs: { node: db1 }
    mock: { side.source: { stdout: dG9vbCBwbGFpbgo= } }
    expect: { order: [side.source, side.fetch, passed], with: { side.fetch: db2 } }

  - name: a gap fails the test, and the copy is deleted
    mock:
      side.replay:
        stdout: >-
          {"outcome": "end", "position": 67108864, "last_commit": "2023-11-14 22:30:00.5+00",
          "file": "000000010000000000000004", "archive": "lacks",
          "later_file": "000000010000000000000005"}
    expect:
      exit: 1
      message: A restore can reach the commit of 2023-11-14 22:30:00+00
      order: [side.remove]
      never: [report]

  - name: a false check fails the test, and the copy is deleted
    set: { cluster.with.restore_check: select false }
    mock:
      report:
        stdout: '{"position": 1, "seconds": 4, "check": "false", "folder": "/f", "socket": "/s"}'
    expect: { exit: 1, message: restore_check is false, order: [remove], never: [passed] }

  - name: no failed step lets the test pass
    set: { cluster.with.restore_on: db2 }
    inputs: { node: db1 }
    fail_each: [mark, side.source, side.confine, side.fetch, side.replay, report]
    expect: { exit: 1, never: [passed] }

  - name: a failed deletion does not hide the first failure
    fail: { side.fetch: failed, side.remove: failed }
    expect: { exit: 1, never: [report] }

  - name: a copy that stays is a failure
    fail_each: [passed, remove]
    expect: { exit: 1 }

  - name: pgBackRest's backup and archive are read, also without the size of a WAL file
    set: { cluster.members.db1.value.database: "7300000000000000001" }
    mock:
      state.pg_tested_backups:
        stdout: "now\t5\ntool\tpgbackrest\npgbackrest\t[{\"status\":{\"code\":0},\
          \"db\":[{\"id\":1,\"system-id\":7300000000000000001}],\
          \"archive\":[{\"database\":{\"id\":1},\"id\":\"17-1\",\
          \"max\":\"000000010000000100000003\"}],\
          \"backup\":[{\"label\":\"F\",\"database\":{\"id\":1},\"info\":{\"size\":9},\
          \"archive\":{\"stop\":\"000000010000000000000002\"},\"lsn\":{\"stop\":\"0/2000F8\"},\
          \"timestamp\":{\"start\":1,\"stop\":2}}]}]\n"
    expect:
      with: { passed: "The backup F (9 bytes, 4 s old)", side.fetch: "4299161600" }

  - name: an error of the repository does not prove that backups are missing
    mock:
      state.pg_tested_backups:
        stdout: "tool\tpgbackrest\npgbackrest\t[{\"status\":{\"code\":99,\"message\":\"other\"},\
          \"repo\":[{\"status\":{\"code\":99,\"message\":\"access is denied\"}}]}]\n"
    expect: { verdict: refused, check: backup, message: access is denied }

  - name: another tool is not checked
    mock: { state.pg_tested_backups: { stdout: "now\t1\narchives\tyes\n" } }
    expect: { verdict: refused, check: backup, message: cannot use other backup tools }

  - name: the restore point needs a primary
    set: { cluster.members.db1.role: down }
    expect: { verdict: refused, check: primary }

  - name: dumps are loaded and compared, and production gets no restore point
    set: &dumps { cluster.with.dumps: /d }
    mock: &loads
      state.pg_tested_backups:
        stdout: "now\t1700003600\ntool\tdumps\ndump_folder\t/d\nroom\t900000\n\
          dump\tshop.sql\t1700000000\t+0000\t5000\tplain\t\t\t\n"
      production: { stdout: '{"databases": ["shop"], "rows": ["1 900 shop"]}' }
      report:
        stdout: >-
          {"seconds": 4, "check": "true", "folder": "/f", "socket": "/s", "databases": ["shop"],
          "rows": ["1 800 shop"]}
    expect:
      order: [production, side.load, report, age, passed, remove]
      never: [mark, side.fetch, side.replay]
      with: { passed: shop (800 rows) }

  - name: a dump with too few rows fails the test
    set: *dumps
    mock:
      <<: *loads
      production: { stdout: '{"databases": ["shop"], "rows": ["1 9000 shop"]}' }
    expect: { exit: 1, message: production has about 9000, order: [remove], never: [passed] }

  - name: no failed step lets a test of dumps pass
    set: *dumps
    mock: *loads
    fail_each: [production, side.load, age]
    expect: { exit: 1, never: [passed] }
