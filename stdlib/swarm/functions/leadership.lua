-- Asks the managers whether the swarm has its quorum. Only the library itself uses these functions.

local with_engine = library "docker/nodes".with_engine
local leaderless, loss_watch, wiped = library "swarm/leaderless", library "swarm/loss_watch", library "swarm/wiped"
local internal = {}

-- The timeout of GET /nodes, in seconds. Just after the loss of the leader, an engine can take 20 s to answer (seen on Docker Engine 20.10.24), so quorate has
-- to wait longer.
local timeout = 22

local function is_loss(text) return lib.no_leader(text) or lib.deadline(text) end

local function report(ctx, name, e)
  local answer = ctx.docker(name):get("/nodes", { timeout = timeout })
  local leader = answer.ok and type(answer.body) == "table" and lib.leader_in(answer.body)
  if leader then return { leader = leader, nodes = answer.body } end
  local why = answer.ok and "GET /nodes names no leader" or lib.request_text("GET /nodes", answer)
  local lost = answer.status ~= nil and is_loss(answer.message)
  if not lost and is_loss(e.error) then -- the error in `e` may be older than the current leader
    local _, its = lib.info(ctx, name)
    lost = is_loss(its.Error)
  end
  return { lost = lost, why = name .. ": " .. why }
end

-- Sends GET /nodes to all managers that answer, at the same time. Each manager asks the leader for this list (localProxyControlAPI in
-- https://github.com/moby/swarmkit/blob/master/manager/manager.go).
--
-- quorate treats the quorum as lost only if a manager reports that there is no leader, or that its request to the leader timed out. These failures do not prove
-- a loss of the quorum: a refusal (403), an answer that is too large, a TLS error, or no answer.
internal.ask_managers = func {
  summary = "ask_managers(ctx, engines) → a map from each manager's name to { leader, nodes } or { lost, why }. `engines` maps names to { answers, control, error }. For probes and runs",
  call = function(ctx, engines)
    return ctx.all(map(filter(engines, function(e) return e.answers and e.control end), function(e, name)
      return function() return report(ctx, name, e) end
    end))
  end,
}

-- Before a new cluster is forced, all managers that answer must report the loss of the quorum for `steady` seconds without interruption. The managers start the
-- election of a new leader up to 20 s after the loss of the old one (see `election`). Also, engines can return outdated answers for about 17 s (seen on Docker
-- Engine 20.10.24). If the loss is still not certain after `patience` seconds, quorate does not force a new cluster. The rounds of earlier probes count
-- towards `steady` (see lib/loss_watch.lua). One round is enough if no election can succeed (see lib/wiped.lua).

local steady, patience, every = 30, 180, 3

internal.confirm_quorum_loss = func {
  summary = "confirm_quorum_loss(ctx, node[, is_repeated]) → fails unless that manager and all other managers that answer " ..
    "report the loss of the quorum; for runs",
  call = function(ctx, node, is_repeated)
    local start = ctx.now()
    local may_count = ((library "swarm/last_probe".get() or {}).quorum or {}).wiped ~= nil
    while true do
      local engines = ctx.all(map(with_engine(ctx.nodes), function(_, name)
        return function() return ((may_count and swarm.read_engine or swarm.ask_engine)(ctx, name)) end
      end))
      local views = swarm.ask_managers(ctx, engines)
      local doubt, is_final = loss_watch.add_round(ctx.now(), engines, views)
      if is_final then return ctx.fail(doubt) end
      local ids = may_count and not doubt and views[node] and wiped.find(ctx, engines, views) or nil
      wiped.confirm(ids)
      if ids or (loss_watch.seconds(node) or 0) >= steady then return end
      if not is_repeated then ctx.progress("making sure for " .. steady .. " s that the quorum is lost") end
      may_count, is_repeated = false, true
      doubt = doubt or not views[node] and node .. " does not answer as a manager"
      if doubt and ctx.now() - start >= patience * 1000 then
        return ctx.fail("quorate does not force a new cluster, because it cannot determine the state of the quorum (" .. doubt .. ")")
      end
      ctx.sleep(every)
    end
  end,
}

local reach, proof, apart = 6, 30, 3 -- in seconds; see the comment above observe_leadership
-- Longest time until a new leader is elected, in seconds. A follower starts an election 10 to 20 s after the last message of the leader (DefaultNodeConfig in
-- https://github.com/moby/swarmkit/blob/master/manager/state/raft/raft.go: 10 ticks of one second).
local election = 25

-- The members of Raft in an answer to GET /nodes: { [id] = record }
local function members_in(nodes)
  local r = {}
  for _, n in ipairs(nodes) do
    if n.ManagerStatus then r[n.ID] = n end
  end
  return r
end

-- The leaders that the managers report: { [node ID] = leader }. Fields of a leader:
-- - named_by: names of the managers that name this leader
-- - nodes: answer to GET /nodes, from the leader itself if it has answered
-- - members: the members of Raft in `nodes`, by node ID
-- - votes: number of these members that name this leader
-- - proved: whether `votes` is a majority
-- - reaches: whether `nodes` reports a majority of the members as reachable
local function leaders_in(views, engines)
  local r = {}
  for name, v in pairs(views) do
    if v.leader then
      local l = r[v.leader] or { named_by = list{}, members = members_in(v.nodes), nodes = v.nodes, votes = 0 }
      r[v.leader] = l
      l.named_by[#l.named_by + 1] = name
      if engines[name].node_id == v.leader then l.nodes, l.members = v.nodes, members_in(v.nodes) end
    end
  end
  for _, l in pairs(r) do
    local voted = {} -- an engine can have two names in the site, but only one vote
    for _, name in ipairs(l.named_by) do
      local id = engines[name].node_id
      if id and l.members[id] and not voted[id] then voted[id], l.votes = true, l.votes + 1 end
    end
    l.proved = l.votes >= quorum(count(l.members))
    l.reaches = count(l.members, function(m) return m.ManagerStatus.Reachability == "reachable" end) >= quorum(count(l.members))
  end
  return r
end

local function join(names) return table.concat(sorted(names), ", ") end

-- Returns the values of `held` and `why` if no manager answers. `held` is false if no engine of the site is in a swarm, otherwise nil (not known).
local function without_managers(engines)
  local locked, broken, silent, managers = list{}, list{}, list{}, {}
  for name, e in pairs(engines) do
    if not e.answers then
      silent[#silent + 1] = name .. " " .. lib.no_report(e)
    elseif e.local_state == "locked" then
      locked[#locked + 1] = name
    elseif e.local_state ~= "inactive" then
      if e.error or next(e.members) == nil then broken[#broken + 1] = lib.state_text(name, e) .. (e.error and " (" .. e.error .. ")" or "") end
      for id, addr in pairs(e.members) do managers[id] = addr end
    end
  end
  local r = list{}
  if #locked > 0 then r[1] = lib.unlock_advice(locked) end
  for _, text in ipairs(broken) do r[#r + 1] = text end
  if next(managers) ~= nil then r[#r + 1] = "no manager answers. The other engines look for managers at " .. join(values(managers)) end
  for name, e in pairs(engines) do
    local was_manager = any(managers, function(addr) return library "common/address".same_host(addr, e.site_address) end)
    if e.local_state == "inactive" and was_manager then r[#r + 1] = name .. " has a manager's address, but is in no swarm now" end
  end
  for _, text in ipairs(silent) do r[#r + 1] = text end
  if #r == 0 then return false, "no engine of the site is in a swarm" end
  return nil, lib.sentences(r)
end

-- Determines whether the swarm has a leader with a majority now. The function asks the managers until the answer is certain, for at most about two minutes.
--
-- A single answer does not prove that a leader has a majority now. After the loss of the quorum, engines can return an outdated answer to GET /nodes for about
-- 17 s (seen on Docker Engine 20.10.24). If only the leader is lost, the managers report that there is no leader until they have elected a new one. quorate
-- treats the quorum as held in these cases:
-- - A majority of the members answers GET /nodes and names the same leader. The leader itself answers this request, so it has a majority now.
-- - Fewer managers answer, but the leader's list shows for `reach` seconds that the leader reaches a majority. The leader reports a lost manager as unreachable
--   after 1 to 4 s (seen on Docker Engine 20.10.24 and 28.5.2).
-- - The list does not show a majority, but managers name a leader for `proof` seconds.
--
-- The quorum is lost if all managers that answer report the loss for `apart` seconds. If these managers are a majority, they may be about to elect a leader, so
-- they have to report the loss for `election` seconds. A manager that runs, but refuses quorate, may be part of a majority. Then
-- the quorum is not known.
internal.observe_leadership = func {
  summary = "observe_leadership(ctx, engines) → {views, leaders, held, why, watched, wiped}. " ..
    "`held` is nil if the state of the quorum cannot be determined. For probes",
  call = function(ctx, engines)
    local start, named_since, reached_since, lost_since, losses, unclear, said = ctx.now(), nil, nil, nil, 0, 0, nil
    local function since(t) return (ctx.now() - t) / 1000 end
    while true do
      local views = swarm.ask_managers(ctx, engines)
      local leaders = leaders_in(views, engines)
      loss_watch.add_round(ctx.now(), engines, views)
      local watched = sorted(map(views, function(_, name) return loss_watch.seconds(name) or 0 end))[1] or 0
      local r = { views = views, leaders = leaders, watched = watched > since(start) and math.floor(watched) or nil }
      if next(views) == nil then
        r.held, r.why = without_managers(engines)
        return r
      end
      local proved, doubted = count(leaders, "proved"), count(leaders, function(l) return not l.proved end)
      local open = find(views, function(v) return not v.leader and not v.lost end)
      r.why = (open or find(views, function(v) return not v.leader end) or {}).why
      -- One leader has a proved majority, but a manager names a different leader. Either this answer is outdated, or there is a second swarm. Engines return
      -- outdated answers for about 17 s (seen on Docker Engine 20.10.24), so wait for `election` seconds.
      if proved > 0 and (doubted == 0 or since(start) >= election) then
        r.held, r.why = true, nil
        return r
      end
      if proved == 0 and doubted > 0 then
        named_since, lost_since, losses = named_since or ctx.now(), nil, 0
        local _, only = next(leaders)
        reached_since = doubted == 1 and only.reaches and (reached_since or ctx.now()) or nil
        if since(named_since) >= proof or (reached_since and since(reached_since) >= reach) then
          r.held, r.why = true, "managers name a leader, but quorate reaches too few managers to prove its majority"
          return r
        end
      elseif proved == 0 and open then
        unclear = unclear + 1
        if unclear >= 3 then return r end
      elseif proved == 0 then
        named_since, reached_since, lost_since, losses = nil, nil, lost_since or ctx.now(), losses + 1
        local alive, members = lib.alive(engines)
        local was_watched = #alive < quorum(count(members)) and watched >= apart -- earlier probes count, too
        r.wiped = losses == 1 and wiped.find(ctx, engines, views) or nil
        local needed = #alive >= quorum(count(members)) and election or apart
        if r.wiped or was_watched or losses >= 2 and since(lost_since) >= needed then
          local refusing = map(leaderless.refusing_managers(engines, members),
                               function(name) return name .. " " .. lib.no_report(engines[name]) end)
          if #refusing > 0 then r.why = lib.sentences{ r.why, lib.sentences(refusing) } else r.held = false end
          return r
        end
      end
      if since(start) >= 3 * election then
        r.why = "the managers contradict each other (" .. (r.why or "their answers keep changing") .. ")"
        return r
      end
      local doubt = r.why or "too few managers answer to be sure"
      if doubt ~= said then ctx.log("quorate does not know yet whether the swarm has its quorum (" .. doubt .. ")") end
      said = doubt
      ctx.sleep(proved == 0 and doubted == 0 and apart or 1)
    end
  end,
}

return internal
