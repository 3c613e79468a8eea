set:
  app.members.node1.value: { root: /var/lib/docker, runs: true, paths: "", layout: {} }
mock:
  state.app_room: { stdout: "size\t2048\t/srv/uploads\nspare\t9000\t\n" }
cases:
  - name: the record comes before the copy
    expect: { exit: 0, order: [backup.claim, backup.record, backup.copy, backup.tidy] }
  - name: each failure ends the pause
    fail_each: [backup.claim, backup.record, backup.copy, backup.tidy]
    expect: { exit: 1, order: [backup.tidy] }
  - name: a machine without containers and data gets no backup
    set: { app.members.node1.role: down }
    expect: { verdict: refused, check: runs, message: no running container }
  - name: a stopped application gets a backup
    set: { app.members.node1.role: down, app.members.node1.value.has_files: true }
    expect: { exit: 0, order: [backup.copy] }
  - name: an unfinished restore refuses it
    set: { app.members.node1.value.refusal: A restore has not finished }
    expect: { verdict: refused, check: complete }
  - name: a mount that the backup lacks makes it doubtful
    set: { app.members.node1.value.doubt: web writes to media }
    expect: { exit: 11, order: [backup.copy], message: web writes to media }
  - name: a service that fails after the pause is named
    set: { app.members.node1.value.working: [web] }
    happen:
      backup.copy:
        app.members.node1.value.failing: [web]
        app.members.node1.value.evidence: [web is unhealthy]
    expect: { exit: 11, message: web is unhealthy }
  - name: the repository does not open
    mock: { cluster.state.backups: { stdout: "error\twrong password\n" } }
    expect: { verdict: refused, check: repository, message: wrong password }
  - name: a new volume does not become the newest backup
    set: { app.members.node1.value.replaced: [shop_db] }
    expect: { exit: 11, order: [backup.copy], message: shop_db }
  - name: a volume without its container does not leave the backup in silence
    set: { app.members.node1.value.unused: [shop_db] }
    expect: { exit: 11, order: [backup.copy], message: shop_db }
  - name: the operator accepts a new volume
    set: { app.members.node1.value.replaced: [shop_db] }
    inputs: { accept_new: true }
    expect: { exit: 0 }
