-- The repairs that several findings suggest.

local lib = {}

function lib.reset(names) return { runbook = "swarm/reset-node", inputs = { nodes = names } } end

-- Gives a finding the fix that replaces a manager, or the advice that must come first. If UCP is installed, UCP's runbook is
-- preferred, because that runbook also protects the quorum of UCP's databases.
function lib.with_replacement(s, found)
  local obstacle = swarm.obstacle_to_joining(s)
  found.fix = obstacle == "" and list{ { runbook = "ucp/replace-manager" }, { runbook = "swarm/replace-manager" } } or nil
  if obstacle ~= "" then found.advice = (found.advice and found.advice .. ". " or "") .. obstacle end
  return found
end

return lib
