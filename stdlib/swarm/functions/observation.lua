-- Functions that describe a swarm and its problems as texts for people.

local address, moves = library "common/address", library "swarm/moves"
local leaderless, text = library "swarm/leaderless", library "common/text"
local observation = {}

local function known(v, text)
  if type(v) == "number" or type(v) == "string" then return string.format(text, tostring(v)) end
  return nil
end

observation.describe_engine = func {
  summary = "describe_engine(swarm, name) → the known facts about that engine, as a line",
  call = function(s, name)
    if next(s.engines) == nil then return "No node of the site has an engine" end
    local e = s.engines[name]
    if not e then return name .. " has no engine in the site" end
    if not e.answers then return name .. " " .. lib.no_report(e) end
    local manager = e.control or e.local_state == "locked" -- only managers can be locked (see actions/unlock.lua)
    local role = manager and (e.local_state == "error" and " and has" or " with") .. " the state of a manager" or (e.local_state == "active" or e.local_state == "inactive") and ", not a manager" or ""
    local parts = list{ lib.state_text(name, e) .. role }
    local others = 0
    for other, o in pairs(s.engines) do
      if other ~= name and o.answers and o.version and e.version and o.version ~= e.version then others = others + 1 end
    end
    parts[#parts + 1] = known(e.address, "address %s") or "address not known"
    parts[#parts + 1] = (known(e.version, "engine %s") or "engine version not known") .. (others > 0 and " (other engines differ)" or "")
    parts[#parts + 1] = known(seen(e, "disk_free_percent"), "%s %% of the disk free") or "free disk space not known"
    parts[#parts + 1] = known(seen(e, "clock_offset_ms"), "clock differs from this machine's by %s ms") or "clock not known"
    parts[#parts + 1] = known(seen(e, "cert_expires"), "certificate until %s") or "certificate not known"
    parts[#parts + 1] = known((e.raft_log or {}).index, "Raft log up to entry %s") or "age of its Raft log not known"
    return table.concat(parts, ", ")
  end,
}

-- A manager that answers is not lost, even if the swarm has no leader. For example, managers whose addresses have changed do not find each other
-- (https://github.com/moby/moby/issues/33769).
observation.obstacle_to_forcing = func {
  summary = "obstacle_to_forcing(swarm) → the problem to repair instead of forcing a new cluster, or \"\" if a new cluster can be forced",
  call = function(s)
    if moves.clones_advice(s) then return moves.clones_advice(s) end
    local locked = swarm.locked_engines(s)
    if #locked > 0 and not swarm.needs_unlock_key(s) then return lib.unlock_advice(locked) end
    if swarm.has_quorum(s) then return "" end
    local of_disks = library "swarm/trouble".describe_obstacle(s)
    if of_disks then return of_disks end
    local majority, refusing = leaderless.majority(s), leaderless.refusing(s)
    if majority then
      return leaderless.majority_advice(s, majority) ..
        ((leaderless.have_moved(s, majority) or leaderless.may_have_moved(s, majority)) and "" or ". The last resort is swarm/rebuild")
    end
    if #refusing > 0 then return refusing[1] .. " " .. lib.no_report(s.engines[refusing[1]]) .. ". " ..
      leaderless.access_advice(refusing) end
    return ""
  end,
}

observation.refusing_managers = func {
  public = true,
  summary = "refusing_managers(swarm) → sorted names of the machines that run and may be managers, but whose engines quorate " ..
            "could not ask",
  call = leaderless.refusing,
}

-- The line of `picture` lists the available managers, the unavailable managers, the managers that are not members, and the quorum. This function returns the
-- reason why a manager is unavailable.

local function why_not(s, id, m)
  local e = m.name and s.engines[m.name]
  if not m.name then return "not in the site" end
  if library "swarm/data_root".is_missing(e) then return "without its data" end
  if not e or not e.answers then return e and e.refuses and "state not reported" or "no answer" end
  if e.node_id == id then return m.reachability == "unreachable" and "cut off" or e.local_state end
  if e.node_id then return "replaced" end
  if e.local_state == "inactive" and e.is_folder_unused then return "needs a restart" end
  return e.local_state == "inactive" and "left" or e.local_state
end

observation.describe_managers = func {
  summary = "describe_managers(swarm) → one line, such as \"node1 (leader), node2; no answer: node3\"",
  call = function(s)
    local members = list{}
    for id, m in pairs(s.managers) do
      local leads = id == s.leader or (s.split and s.leaders[id] ~= nil)
      local works = leads or lib.is_available(m)
      members[#members + 1] = { name = lib.label(m, id) .. (leads and " (leader)" or ""), state = not works and why_not(s, id, m) or nil }
    end
    for name, e in pairs(s.engines) do
      if e.answers and e.control and e.node_id and not s.managers[e.node_id] then
        local mark = e.local_state ~= "active" and " (" .. e.local_state .. ")" or s.leaders[e.node_id] and " (leader)" or ""
        members[#members + 1] = { name = name .. mark, state = "not counted" }
      end
    end
    return #members > 0 and text.members(sorted(members, "name")) or "no manager answers"
  end,
}

observation.picture = func {
  summary = "picture(swarm) → one line, such as \"node1 (leader), node2; no answer: node3. 2 of 3 managers, 2 needed: quorum\"",
  call = function(s)
    local line, voters, held = swarm.describe_managers(s), seen(s.quorum, "voters"), seen(s.quorum, "held")
    if voters then line = line .. ". " .. s.quorum.answering .. " of " .. voters .. (voters == 1 and " manager, " or " managers, ") .. s.quorum.needed .. " needed" end
    return line .. ": " .. (s.split and "split brain" or held and "quorum" or held == false and "NO QUORUM" or "quorum not known")
  end,
}

-- An engine reports this error if its machine does not have the engine's listen address (seen on Docker Engine 20.10.24).
observation.missing_address = func {
  summary = "missing_address(error) → the address that the machine lacks according to this error of its engine, or nil",
  call = function(message) return address.host(string.match(message or "", "listen tcp (%S+): bind: cannot assign requested address")) end,
}

-- The leader connects to each new manager (checkHealth in https://github.com/moby/swarmkit/blob/master/manager/state/raft/raft.go;
-- https://github.com/docker/for-linux/issues/1450).
observation.closed_port = func {
  summary = "closed_port(error) → whether this error of an engine says that the managers cannot connect to it; and the address " ..
    "of a manager to which the engine cannot connect, or nil",
  call = function(message)
    return lib.says({ message = message }, "could not connect to prospective new cluster member"),
      string.match(message or "", "dial tcp (%S+:%d+):")
  end,
}

-- quorate can only be sure about the address in a backup after an engine has started with this backup. It assumes that a locked engine reports no address.
observation.restored_address_problem = func {
  summary = "restored_address_problem(swarm, name) → what to do if the address in the backup differs from the address of the machine, or \"\"",
  call = function(s, name)
    local e = s.engines[name]
    local missing, m = swarm.missing_address(e.error), e.node_id and s.managers[e.node_id]
    local wanted = missing or m and address.host(m.addr) or address.host(e.address)
    local in_site = not wanted or not e.site_address or address.same_host(wanted, e.site_address)
    if in_site and not missing then return "" end
    return "The backup was made at the address " .. wanted .. ". Give " .. name .. " this address" .. (in_site and "" or ", also in the site file") ..
      (missing and ", and restart its engine" or "") .. ". Then continue the run: " ..
      suggest("resume", "last", "--retry")
  end,
}

observation.new_address = func {
  summary = "new_address(swarm, name) → the machine's new address, or nil if it still has its address in the swarm",
  call = function(s, name) return library "swarm/own_addresses".new_address(s.engines[name] or {}) end,
}

observation.obstacle_to_address = func {
  summary = "obstacle_to_address(swarm, name, address, data_path_addr) → why a manager with these addresses cannot work on " ..
    "this machine, and what to do; or \"\"",
  call = function(s, name, addr, data)
    local place = { address = addr, data_path_addr = data, before_force = true }
    return s.engines[name] and library "swarm/own_addresses".find_problem(s.engines, name, place) or ""
  end,
}

observation.preflight_warnings = func {
  public = true,
  summary = "preflight_warnings(swarm) → sorted list of warnings about clocks, disk space and engine versions, as far as they are known",
  call = function(s)
    local r, versions = list{}, {}
    for name, e in pairs(s.engines) do
      if e.answers then
        local clock, disk = seen(e, "clock_offset_ms"), seen(e, "disk_free_percent")
        if clock and (clock > 5000 or clock < -5000) then
          r[#r + 1] = "the clock of " .. name .. " differs from the clock of this machine by " .. math.abs(clock) // 1000 .. " s"
        end
        if disk and disk < 10 then
          r[#r + 1] = name .. " has only " .. disk .. " % of its disk free"
        end
        if e.version then
          versions[e.version] = versions[e.version] or list{}
          versions[e.version][#versions[e.version] + 1] = name
        end
      end
    end
    if count(versions) > 1 then
      local parts = list{}
      for v, names in pairs(versions) do parts[#parts + 1] = text.names(sorted(names)) .. text.plural(#names, " runs ", " run ") .. v end
      r[#r + 1] = "engine versions differ (" .. table.concat(parts, ", ") .. ")"
    end
    return sorted(r)
  end,
}

-- The problem of one engine in a swarm with one leader, or nil.
local function engine_trouble(s, name, e)
  if e.local_state == "pending" or e.local_state == "error" or e.local_state == "locked" then
    return lib.state_text(name, e) .. ((e.error or e.local_state == "error") and " (" .. lib.error_text(e) .. ")" or "")
  end
  if e.cluster_id and s.cluster.id and e.cluster_id ~= s.cluster.id then return name .. " is in another swarm, " .. e.cluster_id end
  local m = e.node_id and s.managers[e.node_id]
  if e.control and not (m and m.reachability == "unreachable") and e.leader ~= s.leader then
    return name .. " is a manager, but does not name the leader (" .. lib.own_words(e.error or e.leader or "its engine reports no error") .. ")"
  end
  return nil
end

observation.problem_summary = func {
  public = true,
  summary = "problem_summary(swarm) → one line with the problems of the quorum, the managers, the engines and the records of nodes, or \"\"",
  call = function(s)
    local r, held = list{}, seen(s.quorum, "held")
    for id, names in pairs(s.clones or {}) do r[#r + 1] = table.concat(names, ", ") .. " seem to be clones, because they have the same node ID " .. id end
    if s.split then
      local parts = list{}
      for id, l in pairs(s.leaders) do parts[#parts + 1] = text.names(sorted(l.named_by)) .. (#l.named_by == 1 and " names " or " name ") .. (l.name or id) .. " as the leader" end
      r[#r + 1] = "two swarms with one ID have two leaders. " .. table.concat(parts, ". ") .. ". Merge them with swarm/merge. " ..
        suggest("diagnose") .. " shows the command"
    end
    if not held then r[#r + 1] = swarm.quorum_problem(s) end
    if held and not s.split then
      for _, line in ipairs(swarm.broken_links(s)) do r[#r + 1] = line end
      for name, e in pairs(s.engines) do r[#r + 1] = e.answers and engine_trouble(s, name, e) or nil end
    end
    for id, n in pairs(s.nodes) do
      if n.ghost then
        r[#r + 1] = "the record " .. id .. " of " .. lib.label(n, id) .. " is out of date (" .. tostring(n.why) .. ")"
      elseif n.role == "manager" and not n.in_raft then
        r[#r + 1] = lib.label(n, id) .. " has the role of a manager (" .. id .. "), but is not a member of Raft"
      end
    end
    return lib.sentences(r)
  end,
}

observation.quorum_problem = func {
  public = true,
  summary = "quorum_problem(swarm) → why the swarm has no quorum, and what to do; \"\" if the swarm has its quorum",
  call = function(s)
    local held, why = seen(s.quorum, "held")
    if held then return "" end
    if held == nil then
      local refusing = leaderless.refusing(s)
      return lib.sentences{ "quorate cannot determine the state of the quorum", tostring(why),
                            #refusing > 0 and leaderless.access_advice(refusing) or nil }
    end
    if s.quorum.voters == 0 then
      return "quorate found no manager of a swarm (" .. tostring(s.quorum.why) .. "). " .. (leaderless.stored_state_advice(s) or
        "Run " .. suggest("diagnose") .. ", which names the ways to start, restore or replace the swarm")
    end
    local text, obstacle = "The swarm has no quorum (" .. tostring(s.quorum.why) .. "). ", swarm.obstacle_to_forcing(s)
    if obstacle ~= "" then return text .. obstacle end
    if any(s.managers, function(m) return not m.name end) then
      return text .. leaderless.missing_advice(s) .. ". Then run " .. suggest("diagnose")
    end
    local only = count(s.managers) == 1 and s.engines[select(2, next(s.managers)).name]
    if only and only.local_state == "locked" then return text .. "Use swarm/unlock" end
    if #swarm.survivors(s) > 0 then return text .. "Use swarm/recover-quorum" end
    return text .. "Use swarm/start for one of its managers, or swarm/restore with a backup"
  end,
}

local function remedy(message, advice, runbook)
  return { text = message, fix = list{ advice and { advice = advice, runbook = runbook } or nil } }
end

observation.instead_of_forcing = func {
  summary = "instead_of_forcing(swarm) → { text, fix }: why quorate does not force a new cluster, and what to do instead",
  call = function(s)
    if not swarm.has_quorum(s) then
      return remedy(swarm.quorum_problem(s) .. ".", #swarm.locked_engines(s) > 0 and "To unlock the managers", "swarm/unlock")
    end
    local q, lost, broken = s.quorum, swarm.lost_managers(s), swarm.broken_links(s)
    local held = "The swarm has its quorum (" .. q.answering .. " of " .. q.voters ..
                 (q.voters == 1 and " manager is available)" or " managers are available, " .. q.needed .. " are needed)")
    local harm = held .. ". Forcing a new cluster would remove managers."
    if #swarm.locked_engines(s) > 0 then return remedy(harm, "Unlock the locked managers", "swarm/unlock") end
    if #broken > 0 then return remedy(harm .. " " .. lib.sentences(broken) .. ".") end
    if #lost > 0 then
      local back = "Bring " .. text.names(lost) .. " back."
      if #swarm.broken_managers(s) == 0 then return remedy(harm .. " " .. back) end
      return remedy(harm, back .. " If this is not possible", "swarm/replace-manager")
    end
    held = held .. ", so there is nothing to recover."
    if #swarm.old_records(s) > 0 then return remedy(held, "To delete old records of nodes", "swarm/clean-nodes") end
    local wanted = swarm.next_manager_count(s)
    if (q.voters == 1 or q.voters % 2 == 0) and q.voters + #swarm.new_managers(s, wanted, {}, "zone") == wanted then
      return remedy(held, "To add managers", "swarm/add-managers")
    end
    if not seen(s, "services") then return remedy(held) end
    if #swarm.underreplicated_services(s) > 0 then return remedy(held, "To start the missing tasks", "swarm/repair-services") end
    return remedy(held, #swarm.unbalanced_services(s) > 0 and "To distribute the tasks evenly", "swarm/rebalance")
  end,
}

observation.why_not_force = func {
  summary = "why_not_force(swarm) → instead_of_forcing(swarm) as one text",
  call = function(s) return text.with_commands(swarm.instead_of_forcing(s)) end,
}

return observation
