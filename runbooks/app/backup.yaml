title: Back up an application
description: |
  Copies all mounts while the application works. Then it pauses the containers that can write, and
  copies the changes. Clients wait, and keep their connections. One snapshot of restic has the data,
  the images, the definitions and the secrets. A doubtful state is saved, too, but the run fails.
  All machines of a stack pause together, and each has its own snapshot.
routine: true
lock: app-backup
inputs:
  accept_new:
    type: boolean
    default: false
    description: Accept that data or services of the last backup were replaced or removed
state:
  app_room:
    for_each: >-
      ${{ app.choose_source(cluster) and app.list_parts(cluster, app.choose_source(cluster))
      or list{} }}
    on: ${{ item }}
    become: true
    env: ${{ app.variables(site.name, cluster.name, cluster.with) }}
    stdin: ${{ app.facts(cluster, item).paths or "" }}
    script: scripts/measure.sh
    timeout: 1h
vars:
  node: ${{ app.choose_member(cluster) }}
  backups: ${{ app.known_backups(cluster, vars.node) }}
  parts: ${{ app.list_parts(cluster, vars.node) }}
  others: ${{ filter(vars.parts, function(name) return name ~= vars.node end) }}
  job: ${{ app.job(site.nodes, cluster.name, cluster.with, vars.node, "backup", vars.parts) }}
  copy: >-
    ${{ app.plan_copy(cluster, vars.backups, state.app_room[vars.node], vars.node,
      state.app_room) }}
  doubt: ${{ app.find_in_parts(cluster, vars.node, "doubt") }}
  change: ${{ not (inputs.accept_new or vars.doubt) and vars.copy.change or nil }}
  working: ${{ app.facts(cluster, vars.node).working or list{} }}
preconditions:
  - id: runs
    check: app.choose_source(cluster) ~= nil
    message: >-
      ${{ (cluster.leading[1] or app.is_replaced(cluster, vars.node))
      and "The application runs twice, or with replaced data"
      or "quorate sees no running container of the application, and no data" }}. Run diagnose.
  - id: complete
    check: app.find_in_parts(cluster, vars.node, "refusal") == nil
    message: ${{ app.find_in_parts(cluster, vars.node, "refusal") }}
  - id: repository
    check: >-
      app.choose_source(cluster) == nil or app.find_repository_problem(cluster, vars.node) == nil
    message: ${{ app.find_repository_problem(cluster, vars.node) }}
  - id: clock
    severity: warning
    check: (vars.backups.newest_age or 0) > -3600
    message: >-
      The newest backup is from the future, so a restore would prefer it to this one. Check the
      clock of ${{ vars.node }}, and run app/list.
steps:
  - id: backup
    on: ${{ vars.node }}
    become: true
    env: >-
      ${{ app.variables(site.name, cluster.name, cluster.with,
        { RUN = run.id, PURPOSE = "backup", MODE = vars.copy.mode }) }}
    programs: [docker, restic, flock, setsid, timeout]
    setup:                                 # a resumed run begins here again
      - id: claim
        title: Clean up after an earlier backup
        script: scripts/claim.sh
        <<: &harmless { repeatable: true, effect: {} }
      - id: claim_others
        title: Clean up on ${{ item }}
        for_each: ${{ vars.others }}
        script: scripts/claim.sh
        <<: &each { on: "${{ item }}", batches: [100%], <<: *harmless }
      - id: record
        uses: app.record
        with:
          job: ${{ vars.job }}
          member: ${{ app.facts(cluster, vars.node) }}
          members: >-
            ${{ app.list_fellows(cluster, vars.node, { "layout", "paths", "lacks", "holds",
              "has_data", "has_files", "refusal", "doubt", "replaced", "unused", "emptied",
              "crashed", "left" }) }}
          follows: ${{ (vars.backups.restores or {}).origin }}
          accept_new: ${{ inputs.accept_new }}
          doubt: ${{ vars.doubt or vars.change }}
      - id: parts
        steps:
          - id: copy
            title: Copy the data of ${{ item }} while the stack works
            for_each: ${{ vars.others[1] and vars.parts or list{} }}
            note: ${{ vars.copy.machines[item].notes }}
            env: { NODE: "${{ item }}", MODE: "${{ vars.copy.machines[item].mode }}" }
            script: scripts/begin-part.sh
            <<: *each
          - id: pause
            title: Pause all machines for the last changes (up to ${{ cluster.with.max_pause }})
            if: vars.others[1] ~= nil
            uses: app.pause
            with:
              job: ${{ vars.job }}
              parts: ${{ vars.parts }}
              env: >-
                ${{ app.variables(site.name, cluster.name, cluster.with,
                  { RUN = run.id, PURPOSE = "backup" }) }}
          - id: store
            title: Store the part of ${{ item }}
            for_each: ${{ vars.others[1] and vars.parts or list{} }}
            env: { NODE: "${{ item }}" }
            script: scripts/store-part.sh
            <<: *each
    steps:
      - id: copy
        title: Copy the data, and pause for the last changes (up to ${{ cluster.with.max_pause }})
        if: vars.others[1] == nil
        note: ${{ vars.copy.notes }}
        script: scripts/copy.sh
        <<: *harmless
      - id: head
        title: Complete the backup
        if: vars.others[1] ~= nil
        script: scripts/write-head.sh
        <<: *harmless
      - id: lacks
        title: Compare with the previous backup
        script: scripts/list-lacks.sh
        <<: *harmless
    always:
      - id: tidy
        title: End the pause, and delete the temporary files
        preconditions:
          - id: no-new-lack
            severity: warning
            check: >-
              outcome ~= "ok" or app.name_new_lacks(vars.backups, steps.lacks.outputs.stdout) == nil
            message: >-
              The backup lacks ${{ app.name_new_lacks(vars.backups, steps.lacks.outputs.stdout) }}.
              Only this run warns of it.
        script: scripts/tidy.sh
        <<: *harmless
      - id: tidy_others
        title: Do the same on ${{ item }}
        for_each: ${{ vars.others }}
        max_failures: 1000
        script: scripts/tidy.sh
        <<: *each
postconditions:
  - id: whole
    check: vars.doubt == nil
    message: The snapshot is doubtful, and no backup. ${{ vars.doubt }}
  - id: same-data                          # an empty database must not become the newest backup
    check: vars.change == nil
    message: >-
      The snapshot is doubtful, and no backup. ${{ vars.change }} If it is a cache, add it to
      `exclude`. If the change is right, add --input accept_new=true.
    fix: { advice: If the data is lost, runbook: app/restore }
  - id: works
    check: app.describe_new_failures(cluster, vars.node, vars.working) == nil
    message: ${{ app.describe_new_failures(cluster, vars.node, vars.working) }}
