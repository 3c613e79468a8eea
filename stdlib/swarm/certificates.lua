-- Functions for the runbook swarm/renew-certificates.

local certificates = {}

-- An engine that starts with an expired certificate is in the state "error", and its error contains "not valid after" (validateCertificateChain in
-- https://github.com/moby/swarmkit/blob/master/ca/certificates.go).
certificates.expired_nodes = func {
  public = true,
  summary = "expired_nodes(swarm) → sorted names of the engines that report that their certificate has expired",
  call = function(s)
    return sorted(keys(filter(s.engines, function(e)
      return e.answers and e.local_state == "error" and string.find(tostring(e.error), "not valid after", 1, true) ~= nil
    end)))
  end,
}

-- The maximum difference between clocks, in ms. A new certificate is valid from one hour before it was issued (CertBackdate in
-- https://github.com/moby/swarmkit/blob/master/ca/certificates.go).
local most_apart = 60 * 60 * 1000

-- With a wrong clock, an engine can report a valid certificate as expired. The node would then leave the swarm and lose its node ID unnecessarily. So the
-- runbook checks the clocks first.
certificates.obstacle_to_renewal = func {
  summary = "obstacle_to_renewal(swarm, expired, rotate) → why the certificates cannot be renewed now, and what to do. The result is \"\" if they can be renewed. `expired` lists the nodes that join again. `rotate` says whether quorate rotates the CA",
  call = function(s, expired, rotate)
    for name, e in pairs(s.engines) do
      local apart = e.answers and seen(e, "clock_offset_ms")
      if apart and (apart > most_apart or apart < -most_apart) then
        return "The clock of " .. name .. " is wrong by " .. math.abs(apart) // 60000 .. " minutes. Set the clock, and restart the engine of " .. name
      end
    end
    local off = list{}
    for id, n in pairs(s.nodes) do
      local name = lib.label(n, id)
      local e, again = s.engines[name], contains(expired, name) and not n.ghost
      if again and not (e and e.answers) then return "The engine of " .. name .. " does not answer. Start it first" end
      if again and (n.state == "ready" or id == s.leader) then return name .. " is still connected to the swarm, so it does not have to leave. Remove it from the input `expired`" end
      if n.state ~= "ready" and not again then off[#off + 1] = name end
    end
    if rotate and #off > 0 then
      return "Certificates can only be renewed while every node is ready. Start these nodes, or remove their records (docker node rm): " .. table.concat(sorted(off), ", ")
    end
    return ""
  end,
}

return certificates
