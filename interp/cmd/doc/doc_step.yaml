runbook: example/steps
title: The usual forms of a step
inputs:
  hosts: { type: list, items: node, default: [web1, web2], description: The web hosts }
state:
  lag: { on: db1, command: [shopctl, lag], parse: tonumber(stdout) }
steps:
  # A program on each host, with up to three attempts. Without `on`, it runs on this machine.
  - id: flush
    for_each: ${{ inputs.hosts }}
    on: ${{ item }}
    command: [shopctl, flush, pages]
    retry: { attempts: 3, delay: 10s }

  # A script: first on one host, then on two at a time. Values reach a script through `env`.
  - id: purge
    for_each: ${{ inputs.hosts }}
    batches: [1, 2]
    on: ${{ item }}
    env: { CACHE: "/var/cache/shop/${{ item }}" }
    shell: find "$CACHE" -name '*.tmp' -delete
    programs: [find]

  # A group with a cleanup, which also runs after a failure or Ctrl-C.
  - id: database
    on: db1
    setup: [{ id: pause, command: [shopctl, pause], repeatable: true }]
    steps: [{ id: migrate, command: [shopctl, migrate] }]
    always: [{ id: continue, command: [shopctl, continue], repeatable: true }]

  # A step that waits until a condition is true.
  - id: replicated
    wait_for: state.lag.ok and state.lag.value < 10
    timeout: 2m

  # An action of the library. `uses: runbook:NAME` runs another runbook.
  - { id: reboot, on: web1, become: true, uses: host.reboot }

  # Alternatives. The second step runs only if the first step fails.
  - id: tell
    first_of:
      - { id: announce, on: db1, command: [shopctl, announce] }
      - { id: call, manual: Call the support team }
