-- Helpers for the Lua files of the family swarm. `quorate doc swarm.lib` prints each helper with the comment above it.
--
-- `s` is state.swarm. Only the functions for effects change this state. Functions with `ctx` are for probes and runs. Durations are in seconds, and points in
-- time in milliseconds.

local with_engine, specs = library "docker/nodes".with_engine, library "swarm/specs"

local lib = {}

-- for hooks that use these older names
lib.host = library "common/address".host
lib.meaningful, lib.is_blank, lib.settings, lib.lost = specs.meaningful, specs.is_blank, specs.settings, specs.lost

-- ---- texts ----------------------------------------------------------------------------------------------------------

-- Whether the error text of an engine means that the swarm has no leader. The function ignores the error code, because engines write it differently: "code = 2"
-- in https://github.com/moby/moby/issues/34384, and "code = Unknown" (seen on Docker Engine 20.10.24).
function lib.no_leader(text)
  text = string.lower(tostring(text or ""))
  return string.find(text, "does not have a leader", 1, true) ~= nil or string.find(text, "no elected cluster leader", 1, true) ~= nil
end

-- Whether the error text of an engine means that a request timed out.
function lib.deadline(text)
  text = string.lower(tostring(text or ""))
  return string.find(text, "deadline exceeded", 1, true) ~= nil or string.find(text, "deadlineexceeded", 1, true) ~= nil
end

-- Whether the message of an answer contains `words`, in upper or lower case.
function lib.says(answer, words)
  return string.find(string.lower(tostring(answer.message or "")), string.lower(words), 1, true) ~= nil
end

-- Shortens the error text of an engine. The function removes the prefix of gRPC. If the swarm has no leader, it also removes the engine's advice, because
-- quorate gives its own advice.
function lib.own_words(text)
  text = string.gsub(text, "^rpc error: code = %S+ desc = ", "")
  return lib.no_leader(text) and string.match(text, "^[^.]+") or text
end

-- The reason why a request to an engine failed, such as "500: The swarm does not have a leader" or "timeout".
function lib.silence(answer)
  if answer.status and answer.status ~= 0 then return tostring(answer.status) .. ": " .. lib.own_words(tostring(answer.message or "no text")) end
  return tostring(answer.message or answer.failure or "unknown")
end

-- A failed answer in one line: "500: …" or "no answer (timeout)".
function lib.answer_text(answer)
  local text = lib.silence(answer)
  return answer.status and answer.status ~= 0 and text or "no answer (" .. text .. ")"
end

-- A request and its failed answer in one line: "GET /nodes answered 500: …" or "GET /nodes: no answer (timeout)".
function lib.request_text(call, answer)
  return call .. (answer.status and answer.status ~= 0 and " answered " or ": ") .. lib.answer_text(answer)
end

-- Describes an engine that has not reported its state. The text includes the reason. `e`: the engine in the state.
function lib.no_report(e)
  if e.elsewhere then return "does not have its data (" .. tostring(e.why) .. ")" end
  return (e.refuses and "runs, but does not report its state to quorate (" or "does not answer (") .. tostring(e.why) .. ")"
end

-- ---- reading a state -------------------------------------------------------------------------------------------------

function lib.state_text(name, e)
  return name .. (e.local_state == "error" and " has an error" or " is " .. tostring(e.local_state))
end

-- The reason why an engine is in the state "error". The reason is empty if the engine's swarm component has ended and restarted
-- by itself, because the state then lasts until the engine restarts (cancelReconnect in
-- https://github.com/moby/moby/blob/v20.10.24/daemon/cluster/noderunner.go; seen on Docker Engine 28.5.2 after a demotion).
function lib.error_text(e) return e.error and lib.own_words(e.error) or "the engine reports no reason" end

-- Only these words get a capital letter, because a text can also begin with the name of a node or a file.
local first_words = { the = "The", no = "No", two = "Two", service = "Service", services = "Services" }

-- Joins texts with full stops. The function does not capitalize the first text, so that callers can put the result after a colon.
function lib.sentences(texts)
  local r = texts[1] or ""
  for i = 2, #texts do
    local word, rest = string.match(texts[i], "^(%l+)( .*)$")
    r = r .. (string.sub(r, -1) == "." and " " or ". ") .. (word and first_words[word] and first_words[word] .. rest or texts[i])
  end
  return r
end

-- The label of a node or member. quorate prints this label, and --attest accepts it. It is the name in the site, or else
-- the first of these that no other machine has: the host name, the address (`alias`), the node ID.
function lib.label(record, id)
  return record.name or (not record.shared_host and record.host) or record.alias or id
end

-- An item for `for_each` with the settings that a node needs to join again: { name, node_id, labels, availability }, and the fields of `more`.
function lib.node_item(s, name, id, more)
  local n, item = s.nodes[id] or {}, more or {}
  item.name, item.node_id, item.labels, item.availability = name, id, copy(n.labels or {}), n.availability or "active"
  return item
end

local function find_names(s)
  local r = {}
  for name, e in pairs(s.engines) do
    if e.answers and e.node_id and not r[e.node_id] then r[e.node_id] = name end
  end
  return r
end

-- The names of the engines that answer: { [node ID] = name in the site }. Call this function once and not for each node, because a swarm can have many nodes.
function lib.engine_names(s) return once(s, find_names) end

-- The engine with this node ID: its record and its name in the site. nil if no engine that answers has this ID.
function lib.engine_of(s, id)
  local name = lib.engine_names(s)[id]
  if not name then return nil end
  return s.engines[name], name
end

-- The members of a swarm without a leader, as one of its engines lists them: { [node ID] = address }. The function uses the manager that lists the most
-- members. If no manager answers, it uses the worker that lists the most members.
function lib.believed(engines)
  local best, of_manager = {}, false
  for _, e in pairs(engines) do
    if e.answers and (e.control and not of_manager or e.control == of_manager and count(e.members) > count(best)) then best, of_manager = e.members, e.control end
  end
  return best
end

-- Finds the members of a swarm without a leader. Returns the names of the members that answer, and all members as { [node ID] = address }. An engine with two
-- names in the site counts once. The managers can have different lists of members. A manager that was offline can have an outdated list, and a manager that has
-- just started can have an incomplete list (https://github.com/moby/moby/issues/38124). So this function prefers a list on which a majority of the listed
-- members agree. Otherwise, it uses the list of lib.believed.
function lib.alive(engines)
  local managers, ids = filter(engines, function(e) return e.answers and e.control and e.node_id end), {}
  local function of(members)
    local names, counted = list{}, {}
    for name, e in pairs(managers) do
      if members[e.node_id] and not counted[e.node_id] then names[#names + 1], counted[e.node_id] = name, true end
    end
    return names, members
  end
  for name, e in pairs(managers) do ids[name] = table.concat(keys(e.members), " ") end
  for name, e in pairs(managers) do
    local agreeing = of(e.members)
    if count(agreeing, function(other) return ids[other] == ids[name] end) >= quorum(count(e.members)) and #agreeing > 1 then return of(e.members) end
  end
  return of(lib.believed(engines))
end

-- The advice for locked managers. `names` is a list. `docker swarm unlock` does not return until a majority of the managers is unlocked (seen for 7 minutes on
-- Docker Engine 20.10.24).
function lib.unlock_advice(names)
  return table.concat(names, ", ") .. (#names == 1 and " is locked. Run `docker swarm unlock` there" or " are locked. Run `docker swarm unlock` on each") ..
    " with the unlock key. The command waits until a majority of the managers is unlocked"
end

-- Whether the old state of a member has certainly been deleted. The result is true if the engine of the member's machine has another node ID, or an empty swarm
-- folder.
function lib.is_replaced(s, id, record)
  local e = record.name and s.engines[record.name]
  return e ~= nil and e.answers and e.node_id ~= id and (e.node_id ~= nil or e.swarm_dir == "empty")
end

-- Finds a node that may still run tasks, although it is not ready and does not answer. `attested`: a set of labels.
-- → its record and its ID, or nil
function lib.hidden_node(s, nodes, attested)
  local names = lib.engine_names(s)
  for id, n in pairs(nodes) do
    if n.state ~= "ready" and not n.ghost and not names[id] and not attested[lib.label(n, id)] then return n, id end
  end
  return nil
end

-- Describes a machine that may still have its old state. The text gives the machine's address, and reports whether its engine answered.
function lib.last_seen(s, record)
  local e = record.name and s.engines[record.name]
  local where = record.addr and record.addr ~= "" and "at " .. record.addr or "at an unknown address"
  if not e then return where .. ". The site has no engine for it, so quorate never tried to reach it" end
  if e.refuses or e.elsewhere and not e.answers then return where .. ". Its engine " .. lib.no_report(e) end
  if not e.answers then return where .. ". It does not answer (" .. tostring(e.why) .. ")" end
  return where .. ". Its engine answers (" .. tostring(e.error or e.local_state) .. "), and its old state may be on its disk"
end

-- The reason for an attestation (see `attests` in quorate doc action): `words`, and then the text of lib.last_seen.
function lib.attest_reason(s, record, words)
  local e = record.name and s.engines[record.name]
  local former = not record.name and (record.former or record.shared_host and record.host)
  if former then words = "the former " .. former .. ", " .. words end
  return { why = words .. " " .. lib.last_seen(s, record), address = lib.host(record.addr), has_error = e and not e.answers }
end

-- The members that may return with their old state: { [label] = reason }, without the member `keep` (an ID).
function lib.absent(s, keep)
  local r = {}
  for id, m in pairs(s.managers) do
    local e = m.name and s.engines[m.name] or {}
    local is_locked = e.local_state == "locked" and e.stored_id == id -- it cannot start its old swarm by itself
    local is_replaced = lib.is_replaced(s, id, m) or library "swarm/identity".has_locked_successor(s, id, m)
    if id ~= keep and not (m.answers or is_locked or is_replaced) then
      r[lib.label(m, id)] = lib.attest_reason(s, m, "a manager")
    end
  end
  return r
end

-- The path of the swarm folder in an archive, such as "swarm", "./swarm" or "var/lib/docker/swarm". Returns "." if docker-state.json is at the top of the
-- archive. Returns nil if docker-state.json is in none of these places.
function lib.archive_root(names)
  for _, name in ipairs(names) do
    if name == "docker-state.json" or name == "./docker-state.json" then return "." end
    local path = string.match(name, "^(swarm)/docker%-state%.json$") or string.match(name, "^([^/].*/swarm)/docker%-state%.json$")
    if path then return path end
  end
  return nil
end

-- ---- effects ---------------------------------------------------------------------------------------------------------

-- Whether a member counts for the quorum. A member that the leader cannot reach does not count, even if its engine answers quorate (seen on Docker Engine
-- 20.10.24).
function lib.is_available(m)
  return m.reachability == "reachable" or (m.answers == true and m.reachability ~= "unreachable")
end

-- Computes `quorum` from `managers`. If the swarm has no quorum, the function also clears `leader`.
function lib.recount(s, why)
  local voters, answering = 0, 0
  for _, m in pairs(s.managers) do
    if m.in_raft then
      voters = voters + 1
      if lib.is_available(m) then answering = answering + 1 end
    end
  end
  local needed = quorum(voters)
  s.quorum = { held = voters > 0 and answering >= needed, voters = voters, needed = needed, answering = answering,
               why = why or "predicted" }
  if not s.quorum.held then s.leader = nil end
end

-- Whether an engine gets the new list of members after a change. A manager that is not a member of this swarm does not get this list.
local function learns(s, e)
  return e.members and not (e.control and e.node_id and not s.managers[e.node_id])
end

-- Removes a member from `managers`, and from the member lists of the other managers and engines.
function lib.drop_member(s, id)
  for _, e in pairs(s.engines) do
    if e.node_id == id or learns(s, e) then e.members[id] = nil end
  end
  s.managers[id] = nil
  for _, m in pairs(s.managers) do
    m.members = filter(m.members or list{}, function(x) return x ~= id end)
  end
end

-- Adds a member to `managers`, and to the member lists of the managers and engines that answer.
function lib.set_member(s, id, m)
  local ids = keys(s.managers)
  if not contains(ids, id) then ids[#ids + 1] = id end
  ids = sorted(ids)
  m.in_raft, m.answers, m.reachability, m.leader = true, true, "reachable", s.leader
  s.managers[id] = m
  for _, e in pairs(s.engines) do
    if e.answers and e.local_state ~= "inactive" and learns(s, e) then e.members[id] = m.addr end
  end
  for _, other in pairs(s.managers) do
    if other.answers then other.members = copy(ids) end
  end
end

-- After a change, computes the quorum, the leader, and the fields that depend on them. If the leader is not available any more, the first available member that
-- answers becomes the leader.
function lib.settle(s, why)
  lib.recount(s, why)
  local held, first, names = s.quorum.held, nil, list{}
  for id, m in pairs(s.managers) do
    if m.in_raft and m.answers and lib.is_available(m) then first = first or id end
  end
  local now = s.leader and s.managers[s.leader]
  local old = s.leader
  if not held or not first then
    s.leader = nil
  elseif not (now and now.in_raft and lib.is_available(now)) then
    s.leader = first
  end
  for id, m in pairs(s.managers) do
    local e, available = m.name and s.engines[m.name], lib.is_available(m)
    m.leader = m.answers and available and s.leader or nil
    -- An unavailable manager that answers stays unreachable. A majority that quorate cannot ask has a leader, too.
    if available or not m.answers then m.reachability = held and (available and "reachable" or "unreachable") or "unknown" end
    if available and e and e.answers and e.node_id == id then
      e.leader = s.leader
      if s.leader then
        names[#names + 1], e.error = m.name, nil
      end
    end
  end
  local leaders = {}
  if s.split then
    for id, l in pairs(s.leaders) do
      if id ~= old and not s.managers[id] then leaders[id] = l end
    end
  end
  if s.leader then
    local l = s.managers[s.leader]
    leaders[s.leader] = { name = l.name, named_by = sorted(names) }
  end
  s.leaders = leaders
end

-- Whether the swarm can be changed: it has a quorum and only one leader.
function lib.decides(s) return s.quorum.held and not s.split end

-- The reason why an effect refuses an action. `missing` is an optional reason that has priority, such as "the service does not exist".
function lib.refusal(s, missing) return missing or s.split and "there are two swarms with one ID" or "the swarm has no quorum" end

-- A new record of a node, without labels and availability, because quorate can only read these fields from a swarm with a leader.
function lib.new_record(name, e, role, in_raft, state)
  return { name = name, host = e.host, shared_host = e.shared_host, alias = e.alias, role = role, in_raft = in_raft,
           state = state, addr = e.address }
end

-- Adds a removed member to `gone`, because it may return with its old state. The function skips a member that answers or has an attestation. `members`: the IDs
-- in the removed member's list of members.
function lib.leave_behind(state, id, m, members)
  local s, attested = state.swarm, state.attested
  local e = m.name and s.engines[m.name]
  if m.answers or (e and e.answers) or (attested and attested[lib.label(m, id)]) then return end
  s.gone = s.gone or {}
  s.gone[id] = { name = m.name, host = m.host, shared_host = m.shared_host, alias = m.alias, addr = m.addr, members = members }
end

-- Changes the state as if the engine `name` had stopped answering. The tasks of the engine do not run any more. If the engine is a manager, it keeps its old
-- state on its disk.
function lib.vanish(state, name)
  local s = state.swarm
  local e = s.engines[name]
  local id = e.node_id
  local m, n = id and s.managers[id], id and s.nodes[id]
  s.engines[name] = { answers = false, control = false, why = "predicted: it does not answer", address = e.site_address or e.address,
                      site_address = e.site_address, members = {} }
  if m then
    m.answers, m.reachability, m.members = false, "unreachable", list{}
  elseif id and e.control and e.members[id] then
    lib.leave_behind(state, id, { name = name, host = e.host, addr = e.members[id] }, keys(e.members))
  end
  if n then n.state = "down" end
  for _, service in pairs(seen(s, "services") and s.services or {}) do
    local ran = id and service.spread[id]
    if ran then
      service.spread[id], service.running = nil, service.running - ran
      if service.mode == "global" then service.desired = service.desired - ran end
    end
  end
  lib.settle(s)
end

-- The node ID for a node that joins in a prediction. The same machine always gets the same ID.
function lib.future_id(name) return "new-" .. tostring(name) end

-- ---- the cluster, through ctx -----------------------------------------------------------------------------------------

-- Ends the task with an error that names the node, the request and the reason. The outcome is unknown if the request may have changed something.
function lib.fail(ctx, node, call, answer, advice)
  local text = node .. ": " .. lib.request_text(call, answer)
  if advice then text = text .. "\n" .. advice end
  local changing = string.sub(call, 1, 4) ~= "GET "
  local unanswered = not (answer.status and answer.status ~= 0) or lib.deadline(answer.message)
  return ctx.fail(text, { unknown = changing and unanswered and answer.sent ~= false })
end

-- Calls `look` every `every` seconds until it returns a true value, and returns that value; nil after `seconds`.
function lib.poll(ctx, seconds, every, look)
  local deadline = ctx.now() + seconds * 1000
  while true do
    local r = look()
    if r then return r end
    if ctx.now() >= deadline then return nil end
    ctx.sleep(every)
  end
end

-- GET /info of a node: the answer, and its field Swarm.
function lib.info(ctx, node, timeout)
  local answer = ctx.docker(node):get("/info", { timeout = timeout or 25 })
  local swarm = answer.ok and type(answer.body) == "table" and answer.body.Swarm or {}
  return answer, swarm
end

-- The ID of the leader in the answer of GET /nodes, or nil.
function lib.leader_in(nodes)
  for _, n in ipairs(nodes) do
    if n.ManagerStatus and n.ManagerStatus.Leader then return n.ID end
  end
  return nil
end

-- Finds a manager that can change the swarm, if possible the leader. Returns the manager's name in the site, its engine, the answer of GET /nodes, the leader's
-- node ID, and the manager's node ID. The task fails if managers still name different leaders after 25 s. `besides`: a node that must not be used. `soft`: if
-- no manager can change the swarm, the function returns nil and the reason, and the task does not fail. `since`: the time of the first attempt; only the
-- function itself sets it.
function lib.spokesman(ctx, besides, soft, since)
  since = since or ctx.now()
  local asks = {}
  for name in pairs(with_engine(ctx.nodes)) do
    asks[name] = function()
      local d = ctx.docker(name)
      if name == besides or not d:get("/_ping", { timeout = 6 }).ok then return {} end
      local answer, swarm = lib.info(ctx, name, 15)
      if not answer.ok or not swarm.ControlAvailable or (swarm.Error or "") ~= "" then
        return { why = name .. ": " .. (answer.ok and ((swarm.Error or "") ~= "" and swarm.Error or "it cannot manage the swarm") or lib.answer_text(answer)) }
      end
      local nodes = d:get("/nodes", { timeout = 15 })
      if not nodes.ok then return { why = name .. ": " .. lib.request_text("GET /nodes", nodes) } end
      return { nodes = nodes.body, leader = lib.leader_in(nodes.body), id = swarm.NodeID, cluster = swarm.Cluster and swarm.Cluster.ID or "" }
    end
  end
  local views = ctx.all(asks)
  local best, leader, leader_name, cluster, why
  for name, v in pairs(views) do
    if v.leader then
      if leader and leader ~= v.leader then
        -- After the loss of the quorum, a manager still names the old leader for about 17 s (seen on Docker Engine 20.10.24).
        if ctx.now() - since < 25 * 1000 then
          ctx.sleep(3)
          return lib.spokesman(ctx, besides, soft, since)
        end
        local other = v.cluster ~= "" and cluster ~= "" and v.cluster ~= cluster
        return ctx.fail((other and "the site has engines of two swarms. " or "there are two swarms with one ID. ") .. leader_name .. " names " .. leader .. " as the leader, but " ..
          name .. " names " .. v.leader .. (other and ". quorate changes neither swarm. Remove the engines of one swarm from the site." or
          ". quorate changes neither swarm. To choose the swarm to keep: " .. suggest("diagnose")))
      end
      leader, leader_name, cluster = v.leader, leader_name or name, v.cluster
      if not best or v.id == v.leader then best = name end
    end
    why = why or v.why
  end
  if not best and soft then return nil, why end
  if not best then return ctx.fail("quorate found no manager that can read and change the swarm" .. (why and " (" .. why .. ")" or "")) end
  return best, ctx.docker(best), views[best].nodes, leader, views[best].id
end

-- Changes the Spec of a node. `change(spec, node)` changes the Spec, or returns false if no change is needed. The function retries if another client has
-- changed the node in the meantime ("update out of sequence"), or if the swarm has no leader at the moment. The task fails after 8 attempts. → the record of
-- the node before the change
function lib.update_node(ctx, via, engine, id, change)
  local path = "/nodes/" .. id
  for attempt = 1, 8 do
    local got = engine:get(path, { timeout = 20, newest_api = true })
    if got.ok then
      local spec = got.body.Spec
      if change(spec, got.body) == false then return got.body end
      local call = "POST " .. path .. "/update"
      local put = engine:post(path .. "/update?version=" .. tostring(got.body.Version.Index), spec, { timeout = 25, newest_api = true })
      if put.ok then
        local now = lib.record(engine, id)
        local lost = now and specs.lost(spec, now.Spec) or list{}
        if #lost > 0 then return ctx.fail(via .. ": node " .. id .. " was updated, but the swarm did not keep these settings: " .. table.concat(lost, ", ")) end
        return got.body
      end
      if not (lib.says(put, "out of sequence") or lib.no_leader(put.message)) or attempt == 8 then return lib.fail(ctx, via, call, put) end
    elseif not (lib.no_leader(got.message) or lib.deadline(got.message)) or attempt == 8 then
      return lib.fail(ctx, via, "GET " .. path, got)
    end
    ctx.sleep(1)
  end
end

-- The record of a node (GET /nodes/ID) or nil, and the answer.
function lib.record(engine, id)
  local got = engine:get("/nodes/" .. id, { timeout = 20 })
  return got.ok and got.body or nil, got
end

-- Makes a manager a worker, and waits until it has left Raft. The engine refuses the demotion if the swarm would lose its quorum (UpdateNode in
-- https://github.com/moby/swarmkit/blob/master/manager/controlapi/node.go).
function lib.demote(ctx, via, engine, id)
  lib.update_node(ctx, via, engine, id, function(spec)
    if spec.Role == "worker" then return false end
    spec.Role = "worker"
  end)
  local gone = lib.poll(ctx, 40, 0.5, function()
    local record, got = lib.record(engine, id)
    return (record and not record.ManagerStatus) or got.status == 404
  end)
  if not gone then return ctx.fail(via .. ": node " .. id .. " was demoted, but quorate could not confirm within 40 s that it has left Raft", { unknown = true }) end
end

-- Whether `root` is a path on Linux. On Windows, the root folder of an engine is C:\ProgramData\docker by default (https://docs.docker.com/engine/daemon/).
function lib.is_path(root) return type(root) == "string" and string.sub(root, 1, 1) == "/" end

-- Whether the key file of a node is encrypted. Autolock encrypts this key on managers (https://docs.docker.com/engine/swarm/swarm_manager_locking/). → true,
-- false, or nil and the reason. The third result is true while the engine uses a key that quorate has decrypted.
function lib.key_locked(ctx, node, root)
  if not lib.is_path(root) then return nil, "the engine reports no root folder that quorate can read" end
  local node_key = library "swarm/node_key"
  local text, why = ctx.read(node, root .. node_key.path, 65536)
  if not text then return nil, why end
  if node_key.is_decrypted(text) then return true, nil, true end
  local is_encrypted = node_key.is_encrypted(text)
  return is_encrypted, is_encrypted == nil and "swarm-node.key is not a PEM key" or nil
end

return lib
