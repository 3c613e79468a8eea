-- Predicts which nodes fit the constraints of a service in state.swarm.services. A node that leaves and joins again gets a new
-- ID, but keeps its host name and its labels. Constraints ignore the case of values
-- (https://github.com/moby/swarmkit/blob/master/manager/constraint/constraint.go).

local text = library "common/text"
local lib = {}

-- The constraints of a service, as a list of { key, equal, value, written }.
local function parse(service)
  return map(service.constraints or list{}, function(source)
    local key, operator, value = string.match(source, "^%s*(.-)%s*([=!]=)%s*(.-)%s*$")
    key = string.find(string.lower(key or ""), "^node%.labels%.") and "node.labels." .. string.sub(key, 13) or key
    return { key = key or "", equal = operator == "==", value = string.lower(value or ""), written = value }
  end)
end

-- Whether the service runs only on workers.
function lib.needs_worker(service)
  return any(parse(service), function(c) return string.lower(c.key) == "node.role" and c.equal == (c.value == "worker") end)
end

-- Whether the service runs only on the node with this ID.
function lib.needs_id(service, id)
  return any(parse(service), function(c) return string.lower(c.key) == "node.id" and c.equal and c.value == string.lower(id) end)
end

local function is_for_id(source, id) return lib.needs_id({ constraints = { source } }, id) end

-- The constraints with the node ID `new` instead of `old`.
function lib.rebind(constraints, old, new)
  return map(constraints, function(source) return is_for_id(source, old) and "node.id==" .. new or source end)
end

function lib.rebind_command(name, service, old, new)
  local source = find(service.constraints, function(own) return is_for_id(own, old) end)
  return "docker service update --constraint-add node.id==" .. new .. " --constraint-rm " .. text.shell_word(source) ..
    " " .. name
end

local function list_constrained(services) return filter(services, "constraints") end

-- The sorted names of the services that run only on the node with this ID, which can be nil.
function lib.list_bound(s, id)
  local services = type(id) == "string" and seen(s, "services")
  return keys(filter(services and once(services, list_constrained) or {}, function(x) return lib.needs_id(x, id) end))
end

-- What happens to these services if the node `name` leaves, as a sentence without a full stop; or nil.
function lib.describe_bound_services(s, name, id)
  local bound = lib.list_bound(s, id)
  if #bound == 0 then return nil end
  return text.plural(#bound, "The service ", "The services ") .. text.few_names(bound) .. text.plural(#bound, " is", " are") ..
    " bound to the node ID of " .. name .. text.plural(#bound, ", so it stops", ", so they stop") ..
    " until a join gives this constraint the new ID"
end

-- The labels that a node must have for this service: { [key] = value }
function lib.needed_labels(service)
  local r = {}
  for _, c in ipairs(filter(parse(service), "equal")) do
    local key = string.match(c.key, "^node%.labels%.(.+)$")
    if key then r[key] = c.written end
  end
  return r
end

-- Whether the host name or a label of the record `n` certainly violates a constraint.
local function excludes(c, n)
  local label, value = string.match(c.key, "^node%.labels%.(.+)$"), nil
  if label then value = n.labels and (n.labels[label] or "") end
  if string.lower(c.key) == "node.hostname" then value = n.host end
  return value ~= nil and (string.lower(value) == c.value) ~= c.equal
end

-- The value for `facts` of a machine, from its GET /info.
function lib.read_facts(info)
  local r = { ["node.platform.os"] = info.OSType, ["node.platform.arch"] = info.Architecture }
  for _, label in ipairs(info.Labels or {}) do
    local key, value = string.match(label, "^([^=]*)=?(.*)$")
    r["engine.labels." .. key] = value
  end
  return next(r) and r
end

local known_keys = { "^node%.id$", "^node%.hostname$", "^node%.role$", "^node%.labels%.", "^node%.platform%.",
                     "^engine%.labels%." }

-- Whether lib.may_fit knows the key of each constraint. Swarm also has node.ip (manager/constraint/constraint.go in swarmkit).
function lib.can_evaluate(service)
  return all(parse(service), function(c)
    return any(known_keys, function(pattern) return string.find(string.lower(c.key), pattern) ~= nil end)
  end)
end

-- Whether the record `n` violates no constraint, as far as it shows. A node that has not joined yet has no `id`.
function lib.may_fit(service, n, id)
  return not any(parse(service), function(c)
    local value = ({ ["node.id"] = id or "", ["node.role"] = n.role })[string.lower(c.key)]
    if n.facts and not value then value = n.facts[c.key] or string.find(c.key, "^engine%.labels%.") and "" end
    return excludes(c, n) or type(value) == "string" and (string.lower(value) == c.value) ~= c.equal
  end)
end

-- Whether a service runs nowhere, and the nodes that fit it are gone for good. With `or_down`, they can also be down.
function lib.lacks_node(s, service, or_down)
  return service.homes ~= nil and all(service.homes, function(id)
    local n = s.nodes[id]
    return not n or n.ghost or library "swarm/heirs".all(s)[id] ~= nil or or_down and n.state == "down"
  end)
end

local function list_homeless(services) return keys(filter(services, "homes")) end

-- For effects: the record `id` is new or has changed. `old`: the swarm before the step.
function lib.predict_home(s, old, id)
  for _, name in ipairs(seen(old, "services") and once(old.services, list_homeless) or {}) do
    if lib.may_fit(s.services[name], s.nodes[id], id) then s.services[name].homes = nil end
  end
end

-- Whether the tasks on the node `id` can only start again on the same machine, where their local volumes are.
function lib.is_pinned(s, service, id)
  local constraints = parse(service)
  return service.mode == "global" or all(s.nodes, function(n, other)
    return other == id or n.ghost or any(constraints, function(c) return excludes(c, n) end)
  end)
end

return lib
