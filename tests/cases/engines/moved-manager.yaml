# Source: https://github.com/moby/moby/issues/34306
nodes:
  m1:
    address: 10.0.0.129
    endpoint: "10.0.0.1:2377"
    answers: { GET /info: { body: { Swarm: { NodeAddr: 10.0.0.1 } } } }
  w1:
    is: worker
    seen: lost-worker
    answers: { GET /info: { body: { Swarm: { LocalNodeState: pending } } } }
