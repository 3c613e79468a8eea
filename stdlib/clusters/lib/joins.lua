-- What a person must do about a member that does not follow the only leader. Advice to join names the loss, as a step would.

local members, losses, sides = library "clusters/members", library "clusters/losses", library "clusters/sides"
local leaderless, start = library "clusters/leaderless", library "clusters/start"
local runbooks = leaderless.runbooks
local lib = {}

-- Returns a warning if a join would need --discard. A leader may stop only if it has no write that the member lacks.
function lib.advise_before(c, member)
  if not losses.discards(c, { joins = member })[member] then return nil end
  local warning = member .. " can have data that the leader " .. c.leader .. " lacks. "
  if members.contains(c, c.members[member], c.members[c.leader]) or members.has_no_data(c, c.members[c.leader]) then
    return warning .. "If your clients need this data, stop " .. c.leader .. ", and run " .. suggest "diagnose" .. " again."
  end
  return warning .. "But " .. c.leader .. " can have newer writes, so keep it running. If your clients need the data of " ..
    member .. ", copy it before " .. member .. " rejoins."
end

local function describe_join(c, member)
  local m, loss = c.members[member], losses.describe(c, { joins = member })
  if not loss and not (members.is_exact(m) and members.contains(c, c.members[c.leader], m)) then
    loss = "any data on " .. member .. " that " .. c.leader .. " lacks"
  end
  return lib.advise_before(c, member) or "Make " .. member .. " a follower of " .. c.leader .. " before its server starts." ..
    (loss and " This gives up " .. loss .. "." or "")
end

function lib.advise_excluded(c, member)
  local value = c.members[c.leader].value
  if runbooks(c).rejoin and type(value) == "table" and type(value.safe_boot) == "string" then
    return "Do not let " .. member .. " boot as usual, because its old data can make it a second leader. " .. value.safe_boot ..
      " These are the names on " .. c.leader .. ". Or set up a new machine. Then run " .. suggest "diagnose" ..
      " again, which names the runbook."
  end
  if runbooks(c).rejoin then
    return "Keep the clients away from " .. member .. ", because its old data can make it a second leader. Then start its " ..
      "machine or a new one, and run " .. suggest "diagnose" .. " again, which names the runbook."
  end
  return "Do not let " .. member .. " run with its old data and settings, because it can become a second leader. " ..
    describe_join(c, member)
end

-- The advice for a stopped member that no runbook brings back.
function lib.advise_stopped(c, member)
  local manager, why = members.find_manager(c), start.object(c, member)
  if manager then return manager .. " manages this cluster. Check the machine of " .. member .. ", and read its logs." end
  if c.kind == "majority" and why then return "Do not start " .. member .. " as it is, because " .. why .. "." end
  if c.kind == "majority" then
    return "Start " .. member .. ". But if the cluster was rebuilt without it, " .. member .. " must not start with its old data."
  end
  if c.members[member].unreachable then
    return "Repair the machine of " .. member .. ", or the network to it. If " .. member .. " was the leader, keep the " ..
      "clients away from it, because it would lead again."
  end
  if why then return "If " .. member .. " was the leader, it would lead again. " .. describe_join(c, member) end
  return "Start " .. member .. "."
end

-- A replica cannot copy another database by itself, so its start keeps its data.
function lib.advise_reading(c, member)
  local m = c.members[member]
  if m.role ~= "down" or start.object(c, member) or not members.is_other_database(m, c.members[c.leader]) then return nil end
  return c.kind == "primary" and "Start " .. member .. ", so that quorate can offer to keep its data." or nil
end

-- A line for the data of the leader, and one for that of the member.
function lib.describe_sides(c, member)
  local facts = list{}
  for _, side in ipairs(sides.order(c, list{ c.leader, member })) do
    local data = sides.describe(c, side, list{ side })
    facts[#facts + 1] = data and side .. " has " .. data
  end
  return facts
end

-- If the running member has more data than a leader with which it shares none, returns the advice to keep it instead.
function lib.offer_own_data(c, member)
  local m, leader = c.members[member], c.members[c.leader]
  local resolve = (leaderless.fixes(runbooks(c).resolve) or {})[1]
  local is_apart = members.is_other_database(m, leader) or members.has_no_data(c, leader)
  if c.kind ~= "primary" or m.role ~= "alone" or not resolve or not is_apart or sides.is_bare(c, member) then return nil end
  if sides.order(c, list{ c.leader, member })[1] ~= member then return nil end
  local with = { promotes = member }
  local losers = concat(losses.members_with(c, with, "discard"), losses.members_with(c, with, "behind"))
  losers = filter(losers, function(other) return other == c.leader or members.is_other_database(m, c.members[other]) end)
  local loss = losers[1] and ", and give up that of " .. table.concat(losers, ", ") or ""
  return { text = member .. " has more data than the leader " .. c.leader .. ", which can be a new installation.",
           fix = { runbook = resolve.runbook, member = member, discard = losers[1] and losers,
                   advice = "To keep the data of " .. member .. loss } }
end

return lib
