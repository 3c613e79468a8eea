-- The repairs that several findings and fixes suggest.

local address, heirs, moves = library "common/address", library "swarm/heirs", library "swarm/moves"
local lib = {}

function lib.reset(names) return { runbook = "swarm/reset-node", inputs = { nodes = names } } end

-- The fix for nodes with new addresses: { [name] = address }. The runbook's default is the addresses of the site, and it finds
-- moved workers by itself.
function lib.change_address(s, addresses)
  local site_differs = any(addresses, function(new, name) return not address.same_host(new, s.engines[name].site_address) end)
  return { runbook = "swarm/change-address", inputs = site_differs and { addresses = addresses } or nil }
end

-- The fix for a lost quorum, the survivor, and its move or nil. No machine can join a survivor with a new address until
-- swarm/change-address has run, and that runbook needs the quorum. The runbook's default for `survivor` ignores addresses,
-- because released tests rely on this. `name` chooses the survivor, and can be nil.
function lib.recovery(s, name)
  name = name or swarm.best_survivor(s, true)
  local move = moves.certain(s, (s.engines[name] or {}).node_id)
  local inputs = move and { managers = 1, rejoin_as_workers = false } or {}
  inputs.key_file = (s.cluster.autolock == "on" or #swarm.locked_engines(s) > 0) and "FILE" or nil
  inputs.survivor = name ~= swarm.best_survivor(s) and name or nil
  return { runbook = "swarm/recover-quorum", inputs = next(inputs) and inputs or nil }, name, move
end

-- The sorted names of the empty machines that have an old record or a place, with which swarm/reset-node joins them. A record
-- that counts for the quorum needs swarm/replace-manager.
function lib.waiting_machines(s)
  local names = copy(library "swarm/places".all(s))
  for id, n in pairs(s.nodes) do names[n.name or heirs.all(s)[id] or ""] = true end
  for id, m in pairs(s.managers) do names[m.name or heirs.all(s)[id] or ""] = nil end
  return filter(keys(names), function(name) return swarm.can_join(s, name) end)
end

-- The value for `explains` of a finding about an empty machine in the place of a manager. app/restore would join it as a
-- worker, which cannot become a manager without a stop of its tasks.
function lib.list_waiting_clusters(s)
  return values(map(filter(filter(seen(s, "services") or {}, "saved_by"), library "swarm/health".lacks_tasks), "saved_by"))
end

-- Gives a finding the fix that replaces a manager, or the advice that must come first. If UCP is installed, UCP's runbook is
-- preferred, because that runbook also protects the quorum of UCP's databases.
function lib.with_replacement(s, found)
  local obstacle = swarm.obstacle_to_joining(s)
  found.fix = obstacle == "" and list{ { runbook = "ucp/replace-manager" }, { runbook = "swarm/replace-manager" } } or nil
  if obstacle ~= "" then found.advice = (found.advice and found.advice .. ". " or "") .. obstacle end
  return found
end

return lib
