-- Functions that choose the node for a backup or a restore.

local address = library "common/address"
local functions = {}

-- What the stop of each node costs, by its ID: { tasks, with_data, can_lose_data, can_end_service }
local function survey_tasks(s)
  local r = {}
  for _, service in pairs(seen(s, "services") or {}) do
    for id, n in pairs(service.spread or {}) do
      r[id] = r[id] or { tasks = 0, with_data = 0 }
      r[id].tasks, r[id].with_data = r[id].tasks + n, r[id].with_data + (service.has_data and n or 0)
      r[id].can_lose_data = r[id].can_lose_data or (service.movable_volumes or {}).can_move
      r[id].can_end_service = r[id].can_end_service or service.may_stay_down
    end
  end
  return r
end

functions.best_backup_node = func {
  public = true,
  summary = "best_backup_node(swarm) → name of a manager that answers, if possible not the leader, without local data, and " ..
    "with the fewest tasks. If no manager answers, the result is the name of any node",
  call = function(s)
    local costs = survey_tasks(s)
    local ids = filter(keys(s.managers), function(id)
      local e = s.engines[s.managers[id].name or ""]
      return e and e.answers and e.node_id == id and e.control
    end)
    local best = sorted(ids, function(id)
      local name, cost = s.managers[id].name, costs[id] or { tasks = 0, with_data = 0 }
      local e = s.engines[name]
      local may_fail = e.swarm_dir == "unknown" or library "swarm/startup".stop_refusal(name, e) or
        library "swarm/running".uses_overlay(e) and library "swarm/running".describe_inactive(s, name)
      local containers = #(seen(e, "standalone") or { containers = {} }).containers
      return string.format("%d %d %d %d %09d %09d %s", id == s.leader and 1 or 0, may_fail and 1 or 0,
                           cost.can_lose_data and 1 or 0, cost.can_end_service and 1 or 0, cost.with_data,
                           cost.tasks + containers, id)
    end)[1]
    return best and s.managers[best].name or keys(s.engines)[1]
  end,
}

functions.backup_origin = func {
  summary = "backup_origin(swarm, name) → the facts by which quorate recognizes a backup of this swarm after its loss",
  call = library "swarm/replacement".describe_origin,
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
