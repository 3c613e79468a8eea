# Seven replicas. A partition of the overlay network separates four replicas from the other three. quorate does not know which side node8 to node10 are on.
world: seven-cut-4-3
nodes:
  node1: { address: 10.0.0.1 }
  node2: { address: 10.0.0.2 }
  node3: { address: 10.0.0.3 }
  node4: { address: 10.0.0.4 }
  node5: { address: 10.0.0.5 }
  node6: { address: 10.0.0.6 }
  node7: { address: 10.0.0.7 }
  node8: { address: 10.0.0.8 }
  node9: { address: 10.0.0.9 }
  node10: { address: 10.0.0.10 }
state:
  dtr:
    installed: true
    credentials: proved
    version: 2.7.6
    cut: true
    quorum: { held: true, voters: 7, needed: 4, healthy: 4, why: "aaa10e1c15b6: cluster_status names 4 of 7 replicas OK" }
    replicas:
      aaa10e1c15b6:
        node: node1
        address: "10.0.0.1:443"
        answers: true
        health: healthy
        members: [aaa10e1c15b6, abc70e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6, fff60e1c15b6]
        side: a
        volumes: present
        last_good: 7
        version: 2.7.6
      bbb20e1c15b6:
        node: node2
        address: "10.0.0.2:443"
        answers: true
        health: healthy
        members: [aaa10e1c15b6, abc70e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6, fff60e1c15b6]
        side: a
        volumes: present
        last_good: 10
        version: 2.7.6
      ccc30e1c15b6:
        node: node3
        address: "10.0.0.3:443"
        answers: true
        health: healthy
        members: [aaa10e1c15b6, abc70e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6, fff60e1c15b6]
        side: a
        volumes: present
        last_good: 13
        version: 2.7.6
      ddd40e1c15b6:
        node: node4
        address: "10.0.0.4:443"
        answers: true
        health: healthy
        members: [aaa10e1c15b6, abc70e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6, fff60e1c15b6]
        side: a
        volumes: present
        last_good: 16
        version: 2.7.6
      eee50e1c15b6:
        node: node5
        address: "10.0.0.5:443"
        answers: true
        health: unhealthy
        members: [aaa10e1c15b6, abc70e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6, fff60e1c15b6]
        side: b
        volumes: present
        last_good: 800
        version: 2.7.6
      fff60e1c15b6:
        node: node6
        address: "10.0.0.6:443"
        answers: true
        health: unhealthy
        members: [aaa10e1c15b6, abc70e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6, fff60e1c15b6]
        side: b
        volumes: present
        last_good: 840
        version: 2.7.6
      abc70e1c15b6:
        node: node7
        address: "10.0.0.7:443"
        answers: true
        health: unhealthy
        members: [aaa10e1c15b6, abc70e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6, fff60e1c15b6]
        side: b
        volumes: present
        last_good: 880
        version: 2.7.6
    gone: {}
    nodes:
      node1: { side: a }
      node2: { side: a }
      node3: { side: a }
      node4: { side: a }
      node5: { side: b }
      node6: { side: b }
      node7: { side: b }
      node8: {}
      node9: {}
      node10: {}
