-- Functions that choose the node for a backup or a restore.

local address = library "common/address"
local functions = {}

functions.best_backup_node = func {
  public = true,
  summary = "best_backup_node(swarm) → name of a manager that answers, if possible not the leader. If no manager answers, the result is the name of any node",
  call = function(s)
    local leads
    for _, id in ipairs(keys(s.managers)) do
      local m = s.managers[id]
      local e = m.name and s.engines[m.name]
      if e and e.answers and e.node_id == id and e.control then
        if id ~= s.leader then return m.name end
        leads = m.name
      end
    end
    return leads or keys(s.engines)[1]
  end,
}

-- What to do if swarm/backup refuses a manager.
functions.other_backup_node = func {
  summary = "other_backup_node(swarm) → a fix that backs up a manager which can be stopped now, or nil",
  call = function(s)
    for name, e in pairs(swarm.has_quorum(s) and s.engines or {}) do
      if e.control and swarm.is_working_manager(s, name) and not swarm.is_leader(s, name) and
        swarm.keeps_quorum_without(s, name) then
        return { advice = "Choose another manager", runbook = "swarm/backup", inputs = { node = name } }
      end
    end
    return nil
  end,
}

functions.is_same_engine = func {
  summary = "is_same_engine(a, b) → whether two versions differ at most in their build, as 20.10.24 and 20.10.24+dfsg1",
  call = function(a, b) return b ~= nil and string.match(a, "^[^+]*") == string.match(b, "^[^+]*") end,
}

-- A backup can only be restored on a machine that has the address of the node in the backup (https://github.com/docker/docs/issues/7931).
functions.node_of_backup = func {
  summary = "node_of_backup(swarm, node, address) → name of the engine at `address`, or else `node` if the site has it, " ..
    "or else any node",
  call = function(s, node, its_address)
    for name, e in pairs(s.engines) do
      if address.same_host(e.address, its_address) then return name end
    end
    if node and s.engines[node] then return node end
    return keys(s.engines)[1]
  end,
}

return functions
