-- Restart an autolocked manager with a decrypted key, so that a new cluster can be forced on it.
--
-- Docker cannot do this: `docker swarm unlock` waits for a quorum, and a forced cluster starts without the unlock key
-- (https://github.com/moby/moby/issues/36852). swarm.encrypt_key must follow, also after a failure.

local control, key_link, node_key = library "swarm/engine_control", library "swarm/key_link", library "swarm/node_key"
local restart = library "swarm/restart"

-- Makes all checks, and changes nothing. → the text of the decrypted key, or nil and the reason
local function prepare(ctx, with)
  local text, why = ctx.read(with.node, with.root .. node_key.path, 65536)
  if not text then return nil, "quorate cannot read the key of " .. with.node .. ": " .. tostring(why) end
  local plain, problem = text, nil
  if not node_key.is_decrypted(text) then plain, problem = node_key.decrypt(ctx, text, with.node, with.key_file) end
  if not plain then return nil, problem end
  local pids, pids_why = control.processes(ctx, with.node, with.root)
  if not pids then return nil, with.node .. ": " .. pids_why end
  local checked = key_link.runner(ctx, with)("check")
  if not checked.ok then
    return nil, "quorate cannot keep the decrypted key in the memory of " .. with.node .. ": " .. tostring(checked.message)
  end
  return plain
end

return action {
  summary  = "Restart an autolocked manager with a decrypted key, which stays in memory",
  describe = "restart the engine of ${node} with a decrypted key",
  timeout  = "30m",
  inputs   = {
    node = { type = "node", required = true, description = "the manager" },
    root = { type = "string", required = true, description = "DockerRootDir of its engine" },
    key_file = { type = "path", required = true, exists = true, description = "file with the unlock key" },
    stop_command = { type = "list", items = "string", required = true, description = "see `command` of swarm.stop_engine" },
    start_command = { type = "list", items = "string", required = true, description = "see `command` of swarm.start_engine" },
  },
  changes  = { "swarm" },
  targets  = { "node" },
  destroys = "the running containers of the node, and the anonymous volumes of its tasks",
  losses   = { { text = "the running containers of ${node}" } },
  on_unknown = "again",
  membership = "swarm",

  effect = function(state, with)
    local s = state.swarm
    local e = s.engines[with.node]
    if not e or not e.answers or not e.control and e.local_state ~= "locked" then return false, "it is not a manager" end
    local m, id = library "swarm/identity".member_of(s, with.node)
    if not m then return false, "quorate does not know which manager it is" end
    e.local_state, e.control, e.node_id, e.key_decrypted = "pending", true, id, true
    e.members = map(s.managers, function(other) return other.addr end)
    m.answers, m.members = true, keys(s.managers)
    if count(s.managers) == 1 and id ~= lib.future_id(with.node) then -- an only manager elects itself
      e.local_state, s.nodes[id] = "active", s.nodes[id] or lib.new_record(with.node, e, "manager", true, "ready")
      lib.settle(s)
    else
      lib.recount(s)
      s.quorum.held, s.leader = false, nil
    end
  end,

  -- Before a restore, the machine does not have the key yet. swarm.unpack checks the key in the backup.
  preview = function(ctx, with)
    local _, its = lib.info(ctx, with.node)
    if not its.ControlAvailable and its.LocalNodeState ~= "locked" then return {} end
    local plain, why = prepare(ctx, with)
    local refusal, doubt = library "swarm/startup".preview_settings(ctx, with.node)
    return { missing = not plain and why or refusal, text = doubt and list{ doubt } }
  end,

  programs = function(_, with) return control.programs(with.node, with.stop_command, with.start_command) end,

  run = function(ctx, with)
    local plain, why = prepare(ctx, with)
    if not plain then return ctx.fail(why) end
    local now = swarm.read_engine(ctx, with.node)
    if now.control and now.key_decrypted then -- an earlier attempt has restarted the engine
      local timer = control.find_timer(ctx, with.node, with.start_command)
      if timer then control.remove_timer(ctx, timer) end
      return {}
    end
    local run = key_link.runner(ctx, with)
    why = restart.around(ctx, with, function() return run("link", plain) end)
    if why then return ctx.fail(with.node .. ": " .. why) end
    local _, its = lib.info(ctx, with.node, 30)
    if its.LocalNodeState == "locked" or its.LocalNodeState == "error" or its.LocalNodeState == "inactive" then
      return ctx.fail(with.node .. ": its engine has not started as a manager with the decrypted key (" ..
        its.LocalNodeState .. ((its.Error or "") ~= "" and ": " .. lib.own_words(its.Error) or "") .. ")")
    end
    return {}
  end,
}
