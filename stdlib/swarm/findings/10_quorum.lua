-- The findings of `quorate diagnose` about the quorum and the nodes of a swarm. Each cause is reported once. Without a leader, swarm.no_quorum describes all
-- managers, so most other findings only apply if the swarm has its quorum.

local address, heirs, leaderless = library "common/address", library "swarm/heirs", library "swarm/leaderless"
local findings = {}

local names_text, plural = library "common/text".few_names, library "common/text".plural

local has_quorum = library "swarm/settling".has_one_leader

local is_broken = library "swarm/identity".is_broken

local moves, repairs = library "swarm/moves", library "swarm/repairs"
local reset, settling, startup = repairs.reset, library "swarm/settling", library "swarm/startup"

local restart_plan, trouble = library "swarm/restart_plan", library "swarm/trouble"

-- Adds the last errors in the logs of these engines to the evidence of a finding.
local function with_log(found, s, names)
  found.evidence = copy(found.evidence or list{})
  for _, line in ipairs(trouble.list_errors(s, names)) do table.insert(found.evidence, line) end
  return found
end

-- Whether swarm.engine_stopped has the way forward for this node.
local function can_start(s, name) return startup.needs_start(s.engines[name] or {}) and not startup.refusal(s, name) end

-- Gives a finding the way forward for a swarm without an intact manager.
local function with_restore(found, state, now)
  if startup.replaces_recovery(state.swarm) or any(state.swarm.engines, startup.would_erase_state) then return list{ found } end
  if #trouble.list_needed_managers(state.swarm) > 0 then return list{ found } end
  with_log(found, state.swarm, keys(filter(state.swarm.engines, function(e) return e.trouble and not e.error end)))
  local advice, fix, backup = leaderless.restore_advice(state, now)
  found.advice, found.fix, found.evidence[#found.evidence + 1] = advice, fix, backup
  -- app/restore would create a new swarm, without the other services and secrets of this backup.
  found.explains = backup and library "swarm/applications".list_clusters(state)
  return list{ found }
end

-- ---- quorum ----------------------------------------------------------------------------------------------------------

findings.two_swarms = finding {
  summary = "Two swarms have the same ID",
  causes = { "A new cluster was forced on one manager, and the other managers have started again with their old state." },
  remedy = "Both swarms accept changes. Choose the swarm to keep, and run swarm/merge. The state of the other swarm is lost.",
  severity = "fault",
  is_outage = true,
  is_choice = true,
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    if not s.split then return nil end
    local sides = list{}
    for id, l in pairs(s.leaders) do
      sides[#sides + 1] = (l.name or id) .. " leads one swarm, according to " .. names_text(sorted(l.named_by))
    end
    local recovered = merge.recovered(s)
    sides[#sides + 1] = recovered and
      "The swarm of " .. recovered .. " was recovered. The managers of the other swarm have started again with their old state"
    sides[#sides + 1] = recovered and "Do not resume an unfinished recovery. Only swarm/merge makes one swarm again"
    sides[#sides + 1] = merge.self_merge_warning()
    local advice, fix, remedy = merge.suggestion(s)
    return list{ { what = "There are two swarms with the same ID", evidence = sides, advice = remedy or advice, fix = fix } }
  end,
}

findings.clones = finding {
  summary = "Several machines have the same node ID",
  causes = { "A machine or its Docker folder was copied after it had joined the swarm." },
  remedy = "Switch off all copies except one. Then run quorate diagnose again.",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local r = list{}
    for id, names in pairs(state.swarm.clones or {}) do
      r[#r + 1] = { what = names_text(names) .. " have the same node ID, so they are copies of one machine", evidence = list{ "node ID " .. id },
                    advice = "Only one of " .. names_text(names) .. " can be in the swarm. Keep the one whose " ..
                      "address the other nodes use (docker node inspect), and switch off the others" }
    end
    return r
  end,
}

-- Gives a finding the way forward for a swarm whose managers are too few for a quorum.
local function with_recovery(found, s)
  if startup.replaces_recovery(s) or swarm.blocked_newest_log(s) then return found end -- other findings have the way forward
  local off = count(s.managers, function(m) return not (s.engines[m.name or ""] or {}).answers end)
  local is_enough = s.quorum.answering + #swarm.locked_engines(s) + off >= s.quorum.needed
  local missing = is_enough and leaderless.missing_advice(s)
  local fix, name, move = repairs.recovery(s)
  found.fix, found.advice = fix, missing and missing .. ". Then the quorum returns without a repair" or nil
  local without_data = library "swarm/data_root".list_missing_managers(s)
  for _, other in ipairs(take(without_data, 5)) do
    table.insert(found.evidence, library "swarm/data_root".list_signs(other, s.engines[other])[1])
  end
  if missing and without_data[1] then found.advice = missing .. ". A restart by quorate then brings the quorum back" end
  if (fix.inputs or {}).key_file then
    found.evidence[#found.evidence + 1] = "The swarm is autolocked, so a recovery needs a file with the unlock key (SWMKEY-1-…)"
    found.advice = missing and missing .. ". Then run quorate diagnose again" or nil
  end
  if move then
    found.evidence[#found.evidence + 1] = moves.describe(name, move) .. ". No machine can join until this is corrected. " ..
      "So the recovery keeps only this manager. Run quorate diagnose again afterwards"
    found.advice = missing and missing .. ". Then run quorate diagnose again" or "If you can, give " .. name .. " the address " .. move.old ..
      " again, also in the site file. Then run quorate diagnose again"
  end
  return found
end

-- Gives a finding the way forward for locked managers in a swarm without a known quorum.
local function with_unlocking(found, s)
  local names = swarm.locked_engines(s)
  if startup.precedes_unlock(s) then return found end
  if swarm.too_few_to_unlock(s) then return with_recovery(found, s) end
  found.evidence[#found.evidence + 1] = "Locked: " .. names_text(map(names, function(name)
    return name .. (s.engines[name].address and " (" .. s.engines[name].address .. ")" or "")
  end)) .. ". Write the unlock key (SWMKEY-1-…) into a file"
  for _, name in ipairs(names) do
    local new = library "swarm/own_addresses".new_address(s.engines[name])
    found.evidence[#found.evidence + 1] = new and moves.describe(name, { old = s.engines[name].address, new = new }) ..
      ". So run quorate diagnose again after unlocking" or nil
  end
  if next(s.managers) == nil then
    found.evidence[#found.evidence + 1] = "A locked engine does not name the other managers. If the site file lacks some, " ..
      "add them after unlocking: " .. leaderless.update_command()
  end
  found.fix = { runbook = "swarm/unlock", inputs = { key_file = "FILE" } }
  return found
end

-- Only a world file lists services without a leader.
local function describe_effect(s)
  local has_tasks = any(s.engines, function(e) return e.runs_tasks or seen(e, "tasks") end) or
    any(seen(s, "services") or {}, function(service) return (service.running or 0) > 0 end)
  return (has_tasks and "Running services continue, but nothing" or "Nothing") .. " can be started, moved or changed"
end

findings.no_quorum = finding {
  summary = "The swarm has lost its quorum",
  causes = {
    "Half of the managers or more are off, or have lost their state.",
    "The managers of an autolocked swarm have restarted, and are locked.",
    "The managers run, but the network, a firewall or new addresses separate them.",
  },
  remedy = "First start the missing managers, unlock them with swarm/unlock, or repair their network. This loses nothing. If " ..
    "they cannot return, use swarm/recover-quorum. If a majority runs but elects no leader, the last resort is swarm/rebuild. " ..
    "If no manager has its state, use swarm/restore.",
  severity = "fault",
  needs = { "swarm" },
  when = function(state, now)
    local s = state.swarm
    if s.split or seen(s.quorum, "held") ~= false or library "swarm/applications".explain_engines(state) then return nil end
    local q, obstacle = s.quorum, swarm.obstacle_to_forcing(s)
    local available = q.answering .. " of " .. q.voters .. plural(q.voters, " manager", " managers") .. plural(q.answering, " is", " are") .. " available"
    local found = { what = q.answering >= q.needed and "The managers run, but do not reach each other, so the swarm has no quorum" or
                           "The swarm has no quorum: " .. available .. ", " .. q.needed .. plural(q.needed, " is", " are") .. " needed",
                    evidence = list{ swarm.describe_managers(s), tostring(q.why), describe_effect(s) } }
    if next(s.clones or {}) ~= nil then return list{ found } end -- the finding swarm.clones gives the advice
    if #trouble.list_needed_managers(s) > 0 then return list{ found } end -- and here swarm.engine_failing
    if leaderless.has_no_manager(s) then return with_restore(found, state, now) end
    local majority = leaderless.majority(s)
    if #swarm.locked_engines(s) > 0 then
      with_unlocking(found, s)
    elseif majority then
      with_log(found, s, majority).advice = leaderless.majority_advice(s, majority)
      -- swarm.wrong_address has the fix for new addresses
      local has_moved = leaderless.have_moved(s, majority) or leaderless.may_have_moved(s, majority)
      found.fix = not has_moved and { runbook = "swarm/rebuild" } or nil
    elseif obstacle ~= "" then
      found.advice = obstacle
    else
      with_recovery(found, s)
    end
    return list{ found }
  end,
}

-- In a large swarm, answers can exceed the engine's size limit for gRPC messages (https://github.com/moby/moby/issues/37941).
local too_large = "The store of the swarm is too large, so the answers of this engine exceed its size limit. Do not force a new cluster. Upgrade the engines, or remove unused objects"

-- Most people who get here are in the wrong folder, or have no swarm at all.
local function without_site(found, state, now)
  found.what = "quorate has no site file, and finds no swarm manager on this machine"
  local way = "Go to the folder of your site.yaml, or name it with --site FILE. To write one, run quorate new site DIR with " ..
    "--example NAME, or with --from ssh://USER@HOST for a machine with Docker. If this machine was a swarm manager"
  if not any(state.swarm.engines, "answers") then
    found.advice = way .. ", start Docker"
    return list{ found }
  end
  with_restore(found, state, now)
  found.advice = way .. (found.advice and ": " .. found.advice or ", read the log of Docker")
  return list{ found }
end

findings.quorum_unknown = finding {
  summary = "quorate cannot find out whether the swarm has its quorum",
  causes = {
    "No manager answers at its URL in the site file, or the site file lacks the managers.",
    "The machines refuse quorate, for example because of an ssh key or a certificate.",
    "The answers of a very large swarm exceed the size limit of the engine.",
  },
  remedy = "Make sure that docker node ls works through the URLs in the site file. Do not force a new cluster, because the " ..
    "swarm may have its quorum.",
  severity = "fault",
  needs = { "swarm" },
  when = function(state, now)
    local s = state.swarm
    local held, why = seen(s.quorum, "held")
    if held ~= nil or s.split or library "swarm/applications".explain_engines(state) then return nil end
    local found, refusing = { what = "It is not known whether the swarm has its quorum", evidence = list{ tostring(why) } },
      leaderless.refusing(s)
    if #refusing > 0 then
      found.advice = leaderless.access_advice(refusing)
    elseif any(s.engines, is_broken) then
      return nil -- swarm.engine_error and swarm.locked report broken engines
    elseif leaderless.has_no_manager(s) and s.lacks_site then
      return without_site(found, state, now)
    elseif leaderless.has_no_manager(s) then
      return with_restore(found, state, now)
    else
      found.advice = string.find(tostring(why), "larger than max", 1, true) and too_large or
        "Make sure that docker node ls works through the URLs in the site file. Then run quorate diagnose again"
    end
    return list{ found }
  end,
}

findings.even_managers = finding {
  summary = "The number of managers does not protect the swarm well",
  description = "A swarm works as long as a majority of its managers is available. With 3 or 4 managers, it can lose one. With 5, it can lose two.",
  see = { "https://docs.docker.com/engine/swarm/admin_guide/#add-manager-nodes-for-fault-tolerance" },
  causes = { "The swarm has only one manager, or an even number of managers. This is common after a recovery." },
  remedy = "Add managers with swarm/add-managers until their number is odd. The site file must have enough machines.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local n = has_quorum(s) and not settling.hides_symptoms(s) and s.quorum.voters or 3
    if n > 1 and n % 2 == 1 then return nil end
    local wanted = swarm.next_manager_count(s)
    local found = { what = "The swarm has " .. n .. " managers. It tolerates no more failures than a swarm with " .. n - 1 .. plural(n - 1, " manager", " managers"),
                    advice = "Add a machine to the site file, so that swarm/add-managers can make it a manager" }
    if n == 1 then
      found = { what = "The swarm has only one manager. If this manager is lost, the swarm has no quorum",
                advice = "Add two more machines as managers, or promote two workers" }
    end
    local machines = map(swarm.new_managers(s, wanted, {}, "zone"), "name")
    if n + #machines == wanted and not swarm.managers_agree(s) then
      found.advice = "Repair the faults of the nodes first. Then swarm/add-managers can add " .. names_text(machines)
    elseif n + #machines == wanted then
      found.advice, found.fix, found.evidence = nil, { runbook = "swarm/add-managers" },
        list{ "swarm/add-managers can add " .. names_text(machines) }
    end
    return list{ found }
  end,
}

-- ---- managers and workers --------------------------------------------------------------------------------------------

local function manager_port(s) return string.match((s.managers[s.leader or ""] or {}).addr or "", ":(%d+)$") or "2377" end

local function advise_start(s, names) return moves.advise_on_silent(s, names) or "If you can, start " .. names_text(names) end

-- A restart keeps the node's identity, and repairs most engines that have lost their connection.
local function restart_advice(names)
  return "If the network works, restart " .. plural(#names, "the engine of ", "the engines of ") .. names_text(names) ..
    plural(#names, "", ", one at a time")
end

-- The address to which an engine cannot connect, if no manager has it any more. Then only a new join helps.
local function find_former_manager(s, e)
  local _, closed = swarm.closed_port(e.error)
  if not closed or not has_quorum(s) then return nil end
  return any(s.nodes, function(n) return not n.in_raft and address.same_host(n.addr, closed) end) and
    not any(s.managers, function(m) return address.same_host(m.addr, closed) end) and closed or nil
end

-- The advice for a node whose engine reports a swarm error.
local function advice_for_error(s, name, e)
  local missing = swarm.missing_address(e.error)
  if missing then return "Give " .. name .. " the address " .. missing .. " again, and restart its engine" end
  if not e.error then return "Restart the engine of " .. name .. ". This stops its tasks" end -- see lib.error_text
  local is_unreached, closed = swarm.closed_port(e.error)
  if is_unreached then
    return "The managers cannot connect to " .. name .. ". Open TCP port " .. manager_port(s) .. " of " .. name ..
      " in each firewall, and restart its engine"
  elseif closed then
    return name .. " cannot connect to the manager at " .. closed .. ". If this manager runs, open this TCP port in each " ..
      "firewall, and restart the engine of " .. name
  end
  return "If you can, repair the cause that the engine of " .. name .. " reports, and restart this engine"
end

local in_doubt = "So it is not known whether the swarm has its quorum"

findings.engine_error = finding {
  summary = "An engine cannot take part in the swarm",
  causes = {
    "The machine has lost the address with which it joined.",
    "A firewall closes the port of the managers (TCP 2377 by default).",
    "The engine cannot read or write its swarm state, for example on a full disk.",
  },
  remedy = "Repair the cause that the engine reports, and restart the engine. If this fails and the swarm has its quorum, use " ..
    "swarm/replace-manager for a manager, and swarm/reset-node for another node.",
  severity = "fault",
  needs = { "swarm" },
  when = function(state, now)
    local s, r = state.swarm, list{}
    local held, expired, managers = seen(s.quorum, "held"), swarm.expired_nodes(s), has_quorum(s) and swarm.broken_managers(s) or list{}
    local waits_for_quorum, outside = held == false or held == nil and #swarm.locked_engines(s) > 0, swarm.outside_engines(s)
    local last_copies = library "swarm/raft_log".last_copies(s) -- swarm.unreadable_log reports them, and the way forward
    local is_symptom = settling.hides_symptoms(s)
    for name, e in pairs(s.engines) do
      local found = { evidence = list{ lib.error_text(e), held == nil and in_doubt or nil },
                      fix = has_quorum(s) and reset(list{ name }) or nil }
      if e.answers and e.local_state == "error" and not contains(expired, name) then -- swarm.certificate reports expired certificates
        found.what, found.advice = name .. " cannot take part in the swarm", advice_for_error(s, name, e)
        local former = find_former_manager(s, e)
        if former then
          found.advice = nil
          table.insert(found.evidence,
                       name .. " still uses " .. former .. ", which is not a manager any more. It must join again")
        end
        if contains(managers, name) and #swarm.with_foreign_state(s, list{ name }) == 0 then
          repairs.with_replacement(s, found)
        end
      elseif e.answers and e.local_state == "pending" and not waits_for_quorum and not is_symptom and
          e.node_id ~= s.leader and not contains(outside, name) then
        found.what = name .. " is not connected to the swarm yet"
        found.advice = "If this lasts longer than a minute, check that " .. name .. " reaches TCP port " .. manager_port(s) ..
          " of the managers. " .. restart_advice(list{ name })
        found.wait = settling.wait_for_connection(s, list{ name })
        if e.has_old_root then
          found.what, found.advice = name .. " cannot connect to the swarm", nil
          found.evidence = list{ "It trusts another root CA than the swarm has. Its disk may be older than a rotation of the CA" }
        end
      end
      if found.what and #last_copies == 0 and held == nil and leaderless.has_no_manager(s) and
        not swarm.missing_address(e.error) then
        with_restore(found, state, now)
      elseif found.what and (not e.error or e.local_state == "pending") then
        with_log(found, s, list{ name })
      end
      if found.advice and (e.local_state == "pending" or not e.error) and type(found.advice) == "string" then
        restart_plan.offer(found, s, list{ name }, e.local_state == "pending" and "If the network works" or nil)
      end
      local is_reported = contains(last_copies, name) or can_start(s, name) or trouble.is_explained(s, name)
      r[#r + 1] = found.what and not is_reported and found or nil
    end
    return r
  end,
}

findings.locked = finding {
  summary = "Managers are locked",
  description = "In an autolocked swarm, each manager is locked after a restart of its engine, until an operator enters the unlock key.",
  see = { "https://docs.docker.com/engine/swarm/swarm_manager_locking/" },
  causes = { "The swarm is autolocked, and the engine of a manager has restarted." },
  remedy = "Run swarm/unlock. Without a quorum, it needs a file with the unlock key. If only a minority of the managers can " ..
    "run, give this file to swarm/recover-quorum.",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local held, names = seen(s.quorum, "held"), keys(filter(state.swarm.engines, function(e) return e.answers and e.local_state == "locked" end))
    if #names == 0 or held == false then return nil end -- swarm.no_quorum gives the same advice
    local found = { what = names_text(names) .. plural(#names, " is", " are") .. " locked" }
    if held then
      found.fix = not startup.precedes_unlock(s) and { runbook = "swarm/unlock" } or nil
      return list{ found }
    end
    found.evidence = list{ in_doubt, swarm.too_few_to_unlock(s) and swarm.describe_managers(s) or nil }
    return list{ with_unlocking(found, s) }
  end,
}

findings.manager_unavailable = finding {
  summary = "A manager is not available",
  causes = {
    "The machine or its engine is off.",
    "The network or a firewall separates the manager from the leader.",
    "The leader cannot send its snapshot to a new manager, because it is too large.",
  },
  remedy = "Start the manager, or repair its network and restart its engine. If the machine is lost, use " ..
    "swarm/replace-manager. If it runs but stays unreachable, use swarm/reset-node.",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s, r, silent = state.swarm, list{}, list{}
    if not has_quorum(s) then return nil end
    local counts = list{ "The swarm has " .. s.quorum.answering .. " of " .. s.quorum.voters .. " managers, and its quorum needs " .. s.quorum.needed }
    -- swarm.stale_record reports a manager with an heir
    local function is_open(m, id) return not trouble.is_explained(s, m.name or "") and not heirs.all(s)[id] end
    for id, m in pairs(filter(s.managers, is_open)) do
      local e, name, n = m.name and s.engines[m.name], lib.label(m, id), s.nodes[id]
      local is_down = n and n.state == "down" and not settling.hides_symptoms(s)
      if id == s.leader and is_down then
        r[#r + 1] = { what = name .. " leads the swarm, but its own record says that it is down", evidence = list{ n.message },
                      advice = "Look at the log of the engine on " .. name .. ", and restart this engine",
                      fix = restart_plan.fix(s, list{ name }) }
        with_log(r[#r], s, list{ name })
      elseif is_down and m.reachability == "reachable" and not n.ghost and not (e and (is_broken(e) or e.hangs or e.startup)) then
        r[#r + 1] = { what = "The manager " .. name .. " is reachable, but the leader lists it as down, and gives it no tasks",
                      evidence = list{ n.message }, wait = { text = "the heartbeat of " .. name, timeout = "60s" },
                      advice = "If this lasts, check that " .. name .. " reaches TCP port " .. manager_port(s) ..
                        " of the leader. " .. restart_advice(list{ name }) }
        with_log(r[#r], s, list{ name })
        restart_plan.offer(r[#r], s, list{ name }, "To restart it")
      elseif id ~= s.leader and e and e.answers and e.node_id == id and m.reachability == "unreachable" and not is_broken(e) then
        local leader = s.leader and s.managers[s.leader]
        r[#r + 1] = { what = "The leader cannot reach the manager " .. name .. ", although its engine answers quorate", evidence = counts,
                      advice = "Repair the network between " .. (leader and lib.label(leader, s.leader) or "the leader") .. " and " .. name ..
                        " (" .. tostring(m.addr) ..
                        "), and check that no firewall closes this port. " .. restart_advice(list{ name }) ..
                        ", and look at the logs of both engines. A new manager also stays " ..
                        "unreachable if the leader's snapshot is too large to send", fix = reset(list{ name }),
                      wait = settling.wait_for_connection(s, list{ name }) }
        with_log(r[#r], s, list{ name })
        restart_plan.offer(r[#r], s, list{ name }, "If the network works")
      elseif id ~= s.leader and not lib.is_available(m) and e and e.refuses then
        r[#r + 1] = { what = "The leader cannot reach the manager " .. name .. ", although its machine runs",
                      evidence = list{ name .. " " .. lib.no_report(e), counts[1] },
                        advice = leaderless.access_advice(list{ name }) }
      elseif id ~= s.leader and not lib.is_available(m) and not (e and e.answers) and not can_start(s, name) then
        silent[#silent + 1] = { name = name, text = name .. " is " .. lib.last_seen(s, m) }
      end
    end
    if #silent > 0 then
      local names = names_text(map(silent, function(x) return x.name end))
      local evidence = map(silent, function(x) return x.text end)
      evidence[#evidence + 1] = counts[1]
      local what = plural(#silent, "The manager " .. names .. " is", "The managers " .. names .. " are") .. " not available"
      local unmask = #silent == 1 and startup.way_back_from_mask(silent[1].name, s.engines[silent[1].name])
      local unsafe = find(silent, function(x) return startup.danger(s, x.name) end)
      local advice = unsafe and startup.danger(s, unsafe.name) or unmask or advise_start(s, map(silent, "name"))
      r[#r + 1] = repairs.with_replacement(s, { what = what, evidence = evidence, advice = advice })
    end
    return r
  end,
}

findings.worker_unavailable = finding {
  summary = "Workers are not available",
  causes = {
    "The machine or its engine is off.",
    "The worker cannot reach the port of the managers (TCP 2377 by default).",
  },
  remedy = "Start the worker, or repair its network and restart its engine. If it stays down, use swarm/reset-node. If the " ..
    "machine does not exist any more, use swarm/clean-nodes.",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s, outside = state.swarm, swarm.outside_engines(state.swarm)
    local silent, cut, refusing, places, r = list{}, list{}, list{}, list{}, list{}
    for id, n in pairs(has_quorum(s) and not settling.hides_symptoms(s) and s.nodes or {}) do
      local e = n.name and s.engines[n.name]
      if n.role ~= "manager" and not n.in_raft and not n.ghost and (n.state == "down" or n.state == "disconnected") and not (e and is_broken(e)) then
        local names = e and (e.answers and e.node_id == id and cut or e.refuses and refusing) or silent
        if names == cut and e.address and e.site_address and not address.same_host(e.address, e.site_address) then
          places[#places + 1] = n.name .. " advertises " .. e.address .. ", but the site has " .. e.site_address
        end
        -- swarm.other_swarm reports engines that are managers
        local is_reported = e and (e.answers and e.control or can_start(s, n.name) or trouble.is_explained(s, n.name)) or
          contains(outside, n.name) or heirs.all(s)[id]
        if not is_reported then names[#names + 1] = lib.label(n, id) end
      end
    end
    if #silent > 0 then
      r[#r + 1] = { what = plural(#silent, "The worker ", "The workers ") .. names_text(silent) .. plural(#silent, " is", " are") .. " down",
                    advice = advise_start(s, silent), fix = { runbook = "swarm/clean-nodes", inputs = { nodes = silent } } }
    end
    if #cut > 0 then
      r[#r + 1] = { what = "The leader cannot reach " .. names_text(cut) .. ", although " .. plural(#cut, "its engine answers", "their engines answer") ..
                      " quorate", evidence = #places > 0 and take(places, 5) or nil,
                    advice = "Repair the network between the managers (TCP port " .. manager_port(s) .. ") and " ..
                      names_text(cut) .. ". " .. restart_advice(cut),
                    fix = reset(cut), wait = settling.wait_for_connection(s, cut) }
      with_log(r[#r], s, cut)
      restart_plan.offer(r[#r], s, cut, "If the network works")
    end
    if #refusing > 0 then
      r[#r + 1] = { what = "The leader cannot reach " .. names_text(refusing) .. ", although " ..
                      plural(#refusing, "its machine runs", "their machines run"),
                    evidence = map(take(refusing, 5), function(name) return name .. " " .. lib.no_report(s.engines[name]) end),
                    advice = leaderless.access_advice(refusing) }
    end
    return r
  end,
}

return findings
