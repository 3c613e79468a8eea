-- Rules that steps, events and plans must not break.

local merge = library "merge"
local rules = {}

-- Whether the step has ended a new swarm (swarm.dissolve).
local function is_dissolved(state, before)
  return state.swarm.dissolved ~= nil and state.swarm.dissolved == before.swarm.leader
end

-- The rule ignores events, because no plan can prevent the failure of managers.
rules.held_quorum = rule {
  summary = "A step never makes the swarm lose its quorum",
  needs = { "swarm" },
  why = "without a majority of its managers, a swarm starts no tasks and accepts no changes until managers return or a new cluster is forced",
  never = function(state, before, by)
    if by == "event" or not before or not before.swarm or not seen(before.swarm.quorum, "held") then return nil end
    if is_dissolved(state, before) or state.swarm.quorum.held then return nil end
    return "the swarm loses its quorum (" .. swarm.picture(state.swarm) .. ")"
  end,
}

local function has(e) return e.answers and (e.control or e.local_state == "locked") end

-- An engine that does not answer still has the state on its disk. A locked or inactive engine still has the state if its swarm folder is present.
rules.last_copy = rule {
  summary = "The last usable copy of the swarm's state is never deleted",
  harm = "the loss of the swarm's state",
  needs = { "swarm" },
  why = "only the managers' Raft state has the services, secrets, configs and networks. Without this state, only a backup helps",
  never = function(state, before, by)
    if by == "event" or not before or not before.swarm or is_dissolved(state, before) then return nil end
    local engines = state.swarm.engines
    for _, e in pairs(engines) do
      if has(e) then return nil end
    end
    for name, old in pairs(before.swarm.engines) do
      local e = engines[name]
      local kept = old.control or (old.local_state == "locked") or not old.answers
      if has(old) and kept and (not e or (e.answers and (e.swarm_dir ~= "present" or e.local_state == "active"))) then
        return name .. " had the last usable copy of the swarm's state, and loses it"
      end
    end
    return nil
  end,
}

-- An engine that is stopped or has not loaded its state can be a manager, although no engine lists it.
local function hides_role(e) return e ~= nil and (not e.answers or contains({ "locked", "pending", "error" }, e.local_state)) end

-- An engine also refuses to demote the last manager (UpdateNode in https://github.com/moby/swarmkit/blob/master/manager/controlapi/node.go).
rules.last_manager = rule {
  summary = "The last manager of a swarm stays a manager",
  needs = { "swarm" },
  why = "a swarm without a manager cannot be changed, and none of its nodes can be promoted",
  never = function(state, before, by)
    if by == "event" or not before or not before.swarm or next(state.swarm.managers) ~= nil then return nil end
    if next(before.swarm.managers) == nil or is_dissolved(state, before) then return nil end
    if all(before.swarm.managers, function(m) return hides_role(state.swarm.engines[m.name or ""]) end) then return nil end
    return "the swarm has no manager left"
  end,
}

-- Returns true if a service has a local volume, or if quorate could not observe the services.
local function may_have_volumes(s)
  local services = seen(s, "services")
  if not services then return true end
  for _, name in ipairs(keys(services)) do
    local service = seen(services, name)
    if not service then return true end
    local has_volume, why = seen(service, "local_volume")
    if has_volume or why then return true end
  end
  return false
end

-- Describes a task with a local volume that starts a second time, or returns nil. `old`, `new`: one swarm before and after a
-- step.
--
-- quorate cannot see the tasks of a node that does not answer, so it assumes that a missing task still runs on this node.
local function second_start(before, old, new)
  local node, lost
  if may_have_volumes(new) then node, lost = lib.hidden_node(before.swarm, old.nodes, before.attested or {}) end
  for name, service in pairs(node and new.services or {}) do
    local was = service.local_volume and old.services[name]
    if was and was.running < was.desired then
      for id, n in pairs(service.spread) do
        if n > (was.spread[id] or 0) then
          return "a task of " .. name .. ", which keeps data on its node, starts on " .. lib.label(new.nodes[id] or {}, id) .. " while " ..
            lib.label(node, lost) .. " (" .. node.state .. ") may still run it"
        end
      end
    end
  end
  return nil
end

rules.local_volume = rule {
  summary = "A task with a local volume never starts a second time while its old node may still run",
  needs = { "swarm" },
  why = "two copies of a task write to two volumes, and afterwards it is not known which volume has the right data",
  never = function(state, before, by)
    if by == "event" or not before or not before.swarm then return nil end
    for _, pair in ipairs(merge.counterparts(before.swarm, state.swarm)) do
      local why = second_start(before, pair.old, pair.new)
      if why then return why end
    end
    return nil
  end,
}

-- Only the effects of swarm.force_new_cluster and swarm.join know the addresses of their step, so they make the comparison.
rules.own_address = rule {
  summary = "A node takes part in the swarm only with an address that its machine has, and sends from",
  needs = { "swarm" },
  why = "other nodes cannot join through a missing address, and overlay networks silently drop packets from a second address",
  never = function(state, before)
    local problem = state.swarm.address_problem
    return problem and before and before.swarm and before.swarm.address_problem ~= problem and problem or nil
  end,
}

-- Both 3 and 4 managers tolerate the loss of one manager.
rules.odd_voters = rule {
  summary = "At the end the number of managers is odd",
  needs = { "swarm" },
  why = "an even number of managers tolerates no more failures than the odd number below it, and a network cut between two halves stops both halves",
  finally = function(state)
    local n = seen(state.swarm.quorum, "voters")
    if not n then return "the number of managers is not known" end
    if n % 2 == 1 then return nil end
    return "the swarm has " .. n .. " managers, an even number. It tolerates the loss of " .. math.max(0, (n - 1) // 2) .. " of them" ..
      (n > 0 and ", like a swarm with " .. n - 1 .. (n == 2 and " manager" or " managers") or "")
  end,
}

rules.quorum_at_end = rule {
  summary = "At the end the swarm has its quorum",
  needs = { "swarm" },
  why = "without a majority of its managers, a swarm starts no tasks and accepts no changes",
  finally = function(state)
    if seen(state.swarm.quorum, "held") then return nil end
    return "the swarm has no quorum (" .. swarm.picture(state.swarm) .. ")"
  end,
}

-- The rule ignores jobs, and counts only tasks on nodes that are ready.
rules.services_at_count = rule {
  summary = "At the end every service has all its tasks",
  needs = { "swarm" },
  why = "a service that lacks tasks may answer slowly or not at all",
  finally = function(state)
    local short = swarm.underreplicated_services(state.swarm)
    return #short > 0 and "services lack tasks: " .. table.concat(short, ", ") or nil
  end,
}

local function group(v, i)
  local r = list{}
  for j = 1, v.n do
    if v.mates[i] & (1 << (j - 1)) ~= 0 then r[#r + 1] = v.names[j] end
  end
  return table.concat(r, ", ")
end

-- This rule counts only managers that answer. The event managers_return covers the return of the other managers.
rules.split_brain = rule {
  summary = "There are never two groups of managers that each have a quorum",
  harm = "two swarms",
  needs = { "swarm" },
  why = "both groups accept changes and run the services on different data. To merge them, all managers of one group have to leave",
  never = function(state, before)
    local s = state.swarm
    local v = swarm.manager_groups(s)
    if not v.one and not s.split then return nil end
    if before and before.swarm and (before.swarm.split or swarm.manager_groups(before.swarm).one) then return nil end
    if not v.one then return "the managers of one swarm name two leaders (" .. swarm.picture(s) .. ")" end
    return group(v, v.one) .. " and " .. group(v, v.other) .. " form two groups that each have a quorum"
  end,
}

return rules
