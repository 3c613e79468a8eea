# web1 ran the application, and does not answer. The new machine web2 has only Docker and restic.
world: lost-machine
nodes:
  web1: { address: 10.0.0.41 }
  web2: { address: 10.0.0.42 }
state:
  app:
    kind: primary
    members:
      web1: { role: down, unreachable: true }
      web2:
        role: down
        position: 0
        history: app
        value:
          root: /var/lib/docker
          runs: false
          has_containers: false
          evidence: [no project or stack app]
  app_restored:
    web2:
      ok: true
      value:
        list: [{ id: 1a2b3c4d, run: nightly, time: "2025-12-31 02:00 UTC" }]
        contents: { format: "1", run: nightly, node: web1, kib: 734000, folders: "", notes: [] }
