-- The tasks of one swarm are one instance, wherever they run. This combines the answers of its members: a manager is the *head*,
-- which leads and gets all faults, and the others follow. `swarm` in an answer is from lib/part.lua.

local lib, memory, text = library "app", library "clusters/memory", library "common/text"
local instance = {}

local function service_of(key) return string.match(key, "^[^:]*") end

-- ---- the members of each swarm

-- A restore must keep its manager. Otherwise one with data comes first, so that a stack on one machine needs no second one.
local function rank(member)
  local facts = member.value
  local own = facts.has_data and 1 or facts.has_containers and 2 or 3
  return (facts.swarm.is_manager and "0" or "1") .. (facts.swarm.leads_restore and 0 or memory.is_replaced(member) and 4 or own)
end

-- A removed node still names its managers. So these count only if no manager answers.
local function is_fellow(head, other)
  if head.is_manager then return head.nodes[other.id] ~= nil end
  return any(other.managers, function(id) return id ~= "" and contains(head.managers, id) end)
end

-- → head → the sorted names of the members in its swarm, if this has the stack
local function divide(members, answers)
  local groups, taken = {}, {}
  for _, name in ipairs(sorted(keys(answers), function(name) return rank(members[name]) .. name end)) do
    if not taken[name] then
      groups[name] = keys(filter(answers, function(facts, other)
        return other == name or not taken[other] and is_fellow(answers[name].swarm, facts.swarm)
      end))
      for _, other in ipairs(groups[name]) do taken[other] = true end
    end
  end
  return filter(groups, function(names) return any(names, function(name) return answers[name].swarm.has_stack end) end)
end

-- ---- the data of the last backup

-- A member can get another name, and a machine that joins again gets another ID.
local function find_holder(s, hold)
  return find(s.names, function(name) return s.answers[name].swarm.id == hold.id end) or hold.node
end

local function runs_on(s, service, id)
  return any(s.head.swarm.tasks, function(task) return task.service == service and task.node == id end)
end

-- → where the service of this hold now writes instead, or nil
local function find_new_place(s, hold)
  local holders = map(filter(s.holds, function(other) return other.key == hold.key end), function(other)
    return find_holder(s, other)
  end)
  return find(s.names, function(name)
    local identity = s.answers[name].swarm.mounted[hold.key]
    return identity ~= nil and identity ~= hold.identity and not contains(holders, name)
  end)
end

local function has_remote(s, name, hold) return (s.answers[name].swarm.remote[hold.key] or {}).identity == hold.identity end

-- → "lost", "silent", "moved" or nil. A member that remembers the data judges it itself.
local function judge(s, hold)
  local name, service = find_holder(s, hold), service_of(hold.key)
  local member, facts = s.members[name], s.answers[name]
  if s.head.swarm.is_manager and not (s.head.swarm.writes[service] or {})[hold.key] then return nil end
  if any(s.names, function(other) return has_remote(s, other, hold) end) then return nil end
  if not facts then
    if runs_on(s, service, hold.id) then return nil end
    return member and (member.unreachable or member.role == "unknown") and "silent" or "lost"
  end
  local own = facts.swarm
  if not contains(own.remembered, hold.key) and own.mounted[hold.key] ~= hold.identity then return "lost" end
  -- Behind a partition, the old container keeps running, although the swarm has replaced its task.
  local is_in_use = own.mounted[hold.key] and (not s.head.swarm.is_manager or runs_on(s, service, own.id))
  return not is_in_use and find_new_place(s, hold) and "moved" or nil
end

local function describe_holds(s, holds)
  return text.few_names(unique(map(holds, function(hold) return hold.name .. " of " .. find_holder(s, hold) end)))
end

local function is_new(facts) return facts ~= nil and not facts.swarm.known_since and not facts.has_data end

-- → the fault, and the sentence for a backup
local function find_data_fault(s)
  local function list_with(verdict) return lib.some(filter(s.holds, function(hold) return judge(s, hold) == verdict end)) end
  local lost, silent, moved = list_with "lost", list_with "silent", list_with "moved"
  if silent then
    return { message = "a machine with data does not answer: " .. describe_holds(s, silent), repair = "app/restore",
             remedy = "Start this machine and its Docker, which loses nothing. If it is lost, give an empty machine its name, " ..
               "or add one to `members`, and run quorate repair." }, "quorate cannot read " .. describe_holds(s, silent) .. "."
  elseif lost then
    local way_out = "To go on without it, run app/backup with --input accept_new=true"
    local are_replaced = all(lost, function(hold) return is_new(s.answers[find_holder(s, hold)]) end)
    if are_replaced then table.insert(s.head.evidence, "a new machine has replaced that of this data. " .. way_out) end
    return { message = "the data of the last backup is gone: " .. describe_holds(s, lost), repair = "app/restore",
             remedy = not are_replaced and "If only its disk is not mounted, mount it. If the data is lost, restore the " ..
               "backup. " .. way_out .. "." or nil }, "No member has " .. describe_holds(s, lost) .. "."
  elseif moved then
    local service, old, new = service_of(moved[1].key), find_holder(s, moved[1]), find_new_place(s, moved[1])
    local sentence = service .. " has moved to " .. new .. ", and has left " .. moved[1].name .. " on " .. old
    return { message = sentence, remedy = "To use this data again, give the service a constraint for " .. old .. ". If " ..
               new .. " has the right data, run app/backup with --input accept_new=true." }, sentence .. "."
  end
end

-- The rows for the next backup or restore. A mount in use makes its copies on other machines mere leftovers.
local function list_holds(s)
  local rows = list{}
  for _, name in ipairs(s.names) do
    local facts = s.answers[name]
    for _, row in ipairs(concat(facts.layout.data, facts.layout.idle_data)) do
      local kind, key, identity, _, source = table.unpack(row)
      local is_used = any(s.names, function(other) return s.answers[other].swarm.mounted[key] ~= nil end)
      if kind == "data" and (facts.swarm.mounted[key] or not is_used) then
        rows[#rows + 1] = list{ "holds", name, facts.swarm.id, key, identity, source }
      end
    end
  end
  return rows
end

-- ---- what a backup cannot copy

local function select_outside(s, tasks)
  local ids = map(s.names, function(name) return s.answers[name].swarm.id end)
  return filter(tasks, function(task) return not contains(ids, task.node) end)
end

-- A service without a running task has left its data where its last task was, unless a member has it.
local function describe_outside_data(s)
  local view, tasks = s.head.swarm, copy(s.head.swarm.tasks)
  for service, node in pairs(view.last_nodes) do
    local is_here = any(tasks, function(task) return task.service == service end) or
      any(s.head.holds, function(row) return service_of(row[4]) == service end)
    tasks[#tasks + 1] = not is_here and view.nodes[node] and { service = service, node = node } or nil
  end
  return map(filter(select_outside(s, tasks), function(task) return next(view.writes[task.service] or {}) end), function(task)
    local names = text.names(values(view.writes[task.service]))
    return task.service .. " writes to " .. names .. " on " .. (view.nodes[task.node] or task.node) .. ", which is no member " ..
      "that answers. Start this machine, or add it to `members`. If this is only a cache, add " .. names .. " to `exclude`."
  end)
end

-- → a folder of `one` that `other` writes to as well, or nil. Both are `swarm` in an answer.
local function find_shared_folder(one, other)
  local same = find(one.folders, function(_, identity) return other.folders[identity] ~= nil end)
  local inner = find(one.remote, function(own)
    return any(other.remote, function(outer) return own.path ~= outer.path and lib.is_within(own.path, outer.path) end)
  end)
  return same or inner and inner.path
end

local function describe_shared_data(s)
  local sentences, is_named = list{}, {}
  for _, name in ipairs(s.names) do
    for _, other in ipairs(filter(s.names, function(other) return other ~= name end)) do
      local path = find_shared_folder(s.answers[name].swarm, s.answers[other].swarm)
      if path and not is_named[path] then
        sentences[#sentences + 1] = name .. " and " .. other .. " write to the same folder " .. path .. ", which quorate " ..
          "cannot copy at one instant. Back it up on its server, and add it to `exclude`."
        is_named[path] = true
      end
    end
  end
  return sentences
end

-- A restore gives each task a new slot, so the swarm could start it beside an empty volume.
local function describe_templates(s, parts)
  local names = map(values(s.head.swarm.writes), function(writes) return values(writes) end)
  local templated = filter(concat(list{}, table.unpack(names)), function(name) return contains(name, ".Task.") end)
  return parts[2] and templated[1] and "quorate cannot restore " .. text.names(unique(templated)) .. " on several machines, " ..
    "because the name depends on the task. Give each copy its own service, or add the service to `exclude`." or nil
end

-- ---- the head

local function has_own_fault(facts) return facts.unmounted or facts.is_restoring or facts.replaced end

-- A fault of the data explains those of the services.
local function collect_faults(s, data_fault)
  local head, first, last = s.members[s.name], list{}, list{}
  for _, name in ipairs(filter(s.names, function(name) return name ~= s.name end)) do
    local facts, fault = s.answers[name], copy((s.members[name].faults or {})[1])
    if fault and (has_own_fault(facts) or facts.startable) then
      fault.message = "on " .. name .. ", " .. fault.message
      table.insert(has_own_fault(facts) and first or last, fault)
      s.head.evidence = concat(s.head.evidence, map(facts.evidence, function(phrase) return name .. ": " .. phrase end))
    end
    s.head.startable = lib.some(unique(concat(s.head.startable or list{}, facts.startable or list{})))
    s.members[name].faults = nil
  end
  local own = head.faults or list{}
  local faults = has_own_fault(s.head) and concat(own, first) or concat(first, list{ data_fault }, own, last)
  head.faults = lib.some(faults)
  local is_sound = not (has_own_fault(s.head) or first[1] or data_fault)
  s.head.started_by = is_sound and (s.head.started_by or last[1] and "app/start") or nil
end

local function ask_for_logs(s)
  for _, name in ipairs(filter(s.names, function(name) return name ~= s.name end)) do
    local facts = s.answers[name]
    local ended = filter(s.head.failing or list{}, function(service) return facts.swarm.ended[service] ~= nil end)
    facts.logs = ended[1] and lib.write_rows(map(ended, function(service)
      return service .. " " .. facts.swarm.ended[service]
    end)) or nil
  end
end

local function describe_head(s)
  local head, own = s.head, map(s.names, function(name) return s.answers[name] end)
  local latest = sorted(own, function(facts) return facts.swarm.known_since or "" end)[#own]
  s.holds = latest.swarm.holds
  local data_fault, change = find_data_fault(s)
  head.members, head.holds = s.names, list_holds(s)
  head.parts = filter(s.names, function(name) return s.answers[name].has_files end)
  head.origins = latest.swarm.known_since and not head.is_restoring and latest.origins or head.origins
  head.outside = to_map(select_outside(s, head.swarm.tasks), "service", function(task)
    return head.swarm.nodes[task.node] or task.node
  end)
  head.left, head.refuses_writes = change, data_fault and data_fault.repair and head.failing and true
  local doubts = concat(list{ head.doubt }, describe_outside_data(s), describe_shared_data(s),
                        list{ describe_templates(s, head.parts) })
  head.doubt = doubts[1] and table.concat(unique(doubts), " ")
  if any(own, "refusal") then for _, facts in ipairs(own) do facts.doubt = nil end end -- no snapshot is saved
  if not head.swarm.is_manager then
    local unread = keys(filter(s.members, function(_, name) return not s.answers[name] end))[1]
    local why = unread and s.members[unread].why
    head.refusal = "Only a manager can read the stack, but no member that answers is one. " ..
      (unread and "quorate cannot read " .. unread .. (why and " (" .. why .. ")" or "") .. ". If it is no manager, add one" or
       "Add a manager") .. " to `members`."
  end
  if s.names[2] or data_fault or head.runs then
    head.lacks_only_containers = not (head.stack or data_fault or any(own, "has_containers")) and
      any(own, "lacks_only_containers") and not any(own, has_own_fault)
    head.advice = head.lacks_only_containers and "Its data is still there, so deploy it again." or nil
  end
  collect_faults(s, data_fault)
  ask_for_logs(s)
end

-- Changes the members of a cluster in place.
function instance.combine(members)
  local answering = filter(members, function(m) return m.role ~= "unknown" and not m.unreachable and (m.value or {}).swarm end)
  for _, m in pairs(answering) do m.value = copy(m.value) end
  local answers = map(answering, "value")
  for name, names in pairs(divide(members, filter(answers, function(facts) return facts.swarm.id ~= "" end))) do
    local runs = any(names, function(other) return answers[other].runs end)
    for _, other in ipairs(names) do
      answers[other].head = name
      members[other].role = not runs and "down" or other == name and "leading" or "following"
      if other ~= name and not (answers[other].has_containers or answers[other].unmounted) then answers[other].doubt = nil end
    end
    describe_head { members = members, answers = answers, name = name, names = names, head = answers[name] }
  end
end

return instance
