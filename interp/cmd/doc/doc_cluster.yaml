site: shop
nodes:
  db1: { ssh: db1.example.org, address: 10.0.0.11, groups: [cache] }
  db2: { ssh: db2.example.org, address: 10.0.0.12, groups: [cache] }
clusters:
  cache:
    kind: primary
    members: ${{ site.groups.cache }}
    on: ${{ item }}
    command: [redis-cli, -e, info, replication]
    leads: stdout:match("role:master")
    follows: stdout:match("master_link_status:up")
    down: stderr:match("Connection refused")
    position: tonumber(stdout:match("master_repl_offset:(%d+)"))
