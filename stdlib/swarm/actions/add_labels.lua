-- Add labels to a node, and optionally set its availability: POST /nodes/{id}/update.

return action {
  summary  = "Add labels to a node",
  describe = "add labels to ${node_id}",
  inputs   = { node_id = { type = "string", required = true, description = "ID of the node" },
               labels = { type = "map", required = true, description = "the labels. Other labels of the node stay" },
               availability = { type = "string", enum = { "active", "pause", "drain" }, description = "new availability" } },
  changes  = { "swarm" },
  targets  = { "node_id" },
  on_unknown = "again",

  effect = function(state, with)
    local n = state.swarm.nodes[with.node_id]
    if not n or not lib.decides(state.swarm) then
      return false, lib.refusal(state.swarm, not n and "the swarm has no node with this ID")
    end
    n.labels, n.availability = n.labels or {}, with.availability or n.availability
    for key, value in pairs(with.labels) do n.labels[key] = value end
    library "swarm/placement".predict_home(state.swarm, state.swarm, with.node_id)
  end,

  run = function(ctx, with)
    local via, engine = lib.spokesman(ctx)
    lib.update_node(ctx, via, engine, with.node_id, function(spec)
      spec.Labels, spec.Availability = spec.Labels or {}, with.availability or spec.Availability
      for key, value in pairs(with.labels) do spec.Labels[key] = value end
    end)
    return {}
  end,
}
