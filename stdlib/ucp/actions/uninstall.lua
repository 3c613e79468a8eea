-- Uninstall UCP from every node of the swarm. The command `docker/ucp uninstall-ucp --id ID` runs once, on a manager. The tool keeps the swarm and its other
-- services (https://docs.mirantis.com/containers/v2.1/dockeree-products/ucp/ucp-cli-reference/ucp-cli-uninstall.html). The tool starts a global service, waits
-- about two minutes for every node, and fails if a node does not answer
-- (https://github.com/Mirantis/launchpad/blob/0130e2786971/pkg/product/mke/phase/uninstall_mke.go). So first remove the records of nodes that are down.

local with_engine = library "docker/nodes".with_engine
local products = library "products"

local function calm(s)
  return all(s.nodes, function(n) return n.state == "ready" end)
end

-- Whether the tool's global service runs on a machine. The machine's record must be ready, and its engine must answer with the node ID of this record.
local function reached(s, node)
  local e = s.engines[node]
  local n = e and e.answers and e.node_id and s.nodes[e.node_id]
  return n ~= nil and n ~= false and n.state == "ready"
end

return action {
  summary  = "Uninstall UCP from every node of the swarm",
  describe = "uninstall UCP, through ${node}",
  timeout  = "10m",
  inputs   = { node = { type = "node", required = true, description = "a manager of the swarm" },
               image = { type = "image", required = true, description = "UCP's tool in the installed version, such as docker/ucp:3.2.5" },
               id = { type = "string", description = "UCP's ID; default: the output of the image's `id` command, or the swarm's cluster ID" },
               options = { type = "map", description = "more options of the tool, such as { unmanaged-cni: true }" },
               args = { type = "list", items = "string", description = "more arguments of the tool, such as [--debug]" },
               only_ready = { type = "boolean", default = false, description = "check the nodes first, and do not start while a node is not ready" } },
  needs    = { "swarm" },
  changes  = { "ucp" },
  destroys = "UCP with its users, teams, grants, certificates and settings on every node; only a backup brings them back",
  losses   = { { text = "UCP with its users, teams, grants, certificates and settings", id = "ucp.data" } },
  no_return = true,
  on_unknown = "check",
  settle   = "3m",

  -- The restore after this action needs the same attestations. If an attestation is missing, the run must stop here, while UCP is still installed.
  attests = function(state, with)
    return lib.absent(state, with.node)
  end,

  effect = products.tool_effect(function(state, with)
    local s = state.swarm
    if not lib.can_manage(s, with.node) or not calm(s) then return false end
    lib.take_away(state, function(node) return reached(s, node) end, true)
  end),

  outcomes = {
    stuck = function(state, with)
      local s = state.swarm
      if not lib.has_parts(state.ucp) or not lib.can_manage(s, with.node) or (with.only_ready and not calm(s)) then return false end
      local last
      if calm(s) then
        for node in pairs(state.ucp.managers) do
          if node ~= with.node and reached(s, node) then last = node end
        end
      end
      lib.take_away(state, function(node) return node ~= last and reached(s, node) end, false)
    end,
  },
  outcome_texts = { stuck = "takes too long on one node, and removes UCP only from the others" },

  done = function(state)
    local u = state.ucp
    if lib.busy(u) then return "pending" end
    return not lib.has_parts(u) and {} or false
  end,

  images = function(_, with) return { [with.node] = with.image } end,

  follow = lib.follow,

  run = function(ctx, with)
    local u, node = ucp.observe(ctx), with.node
    local nodes = ctx.docker(node):get("/nodes", { timeout = 30 })
    if not nodes.ok then
      return ctx.fail(node .. ": GET /nodes " .. (nodes.status and "answered " .. nodes.status or "got no answer") .. ": " .. tostring(nodes.message) ..
        ". A service of the swarm uninstalls UCP, so the swarm needs its quorum.")
    end
    local members, not_ready = {}, list{}
    for _, n in ipairs(nodes.body) do
      local state = n.Status and n.Status.State or "unknown"
      members[n.ID] = true
      if state ~= "ready" then not_ready[#not_ready + 1] = (n.Description and n.Description.Hostname or n.ID) .. " (" .. n.ID .. ", " .. state .. ")" end
    end
    if with.only_ready and #not_ready > 0 then
      return ctx.fail("uninstalling UCP waits for every node of the swarm, but these nodes are not ready: " .. table.concat(not_ready, ", ") ..
        ". Start their engines, or remove these nodes with swarm/clean-nodes. For a manager, use swarm/replace-manager.")
    end
    local id = with.id or ucp.instance_id(ctx, node, with.image, u)
    local asks = {}
    for name in pairs(with_engine(ctx.nodes)) do asks[name] = function() return ctx.docker(name):get("/info", { timeout = 30 }) end end
    local reach = map(ctx.all(asks), function(info) return info.ok and info.body.Swarm ~= nil and members[info.body.Swarm.NodeID or ""] == true end)
    local bind = products.value(products.ucp.uninstall_binds, lib.image_version(with.image) or u.version)
    ucp.run_tool(ctx, { command = "uninstall-ucp", node = node, image = with.image, argv = list{ "--id", id }, with = with, timeout = 1800,
      binds = bind and list{ bind } or nil,
      advice = "To list the remaining parts on a node, run `docker ps -a --filter name=ucp-` and `docker volume ls --filter name=ucp-`. " ..
        "Try again when every node of the swarm is ready.",
      holds = function(now)
        if lib.installed(now) or now.agents then return false, "UCP is still installed: " .. tostring(now.why) end
        for name, n in pairs(lib.left(now)) do
          if reach[name] then return false, "containers or volumes of UCP are left on " .. name .. " (" .. n .. " in total)" end
        end
        return true
      end })
    return {}
  end,
}
