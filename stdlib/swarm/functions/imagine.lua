-- The faults of a swarm for `quorate check --live`.

local applications, upkeep = library "swarm/applications", library "common/upkeep"
local imagine = {}

local function lose(s, names)
  local state = { swarm = copy(s) }
  for _, name in ipairs(names) do lib.vanish(state, name) end
  return state
end

local function empty_machine(e)
  return { answers = true, local_state = "inactive", control = false, members = {}, swarm_dir = "empty", key_locked = false,
           address = e.address, site_address = e.site_address, host = e.host, version = e.version, root_dir = e.root_dir }
end

local function lose_each(s, id, title, lost)
  return { id = id, title = title, lost = lost, states = map(lost, function(names) return lose(s, names) end) }
end

-- Empty machines with the same addresses and engines have replaced all managers. Only the workers still know the old ones.
local function replace_managers(s, managers)
  local after = lose(s, managers).swarm
  for _, name in ipairs(managers) do
    after.engines[name] = empty_machine(s.engines[name])
    after.engines[name].machine = s.engines[name].machine and copy(s.engines[name].machine)
  end
  after.cluster, after.nodes, after.services = { autolock = "unknown" }, {}, {}
  return after
end

-- Without a backup, the plan for a backup of today still shows what a restore needs.
local function imagine_backup(s, name)
  local e = s.engines[name]
  return { found = true, readable = true, encrypted = false, kind = "swarm", node = name, address = e.address, age = 0,
           engine = e.version, unlock_key = s.cluster.autolock == "on" }
end

local function lose_all(state, now, managers)
  local s = state.swarm
  local fault = upkeep.restore_fault(state, now, "swarm", "the swarm", "swarm/restore")
  fault.states = list{ { swarm = replace_managers(s, managers),
                         backup = not fault.file and imagine_backup(s, managers[1]) or nil } }
  fault.lost, fault.are_replaced = list{ managers }, true
  fault.warnings = list{ applications.warn_of_volumes(state) }
  return fault
end

imagine.imagine_faults = func {
  summary = "imagine_faults(state, now) → the faults for check --live",
  call = function(state, now)
    local s, faults = state.swarm, list{}
    if applications.explain_engines(state) then return faults end
    local managers = keys(filter(s.engines, function(e) return e.answers and e.control end))
    if not swarm.has_quorum(s) or s.split then return nil, "it has no single leader now" end
    local voters = s.quorum.voters
    if #managers < voters then return nil, "quorate reaches only " .. #managers .. " of its " .. voters .. " managers" end
    if voters > 2 then
      faults[1] = lose_each(s, "leader-lost", "a manager is lost", map(managers, function(name) return list{ name } end))
    end
    if voters > 1 then
      faults[#faults + 1] = lose_each(s, "majority-lost", voters - 1 .. " of " .. voters .. " are lost",
        map(managers, function(survivor) return filter(managers, function(name) return name ~= survivor end) end))
    end
    faults[#faults + 1] = lose_all(state, now, managers)
    faults[1].problems = list(faults[1].problems or {})
    for name, e in pairs(s.engines) do
      local problem = library "swarm/startup".stop_refusal(name, e)
      if problem then table.insert(faults[1].problems, problem) end
    end
    for name, service in pairs(filter(seen(s, "services") or {}, function(x) return (x.movable_volumes or {}).can_move end)) do
      local volumes, found = library "swarm/volumes", service.movable_volumes
      local advice = volumes.advise_on_risk(name, found)
      if found.old_nodes or found.removed_node then advice = "It may have moved before, so first run " .. suggest("diagnose") end
      table.insert(faults[1].problems, { text = volumes.describe_risk(name, found) .. ". " .. advice, risk = "volume-" .. name })
    end
    return faults
  end,
}

imagine.imagine_loss = func {
  summary = "imagine_loss(swarm, nodes) → the swarm without these machines, for check --live",
  call = function(s, nodes)
    local own = filter(nodes, function(name) return s.engines[name] ~= nil and s.engines[name].answers end)
    return own[1] and lose(s, own).swarm
  end,
}

imagine.imagine_return = func {
  summary = "imagine_return(swarm, healthy) → the swarm with empty machines instead of the lost ones, for check --live",
  call = function(s, healthy)
    local after = copy(s)
    for name, e in pairs(healthy.engines) do
      if e.answers and not s.engines[name].answers then after.engines[name] = empty_machine(e) end
    end
    return after
  end,
}

return imagine
