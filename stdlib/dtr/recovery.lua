-- Decisions of the runbooks that repair or restore DTR.

local recovery = {}

recovery.most_replicas_after_repair = func {
  summary = "most_replicas_after_repair(dtr, nodes, join_on) → the largest odd number of replicas that an emergency repair " ..
    "can reach. nodes: site.nodes. join_on: the nodes for new replicas, by default best_join_nodes",
  call = function(d, nodes, join_on)
    return odd_at_most(1 + count(dtr.nodes_without_replica(join_on or dtr.best_join_nodes(d, nodes, 7), d)))
  end,
}

recovery.keeps_images = func {
  summary = "keeps_images(dtr, id, inputs) → whether the restored replica reuses the images of the old replica with this ID. " ..
    "inputs: those of dtr/restore-from-backup",
  call = function(d, id, inputs)
    return inputs.local_images == "unknown" and id == inputs.replica and dtr.has_images(d, id, inputs.node)
  end,
}

return recovery
