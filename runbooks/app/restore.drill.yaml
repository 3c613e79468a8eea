cases:
  - name: the files of a mount are deleted after a backup and its test
    if: app.facts(cluster, cluster.leader).layout.data[1] ~= nil
    vars:
      node: ${{ cluster.leader }}
      folder: ${{ app.facts(cluster, cluster.leader).layout.data[1][4] }}
      project: ${{ cluster.with.project or cluster.name }}
    break:
      - <<: &on_member
          on: ${{ vars.node }}
          become: true
          env: { FOLDER: "${{ vars.folder }}", APP: "${{ vars.project }}" }
        title: Write a file into ${{ vars.folder }}
        shell: echo drill >"$FOLDER/quorate-drill"
      - uses: runbook:app/backup
      - uses: runbook:app/test-restore
      - <<: *on_member
        title: Stop the application, and delete the files of ${{ vars.folder }}
        shell: |
          docker ps -q -f "label=com.docker.compose.project=$APP" | xargs -r docker stop
          find "$FOLDER/" -mindepth 1 -delete
    discard: ["${{ vars.node }}"]
    verify:
      - <<: *on_member
        title: The file is back
        shell: grep -x drill "$FOLDER/quorate-drill" && rm "$FOLDER/quorate-drill"
