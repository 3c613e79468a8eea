# Five replicas. A partition of their overlay network separates three replicas from the other two. The smaller group has no quorum.
# quorate does not know which side of the partition node6 and node7 are on.
world: cut-3-2
nodes:
  node1: { address: 10.0.0.1 }
  node2: { address: 10.0.0.2 }
  node3: { address: 10.0.0.3 }
  node4: { address: 10.0.0.4 }
  node5: { address: 10.0.0.5 }
  node6: { address: 10.0.0.6 }
  node7: { address: 10.0.0.7 }
state:
  dtr:
    installed: true
    credentials: proved
    version: 2.7.6
    cut: true
    quorum: { held: true, voters: 5, needed: 3, healthy: 3, why: "aaa10e1c15b6: cluster_status names 3 of 5 replicas OK; ddd40e1c15b6 and eee50e1c15b6 are not reachable" }
    replicas:
      aaa10e1c15b6:
        node: node1
        address: "10.0.0.1:443"
        answers: true
        health: healthy
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6]
        side: a
        volumes: present
        last_good: 7
        version: 2.7.6
      bbb20e1c15b6:
        node: node2
        address: "10.0.0.2:443"
        answers: true
        health: healthy
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6]
        side: a
        volumes: present
        last_good: 10
        version: 2.7.6
      ccc30e1c15b6:
        node: node3
        address: "10.0.0.3:443"
        answers: true
        health: healthy
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6]
        side: a
        volumes: present
        last_good: 13
        version: 2.7.6
      ddd40e1c15b6:
        node: node4
        address: "10.0.0.4:443"
        answers: true
        health: unhealthy
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6]
        side: b
        volumes: present
        last_good: 760
        version: 2.7.6
      eee50e1c15b6:
        node: node5
        address: "10.0.0.5:443"
        answers: true
        health: unhealthy
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6]
        side: b
        volumes: present
        last_good: 800
        version: 2.7.6
    gone: {}
    nodes:
      node1: { side: a }
      node2: { side: a }
      node3: { side: a }
      node4: { side: b }
      node5: { side: b }
      node6: {}
      node7: {}
