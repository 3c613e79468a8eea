-- Functions for swarm/rebalance. The swarm does not move running tasks to a node that joins or returns
-- (https://docs.docker.com/engine/swarm/admin_guide/#force-the-swarm-to-rebalance).

local health, text = library "swarm/health", library "common/text"
local balance = {}

-- The number of tasks on each usable node that has tasks, and the number of nodes that could have a task, but have none.
local function read_loads(service, usable)
  local loads = {}
  for id, n in pairs(service.spread or {}) do
    if usable.has[id] then loads[#loads + 1] = n end
  end
  return loads, math.max(0, #usable.ids - (service.unsuitable_nodes or 0) - #loads)
end

local function is_uneven(service, usable)
  if service.mode ~= "replicated" or service.desired == 0 then return false end
  local loads, idle = read_loads(service, usable)
  local least, most = idle > 0 and 0 or math.huge, 0
  for _, n in ipairs(loads) do least, most = math.min(least, n), math.max(most, n) end
  return most - least >= 2
end

-- Why quorate rebalances a service only if the user names it, or nil.
local function reason_to_leave(service)
  local judgement = health.judge(service)
  if service.local_volume then return "local volumes" end
  if judgement == "paused" then return "a paused update" end
  if judgement == "updating" then return "a running update" end
  if judgement ~= "healthy" and judgement ~= "rolled_back" or (service.completed or 0) > 0 then return "missing tasks" end
  return service.constrained and "placement constraints" or nil
end

local function find_uneven(s)
  local r, usable = { chosen = list{}, left = list{} }, health.usable_nodes(s)
  for name, service in pairs(s.services) do
    if is_uneven(service, usable) then
      local reason = reason_to_leave(service)
      table.insert(reason and r.left or r.chosen, reason and name .. " (" .. reason .. ")" or name)
    end
  end
  return r
end

balance.is_spread_unevenly = func {
  summary = "is_spread_unevenly(swarm, name) → whether the service is replicated, and one suitable node has at least two tasks more than another",
  call = function(s, name)
    return s.services[name] ~= nil and is_uneven(s.services[name], health.usable_nodes(s))
  end,
}

balance.unbalanced_services = func {
  public = true,
  summary = "unbalanced_services(swarm) → sorted names of the replicated services for which one suitable node has at least two tasks " ..
    "more than another. Services with local volumes, missing tasks, an unfinished update or placement constraints are left out",
  call = function(s) return copy(once(s, find_uneven).chosen) end,
}

balance.left_unbalanced = func {
  summary = "left_unbalanced(swarm) → a sentence about the uneven services that unbalanced_services leaves out, after a " ..
            "space; or \"\"",
  call = function(s)
    local left = once(s, find_uneven).left
    return #left > 0 and " quorate leaves out " .. text.few_names(left) ..
      ", because a restart can lose data or tasks, or may not help." or ""
  end,
}

local function is_paused(s, name) return s.services[name] ~= nil and health.judge(s.services[name]) == "paused" end

balance.paused_services = func {
  summary = "paused_services(swarm, names) → the services in `names` that have a paused update",
  call = function(s, names) return filter(names, function(name) return is_paused(s, name) end) end,
}

-- A paused restart does not count, so that `resume --retry` can repeat a restart that has failed.
balance.has_paused_update = func {
  summary = "has_paused_update(swarm, name, accepted) → whether the service has a paused update, and is not in the list " ..
            "`accepted`",
  call = function(s, name, accepted)
    return is_paused(s, name) and not s.services[name].restart_paused and not contains(accepted, name)
  end,
}

balance.obstacle_to_restart = func {
  summary = "obstacle_to_restart(swarm, name, accepted, attested) → why quorate must not restart this service now, or \"\". " ..
            "`accepted`: see has_paused_update",
  call = function(s, name, accepted, attested)
    if not swarm.has_paused_update(s, name, accepted) then return swarm.second_start_risk(s, list{ name }, attested) end
    return "the update of " .. name .. " is paused, and a restart would continue it"
  end,
}

-- Each change of a service continues its paused update. But additional replicas must never stay.
balance.needs_scale_step = func {
  summary = "needs_scale_step(swarm, step, accepted) → whether this item of scale_steps must run. `accepted`: see " ..
            "has_paused_update",
  call = function(s, step, accepted)
    if swarm.has_paused_update(s, step.service, accepted) then return step.back and
      s.services[step.service].desired ~= step.to end
    return step.back or swarm.is_spread_unevenly(s, step.service)
  end,
}

-- Docker 1.13 and later can restart the tasks of a service with `docker service update --force`. With an earlier version, the service has to be scaled up and
-- down again (https://docs.docker.com/engine/swarm/admin_guide/#force-the-swarm-to-rebalance).
balance.rebalance_method = func {
  summary = "rebalance_method(swarm) → \"scale\" if an engine that answers is older than 1.13, else \"force\"",
  call = function(s)
    for _, e in pairs(s.engines) do
      local major, minor = string.match(e.answers and tostring(seen(e, "version")) or "", "^(%d+)%.(%d+)")
      if major and tonumber(major) == 1 and tonumber(minor) < 13 then return "scale" end
    end
    return "force"
  end,
}

-- quorate assumes that the swarm starts new tasks on the nodes with the fewest tasks. So quorate scales a service up in a few small steps, and then back to its
-- original number (https://docs.docker.com/engine/swarm/admin_guide/#force-the-swarm-to-rebalance).
balance.scale_steps = func {
  summary = "scale_steps(swarm, services) → list of {name, service, to, back}: each replicated service is scaled up in at most three steps, and back to its original number in one step. Each step that scales up adds one replica for each node that lacks tasks, but at least one",
  call = function(s, services)
    local r, usable = list{}, health.usable_nodes(s)
    for _, name in ipairs(services) do
      local service = s.services[name]
      if service and service.mode == "replicated" and #usable.ids > 0 then
        local loads, empty = read_loads(service, usable)
        local share = service.desired // math.max(1, #loads + empty)
        local idle, lack = share > 0 and empty or 0, empty > 0 and share or 0
        for _, has in ipairs(loads) do
          if has < share then idle, lack = idle + 1, math.max(lack, share - has) end
        end
        if idle == 0 then idle, lack = 1, 1 end
        for i = 1, math.min(lack, 3) do
          local to = service.desired + i * idle
          r[#r + 1] = { name = name .. "-" .. to, service = name, to = to, back = false }
        end
        r[#r + 1] = { name = name .. "-back", service = name, to = service.desired, back = true }
      end
    end
    return r
  end,
}

return balance
