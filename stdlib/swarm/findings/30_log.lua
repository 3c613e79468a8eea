-- The findings and the texts about the Raft logs of a swarm without a leader.

local leaderless, raft_log, text = library "swarm/leaderless", library "swarm/raft_log", library "common/text"
local m = {}

local function copy_advice(name, e)
  if not lib.is_path(e.root_dir) then return "On " .. name .. ", it is the folder swarm in the root folder of the engine" end
  local folder = e.root_dir .. "/swarm"
  return "On " .. name .. ", run `cp -a " .. text.shell_word(folder) .. " " .. text.shell_word(folder .. ".saved") .. "` as root"
end

local function has_incomplete_record(e) return raft_log.is_unreadable(e) and raft_log.incomplete_record(e.error) ~= nil end

-- What to do instead of a cut, if the copy exists.
local function other_repairs(name)
  return "If you can, repair the cause that " .. name .. " reports, such as a full disk, and restart its engine. To give " ..
    "this state up, stop the engine, rename its swarm folder, start the engine, and run quorate diagnose again"
end

-- The managers that do not answer. If no engine lists the managers, each engine may be one.
local function silent_managers(s)
  local is_open = next(s.managers) == nil or any(s.managers, function(member) return not member.name end)
  local named = {}
  for _, member in pairs(s.managers) do named[member.name or ""] = true end
  return keys(filter(s.engines, function(e, name)
    return not e.answers and (is_open or named[name]) and not library "swarm/startup".danger(s, name)
  end))
end

m.node_with_unreadable_log = func {
  summary = "node_with_unreadable_log(swarm) → the best engine for swarm/repair-log; any engine if none has a damaged log",
  call = function(s)
    local broken = keys(filter(s.engines, raft_log.is_unreadable))
    local cut = filter(broken, function(name) return has_incomplete_record(s.engines[name]) end)
    return find(cut, function(name) return swarm.can_copy_directory(s, name) end) or cut[1] or broken[1] or keys(s.engines)[1]
  end,
}

m.cannot_read_log = func {
  summary = "cannot_read_log(swarm, name) → whether that engine reports that it cannot read its Raft log or snapshot",
  call = function(s, name) return raft_log.is_unreadable(s.engines[name] or {}) end,
}

m.obstacle_to_cutting = func {
  summary = "obstacle_to_cutting(swarm, name) → what to do if the error of that engine names no incomplete record, or \"\"",
  call = function(s, name)
    local e = s.engines[name] or {}
    if has_incomplete_record(e) then return "" end
    return "The error of " .. name .. " does not name the offset of an incomplete last record (" .. lib.error_text(e) ..
      "). First copy the swarm folder. " .. copy_advice(name, e) .. ". " .. other_repairs(name)
  end,
}

m.describe_cut = func {
  summary = "describe_cut(error) → the data that swarm.cut_log removes after this error of an engine",
  call = function(message)
    local record = raft_log.incomplete_record(message)
    return "The last " .. record.file_size - record.offset .. " bytes of the log, from offset " .. record.offset ..
      ", are an incomplete record. The change in it is lost, and so are any later changes that the disk did not keep"
  end,
}

m.relock_warning = func {
  summary = "relock_warning(swarm) → a note for the restart of the last manager of an autolocked swarm, or nil",
  call = function(s)
    return s.cluster.autolock == "on" and "The swarm is autolocked, so you need the unlock key afterwards" or nil
  end,
}

m.unreadable_log = finding {
  summary = "No intact manager is left, and an engine cannot read its Raft log or snapshot",
  description = "The swarm folder of this engine may be the last copy of the swarm's services, secrets and configs. " ..
    "While another manager is intact, swarm.engine_error reports the engine instead.",
  see = { "https://github.com/moby/swarmkit/issues/3188" },
  causes = {
    "A power cut or a full disk has left an incomplete record at the end of the log.",
    "The disk has damaged the log or the snapshot.",
  },
  remedy = "First copy the swarm folder of the engine. If another manager can start, start it. swarm/repair-log cuts off an " ..
    "incomplete last record. For other damage, use swarm/restore with a backup.",
  severity = "fault",
  is_cause = true,
  needs = { "swarm" },
  when = function(state, now)
    local s = state.swarm
    local names = raft_log.last_copies(s)
    if #names == 0 or library "swarm/startup".replaces_recovery(s) then return nil end
    local best, silent, evidence, fixes = swarm.node_with_unreadable_log(s), silent_managers(s), list{}, list{}
    local steps = list{ "First copy the swarm folder, because it may be the last copy of the swarm's state" }
    for _, name in ipairs(names) do
      evidence[#evidence + 1] = (#names > 1 and name .. ": " or "") .. lib.error_text(s.engines[name])
      steps[#steps + 1] = copy_advice(name, s.engines[name])
    end
    if #silent > 0 then
      steps[#steps + 1] = "If you can, start " .. text.few_names(silent) .. ", and run quorate diagnose again"
    end
    if not has_incomplete_record(s.engines[best]) then
      steps[#steps + 1] = other_repairs(best)
    elseif swarm.can_copy_directory(s, best) then
      fixes[1] = { advice = "Then cut off the incomplete last record of the log", runbook = "swarm/repair-log",
                   inputs = #names > 1 and { node = best } or nil }
    else
      steps[#steps + 1] = "quorate can probably repair the log, but cannot read the files of " .. best ..
        ". Give its engine an ssh:// URL for root in the site file, and run quorate diagnose again"
    end
    local _, restore, backup = leaderless.restore_advice(state, now)
    local found = { what = text.few_names(names) .. " cannot read " .. text.plural(#names, "its", "their") ..
                      " Raft log or snapshot, and quorate found no intact manager", evidence = evidence }
    evidence[#evidence + 1], restore = backup, backup and restore
    local origin = restore and #silent > 0 and "If the machine of the backup is lost, set up an empty machine at its address"
    if restore and #fixes == 0 then
      steps[#steps + 1] = origin and origin .. ", and run quorate diagnose again" or nil
      found.advice, found.fix = table.concat(steps, ". "), restore
    else
      fixes[#fixes + 1] = { advice = origin and "You can also restore a backup. " .. origin .. ". Then" or
                              "To restore a backup instead", runbook = "swarm/restore",
                            inputs = restore and restore.inputs or { file = "FILE" } }
      found.advice = { text = table.concat(steps, ". ") .. ".", fix = fixes }
    end
    return list{ found }
  end,
}

m.newest_log_blocked = finding {
  summary = "The manager with the newest Raft log needs a repair before a new cluster can be forced on it",
  causes = { "Its disk is full, or its engine does not run." },
  remedy = "Repair this manager first. Or choose another survivor for swarm/recover-quorum, and lose the changes that it lacks.",
  severity = "fault",
  is_cause = true,
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local x = not swarm.has_quorum(s) and swarm.blocked_newest_log(s)
    if not x or leaderless.majority(s) or library "swarm/startup".replaces_recovery(s) then return nil end
    local recovery = library "swarm/repairs".recovery(s, x.next)
    local found = { what = x.name .. " has the newest Raft log, but " .. x.reason,
                    evidence = list{ "A recovery from " .. x.next .. " loses " .. x.loss } }
    if x.repair then
      recovery.advice = "To lose these entries instead"
      found.advice = { text = x.repair .. ". Then run quorate diagnose again.", fix = list{ recovery } }
    else
      found.fix = list{ { runbook = "swarm/start", inputs = { nodes = list{ x.name } } }, recovery }
    end
    return list{ found }
  end,
}

return m
