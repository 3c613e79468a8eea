title: Back up Redis
description: |
  Saves a snapshot with BGSAVE, loads it in a side server, and moves it to this machine. Redis keeps
  working. The file has all keys, but no users or settings. It is not encrypted.
routine: true
inputs:
  folder: { type: path, default: "${{ cluster.with.backups }}", description: Where the file goes }
  node: { type: node, default: "${{ cluster.leader }}", description: The primary or a replica }
state:
  redis_earlier_backups:
    env:
      FOLDER: ${{ inputs.folder }}
      CLUSTER: ${{ site.name }}-${{ cluster.name }}
      MOST: 2
    script: scripts/read-backups.sh
    parse: redis.read_backups(value)
  redis_source:
    for_each: ${{ list{ inputs.node } }}
    on: ${{ item }}
    become: true
    env: ${{ cluster.with }}
    script: scripts/read-side.sh
vars:
  member: ${{ redis.facts(cluster, inputs.node) }}
  side: ${{ redis.side_of(seen(state, "redis_source"), inputs.node) }}
  folder: ${{ vars.side.prefix or "side-" }}${{ run.id }}
  earlier: ${{ seen(seen(state, "redis_earlier_backups") or {}, "value") or { files = {} } }}
  fuller: ${{ redis.fuller_backup(vars.earlier.files, vars.member.keys) or {} }}
  lack_of_room: >-
    ${{ redis.explain_lack_of_room(cluster, inputs.node, vars.side.snapshot_bytes or 0) }}
preconditions:
  - id: one-primary
    check: cluster.leader ~= nil and
      contains(concat(cluster.leading, cluster.following), inputs.node)
    message: A backup needs exactly one primary, and comes from it or its replica. Run diagnose.
  - id: manager
    check: redis.manager(cluster) ~= "Redis Cluster"
    message: A member of Redis Cluster has only some of the keys. Use a tool for Redis Cluster.
  - id: readable
    check: vars.side.prefix ~= nil
    message: "${{ inputs.node }}: ${{ vars.side.obstacle }}"
  - id: has-keys                           # so that the newest backup stays the last good one
    check: vars.member.keys ~= 0 or vars.fuller.file == nil
    message: >-
      ${{ inputs.node }} has no keys, but ${{ vars.fuller.file }} has ${{ vars.fuller.keys }}.
    fix:
      advice: If Redis has lost its data
      runbook: redis/restore
      inputs: { file: "${{ vars.fuller.file }}" }
  - id: fewer-keys
    check: vars.fuller.file == nil or vars.member.keys == 0
    severity: warning
    message: >-
      ${{ inputs.node }} has ${{ vars.member.keys }} keys, but ${{ vars.fuller.file }} has
      ${{ vars.fuller.keys }}. Redis may have lost its data. Keep that backup.
  - id: room
    check: vars.lack_of_room == nil
    message: ${{ vars.lack_of_room }}
steps:
  - id: folder
    title: Create the folder for backups
    command: [mkdir, -p, -m, "700", "${{ inputs.folder }}"]
    repeatable: true
    effect: {}
  - id: backup
    on: ${{ inputs.node }}
    become: true
    env: ${{ redis.env(cluster.with, { SIDE = vars.folder }) }}
    setup:
      - id: save
        title: Save a snapshot on ${{ inputs.node }}
        script: scripts/save-backup.sh
        repeatable: true
        effect: {}
      - id: time
        title: Read the time
        on: localhost
        become: false
        command: [date, -u, +%Y%m%dT%H%M%SZ]
        repeatable: true
        effect: {}
      - id: load
        title: Load it in a side server, and count its keys
        env: { NEEDED_MEMORY: "${{ steps.save.outputs.value.memory }}" }
        script: scripts/load-side.sh
        repeatable: true
        effect: {}
    steps:
      - id: store
        vars:
          file: "${{ inputs.folder }}/${{ site.name }}-${{ cluster.name }}-\
            ${{ trim(steps.time.outputs.stdout) }}.rdb"
          loaded: ${{ steps.load.outputs.value or {} }}
        steps:
          - id: count
            title: Note the number of keys
            on: localhost
            become: false
            copy:
              content: "${{ vars.loaded.keys or steps.save.outputs.value.keys }}\n"
              dest: ${{ vars.file }}.keys
            effect: {}
          - id: fetch                      # after the count, so that each listed backup is complete
            title: Copy the snapshot to this machine
            fetch: { src: "${{ vars.folder }}/backup.rdb", dest: "${{ vars.file }}" }
            effect: {}
    always:
      - id: tidy
        title: Delete the subfolder side-PORT-RUN
        script: scripts/remove-side.sh
        repeatable: true
        effect: {}
    outputs: { obstacle: "${{ (steps.load.outputs.value or {}).obstacle or '' }}" }
  - id: untested                           # a backup without a test is better than none
    title: Fail if no side server could test the backup
    if: steps.backup.outputs.obstacle ~= ""
    fail: >-
      The backup is saved, but not tested. ${{ steps.backup.outputs.obstacle }} To use a replica,
      begin a new run with --input node=NODE.
