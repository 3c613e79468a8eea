# The only manager and its worker are lost. The empty node1 has a new address, and node2 its old
# one.
world: manager-and-worker
nodes:
  node1: { address: 10.0.0.9 }
  node2: { address: 10.0.0.2 }
state:
  swarm:
    cluster: { autolock: unknown }
    quorum: { held: false, voters: 0, needed: 1, answering: 0, why: no manager answers }
    leaders: {}
    split: false
    engines:
      node1: &empty
        { answers: true, local_state: inactive, control: false, address: 10.0.0.9,
          site_address: 10.0.0.9, host: node1, version: 20.10.24, root_dir: /var/lib/docker,
          swarm_dir: empty, key_locked: false, members: {},
          machine: { addresses: [10.0.0.9], routes: {} } }
      node2:
        { <<: *empty, address: 10.0.0.2, site_address: 10.0.0.2, host: node2,
          machine: { addresses: [10.0.0.2], routes: {} } }
    managers: {}
    nodes: {}
    services: {}
  backup:
    { file: /backups/swarm.tgz, found: true, readable: true, kind: swarm, encrypted: false,
      engine: 20.10.24, node: node1, address: 10.0.0.1, unlock_key: false, age: 86400,
      manifest: true, managers: 1,
      machines: { aaaa1: { name: node1, host: node1, addr: 10.0.0.1, role: manager },
                  bbbb2: { name: node2, host: node2, addr: 10.0.0.2, role: worker } } }
