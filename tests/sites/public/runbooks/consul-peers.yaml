title: Give Consul a leader after most of its servers were lost
source:
  url: https://github.com/hashicorp/consul/blob/21a84fcbf9ff/website/source/docs/guides/outage.html.md
  document: Consul guides
inputs:
  survivors: { type: list, items: node, required: true, min: 1 }
  data: { type: path, default: /opt/consul }
state:
  id:
    for_each: ${{ inputs.survivors }}
    on: ${{ item }}
    become: consul
    command: [cat, "${{ inputs.data }}/node-id"]
    parse: stdout:match("[%x-]+")
steps:
  - manual: Make sure that no server except ${{ table.concat(inputs.survivors, ", ") }} can return
  - id: stop
    for_each: ${{ inputs.survivors }}
    on: ${{ item }}
    become: true
    command: [systemctl, stop, consul]
  - id: peers
    for_each: ${{ inputs.survivors }}
    on: ${{ item }}
    become: consul
    copy:
      dest: ${{ inputs.data }}/raft/peers.json
      content: >-
        ${{ json.encode(map(inputs.survivors, function(n)
          return { id = state.id[n].value, address = site.nodes[n].address .. ":8300" } end)) }}
  - id: start
    for_each: ${{ inputs.survivors }}
    parallel: 7
    on: ${{ item }}
    become: true
    command: [systemctl, start, consul]
  - id: leader
    on: ${{ inputs.survivors[1] }}
    command: [consul, operator, raft, list-peers]
    until: outputs.status == 0 and outputs.stdout:match(" leader ")
