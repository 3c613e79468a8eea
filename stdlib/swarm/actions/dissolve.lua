-- End a swarm that has taken the place of another: POST /swarm/leave?force=true on each of its machines.

local folder_copy, last_probe = library "swarm/folder_copy", library "swarm/last_probe"
local objects, text, unused = library "swarm/objects", library "common/text", library "swarm/unused"

local function read_objects(ctx, leader) return objects.list_all(ctx, leader, ctx.docker(leader)) end

-- → the path of the copy, and the node IDs by name
local function prepare(ctx, with)
  local e, ids = swarm.read_engine(ctx, with.leader), {}
  if e.cluster_id ~= with.cluster_id then return ctx.fail(with.leader .. " does not lead the swarm of the plan any more") end
  local new = filter(read_objects(ctx, with.leader).services, function(service)
    return not contains(with.services or {}, service.Spec.Name)
  end)
  if new[1] then
    return ctx.fail("The swarm has the service " .. new[1].Spec.Name .. " now, which the plan lacks. So it stays")
  end
  for _, name in ipairs(with.nodes) do ids[name] = (last_probe.engine(name) or {}).node_id end
  local saved, problem = folder_copy.make(ctx, with.leader, e.root_dir)
  return { saved = saved or ctx.fail(problem), ids = ids }
end

return action {
  summary  = "End a swarm that has only the named services, and keep a copy of its folder",
  describe = "end the swarm of ${leader}",
  timeout  = "10m",
  inputs   = { leader = { type = "node", required = true, description = "the leader of the swarm" },
               cluster_id = { type = "string", required = true, description = "ID of the swarm" },
               services = { type = "list", items = "string", description = "the services that it may lose" },
               nodes = { type = "list", items = "node", required = true, description = "its machines, with the leader last" } },
  outputs  = { saved = { type = "string", description = "path of the copy" } },
  changes  = { "swarm" },
  targets  = { "leader" },
  destroys = "the new swarm with its services, secrets, configs and networks",
  leaves   = "on ${leader}: ${saved}, the folder of the replaced swarm. It contains keys",
  on_unknown = "again",
  membership = "swarm",

  effect = function(state, with)
    local s = state.swarm
    local function is_named(_, name) return contains(with.services or {}, name) end
    if swarm.has_quorum(s) and not (unused.is_single(s) and all(s.services, is_named)) then
      return false, "the swarm has other services"
    end
    if not all(with.nodes, function(name) return s.engines[name].answers end) then return false, "an engine does not answer" end
    unused.dissolve(s, with.nodes)
  end,

  preview = function(ctx, with)
    local e = last_probe.engine(with.leader)
    if not e or not e.leader then return {} end
    local found, parts = swarm.portable_objects(read_objects(ctx, with.leader)), list{}
    for _, kind in ipairs{ "secret", "config", "network" } do
      local names = keys(found[kind .. "s"])
      parts[#parts + 1] = names[1] and "the " .. kind .. text.plural(#names, " ", "s ") .. text.few_names(names)
    end
    local others = filter(with.nodes, function(name) return name ~= with.leader end)
    local sentences = list{ parts[1] and "It has " .. table.concat(parts, ", and ") .. "." }
    if not parts[1] and #(with.services or {}) == 0 then sentences[1] = "It is empty." end
    sentences[#sentences + 1] = library "swarm/task_data".describe_volumes_of_services(ctx, with.services or list{})
    sentences[#sentences + 1] = others[1] and text.few_names(others) .. " must then join again. Until then, services without " ..
      "a constraint can start on other nodes, WITHOUT their local volumes."
    return { text = text.preview(sentences),
             missing = e.swarm_dir ~= "present" and "quorate needs a root shell on " .. with.leader .. " for a copy" or
               folder_copy.lack_of_room(ctx, with.leader, e.root_dir) }
  end,

  run = function(ctx, with)
    local is_intact = swarm.has_quorum(last_probe.get())
    local before = not is_intact and ctx.run.remembered or prepare(ctx, with)
    ctx.remember(before)
    for _, name in ipairs(with.nodes) do
      local answer, its = lib.info(ctx, name, 30)
      if not answer.ok then return lib.fail(ctx, name, "GET /info", answer) end
      if its.LocalNodeState ~= "inactive" then
        if its.NodeID ~= before.ids[name] then return ctx.fail(name .. " has another node ID now, so it does not leave") end
        if its.ControlAvailable and name ~= with.leader then lib.demote(ctx, with.leader, ctx.docker(with.leader), its.NodeID) end
        local left = ctx.docker(name):post("/swarm/leave?force=true", nil, { timeout = 90 })
        if not left.ok then return lib.fail(ctx, name, "POST /swarm/leave", left) end
      end
    end
    return { saved = before.saved }
  end,
}
