-- Tests how the probe ucp.cluster reads the answers of engines, the swarm and UCP's managers.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local listing = require "mocks/listing"
local E, test, same = H.env, H.test, H.same
H.libs.docker = {}
local ucp = H.family("ucp")
local list = E.list

-- ---- mocks ---------------------------------------------------------------------------------------------------------

local function has(text, words) assert(tostring(text):find(words, 1, true), tostring(text)) end

local function container(name, o)
  o = o or {}
  return { Names = list{ "/" .. name }, Image = o.image or "docker/" .. name .. ":3.1.4", State = o.state or "running", Labels = o.labels or {}, Ports = o.ports or list{} }
end

-- Returns the engine of a manager with UCP. o: kv, auth (state of that container; false: it is missing), only_volumes (no containers), plain (no UCP), error
-- (of the swarm), remote (RemoteManagers), port (of UCP).
local function manager(id, o)
  o = o or {}
  local e = { swarm = { NodeID = id, LocalNodeState = "active", ControlAvailable = true, Cluster = { ID = "cluster1" }, Error = o.error or "",
                        RemoteManagers = o.remote or list{} }, containers = list{}, volumes = list{} }
  if o.error then e.swarm.Cluster = { ID = "" } end
  if o.plain then return e end
  e.volumes = list{ { Name = "ucp-kv" }, { Name = "ucp-auth-store-data" }, { Name = "my-ucp-data" } }
  if o.only_volumes then return e end
  e.containers = list{ container("ucp-controller", { ports = list{ { PrivatePort = 8080, PublicPort = o.port or 443 } }, labels = { ["com.docker.ucp.InstanceID"] = "INST" } }),
                       container("ucp-proxy"), container("ucp-reconcile", { state = "exited" }), container("web-ucp-front") }
  if o.kv ~= false then table.insert(e.containers, container("ucp-kv", { state = o.kv })) end
  if o.auth ~= false then table.insert(e.containers, container("ucp-auth-store", { state = o.auth })) end
  return e
end
local function worker(id)
  return { swarm = { NodeID = id, LocalNodeState = "active", ControlAvailable = false, RemoteManagers = list{} }, containers = list{ container("ucp-proxy") }, volumes = list{ { Name = "ucp-node-certs" } } }
end
local function record(i, role, state, o)
  return { ID = "id" .. i, Spec = { Role = role }, Description = { Hostname = "host" .. i }, Status = { State = state, Addr = "10.0.0." .. i, Message = o and o.message },
           ManagerStatus = role == "manager" and { Addr = "10.0.0." .. i .. ":2377" } or nil }
end

-- Returns the engine of a node that runs MKE 3.8.10, and the services of its swarm. o: as for `manager`.
local function mke(i, role, o)
  local there = listing("ucp-3.8", "mirantis/", "3.8.10", role)
  local e = manager("id" .. i, { plain = true, error = o and o.error, remote = o and o.remote })
  e.swarm.ControlAvailable = role == "manager"
  e.containers, e.volumes = there.containers, there.volumes
  return e, there.services
end

local agent = { Spec = { Name = "ucp-agent", TaskTemplate = { ContainerSpec = { Image = "docker/ucp-agent:3.1.4@sha256:01" } } } }

-- Runs the probe. In the list `engines`, false stands for an engine that does not answer. `o` has these fields:
--   nodes, services, tasks   the lists of the leader
--   pings                    for each node number, an HTTP status or false
--   login                    the HTTP status of the login
--   site                     the site
--   other_name               whether UCP's certificate is for a different host name
--   front                    for each path, the answer at UCP's URL in the site
local function look(engines, o)
  o = o or {}
  local asked = list{}
  local ctx = { nodes = {}, run = {}, site = o.site or { ucp = { url = "https://ucp.example", username = "admin", password = "secret", ca = "ca.pem" } } }
  for i = 1, #engines do ctx.nodes["node" .. i] = { name = "node" .. i, address = "10.0.0." .. i } end
  function ctx.fail(message) error(message, 0) end
  function ctx.all(t) local r = {} for k, fn in E.pairs(t) do r[k] = fn() end return r end
  function ctx.docker(name)
    local e = engines[tonumber(name:sub(5))]
    return { get = function(_, path)
      if not e then return { ok = false, failure = "connect", message = "connection refused" } end
      local function ok(b) return { ok = true, status = 200, body = b } end
      if path == "/_ping" then return ok("OK") end
      if path == "/info" then return ok({ Name = name, Swarm = e.swarm }) end
      if path:find("^/containers/json") then return ok(e.containers) end
      if path:find("^/volumes") then return ok({ Volumes = e.volumes }) end
      if not e.swarm.ControlAvailable or e.swarm.Error ~= "" then return { ok = false, status = 503, message = "no leader" } end
      if path:find("^/services") then return ok(o.services or list{}) end
      if path:find("^/tasks") then return ok(o.tasks or list{}) end
      return ok(o.nodes or list{})
    end }
  end
  function ctx.http(spec)
    asked[#asked + 1] = spec
    if spec.ca and o.other_name then return { ok = false, failure = "tls", message = "no alternative certificate subject name matches" } end
    local path = spec.url:match("^https://ucp%.example(/.*)$")
    if path and o.front then return { ok = o.front[path] ~= nil, status = o.front[path] and 200 or 404, body = o.front[path], message = "not found" } end
    local i = tonumber(spec.url:match("^https://10%.0%.0%.(%d+):%d+/_ping$"))
    local status = o.pings and o.pings[i]
    if not status then return { ok = false, failure = "connect", message = "connection refused" } end
    return { ok = status == 200, status = status, message = "status " .. status .. " without a text" }
  end
  function ctx.login(spec)
    asked.login = spec
    if o.login == 200 then return { ok = true, status = 200 } end
    return { ok = false, status = o.login, message = "no" }
  end
  local u = ucp.cluster.run(ctx, {})
  same(nil, H.misfit(ucp.cluster.schema, u))
  return u, asked
end

local three = list{ record(1, "manager", "ready"), record(2, "manager", "ready"), record(3, "manager", "ready"), record(4, "worker", "ready", { message = "Healthy UCP worker" }) }
local all_well = { [1] = 200, [2] = 200, [3] = 200 }

-- ---- containers and volumes ----------------------------------------------------------------------------------------

test("three healthy managers are reported, and the user can sign in", function()
  local u, asked = look({ manager("id1"), manager("id2"), manager("id3"), worker("id4") }, { nodes = three, services = list{ agent }, pings = all_well, login = 200,
    tasks = list{ { DesiredState = "running", Status = { State = "running" } }, { DesiredState = "running", Status = { State = "pending" } }, { DesiredState = "shutdown", Status = { State = "failed" } } } })
  same(true, u.installed)
  same("3.1.4", u.version)
  same("INST", u.id)
  same("https://ucp.example", u.url)
  same("proved", u.credentials)
  same("admin", asked.login.username)
  same(true, (ucp.lib.well(u)))
  same("UCP 3.1.4", ucp.heading(u))
  same("node1, node2, node3. ucp-kv on 3 of 3 managers, 2 needed: quorum", ucp.picture(u))
  same(2, u.agents.desired)
  same(1, u.agents.running)
  same("Healthy UCP worker", u.nodes.host4)
  same(nil, u.managers.node4)
  same(7, u.leftovers.node1, "five containers and two volumes")
  same(2, u.leftovers.node4)
end)

test("a manager with another name in its certificate is asked, but gets no secrets", function()
  local u, asked = look({ manager("id1") }, { nodes = list{ record(1, "manager", "ready") }, services = list{ agent }, pings = { [1] = 200 }, other_name = true, login = 200 })
  same("healthy", u.managers.node1.ping)
  same("ca.pem", asked[1].ca)
  same(nil, asked[1].insecure)
  same(true, asked[2].insecure)
  for _, spec in ipairs(asked) do same(nil, spec.password) end
end)

test("a controller is asked on its own port", function()
  local _, asked = look({ manager("id1", { port = 4443 }) }, { nodes = list{ record(1, "manager", "ready") }, services = list{ agent }, pings = { [1] = 200 }, login = 200 })
  same("https://10.0.0.1:4443/_ping", asked[1].url)
  _, asked = look({ manager("id1", { port = 4443 }), false }, { nodes = list{ three[1], three[2] }, services = list{ agent }, pings = { [1] = 200 } })
  same("https://10.0.0.2:4443/_ping", asked[2].url, "the engine does not answer, but the controller may")
end)

test("a member that is down is counted and reported", function()
  local u = look({ manager("id1"), manager("id2"), false, worker("id4") }, { nodes = list{ three[1], three[2], record(3, "manager", "down"), three[4] },
    services = list{ agent }, pings = { [1] = 200, [2] = 200 }, login = 200 })
  same(false, u.managers.node3.answers)
  same("unknown", u.managers.node3.kv)
  same("silent", u.managers.node3.ping)
  same(3, u.quorum.voters)
  same(true, u.quorum.held)
  same(nil, u.leftovers.node3)
  same(false, (ucp.lib.well(u)))
end)

test("without a quorum of the swarm, UCP is found by its containers, and its members by the managers' addresses", function()
  local remote = list{ { NodeID = "id1", Addr = "10.0.0.1:2377" }, { NodeID = "id2", Addr = "10.0.0.2:2377" }, { NodeID = "id3", Addr = "10.0.0.3:2377" } }
  local u = look({ manager("id1", { error = "The swarm does not have a leader.", remote = remote }), false, false, worker("id4") }, { pings = { [1] = 500 } })
  same(true, u.installed)
  has(u.why, "ucp-proxy on node1")
  same("3.1.4", u.version)
  same(3, u.quorum.voters)
  same(false, u.quorum.held)
  same("unhealthy", u.managers.node1.ping)
  same(nil, u.agents)
  same("unproved", u.credentials)
  has(u.managers.node1.why, "500")
end)

test("after a new cluster was forced, an unhealthy manager has no quorum of UCP", function()
  local u = look({ manager("id1"), false, false }, { nodes = list{ record(1, "manager", "ready") }, services = list{ agent }, pings = { [1] = 500 } })
  same(1, u.quorum.voters)
  same(1, u.quorum.answering)
  same(false, u.quorum.held)
  has(u.quorum.why, "no manager's /_ping is healthy")
  same(false, u.auth.held)
end)

test("managers with unreachable engines count as healthy if they report it themselves", function()
  local u = look({ manager("id1"), false, false }, { nodes = three, services = list{ agent }, pings = all_well })
  same("unproved", u.credentials)
  same("unknown", u.managers.node2.auth)
  same("healthy", u.managers.node2.ping)
  same(true, u.auth.held)
  same(3, u.auth.answering)
  same(false, ucp.has_lost_quorum(u))
end)

test("managers with a closed port are judged by their containers", function()
  local u = look({ manager("id1"), manager("id2"), manager("id3") }, { nodes = list{ three[1], three[2], three[3] }, services = list{ agent } })
  same("silent", u.managers.node1.ping)
  same(true, u.quorum.held)
  same(false, (ucp.lib.well(u)))
end)

test("the two databases of UCP are reported separately when they are stopped", function()
  local u = look({ manager("id1", { auth = "exited" }), manager("id2", { kv = "restarting", auth = false }), manager("id3", { only_volumes = true }) },
    { nodes = list{ three[1], three[2], three[3] }, services = list{ agent } })
  same("running", u.managers.node1.kv)
  same("stopped", u.managers.node1.auth)
  same("stopped", u.managers.node2.kv)
  same("stopped", u.managers.node2.auth)
  same("stopped", u.managers.node3.kv)
  same(false, u.quorum.held)
  same(1, u.quorum.answering)
end)

test("a swarm without UCP is reported, with the number of leftovers", function()
  local left = worker("id4")
  left.containers = list{}
  local u = look({ manager("id1", { plain = true }), manager("id2", { plain = true }), manager("id3", { plain = true }), left }, { nodes = three })
  same(false, u.installed)
  has(u.why, "the swarm has no service that sets up UCP, and no machine that answers has containers or volumes of a UCP manager")
  same("absent", u.managers.node1.kv)
  same(0, u.leftovers.node1)
  same(1, u.leftovers.node4)
  same("node4 (1)", ucp.leftovers(u))
  same("UCP is not installed", ucp.problem_summary(u))
end)

test("the finished task of the uninstallation is not a leftover", function()
  local m = manager("id1", { plain = true })
  m.containers = list{ container("ucp-uninstall-agent.id1.x1", { state = "exited", labels = { ["com.docker.swarm.task"] = "" } }),
                       container("ucp-agent.id1.x2", { state = "running", labels = { ["com.docker.swarm.task"] = "" } }) }
  local u = look({ m }, { nodes = list{ record(1, "manager", "ready") } })
  same(1, u.leftovers.node1)
end)

-- ---- whether UCP is installed -----------------------------------------------------------------------------------------------

-- Checks that the probe does not decide whether UCP is installed. Returns the state.
local function undecided(doubt, words, engines, o)
  local u = look(engines, o)
  same("unobserved", E.type(u.installed))
  same(doubt, u.doubt)
  has(select(2, E.seen(u, "installed")), words)
  has(ucp.picture(u), "not known whether UCP is installed")
  has(ucp.problem_summary(u), words)
  assert(not ucp.lib.advice(u):find("restore", 1, true))
  return u
end

test("MKE 3.8 is installed, because its services and databases exist", function()
  local first, services = mke(1, "manager")
  local u, asked = look({ first, (mke(2, "manager")), (mke(3, "manager")), (mke(4, "worker")) },
    { nodes = three, services = services, pings = all_well, login = 200 })
  same(true, u.installed)
  has(u.why, "ucp-manager-agent")
  same("3.8.10", u.version)
  same("UCP 3.8.10", ucp.heading(u))
  same("node1, node2, node3. ucp-kv on 3 of 3 managers, 2 needed: quorum", ucp.picture(u))
  same(nil, u.managers.node4)
  same("https://10.0.0.1:443/_ping", asked[1].url, "port 6443 is for Kubernetes")
  assert(u.leftovers.node4 > 0)
end)

test("without a quorum of the swarm, MKE 3.8 is found by its containers", function()
  local remote = list{ { NodeID = "id1", Addr = "10.0.0.1:2377" }, { NodeID = "id2", Addr = "10.0.0.2:2377" }, { NodeID = "id3", Addr = "10.0.0.3:2377" } }
  local u = look({ (mke(1, "manager", { error = "The swarm does not have a leader.", remote = remote })), false, false }, { pings = { [1] = 500 } })
  same(true, u.installed)
  same("3.8.10", u.version)
  same(false, u.quorum.held)
end)

test("an old service ucp-agent that an upgrade left behind does not change the version", function()
  local first, services = mke(1, "manager")
  table.insert(services, 1, agent)
  same("3.8.10", look({ first }, { nodes = list{ three[1] }, services = services, pings = { [1] = 200 } }).version)
end)

test("a healthy manager shows that UCP is installed, even if no service has a known name", function()
  local u = look({ (mke(1, "manager")) }, { nodes = list{ record(1, "manager", "ready") }, pings = { [1] = 200 }, login = 200 })
  same(true, u.installed)
  has(u.why, "ucp-controller on node1 is healthy")
  same("", ucp.problem_summary(u))
end)

test("containers without a service, on an unhealthy manager, do not show whether UCP is installed", function()
  local u = undecided("parts", "node1 has the container ucp-controller", { manager("id1") }, { nodes = list{ three[1] }, pings = { [1] = 500 } })
  same(true, ucp.needs_uninstall(u))
end)

test("a service without any container of a manager does not show whether UCP is installed", function()
  local u = undecided("parts", "the service ucp-agent", { manager("id1", { plain = true }) }, { nodes = list{ three[1] }, services = list{ agent } })
  same(true, ucp.needs_uninstall(u))
end)

test("if no manager of the swarm answers, machines that do not answer could have UCP", function()
  local fresh = manager("", { plain = true })
  fresh.swarm.ControlAvailable, fresh.swarm.LocalNodeState = false, "inactive"
  local u = undecided("silence", "could have UCP: node2, node3", { fresh, false, false })
  same(false, ucp.needs_uninstall(u))
end)

test("if UCP's URL is healthy, but no machine has UCP, the site is wrong or incomplete", function()
  undecided("url", "https://ucp.example answers like UCP", { manager("id1", { plain = true }) }, { nodes = list{ three[1] }, front = { ["/_ping"] = "OK" } })
end)

test("MKE 4 is another product", function()
  local page = "<!doctype html><html></html>"
  for _, ping in ipairs{ false, page } do
    local u = undecided("product", "https://ucp.example answers like MKE 4, and not like UCP", { manager("id1", { plain = true }) },
      { nodes = list{ three[1] }, front = { ["/_ping"] = ping or nil, ["/quorate-no-such-page"] = ping or nil, ["/api/auth/v1/docs"] = "the API" } })
    same("MKE 4", u.other)
  end
end)

test("a load balancer that gives every path the same answer shows nothing about the product", function()
  for _, text in ipairs{ "OK", "<html>maintenance</html>" } do
    local front = { ["/_ping"] = text, ["/quorate-no-such-page"] = text, ["/api/auth/v1/docs"] = text }
    same(false, look({ manager("id1", { plain = true }) }, { nodes = list{ three[1] }, front = front }).installed)
  end
end)

test("new machines have neither a swarm nor UCP", function()
  local fresh = { swarm = { NodeID = "", LocalNodeState = "inactive", ControlAvailable = false, Error = "", RemoteManagers = list{} }, containers = list{}, volumes = list{} }
  local u = look({ fresh, E.copy(fresh) })
  same(false, u.installed)
  same(0, E.count(u.managers))
  same(0, E.count(ucp.lib.left(u)))
end)

test("a running tool of UCP is reported, and does not count as UCP", function()
  local m = manager("id1", { plain = true })
  m.containers = list{ container("ucp", { state = "running" }) }
  local u = look({ m }, { nodes = list{ record(1, "manager", "ready") } })
  same("running", u.busy.node1)
  same(true, ucp.lib.busy(u))
  same(0, u.leftovers.node1)
end)

-- ---- credentials ---------------------------------------------------------------------------------------------------

test("credentials can be refused, missing or impossible to check", function()
  local o = { nodes = list{ record(1, "manager", "ready") }, services = list{ agent }, pings = { [1] = 200 }, login = 401 }
  same("refused", look({ manager("id1") }, o).credentials)
  o.login = 500
  same("unproved", look({ manager("id1") }, o).credentials)
  o.site = { ucp = { url = "https://ucp.example" } }
  same("missing", look({ manager("id1") }, o).credentials)
  o.site = {}
  same("missing", look({ manager("id1") }, o).credentials)
end)

test("if no engine answers, the probe fails, and says if another product answers", function()
  local ok, why = pcall(look, { false, false })
  same(false, ok)
  has(why, "no engine answers")
  ok, why = pcall(look, { false, false }, { front = { ["/api/auth/v1/docs"] = "docs" } })
  same(false, ok)
  has(why, "https://ucp.example answers like MKE 4, which is another product")
end)

H.run()
