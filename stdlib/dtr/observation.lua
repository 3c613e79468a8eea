-- Sends requests to engines and replicas, and parses their answers.

local with_engine = library "docker/nodes".with_engine
local address, products = library "common/address", library "products"
local observation = {}

local function replica_id(s)
  return type(s) == "string" and #s == 12 and not string.find(s, "[^0-9a-f]") and s or nil
end

-- "/node-1/dtr-notary-server-a1640e1c15b6" → "notary-server", "a1640e1c15b6"; nil if the name does not belong to DTR. `what`: "containers" or "volumes"
local function parts(name, what)
  local last = string.match(tostring(name), "([^/]*)$")
  local component, id = string.match(last, "^dtr%-(.+)%-([^-]+)$")
  local function known(rows) return any(rows, function(row) return row.value == component end) end
  if not component or not (known(products.dtr[what]) or known(products.dtr["old_" .. what])) then return nil end
  return component, replica_id(id)
end

-- Reads the version and the ID from the label com.docker.compose.project, for releases without the labels com.docker.dtr.version and com.docker.dtr.replica
-- (https://github.com/Mirantis/launchpad/blob/0130e2786971/pkg/msr/msr.go). The label is a sentence. Its fourth word is the version, and its last word is the
-- ID with ")".
local function sentence(text)
  local words = {}
  for word in string.gmatch(tostring(text or ""), "%S+") do words[#words + 1] = word end
  local version = words[4] and string.match(words[4], "^v?(%d+%.%d+[%w.%-]*)$")
  return version, words[1] and replica_id(string.match(words[#words], "^%(?([0-9a-f]+)%)$"))
end

-- "registry.example:5000/docker/dtr-rethink:2.6.4" → "registry.example:5000/docker/dtr", "2.6.4"
local function reference(image)
  local path, tag = string.match(tostring(image), "^(.*):([^/:@]+)$")
  local base = string.match(path or tostring(image), "^(.*dtr)%-%w[%w%-]*$")
  return base, tag
end

local function container(to, node, c)
  local component, id
  for _, name in ipairs(c.Names or {}) do
    local k, i = parts(name, "containers")
    if k then component, id = k, i end
  end
  if not component then return end
  local labels = c.Labels or {}
  local version, told = sentence(labels["com.docker.compose.project"])
  id = replica_id(labels["com.docker.dtr.replica"]) or id or told
  if not id then return end
  local r = to(id, node)
  local base, tag = reference(c.Image)
  r.containers[component] = { id = c.Id, state = c.State or "unknown", status = c.Status }
  r.version = labels["com.docker.dtr.version"] or r.version or version
  r.tag, r.image = r.tag or tag, r.image or base
  if component == "nginx" then
    for _, p in ipairs(c.Ports or {}) do
      local key = p.PrivatePort == 443 and "port" or p.PrivatePort == 80 and "http_port"
      if key and math.tointeger(p.PublicPort) and p.PublicPort > 0 then r[key] = math.tointeger(p.PublicPort) end
    end
  end
end

-- Whether a container with this name runs DTR's tool. quorate starts the tool as quorate-dtr-tool (see dtr.run_tool), and assumes that the container of the
-- tool's second phase has the name dtr-phase2.
local function is_tool(name) -- source: https://github.com/PacktPublishing/Docker-Certified-Associate-DCA-Exam-Guide/blob/98d5733d3ffd/chapter13/Readme.md
  local last = string.match(tostring(name), "([^/]*)$")
  return last == "dtr-phase2" or string.find(last, "^quorate%-dtr%-") ~= nil
end

-- Finds the containers and volumes of DTR by their names. An engine lists a container as `/dtr-api-ID`, and UCP lists it as `NODE/dtr-api-ID`
-- (https://docs.mirantis.com/containers/v2.1/dockeree-products/dtr/dtr-admin/disaster-recovery/repair-a-single-replica.html). NODE can contain hyphens. ID has
-- 12 hexadecimal digits. The function ignores other names that begin with dtr-.
observation.list_replicas = func {
  summary = "list_replicas(engines) → { [ID] = { node, containers, volumes, version, image, port } } and { [node] = running container of DTR's tool }; " ..
    "`engines` has the answer of each engine",
  call = function(engines)
    local all, busy = {}, {} -- all[ID][node]: the replica's containers and volumes on this node. busy[node]: name of the tool's container
    local function to(id, node)
      all[id] = all[id] or {}
      all[id][node] = all[id][node] or { node = node, containers = {}, volumes = {} }
      return all[id][node]
    end
    for node, e in pairs(engines) do
      for _, c in ipairs(e.containers or {}) do
        container(to, node, c)
        for _, name in ipairs(c.Names or {}) do
          if c.State == "running" and is_tool(name) then busy[node] = string.match(name, "([^/]*)$") end
        end
      end
      for _, v in ipairs(e.volumes or {}) do
        local kind, id = parts(v.Name, "volumes")
        if id then to(id, node).volumes[kind] = true end
      end
    end
    -- If several nodes have volumes or containers of a replica, choose the node with the most containers of this replica.
    local r = {}
    for id, nodes in pairs(all) do
      for _, x in pairs(nodes) do
        if not r[id] or count(x.containers) > count(r[id].containers) then r[id] = x end
      end
      r[id].version, r[id].tag = r[id].version or r[id].tag, nil
    end
    return r, busy
  end,
}

local ping_timeout, engine_timeout, http_timeout = 6, 20, 12
local only_dtr = "filters=%7B%22name%22%3A%5B%22dtr-%22%5D%7D" -- {"name":["dtr-"]}: only names that contain dtr-
local with_others = "filters=%7B%22name%22%3A%5B%22dtr-%22%2C%22msr-api-%22%2C%22harbor-core%22%5D%7D" -- also the containers in products.others

local function words(answer)
  if answer.status then return tostring(answer.status) .. ": " .. tostring(answer.message or "no text") end
  return "no answer (" .. tostring(answer.message or answer.failure) .. ")"
end

local function ask_engine(ctx, name)
  local d = ctx.docker(name)
  local ping = d:get("/_ping", { timeout = ping_timeout })
  if not ping.ok then return { answers = false, why = words(ping) } end
  local got = ctx.all{ containers = function() return d:get("/containers/json?all=1&" .. with_others, { timeout = engine_timeout }) end,
                       volumes = function() return d:get("/volumes?" .. only_dtr, { timeout = engine_timeout }) end }
  if not got.containers.ok or type(got.containers.body) ~= "table" then return { answers = false, why = words(got.containers) } end
  local readable = got.volumes.ok and type(got.volumes.body) == "table"
  return { answers = true, containers = got.containers.body, volumes = readable and got.volumes.body.Volumes or {},
           volumes_why = not readable and words(got.volumes) or nil }
end

-- Adds the port 443 to a URL without a port.
local function with_port(url)
  local plain = string.gsub(url, "/+$", "")
  return string.find(plain, ":%d+$") and plain or plain .. ":443"
end

-- Sends a request to a replica. quorate verifies the certificate with DTR's CA, first for DTR's name in the site and then for the replica's address. If both
-- checks fail, or if the site has no CA, quorate sends the request without verification. But quorate sends the password without verification only if the site
-- has `verify: false`. → the answer, and true if the certificate was not verified
local function get(ctx, base, path, login)
  local d = ctx.site.dtr
  if d and d.ca and not d.insecure then
    for _, spec in ipairs{ { url = d.url .. path, connect = string.gsub(base, "^https://", "") }, { url = base .. path } } do
      spec.ca, spec.timeout, spec.certificate = d.ca, http_timeout, not login
      if login then spec.user, spec.password = login.username, login.password end
      spec.cert, spec.key = d.cert, d.key
      local answer = ctx.http(spec)
      if answer.failure ~= "tls" then return answer, false end
    end
  end
  local spec = { url = base .. path, timeout = http_timeout, insecure = true, certificate = not login,
                 cert = d and d.cert, key = d and d.key }
  if login and not (d and d.insecure) then
    return { ok = false, message = "quorate cannot verify the replica's certificate, so it does not send the administrator's password. " ..
      "Add DTR's CA to the site: dtr: { ca: FILE }" }, true
  end
  if login then spec.user, spec.password = login.username, login.password end
  return ctx.http(spec), true
end

local function read_ping(answer)
  if not answer.status then return { why = words(answer) } end
  local body = type(answer.body) == "table" and answer.body or {}
  local healthy = answer.status == 200 and body.Healthy ~= false
  local error = type(body.Error) == "string" and body.Error ~= "" and body.Error or answer.message or "no text"
  return { status = answer.status, healthy = healthy, error = not healthy and error or nil }
end

-- Asks a replica for its health and, with `login`, for cluster_status. → an entry of `asked` (see dtr.build_state)
local function ask_replica(ctx, base, login)
  local answer, unverified = get(ctx, base, "/_ping")
  local r = { ping = read_ping(answer), unverified = unverified, cert_expires = answer.certificate and swarm.certificate_expiry(answer.certificate) }
  if r.ping.status and login then
    local status = get(ctx, base, "/api/v0/meta/cluster_status", login)
    r.told = status.ok and dtr.parse_cluster_status(status.body, status.date) or nil
    r.denied = status.status == 401 or status.status == 403
    r.why = not r.told and words(status) or nil
  end
  return r
end

-- Finds corrupt databases. quorate assumes that the log of a corrupt database contains the word "corrupt". The function checks only databases that do not run,
-- or that have just started. → { [id] = line of the log that reports the corrupt files }
local function corrupt_ones(ctx, found)
  local asks = {}
  for id, f in pairs(found) do
    local c = f.containers.rethinkdb
    -- A database that crashes repeatedly can be running at the moment of the check.
    if c and c.id and (c.state ~= "running" or string.find(tostring(c.status), "second", 1, true)) then
      asks[id] = function()
        local log = ctx.docker(f.node):get("/containers/" .. c.id .. "/logs?stdout=1&stderr=1&tail=20", { timeout = engine_timeout })
        if not log.ok or type(log.body) ~= "string" then return nil end
        return string.match(string.lower(log.body), "[^\n]*corrupt[^\n]*")
      end
    end
  end
  return ctx.all(asks)
end

local function body(answer) return answer.ok and type(answer.body) == "table" and answer.body or nil end

-- Returns { network, outside }, or nil if no manager returns this information. `network`: whether the swarm has DTR's network. `outside`: the nodes of the
-- swarm that are not in the site.
local function ask_swarm(ctx, engines)
  local asks, mine = {}, {}
  for name, e in pairs(engines) do
    if e.answers then asks[name] = function() return (body(ctx.docker(name):get("/info", { timeout = engine_timeout })) or {}).Swarm end end
  end
  local swarms = ctx.all(asks)
  for name, swarm in pairs(swarms) do mine[swarm.NodeID or ""] = name end
  for name, swarm in pairs(swarms) do
    if swarm.ControlAvailable and (swarm.Error or "") == "" then
      local nodes = body(ctx.docker(name):get("/nodes", { timeout = engine_timeout }))
      local networks = nodes and body(ctx.docker(name):get("/networks", { timeout = engine_timeout }))
      if networks then
        local r = { outside = list{}, network = any(networks, function(n) return n.Name == products.value(products.dtr.network) end) }
        for _, n in ipairs(nodes) do
          local host, addr = n.Description and n.Description.Hostname or n.ID, n.Status and n.Status.Addr
          local known = mine[n.ID] or any(ctx.nodes, function(node, name)
            return node.engine ~= false and (name == host or node.address == addr)
          end)
          if not known then r.outside[#r.outside + 1] = host end
        end
        return r
      end
    end
  end
  return nil
end

-- Checks whether another product runs instead of DTR. The function looks at the containers of the engines, and sends requests to DTR's URL in the site.
-- → { name, where } or nil, and whether the URL returns a healthy /_ping in JSON
local function ask_others(ctx, engines)
  for node, e in pairs(engines) do
    local name, container = products.other_product("dtr", e.containers or {})
    if name then return { name = name, where = "container " .. container .. " on " .. node }, false end
  end
  local d = ctx.site.dtr
  if not d or not d.url then return nil, false end
  local base = with_port(d.url)
  local function ask(path) return (get(ctx, base, path)) end
  local healthy, ping = products.answers(ask, "/_ping")
  if healthy and type(ping.body) == "table" then return nil, true end
  local name = ping.status and products.product_at("dtr", ask)
  return name and { name = name, where = d.url } or nil, false
end

-- The sizes of DTR's volumes, by name. The result omits the volumes of engines that do not answer in time.
local function ask_sizes(ctx, found)
  local asks, sizes = {}, {}
  for _, f in pairs(found) do
    if f.volumes.registry then asks[f.node] = function() return body(ctx.docker(f.node):get("/system/df?type=volume", { timeout = engine_timeout })) end end
  end
  for _, df in pairs(ctx.all(asks)) do
    for _, v in ipairs(df.Volumes or {}) do
      if v.UsageData then sizes[v.Name] = v.UsageData.Size end
    end
  end
  return sizes
end

-- Whether a request failed because the certificate could not be verified, and not because the handshake was interrupted.
local function stranger(answer)
  return not answer.status and answer.failure == "tls" and string.find(tostring(answer.message), "certificate", 1, true) ~= nil
end

-- Observes DTR for the probe, and for actions that wait for their result. quorate asks first the engines, then each replica, and then UCP. GET /_ping reports
-- the health of one replica, and cluster_status reports the health of all replicas
-- (https://docs.mirantis.com/containers/v2.1/dockeree-products/dtr/dtr-admin/monitor-and-troubleshoot/monitor-dtr.html). Each status of /_ping other than 200
-- counts as unhealthy. If no replica is found, quorate asks the swarm and DTR's URL whether DTR could be installed.
observation.observe = func {
  summary = "observe(ctx, soft) → the current state of DTR, for the function 'run'. If the state is not known, the task fails. With `soft`, the " ..
    "function returns nil and the reason instead",
  call = function(ctx, soft)
    local ucp, asks = ctx.site.ucp, {}
    local login = ucp and ucp.username and ucp.password and ucp or nil
    for name in pairs(with_engine(ctx.nodes)) do asks[name] = function() return ask_engine(ctx, name) end end
    local engines = ctx.all(asks)
    local found, busy = dtr.list_replicas(engines)
    asks = { [""] = function() return { corrupt = corrupt_ones(ctx, found) } end }
    for id, f in pairs(found) do
      local nginx, host = f.containers.nginx, ctx.nodes[f.node].address
      if nginx and nginx.state == "running" and f.port and host then
        asks[id] = function() return ask_replica(ctx, "https://" .. address.with_port(host, f.port), login) end
      end
    end
    local asked = ctx.all(asks)
    local seen = { engines = engines, found = found, nodes = with_engine(ctx.nodes), corrupt = asked[""].corrupt, url = ctx.site.dtr and ctx.site.dtr.url,
                   credentials = login and "unproved" or "missing", unverified = false, asked = {}, busy = busy }
    for id, x in pairs(asked) do
      if id ~= "" then
        seen.asked[id] = x
        seen.unverified = seen.unverified or x.unverified
        if x.told then seen.credentials = "proved" end
        if x.denied and seen.credentials ~= "proved" then seen.credentials = "refused" end
      end
    end
    -- If no replica has accepted or refused the credentials, ask DTR's URL in the site.
    if login and seen.url and seen.credentials == "unproved" then
      local x = ask_replica(ctx, with_port(seen.url), login)
      seen.balancer, seen.credentials = x.told, x.told and "proved" or x.denied and "refused" or "unproved"
    end
    -- If DTR has neither accepted nor refused the credentials, check them with UCP.
    if login and seen.credentials == "unproved" then
      local x = ctx.login{ url = login.url, username = login.username, password = login.password, ca = login.ca, insecure = login.insecure,
        cert = login.cert, key = login.key, timeout = http_timeout }
      seen.credentials = x.ok and "proved" or (x.status == 401 or x.status == 403) and "refused" or stranger(x) and "untrusted" or "unproved"
    elseif login and seen.credentials == "proved" and not login.insecure then
      -- A replica has accepted the credentials. DTR's tool also needs UCP, so check UCP's certificate.
      local x = ctx.http{ url = login.url .. "/_ping", ca = login.ca, cert = login.cert, key = login.key, timeout = http_timeout }
      if stranger(x) then seen.credentials = "untrusted" end
    end
    if not seen.balancer and not any(engines, "answers") then
      local name, e = next(engines)
      local why = "no engine answers, so the state of DTR is not known" .. (name and " (" .. name .. ": " .. tostring(e.why) .. ")" or "")
      local other = ask_others(ctx, engines)
      if other then why = why .. ". " .. other.where .. " answers like " .. other.name .. ", which is another product" end
      if soft then return nil, why end
      return ctx.fail(why)
    end
    local d = dtr.build_state(seen)
    -- quorate assumes that an engine is slow to measure a large volume. So quorate only requests the sizes of volumes that a removal or a restore would delete.
    local at_risk = filter(found, function(_, id) return not d.quorum.held or d.replicas[id] ~= nil and d.replicas[id].health ~= "healthy" end)
    if d.quorum.held and not next(at_risk) then return d end
    seen.sizes = ask_sizes(ctx, at_risk)
    if not next(d.replicas) and not d.leftovers then
      seen.swarm = ask_swarm(ctx, engines)
      seen.other, seen.url_healthy = ask_others(ctx, engines)
    end
    return dtr.build_state(seen)
  end,
}

local function server_id(name)
  return replica_id(string.match(tostring(name), "^dtr[_-]rethinkdb[_-]([0-9a-f]+)$"))
end

local function rows(t) return type(t) == "table" and t or {} end

-- Converts a date to the number of days since 1970-01-01.
local function days(y, m, d)
  if m <= 2 then y, m = y - 1, m + 12 end
  return 365 * y + y // 4 - y // 100 + y // 400 + (153 * (m - 3) + 2) // 5 + d - 719469
end

local months = { Jan = 1, Feb = 2, Mar = 3, Apr = 4, May = 5, Jun = 6, Jul = 7, Aug = 8, Sep = 9, Oct = 10, Nov = 11, Dec = 12 }

-- Converts "2019-05-01T10:00:00.5+02:00" or "Wed, 01 May 2019 10:00:00 GMT" to seconds since 1970. → nil if the text has another form
local function seconds(text)
  text = tostring(text or "")
  local y, mo, d, h, mi, s, rest = string.match(text, "^(%d+)-(%d+)-(%d+)[Tt ](%d+):(%d+):(%d+)(.*)$")
  if not y then
    local month
    d, month, y, h, mi, s = string.match(text, "^%a+, (%d+) (%a+) (%d+) (%d+):(%d+):(%d+) GMT$")
    mo, rest = month and months[month], ""
    if not mo then return nil end
  end
  local sign, zone_h, zone_m = string.match(rest, "([+-])(%d%d):?(%d%d)$")
  local zone = sign and (tonumber(zone_h) * 3600 + tonumber(zone_m) * 60) * (sign == "-" and -1 or 1) or 0
  local at = days(tonumber(y), tonumber(mo), tonumber(d)) * 86400 + tonumber(h) * 3600 + tonumber(mi) * 60 + tonumber(s) - zone
  return math.tointeger(at)
end

local function add(set, id) if id then set[id] = true end end

-- Parses the answer to GET /api/v0/meta/cluster_status. The list current_issues is at the top level
-- (https://docs.mirantis.com/containers/v2.1/dockeree-products/dtr/dtr-admin/monitor-and-troubleshoot/monitor-dtr.html) or in rethink_system_tables
-- (https://github.com/docker/docs/blob/3b152975a3b2/ee/dtr/admin/monitor-and-troubleshoot/troubleshoot-dtr.md). quorate assumes that the members are the
-- replicas that store a copy of a table. If the answer lists no table, quorate counts each replica that has a health report or a connected database server.
observation.parse_cluster_status = func {
  summary = "parse_cluster_status(body, date) → { members, sees, replicas, issues, unready }; nil if `body` is not an answer of cluster_status. `date` is " ..
    "the HTTP header Date of the answer",
  call = function(body, date)
    if type(body) ~= "table" then return nil end
    local sys = rows(body.rethink_system_tables)
    if not body.replica_health and not body.rethink_system_tables and not body.current_issues then return nil end
    local configured, known, sees, some = {}, {}, {}, false
    for _, t in ipairs(rows(sys.table_config)) do
      for _, shard in ipairs(rows(t.shards)) do
        for _, name in ipairs(rows(shard.replicas)) do add(configured, server_id(name)) end
      end
    end
    for _, s in ipairs(rows(sys.server_status)) do
      local id = server_id(s.name)
      if id and s.status ~= "disconnected" then
        some, sees[id], known[id] = true, true, true
      end
    end
    local now, replicas = seconds(date), {}
    for id, health in pairs(rows(body.replica_health)) do
      if replica_id(id) then
        known[id] = true
        local at = seconds(rows(body.replica_timestamp)[id])
        replicas[id] = { ok = health == "OK", why = health ~= "OK" and tostring(health) or nil, age = at and now and math.max(0, now - at) or nil }
      end
    end
    local issues = list{}
    for _, from in ipairs{ rows(sys.current_issues), rows(body.current_issues) } do
      for _, issue in ipairs(from) do
        local text = type(issue) == "table" and (issue.description or issue.type) or issue
        if not contains(issues, tostring(text)) then issues[#issues + 1] = tostring(text) end
      end
    end
    local unready = list{}
    for _, t in ipairs(rows(sys.table_status)) do
      if type(t.status) == "table" and t.status.ready_for_writes == false then unready[#unready + 1] = tostring(t.db) .. "." .. tostring(t.name) end
    end
    return { members = keys(next(configured) and configured or known), sees = some and sees or nil, replicas = replicas, issues = issues,
             unready = unready }
  end,
}

return observation
