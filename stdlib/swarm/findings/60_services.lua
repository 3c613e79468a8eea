-- The faults and risks of services. quorate can only read services while the swarm has its quorum.

local overlay_split, health, text = library "swarm/overlay_split", library "swarm/health", library "common/text"
local firewall, restart_plan = library "swarm/firewall", library "swarm/restart_plan"
local settling, waiting_data = library "swarm/settling", library "swarm/waiting_data"
local names_text, plural = text.few_names, text.plural
local findings = {}

local most = 10 -- findings of one kind. A broken registry can affect hundreds of services, each with another image

-- While the leader does not know its nodes, their tasks seem to be missing.
local function is_judged(s) return settling.has_one_leader(s) and not settling.hides_symptoms(s) end

local function has_services(s) return is_judged(s) and seen(s, "services") ~= nil end

local function age_text(since, now)
  local from, to = swarm.parse_time(since), swarm.parse_time(now)
  if not from or not to or to < from then return "" end
  local seconds = (to - from) // 1000
  if seconds < 120 then return " (for " .. seconds .. " s)" end
  if seconds < 2 * 3600 then return " (for " .. seconds // 60 .. " min)" end
  return " (for " .. (seconds < 2 * 86400 and seconds // 3600 .. " hours)" or seconds // 86400 .. " days)")
end

-- Swarm starts the services of a stack in any order, so one often fails a few times, until its database runs.
local function may_have_recovered(service, now)
  local cause = health.causes(service)[1] or {}
  local from, to = swarm.parse_time(cause.since), swarm.parse_time(now)
  return cause.kind == "loop" and service.running >= service.desired and from and to and to - from < 120 * 1000
end

-- Groups the services that have the same heading and the same causes. `heading_of(service)` → the heading for one and for several
local function group_by_cause(s, names, heading_of)
  local groups, by_key = list{}, {}
  for _, name in ipairs(names) do
    local service = s.services[name]
    local one, several = heading_of(service)
    local key = one .. table.concat(map(health.causes(service), "what"), "\n") .. tostring(health.risks_data(service))
    if not by_key[key] then
      by_key[key] = { one = one, several = several, names = list{} }
      groups[#groups + 1] = by_key[key]
    end
    table.insert(by_key[key].names, name)
  end
  -- The list of findings is truncated, so the first group of each kind of problem comes before all second groups.
  local seen_kinds = {}
  for _, group in ipairs(groups) do
    local kind = (health.causes(s.services[group.names[1]])[1] or {}).kind or ""
    group.rank, seen_kinds[kind] = seen_kinds[kind] or 0, (seen_kinds[kind] or 0) + 1
  end
  return sorted(groups, "rank")
end

-- The first service of a group is the example for the advice.
local function describe(s, group, now)
  local names, evidence, advice = group.names, list{}, list{}
  local problems = health.causes(s.services[names[1]])
  for _, p in ipairs(problems) do
    evidence[#evidence + 1] = names[1] .. ": " .. p.what .. age_text(p.since, now)
    local is_way_back = p.kind == "update" and s.services[names[1]].update == "paused" -- other advice can end it
    if not contains(advice, p.next) then table.insert(advice, is_way_back and 1 or #advice + 1, p.next) end
  end
  for _, name in ipairs(#problems == 0 and take(names, 5) or {}) do
    for _, why in ipairs(s.services[name].waiting or {}) do evidence[#evidence + 1] = name .. ": " .. why end
  end
  if #names > 1 and #problems > 0 then evidence[#evidence + 1] = "The other services have the same cause" end
  local labels = map(names, function(name) return health.count_label(name, s.services[name]) end)
  return { what = plural(#names, group.one, group.several) .. ": " .. names_text(labels), evidence = evidence,
           advice = #advice > 0 and table.concat(take(advice, 3), ". ") or
             "Look at its tasks: docker service ps --no-trunc " .. names[1] }
end

-- `complete(found, names)` can change the finding of a group.
local function describe_all(s, groups, now, complete)
  local r, rest = list{}, list{}
  for i, group in ipairs(groups) do
    if i <= most then
      r[i] = describe(s, group, now)
      if complete then complete(r[i], group.names) end
    else
      for _, name in ipairs(group.names) do rest[#rest + 1] = name end
    end
  end
  if #rest > 0 then
    r[#r + 1] = { what = "More services need attention: " .. names_text(health.labels(s, sorted(rest))),
                  advice = "Solve the problems above, and check again" }
  end
  return r
end

local function fault_heading(service)
  if service.mode == "job" then return "This job does not complete", "These jobs do not complete" end
  if health.judge(service) == "restarting" then return "This service is in a crash loop", "These services are in a crash loop" end
  if health.lacks_tasks(service) or service.desired == 0 then return "This service lacks tasks", "These services lack tasks" end
  if health.judge(service) == "updating" then return "The update of this service hangs", "The updates of these services hang" end
  return "This service cannot start its new tasks", "These services cannot start their new tasks"
end

-- The faults of the networks come first, because the faults of services can follow from them.
findings.overlay_split = finding {
  summary = "The overlay networks do not connect all nodes",
  see = { "https://docs.docker.com/engine/swarm/swarm-tutorial/#open-protocols-and-ports-between-the-hosts" },
  description = "quorate compares the gossip of the leader with its nodes. With a root shell, it also connects from tasks to " ..
    "TCP port 9 of tasks on other nodes, and sends no data.",
  causes = {
    "A firewall closes TCP or UDP port 7946, UDP port 4789, or the IP protocol 50 for encrypted networks.",
    "A manager has started alone, and the other engines still look for former managers.",
    "An engine could not create the ingress network, for example because of an old VXLAN interface.",
    "The network below the machines drops VXLAN packets.",
    "The checksum offload of a network card damages TCP inside VXLAN, while a ping works.",
  },
  remedy = "Open all these ports between all nodes. If they are open, restart the engine of one missing node.",
  severity = "fault",
  is_outage = false,
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local split = is_judged(s) and overlay_split.find(s)
    if not split then return nil, has_services(s) and library "swarm/overlay_traffic".list_untested(s) or nil end
    local restart = split.stale_engines and restart_plan.fix(s, split.stale_engines)
    if restart then return list{ { what = split.what, evidence = split.evidence, fix = restart } } end
    return list{ { what = split.what, evidence = split.evidence, advice = split.advice,
                   fix = s.gossip_gap and not split.is_harmless and restart_plan.fix(s, list{ split.suspect }) or nil,
                   severity = split.is_harmless and "warning" or nil,
                   wait = not split.is_harmless and (s.gossip_gap or {}).is_new and
                     { text = "the next contact of the engines", timeout = "75s" } or nil } }
  end,
}

findings.duplicate_addresses = finding {
  summary = "Two containers have the same address in an overlay network",
  see = { "https://github.com/moby/moby/issues/34987" },
  causes = { "After a forced cluster, the swarm has forgotten the standalone containers in an attachable network." },
  remedy = "Restart the engine of the manager, and start its standalone containers again. They get new addresses.",
  severity = "fault",
  is_outage = false,
  needs = { "swarm" },
  when = function(state)
    local found = is_judged(state.swarm) and state.swarm.duplicate_addresses
    if not found then return nil end
    local entry = { what = "Containers on " .. found.node .. " have the same addresses as other containers",
                    evidence = take(found.conflicts, 5), advice = "Restart the engine of " .. found.node ..
                      ", which stops its containers. Then start its standalone containers again (docker start)" }
    return list{ restart_plan.replace_advice(entry, state.swarm, found.node,
                                             "After the restart, start its standalone containers again (docker start)") }
  end,
}

findings.tasks_missing = finding {
  summary = "Services lack tasks",
  description = "The finding also covers crash loops, failed jobs and updates that hang.",
  causes = {
    "No node meets the constraints of the service, or has the resources that it needs.",
    "A node cannot pull the image, or lacks a network or a volume.",
    "The program in the container fails.",
    "Tasks wait although nothing is missing, for example after a recovery.",
  },
  remedy = "Repair the cause that quorate diagnose names for each service. docker service ps --no-trunc SERVICE shows the " ..
    "errors of its tasks. swarm/repair-services rolls a failed update back, and restarts tasks that still wait.",
  severity = "fault",
  needs = { "swarm" },
  when = function(state, now)
    local s = state.swarm
    if not is_judged(s) then return nil end
    local services, why = seen(s, "services")
    if not services then return nil, list{ "the services (" .. tostring(why) .. ")" } end
    local faulty = waiting_data.without_held(s, health.survey(s).faulty) -- swarm.data_missing reports those
    local r = describe_all(s, group_by_cause(s, faulty, fault_heading), now, function(found, names)
      local first = services[names[1]]
      local of_engine = find(health.causes(first), "restart")
      local restart = of_engine and restart_plan.fix(s, of_engine.nodes or {})
      local updated = filter(names, function(name) return services[name].failed_update ~= nil end)
      local refusals = swarm.describe_refused_rollbacks(s, updated)
      if may_have_recovered(first, now) then found.wait = { text = "the proof that its new task stays up", timeout = "75s" } end
      if all(names, function(name) return waiting_data.awaits_restore(s, name) end) then
        found.is_lasting, found.wait = true, nil
      elseif restart then
        found.advice, found.fix, found.evidence[#found.evidence + 1] = nil, restart, of_engine.restart.otherwise
      elseif updated[1] and library "swarm/startup".candidates(s)[1] then -- such an engine can have the service's database
        found.advice = "This has followed an update. First start the stopped engines. Then run " .. suggest("diagnose")
      elseif updated[1] then
        local cause = find(health.causes(services[updated[1]]), function(p) return p.kind ~= "update" and p.next ~= nil end)
        local correction = "correct it with docker service update" .. (cause and ". " .. cause.next or "")
        if refusals == "" then
          table.insert(found.evidence, "This has followed an update, so a rollback can help. Each further update loses the " ..
            "old version. To keep the new one, " .. correction)
          found.advice, found.fix = nil, { runbook = "swarm/repair-services", inputs = { roll_back = updated } }
        else
          found.advice = "This has followed an update. " .. refusals .. " Each further update loses the old settings, so " ..
            "first save them (PreviousSpec in docker service inspect " .. updated[1] .. "). Then deploy a version that " ..
            "works, on the node that has its data, or " .. correction
        end
        found.explains = map(filter(map(updated, function(name) return services[name] end), "saved_by"), "saved_by")
      elseif health.is_stuck(first) then
        found.advice, found.fix = nil, { runbook = "swarm/repair-services" }
      elseif health.can_restart(first) then
        found.advice = (find(health.causes(first), "before_restart") or {}).before_restart or
          "Find out whether the cause still exists (docker service ps --no-trunc " .. names[1] .. ")"
        found.fix = { runbook = "swarm/repair-services", inputs = { services = names } }
      end
    end)
    local unchecked = list{}
    local taskless = filter(health.survey(s).notable, function(name) return health.is_taskless(services[name]) end)
    if #taskless > 0 then
      unchecked[1] = "why the global " .. plural(#taskless, "service ", "services ") .. names_text(taskless) ..
        plural(#taskless, " has", " have") .. " no task, although nodes seem to fit (docker service inspect " .. taskless[1] ..
          ")"
    end
    local doubtful = keys(filter(services, "may_be_server"))
    if #doubtful > 0 then
      unchecked[#unchecked + 1] = "whether " .. names_text(doubtful) .. " must run. The tasks have ended with status 0, so " ..
        "quorate assumes one-time work. To start a server again: docker service update --force " .. doubtful[1]
    end
    return r, #unchecked > 0 and unchecked or nil
  end,
}

local change_headings = {
  starting = { "This service is starting", "These services are starting" },
  updating = { "This service is being updated", "These services are being updated" },
  paused = { "This service has a paused update", "These services have paused updates" },
  rolled_back = { "This service was rolled back", "These services were rolled back" },
}

findings.services_changing = finding {
  summary = "Services are starting, or their last update is not complete",
  causes = {
    "A service has just been created, scaled or updated.",
    "Tasks of an update have failed, so the swarm has paused the update or rolled it back.",
  },
  remedy = "Wait for a start or an update. After a failed update, read the errors (docker service ps --no-trunc SERVICE), " ..
    "correct the service, and update it again.",
  severity = "warning",
  is_symptom = true,
  needs = { "swarm" },
  when = function(state, now)
    local s = state.swarm
    if not has_services(s) then return nil end
    local names = filter(health.survey(s).notable, function(name)
      local judgement, is_fault = health.judge(s.services[name])
      return not is_fault and judgement ~= "unknown"
    end)
    local function heading(service)
      local words = change_headings[health.judge(service)]
      return words[1], words[2]
    end
    return describe_all(s, group_by_cause(s, names, heading), now, function(found, group)
      local lacks_tasks = any(group, function(name) return health.lacks_tasks(s.services[name]) end)
      found.wait = lacks_tasks and { text = "the missing tasks", timeout = "1m" } or nil
    end)
  end,
}

findings.global_tasks_missing = finding {
  summary = "Paused or drained nodes keep global services from running",
  description = "Docker does not count these tasks, so docker service ls shows no missing task.",
  causes = { "A node was paused or drained, for example for maintenance." },
  remedy = "If the node should run tasks, activate it: docker node update --availability active NODE.",
  severity = "warning",
  is_symptom = true,
  needs = { "swarm" },
  when = function(state)
    local groups, by_cause = list{}, {}
    for name, service in pairs(has_services(state.swarm) and state.swarm.services or {}) do
      local p = service.problems and find(service.problems, function(x) return x.kind == "inactive" end)
      if p and not by_cause[p.what] then
        by_cause[p.what] = { problem = p, names = list{} }
        groups[#groups + 1] = by_cause[p.what]
      end
      if p then table.insert(by_cause[p.what].names, name) end
    end
    return map(take(groups, most), function(group)
      local names = group.names
      local heading = plural(#names, "This global service lacks tasks: ", "These global services lack tasks: ")
      return { what = heading .. names_text(names), evidence = list{ names[1] .. ": " .. group.problem.what },
               advice = group.problem.next }
    end)
  end,
}

findings.overlay_problem = func {
  summary = "overlay_problem(swarm) → which traffic of tasks or published ports gets lost, and what to do; or \"\"",
  call = function(s)
    local split = swarm.has_quorum(s) and overlay_split.find(s)
    local found = split or swarm.has_quorum(s) and library "swarm/overlay_mtu".find(s)
    return found and found.what .. ". " .. found.advice .. "." or swarm.rules_problem(s)
  end,
}

findings.overlay_fix = func {
  summary = "overlay_fix(swarm) → the fix for overlay_problem if only a restart of engines helps, otherwise nil",
  call = function(s)
    local split = swarm.has_quorum(s) and overlay_split.find(s) or {}
    local names = split.stale_engines or (s.gossip_gap or {}).is_outside and list{ split.suspect }
    return names and restart_plan.fix(s, names, "To do this") or nil
  end,
}

findings.overlay_may_heal = func {
  summary = "overlay_may_heal(swarm) → whether overlay networks or published ports have a problem that can end by itself",
  call = function(s)
    return swarm.has_quorum(s) and (overlay_split.find(s) ~= nil or #firewall.list_engines(s, "late_ports") > 0)
  end,
}

findings.overlay_doubt = func {
  summary = "overlay_doubt(swarm) → which traffic of overlay networks quorate could not test, or \"\"",
  call = function(s)
    local untested = has_services(s) and s.overlay_traffic and library "swarm/overlay_traffic".list_untested(s) or list{}
    untested[#untested + 1] = firewall.describe_unread(s)
    return untested[1] and "quorate has not tested " .. table.concat(untested, ", and ") .. ". Test your applications" or ""
  end,
}

findings.uneven_tasks = finding {
  summary = "The tasks of a service are unevenly distributed",
  causes = { "Nodes have joined or returned. The swarm does not move running tasks to them." },
  remedy = "Run swarm/rebalance. It restarts the tasks of these services.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local names = has_services(state.swarm) and swarm.unbalanced_services(state.swarm) or list{}
    if #names == 0 then return nil end
    return list{ { what = "The tasks of " .. names_text(names) .. " are unevenly distributed over the nodes", fix = { runbook = "swarm/rebalance" } } }
  end,
}

-- Before 23.0, the first two numbers name a release, as in 19.03 and 20.10 (https://docs.docker.com/engine/release-notes/).
local function major_version(version)
  local first, both = string.match(version or "", "^(%d+)%."), string.match(version or "", "^%d+%.%d+")
  return both and (tonumber(first) < 23 and both or first)
end

findings.mixed_versions = finding {
  summary = "The engines of the swarm have different major versions",
  description = "Some combinations lose traffic while all tasks run, such as 28 and 29 on an encrypted overlay network.",
  see = { "https://github.com/moby/moby/issues/51798" },
  causes = { "An upgrade has not reached all machines, or a new machine has another version." },
  remedy = "Upgrade all engines to one version. Until then, test the traffic between the nodes.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local s, majors = state.swarm, {}
    for id, n in pairs(s.nodes) do
      local version = n.state == "ready" and seen(n.name and s.engines[n.name] or {}, "version") or n.state == "ready" and
        n.version or nil
      local major = major_version(version)
      if major then
        majors[major] = majors[major] or { version = version, names = list{} }
        table.insert(majors[major].names, lib.label(n, id))
      end
    end
    if count(majors) < 2 then return nil end
    return list{ { what = "The engines have different major versions",
                   evidence = map(values(majors), function(m) return m.version .. ": " .. names_text(sorted(m.names)) end),
                   advice = "Upgrade all engines to one version. Until then, test the traffic between the nodes, above all on " ..
                     "encrypted overlay networks" } }
  end,
}

return findings
