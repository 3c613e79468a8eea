-- Builds the answers of Docker engines and DTR replicas, and runs the probe dtr.cluster on these answers.

local H = require "harness"
local dtr = H.family("dtr")
local E, list = H.env, H.env.list
local mocks = {}

local components = { "api", "garant", "jobrunner", "nginx", "notary-server", "notary-signer", "registry", "rethinkdb", "scanningstore" }
local images = { rethinkdb = "rethink", scanningstore = "postgres" }
local now = "Wed, 01 May 2019 10:00:05 GMT"

-- Returns the containers of a replica in the form of GET /containers/json.
function mocks.containers(id, o)
  o = o or {}
  local r = list{}
  for i, k in ipairs(components) do
    local state = o.stopped and (o.stopped == true or E.contains(o.stopped, k)) and "exited" or "running"
    r[i] = { Id = k .. id, Names = list{ (o.prefix or "") .. "/dtr-" .. k .. "-" .. id }, State = state, Status = "Up 2 hours",
             Image = "docker/dtr-" .. (images[k] or k) .. ":2.6.4", Labels = k == "rethinkdb" and (o.labels or {}) or {},
             Ports = k == "nginx" and state == "running" and list{ { PrivatePort = 80, PublicPort = 80, Type = "tcp" },
                                           { PrivatePort = 443, PublicPort = o.port or 443, Type = "tcp" } } or list{} }
  end
  return r
end

function mocks.volumes(id)
  local r = list{}
  for i, k in ipairs{ "ca", "notary", "postgres", "registry", "rethink" } do r[i] = { Name = "dtr-" .. k .. "-" .. id } end
  return r
end

function mocks.status(members, o)
  o = o or {}
  local shards, servers = list{}, list{}
  for i, id in ipairs(members) do shards[i] = "dtr_rethinkdb_" .. id end
  for i, id in ipairs(o.sees or members) do servers[i] = { name = "dtr_rethinkdb_" .. id } end
  local health, at = {}, {}
  for _, id in ipairs(members) do
    health[id], at[id] = o.health and o.health[id] or "OK", o.at and o.at[id] or "2019-05-01T10:00:00Z"
  end
  return { rethink_system_tables = { current_issues = list{}, server_status = servers,
                                     table_config = list{ { db = "dtr2", name = "repositories", shards = list{ { replicas = shards } } } } },
           replica_health = health, replica_timestamp = at, gc_lock_holder = "" }
end

-- Runs the probe. engines: by node, { containers =, volumes = (false: refused), log =, answers = (other bodies, by path) }, or false if the engine does not
-- answer.
-- replicas: by "address:port", { ping = HTTP status, error = text of the ping, status = body of cluster_status, or an HTTP status }.
-- o: nobody (the site has no UCP), dtr (replaces site.dtr), login (answer to the login), ucp (answer of UCP), certified (the host name in DTR's certificate).
function mocks.world(engines, replicas, o)
  o = o or {}
  local asked = {}
  local ctx = { nodes = {}, site = { ucp = not o.nobody and { url = "https://ucp.example", username = "admin", password = "secret" } or nil,
                                     dtr = o.dtr or { url = "https://dtr.example", ca = "dtr-ca.pem" } }, run = {} }
  local i = 0
  for name in E.pairs(engines) do
    i = i + 1
    ctx.nodes[name] = { name = name, address = "10.0.0." .. i }
  end
  function ctx.fail(message) error(message, 0) end
  function ctx.all(t) local r = {} for k, fn in E.pairs(t) do r[k] = fn() end return r end
  function ctx.docker(name)
    return { get = function(_, path)
      local x = engines[name]
      if not x then return { ok = false, failure = "connect", message = "connection refused" } end
      if path == "/_ping" then return { ok = true, status = 200, body = "OK" } end
      if path:find("^/containers/json") then return { ok = true, status = 200, body = x.containers or list{} } end
      if path:find("^/volumes") then
        if x.volumes == false then return { ok = false, status = 403, message = "denied by policy" } end
        return { ok = true, status = 200, body = { Volumes = x.volumes } }
      end
      if x.answers and x.answers[path] then return { ok = true, status = 200, body = x.answers[path] } end
      return { ok = true, status = 200, body = x.log or "" }
    end }
  end
  function ctx.login(spec)
    H.same("secret", spec.password)
    return o.login or { ok = false, failure = "connect", message = "connection refused" }
  end
  function ctx.http(spec)
    local at, path = spec.url:match("^https://([^/]+)(/.*)$")
    if at == "ucp.example" then
      H.same(nil, spec.password)
      return o.ucp or { ok = true, status = 200 }
    end
    asked[#asked + 1] = spec
    if spec.ca and at ~= (o.certified or "dtr.example") then return { ok = false, failure = "tls", message = "no such name in the certificate" } end
    at = spec.connect or at
    local x = replicas[at]
    if not x then return { ok = false, failure = "connect", message = "connection refused" } end
    if path == "/_ping" then
      local body = { Healthy = x.ping == 200, Error = x.error or "" }
      return { ok = x.ping == 200, status = x.ping, body = body, date = now, message = "status " .. x.ping .. " without a text" }
    end
    if type(x.status) ~= "table" then return { ok = false, status = x.status or 500, message = "internal server error" } end
    return { ok = true, status = 200, body = x.status, date = now }
  end
  local got = dtr.cluster.run(ctx, {})
  H.same(nil, H.misfit(dtr.cluster.schema, got))
  return got, asked
end

return mocks
