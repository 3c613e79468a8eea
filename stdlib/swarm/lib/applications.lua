-- What the site's clusters of the system `app` say about its engines.

local memory, text = library "clusters/memory", library "common/text"
local applications = {}

-- `stack` has the names of the services, if the application is a stack.
local function list_members(state)
  local found = list{}
  for _, name in ipairs(keys(state)) do
    local part = seen(state, name)
    for node, member in pairs(type(part) == "table" and seen(part, "is_solo") and part.members or {}) do
      found[#found + 1] = { cluster = name, node = node, is_replaced = memory.is_replaced(member),
                            stack = (member.value or {}).stack }
    end
  end
  return found
end

-- Whether the site has its engines only for applications. After a total loss, the engines of a swarm are empty, too. So each
-- engine needs this other purpose, and the site must have no backups of a swarm.
function applications.explain_engines(state)
  local engines = state.swarm.engines
  if any(engines, function(e) return e.answers and (e.local_state ~= "inactive" or seen(e, "swarm_dir") ~= "empty") end) then
    return false
  end
  local members = list_members(state)
  return members[1] ~= nil and not contains(keys(state), "backup_folder") and all(engines, function(e, node)
    return any(members, function(member) return member.node == node and (e.answers or e.elsewhere or member.is_replaced) end)
  end)
end

-- The clusters with a member that has an engine.
function applications.list_clusters(state)
  return map(filter(list_members(state), function(member) return state.swarm.engines[member.node] ~= nil end), "cluster")
end

-- The warning for check --live about the services whose local volumes are in no backup of quorate, or nil.
function applications.warn_of_volumes(state)
  local stacks = filter(list_members(state), "stack")
  local names = keys(filter(seen(state.swarm, "services") or {}, function(service, name)
    return service.local_volume and not library "swarm/objects".is_of_product("services", name) and
      not any(stacks, function(member) return contains(member.stack, name) end)
  end))
  return names[1] and "a backup of the swarm lacks the local volumes of " .. text.few_names(names) .. ". For each " ..
    "stack, add a cluster with the system app (quorate doc app)"
end

return applications
