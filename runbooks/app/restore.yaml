title: Restore an application with its data
description: |
  Use this runbook on an empty machine, or to go back in time. It first tests the backup in a side
  copy. It then exchanges the data and the containers, and keeps the former data. If the restored
  application does not work, the former one comes back. All machines of a stack go back together.
inputs:
  backup: { type: string, required: false, pattern: "[0-9a-f]{8,64}", description: An older backup }
  node:
    type: node
    default: ${{ app.choose_target(cluster) }}
    description: The member that gets the application, or the part of a stack's lost machine
state:
  app_restored:
    for_each: ${{ list{ app.facts(cluster, inputs.node).root and inputs.node } }}
    on: ${{ item }}
    become: true
    env: >-
      ${{ app.variables(site.name, cluster.name, cluster.with,
        { BACKUP = inputs.backup or "latest", LISTS_ALL = "true" }) }}
    script: scripts/list.sh
    parse: app.parse_backups(stdout)
    timeout: 5m
vars:
  answers: ${{ app.facts(cluster, inputs.node).root ~= nil }}
  backup: ${{ app.choose_backup(state.app_restored[inputs.node], inputs.backup) }}
  plan: ${{ app.plan_restore(cluster, vars.backup, inputs.node, cluster.with.restore_on) }}
  node: ${{ vars.plan.node }}
  had_data: ${{ app.facts(cluster, vars.node).has_data == true }}
  job: >-
    ${{ app.job(site.nodes, cluster.name, cluster.with, vars.node, "restore", vars.plan.others,
      vars.plan.parts) }}
  # The machine of the backup, if it can still run the application, and is no member.
  former: ${{ app.find_former_machine(site, cluster, vars.node, vars.backup) }}
  move: ${{ app.describe_move(vars.backup, app.facts(cluster, vars.node)) }}
  spares: ${{ app.list_spares(cluster, vars.node, vars.plan.stopped) }}
preconditions:
  - id: member
    check: vars.answers
    message: >-
      ${{ inputs.node }} is no member whose Docker answers. If the machine is lost, install Docker
      and restic on another one, and add it to `members`.
  - id: once
    check: >-
      count(cluster.leading) == 0 or cluster.leader == vars.node
      or contains(vars.plan.stopped, cluster.leader or "")
    message: The application runs on another machine. Stop it there first. Run diagnose.
  - id: backup
    check: not vars.answers or vars.backup.refusal == nil
    message: ${{ vars.backup.refusal }}
  - { id: machines, check: vars.plan.refusal == nil, message: "${{ vars.plan.refusal }}" }
  - { id: tested, severity: warning, check: vars.backup.warning == nil,
      message: "${{ vars.backup.warning }}" }
  - id: same-name
    check: app.describe_renaming(vars.backup, vars.job.project) == nil
    message: ${{ app.describe_renaming(vars.backup, vars.job.project) }}
  - id: former-member
    check: vars.former.node == nil
    message: >-
      The backup is from ${{ vars.former.node }}, where the application can still run. Add it to
      `members` again until the restore has ended.
  - id: data-is-lost
    check: inputs.backup ~= nil or not app.facts(cluster, vars.node).lacks_only_containers
    message: >-
      ${{ vars.node }} still has the data, and lacks only the containers. Deploy the application
      again, which loses nothing. To go back anyway, add --input backup=${{ vars.backup.id }}.
steps:
  - id: former
    if: vars.former.name ~= nil
    uses: app.give_up_machine
    with: { name: "${{ vars.former.name }}", address: "${{ vars.former.address }}" }

  - id: restore
    on: ${{ vars.node }}
    become: true
    env: >-
      ${{ app.variables(site.name, cluster.name, cluster.with,
        { RUN = run.id, PURPOSE = "restore" }, vars.plan.shares[vars.node] or vars.backup) }}
    programs: [docker, restic, flock]
    steps:
      - id: test
        title: Test ${{ vars.backup.title }}
        on: ${{ vars.plan.tester }}
        env: >-
          ${{ app.variables(site.name, cluster.name, cluster.with,
            { RUN = run.id, PURPOSE = vars.plan.purpose }, vars.backup) }}
        setup:
          - id: claim
            title: Clean up after an earlier restore
            script: scripts/claim.sh
            <<: &harmless { repeatable: true, effect: {} }
          - id: fetch
            title: Fetch the backup
            script: scripts/fetch.sh
            outputs: { kept: "${{ steps.fetch.outputs.stdout }}" }
            <<: *harmless
        steps:
          - id: try
            uses: app.try
            with:
              job: >-
                ${{ app.job(site.nodes, cluster.name, cluster.with, vars.plan.tester,
                  vars.plan.purpose) }}
              may_fail: true
          - id: refetch
            title: Fetch the backup again, if the test has used it up
            if: vars.plan.purpose == "restore"
            script: scripts/refetch.sh
            <<: *harmless
        always:
          - { id: tidy, title: Delete the side copy, script: scripts/tidy.sh, <<: *harmless }
        outputs:
          problem: ${{ steps.try.outputs.problem }}
          fetched: ${{ steps.fetch.outputs.kept }}

      - id: fetch
        title: Fetch the share of ${{ item }}
        for_each: ${{ vars.plan.fetching }}
        <<: &each
          on: ${{ item }}
          batches: [100%]
          env: >-
            ${{ app.variables(site.name, cluster.name, cluster.with,
              { RUN = run.id, PURPOSE = "restore" }, vars.plan.shares[item]) }}
          <<: *harmless
        script: scripts/fetch-share.sh

      - id: prepare
        title: Check ports and mounts, and create missing networks and volumes
        note: ${{ concat(vars.backup.notes or list{}, vars.plan.notes) }}
        uses: app.prepare
        with:
          job: ${{ vars.job }}
          had_data: ${{ vars.had_data }}
          others_with_data: ${{ vars.plan.with_data }}

      - id: doubt
        if: steps.test.outputs.problem ~= "" or steps.prepare.outputs.doubt .. vars.move ~= ""
        manual: >-
          Go on despite this? ${{ app.describe_doubt(steps.test.outputs.problem,
          vars.move .. steps.prepare.outputs.doubt, vars.backup) }}
        effect: {}

      - id: discard
        uses: clusters.discard
        title: Discard the data
        with: { loss: "all writes since ${{ vars.backup.time }}" }

      - id: spare
        title: Check that ${{ item }} has no container of the application
        for_each: ${{ vars.spares }}
        on: ${{ item }}
        fences: ${{ item }}
        script: scripts/check-spare.sh
        repeatable: true

      # After the rescue, `resume --retry` begins this group again.
      - id: switch
        steps:
          - id: data
            title: Replace ${{ cluster.name }} on ${{ vars.node }}, and keep any former data
            fences: ${{ vars.node }}
            steps:
              - id: stage
                title: Put the restored data beside its place
                script: scripts/stage.sh
                <<: *harmless
              - id: stage_others
                title: Do the same on ${{ item }}
                for_each: ${{ vars.plan.holders }}
                script: scripts/stage.sh
                <<: *each
              - { id: stop, uses: app.stop, with: &job { job: "${{ vars.job }}" } }
              - id: join
                title: Join the empty machines to the swarm
                if: vars.plan.holders[1] ~= nil
                uses: app.join
                with: *job
              - id: exchange
                title: Exchange and compare the data, and keep the former data
                script: scripts/exchange.sh
                <<: *harmless
            outputs: { copies: "${{ steps.exchange.outputs.stdout }}" }
          - id: others
            title: Exchange and compare the data on ${{ item }}
            for_each: ${{ vars.plan.holders }}
            fences: ${{ item }}
            script: scripts/exchange.sh
            on: ${{ item }}
            repeatable: true
          - id: idle
            title: Check that ${{ item }} has no container of the application
            for_each: ${{ vars.plan.idle }}
            on: ${{ item }}
            fences: ${{ item }}
            script: scripts/check-spare.sh
            repeatable: true
          - id: start
            title: Start ${{ cluster.name }} on ${{ vars.node }}
            note: >-
              ${{ list{ vars.had_data and "The former data stays in a copy." or "",
              vars.plan.holders[1] and "Machines in no swarm first join as workers, with the "
              .. "labels of their predecessors. Constraints bind each service to its data."
              or "" } }}
            promotes: ${{ vars.node }}
            uses: app.create
            with: *job
        rescue:
          - id: back
            title: Bring the former application back
            steps:
              - id: remove
                title: Remove the restored containers
                uses: app.stop
                with: { <<: *job, only_restored: true }
              - id: revert
                title: Put the former data back
                env: { REVERTS: "true" }
                script: scripts/exchange.sh
                outputs: { kept: "${{ steps.revert.outputs.stdout }}" }
                <<: *harmless
              - id: revert_others
                title: Do the same on ${{ item }}
                for_each: ${{ vars.plan.holders }}
                on: ${{ item }}
                batches: [100%]
                env: { REVERTS: "true" }
                script: scripts/exchange.sh
                outputs: { kept: "${{ steps.revert_others.outputs.stdout }}" }
                <<: *harmless
              - { id: revive, uses: app.go_back, with: *job }
            outputs: { summary: "${{ steps.revive.outputs.summary }}", has_former_data: true }
          - { id: failed, fail: "The restore has failed. ${{ steps.back.outputs.summary }}" }
        outputs: { kept: "${{ steps.data.outputs.copies }}" }

      - id: finish
        title: Clean up
        note: ${{ vars.had_data and "The former containers are kept as images." or nil }}
        uses: app.finish
        with:
          <<: *job
          layout: ${{ app.facts(cluster, vars.node).layout }}
          members: ${{ app.list_fellows(cluster, vars.node, { "layout", "stack", "holds" }) }}
          follows: ${{ vars.backup.newest_origin }}
        outputs: { removed: "${{ vars.node }}: ${{ steps.test.outputs.fetched }}" }
postconditions:
  - id: works
    check: app.facts(cluster, vars.node).start_problem == nil
    message: The data is restored, but ${{ app.facts(cluster, vars.node).start_problem }}
