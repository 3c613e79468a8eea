-- Set the availability of a node to active, pause or drain: POST /nodes/{id}/update with Availability.
-- With `active`, the node gets tasks. With `pause`, the node keeps its tasks, but gets no new tasks. With `drain`, the swarm stops the node's tasks, and starts
-- new tasks on other nodes (https://docs.docker.com/engine/swarm/manage-nodes/).

return action {
  summary  = "Set the availability of a node to active, pause or drain",
  describe = "set ${node_id} to ${availability}",
  inputs   = { node = { type = "node", description = "its name, for a node that gets a new ID in the same run" },
               node_id = { type = "string", required = true, description = "ID of the node" },
               availability = { type = "string", required = true, enum = { "active", "pause", "drain" }, description = "new availability" } },
  changes  = { "swarm" },
  targets  = { "node_id", "node" },
  on_unknown = "check",

  effect = function(state, with)
    local n = state.swarm.nodes[with.node_id]
    if not n or not lib.decides(state.swarm) then return false, lib.refusal(state.swarm, not n and "the swarm has no node with this ID") end
    n.availability = with.availability
  end,

  done = function(state, with)
    local n = state.swarm.nodes[with.node_id]
    return n and n.availability == with.availability and {} or false
  end,

  preview = function(ctx, with)
    local task_data, record = library "swarm/task_data", ((library "swarm/last_probe".get() or {}).nodes or {})[with.node_id]
    local node = with.availability == "drain" and record and record.name
    local loss = node and task_data.describe_volumes(task_data.read(ctx, node))
    return { text = loss and list{ loss } or nil }
  end,

  run = function(ctx, with)
    local via, engine = lib.spokesman(ctx)
    lib.update_node(ctx, via, engine, with.node_id, function(spec)
      if spec.Availability == with.availability then return false end
      spec.Availability = with.availability
    end)
    return {}
  end,
}
