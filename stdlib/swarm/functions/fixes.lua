-- Functions for the keys `fix` and `unplanned` of runbooks. Each function returns only fixes whose runbook accepts the state.

local repairs, startup, text = library "swarm/repairs", library "swarm/startup", library "common/text"
local fixes = {}

local function has_one_leader(s) return swarm.has_quorum(s) and not s.split and s.others == nil end

-- Whether an engine answers, but does not work as the node that the swarm expects.
local function needs_reset(s, e)
  if not e.answers or e.local_state == "inactive" or e.local_state == "locked" or e.node_id == s.leader then return false end
  local n, m = e.node_id and s.nodes[e.node_id], e.node_id and s.managers[e.node_id]
  return e.local_state ~= "active" or not n or n.role == "manager" and not (m and m.reachability == "reachable")
end

local function without_quorum(s)
  if startup.precedes_unlock(s) or not swarm.has_quorum(s) and startup.replaces_recovery(s) then
    return { advice = "To start the managers", runbook = "swarm/start" }
  end
  if #swarm.locked_engines(s) > 0 then return { advice = "To unlock the managers", runbook = "swarm/unlock" } end
  if seen(s.quorum, "held") == false and #swarm.survivors(s) > 0 and swarm.obstacle_to_forcing(s) == "" then
    local fix = repairs.recovery(s)
    fix.advice = "To recover the quorum"
    return fix
  end
  return nil
end

fixes.repair_fix = func {
  public = true,
  summary = "repair_fix(swarm) → the fix for the most urgent fault of the quorum, the engines or the records of nodes; nil if " ..
    "no runbook repairs one",
  call = function(s)
    if s.split or s.others then return { advice = "To choose the swarm to keep", runbook = "swarm/merge" } end
    if not swarm.has_quorum(s) or #swarm.locked_engines(s) > 0 then return without_quorum(s) end
    local move, leader = library "swarm/moves".certain(s, s.leader), swarm.leader_name(s)
    if move then
      local fix = repairs.change_address(s, { [leader] = move.new })
      fix.advice = "To give " .. leader .. " its new address in the swarm"
      return fix
    end
    local broken, stray = swarm.broken_managers(s), keys(filter(s.engines, function(e) return needs_reset(s, e) end))
    local foreign = swarm.with_foreign_state(s, broken)
    if #foreign > 0 then
      stray = foreign
    elseif #broken > 0 and swarm.obstacle_to_joining(s) == "" then
      return { advice = "If you cannot start or repair " .. text.names(broken), runbook = "swarm/replace-manager" }
    end
    if #stray > 0 and swarm.obstacle_to_reset(s, stray) == "" then
      return { advice = "If this lasts, clear " .. text.names(stray) .. ", and join again",
        runbook = "swarm/reset-node", inputs = { nodes = stray } }
    end
    local waiting = repairs.waiting_machines(s)
    if #waiting > 0 and swarm.obstacle_to_reset(s, waiting) == "" then
      return { advice = "To join " .. text.names(waiting) .. " again", runbook = "swarm/reset-node",
               inputs = { nodes = waiting } }
    end
    if #swarm.old_records(s, {}) > 0 then return { advice = "To delete old records of nodes", runbook = "swarm/clean-nodes" } end
    return nil
  end,
}

-- A fix for the runbook's own precondition keeps the other inputs of the user, so it must replace `managers` and `nodes` if the
-- user may have set them.
local function add_managers(s, total, chosen, named, wanted)
  local names = map(chosen, function(x) return x.name end)
  local risks = map(filter(chosen, "risk"), function(x) return ". " .. x.risk end)
  local is_default = total == swarm.next_manager_count(s) and total >= (wanted or 0)
  return { runbook = "swarm/add-managers", inputs = { managers = not is_default and total or nil,
    nodes = named and names or nil },
           advice = "To get " .. total .. " managers, add " .. text.names(names) .. table.concat(risks) }
end

-- The repair would be the operator's last command, and could leave the swarm with too few managers. Only a reset adds managers.
local function after_repair(s, wanted)
  local repair, voters = swarm.repair_fix(s), s.quorum.voters
  if not repair or not wanted then return list{ repair } end
  if repair.runbook == "swarm/reset-node" then
    for _, x in ipairs(swarm.reset_items(s, repair.inputs.nodes, "auto")) do
      voters = voters + (x.role == "manager" and 1 or 0) - (x.is_member and 1 or 0)
    end
  end
  local total = odd_at_most(math.min(wanted, count(filter(s.engines, "answers"))))
  return list{ repair, voters < total and
    { advice = "Afterwards, to add managers", runbook = "swarm/add-managers", inputs = { managers = total }, later = true } or nil }
end

-- The first fix uses only machines that can become managers without harm to a service. If these machines are too few, a second
-- fix names other workers, too.
fixes.manager_fixes = func {
  public = true,
  summary = "manager_fixes(swarm[, wanted[, names]]) → fixes that add managers from the machines of the site, as many as " ..
    "possible up to `wanted`. By default, `wanted` is the next odd number. " ..
    "names: the machines that the operator has named, which were too few",
  call = function(s, wanted, names)
    if not has_one_leader(s) then return list{ swarm.repair_fix(s) } end
    if not swarm.managers_agree(s) then return after_repair(s, not names and wanted) end
    local waiting = not names and repairs.waiting_machines(s) or list{}
    if any(swarm.reset_items(s, waiting, "auto"), function(x) return x.role == "manager" end) then
      return after_repair(s, wanted)
    end
    local risky
    for total = odd_at_most(math.max(wanted or 1, swarm.next_manager_count(s))), s.quorum.voters + 1, -2 do
      local chosen = swarm.new_managers(s, total, {}, "zone")
      if s.quorum.voters + #chosen == total then
        return list{ add_managers(s, total, chosen, #(names or {}) > 0, wanted), risky }
      end
      chosen = swarm.new_managers(s, total, keys(s.engines), "zone")
      if not risky and s.quorum.voters + #chosen == total then risky = add_managers(s, total, chosen, true, wanted) end
    end
    return list{ risky }
  end,
}

fixes.advice_for_managers = func {
  summary = "advice_for_managers(swarm[, wanted]) → what a person must do if manager_fixes has no fix, as a sentence that " ..
    "begins with a space; or \"\"",
  call = function(s, wanted)
    if #swarm.manager_fixes(s, wanted) > 0 then return "" end
    if any(s.nodes, function(n) return n.state == "ready" and not n.name end) then
      return " The swarm has workers that the site file lacks. Add them to the file, and use swarm/add-managers."
    end
    return " The site has too few other machines. Start machines that are in no swarm, " ..
      "add them to the site file, and use swarm/add-managers."
  end,
}

fixes.record_fixes = func {
  summary = "record_fixes(swarm, item) → the fixes for a record {name, node_id} that a run has left alone",
  call = function(s, item)
    local r, e = list{}, s.engines[item.name]
    if not has_one_leader(s) or not s.nodes[item.node_id] then return r end
    local old = find(swarm.old_records(s), function(x) return x.node_id == item.node_id end)
    if old then
      r[1] = { advice = "To delete its old record", runbook = "swarm/clean-nodes",
        inputs = (not old.certain or swarm.can_join(s, item.name)) and { nodes = list{ item.name } } or nil }
    end
    local has_joined_again = e and e.node_id and e.node_id ~= item.node_id
    if e and not has_joined_again and swarm.obstacle_to_reset(s, { item.name }) == "" then
      r[#r + 1] = { advice = "To join " .. item.name .. " again", runbook = "swarm/reset-node",
        inputs = { nodes = list{ item.name } } }
    end
    return r
  end,
}

-- A ghost cannot return, so its record does no harm. A recovery that has left this record alone lists it at the end.
fixes.recovery_problem = func {
  summary = "recovery_problem(swarm) → like problem_summary, but without the ghosts that do not count for the quorum",
  call = function(s)
    local function is_old(n) return n.ghost and not n.in_raft end
    if not any(s.nodes, is_old) then return swarm.problem_summary(s) end
    s = copy(s)
    s.nodes = filter(s.nodes, function(n) return not is_old(n) end)
    return swarm.problem_summary(s)
  end,
}

return fixes
