# A Compose project on one machine, or a Swarm stack. Further members are spare machines.
inputs:
  repository:
    type: string
    required: true
    pattern: "(/|[a-z0-9]+:).+"
    description: The repository of restic, as the machine reaches it. A URL or an absolute path
  credentials:
    type: secret
    required: true
    description: Lines NAME=VALUE for restic, with RESTIC_PASSWORD and the keys of the storage
  project:
    type: string
    required: false
    pattern: "[A-Za-z0-9][-A-Za-z0-9_.]*"
    description: The name of the project or stack. Default is the name of the cluster
  restore_check:
    type: map
    items: string
    default: {}
    description: For each service, a shell command in its container that tests the data
  exclude:
    type: list
    items: string
    default: []
    description: The services, volumes, paths and mounts (SERVICE:PATH) that need no backup
  untested:
    type: list
    items: string
    default: []
    description: The services that cannot work in a test, which has no network
  max_pause: { type: duration, default: 1m, min: 1s, description: The longest pause of a backup }
  restore_on: { type: node, required: false, description: The node for app/test-restore }

kind: primary
on: ${{ item }}
become: true
env: { APP: "${{ cluster.with.project or cluster.name }}" }
script: scripts/state.sh
timeout: 30s
parse: app.parse_member(value.rows, cluster.name, cluster.with)

leads: value.runs
follows: never
down: value.runs == false
position: value.root and (value.has_data and 1 or 0)   # a failed `parse` proves no empty member
history: '"app"'
confirm: 500ms                             # no member takes over by itself

repair: app/restore
faults:
  - if: value.unmounted
    message: a disk of the application is not mounted
    causes: The disk has failed, or the machine has booted without it.
    remedy: >-
      Stop the application, mount the disk, and start it again. If the disk is lost, remove it from
      /etc/fstab, or remove its mount unit. Then run diagnose again.
  - if: value.is_restoring
    message: a restore has not finished
    repair: app/restore
    causes: Its run has stopped, or was given up.
    remedy: Resume its run, or restore again. Start no container, because the data can be mixed.
  - if: value.replaced
    message: the data of the last backup was deleted or replaced
    repair: app/restore
    causes: docker compose down -v, a new anonymous volume, or a folder that was moved.
    remedy: >-
      If the data was only moved, put it back. If it is lost, restore the backup. To go on without
      it, run app/backup with --input accept_new=true.
  - if: value.runs and value.has_sound_data
    message: a service does not work, and the last backup would not help
    causes: It is paused, has no container, or has already failed at the time of the last backup.
    remedy: >-
      Remove the cause that its log names, or deploy the application again. If its data was damaged
      before the last backup, run app/restore with --input backup=ID of an earlier one. If you have
      removed the service for good, run app/backup with --input accept_new=true.
  - if: value.runs and value.failing
    message: a service does not work
    repair: app/restore
    causes: It was stopped, or its log has the cause.
    remedy: >-
      Remove the cause that its log names. If you have stopped or removed it for good, run
      app/backup with --input accept_new=true.

state:
  backups:
    on: ${{ item }}
    become: true
    env: ${{ app.variables(site.name, cluster.name, cluster.with) }}
    script: scripts/list.sh
    parse: app.parse_backups(stdout)
    timeout: 2m
    mock: { stdout: "" }
  server_log:
    for_each: ${{ app.members_with_logs(cluster) }}
    on: ${{ item }}
    become: true
    stdin: ${{ app.facts(cluster, item).logs }}
    script: scripts/read-log.sh
    parse: "{ lines = lines(stdout) }"
    timeout: 30s
    mock: { stdout: "" }

risks:
  - id: backup-refused
    if: app.facts(cluster, item).refusal
    before: []
    message: app/backup would refuse. ${{ value }}
  - id: backup-doubtful
    if: app.facts(cluster, item).doubt
    before: []
    message: app/backup would fail, and save only a doubtful snapshot. ${{ value }}
  - id: data-unused
    if: app.facts(cluster, item).missed
    before: []
    message: app/backup would fail, because the application no longer has the data of ${{ value }}
    remedy: >-
      Check that no service runs on an empty volume instead. If the change is right, run app/backup
      with --input accept_new=true.
  - id: repository
    if: cluster.state.backups[item].value.problem
    before: []
    message: ${{ value }}
  - id: not-in-backup
    if: app.facts(cluster, item).lacking
    optional: true
    message: the backup lacks ${{ value }}
  - id: untested
    if: app.facts(cluster, item).untested
    optional: true
    message: app/test-restore does not start ${{ value }}
  - id: anonymous-volume
    if: app.facts(cluster, item).anonymous
    optional: true
    message: a new container can start without the data in ${{ value }}
    remedy: Give this volume a name. If it is a cache, add this SERVICE:PATH to `exclude`.
