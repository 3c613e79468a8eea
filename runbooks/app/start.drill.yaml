cases:
  - name: the containers of a project are killed
    if: app.facts(cluster, cluster.leader).stack == nil
    vars:
      node: ${{ cluster.leader }}
      label: label=com.docker.compose.project=${{ cluster.with.project or cluster.name }}
    break:
      - uses: runbook:app/backup           # it records which services must run
      - <<: &on_member { on: "${{ vars.node }}", become: true, env: { LABEL: "${{ vars.label }}" } }
        shell: docker ps -q -f "$LABEL" | xargs docker kill
    verify:
      - <<: *on_member
        shell: docker ps -q -f "$LABEL" -f status=running | grep .
