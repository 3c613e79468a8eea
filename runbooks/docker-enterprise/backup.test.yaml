# Three managers with UCP, a worker, and three replicas of DTR, all healthy.
runbook: docker-enterprise/backup
world: worlds/well.yaml
inputs: { folder: /backups }
unreachable:
  "postcondition: state.swarm.quorum.held": swarm/backup runs last and has the same postcondition

cases:
  - name: every layer is backed up
    expect:
      verdict: safe
      order: [dtr.backup, ucp.backup, swarm.stop, swarm.archive, swarm.start]
      state: [ state.swarm.quorum.held, ucp.problem_summary(state.ucp) == "" ]

  - name: layers that are not installed are skipped
    set: { dtr.installed: false, ucp.installed: false }
    expect: { plan: { dtr: skip, ucp: skip }, order: [swarm.archive] }

  - name: if it is not known whether UCP is installed, the backup is refused
    set:
      ucp.installed: { $unobserved: "these machines do not answer and could have UCP: node2" }
      ucp.doubt: silence
    expect: { verdict: refused, message: "could have UCP: node2. To back up only the swarm" }

  - name: if it is not known whether DTR is installed, the backup is refused
    set:
      dtr.replicas: {}
      dtr.installed: { $unobserved: "MSR 3 was found. It is another product" }
      dtr.doubt: product
    expect: { verdict: refused, message: "MSR 3 was found" }

  - name: if the swarm has no quorum, the backup is refused
    set: { swarm.quorum.held: false }
    expect: { verdict: refused, message: quorate run docker-enterprise/recover }

  - name: if UCP has no quorum, the backup is refused
    set: { ucp.quorum.held: false }
    expect: { verdict: refused, message: quorate run docker-enterprise/recover }

  - name: if DTR has no quorum, the backup is refused
    set: { dtr.quorum.held: false }
    expect: { verdict: refused, message: quorate run docker-enterprise/recover }

  - name: with one manager and no accepted outage, DTR is backed up, and no engine is stopped
    set: { swarm.quorum.voters: 1 }
    expect: { exit: 4, order: [dtr.backup], never: [swarm.stop] }

  - name: if the backup of DTR fails, this is reported, and the run stops
    fail: { dtr.backup: failed }
    expect: { exit: 1, never: [ucp.backup, swarm.stop] }

  - name: if the backup of UCP fails, this is reported, and no engine is stopped
    fail: { ucp.backup: failed }
    expect: { exit: 1, never: [swarm.stop] }

  - name: if the archive of the swarm fails, this is reported, and the engine is started again
    fail: { swarm.archive: failed }
    expect: { exit: 1, order: [swarm.stop, swarm.start] }

  - name: a service that does not get its tasks back is reported after all backups
    set: { swarm.services.web: { mode: replicated, desired: 2, running: 2, spread: {} } }
    happen:
      swarm.services:
        swarm.services.web: { mode: replicated, desired: 2, running: 1, spread: {},
          problems: [{ kind: rejected, tasks: 1, what: a cause, next: an advice }] }
    fail: { swarm.services: timeout }
    expect: { exit: 11, message: "cannot run: web 1/2", order: [dtr, ucp, swarm.archive] }
