-- Tests how the probe dtr.cluster reads the answers of engines and replicas: names, IDs, the variants of cluster_status, and the resulting state.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local mocks = require "mocks/replicas"
local dtr = H.family("dtr")
local E, test, same = H.env, H.test, H.same
local list = E.list
local containers, volumes, status, world = mocks.containers, mocks.volumes, mocks.status, mocks.world

local a, b, c, d, e = "aaa10e1c15b6", "000000000002", "ccc30e1c15b6", "ddd40e1c15b6", "eee50e1c15b6"
local now = "Wed, 01 May 2019 10:00:05 GMT"

local function ids(t) return table.concat(t, " ") end
local function has(text, words) assert(tostring(text):find(words, 1, true), tostring(text)) end

-- Returns three healthy replicas, one on each node. o: by ID, options for containers(); members (default: all three); and the options of status().
local function three(o)
  o = o or {}
  local engines, replicas, all = {}, {}, { a, b, c }
  for i, id in ipairs(all) do
    engines["node" .. i] = { containers = containers(id, o[id]), volumes = volumes(id) }
    replicas["10.0.0." .. i .. ":443"] = { ping = 200, status = status(o.members or E.sorted(all), o) }
  end
  engines.node4 = { volumes = list{} }
  return engines, replicas
end

-- ---- names ----------------------------------------------------------------------------------------------------------

local function found(list_of, vols) return dtr.list_replicas{ n1 = { containers = list_of, volumes = vols } } end

test("the ID of a replica is the last part of a container name, even if the host name has hyphens", function()
  for _, prefix in ipairs{ "", "/node-1", "/dtr-01.example-site" } do
    local f = found(containers("a1640e1c15b6", { prefix = prefix }))
    same("a1640e1c15b6", ids(E.keys(f)))
    same(9, E.count(f["a1640e1c15b6"].containers))
    same("running", f["a1640e1c15b6"].containers["notary-server"].state)
  end
end)

test("an ID can consist of digits only", function()
  same("000000000001", ids(E.keys(found(containers("000000000001")))))
end)

test("containers and volumes of users with names like dtr-something are ignored", function()
  local f = found(list{ { Names = list{ "/dtr-mirror-a1640e1c15b6" } }, { Names = list{ "/dtr-api-1" } }, { Names = list{ "/dtr-registry-A1640E1C15B6" } },
                        { Names = list{ "/dtr-phase2" } }, { Names = list{ "/my-dtr-api-a1640e1c15b6" } }, { Names = list{ "/dtr-01" } },
                        { Names = list{ "/dtr-api-a1640e1c15b6x" } } },
                  list{ { Name = "dtr-data" }, { Name = "dtr-rethink-copy" }, { Name = "dtr-backup-a1640e1c15b6" } })
  same(0, E.count(f))
end)

test("the label with the replica's ID is used before the container name", function()
  local f = found(list{ { Names = list{ "/dtr-rethinkdb-old" }, Labels = { ["com.docker.dtr.replica"] = a, ["com.docker.dtr.version"] = "2.7.6" }, State = "exited" } })
  same(a, ids(E.keys(f)))
  same("2.7.6", f[a].version)
  same("exited", f[a].containers.rethinkdb.state)
end)

test("the version comes from the label, else from the label of compose, else from the image", function()
  local function version(labels) return found(containers(a, { labels = labels }))[a].version end
  same("2.7.0", version{ ["com.docker.dtr.version"] = "2.7.0" })
  same("2.3.4", version{ ["com.docker.compose.project"] = "Docker Trusted Registry 2.3.4 (replica " .. a .. ")" })
  same("2.6.4", version{})
end)

test("the image of the tool comes from the replica's registry", function()
  same("docker/dtr", found(containers(a))[a].image)
  local f = found(list{ { Names = list{ "/dtr-registry-" .. a }, Image = "registry.example:5000/mirantis/dtr-registry:2.6.15", State = "running" } })
  same("registry.example:5000/mirantis/dtr", f[a].image)
  same("2.6.15", f[a].version)
end)

test("volumes without containers are found, with and without a node name", function()
  local f = found(list{}, list{ { Name = "node-1/dtr-rethink-" .. a }, { Name = "dtr-nfs-registry-" .. b } })
  same(ids{ b, a }, ids(E.keys(f)))
  same(true, f[a].volumes.rethink)
end)

-- ---- cluster_status -------------------------------------------------------------------------------------------------

test("cluster_status is parsed in its documented form, with the issues in both places", function()
  local body = { rethink_system_tables = { current_issues = list{} }, replica_health = { [a] = "OK" }, replica_timestamp = { [a] = "2019-05-01T10:00:00Z" } }
  local t = dtr.parse_cluster_status(body, now)
  same(a, ids(t.members))
  same(5, t.replicas[a].age)
  same(nil, t.sees)
  same(0, #t.issues)
  body = { current_issues = list{ { type = "table_availability", description = "some replicas are not ready. dtr_rethinkdb_" .. b } }, replica_health = { [a] = "OK" } }
  t = dtr.parse_cluster_status(body, now)
  same(1, #t.issues)
  has(t.issues[1], b)
  same(nil, t.replicas[a].age)
end)

test("members are the replicas of the tables, not the replicas with a health report", function()
  local body = status({ a, b }, { sees = { a } })
  body.replica_health[c] = "OK"
  local t = dtr.parse_cluster_status(body, now)
  same(ids{ b, a }, ids(t.members))
  same(a, ids(E.keys(t.sees)))
end)

test("server names can have hyphens, and disconnected servers are ignored", function()
  local t = dtr.parse_cluster_status({ rethink_system_tables = { server_status = list{ { name = "dtr-rethinkdb-" .. a }, { name = "dtr_rethinkdb_" .. b, status = "disconnected" } } } }, now)
  same(a, ids(E.keys(t.sees)))
  same(a, ids(t.members))
end)

test("times can have fractions and zones, and a fast clock gives no negative age", function()
  local function age(at) return dtr.parse_cluster_status({ replica_health = { [a] = "OK" }, replica_timestamp = { [a] = at } }, now).replicas[a].age end
  same(5, age("2019-05-01T12:00:00.123456789+02:00"))
  same(3605, age("2019-05-01T10:00:00+01:00"))
  same(0, age("2019-05-01T11:00:00Z"))
  same(nil, age("yesterday"))
end)

test("an invalid cluster_status is ignored", function()
  same(nil, dtr.parse_cluster_status("<html>", now))
  same(nil, dtr.parse_cluster_status({ errors = list{} }, now))
end)

-- ---- the state ------------------------------------------------------------------------------------------------------

test("three healthy replicas have the quorum, and each reports its members", function()
  local s, asked = world(three())
  same("proved", s.credentials)
  same(true, s.quorum.held)
  same(3, s.quorum.voters)
  same(3, s.quorum.healthy)
  same(false, s.cut)
  same(ids{ b, a, c }, ids(s.replicas[a].members))
  same("node2", s.replicas[b].node)
  same("10.0.0.2:443", s.replicas[b].address)
  same("2.6.4", s.version)
  same("present", s.replicas[c].volumes)
  same(5, s.replicas[c].last_good)
  same(true, s.installed)
  for _, spec in ipairs(asked) do
    same(nil, spec.method)
    same("dtr-ca.pem", spec.ca)
    same(spec.url:find("cluster_status", 1, true) and "secret" or nil, spec.password)
  end
  same(nil, s.quorum.why:find("not verified", 1, true))
end)

test("without containers and volumes, DTR is not installed", function()
  local s = world({ node1 = { volumes = list{} } }, {})
  same(false, s.installed)
  same(false, s.quorum.held)
  same(0, s.quorum.voters)
end)

test("if no engine answers, the probe fails", function()
  local ok, why = pcall(world, { node1 = false }, {})
  same(false, ok)
  has(why, "no engine answers")
end)

test("a replica is asked on its own port", function()
  local engines, replicas = three{ [a] = { port = 4443 } }
  replicas["10.0.0.1:4443"], replicas["10.0.0.1:443"] = replicas["10.0.0.1:443"], nil
  local s = world(engines, replicas)
  same(4443, s.replicas[a].port)
  same("healthy", s.replicas[a].health)
end)

test("a replica with stopped containers is unhealthy", function()
  local engines, replicas = three{ [c] = { stopped = true }, sees = { a, b }, health = { [c] = "Replica reported health too long ago" } }
  local s = world(engines, replicas)
  same("unhealthy", s.replicas[c].health)
  same(true, s.replicas[c].answers)
  same("present", s.replicas[c].volumes)
  same(true, s.replicas[c].stopped)
  same(nil, s.replicas[a].stopped)
  same(ids{ b, a, c }, ids(s.replicas[c].members))
  same(true, s.quorum.held)
  same(2, s.quorum.healthy)
  same(false, s.cut)
  has(s.replicas[c].why, "dtr-nginx is exited")
end)

test("any status of _ping except 200 means unhealthy, and the text is the evidence", function()
  for _, code in ipairs{ 503, 500, 404 } do
    local engines, replicas = three()
    replicas["10.0.0.3:443"] = { ping = code, error = "rethinkdb is away", status = 500 }
    local s = world(engines, replicas)
    same("unhealthy", s.replicas[c].health)
    has(s.replicas[c].why, "rethinkdb is away")
    same(true, s.quorum.held)
  end
end)

test("a replica is unhealthy if the others no longer get its health reports", function()
  local s = world(three{ health = { [c] = "Replica reported health too long ago" } })
  same("unhealthy", s.replicas[c].health)
end)

test("the replica on a silent machine is known from the other replicas", function()
  local engines, replicas = three{ sees = { a, b }, health = { [c] = "Replica reported health too long ago" } }
  engines.node3, replicas["10.0.0.3:443"] = false, nil
  local s = world(engines, replicas)
  same(false, s.replicas[c].answers)
  same("unknown", s.replicas[c].health)
  same("unknown", s.replicas[c].volumes)
  same("node3", s.replicas[c].node)
  same("node1 node2 node4", ids(E.keys(s.nodes)))
  same(3, s.quorum.voters)
  same(true, s.quorum.held)
  has(s.quorum.why, "node3")
end)

test("a replica is healthy if the other replicas get its reports, even if its engine is silent", function()
  local engines, replicas = three()
  engines.node3, replicas["10.0.0.3:443"] = false, nil
  local s = world(engines, replicas)
  same("healthy", s.replicas[c].health)
  same(3, s.quorum.healthy)
end)

test("a replica on an empty machine has no volumes, but is still a member", function()
  local engines, replicas = three{ sees = { a, b }, health = { [c] = "Replica reported health too long ago" } }
  engines.node3, replicas["10.0.0.3:443"] = { volumes = list{} }, nil
  local s = world(engines, replicas)
  same("absent", s.replicas[c].volumes)
  same(false, s.replicas[c].answers)
  same(nil, s.replicas[c].node)
  same(3, s.quorum.voters)
  has(s.replicas[c].why, "still count it")
  same(0, E.count(dtr.lib.absent(s, a)))
end)

test("without a quorum, replicas that run or that _ping names count as members", function()
  local engines, replicas = three()
  engines.node2, engines.node3, replicas["10.0.0.2:443"], replicas["10.0.0.3:443"] = false, false, nil, nil
  replicas["10.0.0.1:443"] = { ping = 503, error = "The following replicas are unhealthy: " .. b .. "; Reasons: too long ago: 2019-05-01T10:00:00Z; Replicas " .. a ..
    ", " .. c .. " are still healthy.", status = 500 }
  local s = world(engines, replicas)
  same(false, s.quorum.held)
  same(3, s.quorum.voters)
  same(ids{ b, a, c }, ids(E.keys(s.replicas)))
  same(false, s.replicas[b].answers)
  same("unproved", s.credentials)
  same(2, E.count(dtr.lib.absent(s, a)))
  has(s.quorum.why, "node2, node3")
end)

test("volumes without containers can be repaired if there is no quorum, otherwise they are leftovers", function()
  local engines = { node1 = { volumes = volumes(a) }, node2 = { volumes = list{} } }
  local s = world(engines, {})
  same("unhealthy", s.replicas[a].health)
  same("present", s.replicas[a].volumes)
  same(a, dtr.repair_candidates(s)[1].id)
  engines = three{ members = { a } }
  engines.node2, engines.node3 = { volumes = volumes(b) }, { volumes = volumes(c) }
  s = world(engines, { ["10.0.0.1:443"] = { ping = 200, status = status{ a } } })
  same(a, ids(E.keys(s.replicas)))
  same("node2", s.leftovers[b])
  same(ids{ b, c, a }, ids(dtr.ids(dtr.leftovers(s))))
  local after = E.copy(s)
  dtr.destroy.effect({ dtr = after }, { replica = b }, { dtr = s })
  same(nil, after.leftovers[b])
  same(true, after.installed)
  same(1, s.quorum.voters)
  same(true, s.quorum.held)
end)

test("containers that no member counts are not a member", function()
  local engines, replicas = three{ members = { a, b }, sees = { a, b } }
  replicas["10.0.0.3:443"] = { ping = 503, error = "no rethinkdb", status = 500 }
  local s = world(engines, replicas)
  same(0, #s.replicas[c].members)
  same(2, s.quorum.voters)
  same(true, s.quorum.held)
end)

test("two old replicas that return after a repair still count each other, and could form a quorum", function()
  local engines, replicas = three()
  replicas["10.0.0.1:443"].status = status{ a }
  local function away(...) return "some replicas are not ready. The following servers are not reachable: dtr_rethinkdb_" .. table.concat({ ... }, ", dtr_rethinkdb_") end
  replicas["10.0.0.2:443"] = { ping = 503, error = away(a, c), status = 500 }
  replicas["10.0.0.3:443"] = { ping = 503, error = away(a, b), status = 500 }
  local s = world(engines, replicas)
  same(ids{ b, a, c }, ids(s.replicas[c].members))
  same(a, ids(s.replicas[a].members))
  assert(dtr.lib.rivals(s, dtr.lib.view(s)))
  same(false, (dtr.quorum.holds{ dtr = s }))
end)

test("a running database that the other replicas do not see is behind a network cut", function()
  local engines, replicas = {}, {}
  local all = E.sorted{ a, b, c, d, e }
  for i, id in ipairs{ a, b, c, d, e } do
    engines["node" .. i] = { containers = containers(id), volumes = volumes(id) }
    replicas["10.0.0." .. i .. ":443"] = i <= 3 and { ping = 200, status = status(all, { sees = { a, b, c }, health = { [d] = "too long ago", [e] = "too long ago" } }) } or
      { ping = 503, error = "rethinkdb: no majority", status = 500 }
  end
  engines.node6 = { volumes = list{} }
  local s = world(engines, replicas)
  same(true, s.cut)
  same("a", s.replicas[a].side)
  same("b", s.replicas[d].side)
  same("b", s.replicas[e].side)
  same("a", s.nodes.node1.side)
  same(nil, s.nodes.node4.side)
  same(nil, s.nodes.node6.side)
  same(5, s.quorum.voters)
  same(3, s.quorum.healthy)
  same(true, s.quorum.held)
end)

test("a running container of DTR's tool is reported, and a stopped one is not", function()
  local engines, replicas = three()
  engines.node3.containers[10] = { Names = list{ "/dtr-phase2" }, State = "running" }
  engines.node2.containers[10] = { Names = list{ "/dtr-phase2" }, State = "exited" }
  engines.node4.containers = list{ { Names = list{ "/quorate-dtr-tool" }, State = "running" } }
  local s = world(engines, replicas)
  same("dtr-phase2", s.busy.node3)
  same("quorate-dtr-tool", s.busy.node4)
  same(2, E.count(s.busy))
  same(3, E.count(s.replicas))
end)

test("credentials can be missing, refused or proved, and the state has all facts that are still known", function()
  local engines, replicas = three()
  local s = world(engines, replicas, { nobody = true })
  same("missing", s.credentials)
  same(true, s.quorum.held)
  for _, x in E.pairs(replicas) do x.status = 401 end
  s = world(engines, replicas)
  same("refused", s.credentials)
  same(3, s.quorum.voters)
  has(s.quorum.why, "refused")
end)

test("volumes are unknown if they cannot be listed, and corrupt if the database reports it", function()
  local engines, replicas = three{ [b] = { stopped = { "rethinkdb" } } }
  engines.node1.volumes = false
  engines.node2.log = "loading\nError: the metablock is Corrupted: checksum\n"
  replicas["10.0.0.2:443"] = { ping = 503, error = "rethinkdb", status = 500 }
  local s = world(engines, replicas)
  same("unknown", s.replicas[a].volumes)
  same("corrupt", s.replicas[b].volumes)
  for _, x in ipairs(engines.node2.containers) do x.State, x.Status = "running", "Up 3 seconds" end
  same("corrupt", world(engines, replicas).replicas[b].volumes)
  replicas["10.0.0.2:443"].ping = 200
  same("present", world(engines, replicas).replicas[b].volumes)
end)

test("credentials are not sent to a UCP with an untrusted certificate", function()
  local engines, replicas = three()
  same("untrusted", world(engines, replicas, { ucp = { ok = false, failure = "tls", message = "SSL certificate problem: unable to get local issuer certificate" } }).credentials)
  same("proved", world(engines, replicas, { ucp = { ok = false, failure = "tls", message = "connection reset by peer" } }).credentials)
  same("proved", world(engines, replicas, { ucp = { ok = false, failure = "connect", message = "refused" } }).credentials)
end)

test("a replica is verified by the name in the site or by its address before it gets the password", function()
  local engines, replicas = three()
  local s, asked = world(engines, replicas, { certified = "10.0.0.1:443" })
  local verified = 0
  for _, spec in ipairs(asked) do
    same(spec.password ~= nil, spec.ca ~= nil and spec.url:find("cluster_status", 1, true) ~= nil)
    if spec.ca and spec.url:find("//10.0.0.1:", 1, true) then verified = verified + 1 end
  end
  same(2, verified)
  has(s.quorum.why, "not verified")
  same("proved", s.credentials)
  same(3, s.quorum.healthy)
  s, asked = world(engines, replicas, { dtr = { url = "https://dtr.example" } })
  for _, spec in ipairs(asked) do same(nil, spec.password) end
  same("unproved", s.credentials)
  s = world(engines, replicas, { dtr = { url = "https://dtr.example", insecure = true } })
  same("proved", s.credentials)
end)

test("if no replica can check the credentials, UCP checks them", function()
  local function credentials(login) return world({ node1 = { volumes = volumes(a) } }, {}, { login = login }).credentials end
  same("proved", credentials{ ok = true, status = 200 })
  same("refused", credentials{ ok = false, status = 401 })
  same("unproved", credentials{ ok = false, failure = "timeout" })
end)

test("the URL in the site is used if the engines show no replica", function()
  local s = world({ node1 = false, node2 = false }, { ["dtr.example:443"] = { ping = 200, status = status({ a, b, c }) } },
    { dtr = { url = "https://dtr.example/", ca = "dtr-ca.pem" } })
  same("proved", s.credentials)
  same(3, E.count(s.replicas))
  same("healthy", s.replicas[a].health)
  same(true, s.installed)
end)

H.run()
