-- Install UCP from a backup: `docker/ucp restore < FILE`, on a manager of a swarm without UCP, or on an engine in no swarm. If the engine is in no swarm, the
-- tool also creates a swarm. All parts of an old UCP must be removed from the nodes first. The image must have the major and minor version of the backup
-- (https://docs.mirantis.com/containers/v2.1/dockeree-products/ucp/admin/disaster-recovery/restore-ucp.html). A former manager could return with the old UCP.
-- So if a machine does not answer and may have been a manager, it needs an attestation.

local products = library "products"

-- Whether the restore creates a swarm (true) or uses the existing swarm (false); nil if UCP cannot be restored on this node.
local function makes_swarm(state, with)
  local u, s = state.ucp, state.swarm
  local e = s.engines[with.node]
  if lib.installed(u) or u.doubt == "parts" or u.doubt == "product" or not e or not e.answers then return nil end
  if u.leftovers and (u.leftovers[with.node] or 0) > 0 then return nil end
  if lib.restorable(with.version, lib.image_version(with.image)) == false then return nil end
  if lib.can_manage(s, with.node) then return false end
  if e.local_state ~= "inactive" or e.swarm_dir == "present" then return nil end
  return true
end

-- The effect of a restore. `mine`: the new state of UCP's databases on the node. `others`: the new state of the databases on the other managers that answer.
local function install(state, with, mine, others)
  local make = makes_swarm(state, with)
  if make == nil then return false end
  local u, s = state.ucp, state.swarm
  local version = lib.image_version(with.image) or u.version
  local id = make and lib.set_swarm(s, with.node) or s.engines[with.node].node_id
  u.installed, u.doubt, u.version, u.id, u.why = true, nil, version, lib.future_id("ucp"), "predicted: restored"
  u.managers = {}
  for _, m in pairs(s.managers) do
    if m.name then
      local there = s.engines[m.name] and s.engines[m.name].answers
      local store = there and (m.name == with.node and mine or others) or "unknown"
      lib.set_manager(u, m.name, store, there and (store == "running" and "healthy" or "unhealthy") or "silent", version)
    end
  end
  lib.recount(u)
  u.leftovers = map(u.leftovers or {}, function(n, node) return u.managers[node] and 1 or n end)
  -- While UCP was down, DTR's probe could not log in to UCP. The prediction assumes that the credentials work after the restore.
  if seen(state, "dtr") and mine == "running" and seen(state.dtr, "credentials") == "unproved" then state.dtr.credentials = "proved" end
  return { id = u.id, node_id = id, cluster_id = s.cluster.id }
end

return action {
  summary  = "Install UCP from a backup, on a manager or on an engine in no swarm",
  describe = "restore UCP on ${node} from ${file}",
  timeout  = "5h", -- above the 4 h after which `run` stops the tool
  inputs   = { node = { type = "node", required = true, description = "a manager of the swarm; any node if no machine is in a swarm" },
               image = { type = "image", required = true, description = "UCP's tool with the major and minor version of the backup, such as docker/ucp:3.2.5" },
               file = { type = "path", exists = true, required = true, description = "tar file of a backup; decrypt an encrypted backup first" },
               version = { type = "string", description = "version of the backup, if it is known" },
               options = { type = "map", description = "more options of the tool, such as { san: ucp.example }" },
               args = { type = "list", items = "string", description = "more arguments of the tool, such as [--debug]" },
               host_address = { type = "address", description = "the node's address for a new swarm; default: the address in the inventory" } },
  outputs  = { id = { type = "string", description = "UCP's instance ID" }, node_id = { type = "string", description = "the node's ID in the swarm" },
               cluster_id = { type = "string", description = "ID of the swarm" } },
  changes  = { "ucp", "swarm" },
  restores = { { id = "ucp.data" } },
  destroys = "all changes of UCP since the backup, and in a new swarm also the client bundles",
  no_return = true,
  on_unknown = "check",
  membership = "ucp",
  settle   = "15m",
  shows    = "1m",

  attests = function(state, with)
    return lib.absent(state, with.node)
  end,

  effect = products.tool_effect(function(state, with)
    return install(state, with, "running", "running")
  end),

  outcomes = {
    refused = function() end,
    half = function(state, with)
      if install(state, with, "stopped", "absent") == false then return false end
    end,
    no_heal = function(state, with)
      if count(state.swarm.managers, "answers") < 2 or makes_swarm(state, with) ~= false then return false end
      install(state, with, "running", "absent")
      return "ok"
    end,
  },
  outcome_texts = { refused = "refuses a backup of another version", half = "installs UCP, but it does not start",
                    no_heal = "restores UCP on this manager, but not on the other managers" },

  done = function(state, with)
    local u, e = state.ucp, state.swarm.engines[with.node]
    if lib.busy(u) then return "pending" end
    -- If the engine does not answer, quorate cannot confirm that the tool has installed nothing.
    if not lib.installed(u) then return (u.doubt == "parts" or (u.leftovers or {})[with.node] == nil) and "pending" end
    local m = u.managers[with.node]
    if not m or m.ping ~= "healthy" then return "pending" end
    return { id = u.id or "", node_id = e and e.node_id or "", cluster_id = state.swarm.cluster and state.swarm.cluster.id or "" }
  end,

  images = function(_, with) return { [with.node] = with.image } end,

  follow = lib.follow,

  run = function(ctx, with)
    local u, node = ucp.observe(ctx), with.node
    if lib.installed(u) then return ctx.fail("UCP is installed already (" .. tostring(u.why) .. "). Uninstall it first (ucp.uninstall)") end
    local left = ucp.leftovers(u)
    if left ~= "" then
      return ctx.fail("containers or volumes of UCP are left on " .. left .. ", so the backup cannot be restored. ucp.uninstall removes them from the nodes " ..
        "of the swarm. Join other machines to the swarm first (swarm/reset-node)")
    end
    if u.doubt == "parts" or u.doubt == "product" then return ctx.fail("it is not known whether UCP is installed: " .. tostring(u.why)) end
    local archive = ctx.archive(with.file)
    if archive.format == "openpgp" then
      return ctx.fail(with.file .. " is encrypted. quorate gives UCP's tool no passphrase, because every user of " .. node ..
        " could read it. Decrypt the file here: gpg --decrypt " .. with.file .. " > FILE")
    end
    if not archive.ok then return ctx.fail(with.file .. ": " .. tostring(archive.message)) end
    if lib.restorable(with.version, lib.image_version(with.image)) == false then
      return ctx.fail(with.file .. " is a backup of UCP " .. with.version .. ", but " .. with.image .. " has another major or minor version, or an " ..
        "earlier patch version. Use the image of UCP " .. with.version)
    end
    local info = ctx.docker(node):get("/info", { timeout = 30 })
    if not info.ok then return ctx.fail(node .. ": GET /info: " .. tostring(info.message)) end
    local swarm, argv = info.body.Swarm or {}, list{}
    if (swarm.LocalNodeState or "inactive") == "inactive" then
      local address = with.host_address or ctx.nodes[node].address
      if not address then return ctx.fail(node .. ": its address in the new swarm is not known. Set the input 'host_address'") end
      argv = list{ "--host-address", address }
    elseif not swarm.ControlAvailable or (swarm.Error or "") ~= "" then
      return ctx.fail(node .. ": in a swarm, UCP can only be restored on a manager, and the swarm must have its quorum" ..
        ((swarm.Error or "") ~= "" and ". The engine reports: " .. swarm.Error or ""))
    end
    local _, now = ucp.run_tool(ctx, { command = "restore", node = node, image = with.image, argv = argv, with = with, seen = u, stdin = with.file,
      timeout = 4 * 3600, within = 900,
      advice = "If parts of UCP are installed now, uninstall UCP before the next attempt (ucp.uninstall).",
      holds = function(state)
        if not lib.installed(state) then return false, "UCP is not installed: " .. tostring(state.why) end
        local m = state.managers[node]
        return m ~= nil and m.ping == "healthy", m and lib.describe_ping(node, m) or node .. " is not a manager of UCP"
      end })
    local after = ctx.docker(node):get("/info", { timeout = 30 })
    local found = after.ok and after.body.Swarm or {}
    return { id = now.id or "", node_id = found.NodeID or "", cluster_id = found.Cluster and found.Cluster.ID or "" }
  end,
}
