-- Capabilities are conditions that runbooks can require under `requires`.

local capabilities = {}

-- The result of a capability if quorate found no replica. The result is nil if the site has no URL of DTR and quorate has confirmed that DTR is not installed.
-- Otherwise, the result is false.
local function without(d)
  if d.url or seen(d, "installed") == nil then return false end
  return nil
end

capabilities.healthy = capability {
  summary = "DTR has its quorum, and every replica is healthy",
  needs = { "dtr" },
  names_layer = true,
  holds = function(state)
    local d = state.dtr
    local missing = lib.missing(d)
    if missing then return without(d), missing end
    if not d.quorum.held then return false, "DTR has no quorum (" .. tostring(d.quorum.why) .. ")" end
    for id, r in pairs(d.replicas) do
      if r.health ~= "healthy" then
        return false, "DTR's replica " .. id .. lib.where(r.node) .. " is not healthy. To replace it: " ..
          suggest{ runbook = "dtr/repair-replicas" }
      end
    end
    return true
  end,
}

capabilities.quorum = capability {
  summary = "A majority of DTR's replicas is healthy and connected, and no second group has a quorum",
  needs = { "dtr" },
  names_layer = true,
  holds = function(state)
    local d = state.dtr
    local missing = lib.missing(d)
    if missing then return without(d), missing end
    if d.quorum.held then
      if lib.rivals(d, lib.view(d)) then
        return false, "in DTR, two groups of replicas each have a quorum (" .. dtr.picture(d) .. ")"
      end
      return true
    end
    return false, "DTR has no quorum (" .. tostring(d.quorum.why) .. "). To repair DTR: " ..
      suggest{ runbook = "dtr/emergency-repair" }
  end,
}

return capabilities
