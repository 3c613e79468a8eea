-- Chooses the machine for each part of a backup.

local solo, text = library "clusters/solo", library "common/text"
local m = {}

local function answers(cluster, name) return lib.facts(cluster, name).root ~= nil end

local function list_answering(cluster) return filter(keys(cluster.members), function(name) return answers(cluster, name) end) end

local function swarm_of(cluster, name) return lib.facts(cluster, name).swarm or {} end

-- The head of the present stack, or else a manager that lib/instance.lua will choose when the restore has begun.
local function choose_manager(cluster, backup)
  local managers = filter(list_answering(cluster), function(name) return swarm_of(cluster, name).is_manager end)
  local best = solo.choose(cluster)
  return contains(managers, best) and lib.facts(cluster, best).head and best or
    contains(managers, backup.node) and backup.node or managers[1]
end

m.choose_target = func {
  summary = "choose_target(cluster) → the member for the newest backup, or for its only part whose machine is gone",
  call = function(cluster)
    local best = solo.choose(cluster)
    local nodes = ((lib.read_backups(cluster, best).list or {})[1] or {}).data_nodes or list{}
    if all(nodes, function(name) return answers(cluster, name) end) then return best end
    local free = filter(list_answering(cluster), function(name) return not contains(nodes, name) end)
    return sorted(free, function(name)
      local is_new = swarm_of(cluster, name).state == "inactive"
      return (is_new and 0 or name == best and 3 or lib.facts(cluster, name).has_files and 2 or 1) .. name
    end)[1] or best
  end,
}

-- → member → part, and the sentences for the plan; or nil and a refusal
local function assign_parts(cluster, backup, node)
  local parts, notes = {}, list{}
  local homeless = keys(filter(backup.parts, function(part, name) return part.has_data and not answers(cluster, name) end))
  for name, part in pairs(backup.parts) do
    parts[name] = answers(cluster, name) and name or nil
    notes[#notes + 1] = not part.has_data and not parts[name] and "No service needs the files of " .. name .. ", so they stay " ..
      "in the backup." or nil
  end
  if not homeless[1] then return parts, notes end
  local advice = "Install Docker and restic on an empty machine, and "
  if homeless[2] then
    return nil, "The backup has data of " .. text.names(homeless) .. ", which are no members that answer. " .. advice ..
      "give its node one of these names in the site file. Only one part can go to a node of another name."
  elseif (backup.parts[node] or {}).has_data then
    return nil, "The backup has data of " .. homeless[1] .. ", which is no member that answers. " .. advice ..
      "add it to `members`."
  end
  parts[node] = homeless[1]
  return parts, concat(notes, "The data of " .. homeless[1] .. " goes to " .. node .. ".")
end

-- The members of the manager's swarm get the images, so that a task without data can run anywhere.
local function add_guests(cluster, manager, parts)
  for _, name in ipairs(list_answering(cluster)) do
    local is_inside = (swarm_of(cluster, manager).nodes or {})[swarm_of(cluster, name).id or ""] ~= nil
    local is_usable = lib.facts(cluster, name).has_containers or not lib.read_backups(cluster, name).problem
    if not parts[name] and (name == manager or is_inside and is_usable) then parts[name] = "-" end
  end
end

-- The backup with the size and the folders of what this machine fetches.
local function describe_share(backup, part)
  local share = copy(backup)
  local sizes = filter(backup.sizes or list{}, function(size)
    return size.node == part or string.find(size.path, "/quorate/[^/]+/backup/quorate$") ~= nil
  end)
  share.own_part, share.kib, share.folders, share.sizes = part, sum(sizes, "kib"), lib.write_rows(map(sizes, "path")), nil
  return share
end

local function plan_parts(cluster, backup, node)
  local manager = choose_manager(cluster, backup)
  if not manager then
    return { refusal = "The backup is of a stack on several machines, but no member is a manager of a swarm. If you have a " ..
      "backup of the swarm, run swarm/restore first. Otherwise run docker swarm init on one member, and try again." }
  end
  local parts, notes = assign_parts(cluster, backup, node)
  if not parts then return { refusal = notes } end
  add_guests(cluster, manager, parts)
  return { node = manager, parts = parts, notes = notes }
end

-- A stack from one machine can have got tasks on others since.
local function plan_single(cluster, node)
  local facts, parts = lib.facts(cluster, node), {}
  if facts.head and facts.swarm.is_manager then
    parts[node] = true
    add_guests(cluster, node, parts)
    parts[node] = nil
  end
  return { node = node, parts = parts }
end

m.plan_restore = func {
  summary = "plan_restore(cluster, backup, node[, restore_on]) → { node, parts, shares, tester, purpose, notes, refusal, … }",
  description = "`node` leads the restore. `parts` and `shares` say what each member gets. `tester` tests it under `purpose`. " ..
    "`stopped` has the other members in the swarm: the `holders` of a part, and the `idle` ones.",
  call = function(cluster, backup, node, restore_on)
    local plan = backup.parts and plan_parts(cluster, backup, node) or plan_single(cluster, node)
    plan.node, plan.parts, plan.notes = plan.node or node, plan.parts or {}, plan.notes or list{}
    plan.fetching = keys(plan.parts)
    plan.others = filter(plan.fetching, function(name) return name ~= plan.node end)
    plan.shares = map(plan.parts, function(part) return describe_share(backup, part) end)
    plan.tester = backup.parts and answers(cluster, restore_on) and restore_on or plan.node
    plan.purpose = backup.parts and "trial" or "restore"
    plan.with_data = filter(plan.others, function(name) return lib.facts(cluster, name).has_data == true end)
    plan.holders = filter(plan.others, function(name) return plan.parts[name] ~= "-" end)
    plan.stopped = filter(unique(concat(plan.others, lib.facts(cluster, plan.node).members or list{})), function(name)
      return name ~= plan.node
    end)
    plan.idle = filter(plan.stopped, function(name) return not contains(plan.holders, name) end)
    return plan
  end,
}

return m
