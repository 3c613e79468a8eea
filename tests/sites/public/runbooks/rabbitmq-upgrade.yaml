title: Upgrade RabbitMQ, one node at a time
source:
  url: https://github.com/rabbitmq/rabbitmq-website/blob/411c961af3c9/docs/rolling-upgrade.md
  document: RabbitMQ documentation
inputs:
  version: { type: string, required: true, description: The version of the Debian package }
state:
  alarms:
    for_each: ${{ site.groups.servers }}
    on: ${{ item }}
    become: true
    command: [rabbitmq-diagnostics, check_local_alarms]
preconditions:
  - check: all(state.alarms, function(a) return a.ok end)
    message: A node is down, or has an alarm.
steps:
  - manual: Check in the release notes that a rolling upgrade to ${{ inputs.version }} is supported
  - on: ${{ site.groups.servers[1] }}
    become: true
    steps:
      - { id: flags, command: [rabbitmqctl, enable_feature_flag, all], repeatable: true }
      - id: node
        for_each: ${{ site.groups.servers }}
        on: ${{ item }}
        steps:
          - { id: quorum, command: [rabbitmq-upgrade, await_online_quorum_plus_one] }
          - id: stopped
            setup: [{ id: stop, command: [systemctl, stop, rabbitmq-server] }]
            steps:
              - command: [tar, -czf, "/var/backups/rabbitmq-${{ run.id }}.tgz", /var/lib/rabbitmq]
              - id: install
                env: { DEBIAN_FRONTEND: noninteractive }
                command: [apt-get, install, -y, "rabbitmq-server=${{ inputs.version }}"]
            always: [{ id: start, command: [systemctl, start, rabbitmq-server] }]
          - id: running
            command: [rabbitmq-diagnostics, check_running]
            until: outputs.status == 0
      - { id: new_flags, command: [rabbitmqctl, enable_feature_flag, all], repeatable: true }
