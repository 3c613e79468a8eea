-- Keeps a service that runs nowhere from starting on a machine that lacks its local volume. The engine would create an empty
-- one, and a database would then initialize itself and accept writes. `s` is state.swarm.

local placement, text = library "swarm/placement", library "common/text"
local lib = {}

local function list_waiting(s)
  return filter(seen(s, "services") or {}, function(service)
    return service.volumes ~= nil and placement.lacks_node(s, service, true)
  end)
end

-- The volumes of a service that the engine `name` is not known to have.
function lib.find_missing(s, name, service)
  local present = seen(s.engines[name] or {}, "volumes") or {}
  return filter(service.volumes or list{}, function(volume) return not contains(present, volume) end)
end

local function describe_lack(s, name, service_name)
  local volumes, e = lib.find_missing(s, name, s.services[service_name]), s.engines[name] or {}
  local what = text.plural(#volumes, "volume ", "volumes ") .. text.few_names(volumes) .. " of " .. service_name
  return "The " .. what .. (seen(e, "volumes") and text.plural(#volumes, " is", " are") or " may be") .. " missing on " .. name
end

local function users_of(s, key)
  return keys(filter(s.services, function(service) return placement.needed_labels(service)[key] ~= nil end))
end

local function with_labels(record, labels)
  local r = { host = record.host, role = record.role, facts = record.facts, labels = copy(record.labels or {}) }
  for key, value in pairs(labels) do r.labels[key] = value end
  return r
end

-- Divides the labels that the machine `name` shall get. `record`: its { host, role, labels } without them.
-- → the labels to set, those to hold back, and the services that would start empty with these. Without a list
-- of the services, each label can do this
function lib.divide(s, name, record, labels)
  if select(2, seen(s, "services")) then return {}, copy(labels or {}), list{} end
  local given, held, services = copy(labels or {}), {}, list{}
  for service_name, service in pairs(next(given) and once(s, list_waiting) or {}) do
    if #lib.find_missing(s, name, service) > 0 and placement.may_fit(service, with_labels(record, labels)) then
      local new = keys(filter(placement.needed_labels(service), function(_, key)
        return labels[key] ~= nil and (record.labels or {})[key] ~= labels[key]
      end))
      local key = sorted(new, function(label) return held[label] and 0 or #users_of(s, label) end)[1]
      if key then given[key], held[key], services[#services + 1] = nil, labels[key], service_name end
    end
  end
  return given, held, services
end

-- Sentences about a result of lib.divide, without the last full stop.
function lib.describe_held(s, name, held, services)
  local others, parts = {}, map(take(services, 5), function(service) return describe_lack(s, name, service) end)
  parts[1] = parts[1] or "The swarm does not list its services, which may need volumes on " .. name
  for key in pairs(services[1] and held or {}) do
    for _, user in ipairs(users_of(s, key)) do others[user] = not contains(services, user) or nil end
  end
  parts[#parts + 1] = "So quorate holds back " .. library "swarm/places".describe{ labels = held }
  parts[#parts + 1] = next(others) and "This also keeps " .. text.few_names(keys(others)) .. " away from " .. name
  return table.concat(parts, ". ")
end

-- Why the join alone would start a service without its data, or nil. A new node has no labels at first.
function lib.describe_empty_start(s, name, record)
  local names = keys(filter(once(s, list_waiting), function(service)
    return #lib.find_missing(s, name, service) > 0 and placement.may_fit(service, record)
  end))
  if #names == 0 then return nil end
  return table.concat(map(take(names, 5), function(service) return describe_lack(s, name, service) end), ". ") ..
    ". The join starts " .. text.few_names(names) .. " with an EMPTY volume. To prevent this, first restore the volume there"
end

-- The services that are bound to the former node ID of a machine. → those that can follow it, and those that lack their volumes
function lib.list_bound(s, name, old_id)
  local free, blocked = list{}, list{}
  for _, service in ipairs(placement.list_bound(s, old_id)) do
    table.insert(#lib.find_missing(s, name, s.services[service]) == 0 and free or blocked, service)
  end
  return free, blocked
end

function lib.describe_blocked(s, name, service)
  return describe_lack(s, name, service) .. ". So " .. service .. " stays bound to the old node ID"
end

-- What machines still lack after their join: a list of { name, services, labels, text, command }.
function lib.list_held(s)
  local r = list{}
  for name, place in pairs(library "swarm/places".all(s)) do
    local id = swarm.node_id(s, name)
    local n = id ~= place.node_id and s.nodes[id]
    local shown_id = id == library "swarm".future_id(name) and "NEW_ID" or id
    if n then
      local _, held, services = lib.divide(s, name, n, (library "swarm/places".find_missing(n, place)))
      r[#r + 1] = next(held) and { name = name, services = services, labels = held,
                                    text = lib.describe_held(s, name, held, services),
                                    command = swarm.label_command(not n.shared_host and n.host or shown_id, held) }
      for _, service in ipairs((select(2, lib.list_bound(s, name, place.node_id)))) do
        r[#r + 1] = { name = name, services = list{ service }, text = lib.describe_blocked(s, name, service),
                      command = placement.rebind_command(service, s.services[service], place.node_id, shown_id) }
      end
    end
  end
  return r
end

-- Whether a service waits for an entry of lib.list_held.
function lib.is_affected(s, held, name)
  return contains(held.services, name) or s.services[name].running == 0 and
    any(placement.needed_labels(s.services[name]), function(value, key) return (held.labels or {})[key] == value end)
end

function lib.advise(held) return "Restore the data on " .. held.name .. ". Then run on a manager: " .. held.command end

return lib
