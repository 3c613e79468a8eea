local machine, nodes = library "app/machine", library "app/nodes"

return action(machine.declare {
  summary = "Join the empty machines of a restore to the swarm of its manager",
  describe = "join the machines that are outside the swarm",
  outputs = { kept = "the machines that have joined, and the volumes that are blocked there" },
  run = function(_, _, m)
    return { kept = table.concat(nodes.join(m), "\n") }
  end,
})
