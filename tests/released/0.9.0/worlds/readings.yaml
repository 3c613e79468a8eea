world: shop
at: "2027-01-09T17:51:47Z"
nodes:
  till:
    address: 10.0.0.1
    labels: { floor: "0" }
  desk: { address: 10.0.0.2 }
state:
  swarm:
    cluster: { autolock: unknown }
    engines: {}
    leaders: {}
    managers: {}
    nodes: {}
    quorum: { answering: 0, held: false, needed: 1, voters: 0, why: no engine of the site is in a swarm }
    services: {}
    split: false
  books:
    alone: []
    best: till
    down: []
    faulty: []
    fenced: []
    following: [desk]
    kind: primary
    leader: till
    leading: [till]
    members:
      desk: { position: 7, role: following }
      till: { position: 7, role: leading }
    runbooks: {}
    unknown: []
  doors:
    open: { back: true, front: true }
  vault: { "$unobserved": the light is off }
  door:
    back: { ok: true, status: 0, stderr: "", stdout: "open\n", value: open }
    front: { ok: true, status: 0, stderr: "", stdout: "open\n", value: open }
  safe: { ok: false, status: 3, stderr: "no key\n", stdout: "" }
mock:
  "state.books[desk]": { status: 0, stdout: "follows 7\n" }
  "state.books[till]": { status: 0, stdout: "leads 7\n" }
