-- Start an engine that is stopped, or restart an engine that has an error. The result depends on the other managers, so the wait
-- that follows this action in swarm/start has the prediction.

local control, restart, startup = library "swarm/engine_control", library "swarm/restart", library "swarm/startup"
local registration = library "swarm/registration"

local patience = 120 -- seconds

-- Arguments: FOLDER ASIDE PEERS FILE...
-- A worker cannot find its managers without state.json (seen on Docker Engine 20.10.24), so this file gets the text PEERS.
local move_script = [[
set -e
umask 077
cd "$1"
aside=$2 peers=$3
shift 3
for file; do
  mkdir -p "$aside"
  if [ "$file" = state.json ] && [ -n "$peers" ]; then
    cp -p "$file" "$aside/"
    printf %s "$peers" >"$file"
  else
    mv "$file" "$aside/"
  fi
done
sync -f . 2>/dev/null || sync
]]

local function move_aside(ctx, with, u)
  local files = filter(u.damaged, function(file) return contains(with.damaged, file) end)
  if #files == 0 then return { ok = true }, ctx.run.remembered end
  local aside = ctx.run.remembered or u.root .. "/swarm.quorate-damaged-" .. ctx.now() // 1000
  ctx.remember(aside)
  local peers = map(keys(with.managers), function(id) return { node_id = id, addr = with.managers[id] } end)
  local argv = list{ "sh", "-c", move_script, "quorate", u.root .. "/swarm", aside,
                     #peers > 0 and json.encode(peers) or "", table.unpack(files) }
  local done = ctx.exec{ argv = argv, on = with.node, timeout = 120 }
  if done.ok then ctx.log(with.node .. ": the damaged " .. table.concat(files, " and ") .. " moved to " .. aside) end
  return done, aside
end

-- The folder stays if the engine has not panicked, or if it may have the last state of the swarm.
local function move_folder(ctx, node, u)
  if ctx.run.remembered and not u.node_id then return { ok = true }, ctx.run.remembered end
  if not u.has_raft_panic then return { ok = true } end
  if not lib.spokesman(ctx, node, true) then return { message = "no other manager can change the swarm" } end
  local aside = ctx.run.remembered or u.root .. "/swarm.quorate-damaged-" .. ctx.now() // 1000
  ctx.remember(aside)
  local done = ctx.exec{ argv = list{ "mv", "--", u.root .. "/swarm", aside }, on = node, timeout = 120 }
  if done.ok then ctx.log(node .. ": its swarm folder moved to " .. aside) end
  return done, aside
end

local function start(ctx, with)
  -- After three failed starts, systemd refuses further ones for a minute (StartLimitBurst in docker.service).
  if with.start_command[1] == "systemctl" then
    ctx.exec{ argv = list{ "systemctl", "reset-failed", "docker", "docker.socket" }, on = with.node, timeout = 30 }
  end
  local done = control.run(ctx, with.node, with.start_command)
  return not done.ok and done.command .. ": " .. tostring(done.message) or nil
end

local function fail(ctx, node, e, problem)
  local fatal = e.error or (startup.read(ctx, node, e) or {}).fatal
  return ctx.fail(node .. ": its engine does not work (" .. (fatal or problem or tostring(e.why)) .. "). Its whole log: " ..
    "journalctl -u docker. If you cannot repair it, give the node up: run `systemctl mask --now docker.socket docker` there, " ..
    "and then " .. suggest("diagnose"))
end

-- An engine with a manager's certificate joins Raft at its start. If its record says worker, it then stops its manager without
-- leaving Raft, which can cost the quorum (seen on Docker Engine 28.5.2). So it starts as a manager, and is demoted again.
local function set_role(ctx, with, role)
  local via, engine = lib.spokesman(ctx, with.node)
  lib.update_node(ctx, via, engine, with.node_id, function(spec) spec.Role = role end)
end

local function finish_demotion(ctx, with)
  local _, engine = lib.spokesman(ctx, with.node)
  local function await(is_wanted)
    return lib.poll(ctx, patience, 1, function()
      local record = engine:get("/nodes/" .. with.node_id, { timeout = 15 })
      return record.ok and is_wanted(record.body.ManagerStatus, select(2, lib.info(ctx, with.node, 30)))
    end)
  end
  local function has_joined(member, its)
    return member and member.Reachability == "reachable" and its.LocalNodeState == "active"
  end
  if not await(has_joined) then
    ctx.fail(with.node .. ": it has the role of a manager now, but has not joined Raft. Check its TCP port 2377, and retry")
  end
  set_role(ctx, with, "worker")
  local has_left = await(function(member, its) return not member and not its.ControlAvailable end)
  if not has_left then ctx.fail(with.node .. ": it is still a manager after its demotion. Run " .. suggest("diagnose")) end
end

return action {
  summary  = "Start or restart an engine, and first move damaged files aside that can be rebuilt",
  describe = "start the engine of ${node}",
  timeout  = "35m",
  inputs   = {
    node = { type = "node", required = true, description = "node that has the engine" },
    node_id = { type = "string", required = true, description = "node ID that its files must have" },
    damaged = { type = "list", items = "string", default = {}, description = "files that may move, if they are still damaged" },
    empty = { type = "boolean", default = false, description = "the whole swarm folder may move, after a panic in Raft" },
    demoted = { type = "boolean", description = "the node was demoted, but still has the certificate of a manager" },
    managers = { type = "map", default = {}, description = "addresses by node ID, for a new state.json" },
    stop_command = { type = "list", items = "string", description = "allows a restart; see `command` of swarm.stop_engine" },
    retry_stop_command = { type = "list", items = "string", description = "see swarm.start_engine" },
    start_command = { type = "list", items = "string", required = true, description = "see `command` of swarm.start_engine" },
  },
  outputs  = { aside = { type = "string", description = "folder with the damaged files, if there were any" } },
  leaves   = "on ${node}: ${aside}, with the damaged files",
  changes  = { "swarm" },
  targets  = { "node" },
  on_unknown = "again",
  membership = "swarm",

  effect = function(_, with) return { aside = #with.damaged == 0 and not with.empty and "" or nil } end,

  programs = function(_, with) return control.programs(with.node, with.start_command, with.stop_command) end,

  run = function(ctx, with)
    local node, problem, aside = with.node, nil, ctx.run.remembered
    local e = swarm.ask_engine(ctx, node)
    local u, why = startup.read(ctx, node, e)
    if not u then return ctx.fail(node .. ": quorate could not examine its engine: " .. why) end
    local has_moved = with.empty and aside and not u.node_id
    if u.node_id ~= with.node_id and not has_moved then
      return ctx.fail(node .. ": its files do not have the node ID " .. with.node_id .. " now")
    end
    local must_demote = with.demoted and (u.has_old_role or u.role == "manager")
    local has_started = false
    local function change()
      local done
      if with.empty then done, aside = move_folder(ctx, node, u) else done, aside = move_aside(ctx, with, u) end
      return done
    end
    if (e.local_state == "error" or e.local_state == "inactive") and with.stop_command then
      problem = restart.around(ctx, { node = node, root = u.root, stop_command = with.stop_command,
                                      start_command = with.start_command }, change)
      if problem then return fail(ctx, node, {}, problem) end
      has_started = true
    elseif e.local_state == "locked" or not e.answers and not u.has_process then -- a locked engine has not opened these files
      local done = change()
      if not done.ok then return ctx.fail(node .. ": quorate could not move the damaged files: " .. tostring(done.message)) end
      if must_demote and not e.answers then set_role(ctx, with, "manager") end
      if not e.answers then has_started, problem = true, start(ctx, with) end
    end
    e = restart.await_engine(ctx, node, u.root)
    if not e.answers or e.local_state == "error" then
      if must_demote and not e.answers then set_role(ctx, with, "worker") end
      return fail(ctx, node, e, problem)
    end
    if e.local_state == "locked" then control.unlock(ctx, node) end
    if must_demote then finish_demotion(ctx, with) end
    if has_started then registration.repeat_if_lost(ctx, node, with.retry_stop_command, with.start_command) end
    return { aside = aside }
  end,
}
