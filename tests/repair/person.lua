-- A person who reads the advice of `quorate diagnose`, and changes the model of cluster.lua. The person does only work that the
-- advice names.

local E, M = require "harness".env, require "cluster"
local pairs = E.pairs
local person = {}

local function boot(c, m) m.state,
  m.error = m.swarm == nil and "inactive" or c.autolock and M.is_manager(m) and "locked" or "active", nil end

local function names(advice, m) return advice:find(m.name, 1, true) ~= nil end

-- Each job has a pattern for the advice. `work` changes one machine, and returns true if it has changed something.
local jobs = {
  { pattern = "old address", work = function(_, m)
    local old = m.address:gsub("^10%.0%.1%.", "10.0.0.")
    if old == m.address then return false end
    m.address = old
    return true
  end },
  { pattern = "[Ss]tart ", work = function(c, m, advice)
    if not c.can_start or m.state ~= "off" or
      not (names(advice, m) or advice:find("Start the engine of a manager") or advice:find("Start a worker")) then
      return false
    end
    boot(c, m)
    return true
  end },
  { pattern = "Set the clocks of", work = function(c, m, advice)
    if not (names(advice, m) and m.error and m.error:find("not valid after")) then return false end
    boot(c, m)
    m.expires = "2027-02-21T08:00:00Z"
    return true
  end },
  { pattern = "repair the cause", work = function(c, m, advice)
    if not c.can_start or m.state ~= "error" or not names(advice, m) then return false end
    boot(c, m)
    return true
  end },
  { pattern = "[Rr]estart the engines", work = function(_, m)
    if not (m.swarm and m.swarm.no_election) then return false end
    m.swarm.no_election = false
    return true
  end },
  { pattern = "set up an empty machine", work = function(c, m)
    if not c.backup or m ~= c.backup.machine or m.state ~= "off" then return false end
    M.leave(m)
    m.address = c.backup.address
    return true
  end },
}

-- → "done", "by hand" or nil. "by hand": the advice names a new swarm, and no backup exists. The model cannot do this work.
function person.follow(c, advice)
  for _, job in ipairs(jobs) do
    local changed = false
    for _, m in pairs(advice:find(job.pattern) and c.machines or {}) do changed = job.work(c, m, advice) or changed end
    if changed then return "done" end
  end
  return advice:find("docker swarm init", 1, true) and not c.backup and "by hand" or nil
end

return person
