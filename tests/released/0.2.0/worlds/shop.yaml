world: shop
at: "2026-12-26T06:26:03Z"
nodes:
  till:
    address: 10.0.0.1
    labels: { floor: "0" }
state:
  swarm:
    cluster: { autolock: unknown }
    engines:
      till:
        address: 10.0.0.1
        answers: false
        control: false
        members: {}
        site_address: 10.0.0.1
        why: the site has no URL for its engine
    leaders: {}
    managers: {}
    nodes: {}
    quorum:
      answering: 0
      held: { "$unobserved": till does not answer (the site has no URL for its engine) }
      needed: { "$unobserved": till does not answer (the site has no URL for its engine) }
      voters: { "$unobserved": till does not answer (the site has no URL for its engine) }
      why: till does not answer (the site has no URL for its engine)
    services: {}
    split: false
  docker:
    nodes:
      till: { answers: false, why: the site has no URL for its engine }
  doors:
    open: { back: true, front: true }
  vault: { "$unobserved": the light is off }
