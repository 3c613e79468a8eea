-- Functions for the runbook swarm/unlock.

local unlocking = {}

unlocking.locked_engines = func {
  public = true,
  summary = "locked_engines(swarm) → sorted names of the locked engines",
  call = function(s) return sorted(keys(filter(s.engines, function(e) return e.answers and e.local_state == "locked" end))) end,
}

-- The runbook first unlocks enough managers for a majority. Until a majority is unlocked, the swarm has no leader, and no other step can succeed.
unlocking.engines_to_unlock = func {
  summary = "engines_to_unlock(swarm) → sorted names of the locked engines that the swarm needs for its quorum; all locked engines if quorate does not know the number of managers",
  call = function(s)
    local names, needed = swarm.locked_engines(s), seen(s.quorum, "needed")
    if seen(s.quorum, "held") then return list{} end
    if not needed or s.quorum.voters == 0 then return names end
    local known = {}
    for _, m in pairs(s.managers) do
      if m.name then known[m.name] = true end
    end
    names = sorted(names, function(name) return (known[name] and "0 " or "1 ") .. name end)
    return sorted(take(names, math.max(0, needed - s.quorum.answering)))
  end,
}

-- An unlocked engine stays pending while the swarm has no quorum. In this state, it can neither leave the swarm nor force a new cluster (seen on Docker Engine
-- 20.10.24).
unlocking.obstacle_to_unlocking = func {
  summary = "obstacle_to_unlocking(swarm) → why the unlocked managers would have no quorum, and what to do; \"\" if quorate knows no reason",
  call = function(s)
    local needed, off = seen(s.quorum, "needed"), list{}
    if seen(s.quorum, "held") or not needed or s.quorum.voters == 0 then return "" end
    local available = s.quorum.answering + #swarm.locked_engines(s)
    if available >= needed then return "" end
    for id, m in pairs(s.managers) do
      local e = m.name and s.engines[m.name]
      if not (e and e.answers) then off[#off + 1] = lib.label(m, id) end
    end
    return "Only " .. available .. " of " .. s.quorum.voters .. (available == 1 and " managers answers, and " or " managers answer, and ") .. needed .. " are needed for a quorum. " ..
      (#off > 0 and "First start " .. table.concat(sorted(off), ", ") or "First repair the other managers")
  end,
}

return unlocking
