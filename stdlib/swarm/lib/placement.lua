-- Helpers that predict whether the tasks of a service find a node again after a worker has become a manager. A node that leaves
-- and joins again gets a new ID, but keeps its host name and its labels. Constraints ignore the case of values
-- (https://github.com/moby/swarmkit/blob/master/manager/constraint/constraint.go).

local text = library "common/text"
local lib = {}

-- The constraints of a service, as a list of { key, equal, value }.
local function parse(service)
  return map(service.constraints or list{}, function(source)
    local key, operator, value = string.match(source, "^%s*(.-)%s*([=!]=)%s*(.-)%s*$")
    return { key = key or "", equal = operator == "==", value = string.lower(value or "") }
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

-- What happens to the services that are bound to `id` if the node `name` leaves, as a sentence without a full stop; or nil.
function lib.describe_bound_services(s, name, id)
  local bound = keys(filter(seen(s, "services") or {}, function(x) return x.constraints ~= nil and lib.needs_id(x, id) end))
  if #bound == 0 then return nil end
  return text.plural(#bound, "The service ", "The services ") .. text.few_names(bound) .. text.plural(#bound, " is", " are") ..
    " bound to the node ID of " .. name .. text.plural(#bound, ", so it stops", ", so they stop") ..
    " until you change this constraint"
end

-- Whether the host name or a label of the record `n` certainly violates a constraint.
local function excludes(c, n)
  local label, value = string.match(c.key, "^node%.labels%.(.+)$"), nil
  if label then value = n.labels and (n.labels[label] or "") end
  if string.lower(c.key) == "node.hostname" then value = n.host end
  return value ~= nil and (string.lower(value) == c.value) ~= c.equal
end

-- Whether the tasks on the node `id` can only start again on the same machine, where their local volumes are.
function lib.is_pinned(s, service, id)
  local constraints = parse(service)
  return service.mode == "global" or all(s.nodes, function(n, other)
    return other == id or n.ghost or any(constraints, function(c) return excludes(c, n) end)
  end)
end

return lib
