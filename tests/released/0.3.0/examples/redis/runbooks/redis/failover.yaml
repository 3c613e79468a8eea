title: Promote the most advanced Redis replica
inputs:
  new: { type: node, default: "${{ state.redis.best }}", description: The new primary }
  password: { type: secret, from: "env:REDISCLI_AUTH", required: false }
preconditions:
  - check: inputs.new ~= nil and state.redis.members[inputs.new].position ~= 0
    message: The replica has no data, or none has an offset. Choose one with --input new=NODE.
steps:
  - id: fence
    for_each: ${{ state.redis.down }}
    on: ${{ item }}
    fences: ${{ item }}
    become: true
    command: [systemctl, mask, --now, "${{ site.settings.unit }}"]
    repeatable: true
    on_failure: continue
  - { id: promote, promotes: "${{ inputs.new }}", uses: "runbook:redis/set-primary",
      with: { node: "${{ inputs.new }}", password: "${{ inputs.password }}" } }
  - id: follow
    for_each: ${{ state.redis.alone }}
    joins: ${{ item }}
    uses: runbook:redis/set-primary
    with: { node: "${{ item }}", primary: "${{ inputs.new }}", password: "${{ inputs.password }}" }
    timeout: 15m
