-- Make an engine leave its swarm: POST /swarm/leave?force=true. If the node is a member of Raft, quorate demotes it first.
-- The swarm keeps the record of the node (seen on Docker Engine 20.10.24). swarm.remove_node deletes this record.

local identity, merge = library "swarm/identity", library "merge"
local folder_copy, join_needs = library "swarm/folder_copy", library "swarm/join_needs"
local last_probe, places, task_data = library "swarm/last_probe", library "swarm/places", library "swarm/task_data"
local placement, saved_tasks, text = library "swarm/placement", library "swarm/saved_tasks", library "common/text"
local waiting_data = library "swarm/waiting_data"

-- Whether the engine can leave in this state. The engine must answer, and must not be locked, unless the step allows this. If the engine is in a swarm, it must have the expected node ID.
-- If the engine is a manager, at least one other manager must report a leader, and all reported leaders must be the same. With `replaced_by`, a manager must
-- instead be the only member. With `survivor`, the swarm must have no quorum, and that other manager must answer.
local function possible(s, e, with)
  if not e or not e.answers or e.local_state == "locked" and not with.locked then return false end
  if e.local_state == "inactive" then return true end
  if type(with.node_id) == "string" and (identity.node_id(e) or with.node_id) ~= with.node_id then return false end
  local hides_id = e.local_state == "locked" or with.node_id and not e.node_id and e.local_state == "error"
  if not e.control and not hides_id then return true end
  if with.survivor then return with.survivor ~= with.node and not s.quorum.held and s.engines[with.survivor].control == true end
  if with.replaced_by then return e.node_id ~= nil and s.managers[e.node_id] ~= nil and count(s.managers) == 1 end
  local leader
  for name, other in pairs(s.engines) do
    if name ~= with.node and other.answers and other.control and other.leader then
      if leader and leader ~= other.leader then return false end
      leader = other.leader
    end
  end
  return leader ~= nil
end

local function left(s, e)
  local id = e.node_id
  e.local_state, e.control, e.node_id, e.error, e.leader, e.cluster_id = "inactive", false, nil, nil, nil, nil
  e.members, e.cert_expires, e.joined_through, e.addresses, e.tasks = {}, nil, nil, nil, nil
  if e.swarm_dir ~= "unknown" then e.swarm_dir = "empty" end
  local n = id and s.nodes[id]
  if n then n.in_raft, n.state, n.ghost, n.why = false, "down", true, "its engine has left the swarm" end
  for other, l in pairs(s.leaders) do
    if s.split and other ~= s.leader then
      l.named_by = filter(l.named_by, function(name) return s.engines[name].answers and s.engines[name].control end)
      if #l.named_by == 0 then s.leaders[other] = nil end
    end
  end
  s.split = s.split and count(s.leaders) > 1
end

local leave = merge.effect_in_one(function(state, with)
  local s = state.swarm
  local e = s.engines[with.node]
  if not possible(s, e, with) then return false end
  local id, addresses = e.node_id, copy(e.addresses or {})
  if e.local_state == "inactive" then return { node_id = with.node_id or "", addresses = {}, saved = "", kept = "" } end
  local is_copied = with.copy and e.control and e.swarm_dir == "present"
  local record = with.rejoin and not with.rejoin.via and s.nodes[id or ""]
  local place = record and waiting_data.add_holds(s, with.node, places.for_rejoin(id, record, with.rejoin))
  if place then places.predict(s, with.node, place) end
  local votes = id and s.managers[id] ~= nil
  if votes and with.survivor then
    local m = s.managers[id]
    m.answers, m.members = false, list{} -- without a leader, the others cannot remove the member
  elseif votes then
    lib.drop_member(s, id)
    if s.nodes[id] then s.nodes[id].role = "worker" end
  end
  left(s, e)
  if votes and with.survivor then
    lib.recount(s)
    s.quorum.held = false -- fewer managers do not elect a leader either
  elseif votes then
    lib.settle(s)
  end
  return { node_id = id or "", addresses = addresses, saved = not is_copied and "" or nil, kept = "" }
end)

-- An engine waits 15 s for its swarm component to stop, and then answers "context deadline exceeded". After this error, the engine is still in the swarm, but
-- cannot take part in it (seen on a busy machine with Docker Engine 20.10.24; Stop in
-- https://github.com/moby/moby/blob/v20.10.24/daemon/cluster/noderunner.go). So quorate retries.
local attempts = 4

-- Only the folder of a manager has objects of the swarm. `files`: from swarm.read_engine_files.
local function needs_copy(ctx, with, root, files)
  if not with.copy or files.swarm_dir ~= "present" then return false end
  local names = ctx.list(with.node, root .. "/swarm")
  return not names or contains(names, "raft")
end

-- Proves the way back, and copies the folder. A demotion already deletes the Raft log. → the path of the copy, or nil
local function prepare(ctx, with, info)
  if not with.rejoin and not with.copy then return nil end
  local files = swarm.read_engine_files(ctx, with.node, info)
  if with.rejoin then
    local join = copy(with.rejoin)
    join.node, join.data_path_addr = with.node, join.data_path_addr or (files.addresses or {}).data_path_addr
    join_needs.require_way_back(ctx, join)
  end
  if not needs_copy(ctx, with, info.DockerRootDir, files) then return nil end
  local path, problem = folder_copy.make(ctx, with.node, info.DockerRootDir)
  return path or ctx.fail(problem .. ". " .. with.node .. " has not left its swarm")
end

-- Stores the place of the node `id` in the swarm that the node will join. If neither the step nor a record has its labels,
-- swarm.remove_node stores the place.
local function keep_place(ctx, with, id, info)
  local _, engine, nodes = lib.spokesman(merge.ctx_of_one(ctx, with.rejoin.via, with.node), with.node)
  local record = find(nodes, function(n) return n.ID == id end)
  if not record and not with.rejoin.labels then return end
  local settings = record and places.read_record(record) or { role = "manager" }
  local place = places.for_rejoin(id, settings, with.rejoin)
  place.alive_at, place.has_left = swarm.parse_time(info.SystemTime), true
  places.store(ctx, engine, with.node, waiting_data.add_holds(last_probe.get() or { nodes = {} }, with.node, place))
end

-- The services of the swarm that remains after this step, or nil if no manager lists them.
local function list_remaining_services(with)
  local s = last_probe.get()
  local one = s and merge.state_of_one({ swarm = s }, { via = with.replaced_by or (with.rejoin or {}).via or with.via })
  return one and swarm.has_quorum(one.swarm) and seen(one.swarm, "services") or nil
end

-- Without a list of the services, only the tasks themselves show their constraints.
local function describe_tasks(ctx, with, e)
  local tasks, services, r = task_data.read(ctx, with.node) or list{}, list_remaining_services(with), list{}
  if services then
    local unknown = task_data.find_unknown(tasks, services)
    r[1] = unknown[1] and table.concat(saved_tasks.describe({ [with.node] = unknown }, with.lose_tasks), " ") ..
      " The swarm does NOT start them again."
  elseif #tasks > 0 then
    r[1] = not seen(e, "tasks") and "It runs " .. text.few_names(task_data.service_names(tasks)) .. "." or nil
    local stored = e.swarm_dir == "present" and library "swarm/task_store".read(ctx, with.node, e.root_dir, tasks) or {}
    services = map(stored, function(task) return { constraints = (task.TaskTemplate.Placement or {}).Constraints } end)
    local bound = placement.describe_bound_services({ services = services }, with.node, e.node_id)
    r[#r + 1] = bound and bound .. "."
  end
  r[#r + 1] = task_data.describe_volumes(tasks)
  local attached = map(filter((seen(e, "standalone") or {}).containers or list{}, function(c) return next(c.networks) end),
    "name")
  r[#r + 1] = attached[1] and "Takes the overlay networks from " .. text.few_names(attached) .. "."
  return r
end

-- With `survivor`, a manager has the services, although it cannot list them. → the result of saved_tasks.save
local function save_unknown_tasks(ctx, with, id)
  if with.survivor or with.lose_tasks or not last_probe.get() then return nil end
  local tasks, services = task_data.read(ctx, with.node), list_remaining_services(with)
  local has_record = not with.via and last_probe.get().nodes[id] ~= nil
  if has_record and not (tasks and services) then return nil end
  local unknown = tasks and task_data.find_unknown(tasks, services or {}) or false
  local replicas = unknown and unknown[1] and saved_tasks.find_replicas(task_data.read_members(ctx))
  local runbook = with.via and "swarm/merge" or "swarm/reset-node"
  local is_only_copy = not with.via and contains(swarm.abandoned_workers(last_probe.get()), with.node)
  return saved_tasks.save(ctx, with.node, unknown, replicas, "run " .. runbook .. " with --input save_tasks=false", is_only_copy)
end

return action {
  summary  = "Make an engine leave its swarm. quorate demotes a manager first",
  describe = "make ${node} leave the swarm",
  timeout  = "8m",
  inputs   = { node = { type = "node", required = true, description = "node that leaves" },
               node_id = { type = "string", description = "expected node ID; an engine that reports another ID does not leave" },
               locked = { type = "boolean", description =
                          "the engine also leaves if it is locked, provided that another manager has the state of the swarm" },
               replaced_by = { type = "node", description = "a manager of another swarm with a quorum; allows the last manager of a swarm to leave" },
               survivor = { type = "node", description =
                            "another manager that keeps its state; allows a manager to leave a swarm that has no leader" },
               copy = { type = "boolean", description = "first copy the swarm folder of a manager, if quorate can read it" },
               lose_tasks = { type = "boolean", description = "do not first save the tasks that no manager knows" },
               rejoin = { type = "map", description =
                          "inputs of the swarm.join that follows, such as role and via. The node leaves only if it could " ..
                          "join. The swarm keeps its role, labels and availability until then" },
               via = { type = "node", description = "a manager of the swarm that the step changes; only needed if the site has several swarms" } },
  outputs  = { node_id = { type = "string", description = "former node ID; if the engine was in no swarm, the input `node_id` or an empty text" },
               saved = { type = "string", description = "path of the copy, if there is one" },
               kept = { type = "string", description = "names the folder with saved tasks, if there is one" },
               addresses = { type = "map", description = "former {listen_addr, data_path_addr} of the node, as far as quorate could read them" } },
  changes  = { "swarm" },
  targets  = { "node", "node_id" },
  destroys = "the node's swarm state and identity, and the anonymous volumes of its tasks",
  losses   = { { text = "the swarm state and the node ID of ${node}" } },
  leaves   = "on ${node}: ${saved}, its old swarm folder. It contains keys, so delete it when you do not need it any more",
  on_unknown = "check",
  membership = "swarm",

  effect = function(state, with, before)
    local s = (before or state).swarm
    if with.replaced_by and not merge.home(s, with.replaced_by) then return false, "the swarm of " .. with.replaced_by .. " has no quorum" end
    return leave(state, with, before)
  end,

  outcomes = {
    -- A manager that leaves by force without being demoted stays a member of Raft (https://github.com/moby/moby/issues/30847).
    ghost = merge.effect_in_one(function(state, with)
      local s = state.swarm
      local e = s.engines[with.node]
      local m = e and e.node_id and s.managers[e.node_id]
      if with.replaced_by or with.survivor or not m or not m.in_raft or not possible(s, e, with) then return false end
      local n = s.nodes[e.node_id]
      left(s, e)
      m.answers, m.reachability, m.members = false, "unreachable", list{}
      if n then n.in_raft = true end
      lib.settle(s)
      return "ok"
    end),
  },
  outcome_texts = { ghost = "leaves without being demoted, so the swarm still counts it as a manager" },

  before = function(state, with)
    local e = state.swarm.engines[with.node]
    return { node_id = e and e.node_id or "", addresses = e and e.addresses and copy(e.addresses) }
  end,

  done = function(state, with, before)
    local e = state.swarm.engines[with.node]
    if not e or not e.answers then return "pending" end
    if e.local_state == "inactive" then return { node_id = before and before.node_id or "", addresses = copy(before and before.addresses or {}) } end
    return false
  end,

  -- In an outage, a need of this later step must not block the recovery of the quorum.
  preview = function(ctx, with)
    local e, sentences, problem = last_probe.engine(with.node), list{}, nil
    if not e then return {} end
    if needs_copy(ctx, with, e.root_dir, e) then
      sentences[1] = "First copies its swarm folder."
      problem = folder_copy.lack_of_room(ctx, with.node, e.root_dir)
      if problem and not swarm.has_quorum(last_probe.get()) then
        sentences[2], problem = problem .. ", or the run stops here.", nil
      end
    elseif with.copy and e.control then
      sentences[1] = "quorate cannot read its swarm folder and makes NO copy."
    end
    return { text = text.preview(concat(sentences, describe_tasks(ctx, with, e))), missing = problem }
  end,

  run = function(ctx, with)
    local node, site_ctx = with.node, ctx
    ctx = merge.ctx_of_one(ctx, with.via, node)
    local answer, its = lib.info(ctx, node, 30)
    if not answer.ok then return lib.fail(ctx, node, "GET /info", answer) end
    local id = its.NodeID or ""
    if (its.LocalNodeState or "inactive") == "inactive" then return { node_id = with.node_id or "", addresses = {} } end
    if its.LocalNodeState == "locked" and not with.locked then
      return ctx.fail(node .. ": its engine is locked. Unlock it (docker swarm unlock), and repeat this step")
    end
    -- An engine with an error may report neither its node ID nor its role (Info in https://github.com/moby/moby/blob/master/daemon/cluster/swarm.go). This
    -- engine could be a manager, so it leaves only if another manager has the state of the swarm.
    local hides_id = id == "" and (its.LocalNodeState == "locked" or with.node_id and its.LocalNodeState == "error")
    local own = hides_id and (identity.node_id{ error = its.Error } or with.node_id) or id
    if with.node_id and own ~= with.node_id then
      return ctx.fail(node .. ": its node ID is " .. (own == "" and "not known" or own) .. ", but the step expects " .. with.node_id .. ". So the node stays in its swarm")
    end
    local saved = prepare(site_ctx, with, answer.body)
    local kept = save_unknown_tasks(site_ctx, with, own)
    if with.rejoin then keep_place(site_ctx, with, own, answer.body) end
    if with.survivor then
      local manager = swarm.ask_engine(ctx, with.survivor)
      if with.survivor == node or not manager.control then
        return ctx.fail(node .. ": " .. with.survivor .. " does not answer as another manager, so " .. node .. " keeps its state")
      end
      for name, view in pairs(swarm.ask_managers(ctx, { [with.survivor] = manager, [node] = swarm.ask_engine(ctx, node) })) do
        if not view.lost then return ctx.fail(node .. " keeps its state, because " ..
                                              (view.leader and name .. " names a leader now" or view.why)) end
      end
    elseif its.ControlAvailable and with.replaced_by then
      local nodes, theirs = ctx.docker(node):get("/nodes", { timeout = 20 }), ctx.docker(with.replaced_by):get("/nodes", { timeout = 25 })
      if not nodes.ok then return lib.fail(ctx, node, "GET /nodes", nodes) end
      if not theirs.ok then return lib.fail(ctx, with.replaced_by, "GET /nodes", theirs, node .. " does not leave, because it may have the last usable state") end
      local managers, leader = count(nodes.body, function(n) return n.ManagerStatus ~= nil end), lib.leader_in(theirs.body)
      if managers ~= 1 then return ctx.fail(node .. ": its swarm still has " .. managers .. " managers, so " .. node .. " is not the last manager and does not leave") end
      if not leader or leader == id then return ctx.fail(node .. ": " .. with.replaced_by .. " is not in another swarm with a leader, so " .. node .. " does not leave") end
    elseif its.ControlAvailable or hides_id then
      local via, engine, _, leader = lib.spokesman(ctx, node, true)
      if not via then
        return ctx.fail(node .. ": quorate found no other manager that can change the swarm" .. (engine and " (" .. tostring(engine) .. ")" or "") ..
          ". This node may have the last usable state of the swarm, so it does not leave")
      end
      local record, got
      if not hides_id then record, got = lib.record(engine, id) end
      if got and not record and got.status ~= 404 then return lib.fail(ctx, via, "GET /nodes/" .. id, got) end
      if record and record.ManagerStatus then
        if leader == id then ctx.log(node .. " is the leader, so the other managers will elect a new one") end
        lib.demote(ctx, via, engine, id)
        lib.poll(ctx, 30, 0.5, function()
          local _, now = lib.info(ctx, node, 20)
          return now.ControlAvailable == false
        end)
      end
    end
    -- A later join needs the engine's addresses, which are in docker-state.json (see functions/read_addresses.lua). quorate assumes that the engine deletes this file
    -- when it leaves.
    local addresses = swarm.read_addresses(ctx, node, answer.body, swarm.read_engine_files(ctx, node, answer.body))
    ctx.progress("leaving")
    local left
    for _ = 1, attempts do
      left = ctx.docker(node):post("/swarm/leave?force=true", nil, { timeout = 90 })
      if left.ok or not lib.deadline(left.message) then break end
      ctx.log(node .. " has not left the swarm in time, so quorate repeats the request")
    end
    if not left.ok and not lib.says(left, "not part of a swarm") then
      return lib.fail(ctx, node, "POST /swarm/leave", left)
    end
    local gone = lib.poll(ctx, 30, 0.5, function()
      local _, now = lib.info(ctx, node, 20)
      return now.LocalNodeState == "inactive"
    end)
    if not gone then return ctx.fail(node .. ": quorate sent the leave request, but could not confirm within 30 s that the node has left", { unknown = true }) end
    return { node_id = id, addresses = addresses, saved = saved, kept = kept }
  end,
}
