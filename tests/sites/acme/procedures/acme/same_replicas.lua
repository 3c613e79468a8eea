-- The team of this site has added this check. If DTR and the containers report different replicas, a runbook that requires this capability does not start.

return capability {
  summary = "DTR reports the same replicas and nodes as their containers",
  needs = { "dtr", "containers" },
  holds = function(state)
    for id, r in pairs(state.dtr.replicas) do
      local seen = state.containers[id]
      if r.answers and r.volumes == "present" and (not seen or seen.node ~= r.node) then
        return false, "DTR reports replica " .. id .. " on " .. tostring(r.node) .. ", but its containers are " .. (seen and "on " .. seen.node or "missing")
      end
    end
    return true
  end,
}
