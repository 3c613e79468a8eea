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

functions.accept_outage = func {
  summary = "accept_outage(swarm, runbook, inputs) → a fix that lets this backup runbook stop the only manager",
  call = function(s, runbook, given)
    local fix = { advice = "To accept this outage", runbook = runbook, accept = list{ "swarm.held_quorum" },
                  inputs = { file = given.file, folder = given.folder, key_file = given.key_file, outage = true } }
    if seen(s.cluster, "autolock") == "on" and not given.key_file then
      fix.advice = fix.advice .. ", write the unlock key into a file (docker swarm unlock-key -q), and name that file"
      fix.inputs.key_file = "FILE"
    end
    return fix
  end,
}

functions.is_same_engine = func {
  summary = "is_same_engine(a, b) → whether two versions differ at most in their build, as 20.10.24 and 20.10.24+dfsg1",
  call = function(a, b) return b ~= nil and string.match(a, "^[^+]*") == string.match(b, "^[^+]*") end,
}

-- At the address of the backup, the other nodes need no change. A node of the swarm can have got this address, and is never the
-- first choice.
functions.node_of_backup = func {
  summary = "node_of_backup(swarm, node, address) → name of the machine for a backup that was made on `node` at `address`. " ..
    "The function prefers a machine that answers and is not a worker, then this address, and then this name",
  call = function(s, node, its_address)
    return sorted(keys(s.engines), function(name)
      local e = s.engines[name]
      local usability = not e.answers and 1 or e.node_id and not e.control and 2 or 0
      local likeness = address.same_host(e.address, its_address) and 0 or name == node and 1 or 2
      return usability .. likeness .. name
    end)[1]
  end,
}

return functions
