-- Rules that no step, event or plan may break.

local rules = {}

-- Without a quorum, logins, pulls and pushes fail
-- (https://github.com/docker/docs/blob/3b152975a3b2/ee/dtr/admin/disaster-recovery/repair-a-cluster.md).
-- The rule ignores events. An event can also cause the loss of the quorum, but no plan can prevent an event.
rules.held_quorum = rule {
  summary = "A step never makes DTR lose its quorum",
  needs = { "dtr" },
  why = "without a majority DTR answers every login, pull and push with an internal server error, until enough replicas are healthy again",
  never = function(state, before, by)
    if by == "event" or state.dtr.quorum.held or not before or not before.dtr or not before.dtr.quorum.held then return nil end
    return "DTR loses its quorum: " .. dtr.picture(state.dtr)
  end,
}

local function good(r) return r.volumes == "present" and r.answers end

-- The rule applies if a step deletes volumes. It does not apply if a step detects that volumes are corrupt.
rules.last_copy = rule {
  summary = "A step never deletes the last good copy of DTR's data",
  harm = "the loss of DTR's data",
  needs = { "dtr" },
  why = "only these volumes have the repositories, tags, access rights and signatures. Without them, you must restore a backup",
  never = function(state, before, by)
    if by == "event" or not before or not before.dtr then return nil end
    local now = state.dtr.replicas
    for _, r in pairs(now) do
      if good(r) then return nil end
    end
    for id, r in pairs(before.dtr.replicas) do
      if good(r) and (not now[id] or now[id].volumes == "absent") then
        return "replica " .. id .. lib.where(r.node) .. " had the last good volumes, and loses them"
      end
    end
    return nil
  end,
}

local function same_list(a, b)
  if #a ~= #b then return false end
  for i = 1, #a do
    if a[i] ~= b[i] then return false end
  end
  return true
end

-- The first replica that was removed, added or changed. → its ID, and the kind of change
local function changed(now, was)
  for id in pairs(was) do
    if not now[id] then return id, " is removed" end
  end
  for id in pairs(now) do
    if not was[id] then return id, " is added" end
  end
  for id, r in pairs(now) do
    if was[id].volumes ~= r.volumes or not same_list(was[id].members, r.members) then return id, " is changed" end
  end
  return nil
end

-- A recovery must repair the swarm first, then UCP, and then DTR.
rules.layer = rule {
  summary = "DTR is never changed while the swarm has no quorum",
  needs = { "swarm", "dtr" },
  why = "without a quorum, the swarm's information on containers, networks and nodes can be wrong. Recover the swarm first",
  never = function(state, before, by)
    if by == "event" or not before or not before.swarm or not before.dtr or before.swarm.quorum.held then return nil end
    local id, how = changed(state.dtr.replicas, before.dtr.replicas)
    if not id then return nil end
    return "DTR is changed (replica " .. id .. how .. ") while the swarm has no quorum. First recover the swarm: " ..
      suggest{ runbook = "swarm/recover-quorum" }
  end,
}

-- 4 replicas tolerate the loss of only one replica, the same as 3 replicas.
rules.odd_replicas = rule {
  summary = "At the end the number of DTR replicas is odd",
  needs = { "dtr" },
  why = "an even number of replicas tolerates no more losses than the odd number below it, and a network cut between two halves stops both halves",
  finally = function(state)
    local n = state.dtr.quorum.voters
    if n % 2 == 1 then return nil end
    return "DTR has " .. n .. " replicas, an even number. It tolerates the loss of " .. math.max(0, (n - 1) // 2) ..
      (n > 0 and ", the same as with " .. n - 1 or "")
  end,
}

rules.quorum_at_end = rule {
  summary = "At the end DTR has its quorum",
  needs = { "dtr" },
  why = "without a majority DTR answers every login, pull and push with an internal server error",
  finally = function(state)
    if state.dtr.quorum.held then return nil end
    return "DTR has no quorum: " .. dtr.picture(state.dtr)
  end,
}

-- During a change of the members, a group can still use the old majority until every member knows the change
-- (https://docs.mirantis.com/containers/v2.1/dockeree-products/dtr/dtr-admin/disaster-recovery/repair-a-single-replica.html).

local view, rivals = lib.view, lib.rivals

rules.split_brain = rule {
  summary = "There are never two groups of DTR replicas that each have a quorum",
  harm = "two DTR clusters",
  needs = { "dtr" },
  why = "both groups accept writes, so one cluster becomes two clusters with different data. The data of one cluster is lost",
  never = function(state, before)
    local d = state.dtr
    local v = view(d)
    local i, j = rivals(d, v)
    if not i then return nil end
    if before and before.dtr and rivals(before.dtr, view(before.dtr)) then return nil end
    return lib.names(d, v, v.mates[i]) .. " and " .. lib.names(d, v, v.mates[j]) .. " form two separate groups, and each has the " ..
      "replicas that it needs for a quorum (" .. lib.needed(d.replicas[v.ids[i]]) .. " and " .. lib.needed(d.replicas[v.ids[j]]) .. ")"
  end,
}

return rules
