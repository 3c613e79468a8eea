title: Write the address of the primary into the settings of a member
helper: true
inputs:
  node: { type: node, required: true, description: The member }
  primary: { type: node, required: true, description: The member that it must follow }
  wait: { type: boolean, default: false, description: Wait until the member streams }
vars:
  # A member that was always the primary has no login, and gets that of the new primary.
  has_login: ${{ cluster.with.login ~= nil or cluster.members[inputs.node].value.has_login }}
  owner: ${{ vars.has_login and inputs.node or inputs.primary }}
  # A step that reads `cluster` first waits for a new look at all members.
  login: >-
    ${{ postgresql.login(cluster, inputs.node, inputs.primary, cluster.with.login, vars.owner) }}
  env: >-
    ${{ postgresql.extend(postgresql.link_env(cluster, inputs.node, inputs.primary, site), {
      NEW_SLOT = postgresql.slot_for_follower(cluster, inputs.node, inputs.primary),
      MOVED_SLOTS = postgresql.slots_of(cluster, { inputs.primary }) }) }}
steps:
  - id: login
    title: Read the replication login on ${{ vars.owner }}
    on: ${{ vars.owner }}
    become: postgres
    cwd: /
    env: ${{ vars.login.env }}
    script: scripts/read-login.sh
    secret: true
    repeatable: true
    effect: {}

  - id: write
    title: Set primary_conninfo on ${{ inputs.node }}
    on: ${{ inputs.node }}
    become: postgres
    cwd: /
    env: ${{ vars.env }}
    stdin: ${{ steps.login.outputs.stdout }}
    script: scripts/set-primary.sh
    repeatable: true
    effect: {}

  - id: stream
    title: Wait until ${{ inputs.node }} streams
    if: >-
      inputs.wait and not (contains(cluster.following, inputs.node) and
      postgresql.facts(cluster, inputs.node).source == site.nodes[inputs.primary].address)
    on: ${{ inputs.node }}
    become: postgres
    cwd: /
    env: ${{ vars.env }}
    script: scripts/await-stream.sh
    repeatable: true
    effect: {}
