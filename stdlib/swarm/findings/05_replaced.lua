-- The findings about a new swarm that has taken the place of the one with the application.

local text, unused = library "common/text", library "swarm/unused"
local findings = {}

-- A job in cron can have made a backup of the new swarm, so tasks that still run also count as evidence for an older file.
local function find_backup(state, strays)
  local files = filter((seen(state, "backup_folder") or { files = list{} }).files, function(f)
    return f.kind == "swarm" and not f.problem
  end)
  local function is_foreign(f) return f.cluster_id ~= state.swarm.cluster.id end
  if next(strays) == nil then return files[1] and files[1].cluster_id and is_foreign(files[1]) and files[1] or nil end
  return find(files, function(f)
    return is_foreign(f) and any(strays, function(e) return not f.cluster_id or (e.tasks_of or f.cluster_id) == f.cluster_id end)
  end)
end

local function find_strays(s)
  if not unused.is_unused(s) then return nil end
  if any(swarm.survivors(s), function(name) return not swarm.is_member(s, name) end) then return nil end
  return filter(unused.strays(s), function(e) return e.tasks_of ~= s.cluster.id end)
end

findings.abandoned_workers = func {
  summary = "abandoned_workers(swarm) → the workers that run the tasks of a swarm that an empty swarm has replaced",
  call = function(s) return keys(find_strays(s) or {}) end,
}

local function list_saved(s)
  local r = list{}
  for name, e in pairs(filter(s.engines, "saved_tasks")) do
    for _, folder in ipairs(e.saved_tasks) do r[#r + 1] = folder .. "/README on " .. name end
  end
  return r
end

findings.describe_undeployed = func {
  summary = "describe_undeployed(swarm) → what to do if quorate has saved services, and the swarm has none; or \"\"",
  call = function(s)
    local guides = unused.is_unused(s) and list_saved(s) or list{}
    return guides[1] and "The application does not run yet. To deploy it again, follow " .. text.few_names(guides) or ""
  end,
}

findings.saved_tasks = finding {
  summary = "quorate has saved services that no manager knew",
  description = "This is a fault while the swarm has no services.",
  causes = { "A reset, a merge or a restore has stopped their tasks." },
  remedy = "Deploy them again as the README in the folder says. Then delete the folder, because it has secrets in plain text.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local guides, undeployed = list_saved(s), swarm.describe_undeployed(s)
    if #guides == 0 or not swarm.has_quorum(s) or #swarm.abandoned_workers(s) > 0 then return nil end
    if undeployed ~= "" then
      return list{ { severity = "fault", what = "The swarm has no services, but quorate has saved some", advice = undeployed,
                     is_lasting = true } }
    end
    return list{ { what = "A folder with saved services has their secrets in plain text", evidence = take(guides, 5),
                   advice = "If the swarm lacks these services, follow the README. Then delete its folder" } }
  end,
}

findings.replaced = finding {
  summary = "A new swarm without services has replaced the swarm of the application",
  causes = { "The only manager has left its swarm, and docker swarm init has created a new one." },
  remedy = "Restore a backup with swarm/restore. Without one, swarm/reset-node saves the definitions and secrets of the tasks " ..
    "that still run. Do not restart their engines before this.",
  severity = "fault",
  is_cause = true,
  is_outage = true,
  needs = { "swarm" },
  when = function(state, now)
    local s = state.swarm
    local strays = find_strays(s)
    local backup, names = strays and find_backup(state, strays), keys(strays or {})
    if not backup and #names == 0 then return nil end
    local found = { what = swarm.leader_name(s) .. " leads a new swarm, which has no services" }
    found.evidence = map(take(names, 5), function(name)
      return name .. " still runs " .. text.few_names(keys(strays[name].tasks)) .. " for the old swarm. Do not restart it"
    end)
    if backup then
      found.fix = { runbook = "swarm/restore", inputs = { file = backup.file } }
      table.insert(found.evidence, "The newest backup of the old swarm is " .. backup.file .. " (" ..
        text.span((swarm.parse_time(now) - backup.made) // 1000) .. " old)")
      found.evidence[#found.evidence + 1] = #names == 0 and "If you want the new swarm, deploy a service or make a backup" or nil
    else
      found.advice = { text = "A backup brings the whole swarm back. Without one, quorate can save only what still runs.",
                       fix = list{ { advice = "If you have a backup", runbook = "swarm/restore", inputs = { file = "FILE" } } } }
      found.fix = library "swarm/repairs".reset(names)
    end
    return list{ found }
  end,
}

return findings
