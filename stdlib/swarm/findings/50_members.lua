-- The findings about engines that have the state of a swarm, but are not members of the swarm that has the quorum.

local text = library "common/text"
local names_text, plural = text.few_names, text.plural
local findings = {}

local repairs = library "swarm/repairs"
local reset, settling = repairs.reset, library "swarm/settling"

local heirs, places, trouble = library "swarm/heirs", library "swarm/places", library "swarm/trouble"

local function manager_addresses(e) return names_text(sorted(values(e.members))) end

-- Sorts the engines that are outside the swarm into these lists of names:
-- - led: managers of another swarm that has a leader
-- - dropped: former managers of this swarm that have started with their old state
-- - foreign: managers without a leader that know no node of this swarm
-- - followers: the workers of the foreign managers
-- - unknown: other workers that this swarm has no record of
-- - confused: members of this swarm that do not know its leader, although the leader reaches them
local function sort_engines(s)
  local r = { led = list{}, dropped = list{}, foreign = list{}, followers = list{}, unknown = list{}, confused = list{} }
  local workers, foreign_ids = list{}, {}
  for name, e in pairs(s.engines) do
    local m, group = e.node_id and s.managers[e.node_id], nil
    local is_up = e.answers and e.node_id and (e.local_state == "active" or e.local_state == "pending")
    if e.answers and e.cluster_id and s.cluster.id and e.cluster_id ~= s.cluster.id and (e.leader or not e.control) then
      group = "led"
    elseif is_up and e.control and not m and e.leader ~= s.leader then
      group = (s.nodes[e.node_id] or any(e.members, function(_, id) return s.nodes[id] ~= nil end)) and "dropped" or "foreign"
    elseif is_up and e.control and m and e.local_state == "active" and m.reachability ~= "unreachable" and
      e.leader ~= s.leader then
      group = "confused"
    elseif is_up and not e.control and not s.nodes[e.node_id] and not library "merge".home(s, name) then
      workers[#workers + 1] = name
    end
    if group then r[group][#r[group] + 1] = name end
    if group == "foreign" then foreign_ids[e.node_id] = true end
  end
  for _, name in ipairs(workers) do
    local group = any(s.engines[name].members, function(_, id) return foreign_ids[id] end) and r.followers or r.unknown
    group[#group + 1] = name
  end
  return r
end

findings.outside_engines = func {
  summary = "outside_engines(swarm) → sorted names of the engines that the finding swarm.other_swarm describes",
  call = function(s)
    local r = list{}
    for _, names in pairs(swarm.has_quorum(s) and not s.split and sort_engines(s) or {}) do
      for _, name in ipairs(names) do r[#r + 1] = name end
    end
    return sorted(r)
  end,
}

local function errors_of(s, names)
  local r = map(take(names, 5), function(name)
    return name .. ": " .. lib.own_words(tostring(s.engines[name].error or "its engine reports no error"))
  end)
  for _, line in ipairs(trouble.list_errors(s, names)) do r[#r + 1] = line end
  return r
end

local function describe_led(s, name)
  local advice, fix, remedy = merge.suggestion(s)
  return { what = name .. " is in another swarm", advice = remedy or advice, fix = fix,
           evidence = list{ "Its swarm has the ID " .. s.engines[name].cluster_id .. ", and this swarm has the ID " ..
                            s.cluster.id } }
end

-- A former manager whose record still exists becomes a worker by itself after 25 to 40 s. Without a record, it stays pending
-- (seen on Docker Engine 20.10.24 and 28.5.2).
local function describe_dropped(s, names)
  local has_record = any(names, function(name) return s.nodes[s.engines[name].node_id] ~= nil end)
  local evidence = errors_of(s, names)
  evidence[#evidence + 1] = "The swarm removed " ..
    plural(#names, "this manager while it was", "these managers while they were") ..
    " off. If a majority of the old managers runs, they form a second swarm"
  return { what = names_text(names) .. plural(#names, " has", " have") .. " the state of a manager, but " ..
           plural(#names, "does", "do") ..
             " not know the leader", evidence = evidence, fix = reset(names),
           advice = has_record and "If the engine has just started, wait a minute, and run quorate diagnose again" or nil }
end

local function describe_foreign(s, managers, workers)
  local all_names, evidence = copy(managers), errors_of(s, managers)
  for _, name in ipairs(workers) do all_names[#all_names + 1] = name end
  if #workers > 0 then evidence[#evidence + 1] = "Its workers: " .. names_text(workers) end
  evidence[#evidence + 1] = names_text(managers) .. " may have the only copy of that swarm's services, secrets and configs"
  return { what = names_text(managers) .. plural(#managers, " is a manager", " are managers") ..
           " of another swarm, which has no quorum",
           evidence = evidence, fix = reset(sorted(all_names)),
           advice = "If you need that swarm, copy the site file, and remove the nodes of the swarm of " .. swarm.leader_name(s) ..
             " from the copy. " ..
             "Run quorate diagnose with the copy to recover that swarm. Then run it with the complete site file to merge both " ..
             "swarms" }
end

local function describe_unknown(s, names)
  return { what = names_text(names) .. plural(#names, " is a worker", " are workers") .. ", but this swarm has no record of " ..
           plural(#names, "it", "them"),
           evidence = map(take(names, 5), function(name)
             local e = s.engines[name]
             local tasks = seen(e, "tasks") and ", and still runs " .. names_text(keys(e.tasks)) or ""
             if next(e.members) == nil then return name .. " knows no manager" .. tasks end
             return name .. " looks for managers at " .. manager_addresses(e) .. tasks
           end),
           advice = "If " .. names_text(names) .. plural(#names, " belongs", " belong") ..
             " to another swarm that you need, remove " ..
             plural(#names, "it", "them") .. " from the site file", fix = reset(names) }
end

findings.other_swarm = finding {
  summary = "An engine belongs to another swarm",
  causes = {
    "A former manager has started with its old state after a recovery.",
    "A new swarm was created on the machine, or the machine has joined another one.",
    "The site file has machines of two swarms.",
  },
  remedy = "If the machine belongs to another swarm that you need, remove it from the site file. Otherwise use swarm/merge if " ..
    "the other swarm has a leader, and swarm/reset-node if it has none.",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    if not swarm.has_quorum(s) or s.split then return nil end
    local groups = sort_engines(s)
    if settling.hides_symptoms(s) then -- a former manager that has a record becomes a worker by itself
      groups.confused = list{}
      groups.dropped = filter(groups.dropped, function(name) return not s.nodes[s.engines[name].node_id] end)
    end
    local r = map(groups.led, function(name) return describe_led(s, name) end)
    if #groups.foreign > 0 then r[#r + 1] = describe_foreign(s, groups.foreign, groups.followers) end
    if #groups.dropped > 0 then r[#r + 1] = describe_dropped(s, groups.dropped) end
    for _, name in ipairs(filter(groups.confused, function(name) return not trouble.is_explained(s, name) end)) do
      r[#r + 1] = { what = name .. " has the state of a manager, but does not know the leader", evidence = errors_of(s, list{ name }),
                    advice = "Run quorate diagnose again in a minute. If nothing has changed, restart the engine of " .. name,
                      fix = reset(list{ name }) }
    end
    local is_replaced = #swarm.abandoned_workers(s) > 0 -- swarm.replaced has the way forward
    if #groups.unknown > 0 and not is_replaced then r[#r + 1] = describe_unknown(s, groups.unknown) end
    return r
  end,
}

local function how_to_stay_outside(names)
  return "If " .. names_text(names) .. " must stay outside the swarm, remove " .. plural(#names, "it", "them") ..
    " from the site file"
end

-- A machine that a run has not taken out of the swarm may be retired. Its advice makes `quorate repair` ask for an approval.
local function describe_waiting(s, names, is_due)
  local evidence, has_record, has_manager = list{}, false, false
  for _, name in ipairs(names) do
    local n = find(s.nodes, function(other, id) return other.name == name or heirs.all(s)[id] == name end)
    local former = places.all(s)[name] or n
    local settings = places.describe(places.complete(n or {}, former))
    evidence[#evidence + 1] = name .. " was a " .. tostring(former.role) .. (settings and " with " .. settings or "")
    has_record, has_manager = has_record or n ~= nil, has_manager or former.role == "manager"
  end
  local found = { what = names_text(names) .. plural(#names, " is", " are") .. " in no swarm, and can take the place of " ..
                    plural(#names, "a lost node", "lost nodes"), evidence = take(evidence, 10), fix = reset(names),
                  explains = has_manager and repairs.list_waiting_clusters(s) or nil }
  if is_due then
    found.what = "A run has taken " .. names_text(names) .. " out of the swarm, and has not joined " ..
      plural(#names, "it", "them") .. " again"
  end
  if is_due or has_record then -- the deletion of a record needs an approval anyway
    table.insert(found.evidence, how_to_stay_outside(names))
  else
    found.advice = how_to_stay_outside(names)
  end
  return found
end

findings.kept_place = finding {
  summary = "The swarm keeps the role and labels of a machine for its next join",
  description = "Before a node loses its record, quorate stores these facts in the labels of a config quorate-place-*.",
  causes = { "A run has stopped between the leave and the end of the join.", "A lost machine has not been replaced yet." },
  remedy = "Start the machine, and run quorate repair. If the machine is in the swarm again, or you have removed it from " ..
    "the site file, use swarm/clean-nodes.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local s, r = state.swarm, list{}
    if not swarm.has_quorum(s) or s.split then return nil end
    local unrestored, needless = swarm.unrestored_nodes(s), swarm.needless_places(s, list{})
    for name, place in pairs(places.all(s)) do
      local lacking, settings = find(unrestored, function(x) return x.name == name end), places.describe(place)
      local found = { what = "The swarm keeps the role and labels of " .. name .. " in the config " .. place.config,
                      evidence = list{ "It was a " .. tostring(place.role) .. (settings and " with " .. settings or "") },
                      fix = contains(needless, name) and { runbook = "swarm/clean-nodes" } or nil }
      if lacking then
        found.severity, found.what = "fault", name .. " has joined again, but lacks " .. lacking.text
      elseif swarm.awaits_manager_role(s, name) then
        found.severity, found.fix = "fault", reset(list{ name })
        found.what = name .. " is a worker, because a run has stopped before it joined as a manager"
      elseif not found.fix then
        found.advice = "When " .. name .. " runs and is in no swarm, quorate repair joins it. " .. how_to_stay_outside{ name }
      end
      local is_reported = swarm.can_join(s, name) or not lacking and swarm.waits_for_data(s, name)
      r[#r + 1] = not is_reported and found or nil -- see swarm.stale_record and swarm.data_missing
    end
    local _, why = seen(s, "places")
    return r, why and list{ "whether a run has left a machine outside the swarm (" .. why .. ")" } or nil
  end,
}

findings.unused_machine = finding {
  summary = "A machine of the site is in no swarm",
  causes = { "The machine was installed again after its record was deleted, or it is a spare machine." },
  remedy = "A spare or retired machine needs no repair. So quorate repair joins it only if --approve names the runbook: " ..
    "swarm/add-managers if the swarm needs it as a manager, otherwise swarm/reset-node.",
  severity = "warning",
  is_choice = true,
  needs = { "swarm" },
  when = function(state)
    local s, has_record = state.swarm, copy(places.all(state.swarm))
    if not swarm.has_quorum(s) or s.split then return nil end
    for id, n in pairs(s.nodes) do has_record[n.name or heirs.all(s)[id] or ""] = true end
    local names = keys(filter(s.engines, function(_, name) return swarm.can_join(s, name) and not has_record[name] end))
    if #names == 0 then return nil end
    local voters, fix = s.quorum.voters, reset(names)
    if (voters == 1 or voters % 2 == 0) and voters + #names >= swarm.next_manager_count(s) then
      fix = { runbook = "swarm/add-managers", inputs = { nodes = names } }
    end
    return list{ { what = names_text(names) .. plural(#names, " is", " are") .. " in the site file, but in no swarm", fix = fix,
                   advice = "A spare or retired machine needs no repair. quorate repair joins " .. plural(#names, "it", "them") ..
                     " only with --approve " .. fix.runbook } }
  end,
}

findings.stale_record = finding {
  summary = "The swarm has a record of a node that does not exist any more",
  causes = {
    "A machine has left the swarm, was installed again, or has joined with a new node ID.",
    "A run has stopped after the leave of a machine, and before its join.",
    "The promotion of a node has not finished.",
  },
  remedy = "Use swarm/replace-manager if the record still counts for the quorum. Use swarm/reset-node to join an empty " ..
    "machine with its former role and labels. swarm/clean-nodes deletes the other records.",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s, r, old = state.swarm, list{}, {}
    if not swarm.has_quorum(s) or s.split then return nil end
    for _, x in ipairs(swarm.old_records(s)) do old[x.node_id] = x end
    local outside, waiting, is_settling = swarm.outside_engines(s), repairs.waiting_machines(s), settling.is_settling(s)
    for _, is_due in ipairs(is_settling and {} or { true, false }) do
      local names = filter(waiting, function(name) return ((places.all(s)[name] or {}).is_due or false) == is_due end)
      r[#r + 1] = #names > 0 and describe_waiting(s, names, is_due) or nil
    end
    for id, n in pairs(s.nodes) do
      local x, e, name = old[id], n.name and s.engines[n.name], lib.label(n, id)
      local is_covered = is_settling or contains(waiting, heirs.name(s, id, n))
      local clean = x and { runbook = "swarm/clean-nodes", inputs = not x.certain and { nodes = list{ x.name } } or nil }
      local not_yet = "The record can be deleted as soon as the swarm reports the node as down. Run quorate diagnose again in " ..
                      "a minute"
      if n.ghost and n.in_raft then
        r[#r + 1] = repairs.with_replacement(s, {
          what = "The manager " .. name .. " has left the swarm, but still counts for the quorum",
          evidence = list{ tostring(n.why), "node ID " .. id },
          explains = swarm.can_join(s, name) and repairs.list_waiting_clusters(s) or nil })
      elseif heirs.all(s)[id] and n.in_raft then
        r[#r + 1] = repairs.with_replacement(s, {
          what = "The manager " .. name .. " is not available, and " .. heirs.all(s)[id] .. " can take its place",
          evidence = list{ "It had the name " .. (n.former or n.host) .. ", and the site has another machine for this name" },
          explains = heirs.waits(s, id) and repairs.list_waiting_clusters(s) or nil })
      elseif heirs.all(s)[id] and not is_covered then
        r[#r + 1] = { what = "The swarm still lists " .. name .. ", which " .. heirs.all(s)[id] .. " has replaced",
                      evidence = list{ "node ID " .. id }, fix = clean, advice = not clean and not_yet or nil }
      elseif n.ghost and not is_covered then
        r[#r + 1] = { what = "An old record of " .. name .. " is left", evidence = list{ tostring(n.why), "node ID " .. id }, fix = clean,
                      advice = not clean and not_yet or nil }
      elseif n.role == "manager" and not n.in_raft and not is_covered and not trouble.is_explained(s, name) and
          not (e and library "swarm/identity".is_broken(e)) and not contains(outside, name) then
        local runs = lib.engine_of(s, id) ~= nil
        local advice = runs and "A promotion can take a minute. If this lasts longer, restart the engine of " .. name ..
          ", and run quorate diagnose again" or
          e and e.refuses and library "swarm/leaderless".access_advice(list{ name }) or
          n.state == "ready" and "The node runs, but quorate cannot reach its engine. Add or correct its URL in the site file" or
            not_yet
        r[#r + 1] = { what = name .. " has the role of a manager, but is not a member of Raft",
                      evidence = list{ "node ID " .. id, table.unpack(trouble.list_errors(s, list{ name })) },
                      fix = clean or runs and reset(list{ name }) or nil, advice = not clean and advice or nil }
      end
    end
    return r
  end,
}

return findings
