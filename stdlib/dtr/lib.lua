-- Helpers for the Lua files of the family dtr. probes/cluster.lua declares the schema of `state.dtr`.
--
-- quorate assumes that DTR behaves as follows. Each replica has its own list of members (`members`), which can be wrong. Running replicas with usable volumes
-- form a group if no network cut separates them and they count each other as members.
-- - DTR has its quorum only if the healthy replicas of a group are a majority of its members.
-- - A group could accept writes if its running replicas, healthy or not, are a majority. During a change of the members, the majority of the old members can be
--   enough until every member knows the new list (`needed`). The rule against split brains forbids two groups that could accept writes.
--
-- Plans call these functions for each explored state, so the functions must be fast. A group is stored as a bit mask. The functions build texts only if there
-- is a problem. They cache their results for states that do not change any more.

local pairs, ipairs, next, quorum, list, copy, once, seen = pairs, ipairs, next, quorum, list, copy, once, seen

local docker, products = library "docker", library "products"

local lib = {}

-- If an interrupted attempt of a step has started DTR's tool, waits until the tool has ended. Actions use this function as `follow`.
function lib.follow(ctx) docker.follow(ctx) end

local most = 60 -- maximum number of running replicas, because an integer has 64 bits. Further replicas are ignored

-- ---- read -------------------------------------------------------------------------------------------------------------

local function has(t, x)
  for i = 1, #t do
    if t[i] == x then return true end
  end
  return false
end

-- Sorts a short list of texts in place, and returns it.
local function in_order(t)
  for i = 2, #t do
    local x, k = t[i], i
    while k > 1 and x < t[k - 1] do
      t[k] = t[k - 1]
      k = k - 1
    end
    t[k] = x
  end
  return t
end

-- The number of bits that are set, for each number from 0 to 255.
local bits_of = { [0] = 0 }
for i = 1, 255 do bits_of[i] = bits_of[i >> 1] + (i & 1) end

local function bits(mask)
  local n = 0
  while mask > 255 do
    n = n + bits_of[mask & 255]
    mask = mask >> 8
  end
  return n + bits_of[mask]
end

-- How many replicas the replica `r` needs for a majority. During a change of the members, a majority of the old members can still be enough.
function lib.needed(r) return r.needed or quorum(#r.members) end

-- Finds the groups of the running replicas. The replicas are numbered in the order of their IDs. A set of replicas is an integer, in which bit i - 1 stands for
-- replica i. Fields of the result:
-- - n: number of running replicas
-- - ids[i]: ID of replica i
-- - mates[i]: set of the replicas in the group of replica i; 0 if replica i does not count itself as a member
-- - alive[i]: number of replicas in the group of replica i
-- - fit[i]: number of healthy replicas in the group of replica i
-- - sees[i]: set of the replicas on the same side of a network cut as replica i
-- If `sick` is given, the function first sets the health of all replicas, as if the group of each running replica had a quorum. `sick`: the IDs of replicas
-- that are unhealthy for a reason other than a lost quorum. `cured`: an ID in `sick` whose replica is healthy now.
local function view(d, sick, cured)
  local ids, at, n, well, all = {}, {}, 0, 0, 0
  local replicas, sides = d.replicas, d.cut and {}
  local believes, counted = {}, {} -- believes[i]: replicas in the member list of replica i. counted[i]: replicas whose lists contain replica i
  for id, r in pairs(replicas) do
    local up = r.answers and not r.stopped and r.volumes ~= "absent" and r.volumes ~= "corrupt" -- runs with usable volumes, healthy or not
    if sick then r.health = up and (sick[id] and id ~= cured and "unhealthy" or "healthy") or r.answers and "unhealthy" or "unknown" end
    if up and n < most then
      local b = 1 << n
      n = n + 1
      ids[n], at[id], counted[n] = id, n, 0
      all = all | b
      if r.health == "healthy" then well = well | b end
      if sides then
        local side = r.side or "?"
        sides[side] = (sides[side] or 0) | b
      end
    end
  end
  for i = 1, n do
    local members, b, own = replicas[ids[i]].members, 0, 1 << (i - 1)
    for k = 1, #members do
      local j = at[members[k]]
      if j then
        b = b | 1 << (j - 1)
        counted[j] = counted[j] | own
      end
    end
    believes[i] = b
  end
  local sees, mates, alive, fit = {}, {}, {}, {}
  for i = 1, n do
    local s = sides and sides[replicas[ids[i]].side or "?"] or all
    local m = believes[i] & counted[i] & s
    if m & (1 << (i - 1)) == 0 then m = 0 end
    sees[i], mates[i], alive[i], fit[i] = s, m, bits(m), bits(m & well)
  end
  return { n = n, ids = ids, mates = mates, alive = alive, fit = fit, sees = sees }
end

-- Returns the groups of the running replicas, as described above `view`. The result is cached for this state, so callers must not change it.
function lib.view(d) return once(d, view) end

-- Among the groups with a quorum, finds the group with the most healthy replicas. → the ID and the index of this group's first replica; nil if no group has a
-- quorum
function lib.holder(d, v)
  local best
  for i = 1, v.n do
    if v.fit[i] >= quorum(#d.replicas[v.ids[i]].members) and (not best or v.fit[i] > v.fit[best]) then best = i end
  end
  return best and v.ids[best], best
end

-- Finds two groups that could both accept writes, because they have no common member and each has a majority. → the index of one replica of each group;
-- otherwise nil
function lib.rivals(d, v)
  for i = 1, v.n do
    if v.alive[i] > 0 and v.alive[i] >= lib.needed(d.replicas[v.ids[i]]) then
      for j = i + 1, v.n do
        if v.mates[i] & v.mates[j] == 0 and v.alive[j] > 0 and v.alive[j] >= lib.needed(d.replicas[v.ids[j]]) then return i, j end
      end
    end
  end
  return nil
end

-- The names of the replicas in a bit mask, as a text.
function lib.names(d, v, mask)
  local r = list{}
  for i = 1, v.n do
    if mask & (1 << (i - 1)) ~= 0 then r[#r + 1] = lib.display_name(d, v.ids[i]) end
  end
  return table.concat(r, ", ")
end

-- The name of a replica in messages. Usually, the result is the name of the replica's node. If the node is not known or has several replicas, the result is the
-- short ID of the replica.
function lib.display_name(d, id)
  local node = d.replicas[id] and d.replicas[id].node
  local others = node and any(d.replicas, function(r, other) return other ~= id and r.node == node end)
  return node and not others and node or lib.short(d, id)
end

-- The shortest unique prefix of an ID, with at least three digits. Predicted IDs are not shortened.
function lib.short(d, id)
  if not string.find(id, "^%x+$") then return id end
  local n = 3
  for other in pairs(d.replicas) do
    if other ~= id then
      while n < #id and string.sub(other, 1, n) == string.sub(id, 1, n) do n = n + 1 end
    end
  end
  return string.sub(id, 1, n)
end

-- " on node4" for messages; "" if the node is not known.
function lib.where(node) return node and " on " .. node or "" end

-- Whether quorate has confirmed that DTR is installed. Without enough evidence, the field `installed` is unobserved.
function lib.installed(d) return seen(d, "installed") == true end

-- Returns a reason if DTR is not installed, or if quorate could not confirm the installation. → nil if DTR is installed
function lib.missing(d)
  local installed, why = seen(d, "installed")
  if installed == nil and why ~= nil then return "it is not known whether DTR is installed: " .. why end
  return installed == false and "no replica of DTR was seen (" .. tostring(d.quorum.why) .. ")" or nil
end

-- The name of a replica for --attest: its node, or its ID if the node is unknown.
function lib.label(r, id) return r.node or id end

-- The current and former replicas that do not answer and could return: { [node] = why }. `keep`: an ID to omit from the result. A replica without volumes
-- cannot return.
function lib.absent(d, keep)
  local r = {}
  for _, part in ipairs{ d.replicas, d.gone or {} } do
    for id, x in pairs(part) do
      if id ~= keep and not x.answers and x.volumes ~= "absent" then
        r[lib.label(x, id)] = "replica " .. id .. " does not answer, and could return with its old state"
      end
    end
  end
  return r
end

-- The replica through which the members can be changed. The function accepts the replica `id` if this replica is healthy and its group has a quorum. If `id` is
-- not known yet, the function chooses a replica. → the ID and the index of the replica; nil if the cluster refuses the change
function lib.through(d, v, id)
  if type(id) ~= "string" then return lib.holder(d, v) end
  for i = 1, v.n do
    if v.ids[i] == id then
      if v.fit[i] >= quorum(#d.replicas[id].members) and d.replicas[id].health == "healthy" then return id, i end
      return nil
    end
  end
  return nil
end

-- Whether DTR's tool runs on any node. Until the tool has ended, its outcome is not known.
function lib.busy(d) return d.busy ~= nil and next(d.busy) ~= nil end

-- Whether the engine of a node does not answer.
function lib.silent(d, node)
  return node ~= nil and d.nodes ~= nil and not d.nodes[node]
end

-- The node of a replica or of its remaining volumes. Actions call this function in `before`, because after the action the state does not always contain the
-- replica.
function lib.place(state, with)
  local d = state.dtr
  local r = d.replicas[with.replica]
  return { node = r and r.node or d.leftovers and d.leftovers[with.replica] or nil }
end

-- The first replica on a node. → its ID and the replica; nil if the node has no replica
function lib.on(d, node)
  for id, r in pairs(d.replicas) do
    if r.node == node then return id, r end
  end
  return nil
end

-- The ID that a prediction uses for a new replica. The ID depends only on the machine.
function lib.future_id(node) return "new-" .. tostring(node) end

-- ---- effects ----------------------------------------------------------------------------------------------------------

-- The state of DTR before an effect. Tests can leave out `before`, because effects call this function before they change `state`.
function lib.was(state, before) return before and before.dtr or state.dtr end

local function remember(d)
  local v, sick = lib.view(d), {}
  for i = 1, v.n do
    local id = v.ids[i]
    local r = d.replicas[id]
    if r.health ~= "healthy" and #r.members > 0 and v.alive[i] >= quorum(#r.members) then sick[id] = true end
  end
  return { n = v.n, ids = v.ids, mates = v.mates, alive = v.alive, fit = v.fit, sees = v.sees, sick = sick }
end

-- The result of lib.view for the state before a change. Its additional field `sick` has the IDs of the replicas that are unhealthy for a reason other than a
-- lost quorum. Callers must not change the result.
function lib.before(d) return once(d, remember) end

-- Calculates the quorum from the replicas and their health. `v`: the groups of the replicas (lib.view). `why`: the evidence, as a text.
function lib.tally(d, v, why)
  local replicas, voters, fit, most_alive = d.replicas, 0, 0, 0
  local id, i = lib.holder(d, v)
  if id then
    voters, fit = #replicas[id].members, v.fit[i]
  else
    for k = 1, v.n do
      if v.alive[k] > most_alive then
        most_alive, voters = v.alive[k], #replicas[v.ids[k]].members
      end
    end
    if most_alive == 0 then
      for _, r in pairs(replicas) do
        if #r.members > voters then voters = #r.members end
      end
    end
  end
  d.quorum = { held = id ~= nil, voters = voters, needed = quorum(voters), healthy = fit, why = why }
  local installed, doubt = seen(d, "installed")
  if next(replicas) ~= nil or d.leftovers ~= nil and next(d.leftovers) ~= nil then
    if installed ~= nil or doubt ~= nil then d.installed, d.doubt = true, nil end
  elseif installed then
    d.installed = false
  end
end

-- Calculates health and quorum after a change. `was`: the result of lib.before. `cured`: the ID of a replica that the change has made healthy.
function lib.recount(d, was, cured)
  local replicas, v = d.replicas, view(d, was and was.sick or {}, cured)
  for k = 1, v.n do
    local r = replicas[v.ids[k]]
    if #r.members == 0 or v.fit[k] < quorum(#r.members) then r.health = "unhealthy" end
  end
  lib.tally(d, v, "predicted")
  return v
end

-- Gives the replicas `learners` (a list of IDs) the new list `members`. Until all members know the new list, these replicas can still use the old majority.
function lib.learn(d, learners, members)
  local replicas, needed, n, learnt = d.replicas, quorum(#members), 0, {}
  for i = 1, #learners do
    local r = replicas[learners[i]]
    if #r.members > 0 then
      local old = lib.needed(r)
      if old < needed then needed = old end
    end
    learnt[learners[i]] = true
  end
  for i = 1, #members do
    if learnt[members[i]] then n = n + 1 end
  end
  if n == #members then needed = nil end
  for i = 1, #learners do
    local r = replicas[learners[i]]
    r.members, r.needed = copy(members), needed
  end
end

-- The IDs of the replicas that are both in a bit mask and in the list `members`.
function lib.among(v, mask, members)
  local r = list{}
  for j = 1, v.n do
    if mask & (1 << (j - 1)) ~= 0 and has(members, v.ids[j]) then r[#r + 1] = v.ids[j] end
  end
  return r
end

-- Updates the lists of members when a network cut ends. `first`: a replica of the group with the quorum, or nil. All members that are connected to `first` copy
-- its list. In each other group, the replicas merge their lists.
function lib.meet(d, first)
  local v = view(d)
  local seen_already = {}
  local function settle(mask, members)
    local learners = lib.among(v, mask, members)
    for j = 1, #learners do seen_already[learners[j]] = true end
    lib.learn(d, learners, members)
  end
  for i = 1, v.n do
    if v.ids[i] == first then settle(v.sees[i], copy(d.replicas[first].members)) end
  end
  for i = 1, v.n do
    if not seen_already[v.ids[i]] and v.mates[i] ~= 0 then
      local members, there = list{}, {}
      for j = 1, v.n do
        if v.mates[i] & (1 << (j - 1)) ~= 0 and not seen_already[v.ids[j]] then
          for _, m in ipairs(d.replicas[v.ids[j]].members) do
            if not there[m] then
              there[m] = true
              members[#members + 1] = m
            end
          end
        end
      end
      settle(v.mates[i], in_order(members))
    end
  end
end

-- Removes a replica that does not answer from `replicas`, and adds it to `gone`, because the replica could return with its old state. The function does not add
-- a replica that has no volumes or has an attestation, because this replica cannot return.
function lib.leave_behind(state, id)
  local d = state.dtr
  local r = d.replicas[id]
  d.replicas[id] = nil
  if r.volumes == "absent" or (state.attested and state.attested[lib.label(r, id)]) then return end
  d.gone = d.gone or {}
  d.gone[id] = r
end

-- Updates the state after the replica `id` was destroyed. A replica without containers and volumes stays in the state as long as a healthy replica counts it as
-- a member.
function lib.haunt(d, id)
  local function counted(x)
    for _, r in pairs(d.replicas) do
      if r.health == "healthy" and has(r.members, x) then return true end
    end
    return false
  end
  for _, other in ipairs(keys(d.replicas)) do
    local r = d.replicas[other]
    if not r.answers and r.volumes == "absent" and not counted(other) then d.replicas[other] = nil end
  end
  if counted(id) then d.replicas[id] = { answers = false, health = "unknown", members = list{}, volumes = "absent" } end
end

-- Removes the replicas `victims` (a list of IDs) from the member list of the group of the replica `via`. `i`: the index of `via`. With `clear`, the removed
-- replicas that answer also lose their containers and volumes. For a replica that does not answer, see lib.leave_behind.
function lib.drop(state, v, via, i, victims, clear)
  local d = state.dtr
  local members, replicas = list{}, d.replicas
  for _, m in ipairs(replicas[via].members) do
    if not has(victims, m) then members[#members + 1] = m end
  end
  local learners = lib.among(v, v.mates[i], members)
  for k = 1, #victims do
    local id = victims[k]
    local r = replicas[id]
    if r and not r.answers then
      lib.leave_behind(state, id)
    elseif r and clear then
      replicas[id] = nil
    end
  end
  lib.learn(d, learners, members)
end

-- Adds the new replica `id` to the group of the replica with index i. `node`: the node of the new replica. `side`: the side of a network cut on which the new
-- replica runs, or nil.
function lib.add(d, v, id, node, i, side)
  local met = d.replicas[v.ids[i]]
  local members = list{}
  for _, m in ipairs(met.members) do members[#members + 1] = m end
  if not has(members, id) then members[#members + 1] = id end
  in_order(members)
  local learners = lib.among(v, v.mates[i], members)
  if not has(learners, id) then learners[#learners + 1] = id end
  d.replicas[id] = { node = node, answers = true, health = "healthy", members = list{}, volumes = "present", version = met.version, side = side }
  if d.nodes and d.nodes[node] and side then d.nodes[node].side = side end
  lib.learn(d, learners, members)
end

-- ---- reaching the cluster ---------------------------------------------------------------------------------------------

-- Adds options to the arguments of DTR's tool, in the order of their names. Options with the value false are left out.
lib.options = products.add_options

-- Adds the settings of a new replica to the arguments of the tool. Settings in the inputs `options` and `args` have priority.
function lib.add_settings(argv, with, settings)
  for _, word in ipairs(products.site_arguments(with) or {}) do settings[string.match(word, "^%-%-([^=]+)") or ""] = nil end
  return lib.options(argv, settings)
end

-- The images that an action needs: { [node] = image }. Actions use this function as `images`. The node that runs DTR's tool needs the image. The node that gets
-- a replica needs it, too.
function lib.images(state, with)
  local d = state.dtr
  local via = with.existing_replica or with.replica
  local r = d and type(via) == "string" and d.replicas[via]
  local image = with.image or r and r.image or d and products.image(products.dtr, d.version)
  if not image then return {} end
  local images = {}
  for _, node in ipairs{ with.on or r and r.node or with.node or false, with.node or false } do
    if node then images[node] = image end
  end
  return images
end

-- The host name that the engine of a node reports. The option --ucp-node needs this name
-- (https://docs.mirantis.com/containers/v2.1/dockeree-products/dtr/dtr-cli-reference/dtr-cli-restore.html).
function lib.host_name(ctx, node)
  local answer = ctx.docker(node):get("/info", { timeout = 25 })
  local name = answer.ok and type(answer.body) == "table" and answer.body.Name
  if name and name ~= "" then return name end
  return ctx.fail(node .. ": its engine does not report its host name (" .. tostring(answer.message or "no Name in GET /info") .. ")")
end

return lib
