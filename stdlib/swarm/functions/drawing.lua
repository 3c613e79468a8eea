-- Describes a swarm for HTML pages. The state can come from the journal of an older release.

local address = library "common/address"
local text = library "common/text"

local function read_quorum(q)
  local held, why = seen(q, "held")
  return { held = held, available = seen(q, "answering"), voters = seen(q, "voters"), needed = seen(q, "needed"), why = why or seen(q, "why") }
end

local function is_leader(s, id) return id == s.leader or (s.split and s.leaders[id] ~= nil) end

-- Returns the state of a manager. The optional second result replaces the default label of this state.
local function manager_state(s, id, m)
  local e = m.name and s.engines[m.name]
  if is_leader(s, id) then return "leader" end
  if lib.is_available(m) then return "up" end
  if not e then return "silent", m.reachability == "unreachable" and "unreachable" or "not asked" end
  if e.refuses then return "unknown" end
  if not e.answers then return "silent" end
  if e.local_state == "locked" then return "locked" end
  if e.node_id and e.node_id ~= id then return "faulty", "replaced" end
  if e.local_state == "active" then return "faulty", e.control and "cut off" or "demoted" end
  return "faulty", e.local_state == "inactive" and "left" or e.local_state
end

-- Groups the managers that answer but are outside this swarm. These managers are not members, or they report another leader. Adds their names to `drawn`.
local function other_groups(s, drawn)
  local groups, v = {}, swarm.manager_groups(s)
  local has_majority = {}
  for i = 1, v.n do has_majority[v.names[i]] = v.deciding[i] end
  for name, e in pairs(s.engines) do
    if e.answers and e.control and e.node_id and (not s.managers[e.node_id] or (e.leader and s.leader and e.leader ~= s.leader)) then
      local key = e.leader or table.concat(keys(e.members or {}), " ")
      local group = groups[key] or { members = list{}, title = "Managers that this swarm does not count" }
      groups[key], drawn[name] = group, true
      local leads = s.leaders[e.node_id] ~= nil
      local works = leads or has_majority[name] or (e.leader and e.leader ~= s.leader)
      group.members[#group.members + 1] = { name = name, id = e.node_id, address = e.address, state = leads and "leader" or works and "up" or "faulty",
                                            label = not works and "not counted" or nil }
      if works then
        local other, voters = e.leader and s.others and s.others[e.leader], count(e.members or {})
        group.title, group.cut = nil, "separate swarm"
        group.quorum = other and read_quorum(other.quorum) or
          { held = v.one and has_majority[name] or nil, available = #group.members, voters = voters, needed = quorum(voters) }
      end
    end
  end
  return values(groups), s.split or v.one ~= nil
end

local function manager_groups(s, drawn)
  local others, is_split = other_groups(s, drawn)
  local elsewhere, members, cut_off = copy(drawn), list{}, list{}
  for id, m in pairs(s.managers) do
    local name = lib.label(m, id)
    if not elsewhere[name] or s.engines[name].node_id ~= id then
      local state, label = manager_state(s, id, m)
      local to = label == "cut off" and cut_off or members
      to[#to + 1], drawn[name] = { name = name, id = id, address = address.host(m.addr), state = state, label = label }, true
    end
  end
  for name, e in pairs(s.engines) do -- a locked engine is a manager (see actions/unlock.lua) that has no node ID in the state
    if e.answers and e.local_state == "locked" and not drawn[name] then
      members[#members + 1], drawn[name] = { name = name, address = e.address, state = "locked" }, true
    end
  end
  local groups = list{ { members = sorted(members, "name"), quorum = read_quorum(s.quorum) } }
  if #cut_off > 0 then groups[2] = { cut = "no connection to the leader", members = sorted(cut_off, "name") } end
  for _, group in ipairs(others) do groups[#groups + 1] = group end
  return groups, is_split
end

local worker_states = { ready = "up", down = "silent", disconnected = "silent" }

-- Without a leader, quorate cannot read the records of nodes. Then the list contains only the workers whose engines answer.
local function workers(s, drawn)
  local r = list{}
  for id, n in pairs(s.nodes) do
    local name = lib.label(n, id)
    if not s.managers[id] and not n.ghost and not drawn[name] and n.role == "worker" then
      r[#r + 1], drawn[name] = { name = name, state = worker_states[n.state], label = n.state }, true
    end
  end
  for name, e in pairs(next(s.nodes) == nil and s.engines or {}) do
    if e.answers and e.local_state == "active" and not drawn[name] then
      r[#r + 1], drawn[name] = { name = name, state = "unknown", label = "answering" }, true
    end
  end
  return sorted(r, "name")
end

local function notes(s, drawn)
  local r, rest = list{}, {}
  for name, e in pairs(s.engines) do
    if not drawn[name] then
      local kind = not e.answers and "Other machines that did not report their state" or e.local_state == "inactive" and "In no swarm" or
        "Other engines in the state " .. tostring(e.local_state)
      rest[kind] = rest[kind] or list{}
      rest[kind][#rest[kind] + 1] = name
    end
  end
  for kind, names in pairs(rest) do r[#r + 1] = kind .. ": " .. text.names(names, 12) end
  if s.is_sample then r[#r + 1] = "This prediction has only a few workers and services of each kind" end
  local services = seen(s, "services")
  if not seen(s.quorum, "held") then
    r[#r + 1] = "The services and the complete list of workers are not known"
  elseif not services then
    r[#r + 1] = "The services are not known"
  elseif next(services) ~= nil then
    local short = swarm.underreplicated_services(s)
    r[#r + 1] = #short > 0 and "Services that lack tasks: " .. text.names(short, 12) or "Every service has all its tasks"
  end
  return r
end

return func {
  summary = "drawing(swarm) → the managers, the quorum and the workers, for HTML pages",
  call = function(s)
    local drawn = {}
    local r = { title = "Swarm", unit = "manager", backup = { runbook = "swarm/backup", inputs = { file = "FILE" } } }
    r.groups, r.split = manager_groups(s, drawn)
    r.workers = workers(s, drawn)
    r.notes = notes(s, drawn)
    return r
  end,
}
