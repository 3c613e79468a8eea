title: Restart the nodes of Elasticsearch, one at a time
source:
  url: https://github.com/elastic/elasticsearch/blob/0d878ac8e023/docs/reference/setup/restart-cluster.asciidoc
  document: Elasticsearch reference
inputs:
  url: { type: string, default: "http://127.4.0.9:9200" }
state:
  health: { http: { url: "${{ inputs.url }}/_cluster/health" } }
preconditions:
  - check: state.health.ok and state.health.value.status == "green"
steps:
  - id: roll
    for_each: ${{ site.groups.servers }}
    steps:
      - id: quiet
        setup:
          - id: hold
            http:
              url: ${{ inputs.url }}/_cluster/settings
              method: PUT
              body: { persistent: { cluster.routing.allocation.enable: primaries } }
        steps:
          - http: { url: "${{ inputs.url }}/_flush", method: POST }
          - id: restart
            on: ${{ item }}
            become: true
            command: [systemctl, restart, elasticsearch]
          - id: joined
            http: { url: "${{ inputs.url }}/_cat/nodes?format=json" }
            until: any(outputs.value, function(n) return n.ip == site.nodes[item].address end)
        always:
          - id: release
            http:
              url: ${{ inputs.url }}/_cluster/settings
              method: PUT
              body: { persistent: { cluster.routing.allocation.enable: null } }
      - id: green
        wait_for: state.health.ok and state.health.value.status == "green"
        timeout: 1h
