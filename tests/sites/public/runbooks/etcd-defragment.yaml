title: Free space in the database of etcd
source:
  url: https://github.com/prometheus-operator/runbooks/blob/21aadc19c0a6/content/runbooks/etcd/etcdBackendQuotaLowSpace.md
  document: Runbooks of kube-prometheus
state:
  db:
    for_each: ${{ site.groups.servers }}
    on: ${{ item }}
    command: [etcdctl, endpoint, status, --write-out=json]
    parse: value[1].Status
preconditions:
  - check: all(state.db, function(d) return d.ok end)
    message: A member does not answer. Defragmenting another member could cost the quorum.
steps:
  - id: member
    for_each: ${{ site.groups.servers }}
    on: ${{ item }}
    unless: state.db[item].value.dbSizeInUse > 0.9 * state.db[item].value.dbSize
    steps:
      - { id: defrag, command: [etcdctl, defrag, --command-timeout=5m], repeatable: true }
      - { id: healthy, command: [etcdctl, endpoint, health], until: outputs.status == 0 }
