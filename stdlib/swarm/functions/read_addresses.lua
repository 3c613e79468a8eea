-- An engine that forces a new cluster or joins a swarm uses only the addresses in the request, not its old ones (Init and Join in
-- https://github.com/moby/moby/blob/master/daemon/cluster/swarm.go). The API does not return the listen address or the data path address
-- (https://docs.docker.com/reference/api/engine/). Both addresses are in docker-state.json (see read_engine_files.lua). If quorate cannot read this
-- file, it takes the port from the engine's own entry in RemoteManagers. It then takes the data path address from the engine's endpoint in the network
-- `ingress`. Docker Engine 20.10.24 returns this address as "Host IP", even without a quorum. Docker Engine 28.5.2 does not return it. The data path port is
-- part of the swarm's state and survives a forced new cluster (seen on both versions).

local address = library "common/address"

-- The address at which other engines reach the containers of this engine, or nil.
local function tunnel_address(ctx, node)
  local got = ctx.docker(node):get("/networks/ingress?verbose=true", { timeout = 10 })
  local network = got.ok and got.body or {}
  local own = find(network.Containers or {}, function(c) return c.Name == "ingress-endpoint" end)
  for _, service in pairs(own and network.Services or {}) do
    local task = find(service.Tasks or {}, function(t) return t.EndpointID == own.EndpointID end)
    if task then return task.Info and task.Info["Host IP"] end
  end
  return nil
end

return func {
  summary = "read_addresses(ctx, node, info, files) → {listen_addr, data_path_addr} of an engine, from its GET /info and read_engine_files. Unknown and default addresses are left out. For runs",
  call = function(ctx, node, info, files)
    local its = info.Swarm or {}
    if files.addresses then return files.addresses end
    local own = find(its.RemoteManagers or {}, function(m) return m.NodeID == its.NodeID end)
    local port, data = string.match(own and own.Addr or "", ":(%d+)$"), tunnel_address(ctx, node)
    if not data then ctx.log(node .. ": its data path address is not known. If the node has a separate data path address, set the input data_path_addr") end
    return { listen_addr = port and "0.0.0.0:" .. port, data_path_addr = not address.same_host(data, its.NodeAddr) and data or nil }
  end,
}
