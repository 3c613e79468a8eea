local name = ...
local members, change = library "clusters/members", library "clusters/change"
local sides = library "clusters/sides"
local imagine = {}

local most_states = 9 -- for one fault

local function stop(c, member)
  change.go_down(c, member)
  c.members[member].why = "its server has stopped"
end

local function lose(c, member)
  local manager, witness = members.find_manager(c)
  change.go_down(c, member)
  c.members[member] = { role = "down", unreachable = true, why = "its machine is lost",
                        value = witness == member and { managed_by = manager } or nil } -- the manager outlasts one machine
end

-- Any follower can have the newest data when the fault comes.
local function put_ahead(c, member)
  local m, leader = c.members[member], c.members[c.leader]
  if not m.position or not leader.position then return end
  members.copy_data(m, leader)
  if type(m.position) == "table" then
    local last = members.has_counters(m.position) and next(m.position) or #m.position
    m.position[last] = (m.position[last] or 0) + 1
  else
    m.position = m.position + 1
  end
  members.copy_data(leader, m)
end

-- Returns a fault with one state for each of `names`.
local function fault(c, id, title, names, happen)
  local states = map(take(names, most_states), function(member)
    local after = copy(c)
    happen(after, member)
    return { [name] = members.summarize(after) }
  end)
  local rest = #names - most_states
  local lost = map(states, function(state)
    return members.names(state[name], function(m, member) return m.unreachable and not c.members[member].unreachable end)
  end)
  local repair = id ~= "member-down" and not members.find_manager(c) and (c.runbooks or {}).repair or nil
  if type(repair) == "table" then repair = repair[1] end
  return { id = id, title = title, states = states, lost = lost, repair = repair,
           unchecked = list{ rest > 0 and rest .. " further members" or nil } }
end

local function lose_all_but(c, survivor)
  if survivor then put_ahead(c, survivor) end
  for _, member in ipairs(keys(c.members)) do
    if member ~= survivor then lose(c, member) end
  end
end

-- A restore needs machines. With `history`, the state can say that they have no data.
local function lose_all(c)
  local may_restore = c.kind == "majority" or sides.find_backup(c)
  if not may_restore or not c.has_history then return lose_all_but(c, nil) end
  for _, member in ipairs(keys(c.members)) do
    stop(c, member)
    members.copy_data(c.members[member], { position = 0 })
  end
end

local function describe_backup(c)
  local age = (sides.find_backup(c) or {}).age
  if not age then return "" end
  local hours = age // 3600
  return " (backup: " .. (hours < 72 and hours .. " h" or hours // 24 .. " days") .. " old)"
end

local function promote_too(c, heir)
  c.members[heir].role, c.members[heir].upstream = "leading", nil
end

-- An instance that spans several members needs the data of each. An empty machine takes the place of the lost one.
local function lose_part(c, member)
  for _, other in ipairs(members.names(c, members.works)) do stop(c, other) end
  members.copy_data(c.members[member], { position = 0 })
end

local function imagine_part_losses(c)
  local holders = members.names(c, function(m) return members.works(m) and not members.is_empty(c, m) end)
  return map(holders[2] and take(holders, most_states) or list{}, function(member)
    local loss = fault(c, "part-lost", member .. " is lost" .. describe_backup(c), list{ member }, lose_part)
    loss.may_be_refused, loss.lost, loss.are_replaced = true, list{ list{ member } }, true
    return loss
  end)
end

imagine.imagine_faults = func {
  summary = "imagine_faults(state) → the faults for check --live",
  call = function(state)
    local c, faults = state[name], list{}
    if c.unknown[1] then return nil, "the role of " .. c.unknown[1] .. " is unknown" end
    if not c.leader then return nil, c.is_solo and "it does not run on one machine now" or "it has no single leader now" end
    local heirs = filter(c.following, function(member) return not c.is_solo and c.members[member].eligible ~= false end)
    local size = count(c.members)
    if c.is_solo then faults = imagine_part_losses(c) end
    if c.following[1] and not c.is_solo then
      local names = c.kind == "primary" and c.following or members.names(c, members.works)
      faults[1] = fault(c, "member-down", c.kind == "primary" and "a follower stops" or "a member stops", names, stop)
    end
    if c.kind == "primary" and size > 1 and not c.is_solo then
      faults[#faults + 1] = fault(c, "leader-lost", c.leader .. " is lost", heirs[1] and heirs or list{ c.leader },
        function(after, heir)
          put_ahead(after, heir)
          lose(after, c.leader)
        end)
    end
    if heirs[1] and (size > 2 or c.kind == "majority") then
      local survivors = c.kind == "primary" and heirs or members.names(c, members.works)
      faults[#faults + 1] = fault(c, "majority-lost", size - 1 .. " of " .. size .. " are lost", survivors, lose_all_but)
    end
    if heirs[1] and c.kind == "primary" and (c.runbooks or {}).resolve then
      local split = fault(c, "two-leaders", "two members lead", take(heirs, 1), promote_too)
      -- which leader stays is a person's decision, so a runbook may refuse to choose
      split.repair, split.may_be_refused = nil, true
      faults[#faults + 1] = split
    end
    local title = c.is_solo and not c.following[1] and c.leader .. " is lost" or "all are lost"
    local all_lost = fault(c, "all-lost", title .. describe_backup(c), list{ c.leader }, lose_all)
    if (sides.find_backup(c) or {}).is_on_members then
      all_lost.id, all_lost.title, all_lost.may_be_refused = "data-lost", "all data is lost" .. describe_backup(c), true
      faults[#faults + 1] = all_lost
      all_lost = fault(c, "all-lost", title, list{ c.leader }, function(after) lose_all_but(after, nil) end)
    end
    -- diagnose suggests the runbook `repair`, which usually needs a member with data
    all_lost.may_be_refused = true
    all_lost.lost, all_lost.are_replaced = list{ keys(c.members) }, true
    faults[#faults + 1] = all_lost
    return faults
  end,
}

imagine.imagine_loss = func {
  summary = "imagine_loss(cluster, nodes) → the cluster without these machines, for check --live",
  call = function(c, nodes)
    local own = filter(nodes, function(node) return c.members[node] ~= nil end)
    if not own[1] then return nil end
    local after = copy(c)
    for _, member in ipairs(own) do lose(after, member) end
    return members.summarize(after)
  end,
}

imagine.imagine_return = func {
  summary = "imagine_return(cluster, healthy) → the cluster after a run, with its lost machines back, for check --live",
  call = function(c, healthy)
    local after, voters = copy(c), members.size(c)
    after.promoted, after.demoted = nil, nil
    for member, m in pairs(after.members) do
      local before = healthy.members[member]
      -- Only `memory` outlasts a run. The next run learns the number of voters from the members.
      m.fenced, m.pending, m.tried_before, m.voter, m.may_lead, m.was_running = nil, nil, nil, nil, nil, nil
      m.voters = before.voters and members.works(m) and voters or nil
      if m.unreachable and not before.unreachable then
        m.unreachable, m.why, m.value, m.eligible = nil, "its machine is back", copy(before.value), before.eligible
        members.copy_data(m, before)
      end
    end
    return members.summarize(after)
  end,
}

return imagine
