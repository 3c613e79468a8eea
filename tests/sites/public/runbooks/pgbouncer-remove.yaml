title: Remove a PgBouncer without breaking its clients
source:
  document: GitLab runbooks, docs/pgbouncer/pgbouncer-remove-instance.md
  section: Removing a read/write PgBouncer node
  url: https://github.com/mattrussi/gitlab-com-runbooks/tree/153afeb9aba3/docs/pgbouncer
inputs:
  node: { type: node, required: true, description: The PgBouncer to remove }
  database: { type: string, default: shop }
  patience: { type: duration, default: 30m, description: The time before clients are reloaded }
state:
  size:
    for_each: ${{ site.groups.servers }}
    on: ${{ item }}
    become: pgbouncer
    command: [psql, --csv, -p, "6432", -c, SHOW DATABASES, pgbouncer]
    parse: tonumber(to_map(csv.decode(stdout), "name", "pool_size")[inputs.database])
  clients:                                 # the addresses of the connected machines
    on: ${{ inputs.node }}
    become: pgbouncer
    command: [psql, --csv, -p, "6432", -c, SHOW CLIENTS, pgbouncer]
    parse: >-
      unique(map(filter(csv.decode(stdout), function(c) return c.database == inputs.database end),
        "addr"))
preconditions:
  - id: others
    check: contains(site.groups.servers, inputs.node) and count(site.groups.servers) > 1
    message: ${{ inputs.node }} must be one of several PgBouncers.
  - id: known-clients
    check: >-
      all(state.clients.value, function(address)
        return contains(map(site.nodes, "address"), address) end)
    message: Some clients are not in the site, so quorate could not reload them.
steps:
  - id: prepare
    manual: Prepare the changes in Chef and Terraform
    outputs:                               # the database keeps its number of connections
      size: ${{ sum(state.size, "value") // (count(state.size) - 1) }}
  - { id: balancer, manual: "Remove ${{ inputs.node }} from the load balancer" }
  - id: drain
    first_of:
      - id: alone
        wait_for: count(state.clients.value) == 0
        timeout: ${{ inputs.patience }}
      - id: push
        steps:
          - id: reload
            for_each: ${{ state.clients.value }}
            parallel: 3
            on: ${{ to_map(site.nodes, "address", "name")[item] }}
            become: true
            command: [systemctl, reload, app]
          - { id: gone, wait_for: count(state.clients.value) == 0 }
  - id: resize
    manual: Apply pool_size = ${{ steps.prepare.outputs.size }} with Chef
    verify: >-
      all(state.size, function(s, name)
        return name == inputs.node or s.value == steps.prepare.outputs.size end)
  - { id: delete, manual: "Delete ${{ inputs.node }} with Terraform" }
