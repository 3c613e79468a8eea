title: Move all Ceph monitors to another network
description: The cluster has no monitors until they start again. Each is named after its node.
source:
  document: Ceph, doc/rados/operations/add-or-rm-mons.rst
  section: Changing a Monitor's IP address (The Messy Way)
  url: https://github.com/ceph/ceph/blob/04461e9e2f0b/doc/rados/operations/add-or-rm-mons.rst
inputs:
  addresses: { type: map, keys: node, items: address, required: true, description: With ports }
  maps: { type: path, default: /var/backups/monmaps, description: A folder on this machine }
state:
  quorum:
    on: ${{ keys(inputs.addresses)[1] }}
    become: true
    command: [ceph, quorum_status, --format, json]
preconditions:
  - id: quorum
    check: >-
      state.quorum.ok and
      count(state.quorum.value.quorum_names) == count(state.quorum.value.monmap.mons)
    message: Some monitors are not in the quorum.
  - id: complete
    check: >-
      all(state.quorum.value.quorum_names, function(name) return inputs.addresses[name] end) and
      count(unique(inputs.addresses)) == count(state.quorum.value.quorum_names)
    message: Each monitor needs its own new address.
steps:
  - id: map
    on: ${{ keys(inputs.addresses)[1] }}
    become: true
    setup:
      - { id: folder, command: [mktemp, -d] }
    steps:
      - id: edit
        cwd: ${{ trim(steps.folder.outputs.stdout) }}
        steps:
          - { id: get, command: [ceph, mon, getmap, -o, monmap] }
          - { id: keep, fetch: { src: monmap, dest: "${{ inputs.maps }}/old" } }
          - id: replace
            for_each: ${{ keys(inputs.addresses) }}
            steps:
              - { id: remove, command: [monmaptool, --rm, "${{ item }}", monmap] }
              - id: add
                command: [monmaptool, --add, "${{ item }}", "${{ inputs.addresses[item] }}", monmap]
          - id: print
            command: [monmaptool, --print, monmap]
            verify: >-
              all(inputs.addresses, function(address)
                return steps.print.outputs.stdout:find(address .. "/", 1, true) end)
          - { id: save, fetch: { src: monmap, dest: "${{ inputs.maps }}/new" } }
    always:
      - id: clean
        if: steps.folder.ok
        command: [rm, -r, "${{ trim(steps.folder.outputs.stdout) }}"]
  - id: stop
    for_each: ${{ keys(inputs.addresses) }}
    on: ${{ item }}
    become: true
    command: [systemctl, stop, "ceph-mon@${{ item }}"]
  - manual: Give the machines their new addresses, also in DNS and in each ceph.conf
  - id: inject
    for_each: ${{ keys(inputs.addresses) }}
    on: ${{ item }}
    become: ceph
    cwd: /var/lib/ceph
    steps:
      - { id: send, copy: { src: "${{ inputs.maps }}/new", dest: monmap } }
      - id: write
        command: [ceph-mon, -i, "${{ item }}", --inject-monmap, monmap]
        destroys: the old map of ${{ item }}
  - id: start
    for_each: ${{ keys(inputs.addresses) }}
    on: ${{ item }}
    become: true
    command: [systemctl, start, "ceph-mon@${{ item }}"]
  - id: formed
    wait_for: state.quorum.ok and count(state.quorum.value.quorum_names) == count(inputs.addresses)
postconditions:
  - id: moved
    check: >-
      all(state.quorum.value.monmap.mons, function(m)
        return split(m.addr, "/")[1] == inputs.addresses[m.name] end)
