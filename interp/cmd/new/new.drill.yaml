# A drill runs the real steps on a disposable site. `quorate doc drill` lists the keys.
cases:
  - name: the archive has the files of the folder
    vars:
      place: /tmp/quorate-drill-${{ run.id }}
    break:                     # writes data, and causes the fault that the runbook repairs
      - env: { PLACE: "${{ vars.place }}" }
        shell: |
          mkdir "$PLACE" "$PLACE/data"
          echo hello >"$PLACE/data/note"
    inputs:
      folder: ${{ vars.place }}/data
      archive: ${{ vars.place }}/data.tar.gz
    expect: { exit: 0, within: 1m }
    verify:                    # checks the result as its user would
      - env: { PLACE: "${{ vars.place }}" }
        shell: |
          tar -xzOf "$PLACE/data.tar.gz" ./note | grep hello
          rm -r "$PLACE"
