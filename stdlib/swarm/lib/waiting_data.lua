-- Keeps a service from starting on a machine that lacks its data. A database would initialize itself in the empty volume or
-- folder, and accept writes. The place of the machine stores each hold, and only a person releases it. `s` is state.swarm.

local placement, places, text = library "swarm/placement", library "swarm/places", library "common/text"
local health = library "swarm/health"
local lib = {}

local function list_homeless(s)
  return filter(seen(s, "services") or {}, function(service)
    return service.volumes ~= nil and placement.lacks_node(s, service, true)
  end)
end

local function list_waiting(s)
  local homeless = once(s, list_homeless)
  return filter(seen(s, "services") or {}, function(service, name) return homeless[name] or service.awaits_node end)
end

local function place_of(s, name) return places.all(s)[name] or {} end

-- The volumes and folders of a service whose data the engine `name` is not known to have. `has_left`: this run has taken the
-- machine out of the swarm with its disk, so only a visible lack counts with which a task would start.
function lib.find_missing(s, name, service, has_left)
  local e = s.engines[name] or {}
  local present = seen(e, "volumes") or {}
  return filter(service.volumes or list{}, function(volume)
    local reason = (e.lacks or {})[volume] or (e.local_state or "inactive") == "inactive" and "missing" or "unknown"
    return not contains(present, volume) and not (has_left and contains({ "unknown", "undated", "no_folder" }, reason))
  end)
end

local rejecting = { no_folder = true, blocked = true } -- with these lacks, no task starts

local function is_parked(service) return service.mode == "replicated" and service.desired == 0 end

local verdicts = { missing = "%s missing", no_folder = "%s missing", blocked = "%s missing", empty = "%s empty",
                   undated = "%s empty", unmounted = "%s on a disk that is not mounted",
                   new = "%s newer than the old node", unknown = "may be missing" }

-- People restore what is named, and then release all. So no list of data is shortened.
local function describe_lack(s, name, service_name)
  local missing, e = lib.find_missing(s, name, s.services[service_name]), s.engines[name] or {}
  if #missing == 0 then
    return "Data was missing on " .. name .. " at its join. quorate cannot check the present data of " .. service_name .. " (" ..
      text.names(s.services[service_name].volumes or list{}) .. ")"
  end
  local function reason(volume) return (e.lacks or {})[volume] or seen(e, "volumes") and "missing" or "unknown" end
  local function is_folder(volume) return string.sub(volume, 1, 1) == "/" end
  local alike = filter(missing, function(x) return reason(x) == reason(missing[1]) and is_folder(x) == is_folder(missing[1]) end)
  local others = filter(missing, function(x) return not contains(alike, x) end)
  return "The " .. (is_folder(alike[1]) and "folder" or "volume") .. text.plural(#alike, " ", "s ") .. text.names(alike) ..
    " of " .. service_name .. " " .. string.gsub(verdicts[reason(alike[1])], "%%s", text.plural(#alike, "is", "are")) ..
    " on " .. name .. (others[1] and ". It also needs " .. text.names(others) or "")
end

local function users_of(s, key)
  return keys(filter(s.services, function(service) return placement.needed_labels(service)[key] ~= nil end))
end

-- A service with 0 replicas can be a job whose volume has never existed. So it keeps no other service down.
local function may_hold(s, service, key, record)
  return not is_parked(service) or
    not record.has_left and all(users_of(s, key), function(user) return is_parked(s.services[user]) end)
end

local function with_labels(record, labels)
  local r = { host = record.host, role = record.role, facts = record.facts, labels = copy(record.labels or {}) }
  for key, value in pairs(labels) do r.labels[key] = value end
  return r
end

-- Divides the labels that the machine `name` shall get. `record`: its { host, role, labels, has_left } without them.
-- → the labels to set, those to hold back, and the services that would start empty with these. Without a list
-- of the services, each label can do this
function lib.divide(s, name, record, labels)
  if select(2, seen(s, "services")) then return {}, copy(labels or {}), list{} end
  local stored = place_of(s, name).held or {}
  local held = filter(labels or {}, function(value, key) return stored[key] and (record.labels or {})[key] ~= value end)
  local given, services = filter(labels or {}, function(_, key) return not held[key] end), list{}
  for service_name, service in pairs(next(labels or {}) and once(s, list_waiting) or {}) do
    local new = keys(filter(placement.needed_labels(service), function(_, key)
      return labels[key] ~= nil and (record.labels or {})[key] ~= labels[key]
    end))
    local key = sorted(new, function(label) return held[label] and 0 or #users_of(s, label) end)[1]
    local must_wait = key and (stored[key] or
      #lib.find_missing(s, name, service, record.has_left) > 0 and may_hold(s, service, key, record))
    if must_wait and placement.may_fit(service, with_labels(record, labels)) then
      given[key], held[key], services[#services + 1] = nil, labels[key], service_name
    end
  end
  return given, held, services
end

-- Sentences about a result of lib.divide, without the last full stop.
function lib.describe_held(s, name, held, services)
  local others, parts = {}, map(services, function(service) return describe_lack(s, name, service) end)
  parts[1] = parts[1] or seen(s, "services") and "The data of a service was missing on " .. name .. " at its join" or
    "The swarm does not list its services, which may need volumes on " .. name
  for key in pairs(services[1] and held or {}) do
    for _, user in ipairs(users_of(s, key)) do others[user] = not contains(services, user) or nil end
  end
  parts[#parts + 1] = "So quorate holds back " .. places.describe{ labels = held }
  parts[#parts + 1] = next(others) and "This also keeps " .. text.few_names(keys(others)) .. " away from " .. name
  return table.concat(parts, ". ")
end

-- Why the join alone would start a service without its data, or nil. A new node has no labels at first.
function lib.describe_empty_start(s, name, record)
  local lacks = (s.engines[name] or {}).lacks or {}
  local names = keys(filter(once(s, list_homeless), function(service)
    local missing = lib.find_missing(s, name, service, record.has_left)
    local is_rejected = any(missing, function(volume) return rejecting[lacks[volume] or ""] end)
    return #missing > 0 and not is_rejected and placement.may_fit(service, record)
  end))
  if #names == 0 then return nil end
  local kind = string.find(lib.find_missing(s, name, s.services[names[1]])[1], "^/") and "folder" or "volume"
  return table.concat(map(names, function(service) return describe_lack(s, name, service) end), ". ") ..
    ". The join starts " .. text.few_names(names) .. " with an EMPTY " .. kind .. ". To prevent this, first restore the " ..
    kind .. " there"
end

-- A service that runs elsewhere can refill its data, and agents have some on each node. So this is only named. `record`: with the
-- labels that the machine gets. → a sentence without the full stop, or nil
function lib.describe_new_tasks(s, name, record)
  local names = keys(filter(seen(s, "services") or {}, function(service)
    return service.awaits_node and (service.running > 0 or is_parked(service)) and placement.may_fit(service, record) and
      any(lib.find_missing(s, name, service), function(x) return not rejecting[(s.engines[name].lacks or {})[x] or ""] end)
  end))
  return names[1] and not record.has_left and text.names(names) .. " can start on " .. name .. " with EMPTY volumes or " ..
    "folders. If this does harm, restore them there before the join" or nil
end

-- The services that are bound to a former node ID of a machine. → those that can follow `old_id`, and those that lack their data
-- or are held, as { [service] = ID }
function lib.list_bound(s, name, old_id, has_left)
  local free, blocked = list{}, {}
  for id in pairs(place_of(s, name).held_ids or {}) do
    for _, service in ipairs(placement.list_bound(s, id)) do blocked[service] = s.services[service].volumes and id end
  end
  for _, service in ipairs(placement.list_bound(s, old_id)) do
    if #lib.find_missing(s, name, s.services[service], has_left) > 0 then blocked[service] = old_id end
    free[#free + 1] = not blocked[service] and service or nil
  end
  return free, blocked
end

-- The value of `held_ids` for the second result of lib.list_bound, or nil.
function lib.collect_ids(blocked, ids)
  for _, id in pairs(blocked) do
    ids = ids or {}
    ids[id] = true
  end
  return ids
end

-- Adds to the place of a node that will leave what must wait of the nodes before it. The leave would hide the age of the data.
function lib.add_holds(s, name, place)
  local own = s.nodes[place.node_id]
  if not own or not seen(s, "services") then return place end
  local former, stored = filter(s.nodes, function(n) return n.name == name end), place_of(s, name)
  if stored.node_id then former[stored.node_id] = stored end
  former[place.node_id] = nil
  for id, old in pairs(former) do
    for key, value in pairs((select(2, lib.divide(s, name, own, (places.find_missing(own, old)))))) do
      place.held = place.held or {}
      place.labels[key], place.held[key] = value, true
    end
    place.held_ids = lib.collect_ids(select(2, lib.list_bound(s, name, id)), place.held_ids)
  end
  return place
end

function lib.describe_blocked(s, name, service)
  return describe_lack(s, name, service) .. ". So " .. service .. " stays bound to the old node ID"
end

-- What machines still lack after their join: a list of { name, services, labels, text, command }.
function lib.list_held(s)
  local r = list{}
  for name, place in pairs(places.all(s)) do
    local id = swarm.node_id(s, name)
    local n = id ~= place.node_id and s.nodes[id]
    local shown_id = id == library "swarm".future_id(name) and "NEW_ID" or id
    if n then
      local _, held, services = lib.divide(s, name, n, (places.find_missing(n, place)))
      local is_awaited = services[1] or not seen(s, "services") -- otherwise, a person can have set and removed the label
      r[#r + 1] = is_awaited and next(held) and { name = name, services = services, labels = held,
        text = lib.describe_held(s, name, held, services),
        command = swarm.label_command(not n.shared_host and n.host or shown_id, held) } or nil
      for service, old_id in pairs((select(2, lib.list_bound(s, name, place.node_id)))) do
        r[#r + 1] = { name = name, services = list{ service }, text = lib.describe_blocked(s, name, service),
                      command = placement.rebind_command(service, s.services[service], old_id, shown_id) }
      end
    end
  end
  return r
end

-- Whether a service waits for an entry of lib.list_held.
local function is_affected(s, held, name)
  return contains(held.services, name) or s.services[name].running == 0 and
    any(placement.needed_labels(s.services[name]), function(value, key) return (held.labels or {})[key] == value end)
end

function lib.without_held(s, names)
  local holds = names[1] and lib.list_held(s)
  return filter(names, function(name) return not any(holds, function(held) return is_affected(s, held, name) end) end)
end

-- A drained node and a wrong update also leave a service without a node, but its data is still there.
local function has_lost_its_node(s, service)
  if service.failed_update or not placement.lacks_node(s, service) then return false end
  return service.homes[1] ~= nil or not any(s.nodes, function(n, id) return placement.may_fit(service, n, id) end)
end

local function find_waiting_stacks(s)
  local stacks, holds = {}, nil
  for name, service in pairs(filter(seen(s, "services") or {}, "saved_by")) do
    if service.has_data and health.lacks_tasks(service) then
      holds = holds or lib.list_held(s)
      local is_blocked = any(health.problems(service), function(p) return p.kind == "blocked" end)
      if is_blocked or has_lost_its_node(s, service) or any(holds, function(held) return is_affected(s, held, name) end) then
        stacks[service.saved_by] = concat(stacks[service.saved_by] or list{}, name)
      end
    end
  end
  return stacks
end

-- → cluster → the services of its stack that cannot start before app/restore has brought their data back
function lib.list_waiting_stacks(s) return once(s, find_waiting_stacks) end

-- The other services of such a stack often fail without their database.
function lib.awaits_restore(s, name) return lib.list_waiting_stacks(s)[s.services[name].saved_by or ""] ~= nil end

-- Leaves out the services that only their data can start.
function lib.without_waiting(s, names)
  return filter(lib.without_held(s, names), function(name) return not lib.awaits_restore(s, name) end)
end

-- The same for a comparison with an earlier time, at which the other services of such a stack have worked.
function lib.without_homeless(s, names)
  return filter(names, function(name)
    return not contains(lib.list_waiting_stacks(s)[s.services[name].saved_by or ""] or {}, name)
  end)
end

-- Whether app/restore releases this entry of lib.list_held.
function lib.is_released_by_restore(s, held)
  return held.services[1] ~= nil and all(held.services, function(name) return s.services[name].saved_by ~= nil end)
end

function lib.advise(held) return "Restore the data on " .. held.name .. ". Then run on a manager: " .. held.command end

return lib
