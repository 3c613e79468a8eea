-- The finding about engines that do not start, and the functions of swarm/start.

local address, startup, text = library "common/address", library "swarm/startup", library "common/text"
local m = {}

m.startable_engines = func {
  summary = "startable_engines(swarm[, attested]) → the engines that are stopped or need a restart, and that quorate may start",
  call = function(s, attested)
    local function is_wanted(name) return not contains(attested or {}, name) end
    local ready, blocked = startup.candidates(s)
    return filter(#ready > 0 and ready or blocked, is_wanted)
  end,
}

m.danger_of_starting = func {
  summary = "danger_of_starting(swarm, name, attested) → why this engine must stay off, or \"\"",
  call = function(s, name, attested)
    if contains(attested, name) then return "You have attested that " .. name .. " never starts again with its old state" end
    return startup.danger(s, name) or ""
  end,
}

m.obstacle_to_starting = func {
  summary = "obstacle_to_starting(swarm, names, attested) → why quorate does not start these engines, or \"\"",
  call = function(s, names, attested)
    for _, name in ipairs(names) do
      if contains(attested, name) then return swarm.danger_of_starting(s, name, attested) end
      local why = startup.refusal(s, name) or startup.manual_work(name, s.engines[name])
      if why then return why end
    end
    return ""
  end,
}

local function examined(s, names) return filter(names, function(name) return (s.engines[name] or {}).startup ~= nil end) end

m.doubt_about_starting = func {
  summary = "doubt_about_starting(swarm, names) → a warning if quorate cannot see whether these managers were replaced, or \"\"",
  call = function(s, names) return startup.doubt(s, examined(s, names)) or "" end,
}

m.cheaper_start = func {
  summary = "cheaper_start(swarm) → a warning for a force or a restore if managers may still have their state, or \"\"",
  call = function(s)
    local names = not swarm.has_quorum(s) and library "swarm/data_root".list_missing_managers(s) or list{}
    if names[1] then
      return "The state of " .. text.few_names(names) .. " can be intact, so try this first. " ..
        library "swarm/data_root".advise(s.engines, names) .. "."
    end
    if not startup.replaces_recovery(library "swarm/unused".without(s)) then return "" end
    return "Managers that do not run still have their state. Starting them loses nothing. To see how: " .. suggest("diagnose")
  end,
}

m.start_items = func {
  summary = "start_items(swarm, names) → the engines to start, as a list of " ..
    "{ name, node_id, runs, locked, empty, demoted, damaged, managers }, " ..
    "with the managers first",
  call = function(s, names)
    return map(sorted(examined(s, names), function(name) return s.engines[name].startup.role or "" end), function(name)
      local e = s.engines[name]
      return { name = name, node_id = e.startup.node_id, runs = e.answers, locked = e.local_state == "locked",
               demoted = not e.answers and e.startup.has_old_role and
                 (s.nodes[e.startup.node_id] or {}).role == "worker" or false,
               empty = startup.must_start_empty(s, e), damaged = copy(e.startup.damaged),
               managers = contains(e.startup.damaged, startup.peers_file) and startup.known_managers(s) or {} }
    end)
  end,
}

local function predict_manager(s, name, e, u)
  local members = copy(u.members)
  members[u.node_id] = members[u.node_id] or address.with_port(e.address, 2377)
  for id, addr in pairs(swarm.has_quorum(s) and {} or members) do
    local _, owner = find(s.engines, function(other) return address.same_host(other.address, addr) end)
    s.managers[id] = s.managers[id] or { name = owner, addr = addr, answers = false, in_raft = true, members = list{} }
  end
  local own = s.managers[u.node_id]
  own.name, e.key_locked = name, u.is_locked
  if u.is_locked and not swarm.has_quorum(s) then
    e.local_state, e.node_id, e.stored_id = "locked", nil, u.node_id
  else
    e.control, own.answers, own.reachability, own.members = true, true, "unknown", keys(s.managers)
  end
end

local function predict_empty(s, e, u)
  e.answers, e.local_state, e.swarm_dir, e.root_dir, e.members = true, "inactive", "empty", u.root, {}
  e.why, e.closed, e.startup = nil, nil, nil
  local n = s.nodes[u.node_id]
  if n then e.host, n.ghost, n.why = n.host, true, "its engine is in no swarm" end
end

-- An engine that has started without a leader is "pending" until the swarm has one. A manager among them can lack
-- ControlAvailable, although it votes (seen on Docker Engine 20.10.24).
local function predict_waiting_engines(s, names)
  local waiting = filter(s.engines, function(e, name)
    return e.answers and e.local_state == "pending" and not e.has_old_root and contains(names, name)
  end)
  for _, e in pairs(waiting) do
    local member = s.managers[e.node_id or ""]
    if member then e.control, member.answers = true, true end
  end
  lib.settle(s)
  for _, e in pairs(s.quorum.held and waiting or {}) do e.local_state, e.error = "active", nil end
end

m.after_start = func {
  summary = "after_start(swarm, names) → the predicted swarm when these engines have started",
  call = function(before, names)
    local s, ids = copy(before), {}
    for _, name in ipairs(examined(before, names)) do
      local e, u = s.engines[name], before.engines[name].startup
      local may_start = not startup.refusal(before, name)
      if may_start and startup.must_start_empty(before, before.engines[name]) then
        predict_empty(s, e, u)
      elseif may_start then
        e.answers, e.local_state, e.node_id, e.swarm_dir, e.root_dir = true, "active", u.node_id, "present", u.root
        e.why, e.closed, e.error, e.startup, e.is_folder_unused, ids[name] = nil, nil, nil, nil, nil, u.node_id
        if u.role == "manager" then predict_manager(s, name, e, u) end
        e.members = map(s.managers, "addr")
      end
    end
    -- Without a leader, the probe has read no records. In a resumed run, an engine can run before its record is ready.
    for name, e in pairs(s.engines) do
      if e.answers and (next(s.nodes) == nil or contains(names, name) and s.nodes[e.node_id or ""]) then ids[name] = e.node_id end
      local member = e.answers and contains(names, name) and s.managers[e.node_id or ""]
      if member then member.reachability = "unknown" end
    end
    predict_waiting_engines(s, swarm.has_quorum(before) and names or keys(s.engines))
    for name, id in pairs(s.quorum.held and ids or {}) do
      local e = s.engines[name]
      s.nodes[id] = s.nodes[id] or lib.new_record(name, e, e.control and "manager" or "worker", e.control)
      s.nodes[id].state = "ready"
    end
    return s
  end,
}

m.have_started = func {
  summary = "have_started(swarm, names) → whether these engines answer, and are in the swarm if enough managers run for a quorum",
  call = function(s, names)
    local has_quorum = swarm.has_quorum(s)
    if not has_quorum and s.quorum.answering >= (seen(s.quorum, "needed") or 1) then return false end
    return all(names, function(name)
      local e = s.engines[name]
      if not e then return true end -- the sample of a large swarm omits workers
      if not e.answers or e.local_state == "error" or startup.needs_start(e) then return false end
      if not has_quorum or e.local_state == "locked" or e.local_state == "inactive" then return true end
      local n, member = s.nodes[e.node_id or ""], s.managers[e.node_id or ""]
      return e.local_state == "active" and n ~= nil and n.state == "ready" and (not member or lib.is_available(member))
    end)
  end,
}

local function describe(s, names)
  local evidence = list{}
  for _, name in ipairs(take(names, 5)) do
    local e = s.engines[name]
    local u = e.startup
    evidence[#evidence + 1] = e.error and name .. " reports: " .. lib.error_text(e)
    evidence[#evidence + 1] = u.fatal and "journalctl -u docker on " .. name .. ": " .. u.fatal
    evidence[#evidence + 1] = u.fatal and u.changed and u.changed .. " on " .. name .. " has changed since this error"
    evidence[#evidence + 1] = e.local_state == "inactive" and name .. " is in no swarm, but " .. u.root .. "/swarm has the " ..
      "state of a " .. u.role .. ". A restart loads it. Do NOT run docker swarm init or join there, because they delete it" or nil
    for _, file in ipairs(u.damaged) do
      evidence[#evidence + 1] = u.root .. "/swarm/" .. file .. " on " .. name .. " is damaged. It can be rebuilt"
    end
    evidence[#evidence + 1] = startup.refusal(s, name) or startup.must_start_empty(s, e) and
      "The Raft state of " .. name .. " is damaged. It can start without its swarm folder, and then join again" or nil
  end
  if swarm.has_quorum(s) and #startup.managers_among(s, names) > 0 then
    evidence[#evidence + 1] = "The swarm has its quorum, with " .. s.quorum.answering .. " of " .. s.quorum.voters .. " managers"
  end
  local has_failed = any(names, function(name) return s.engines[name].answers or s.engines[name].startup.fatal end)
  local verb = has_failed and " could not start" or text.plural(#names, " is stopped", " are stopped")
  if all(names, function(name) return s.engines[name].local_state == "inactive" end) then verb = " must restart" end
  return { what = text.plural(#names, "The engine of ", "The engines of ") .. text.few_names(names) .. verb, evidence = evidence }
end

local function with_start(s, names)
  local found, steps = describe(s, names), list{ (startup.doubt(s, names)) }
  local unexplained = filter(names, function(name) return not startup.is_explained(s, s.engines[name]) end)
  if #unexplained > 0 then
    steps[#steps + 1] = "Repair the cause that the log of " .. text.few_names(unexplained) .. " names (to give a node up " ..
      "instead, run `systemctl mask --now docker.socket docker` there). The log keeps this error until the next start"
  end
  if #steps == 0 then
    found.fix = { runbook = "swarm/start" }
  else
    found.advice = { text = table.concat(steps, ". ") .. ".", fix = list{ { advice = "Then", runbook = "swarm/start" } } }
  end
  return found
end

local function with_manual_work(s, names)
  local found = describe(s, names)
  local steps = map(take(names, 5), function(name) return startup.manual_work(name, s.engines[name]) end)
  found.advice = { text = table.concat(steps, ". ") .. ".",
                   fix = list{ { advice = "Then", runbook = "swarm/start", later = true } } }
  return found
end

local function with_copy(s, name)
  local found, folder = describe(s, list{ name }), s.engines[name].startup.root .. "/swarm"
  local afterwards = swarm.has_quorum(s) and "Then start the engine, and run quorate diagnose again" or
    "Then put this node's certificates/swarm-node.crt back, from a backup with the same swarm-node.key, and run quorate " ..
    "diagnose again. Without this file, start the engine, and use another manager or swarm/restore"
  found.advice = "Do NOT start the engine of " .. name .. " yet. First run there: cp -a " .. text.shell_word(folder) .. " " ..
    text.shell_word(folder .. ".saved") .. ". " .. afterwards
  return found
end

m.engine_stopped = finding {
  summary = "A machine runs, but its engine is stopped or could not start",
  description = "quorate reads the log and the swarm folder of the engine over ssh.",
  causes = {
    "The engine was stopped, or does not start with its machine.",
    "A power cut has damaged tasks.db or state.json in the swarm folder.",
    "The disk is full, or daemon.json has a mistake.",
  },
  remedy = "Free space or correct the configuration, if necessary. Then run swarm/start. This keeps the state of the node.",
  severity = "fault",
  is_cause = true,
  is_leftover = true,
  needs = { "swarm" },
  when = function(state)
    local s, r = state.swarm, list{}
    local ready, blocked = startup.candidates(s)
    local helps = swarm.has_quorum(s) or startup.replaces_recovery(s) or startup.precedes_unlock(s)
    -- A worker cannot bring the quorum back, so it must not delay the repair of the managers.
    local function add(names, with_advice)
      if #names == 0 then return end
      local is_next = helps and (swarm.has_quorum(s) or #startup.managers_among(s, names) > 0)
      r[#r + 1] = (is_next and with_advice or describe)(s, names)
    end
    add(ready, with_start)
    add(blocked, with_manual_work)
    for name in pairs(filter(s.engines, startup.would_erase_state)) do r[#r + 1] = with_copy(s, name) end
    local others = keys(filter(s.engines, function(e, name)
      return e.startup and not e.answers and not startup.would_erase_state(e) and startup.refusal(s, name)
    end))
    if #others > 0 then
      r[#r + 1] = describe(s, others)
      r[#r].severity, r[#r].what = "warning", "quorate does not start " .. text.few_names(others)
      for _, name in ipairs(swarm.has_quorum(s) and take(others, 5) or {}) do
        r[#r].evidence[#r[#r].evidence + 1] = startup.way_back_from_mask(name, s.engines[name])
      end
    end
    return r
  end,
}

m.engine_hangs = finding {
  summary = "A machine runs, but its engine does not answer",
  causes = { "The engine is still starting, its machine is overloaded, or the engine has a deadlock." },
  remedy = "Wait a minute. Then run swarm/restart, which kills the engine and starts it again. This keeps the state of the node.",
  severity = "fault",
  is_cause = true,
  needs = { "swarm" },
  when = function(state)
    local names = keys(filter(state.swarm.engines, "hangs"))
    if #names == 0 then return nil end
    return list{ { what = "dockerd runs on " .. text.few_names(names) .. ", but does not answer",
                   evidence = list{ "It can continue at any time with its old state, so it does not count as lost",
                                    table.unpack(library "swarm/trouble".list_errors(state.swarm, names)) },
                   advice = "Wait a minute, because the engine may be starting. If the machine is only overloaded, give the " ..
                     "engine more time with `timeout: 30s` in the site",
                   fix = library "swarm/restart_plan".fix(state.swarm, names) } }
  end,
}

return m
