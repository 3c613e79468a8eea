title: Prove that a PostgreSQL backup can restore the present data
description: |
  Creates a restore point, restores the newest backup into a side copy, and replays the archive up
  to this point. Then it logs in to each database, runs restore_check, and deletes the copy.
  Production keeps working, and gets only the restore point and a new WAL file. The run has its own
  lock, so a test from cron does not block a repair. With `dumps`, it loads the newest dumps
  instead, and compares their age and their number of rows.
routine: true
lock: postgresql-test-restore
inputs:
  node:
    type: node
    default: ${{ postgresql.member_for_test(cluster, cluster.with) }}
    description: The member whose backup tool is used. It gets the copy, unless restore_on is set
  backup: { type: string, required: false, description: An older backup or dump }
state:
  pg_tested_backups:
    on: ${{ postgresql.backups_host(cluster.with, inputs.node, cluster) }}
    become: ${{ cluster.with.dumps and "root" or "postgres" }}
    cwd: /
    env: >-
      ${{ postgresql.extend(postgresql.backups_env(cluster, cluster.with, inputs.node),
        { WANTED_BACKUP = inputs.backup }) }}
    script: scripts/side/list.sh
    parse: postgresql.parse_backups(stdout)
    timeout: 5m
vars:
  primary: ${{ cluster.leader }}
  side: >-
    ${{ postgresql.plan_side(cluster, cluster.with, site, state.pg_tested_backups,
      { member = inputs.node, purpose = "test", backup = inputs.backup }) }}
preconditions:
  - id: primary
    check: cluster.leader ~= nil
    message: The test needs exactly one primary. Run diagnose.
  - id: backup
    check: vars.side.refusal == nil
    message: ${{ vars.side.refusal }}
setup:
  - id: mark
    title: Create a restore point on ${{ vars.primary }}, and wait until the archive has it
    if: not vars.side.dumps
    on: ${{ vars.primary }}
    become: postgres
    cwd: /
    env: ${{ postgresql.env(cluster, vars.primary, { POINT = "quorate-" .. run.id }) }}
    script: scripts/side/mark.sh
    repeatable: true
    effect: {}

  - id: production
    title: Estimate the rows of each database on ${{ vars.primary }}
    if: vars.side.dumps ~= nil
    on: ${{ vars.primary }}
    become: postgres
    cwd: /
    env: ${{ postgresql.env(cluster, vars.primary, { HAS_DUMPS = true }) }}
    script: scripts/restore/read-objects.sh
    repeatable: true
    effect: {}

  - id: side
    title: Restore the backup ${{ vars.side.backup.label }} (${{ vars.side.size }}) into a side copy
    uses: runbook:postgresql/side-copy
    with: { plan: "${{ vars.side }}", point: "quorate-${{ run.id }}" }

  - id: report
    title: Run restore_check in the side copy
    <<: &in_side_copy
      on: ${{ vars.side.node }}
      become: postgres
      cwd: /
      env: ${{ vars.side.env }}
      repeatable: true
      effect: {}
    script: scripts/side/report.sh
    outputs:
      side: >-
        ${{ postgresql.describe_side(vars.side, steps.report.outputs.value,
          vars.side.dumps and steps.production.outputs.value) }}
steps:
  - id: wrong
    title: Fail if this check is not true
    if: not steps.report.outputs.side.check_passed
    fail: ${{ steps.report.outputs.side.check }} ${{ steps.report.outputs.side.summary }}

  - id: age
    if: vars.side.dumps ~= nil and inputs.backup == nil
    uses: postgresql.check_age
    with: { time: "${{ vars.side.backup.started }}" }

  - id: passed
    title: Report the result
    preconditions:
      - id: complete
        severity: warning
        check: not vars.side.dumps or steps.report.outputs.side.warning == nil
        message: ${{ steps.report.outputs.side.warning }}
    command: [echo, "${{ steps.report.outputs.side.summary }}",
      "${{ steps.report.outputs.side.check }}"]
    repeatable: true
    effect: {}
always:
  - id: remove
    title: Delete the side copy
    if: steps.side.ok
    <<: *in_side_copy
    script: scripts/side/remove.sh
