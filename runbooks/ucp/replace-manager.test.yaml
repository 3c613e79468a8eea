# The swarm is healthy, and UCP has its quorum, but ucp-kv does not start on node3.
runbook: ucp/replace-manager
world: worlds/mke-one-faulty.yaml

unreachable:
  "replace.leave: ghost": the node was demoted before it leaves
  "replace.remove: half": the node was demoted before its record is deleted

cases:
  - name: the manager is demoted, leaves, loses its old databases, and joins with its labels
    set: { swarm.nodes.ccccnode3cccccccccccccccc.labels: { zone: c } }
    expect:
      verdict: safe
      order: [grace, demote, reconfigured, leave, remove, databases, join, healthy]
      never: [lost, machine]
      state:
        - ucp.problem_summary(state.ucp) == "" and state.ucp.quorum.answering == 3
        - state.ucp.id == "ucp1ucp1ucp1ucp1ucp1ucp1u"
        - swarm.node_id(state.swarm, "node3") ~= "ccccnode3cccccccccccccccc"
        - state.swarm.nodes[swarm.node_id(state.swarm, "node3")].labels.zone == "c"

  - name: the leader of the swarm can be replaced
    set:
      ucp.managers.node3: &healthy { answers: true, ping: healthy, kv: running, auth: running,
        version: 3.8.10 }
      ucp.managers.node1.ping: unhealthy
    expect: { order: ["retire[node1].demote", "replace[node1].healthy"] }

  - name: a manager that recovers in time is not replaced
    happen: { grace: { ucp.managers.node3: *healthy } }
    expect: { state: 'swarm.node_id(state.swarm, "node3") == "ccccnode3cccccccccccccccc"' }

  - name: UCP can remove its databases from the demoted manager by itself
    happen: { reconfigured: { ucp.managers.node3: ~ } }
    expect: { state: state.ucp.quorum.answering == 3 }

  - name: a worker that is down does not prevent the replacement
    set:
      swarm.nodes.ddddnode4dddddddddddddddd.state: down
      swarm.engines.node4: { answers: false, control: false, members: {} }
    expect: { verdict: safe, order: [databases] }

  - name: a new machine takes the place of a lost manager
    world: worlds/one-down.yaml
    attest: [node3]
    expect:
      order: [lost, machine, join]
      never: [demote, leave]
      state: state.ucp.quorum.answering == 3

  - name: two lost managers of five are removed before the first new one joins
    world: worlds/five-lost-two.yaml
    attest: [node4, node5]
    expect:
      order: ["retire[node5].lost", "replace[node4].join", "replace[node4].healthy",
        "replace[node5].join"]
      state: state.ucp.quorum.answering == 5

  - name: a lost manager needs an attestation
    world: worlds/one-down.yaml
    expect: { exit: 5, never: [lost] }

  - name: a /_ping without an answer is not a reason to replace a manager
    set: &silent { ucp.managers.node3: { answers: true, ping: silent, kv: running, auth: running } }
    expect: { verdict: refused, message: could not confirm that UCP is healthy on node3 }

  - name: the operator can name a manager whose /_ping does not answer
    set: *silent
    inputs: { managers: [node3] }
    expect: { order: [demote, healthy] }

  - name: a healthy UCP is not changed
    world: worlds/healthy.yaml
    expect: { verdict: refused, message: nothing to replace }

  - name: a healthy manager is refused
    inputs: { managers: [node2] }
    expect: { verdict: refused, message: UCP is healthy on node2 }

  - name: a worker is refused
    inputs: { managers: [node4] }
    expect: { verdict: refused, message: node4 is not a manager }

  - name: the healthy managers must be a majority
    set: { ucp.managers.node2.ping: unhealthy }
    expect: { verdict: refused, message: but only 1 would remain }

  - name: no manager is replaced while UCP's tool runs
    set: { ucp.busy: { node3: running } }
    expect: { verdict: refused, message: wait until the tool has ended }

  - name: a drained manager is refused
    set: { swarm.nodes.ccccnode3cccccccccccccccc.availability: drain }
    expect: { verdict: refused, message: --availability active }

  - name: a locked manager is refused
    set: { swarm.engines.node3.local_state: locked }
    expect: { verdict: refused, message: swarm/unlock }

  - name: a manager behind a network cut is refused
    set: { swarm.managers.ccccnode3cccccccccccccccc.reachability: unreachable }
    expect: { verdict: refused, message: Repair the network }

  - name: a worker with old databases is reported
    set: { ucp.managers.node4: { answers: true, ping: silent, kv: stopped, auth: stopped } }
    expect: { verdict: refused, message: node4 is not a manager of the swarm }

  - name: without UCP's quorum, the run is refused
    world: worlds/forced.yaml
    expect: { verdict: refused, message: ucp-kv has no quorum }

  - name: without UCP, the run is refused
    world: worlds/no-ucp.yaml
    expect: { verdict: refused, message: UCP is not installed }

  - name: without the swarm's quorum, the run is refused
    world: worlds/lost-quorum.yaml
    expect: { verdict: refused, message: swarm/recover-quorum }

  - name: a split brain is refused
    set: &split
      swarm.split: true
      swarm.leaders:
        aaaanode1aaaaaaaaaaaaaaaa: { name: node1, named_by: [node1] }
        bbbbnode2bbbbbbbbbbbbbbbb: { name: node2, named_by: [node2] }
    expect: { verdict: refused, message: two swarms }

  - name: if a second manager fails during the first wait, no manager is demoted
    happen: { grace: { ucp.managers.node2.ping: unhealthy } }
    expect: { exit: 1, state: state.swarm.quorum.voters == 3 }

  - name: if a second manager fails later, the old databases are not deleted
    happen: { stable: { ucp.managers.node2.ping: unhealthy } }
    expect: { exit: 1, never: [databases] }

  - name: if the demotion fails, the manager does not leave
    fail: { demote: failed }
    expect: { exit: 1, never: [leave] }

  - name: a manager that stays a member of Raft does not leave
    fail: { demote: half }
    expect: { exit: 7, never: [leave] }

  - name: an error after the demotion stops the run
    fail: { demote: late_error }
    expect: { exit: 1, never: [leave] }

  - name: if the record of a lost manager stays, no machine joins
    world: worlds/one-down.yaml
    attest: [node3]
    fail: { lost: failed }
    expect: { exit: 1, never: [join] }

  - name: if a lost manager is only demoted, no machine joins
    world: worlds/one-down.yaml
    attest: [node3]
    fail: { lost: half }
    expect: { exit: 1, never: [join] }

  - name: an error after the removal of a lost manager stops the run
    world: worlds/one-down.yaml
    attest: [node3]
    fail: { lost: late_error }
    expect: { exit: 1, never: [join] }

  - name: if no new machine comes, the run stops
    world: worlds/one-down.yaml
    attest: [node3]
    fail: { machine: timeout }
    expect: { exit: 1, never: [join] }

  - name: a node that does not leave keeps its databases
    fail: { leave: failed }
    expect: { exit: 1, never: [databases] }

  - name: if the old record stays, the node does not join
    fail: { remove: failed }
    expect: { exit: 1, never: [join] }

  - name: an error after the removal of the record stops the run
    fail: { remove: late_error }
    expect: { exit: 1, never: [join] }

  - name: a node that keeps its old databases does not join
    fail: { databases: failed }
    expect: { exit: 1, never: [join] }

  - name: a failed join stops the run
    fail: { join: failed }
    expect: { exit: 1, never: [healthy] }

  - name: a join that continues in the background has an unknown outcome
    fail: { join: slow }
    expect: { exit: 7, never: [healthy] }

  - name: a join on the wrong side of a split brain has an unknown outcome
    happen: { join: *split }
    fail: { join: lands_apart }
    expect: { exit: 7, never: [healthy] }

  - name: a join through a wrong address of the leader has an unknown outcome
    happen: { join: { swarm.managers.aaaanode1aaaaaaaaaaaaaaaa.addr: "10.9.9.9:2377" } }
    fail: { join: pending }
    expect: { exit: 7, never: [healthy] }

  - name: the run fails if UCP does not start on the new manager
    fail: { healthy: timeout }
    expect: { exit: 1, never: [services] }

  - name: overlay networks that stay split do not stop the run
    happen: { overlay: { swarm.gossip_gap: { from: node1, missing: [node4], is_new: true } } }
    fail: { overlay: timeout }
    expect: { exit: 0, order: [overlay] }

  - name: a service without its tasks does not make the replacement fail
    set: { swarm.services.web: { mode: replicated, desired: 2, running: 1, spread: {} } }
    fail: { services: timeout }
    expect: { exit: 0 }

  - name: a manager that fails at the end is reported
    happen: { services: { ucp.managers.node2.ping: unhealthy } }
    expect: { exit: 11, message: UCP is healthy on node2 }

  - name: the volumes are copied first, and a failed copy stops the run
    fail: { "copy[node3]": failed }
    expect: { exit: 1, never: ["demote"] }

  - name: the operator can do without the copy
    inputs: { copy_aside: false }
    expect: { order: ["demote"], never: ["copy[node3]"] }

  - name: a label that waits for a volume is remaining work
    set:
      swarm.services.db: { id: db1, mode: replicated, desired: 1, running: 0, spread: {}, homes: [],
        volumes: [data], local_volume: true, constraints: ["node.labels.db==1"] }
      swarm.places: { node2: { config: place, node_id: old, role: worker, labels: { db: "1" } } }
    expect: { exit: 11, message: holds back the label db=1 }

  - name: a service that does not get its tasks back is reported
    set: { swarm.services.web: { mode: replicated, desired: 2, running: 2, spread: {} } }
    happen:
      services:
        swarm.services.web: { mode: replicated, desired: 2, running: 1, spread: {},
          problems: [{ kind: rejected, tasks: 1, what: a cause, next: an advice }] }
    fail: { services: timeout }
    expect: { exit: 11, message: "cannot run: web 1/2" }

  - name: a standalone container is brought back
    set: &with_proxy
      swarm.engines.node1.standalone:
        containers: [{ name: proxy, has_policy: true, networks: {} }]
    expect: { order: [containers] }

  - name: a standalone container that stays down is named
    set: *with_proxy
    happen: { containers: { swarm.engines.node1.standalone: null } }
    fail: { containers: failed }
    expect: { exit: 11, message: docker start proxy }
