# Five replicas. The nodes of three replicas do not answer, so the other two replicas have no quorum. node6 and node7 have no replica.
world: majority-down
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
    cut: false
    quorum: { held: false, voters: 5, needed: 3, healthy: 0, why: "aaa10e1c15b6: GET /_ping answered 500: internal server error" }
    replicas:
      aaa10e1c15b6:
        node: node1
        address: "10.0.0.1:443"
        answers: true
        health: unhealthy
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6]
        side: a
        volumes: present
        last_good: 640
        version: 2.7.6
      bbb20e1c15b6:
        node: node2
        address: "10.0.0.2:443"
        answers: true
        health: unhealthy
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6]
        side: a
        volumes: present
        last_good: 680
        version: 2.7.6
      ccc30e1c15b6:
        node: node3
        address: "10.0.0.3:443"
        answers: false
        health: unknown
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6]
        side: a
        volumes: unknown
        version: 2.7.6
      ddd40e1c15b6:
        node: node4
        address: "10.0.0.4:443"
        answers: false
        health: unknown
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6]
        side: a
        volumes: unknown
        version: 2.7.6
      eee50e1c15b6:
        node: node5
        address: "10.0.0.5:443"
        answers: false
        health: unknown
        members: [aaa10e1c15b6, bbb20e1c15b6, ccc30e1c15b6, ddd40e1c15b6, eee50e1c15b6]
        side: a
        volumes: unknown
        version: 2.7.6
    gone: {}
    nodes:
      node1: { side: a }
      node2: { side: a }
      node3: { side: a }
      node4: { side: a }
      node5: { side: a }
      node6: {}
      node7: {}
