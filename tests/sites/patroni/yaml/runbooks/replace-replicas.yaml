title: Take unhealthy replicas of Patroni out of service, and replace them
inputs:
  replicas: { type: list, items: node, required: true, min: 1 }
  replace: { type: boolean, required: true, description: "false: only drain the replicas" }
  issue: { type: string, required: true, pattern: "[a-z]+#[0-9]+" }
  lag: { type: bytes, default: 100MiB, description: The largest lag of a healthy replica }
  zone: { type: string, default: us-east1-c }
  webhook: { type: secret, from: [env:SLACK_WEBHOOK, prompt] }
  ask:
    type: node
    description: The node whose Patroni lists the members
    default: ${{ find(keys(site.nodes), function(n) return not contains(inputs.replicas, n) end) }}
state:
  members:
    http: { url: "http://${{ site.nodes[inputs.ask].address }}:8008/cluster" }
    parse: value.members
preconditions:
  - check: >-
      not any(state.members.value, function(m)
        return m.role == "leader" and contains(inputs.replicas, m.name) end)
    message: One of these nodes is the leader. Switch over first (gitlab-patronictl switchover).
  - check: >-
      any(state.members.value, function(m) return m.role ~= "leader" and m.state == "running"
        and (tonumber(m.lag) or inputs.lag) < inputs.lag
        and not contains(inputs.replicas, m.name) end)
    message: No healthy replica would be left. Add replicas first.
steps:
  - id: tell
    http:
      url: ${{ inputs.webhook }}
      method: POST
      body: { text: "${{ inputs.issue }}: draining ${{ table.concat(inputs.replicas, ', ') }}" }
  - id: replica
    for_each: ${{ inputs.replicas }}
    on: ${{ item }}
    steps:
      - command: [chef-client-disable, "Removing patroni node: Ref issue ${{ inputs.issue }}"]
      - id: tags
        env: { FILE: /var/opt/gitlab/patroni/patroni.yml }
        shell: |
          grep -q 'noloadbalance: true' "$FILE" ||
            printf 'tags:\n  nofailover: true\n  noloadbalance: true\n' >> "$FILE"
          systemctl reload patroni
      - id: drained
        wait_for: >-
          any(state.members.value, function(m)
            return m.name == item and m.tags ~= nil and m.tags.noloadbalance end)
      - { id: clients, command: [pgb-clients], until: outputs.value == 0, timeout: 10m }
      - id: replace
        if: inputs.replace
        steps:
          - { id: stop, command: [systemctl, disable, --now, patroni] }
          - wait_for: not any(state.members.value, function(m) return m.name == item end)
          - id: machine
            on: localhost
            destroys: the machine ${{ item }} and its disks
            env: { NODE: "${{ item }}", CLOUDSDK_COMPUTE_ZONE: "${{ inputs.zone }}" }
            shell: |
              gcloud compute instances delete "$NODE" --quiet
              gcloud compute disks delete "$NODE-data" "$NODE-log" --quiet
          - id: terraform
            manual: Create ${{ item }} from the newest snapshot with Terraform, and wait for Chef
          - command: [systemctl, enable, --now, patroni]
          - id: healthy
            wait_for: >-
              any(state.members.value, function(m) return m.name == item
                and m.state == "running" and (tonumber(m.lag) or inputs.lag) < inputs.lag end)
            timeout: 6h
postconditions:
  - check: >-
      not inputs.replace or all(inputs.replicas, function(r)
        return any(state.members.value, function(m) return m.name == r end) end)
    message: Not every replica is back.
