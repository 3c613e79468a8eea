-- The machines and the settings of the runbooks.

local members, memory, solo = library "clusters/members", library "clusters/memory", library "clusters/solo"
local m = {}

m.facts = func { summary = "facts(cluster, name) → the answer of this member, or an empty map", call = lib.facts }

m.variables = func {
  summary = "variables(site_name, cluster_name, settings[, more, backup]) → the environment of the scripts",
  call = function(site_name, name, settings, more, backup)
    local env = copy(more or {})
    env.APP, env.SERIES = settings.project or name, site_name .. "-" .. name
    env.REPOSITORY, env.CREDENTIALS = settings.repository, settings.credentials
    env.MAX_PAUSE = math.ceil(seconds(settings.max_pause))
    if backup then
      env.BACKUP, env.KIB, env.FOLDERS, env.BACKUP_TAGS = backup.id, backup.kib, backup.folders, backup.tags
      env.PARTS = backup.parts and lib.write_rows(values(map(backup.parts, function(part, node) return { node, part.id } end)))
      env.OWN_PART, env.OWN_ID = backup.own_part, ((backup.parts or {})[backup.own_part or ""] or {}).id
    end
    return env
  end,
}

m.job = func {
  summary = "job(nodes, cluster_name, settings, node[, purpose, machines, parts]) → the input `job` of the actions",
  description = "`machines` can name further members. `parts`: member → the part of the backup that it gets, or \"-\".",
  call = function(nodes, name, settings, node, purpose, machines, parts)
    local others = to_map(filter(machines or list{}, function(other) return other ~= node end), function(other) return other end,
                          function(other) return { address = nodes[other].address, part = (parts or {})[other] } end)
    return { node = node, project = settings.project or name, purpose = purpose, address = nodes[node].address,
             checks = settings.restore_check, untested = settings.untested, others = next(others) and others,
             part = (parts or {})[node] }
  end,
}

m.list_parts = func {
  summary = "list_parts(cluster, name) → the machines of a backup: this member, and the others with files of its stack",
  call = lib.list_parts,
}

m.list_fellows = func {
  summary = "list_fellows(cluster, name[, keys]) → member → its answer, for this member and the others in its stack's swarm",
  call = function(cluster, name, wanted)
    local names = lib.facts(cluster, name).members or list{ name }
    return to_map(names, function(other) return other end, function(other)
      return filter(lib.facts(cluster, other), function(_, key) return not wanted or contains(wanted, key) end)
    end)
  end,
}

m.find_in_parts = func {
  summary = "find_in_parts(cluster, name, key) → the first sentence under this key in the answers of app.list_parts, or nil",
  call = function(cluster, name, key)
    local node = find(concat(name, lib.list_parts(cluster, name)), function(one) return lib.facts(cluster, one)[key] ~= nil end)
    return node and lib.locate_sentence(node, name, lib.facts(cluster, node)[key])
  end,
}

m.find_repository_problem = func {
  summary = "find_repository_problem(cluster, name) → why a machine of app.list_parts cannot use the repository, or nil",
  call = function(cluster, name)
    for _, node in ipairs(concat(name, lib.list_parts(cluster, name))) do
      local problem = lib.read_backups(cluster, node).problem
      if problem then return lib.locate_sentence(node, name, problem) end
    end
  end,
}

m.choose_member = func {
  summary = "choose_member(cluster) → the member that has the application, or else one that can get it",
  call = solo.choose,
}

m.choose_source = func {
  summary = "choose_source(cluster) → the member whose data a backup copies, or nil",
  call = function(cluster)
    local name = solo.choose(cluster)
    local has_data = cluster.leader == name or not cluster.leading[1] and
      any(lib.list_parts(cluster, name), function(node) return lib.facts(cluster, node).has_files end)
    return has_data and not memory.is_replaced(cluster.members[name]) and name or nil
  end,
}

m.is_replaced = func {
  summary = "is_replaced(cluster, name) → whether a restore on another machine has replaced this member",
  call = function(cluster, name) return memory.is_replaced(cluster.members[name]) end,
}

m.object_to_start = func {
  summary = "object_to_start(cluster, name) → why the application could run twice or with old data, or nil",
  call = function(cluster, name) return cluster.members[name] and solo.object_to_start(cluster, name) end,
}

m.after_start = func {
  summary = "after_start(cluster, name) → the predicted cluster",
  call = function(cluster, name)
    local after = copy(cluster)
    local member = after.members[name]
    member.role, member.why, member.faults = "leading", nil, nil
    for _, other in ipairs(members.facts(member).members or {}) do
      if other ~= name then after.members[other].role = "following" end
    end
    return members.summarize(after)
  end,
}

m.describe_new_failures = func {
  summary = "describe_new_failures(cluster, name, working) → a sentence if one of these services fails now, or nil",
  call = function(cluster, name, working)
    local member = cluster.members[name]
    if working[1] and (member.unreachable or member.role == "unknown") then
      return "quorate cannot see whether the application works after the backup. Run diagnose."
    end
    local failing = filter(lib.facts(cluster, name).failing or list{}, function(service)
      return contains(working, service) and not contains(lib.facts(cluster, name).finished or {}, service) -- a job
    end)
    return failing[1] and library "common/text".names(failing) .. " worked before the backup. Now, " ..
      table.concat(lib.facts(cluster, name).evidence, ", ") .. ". Run diagnose."
  end,
}

m.list_spares = func {
  summary = "list_spares(cluster, name[, except]) → the other members that answer, and have no container",
  call = function(cluster, name, except)
    return filter(cluster.down, function(other)
      return other ~= name and lib.facts(cluster, other).has_containers == false and not contains(except or {}, other)
    end)
  end,
}

m.members_with_logs = func {
  summary = "members_with_logs(cluster) → the members on which a container has failed",
  call = function(cluster) return members.names(cluster, function(member) return members.facts(member).logs end) end,
}

m.find_former_machine = func {
  summary = "find_former_machine(site, cluster, name, backup) → { node } or { name, address } of the backup's machine, or {}",
  description = "The result is empty if that machine is a member, or if this one has made or followed the newest backup.",
  call = function(site, cluster, name, backup)
    if not backup.node or contains(lib.facts(cluster, name).origins or {}, backup.newest_origin or "") then return {} end
    local _, node = find(site.nodes, function(one) return backup.address ~= nil and one.address == backup.address end)
    if site.nodes[backup.node] and (site.nodes[backup.node].address == backup.address or not backup.address) then
      node = backup.node
    end
    if node then return { node = not cluster.members[node] and node or nil } end
    return { name = backup.node, address = backup.address }
  end,
}

return m
