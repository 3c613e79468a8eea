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
  - name: a stopped application gets no backup
    set: { app.members.node1.role: down }
    expect: { verdict: refused, check: runs, message: no running container }
  - name: a mount that the backup would lack refuses it
    set: { app.members.node1.value.refusal: web writes to media }
    expect: { verdict: refused, check: complete }
  - name: the repository does not open
    mock: { cluster.state.backups: { stdout: "error\twrong password\n" } }
    expect: { verdict: refused, check: repository, message: wrong password }
  - name: a new volume does not become the newest backup
    set: { app.members.node1.value.replaced: [shop_db] }
    expect: { verdict: refused, check: same-data, message: shop_db }
  - name: a volume without its container does not leave the backup in silence
    set: { app.members.node1.value.unused: [shop_db] }
    expect: { verdict: refused, check: same-data, message: shop_db }
  - name: the operator accepts a new volume
    set: { app.members.node1.value.replaced: [shop_db] }
    inputs: { accept_new: true }
    expect: { exit: 0 }
