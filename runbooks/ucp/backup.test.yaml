# Three managers and a worker with UCP 3.2.5, all healthy. Some cases start from another state.
runbook: ucp/backup
world: worlds/healthy.yaml
inputs: { file: /backups/ucp.tar }

cases:
  - name: a backup is made on a healthy manager that is not the leader
    expect:
      verdict: safe
      plan: { again: skip }
      order: [backup]
      state: [ ucp.problem_summary(state.ucp) == "" ]

  - name: if one manager is down, the backup is made, and the unhealthy UCP is reported
    world: worlds/one-down.yaml
    expect: { exit: 11, order: [backup], message: "UCP is unhealthy: GET /_ping of node3" }

  - name: MKE 3.8 is backed up with its own image, and keeps running
    world: worlds/mke-healthy.yaml
    expect:
      plan: { again: skip }
      order: [backup]
      state: [ ucp.default_image(state.ucp.version) == "mirantis/ucp:3.8.10" ]

  - name: with UCP 3.1, the other managers keep UCP available during the backup
    set: { ucp.version: 3.1.4 }
    expect: { order: [backup, again] }

  - name: with UCP 3.1, a backup on the last healthy manager is refused without allow_outage=true
    set:
      ucp.version: 3.1.4
      ucp.managers.node1.ping: unhealthy
      ucp.managers.node3.ping: unhealthy
    expect: { verdict: refused, message: UCP would be unavailable during the backup }

  - name: with allow_outage=true, the backup is made
    set:
      ucp.version: 3.1.4
      ucp.managers.node1.ping: unhealthy
      ucp.managers.node3.ping: unhealthy
    inputs: { file: /backups/ucp.tar, allow_outage: true }
    expect: { exit: 11, order: [backup], message: The backup is complete }

  - name: a failed backup is reported, and UCP stays healthy
    fail: { backup: failed }
    expect: { exit: 1, message: backup, state: [ ucp.problem_summary(state.ucp) == "" ] }

  - name: with UCP 3.1, a failed backup can leave UCP stopped on its manager
    set: { ucp.version: 3.1.4 }
    fail: { backup: fails }
    expect:
      exit: 1
      never: [again]
      state: [ state.ucp.managers.node2.kv == "stopped", state.ucp.quorum.held ]

  - name: if the answer to the backup is lost, its outcome is unknown
    fail: { backup: lost }
    expect: { exit: 7, order: [backup], state: [ ucp.problem_summary(state.ucp) == "" ] }

  - name: if UCP does not become healthy after the backup, this is reported
    set: { ucp.version: 3.1.4 }
    happen:
      again: { ucp.managers.node2.ping: unhealthy }
    fail: { again: timeout }
    expect: { exit: 11, message: "UCP is unhealthy: GET /_ping of node2" }

  - name: if UCP loses its quorum during the backup, this is reported
    set: { ucp.version: 3.1.4 }
    happen:
      again: { ucp.quorum.held: false }
    fail: { again: timeout }
    expect: { exit: 11, message: UCP has lost its quorum }

  - name: without UCP, there is nothing to back up
    world: worlds/no-ucp.yaml
    expect: { verdict: refused, message: quorate run ucp/restore-from-backup }

  - name: if it is not known whether UCP is installed, the backup is refused with the reason
    set:
      ucp.doubt: parts
      ucp.installed:
        $unobserved: "the swarm has the service ucp-manager-agent, but no part of UCP was found"
    expect: { verdict: refused, message: no part of UCP was found }

  - name: if the swarm has no quorum, the message names the runbooks to run
    world: worlds/lost-quorum.yaml
    expect: { verdict: refused, message: quorate run ucp/recover-without-backup }

  - name: if UCP has no quorum, the message names the runbooks to run
    world: worlds/forced.yaml
    expect: { verdict: refused, message: UCP has lost its quorum }

  - name: a split brain is refused
    set:
      swarm.split: true
    expect: { verdict: refused, message: two swarms with one ID }

  - name: a backup of a worker is refused
    inputs: { file: /backups/ucp.tar, node: node4 }
    expect: { verdict: refused, message: node4 is not a manager }

  - name: a backup of a manager that is down is refused
    world: worlds/one-down.yaml
    inputs: { file: /backups/ucp.tar, node: node3 }
    expect: { verdict: refused, message: node3 is not a manager that answers }

  - name: an image of another version is refused
    inputs: { file: /backups/ucp.tar, image: "docker/ucp:3.1.4" }
    expect: { verdict: refused, message: Only the installed version can make the backup }

  - name: an image whose tag is not a version is refused
    inputs: { file: /backups/ucp.tar, image: "registry.example:5000/ucp:latest" }
    expect: { verdict: refused, message: is not a version }

  - name: an engine without the image is refused
    set: { docker.nodes.node2.images: {} }
    expect: { verdict: refused, message: does not have the image docker/ucp:3.2.5 }
