title: Restart or reboot the Kafka brokers, one at a time
source:
  document: Wikimedia cookbooks, sre/kafka/roll-restart-reboot-brokers.py
  url: https://github.com/wikimedia/operations-cookbooks/tree/0fd4cf48ea36/cookbooks/sre/kafka
inputs:
  action: { type: string, enum: [restart, reboot], default: restart }
  pause: { type: duration, default: 5m, min: 2m, description: The time between two brokers }
state:
  broker:
    for_each: ${{ site.groups.servers }}
    on: ${{ item }}
    command: [systemctl, is-active, --quiet, kafka]
  lagging:                                 # one line for each partition that lacks a replica
    on: ${{ site.groups.servers[1] }}
    command: [kafka-topics.sh, --bootstrap-server, "localhost:9092", --describe,
              --under-replicated-partitions]
    parse: count(lines(stdout))
preconditions:
  - { id: active, check: 'all(state.broker, "ok")' }
  - { id: in-sync, check: state.lagging.ok and state.lagging.value == 0 }
steps:
  - manual: Check on the dashboard that the brokers lead similar numbers of partitions
  - id: roll
    for_each: ${{ site.groups.servers }}
    on: ${{ item }}
    become: true
    setup:
      - id: ready
        wait_for: all(state.broker, "ok") and state.lagging.ok and state.lagging.value == 0
        timeout: 15m
      - id: silence                        # prints the ID of the silence
        on: localhost
        become: false
        command: [amtool, silence, add, "instance=${{ item }}", --duration=20m,
                  "--comment=Run ${{ run.id }}"]
    steps:
      - id: restart
        if: inputs.action == "restart"
        command: [systemctl, restart, kafka]
      - id: machine
        if: inputs.action == "reboot"
        steps:
          - { id: boot, command: [cat, /proc/sys/kernel/random/boot_id] }
          - { id: reboot, command: [systemd-run, --on-active=2, systemctl, reboot] }
          - id: back
            command: [cat, /proc/sys/kernel/random/boot_id]
            until: outputs.status == 0 and outputs.stdout ~= steps.boot.outputs.stdout
            timeout: 15m
      - id: synced
        wait_for: state.broker[item].ok and state.lagging.ok and state.lagging.value == 0
        every: 30s
        timeout: 15m
      - id: elect
        command: [kafka-leader-election.sh, --bootstrap-server, "localhost:9092",
                  --election-type, preferred, --all-topic-partitions]
        retry: { attempts: 30, delay: 30s }
      - id: pause
        if: index < count(site.groups.servers)
        sleep: ${{ inputs.pause }}
    always:
      - id: unsilence
        if: steps.silence.ok
        on: localhost
        become: false
        command: [amtool, silence, expire, "${{ trim(steps.silence.outputs.stdout) }}"]
