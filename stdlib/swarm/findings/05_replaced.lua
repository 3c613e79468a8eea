-- The findings about a new swarm that has taken the place of the one with the application.

local replacement, text, unused = library "swarm/replacement", library "common/text", library "swarm/unused"
local findings = {}

-- For a swarm without services, a backup needs no proof that it is of these machines. They can be new.
local function find_any_backup(s, files, strays)
  if not unused.is_unused(s) then return nil end
  local has_unknown_id = any(strays, function(e) return not e.tasks_of end)
  if next(strays) ~= nil then
    return find(files, function(f) return not f.cluster_id or has_unknown_id and f.cluster_id ~= s.cluster.id end)
  end
  return files[1] and files[1].cluster_id and files[1].cluster_id ~= s.cluster.id and files[1] or nil
end

-- → the backup of the old swarm, and the result of replacement.compare; or nil. Only running tasks make a file count that is
-- older than `backups.days`. Cron can have saved several new swarms, so the one that has lost the most services comes first.
local function find_backup(state, strays)
  local s, folder = state.swarm, seen(state, "backup_folder") or { files = list{} }
  local files, candidates = filter(folder.files, function(f) return f.kind == "swarm" and not f.problem end), list{}
  for _, f in ipairs(files) do
    local found = replacement.compare(s, f)
    candidates[#candidates + 1] = found and (found.has_tasks or f.readable) and { file = f, found = found } or nil
  end
  local best = sorted(candidates, function(x) return x.found.has_tasks and -math.huge or -#(x.found.lacking or {}) end)[1]
  if best then return best.file, best.found end
  return find_any_backup(s, files, strays), {}
end

findings.abandoned_workers = func {
  summary = "abandoned_workers(swarm) → the workers that run the tasks of a swarm that the present one has replaced",
  call = function(s) return keys(replacement.find_strays(s) or {}) end,
}

findings.is_empty_replacement = func {
  summary = "is_empty_replacement(swarm) → whether the swarm has no services, while workers run those of the swarm before it",
  call = function(s) return unused.is_unused(s) and #swarm.abandoned_workers(s) > 0 end,
}

-- The README files of the folders with saved tasks for which `test(folder, engine)` holds.
local function list_saved(s, test)
  local r = list{}
  for name, e in pairs(filter(s.engines, "saved_tasks")) do
    for _, folder in ipairs(e.saved_tasks) do r[#r + 1] = test(folder, e) and folder .. "/README on " .. name or nil end
  end
  return r
end

findings.describe_undeployed = func {
  summary = "describe_undeployed(swarm) → what to do if the swarm lacks services of which quorate has saved the only copy, " ..
    "or \"\"",
  call = function(s)
    local lacking = {}
    local guides = list_saved(s, function(folder, e)
      local names = unused.is_single(s) and (e.only_copies or {})[folder] or list{}
      names = filter(names, function(name) return not s.services[name] end)
      for _, name in ipairs(names) do lacking[name] = true end
      return #names > 0 or unused.is_unused(s)
    end)
    if #guides == 0 then return "" end
    return "The application does not run yet. " ..
      (next(lacking) and "The swarm lacks " .. text.few_names(keys(lacking)) .. ". " or "") .. "To deploy it again, follow " ..
      text.few_names(guides) .. (next(lacking) and ". If you do not need it, delete that folder" or "")
  end,
}

findings.saved_tasks = finding {
  summary = "quorate has saved services that no manager knew",
  description = "This is a fault while the swarm has no services, or lacks one that a reset has saved from another swarm.",
  causes = { "A reset, a merge or a restore has stopped their tasks." },
  remedy = "Deploy them again as the README in the folder says. Then delete the folder, because it has secrets in plain text.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local guides, undeployed = list_saved(s, function() return true end), swarm.describe_undeployed(s)
    if #guides == 0 or not swarm.has_quorum(s) or #swarm.abandoned_workers(s) > 0 then return nil end
    if undeployed ~= "" then
      local what = unused.is_unused(s) and "The swarm has no services, but quorate has saved some" or
        "The swarm lacks services that quorate has saved"
      return list{ { severity = "fault", what = what, advice = undeployed, is_lasting = true } }
    end
    return list{ { what = "A folder with saved services has their secrets in plain text", evidence = take(guides, 5),
                   advice = "If the swarm lacks these services, follow the README. Delete its folder only when they work, " ..
                     "because it can have the only copy of a secret" } }
  end,
}

local function offer_restore(found, state, backup, comparison, now)
  local s, restore = state.swarm, { runbook = "swarm/restore", inputs = { file = backup.file } }
  local age = text.span((swarm.parse_time(now) - backup.made) // 1000)
  local lacking = comparison.lacking or list{}
  table.insert(found.evidence, "The newest backup of the old swarm is " .. backup.file .. " (" .. age .. " old)")
  found.evidence[#found.evidence + 1] = lacking[1] and "The new swarm lacks " .. text.few_names(lacking)
  local other_way = "If you want the new swarm, move the backups of the old one out of the folder " .. state.backup_folder.folder
  local is_in_use = #swarm.abandoned_workers(s) == 0 and not unused.is_unused(s)
  if is_in_use then -- people can have chosen this swarm, so its repairs come first
    restore.advice = "If you want the old one"
    found.advice = { text = other_way .. ".", fix = list{ restore } }
  else
    found.fix, found.evidence[#found.evidence + 1] = restore, other_way
  end
  if is_in_use and not comparison.lacking then
    found.severity = "warning"
    table.insert(found.evidence, 2, "This backup has no list of its services. Check that the new swarm has all of them")
  end
end

findings.replaced = finding {
  summary = "A new swarm has replaced the swarm of the application",
  description = "The evidence is a running task of a swarm with another ID. Or a recent backup of these machines has another " ..
    "ID, and services that the present swarm lacks.",
  causes = { "The only manager has left its swarm, and docker swarm init has created a new one." },
  remedy = "Restore a backup with swarm/restore. Without one, swarm/reset-node saves the definitions and secrets of the tasks " ..
    "that still run. Do not restart their engines before this. To keep the new swarm, move the old backups away.",
  severity = "fault",
  is_cause = true,
  is_outage = true,
  needs = { "swarm" },
  when = function(state, now)
    local s = state.swarm
    local strays = replacement.find_strays(s)
    if not strays then return nil end
    local names, backup, comparison = keys(strays), find_backup(state, strays)
    if not backup and #names == 0 then return nil end
    local found = { what = swarm.leader_name(s) .. " leads a new swarm, which has " ..
                      (unused.is_unused(s) and "no services" or "replaced one with another ID") }
    found.evidence = map(take(names, 5), function(name)
      return name .. " still runs " .. text.few_names(keys(strays[name].tasks)) .. " for the old swarm. Do not restart it"
    end)
    if backup then
      offer_restore(found, state, backup, comparison, now)
    else
      found.advice = { text = "A backup brings the whole swarm back. Without one, quorate can save only what still runs.",
                       fix = list{ { advice = "If you have a backup", runbook = "swarm/restore", inputs = { file = "FILE" } } } }
      found.fix = library "swarm/repairs".reset(names)
    end
    local sign, advice = library "swarm/data_root".find_hidden_swarm(s)
    if sign then
      table.insert(found.evidence, sign)
      found.advice, found.fix = advice, nil
    end
    return list{ found }
  end,
}

return findings
