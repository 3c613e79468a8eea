# The answer of node1 is that of scripts/state.sh for a stack on Docker Engine 28.5.2.
world:
  nodes:
    node1: { address: 192.0.2.1, groups: [app] }
    node2: { address: 192.0.2.2, groups: [app] }
  state: {}
mock:
  state.app[node1]:
    stdout: "{\"rows\": \"\
      Y29udGFpbmVyCXsiSWQiOiAiOTE1MjczMzBkZmZjOTEwNDJjYjQ5NjRmYTE2ZDY5YjllZTg3MDk4NzY0OWNhMTRk\
      OTU3YzZlZmY5OWJjYTQzOSIsICJOYW1lIjogIi9zaG9wX3dlYi4xLm95cG8wYnNhZ2QwdWtnaHFtZ213dzQ3bjki\
      LCAiTW91bnRzIjogW3siVHlwZSI6InZvbHVtZSIsIk5hbWUiOiJzaG9wX2RhdGEiLCJTb3VyY2UiOiIvdmFyL2xp\
      Yi9kb2NrZXIvdm9sdW1lcy9zaG9wX2RhdGEvX2RhdGEiLCJEZXN0aW5hdGlvbiI6Ii9kYXRhIiwiRHJpdmVyIjoi\
      bG9jYWwiLCJNb2RlIjoieiIsIlJXIjp0cnVlLCJQcm9wYWdhdGlvbiI6IiJ9XSwgIlN0YXRlIjogeyJTdGF0dXMi\
      OiAicnVubmluZyIsICJFeGl0Q29kZSI6IDAsICJPT01LaWxsZWQiOiBmYWxzZX0sICJIb3N0Q29uZmlnIjogeyJS\
      ZXN0YXJ0UG9saWN5IjogeyJOYW1lIjoibm8iLCJNYXhpbXVtUmV0cnlDb3VudCI6MH0sICJOZXR3b3JrTW9kZSI6\
      ICJicmlkZ2UifSwgIkNvbmZpZyI6IHsiTGFiZWxzIjogeyAiY29tLmRvY2tlci5zdGFjay5uYW1lc3BhY2UiOiAi\
      c2hvcCIsICJjb20uZG9ja2VyLnN3YXJtLm5vZGUuaWQiOiAibnp1Znp1N2hpaDlxczNrcXFzd2s4cjZ0YiIsICJj\
      b20uZG9ja2VyLnN3YXJtLnNlcnZpY2UuaWQiOiAieGh6ODE0OTRnYTR2YXp2MWc2c29hN3Q2diIsICJjb20uZG9j\
      a2VyLnN3YXJtLnNlcnZpY2UubmFtZSI6ICJzaG9wX3dlYiIsICJjb20uZG9ja2VyLnN3YXJtLnRhc2siOiAiIiwg\
      ImNvbS5kb2NrZXIuc3dhcm0udGFzay5pZCI6ICJveXBvMGJzYWdkMHVrZ2hxbWdtd3c0N245IiwgImNvbS5kb2Nr\
      ZXIuc3dhcm0udGFzay5uYW1lIjogInNob3Bfd2ViLjEub3lwbzBic2FnZDB1a2docW1nbXd3NDduOSIsICIiOiAi\
      In19fQp1c2VzCXNob3BfZGF0YQpzZXJ2aWNlCXNob3Bfd2ViCXsiUmVwbGljYXRlZCI6eyJSZXBsaWNhcyI6MX19\
      CWFueQptb3VudAlzaG9wX3dlYgl2b2x1bWUJc2hvcF9kYXRhCS9kYXRhCWZhbHNlCnVzZXMJc2hvcF9kYXRhCnRh\
      c2sJbnp1Znp1N2hpaDlxczNrcXFzd2s4cjZ0YgkKb3duCXNob3BfZGF0YQpvd24Jc2hvcF9sZWRnZXIKb3duCXNo\
      b3BfbWFyaWFkYgpvd24Jc2hvcF9wb3N0Z3Jlcwp2b2x1bWUJc2hvcF9kYXRhCWxvY2FsCS92YXIvbGliL2RvY2tl\
      ci92b2x1bWVzL3Nob3BfZGF0YS9fZGF0YQkJCm5lZWRzCS92YXIvbGliL2RvY2tlci92b2x1bWVzL3Nob3BfZGF0\
      YS9fZGF0YQp2b2x1bWUJc2hvcF9sZWRnZXIJbG9jYWwJL3Zhci9saWIvZG9ja2VyL3ZvbHVtZXMvc2hvcF9sZWRn\
      ZXIvX2RhdGEJCQpuZWVkcwkvdmFyL2xpYi9kb2NrZXIvdm9sdW1lcy9zaG9wX2xlZGdlci9fZGF0YQp2b2x1bWUJ\
      c2hvcF9tYXJpYWRiCWxvY2FsCS92YXIvbGliL2RvY2tlci92b2x1bWVzL3Nob3BfbWFyaWFkYi9fZGF0YQkJCm5l\
      ZWRzCS92YXIvbGliL2RvY2tlci92b2x1bWVzL3Nob3BfbWFyaWFkYi9fZGF0YQp2b2x1bWUJc2hvcF9wb3N0Z3Jl\
      cwlsb2NhbAkvdmFyL2xpYi9kb2NrZXIvdm9sdW1lcy9zaG9wX3Bvc3RncmVzL19kYXRhCQkKbmVlZHMJL3Zhci9s\
      aWIvZG9ja2VyL3ZvbHVtZXMvc2hvcF9wb3N0Z3Jlcy9fZGF0YQoKcGF0aAkvdmFyL2xpYi9kb2NrZXIJL3Zhci9s\
      aWIvZG9ja2VyCWRpcmVjdG9yeQkvCTEzNDQ4MTcuMTc5OTA5Mjc3NwpwYXRoCS92YXIvbGliL2RvY2tlci92b2x1\
      bWVzL3Nob3BfZGF0YS9fZGF0YQkvdmFyL2xpYi9kb2NrZXIvdm9sdW1lcy9zaG9wX2RhdGEvX2RhdGEJZGlyZWN0\
      b3J5CS8JMTM1MTcxOS4xNzk5MDkyODA4CnBhdGgJL3Zhci9saWIvZG9ja2VyL3ZvbHVtZXMvc2hvcF9sZWRnZXIv\
      X2RhdGEJL3Zhci9saWIvZG9ja2VyL3ZvbHVtZXMvc2hvcF9sZWRnZXIvX2RhdGEJZGlyZWN0b3J5CS8JMTM1MjUx\
      Ny4xNzk5MDkyNzg0CnBhdGgJL3Zhci9saWIvZG9ja2VyL3ZvbHVtZXMvc2hvcF9tYXJpYWRiL19kYXRhCS92YXIv\
      bGliL2RvY2tlci92b2x1bWVzL3Nob3BfbWFyaWFkYi9fZGF0YQlkaXJlY3RvcnkJLwkxMzUxNzc4LjE3OTkwOTI4\
      MDgKcGF0aAkvdmFyL2xpYi9kb2NrZXIvdm9sdW1lcy9zaG9wX3Bvc3RncmVzL19kYXRhCS92YXIvbGliL2RvY2tl\
      ci92b2x1bWVzL3Nob3BfcG9zdGdyZXMvX2RhdGEJZGlyZWN0b3J5CS8JMTM1MTc0OS4xNzk5MDkyODA4CmVuZ2lu\
      ZQkvdmFyL2xpYi9kb2NrZXIJdHJ1ZQluenVmenU3aGloOXFzM2txcXN3azhyNnRiCg==\
      \"}"
  state.app[node2]: { stdout: "{\"rows\": \"ZW5naW5lCS92YXIvbGliL2RvY2tlcglmYWxzZQkK\"}" }
  state.app_room: { stdout: "size\t2048\t/srv/uploads\nspare\t9000\t\n" }
cases:
  - name: the record comes before the copy
    expect: { exit: 0, order: [backup.claim, backup.record, backup.copy, backup.tidy] }
  - name: each failure ends the pause
    fail_each: [backup.claim, backup.record, backup.copy, backup.lacks, backup.tidy]
    expect: { exit: 1, order: [backup.tidy] }
  - name: a machine without containers and data gets no backup
    set: { app.members.node1.role: down, app.members.node1.value.has_files: false }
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
  - name: a backup from the future stops no backup
    mock:
      cluster.state.backups:
        stdout: "now\t1\nsnapshots\t[{\"short_id\": \"a\",\
          \"time\": \"\", \"tags\": [\"at=9999\"]}]\n"
    inputs: { accept_new: true }
    expect: { order: [backup.copy] }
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
  - name: all machines of a stack copy before the pause, and the head comes last
    set: &spread
      app.members.node1.value.parts: [node1, node2]
      app.members.node2.role: following
    expect:
      exit: 0
      order: ["backup.parts.copy[node2]", backup.parts.pause, "backup.parts.store[node2]",
        backup.head]
      never: [backup.copy]
  - name: without each part, there is no head
    set: *spread
    fail_each: [backup.claim_others, backup.parts.copy, backup.parts.pause, backup.parts.store]
    expect: { exit: 1, order: [backup.tidy, "backup.tidy_others[node2]"], never: [backup.head] }
  - name: a late failure of a stack's backup is no success
    set: *spread
    fail_each: [backup.head, backup.tidy_others]
    expect: { exit: 1 }
  - name: the doubt of a worker names this worker
    set: { <<: *spread, app.members.node2.value.doubt: db writes to media }
    expect: { exit: 11, order: [backup.head], message: "On node2: db writes" }
