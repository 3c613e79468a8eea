-- Tests which ports and addresses an engine keeps when a new cluster is forced, or when the engine joins again.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local mocks = require "mocks/engines"
local test, same, list = H.test, H.same, H.env.list
local swarm = H.family("swarm")

-- Returns the addresses of an engine. state: the content of its docker-state.json, or nil. network: the engine's network `ingress`.
local function read(state, network)
  local logs = 0
  local files = { ["/d/swarm/docker-state.json"] = state, ["/d/swarm/certificates/swarm-node.crt"] = "BEGIN CERTIFICATE-----aWQx-----END" } -- aWQx is "id1"
  local ctx = { read = function(_, path) return files[path] end, list = function() return state and list{ "swarm" } end, disk = function() end,
                log = function() logs = logs + 1 end }
  function ctx.docker() return { get = function(_, path) return { ok = network ~= nil and path:find("^/networks/ingress") ~= nil, body = network } end } end
  local info = { DockerRootDir = "/d", Swarm = { NodeID = "id1", NodeAddr = "10.0.0.1", RemoteManagers = { { NodeID = "id2", Addr = "10.0.0.2:2377" }, { NodeID = "id1", Addr = "10.0.0.1:2400" } } } }
  local r = swarm.read_addresses(ctx, "node1", info, swarm.read_engine_files(ctx, "node1", info))
  return tostring(r.listen_addr) .. " " .. tostring(r.data_path_addr) .. (logs > 0 and " warns" or "")
end

local function ingress(host)
  return { Containers = { ["ingress-sbox"] = { Name = "ingress-endpoint", EndpointID = "e1" } },
           Services = { [""] = { Tasks = { { EndpointID = "e2", Info = { ["Host IP"] = "10.1.0.2" } }, { EndpointID = "e1", Info = { ["Host IP"] = host } } } } } }
end

test("docker-state.json has the listen address and the data path address", function()
  same("10.0.0.1:2400 10.1.0.1", read '{"ListenAddr":"10.0.0.1:2400","DataPathAddr":"10.1.0.1"}')
  same("10.0.0.1:2400 nil", read '{"ListenAddr":"10.0.0.1:2400","DataPathAddr":""}')
  same("0.0.0.0:2400 nil", read '{"ListenAddr":"0.0.0.0:2400","AdvertiseAddr":"10.0.0.1:2400","DataPathAddr":"10.0.0.1"}')
end)

test("a step that was interrupted while an engine left still returns the addresses", function()
  local function state(e) return { swarm = { engines = { node1 = e } } } end
  local before = swarm.leave.before(state{ node_id = "id1", addresses = { data_path_addr = "10.1.0.1" } }, { node = "node1" })
  same("10.1.0.1", swarm.leave.done(state{ answers = true, local_state = "inactive" }, { node = "node1" }, before).addresses.data_path_addr)
end)

test("without the file, the addresses come from the API, as far as it has them", function()
  same("0.0.0.0:2400 10.1.0.1", read(nil, ingress("10.1.0.1")))
  same("0.0.0.0:2400 nil", read(nil, ingress("10.0.0.1")))
  same("0.0.0.0:2400 nil warns", read(nil, { Containers = {} }))
  same("0.0.0.0:2400 nil warns", read())
end)

test("an engine joins with the port of the leader, unless the step has another address", function()
  local function joined(with)
    local leader = mocks.manager("id1", { ["GET /nodes"] = list{ { ID = "id1", Spec = {}, Status = {}, ManagerStatus = { Leader = true, Reachability = "reachable", Addr = "10.0.0.1:2400" } } },
      ["GET /swarm"] = { JoinTokens = { Manager = "m", Worker = "w" } } })
    local got = mocks.act(swarm.join, with, { node1 = leader, node2 = { ["GET /info"] = { Swarm = { LocalNodeState = "inactive" } }, ["POST /swarm/join"] = { status = 500, message = "stop" } } })
    return got.last.ListenAddr .. " " .. tostring(got.last.DataPathAddr)
  end
  same("0.0.0.0:2400 nil", joined{ node = "node2" })
  same("10.0.0.2:2500 eth1", joined{ node = "node2", listen_addr = "10.0.0.2:2500", data_path_addr = "eth1" })
end)

test("a failed join deletes only a new record with the host name and the address of its machine", function()
  local function is_deleted(host, addr, created, raft, role)
    local leader = mocks.manager("id1", { ["GET /swarm"] = { JoinTokens = { Manager = "m" } }, ["GET /version"] = {} })
    leader["GET /info"].SystemTime = "2026-01-01T12:00:00Z"
    local function reject()
      table.insert(leader["GET /nodes"], { ID = "id2", CreatedAt = "2026-01-01T" .. created .. ":00Z", ManagerStatus = raft,
        Spec = { Role = role or "manager" }, Description = { Hostname = host }, Status = { State = "ready", Addr = addr } })
      return { status = 503, message = "rejected" }
    end
    local node = { ["GET /info"] = { Name = "two", Swarm = { LocalNodeState = "inactive" } }, ["POST /swarm/join"] = reject }
    local got = mocks.act(swarm.join, { node = "node2", role = role }, { node1 = leader, node2 = node })
    return got.asked[#got.asked] == "node1 DELETE /nodes/id2"
  end
  same(true, is_deleted("two", "10.0.0.2", "12:00"))
  same(false, is_deleted("two", "10.0.0.3", "12:00"))
  same(false, is_deleted("three", "10.0.0.2", "12:00"))
  same(false, is_deleted("two", "10.0.0.2", "11:00"))
  same(false, is_deleted("two", "10.0.0.2", "12:00", { Reachability = "unreachable" }))
  same(false, is_deleted("two", "10.0.0.2", "12:00", nil, "worker")) -- a worker that has registered has joined
end)

H.run()
