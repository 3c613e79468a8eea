-- Asks the engines, the swarm and UCP's managers, and builds the state of UCP from their answers.

local with_engine = library "docker/nodes".with_engine
local address, products = library "common/address", library "products"
local observation = {}

-- ---- containers, volumes and services ------------------------------------------------------------------------------------

-- Whether a volume belongs to UCP. The volume ucp-backup does not count, because it is empty while no backup runs
-- (https://docs.mirantis.com/mke/3.8/ref-arch/volumes.html).
local function is_our_volume(v)
  return string.sub(v.Name, 1, 4) == "ucp-" and v.Name ~= products.value(products.ucp.backup_volume)
end

-- The services that set up UCP on the nodes, such as ucp-agent or ucp-manager-agent.
local function agent_services(services)
  return filter(services, function(s)
    local name = s.Spec and s.Spec.Name or ""
    return any(products.ucp.agents, function(row) return name == row.value or string.sub(name, 1, #row.value + 1) == row.value .. "-" end)
  end)
end

local function serves_managers(service) return not string.find(service.Spec.Name, "worker", 1, true) and
  not string.find(service.Spec.Name, "-win", 1, true) end

-- The first container or volume that only managers of UCP have, as a text; nil if the engine has none.
local function manager_part(e)
  for _, row in ipairs(products.ucp.manager_containers) do
    if lib.container(e, row.value) then return "the container " .. row.value end
  end
  for _, row in ipairs(products.ucp.manager_volumes) do
    if lib.has_volume(e, row.value) then return "the volume " .. row.value end
  end
  return nil
end

-- ---- the state --------------------------------------------------------------------------------------------------------------

local function state_of(e, container, volume)
  if not e or not e.answers then return "unknown" end
  local c = lib.container(e, container)
  if c then return c.State == "running" and "running" or "stopped" end
  return lib.has_volume(e, volume) and "stopped" or "absent"
end

-- The version of UCP on a machine. quorate assumes that the label or the image tag of the four containers below is UCP's version.
local function version_on(e)
  if not e or not e.answers then return nil end
  for _, name in ipairs{ "ucp-controller", "ucp-proxy", "ucp-kv", "ucp-auth-store" } do
    local c = lib.container(e, name)
    local v = c and ((c.Labels or {})["com.docker.ucp.version"] or lib.image_version(c.Image))
    if v then return v end
  end
  return nil
end

local function manager(seen, name)
  local e, p = seen.engines[name], seen.pings[name]
  local m = { answers = e ~= nil and e.answers, ping = "unknown", kv = state_of(e, "ucp-kv", "ucp-kv"), version = version_on(e),
              auth = state_of(e, "ucp-auth-store", "ucp-auth-store-data") }
  if p then
    m.ping = p.status == 200 and "healthy" or p.status and "unhealthy" or "silent"
    m.cert_expires = p.cert_expires
    if m.ping ~= "healthy" and m.answers then
      m.ping_answer = (p.status and "answered " or "got ") .. p.why
      m.why = "GET /_ping " .. m.ping_answer
    end
  end
  if not m.answers then m.why = e and tostring(e.why) or "this manager is not in the site, so quorate did not ask it" end
  if m.ping == "unknown" and m.kv == "absent" then m.ping = "silent" end
  return m
end

local function majority(managers, key, what, proved, refuted)
  local q = lib.majority(managers, key)
  q.why = what .. " runs on " .. q.answering .. " of " .. q.voters .. (q.voters == 1 and " manager" or " managers")
  if proved then
    q.held, q.why = true, q.why .. ", and " .. proved
  elseif refuted and q.voters > 0 then
    q.held, q.why = false, q.why .. ", and " .. refuted
  end
  return q
end

-- Whether UCP is installed. quorate treats UCP as installed in each of these cases:
-- - the swarm has a service that sets up UCP, and a machine has a container or volume of a UCP manager
-- - a manager has the container ucp-controller, and its /_ping is healthy
-- - no manager returns the services of the swarm, and a machine has the container ucp-proxy or ucp-controller
-- UCP counts as not installed only if no source reports a part of UCP. → true or false, and the evidence. If quorate cannot determine the answer, the function
-- returns nil, the reason, and the value for the field `doubt`.
local function is_installed(seen, managers, services)
  local part, at, proxy, silent = nil, nil, nil, list{}
  for name, e in pairs(seen.engines) do
    if not e.answers then
      silent[#silent + 1] = name
    else
      if not part then part, at = manager_part(e), name end
      local c = lib.container(e, "ucp-proxy") or lib.container(e, "ucp-controller")
      proxy = proxy or c and "the container " .. string.sub(c.Names[1], 2) .. " on " .. name
    end
  end
  local service = services[1] and "the service " .. services[1].Spec.Name
  if service and part then return true, service end
  local missing = seen.told and "the swarm has no service that sets up UCP" or "no manager returned the services of the swarm"
  for name, m in pairs(managers) do
    if m.answers and m.ping == "healthy" and lib.container(seen.engines[name], "ucp-controller") then
      return true, "ucp-controller on " .. name .. " is healthy, although " .. missing
    end
  end
  if not seen.told and proxy then return true, proxy end
  if service then
    return nil, "the swarm has " .. service .. ", but no manager that answers has a part of UCP. UCP may be starting, or may be partly uninstalled", "parts"
  end
  if part then
    return nil, at .. " has " .. part .. ", but " .. missing .. ", and no manager of UCP is healthy. UCP may be partly uninstalled, or its " ..
      "service may have been deleted", "parts"
  end
  if seen.other then
    return nil, tostring(seen.url) .. " answers like " .. seen.other .. ", and not like UCP. " .. seen.other .. " is another product, and quorate does not " ..
      "change it", "product"
  end
  if seen.url_healthy then
    return nil, tostring(seen.url) .. " answers like UCP, but no machine of the site has containers or volumes of a UCP manager. " ..
      "Check whether `ucp.url` and the nodes of the site belong to the same cluster", "url"
  end
  if not seen.told and #silent > 0 then
    return nil, missing .. ". These machines do not answer and could have UCP: " .. table.concat(silent, ", "), "silence"
  end
  return false, missing .. ", and no machine that answers has containers or volumes of a UCP manager"
end

local function labelled(seen, services, label)
  local v
  for _, s in ipairs(services) do v = v or (s.Spec.Labels or {})[label] end
  for _, e in pairs(seen.engines) do
    for _, c in ipairs(e.containers or list{}) do
      if lib.is_ours(c) then v = v or (c.Labels or {})[label] end
    end
  end
  return v ~= "" and v or nil
end

-- The newest version among the services. An upgrade to UCP 3.2 can leave the service ucp-agent of the old version behind
-- (https://github.com/docker/docs/blob/040dd206a9df/ee/ucp/admin/install/upgrade.md).
local function version(services, managers, engines)
  local v
  for _, s in ipairs(services) do
    local spec = s.Spec.TaskTemplate and s.Spec.TaskTemplate.ContainerSpec
    local tag = spec and lib.image_version(spec.Image)
    if tag and (not v or products.not_older(tag, v)) then v = tag end
  end
  for _, m in pairs(managers) do v = v or m.version end
  for _, e in pairs(engines) do v = v or version_on(e) end
  return v
end

local function count_tasks(tasks)
  local desired, running = 0, 0
  for _, t in ipairs(tasks) do
    if t.DesiredState == "running" then
      desired = desired + 1
      if t.Status and t.Status.State == "running" then running = running + 1 end
    end
  end
  return { desired = desired, running = running }
end

-- Fields of `seen`:
-- - nodes: the nodes of the site
-- - engines: for each node, whether its engine answers (`answers`), why not (`why`), `Swarm` of GET /info (`swarm`), and the lists `containers` and `volumes`
-- - told: the lists `services`, `nodes` and `tasks` of the swarm; nil if no manager returned them
-- - pings: for each node, the HTTP status of GET /_ping (`status`; nil without an answer of UCP) and the answer as a text (`why`)
-- - other, url_healthy: another product that answers at UCP's URL in the site, and whether this URL returns a healthy /_ping. Both fields are only set if
--   quorate has found neither an installed UCP nor an incomplete UCP
-- - credentials, url: as in the state of UCP
--
-- quorate cannot see how many members a database has, and a manager whose record was removed could still be a member. So the managers' own answers have
-- priority. quorate assumes that a healthy /_ping proves the quorum of ucp-kv, and that a successful login proves the quorum of ucp-auth-store. If a /_ping is
-- unhealthy and no /_ping is healthy, quorate assumes that both databases have lost their quorum.
observation.build_state = func {
  summary = "build_state(seen) → the state of UCP, from the answers of engines and managers (see ucp.observe)",
  call = function(seen)
    local u = { managers = {}, leftovers = {}, nodes = {}, busy = {}, url = seen.url, credentials = seen.credentials, other = seen.other }
    for name in pairs(lib.managers_seen(seen)) do u.managers[name] = manager(seen, name) end
    local services = seen.told and agent_services(seen.told.services) or list{}
    local installed, why, doubt = is_installed(seen, u.managers, services)
    u.installed, u.why, u.doubt = installed, why, doubt
    if installed == nil then u.installed = unobserved(why) end
    if installed ~= false then
      u.version = version(services, u.managers, seen.engines)
      u.id = labelled(seen, services, "com.docker.ucp.InstanceID")
      if installed and seen.told and not any(services, serves_managers) then u.lacks_agent = true end
      if seen.told and seen.told.tasks then u.agents = count_tasks(seen.told.tasks) end
    end
    local asked, healthy = 0, nil
    for name, m in pairs(u.managers) do
      if m.ping == "healthy" then healthy = healthy or name end
      if m.ping == "unhealthy" then asked = asked + 1 end
    end
    local proved = healthy and "GET /_ping of " .. healthy .. " is healthy"
    local refuted = not healthy and asked > 0 and "no manager's /_ping is healthy" or nil
    u.quorum = majority(u.managers, "kv", "ucp-kv", proved, refuted)
    u.auth = majority(u.managers, "auth", "ucp-auth-store", seen.credentials == "proved" and "a login was successful" or nil, refuted)
    for name, e in pairs(seen.engines) do
      if e.answers then
        u.leftovers[name] = count(e.containers, lib.is_ours) + count(e.volumes, is_our_volume)
        local tool = lib.container(e, "ucp")
        if tool then u.busy[name] = tool.State end
      end
    end
    for _, n in ipairs(seen.told and seen.told.nodes or list{}) do
      local said = n.Status and n.Status.Message or ""
      if said ~= "" then u.nodes[n.Description and n.Description.Hostname or n.ID] = said end
    end
    return u
  end,
}

-- ---- requests ---------------------------------------------------------------------------------------------------------------

-- The port at which a machine publishes UCP; nil if the machine does not answer, or does not publish this port.
local function controller_port(e)
  local controller = e.answers and lib.container(e, "ucp-controller")
  for _, p in ipairs(controller and controller.Ports or list{}) do
    if p.PrivatePort == products.value(products.ucp.controller_port) and p.PublicPort then return p.PublicPort end
  end
  return nil
end

-- quorate assumes that all managers have the same port. So if a manager does not report its port, quorate uses the port of another manager.
observation.controller_ports = func {
  summary = "controller_ports(seen) → the port of UCP's controller on each manager, by node",
  call = function(seen)
    local r, usual = {}, products.value(products.ucp.published_port)
    for _, e in pairs(seen.engines) do usual = controller_port(e) or usual end
    for name in pairs(lib.managers_seen(seen)) do
      local e = seen.engines[name]
      if e then r[name] = controller_port(e) or usual end
    end
    return r
  end,
}

local engine_ping, info_timeout, engine_timeout, http_timeout = 6, 25, 20, 12
local only_ucp = "filters=%7B%22name%22%3A%5B%22ucp%22%5D%7D" -- {"name":["ucp"]}: only names that contain ucp

local function words(answer)
  if answer.status then return tostring(answer.status) .. ": " .. tostring(answer.message or "no text") end
  return "no answer (" .. tostring(answer.message or answer.failure) .. ")"
end

local function body(answer) return answer.ok and type(answer.body) == "table" and answer.body or nil end

local function ask_engine(ctx, name)
  local d = ctx.docker(name)
  local ping = d:get("/_ping", { timeout = engine_ping })
  if not ping.ok then return { answers = false, why = words(ping) } end
  local got = ctx.all{ info = function() return d:get("/info", { timeout = info_timeout }) end,
                       containers = function() return d:get("/containers/json?all=1&" .. only_ucp, { timeout = engine_timeout }) end,
                       volumes = function() return d:get("/volumes?" .. only_ucp, { timeout = engine_timeout }) end }
  local info, containers, volumes = body(got.info), body(got.containers), body(got.volumes)
  if not info or not containers or not volumes then
    return { answers = false, why = words(not info and got.info or not containers and got.containers or got.volumes) }
  end
  return { answers = true, swarm = info.Swarm or {}, containers = containers, volumes = volumes.Volumes or {} }
end

-- The tasks of services, or nil if they cannot be read.
local function ask_tasks(d, services)
  if #services == 0 then return nil end
  local names = map(services, function(s) return s.Spec.Name end)
  return body(d:get("/tasks?filters=%7B%22service%22%3A%5B%22" .. table.concat(names, "%22%2C%22") .. "%22%5D%7D", { timeout = engine_timeout }))
end

-- Reads UCP's services and the nodes of the swarm from the first manager that returns them. Also reads the tasks of the services that set up UCP. → { services,
-- nodes, tasks }, or nil
local function ask_swarm(ctx, engines)
  for name, e in pairs(engines) do
    if e.answers and e.swarm.ControlAvailable and (e.swarm.Error or "") == "" then
      local d = ctx.docker(name)
      local got = ctx.all{ services = function() return d:get("/services?" .. only_ucp, { timeout = engine_timeout }) end,
                           nodes = function() return d:get("/nodes", { timeout = engine_timeout }) end }
      local services, nodes = body(got.services), body(got.nodes)
      if services and nodes then return { services = services, nodes = nodes, tasks = ask_tasks(d, agent_services(services)) } end
    end
  end
  return nil
end

-- Sends a GET request without secrets to a manager or to UCP's URL. quorate assumes that a manager's certificate does not always contain the manager's address.
-- So if quorate cannot verify the certificate with the site's CA, it sends the request without verification.
local function ask(ctx, url)
  local ucp = ctx.site.ucp
  if ucp and ucp.ca and not ucp.insecure then
    local answer = ctx.http{ url = url, ca = ucp.ca, cert = ucp.cert, key = ucp.key, certificate = true, timeout = http_timeout }
    if answer.status or answer.failure ~= "tls" then return answer end
  end
  return ctx.http{ url = url, insecure = true, cert = ucp and ucp.cert, key = ucp and ucp.key, certificate = true, timeout = http_timeout }
end

-- Web servers can answer each path with a web page and status 200. So a web page does not count as an answer of UCP's /_ping.
local function is_page(answer) return answer.ok and type(answer.body) == "string" and string.find(answer.body, "^%s*<") ~= nil end

-- Determines which product answers at UCP's URL in the site. → whether the URL returns a healthy /_ping, and the name of another product or nil
local function ask_url(ctx, url)
  if not url then return false, nil end
  local base = string.gsub(url, "/+$", "")
  local function get(path) return ask(ctx, base .. path) end
  local healthy, answer = products.answers(get, "/_ping")
  if not answer.status then return false, nil end
  if healthy and not is_page(answer) then return true, nil end
  return false, products.product_at("ucp", get)
end

local function log_in(ctx, ucp)
  if not ucp or not ucp.username or not ucp.password then return "missing" end
  if not ucp.url then return "unproved" end
  local answer = ctx.login{ url = ucp.url, username = ucp.username, password = ucp.password, ca = ucp.ca, insecure = ucp.insecure,
                            cert = ucp.cert, key = ucp.key, timeout = http_timeout }
  if answer.ok then return "proved" end
  return (answer.status == 401 or answer.status == 403) and "refused" or "unproved"
end

-- quorate reads the engines, the nodes of the swarm, UCP's services, and /_ping of each manager. /_ping reports the health of one manager
-- (https://docs.mirantis.com/mke/3.8/ops/administer-cluster/join-nodes/use-a-load-balancer.html). If a manager is healthy and the site has credentials, quorate
-- also logs in to UCP. If quorate finds neither an installed UCP nor an incomplete UCP, it sends requests to UCP's URL in the site.
observation.observe = func {
  summary = "observe(ctx, soft) → the current state of UCP, for the function 'run'. If no engine answers, the task fails. With `soft`, the function " ..
    "returns nil and the reason instead",
  call = function(ctx, soft)
    local site, asks = ctx.site.ucp, {}
    for name in pairs(with_engine(ctx.nodes)) do asks[name] = function() return ask_engine(ctx, name) end end
    local engines = ctx.all(asks)
    if not any(engines, "answers") then
      local name, e = next(engines)
      local why = "no engine answers, so the state of UCP is not known" .. (name and " (" .. name .. ": " .. tostring(e.why) .. ")" or "")
      local _, other = ask_url(ctx, site and site.url)
      if other then why = why .. ". " .. site.url .. " answers like " .. other .. ", which is another product" end
      if soft then return nil, why end
      return ctx.fail(why)
    end
    local seen = { nodes = with_engine(ctx.nodes), engines = engines, told = ask_swarm(ctx, engines), url = site and site.url, pings = {} }
    asks = {}
    for name, port in pairs(ucp.controller_ports(seen)) do
      local host = ctx.nodes[name] and ctx.nodes[name].address
      if host then asks[name] = function() return ask(ctx, "https://" .. address.with_port(host, port) .. "/_ping") end end
    end
    for name, answer in pairs(ctx.all(asks)) do
      seen.pings[name] = is_page(answer) and { why = "a web page, and not the answer of UCP" } or { status = answer.status, why = words(answer) }
      seen.pings[name].cert_expires = answer.certificate and swarm.certificate_expiry(answer.certificate)
    end
    seen.credentials = site and site.username and site.password and "unproved" or "missing"
    if any(seen.pings, function(p) return p.status == 200 end) then seen.credentials = log_in(ctx, site) end
    local u = ucp.build_state(seen)
    if not lib.installed(u) and u.doubt ~= "parts" then
      seen.url_healthy, seen.other = ask_url(ctx, seen.url)
      u = ucp.build_state(seen)
    end
    return u
  end,
}

return observation
