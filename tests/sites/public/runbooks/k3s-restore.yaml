title: Restore the servers of K3s from a snapshot
source:
  url: https://github.com/k3s-io/docs/blob/1097d66ea040/docs/cli/etcd-snapshot.md
  document: K3s documentation
inputs:
  first: { type: node, required: true, description: The server that has the snapshot }
  snapshot: { type: path, required: true }
  token: { type: secret, from: [env:K3S_TOKEN, prompt] }
state:
  snapshot:
    on: ${{ inputs.first }}
    become: true
    command: [test, -s, "${{ inputs.snapshot }}"]
preconditions:
  - check: state.snapshot.ok
    message: ${{ inputs.first }} has no file ${{ inputs.snapshot }}.
steps:
  - become: true
    steps:
      - id: stop
        for_each: ${{ site.groups.servers }}
        on: ${{ item }}
        command: [systemctl, stop, k3s]
      - id: reset
        on: ${{ inputs.first }}
        destroys: all changes since the snapshot
        env: { K3S_TOKEN: "${{ inputs.token }}" }
        command: [k3s, server, --cluster-reset, --cluster-reset-restore-path,
                  "${{ inputs.snapshot }}"]
      - { id: start, on: "${{ inputs.first }}", command: [systemctl, start, k3s] }
      - id: join
        for_each: ${{ filter(site.groups.servers, function(n) return n ~= inputs.first end) }}
        on: ${{ item }}
        cwd: /var/lib/rancher/k3s/server
        steps:
          - { id: keep, command: [mv, db, "db.${{ run.id }}"] }
          - command: [systemctl, start, k3s]
          - { id: ready, command: [k3s, kubectl, get, --raw, /readyz], until: outputs.status == 0 }
