runbook: swarm/remove-leftovers
world: worlds/healthy.yaml

cases:
  - name: the original log is put back
    set: &edited { swarm.engines.node2.leftovers: { log: unread } }
    expect: { order: ["nodes[node2].files"], state: state.swarm.engines.node2.leftovers == nil }

  - name: a decrypted key is encrypted again
    set: &decrypted
      swarm.engines.node2.leftovers: { key: decrypted }
      swarm.engines.node2.key_decrypted: true
    expect:
      order: ["nodes[node2].files", "nodes[node2].key"]
      state: state.swarm.engines.node2.leftovers == nil

  - name: a log that a follower has read needs another runbook
    set: { swarm.engines.node2.leftovers: { log: loaded } }
    expect: { verdict: refused, message: nothing to remove }

  - name: a file that cannot be put back stops the run
    set: *edited
    fail: { nodes.files: failed }
    expect: { exit: 1 }

  - name: a key that stays decrypted stops the run
    set: *decrypted
    fail: { nodes.key: failed }
    expect: { exit: 1 }

  - name: a forwarding that no manager needs is ended
    set: &forwarded
      swarm.engines.node2.leftovers: { forwarding: { node1: { old: 10.9.0.1, new: 10.0.0.1 } } }
    expect: { order: [forwarding], state: state.swarm.engines.node2.leftovers == nil }

  - name: a forwarding that a manager needs stays
    set:
      swarm.engines.node2.leftovers: { forwarding: { node1: { old: 10.0.0.1, new: 10.9.0.1 } } }
    expect: { verdict: refused, message: nothing to remove }

  - name: a forwarding that cannot be ended stops the run
    set: *forwarded
    fail: { forwarding: failed }
    expect: { exit: 1 }

  - name: a standalone container is brought back
    set: &with_proxy
      <<: *edited
      swarm.engines.node2.standalone:
        containers: [{ name: proxy, has_policy: true, networks: {} }]
    expect: { order: [containers] }

  - name: a standalone container that stays down is named
    set: *with_proxy
    happen: { containers: { swarm.engines.node2.standalone: null } }
    fail: { containers: failed }
    expect: { exit: 11, message: docker start proxy }
