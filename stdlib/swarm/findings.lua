-- The findings of `quorate diagnose` about the quorum and the nodes of a swarm. Each cause is reported once. Without a leader, swarm.no_quorum describes all
-- managers, so most other findings only apply if the swarm has its quorum.

local address = library "common/address"
local findings = {}

local names_text, plural = library "common/text".few_names, library "common/text".plural

local function has_quorum(s) return seen(s.quorum, "held") == true and not s.split end

-- Whether swarm.engine_error or swarm.locked describes this engine.
local function is_broken(e) return e.answers and (e.local_state == "error" or e.local_state == "pending" or e.local_state == "locked") end

-- ---- quorum ----------------------------------------------------------------------------------------------------------

findings.two_swarms = finding {
  summary = "Two swarms have the same ID",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    if not s.split then return nil end
    local sides = list{}
    for id, l in pairs(s.leaders) do
      sides[#sides + 1] = (l.name or id) .. " leads one swarm, according to " .. names_text(sorted(l.named_by))
    end
    local advice, fix = merge.suggestion(s)
    return list{ { what = "There are two swarms with the same ID", evidence = sides, fix = fix,
                   advice = advice or "Choose the swarm to discard. Run docker swarm leave --force on each of its managers, and make them join the other swarm" } }
  end,
}

findings.clones = finding {
  summary = "Several machines have the same node ID",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local r = list{}
    for id, names in pairs(state.swarm.clones or {}) do
      r[#r + 1] = { what = names_text(names) .. " have the same node ID, so they are copies of one machine", evidence = list{ "node ID " .. id },
                    advice = "Only one of " .. names_text(names) .. " can be in the swarm. Switch off the other machines" }
    end
    return r
  end,
}

findings.no_quorum = finding {
  summary = "The swarm has lost its quorum",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    if s.split or seen(s.quorum, "held") ~= false then return nil end
    local q, off, obstacle = s.quorum, list{}, swarm.obstacle_to_forcing(s)
    for id, m in pairs(s.managers) do
      local e = m.name and s.engines[m.name]
      if not (e and e.answers) then off[#off + 1] = lib.label(m, id) end -- an engine that answers has left, is broken or locked, or is cut off
    end
    local available = q.answering .. " of " .. q.voters .. plural(q.voters, " manager", " managers") .. plural(q.answering, " is", " are") .. " available"
    local found = { what = q.answering >= q.needed and "The managers run, but do not reach each other, so the swarm has no quorum" or
                           "The swarm has no quorum: " .. available .. ", " .. q.needed .. plural(q.needed, " is", " are") .. " needed",
                    evidence = list{ string.match(swarm.picture(s), "^(.-)%. %d+ of ") or swarm.picture(s), tostring(q.why),
                                     "Running services continue, but nothing can be started, moved or changed" } }
    if next(s.clones or {}) ~= nil then return list{ found } end -- the finding swarm.clones gives the advice
    if obstacle ~= "" then
      found.advice = obstacle
      found.fix = #swarm.locked_engines(s) > 0 and { runbook = "swarm/unlock" } or nil
    elseif #swarm.survivors(s) == 0 then
      found.advice = "Start the engine of a manager. If no manager can start, restore a backup: quorate plan swarm/restore --input file=FILE"
    else
      local enough = #off > 0 and q.answering + #off >= q.needed
      found.advice = enough and "If you can, start " .. names_text(off) .. ". Then the quorum returns without a repair" or nil
      found.fix = { runbook = "swarm/recover-quorum" }
    end
    return list{ found }
  end,
}

-- In a large swarm, answers can exceed the engine's size limit for gRPC messages (https://github.com/moby/moby/issues/37941).
local too_large = "The store of the swarm is too large, so the answers of this engine exceed its size limit. Do not force a new cluster. Upgrade the engines, or remove unused objects"

findings.quorum_unknown = finding {
  summary = "quorate cannot find out whether the swarm has its quorum",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local held, why = seen(s.quorum, "held")
    if held ~= nil or s.split or any(s.engines, is_broken) then return nil end -- swarm.engine_error and swarm.locked report broken engines
    return list{ { what = "It is not known whether the swarm has its quorum", evidence = list{ tostring(why) },
                   advice = string.find(tostring(why), "larger than max", 1, true) and too_large or nil } }
  end,
}

findings.even_managers = finding {
  summary = "The number of managers does not protect the swarm well",
  description = "A swarm works as long as a majority of its managers is available. With 3 or 4 managers, it can lose one. With 5, it can lose two.",
  see = { "https://docs.docker.com/engine/swarm/admin_guide/#add-manager-nodes-for-fault-tolerance" },
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local n = has_quorum(s) and s.quorum.voters or 3
    if n > 1 and n % 2 == 1 then return nil end
    local wanted = swarm.next_manager_count(s)
    local found = { what = "The swarm has " .. n .. " managers. It tolerates no more failures than a swarm with " .. n - 1 .. plural(n - 1, " manager", " managers"),
                    advice = "Add a manager, or demote one" }
    if n == 1 then
      found = { what = "The swarm has only one manager. If this manager is lost, the swarm has no quorum",
                advice = "Add two more machines as managers, or promote two workers" }
    end
    if n + #swarm.new_managers(s, wanted, {}, "zone") == wanted then found.advice, found.fix = nil, { runbook = "swarm/add-managers" } end
    return list{ found }
  end,
}

-- ---- managers and workers --------------------------------------------------------------------------------------------

-- The advice for a node whose engine reports a swarm error.
local function advice_for_error(name, text, can_replace)
  local missing = swarm.missing_address(text)
  if missing then return "Give " .. name .. " the address " .. missing .. " again, and restart its engine" end
  if can_replace then return "If you can, repair the cause that the engine of " .. name .. " reports" end
  if string.find(text, "certificate", 1, true) and (string.find(text, "expired", 1, true) or string.find(text, "not valid after", 1, true)) then
    return "The certificate of " .. name .. " is not valid any more. If the swarm has other managers that work, make " .. name .. " leave and join again"
  end
  return "Repair the cause that the engine of " .. name .. " reports. If this is not possible, remove " .. name .. " from the swarm, and make it join again"
end

-- If UCP is installed, prefer UCP's runbook, because that runbook also protects the quorum of UCP's databases.
local replace_manager = list{ { runbook = "ucp/replace-manager" }, { runbook = "swarm/replace-manager" } }

local in_doubt = "So it is not known whether the swarm has its quorum"

findings.engine_error = finding {
  summary = "An engine cannot take part in the swarm",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s, r = state.swarm, list{}
    local held, expired, managers = seen(s.quorum, "held"), swarm.expired_nodes(s), has_quorum(s) and swarm.broken_managers(s) or list{}
    local waits_for_quorum = held == false or held == nil and #swarm.locked_engines(s) > 0
    for name, e in pairs(s.engines) do
      local evidence = list{ lib.own_words(tostring(e.error or "the engine reports no reason")), held == nil and in_doubt or nil }
      if e.answers and e.local_state == "error" and not contains(expired, name) then -- swarm.certificate reports expired certificates
        local replace = contains(managers, name)
        r[#r + 1] = { what = name .. " cannot take part in the swarm", evidence = evidence, fix = replace and replace_manager or nil,
                      advice = held ~= false and advice_for_error(name, evidence[1], replace) or nil }
      elseif e.answers and e.local_state == "pending" and not waits_for_quorum and e.node_id ~= s.leader then
        r[#r + 1] = { what = name .. " is not connected to the swarm yet", evidence = evidence,
                      advice = "If this lasts longer than a minute, check the network between " .. name .. " and the managers" }
      end
    end
    return r
  end,
}

findings.locked = finding {
  summary = "Managers are locked",
  description = "In an autolocked swarm, each manager is locked after a restart of its engine, until an operator enters the unlock key.",
  see = { "https://docs.docker.com/engine/swarm/swarm_manager_locking/" },
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local held, names = seen(s.quorum, "held"), keys(filter(state.swarm.engines, function(e) return e.answers and e.local_state == "locked" end))
    if #names == 0 or held == false then return nil end -- swarm.no_quorum gives the same advice
    return list{ { what = names_text(names) .. plural(#names, " is", " are") .. " locked", evidence = held == nil and list{ in_doubt } or nil,
                   advice = not has_quorum(s) and lib.unlock_advice(names) or nil,
                   fix = { runbook = "swarm/unlock" } } }
  end,
}

findings.manager_unavailable = finding {
  summary = "A manager is not available",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s, r, silent = state.swarm, list{}, list{}
    if not has_quorum(s) then return nil end
    local counts = list{ "The swarm has " .. s.quorum.answering .. " of " .. s.quorum.voters .. " managers, and its quorum needs " .. s.quorum.needed }
    for id, m in pairs(s.managers) do
      local e, name, n = m.name and s.engines[m.name], lib.label(m, id), s.nodes[id]
      if id == s.leader and n and n.state == "down" then
        r[#r + 1] = { what = name .. " leads the swarm, but its own record says that it is down", evidence = list{ n.message },
                      advice = "Look at the log of the engine on " .. name }
      elseif id ~= s.leader and e and e.answers and e.node_id == id and m.reachability == "unreachable" and not is_broken(e) then
        local leader = s.leader and s.managers[s.leader]
        r[#r + 1] = { what = "The leader cannot reach the manager " .. name .. ", although its engine answers quorate", evidence = counts,
                      advice = "Repair the network between " .. (leader and lib.label(leader, s.leader) or "the leader") .. " and " .. name ..
                        " (" .. tostring(m.addr) .. ")" }
      elseif id ~= s.leader and not lib.is_available(m) and not (e and e.answers) then
        silent[#silent + 1] = { name = name, text = name .. " is " .. lib.last_seen(s, m) }
      end
    end
    if #silent > 0 then
      local names = names_text(map(silent, function(x) return x.name end))
      local evidence = map(silent, function(x) return x.text end)
      evidence[#evidence + 1] = counts[1]
      r[#r + 1] = { what = plural(#silent, "The manager " .. names .. " is", "The managers " .. names .. " are") .. " not available", evidence = evidence,
                    advice = "If you can, start " .. names, fix = replace_manager }
    end
    return r
  end,
}

findings.worker_unavailable = finding {
  summary = "Workers are not available",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s, silent, cut, places, r = state.swarm, list{}, list{}, list{}, list{}
    for id, n in pairs(has_quorum(s) and s.nodes or {}) do
      local e = n.name and s.engines[n.name]
      if n.role ~= "manager" and not n.in_raft and not n.ghost and (n.state == "down" or n.state == "disconnected") and not (e and is_broken(e)) then
        local names = e and (e.answers and e.node_id == id or e.refuses) and cut or silent
        if names == cut and e.address and e.site_address and not address.same_host(e.address, e.site_address) then
          places[#places + 1] = n.name .. " advertises " .. e.address .. ", but the site has " .. e.site_address .. ". If its address has changed, make it " ..
            "leave and join again"
        end
        if not (e and e.answers and e.control) then names[#names + 1] = lib.label(n, id) end -- swarm.other_swarm reports engines that are managers
      end
    end
    if #silent > 0 then
      r[#r + 1] = { what = plural(#silent, "The worker ", "The workers ") .. names_text(silent) .. plural(#silent, " is", " are") .. " down",
                    advice = "If you can, start " .. names_text(silent), fix = { runbook = "swarm/clean-nodes", inputs = { nodes = silent } } }
    end
    if #cut > 0 then
      r[#r + 1] = { what = "The leader cannot reach " .. names_text(cut) .. ", although " .. plural(#cut, "its engine answers", "their engines answer") ..
                      " quorate", evidence = #places > 0 and take(places, 5) or nil, advice = "Repair the network between the managers and " .. names_text(cut) }
    end
    return r
  end,
}

findings.other_swarm = finding {
  summary = "An engine belongs to another swarm",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s, r = state.swarm, list{}
    local merging, fix = merge.suggestion(s)
    for name, e in pairs(has_quorum(s) and s.engines or {}) do
      local m = e.node_id and s.managers[e.node_id]
      if e.answers and e.cluster_id and s.cluster.id and e.cluster_id ~= s.cluster.id then
        r[#r + 1] = { what = name .. " is in another swarm", evidence = list{ "Its swarm has the ID " .. e.cluster_id .. ", and this swarm has the ID " .. s.cluster.id },
                      advice = merging or "If " .. name .. " should be in this swarm, run docker swarm leave on it, and make it join this swarm", fix = fix }
      elseif e.answers and e.control and not is_broken(e) and not (m and m.reachability == "unreachable") and e.leader ~= s.leader then
        r[#r + 1] = { what = name .. " has the state of a manager, but does not know the leader",
                      evidence = list{ lib.own_words(tostring(e.error or "its engine reports no error")) },
                      advice = "If " .. name .. " was removed from the swarm while it was off, run docker swarm leave --force on it, and make it join again" }
      elseif e.answers and not e.control and e.local_state == "active" and e.node_id and not s.nodes[e.node_id] then
        local managers = sorted(map(keys(e.members), function(member) return e.members[member] end))
        r[#r + 1] = { what = name .. " is a worker, but this swarm has no record of it",
                      evidence = list{ #managers > 0 and name .. " looks for managers at " .. names_text(managers) or name .. " knows no manager" },
                      advice = "Run docker swarm leave on " .. name .. ", and make it join again" }
      end
    end
    return r
  end,
}

findings.stale_record = finding {
  summary = "The swarm has a record of a node that does not exist any more",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s, r = state.swarm, list{}
    local old = {}
    for _, x in ipairs(has_quorum(s) and swarm.old_records(s) or {}) do old[x.node_id] = x end
    for id, n in pairs(has_quorum(s) and s.nodes or {}) do
      local x = old[id]
      local e, name = n.name and s.engines[n.name], lib.label(n, id)
      local clean = x and { runbook = "swarm/clean-nodes", inputs = not x.certain and { nodes = list{ x.name } } or nil }
      local by_hand = "If the old node can never return, remove its record: docker node rm --force " .. id
      if n.ghost and n.in_raft then
        r[#r + 1] = { what = "The manager " .. name .. " has left the swarm, but still counts for the quorum", evidence = list{ tostring(n.why), "node ID " .. id },
                      fix = replace_manager }
      elseif n.ghost then
        r[#r + 1] = { what = "An old record of " .. name .. " is left", evidence = list{ tostring(n.why), "node ID " .. id }, fix = clean,
                      advice = not clean and by_hand or nil }
      elseif n.role == "manager" and not n.in_raft and not (e and is_broken(e)) then
        r[#r + 1] = { what = name .. " has the role of a manager, but is not a member of Raft", evidence = list{ "node ID " .. id }, fix = clean,
                      advice = not clean and by_hand .. ". Otherwise, demote the node and promote it again" or nil }
      end
    end
    return r
  end,
}

-- Whether enough managers run, but have no leader because they cannot reach each other.
local function is_cut(s)
  local names, members = lib.alive(s.engines)
  return seen(s.quorum, "held") == false and #names > 1 and #names >= quorum(count(members))
end

-- Whether other nodes reach this manager at its advertised address: true, false, or nil if this is not known.
local function is_reached(s, id, m)
  if not has_quorum(s) then return false end
  if id ~= s.leader then return m.reachability == "reachable" end
  local missed
  for other, n in pairs(s.nodes) do
    if other ~= id and n.state == "ready" then return true end
    if other ~= id and lib.engine_of(s, other) then missed = true end
  end
  return not missed and nil
end

-- Returns the real address of a manager's machine if the advertised address is wrong, otherwise nil. `site_counts`: whether the address in the site can be used
-- as the real address.
local function real_address(s, id, m, site_counts)
  local e = lib.engine_of(s, id)
  if not e or not e.control or not address.host(m.addr) or address.same_host(m.addr, e.site_address) then return nil end
  local reached, own = is_reached(s, id, m), address.host(e.address)
  -- If the leader reaches a manager, the address is correct, even if the engine reports another address, for example behind NAT.
  if own and not address.same_host(m.addr, own) and (id == s.leader or not reached) then return own end
  -- quorate assumes that an engine can still report its old address after its machine got a new address.
  return site_counts and reached == false and address.host(e.site_address) or nil
end

-- Whether the swarm reaches a manager at an address that differs from the manager's address in the site. In this case, the site file lists the addresses of
-- another network, such as an administration network.
local function site_has_other_network(s)
  return any(s.managers, function(m, id)
    local e = lib.engine_of(s, id)
    return e ~= nil and address.host(e.site_address) ~= nil and not address.same_host(m.addr, e.site_address) and is_reached(s, id, m) == true
  end)
end

findings.wrong_address = finding {
  summary = "The swarm advertises a manager at a wrong address",
  description = "Other machines do not find this manager. This happens if its machine has a new address, or after a backup was restored on another machine.",
  see = { "https://github.com/moby/moby/issues/34306" },
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s, names, places = state.swarm, list{}, list{}
    if not has_quorum(s) and (s.split or not is_cut(s)) then return nil end
    local site_counts = not site_has_other_network(s)
    for id, m in pairs(s.managers) do
      local new = real_address(s, id, m, site_counts)
      if new then
        names[#names + 1] = lib.label(m, id)
        places[#places + 1] = names[#names] .. " is at " .. new .. ", but the swarm advertises it at " .. address.host(m.addr)
      end
    end
    if #names == 0 then return nil end
    return list{ { what = #names == 1 and places[1] or "The swarm advertises " .. names_text(names) .. " at wrong addresses", evidence = #names > 1 and places or nil,
                   advice = swarm.address_changes(s).obstacle ~= "" and "Give " .. names_text(names) .. plural(#names, " its old address", " their old addresses") ..
                     ". Until then, no machine can join through " .. plural(#names, "this manager", "these managers") or nil,
                   fix = { runbook = "swarm/change-address" } } }
  end,
}

return findings
