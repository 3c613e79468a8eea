-- Decides whether quorate can restart an engine with swarm/restart, and what this costs. `s` is state.swarm.

local startup, text, volumes = library "swarm/startup", library "common/text", library "swarm/volumes"
local lib = {}

local function is_outside(e) return e.local_state == "inactive" and e.swarm_dir == "empty" end

-- Whether quorate has the shell that a restart needs. Only root can read the swarm folder.
function lib.has_shell(e)
  return e.hangs == true or e.answers and e.machine ~= nil and (e.swarm_dir == "present" or is_outside(e))
end

-- The fix that restarts those of the engines `names` that quorate can restart, or nil.
function lib.fix(s, names, advice)
  names = filter(names, function(name)
    local e = s.engines[name]
    return e ~= nil and lib.has_shell(e) and (e.hangs or swarm.has_quorum(s))
  end)
  return names[1] and { runbook = "swarm/restart", inputs = { nodes = names }, advice = advice }
end

-- Replaces the advice to restart an engine by the runbook, if quorate can use it. `rest`: a sentence that must stay, or nil.
function lib.replace_advice(found, s, name, rest)
  local fix = lib.fix(s, list{ name })
  if not fix then
    found.evidence[#found.evidence + 1] = lib.interrupts_quorum(s, name) and
      "During a restart of " .. name .. ", the swarm has no quorum. With autolock, it then needs the unlock key" or nil
    return found
  end
  found.advice, found.fix, found.evidence[#found.evidence + 1] = nil, fix, rest
  return found
end

-- Adds the runbook to advice that ends with a restart. The finding's own fix stays the second choice, because it loses more.
function lib.offer(found, s, names, condition)
  local fix = lib.fix(s, names, condition)
  if fix then found.advice = { text = found.advice, fix = list{ fix } } end
  return found
end

-- Whether the swarm has no quorum while this engine is stopped. An engine that hangs can still vote.
function lib.interrupts_quorum(s, name) return swarm.has_quorum(s) and not swarm.keeps_quorum_without(s, name) end

-- The sorted names of the services whose tasks on this node could start elsewhere, with an empty volume.
function lib.list_movable(s, name)
  return keys(filter(seen(s, "services") or {}, function(service)
    local found = service.movable_volumes
    return found and found.can_move and contains(found.nodes, name)
  end))
end

-- Why quorate does not restart this engine, or nil.
function lib.refusal(s, name)
  local e = s.engines[name]
  if not e then return name .. " has no engine in the site" end
  if e.hangs then return nil end
  if not e.answers then return "The engine of " .. name .. " " .. library "swarm".no_report(e) end
  if e.local_state == "inactive" and e.startup then return startup.refusal(s, name) or startup.manual_work(name, e) end
  if not lib.has_shell(e) then return "For a restart, quorate needs a root shell and the program ip on " .. name end
  if e.local_state == "locked" then return name .. " is locked" end
  if e.local_state == "inactive" and not is_outside(e) then
    return name .. " is in no swarm, and its swarm folder has no complete state that a restart could load"
  end
  if not swarm.has_quorum(s) then return swarm.quorum_problem(s) end
  if e.node_id and not s.nodes[e.node_id] then return "The swarm has no record of " .. name end
  if e.key_decrypted or (e.leftovers or {}).log == "unread" then
    return "An interrupted run has changed files of " .. name .. ". First run: " .. suggest{ runbook = "swarm/remove-leftovers" }
  end
  if lib.interrupts_quorum(s, name) and s.quorum.answering < s.quorum.voters then
    return "Without " .. name .. ", the swarm would lose its quorum. Start or replace the missing managers first"
  end
  if startup.stop_refusal(name, e) then return startup.stop_refusal(name, e) end
  local services, why = seen(s, "services")
  if not services then
    return "quorate cannot read the services (" .. tostring(why or "no answer") .. "), so it cannot keep their tasks at their " ..
      "volumes. Repair this cause, or check the volumes yourself, and restart the engine of " .. name .. " by hand"
  end
end

function lib.describe_move(s, service)
  local found = s.services[service].movable_volumes
  return "During the restart, " .. service .. " can move to another node, and START WITHOUT ITS DATA in the " ..
    volumes.name(found) .. ". " .. volumes.advise_on_risk(service, found)
end

-- The sentences for the plan.
function lib.list_notes(s, name)
  local e, r = s.engines[name], list{}
  if e.hangs then
    r[1] = "quorate kills its dockerd. A manager of an autolocked swarm then needs the unlock key"
    r[2] = lib.interrupts_quorum(s, name) and "It still votes, so THE SWARM HAS NO QUORUM until it is back" or nil
  elseif lib.interrupts_quorum(s, name) then
    r[1] = "THE SWARM HAS NO QUORUM until " .. name .. " is back, because it is " ..
      text.plural(s.quorum.voters, "the only manager", "one of only two managers") .. ". Tasks on other nodes keep running"
  end
  if swarm.has_quorum(s) and not seen(s, "services") then -- the engine that hangs can be the reason
    r[#r + 1] = "quorate cannot read the services, so it does not wait for their tasks. They can leave their local volumes"
  end
  for _, service in ipairs(lib.list_movable(s, name)) do
    r[#r + 1] = service .. " can move to another node, and START WITHOUT ITS DATA"
  end
  return r
end

return lib
