-- Capabilities are conditions that runbooks can require under `requires`.

local capabilities = {}

capabilities.healthy = capability {
  summary = "UCP is installed, both databases have their quorum, and every manager is healthy",
  needs = { "ucp" },
  names_layer = true,
  holds = function(state)
    local ok, why = lib.well(state.ucp)
    if ok then
      local missing = ucp.missing_part(state.ucp)
      return not missing, missing
    end
    return false, why .. ". " .. lib.advice(state.ucp)
  end,
}

capabilities.installed = capability {
  summary = "UCP is installed",
  needs = { "ucp" },
  names_layer = true,
  holds = function(state)
    if state.ucp.installed then return true end
    return false, "UCP is not installed (" .. tostring(state.ucp.why) .. "). " .. lib.advice(state.ucp)
  end,
}

return capabilities
