world:
  nodes:
    node1: { address: 192.0.2.1, groups: [app] }
    node2: { address: 192.0.2.2, groups: [app] }
    node3: { address: 192.0.2.4, groups: [app] }
    retired: { address: 192.0.2.3 }
  state: {}
set:
  app.members.node1.value: { root: /var/lib/docker, has_data: true, has_containers: true }
  app.members.node2.value: { root: /var/lib/docker, has_containers: false }
  app.members.node3.value: { root: /var/lib/docker, has_containers: false }
  app_restored:
    node1: &backups { ok: true, value: { series: test-app, list: [{ id: 1a2b3c4d, run: r2, time: today }, { id: 5e6f7a8b }],
      contents: { format: "1", run: r2, node: node1, kib: 2048, folders: "", notes: [] } } }
    node2: *backups
    node3: *backups
discard: [node1]
cases:
  - name: the test comes before the stop
    expect:
      exit: 0
      order: [restore.test.try, restore.switch.data.stage, restore.switch.data.stop, restore.switch.data.exchange, restore.switch.start]
  - name: a failed test of the backup only warns
    set:
      app_restored.node1.value.history: [{ id: 1a2b3c4d, test: { has_passed: false, time: today } }]
    expect: { exit: 0 }
  - name: an early failure stops nothing
    fail_each: [restore.test.claim, restore.test.fetch, restore.test.try, restore.test.tidy,
      restore.test.refetch, restore.prepare, restore.discard, restore.spare]
    expect: { exit: 1, never: [restore.switch.data.stop] }
  - name: a later failure brings the former application back
    fail_each: [restore.switch.data.stage, restore.switch.data.stop, restore.switch.data.exchange, restore.switch.start]
    expect: { exit: 1, order: [restore.switch.back.remove, restore.switch.back.revert, restore.switch.back.revive] }
  - name: the former containers never start on the restored data
    fail: { restore.switch.start: failed }
    fail_each: [restore.switch.back.remove, restore.switch.back.revert]
    expect: { exit: 1, never: [restore.switch.back.revive] }
  - name: the way back fails
    fail: { restore.switch.start: failed, restore.switch.back.revive: failed }
    expect: { exit: 1, never: [restore.finish] }
  - name: a failed cleanup leaves the restored application alone
    fail: { restore.finish: failed }
    expect: { exit: 1, never: [restore.switch.back.remove] }
  - name: a person decides after a failed test
    mock: { restore.test.try: { problem: web fails its restore_check. } }
    set: { app.members.node1.value.start_problem: web fails its restore_check. }
    expect: { exit: 11, order: [restore.doubt, restore.switch.data.stop] }
  - name: an empty machine replaces a lost one
    set: { app.members.node1: { role: down, unreachable: true } }
    attest: [node1]
    expect: { exit: 0, state: ['cluster.leader == "node2"'] }
  - name: a machine that has left the site needs an attestation
    set: &former { app_restored.node1.value.contents.node: old }
    expect: { exit: 5, never: [restore.test.claim] }
  - name: after this attestation, the restore goes on
    set: *former
    attest: [old]
    expect: { exit: 0, order: [former, restore.test.claim] }
  - name: a failure after this attestation changes nothing
    set: *former
    attest: [old]
    fail: { former: failed }
    expect: { exit: 1, never: [restore.test.claim] }
  - name: a machine that has left the members can still run it
    set: { app_restored.node1.value.contents.node: retired }
    expect: { verdict: refused, check: former-member }
  - name: the application never runs twice
    inputs: { node: node2 }
    expect: { verdict: refused, check: once }
  - name: the node is no member
    inputs: { node: retired }
    expect: { verdict: refused, check: member }
  - name: the repository is empty
    set: { app_restored.node1.value.list: [] }
    expect: { verdict: refused, check: backup }
  - name: missing containers need no restore
    set: { app.members.node1.role: down, app.members.node1.value.lacks_only_containers: true }
    expect: { verdict: refused, check: data-is-lost }
  - name: the backup is of a project with another name
    set: { app_restored.node1.value.contents.name: store }
    expect: { verdict: refused, check: same-name, message: "project: store" }
  - name: a person decides if the folder has moved
    set:
      app_restored.node1.value.contents.folder: /opt/shop
      app.members.node1.value.layout: { project: /srv/shop }
    expect: { exit: 0, order: [restore.doubt, restore.switch.data.stop] }
  - name: the same folder needs no decision
    set:
      app_restored.node1.value.contents.folder: /opt/shop
      app.members.node1.value.layout: { project: /opt/shop }
    expect: { exit: 0, never: [restore.doubt] }
  - name: all machines of a stack stop before any exchange
    set: &spread
      app.members.node1.value.swarm: { is_manager: true }
      app.members.node1.value.members: [node1, node2, node3]
      app.members.node2.role: following
      app.members.node3.role: following
      app_restored.node1.value.contents.parts:
        node1: { id: a1, has_data: true }
        node2: { id: b2, has_data: true }
    expect:
      exit: 0
      order: [restore.test.try, "restore.fetch[node2]", "restore.switch.data.stage_others[node2]",
        restore.switch.data.stop, restore.switch.data.join, "restore.switch.others[node2]",
        "restore.switch.idle[node3]", restore.switch.start]
  - name: a machine that cannot fetch its part stops nothing
    set: *spread
    fail: { restore.fetch: failed }
    expect: { exit: 1, never: [restore.switch.data.stop] }
  - name: if one machine fails, all go back
    set: *spread
    fail_each: [restore.switch.data.stage_others, restore.switch.data.join, restore.switch.others,
      restore.switch.idle]
    expect:
      exit: 1
      order: [restore.switch.back.revert, "restore.switch.back.revert_others[node2]",
        restore.switch.back.revive]
  - name: no former service starts while one machine has the restored data
    set: *spread
    fail: { restore.switch.start: failed, restore.switch.back.revert_others: failed }
    expect: { exit: 1, never: [restore.switch.back.revive] }
  - name: two parts without a machine are refused
    set:
      <<: *spread
      app_restored.node1.value.contents.parts:
        old1: { id: a1, has_data: true }
        old2: { id: b2, has_data: true }
    expect: { verdict: refused, check: machines, message: old1 and old2 }
