-- Events that can happen to DTR without a step of the runbook.

local events = {}
local as_it_was, remember, holder, meet, recount = lib.was, lib.before, lib.holder, lib.meet, lib.recount

-- A network cut separates the replicas according to their field `side`. The event needs replicas on at least two sides.
events.link_breaks = event {
  summary = "a network cut separates the replicas of DTR",
  needs = { "dtr" },
  when = function(state)
    local d = state.dtr
    if d.cut then return false end
    local side
    for _, r in pairs(d.replicas) do
      if r.answers and r.side then
        if side and side ~= r.side then return true end
        side = r.side
      end
    end
    return false
  end,
  effect = function(state, _, before)
    local d, was = state.dtr, lib.before(lib.was(state, before))
    d.cut = true
    lib.recount(d, was)
  end,
}

-- quorate assumes that the replicas exchange their lists of members when they are connected again. If exactly one group could accept writes, the members use
-- the list of this group, because no other group could change the members.
events.link_heals = event {
  summary = "the network cut between the replicas of DTR ends",
  needs = { "dtr" },
  when = function(state) return state.dtr.cut == true end,
  effect = function(state, _, before)
    local old, d = lib.was(state, before), state.dtr
    local was = lib.before(old)
    local first = not lib.rivals(old, was) and lib.holder(old, was) or nil
    d.cut = false
    lib.meet(d, first)
    lib.recount(d, was)
  end,
}

-- A replica's machine fails. The volumes stay on its disk.
events.replica_lost = event {
  summary = "a DTR replica is lost",
  needs = { "dtr" },
  when = function(state)
    local r = list{}
    for id, x in pairs(state.dtr.replicas) do
      if x.answers then r[#r + 1] = id end
    end
    return #r > 0 and r
  end,
  effect = function(state, choice, before)
    local d, was = state.dtr, remember(as_it_was(state, before))
    d.replicas[choice].answers = false
    recount(d, was)
  end,
}

local few = 4 -- up to this number of absent replicas, any combination can return. With more, either one replica or all replicas return

local function absent(state)
  local r, attested = list{}, state.attested or {}
  local function collect(part)
    for id, x in pairs(part) do
      if not x.answers and x.volumes ~= "absent" and not attested[lib.label(x, id)] then r[#r + 1] = id end
    end
  end
  collect(state.dtr.replicas)
  if state.dtr.gone then collect(state.dtr.gone) end
  return r
end

-- Lost replicas can return with their old state and list of members, alone or together. Attested replicas cannot return. A returned replica can still be a
-- member of the group with the quorum. quorate assumes that this replica copies the group's list once it is connected to the group. Former members keep their
-- own list.
events.replicas_return = event {
  summary = "DTR replicas that were away return with their old state",
  needs = { "dtr" },
  when = function(state)
    local ids = absent(state)
    local n, r = #ids, list{}
    if n == 0 then return false end
    if n > few then
      for i = 1, n do r[i] = list{ ids[i] } end
      r[n + 1] = ids
      return r
    end
    for mask = 1, (1 << n) - 1 do
      local set = list{}
      for i = 1, n do
        if mask & (1 << (i - 1)) ~= 0 then set[#set + 1] = ids[i] end
      end
      r[#r + 1] = set
    end
    return r
  end,
  effect = function(state, choice, before)
    local old, d = as_it_was(state, before), state.dtr
    local was = remember(old)
    local first = holder(old, was)
    for _, id in ipairs(choice) do
      if d.gone and d.gone[id] then d.replicas[id], d.gone[id] = d.gone[id], nil end
      d.replicas[id].answers = true
    end
    meet(d, first)
    recount(d, was)
  end,
}

return events
