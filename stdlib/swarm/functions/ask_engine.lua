-- Reads the state of one engine. Only the library itself uses these functions.

local address = library "common/address"
local internal = {}

-- A proxy answers with these statuses if it cannot reach the engine (RFC 9110, section 15.6). The API documents only 200 and 500 for /version
-- (https://docs.docker.com/reference/api/engine/).
local of_proxy = { [502] = true, [503] = true, [504] = true }

-- Podman answers GET /info like an engine that is in no swarm, so only GET /version shows the difference (VersionHandler in
-- https://github.com/containers/podman/blob/main/pkg/api/handlers/compat/version.go).
local function is_podman(version)
  return type(version) == "table" and any(version.Components or {}, function(c) return c.Name == "Podman Engine" end)
end

local usual_limit, patient_limit = 6, 26 -- seconds for the first request, and for all requests together
local is_silent = {} -- by name: patience has not helped, and the engine has not answered since then

local function may_be_slow(answer) return answer.failure == "timeout" and not answer.unreachable end

-- A slow engine must not count as hung or lost. A hung engine delays only one probe. → the answer, and the seconds that it took
-- if the first request has failed
local function ask_version(ctx, name)
  local began = ctx.now()
  local function elapsed() return (ctx.now() - began) // 1000 end
  local answer = ctx.docker(name):get("/version", { timeout = usual_limit })
  local is_late = may_be_slow(answer)
  for _ = 1, is_silent[name] and 0 or 2 do -- the second request can end early, together with the first one's connection
    local left = patient_limit - elapsed()
    if may_be_slow(answer) and left > usual_limit then answer = ctx.docker(name):get("/version", { timeout = left }) end
  end
  is_silent[name] = may_be_slow(answer)
  return answer, is_late and answer.status and elapsed() or nil
end

-- Since Docker Engine 23.0, the answer to /_ping also has the state of the swarm (https://github.com/moby/moby/pull/42064), so it can take a long time without
-- a leader. quorate assumes that /version does not depend on the swarm, and uses this request to check whether an engine answers.
internal.ask_engine = func {
  summary = "ask_engine(ctx, name) → an engine as in state.swarm.engines, without the facts from its files, and the body of GET /info; for probes and runs",
  call = function(ctx, name)
    local node, d = ctx.nodes[name], ctx.docker(name)
    local e = { answers = false, control = false, members = {}, address = node.address, site_address = node.address }
    e.url_address = find(node.hosts or {}, function(host)
      return address.is_ip(host) and not address.same_host(host, node.address)
    end)
    local answer, slow_seconds = ask_version(ctx, name)
    e.slow_seconds = slow_seconds
    local there = answer.refused or answer.failure == "tls" or (answer.status ~= nil and not of_proxy[answer.status])
    if answer.ok and is_podman(answer.body) then
      e.why, e.refuses = "this is Podman, which has no Swarm. Use the URL of a Docker engine", true
      return e
    end
    local sent = ctx.now()
    if answer.status then answer = d:get("/info", { timeout = 25 }) end
    local info, answered = answer.body, ctx.now()
    local its = answer.ok and type(info) == "table" and info.Swarm
    if type(its) ~= "table" or not its.LocalNodeState then
      e.why, e.refuses = answer.ok and "GET /info does not report the state of a swarm" or lib.silence(answer), there or nil
      e.closed = answer.closed or nil
      e.timed_out = node.shell == "ssh" and may_be_slow(answer) or nil
      return e
    end
    e.answers, e.local_state, e.control = true, its.LocalNodeState, its.ControlAvailable == true
    if (its.NodeID or "") ~= "" then e.node_id = its.NodeID end
    if (its.Error or "") ~= "" then e.error = its.Error end
    if its.Cluster and (its.Cluster.ID or "") ~= "" then e.cluster_id = its.Cluster.ID end
    for _, m in ipairs(its.RemoteManagers or {}) do e.members[m.NodeID] = m.Addr end
    e.address = address.host(its.NodeAddr) or node.address
    e.host, e.version, e.root_dir, e.engine_id = info.Name, info.ServerVersion, info.DockerRootDir, info.ID
    e.facts = e.local_state == "inactive" and library "swarm/placement".read_facts(info) or nil
    -- The engine may read its clock at any time between the request and the answer. So quorate compares the clocks only if the answer came quickly.
    local theirs, took = swarm.parse_time(info.SystemTime), answered - sent
    e.clock_offset_ms = theirs and took <= 2000 and theirs - (sent + answered) // 2 or
      unobserved(name .. ": " .. (theirs and "GET /info took " .. took .. " ms, so quorate cannot compare the clocks" or "GET /info has no time that quorate can read"))
    return e, info
  end,
}

internal.read_engine = func {
  summary = "read_engine(ctx, name) → the result of ask_engine, with the facts from the engine's files; for probes and runs",
  call = function(ctx, name)
    local e, info = swarm.ask_engine(ctx, name)
    for key, value in pairs(info and swarm.read_engine_files(ctx, name, info) or {}) do e[key] = value end
    return e
  end,
}

-- A certificate contains the start and the end of its validity, in this order (RFC 5280, section 4.1.2.5). This function finds both times by the DER tag of
-- UTCTime, and returns the second time.
internal.certificate_expiry = func {
  summary = "certificate_expiry(pem) → \"2027-02-21T08:00:00Z\", or nil",
  call = function(pem)
    local body = string.match(pem or "", "BEGIN CERTIFICATE%-%-%-%-%-(.-)%-%-%-%-%-END")
    if not body then return nil end
    local der = base64.decode((string.gsub(body, "%s", "")))
    local last
    for y, mo, d, h, mi, s in string.gmatch(der, "\x17\x0d(%d%d)(%d%d)(%d%d)(%d%d)(%d%d)(%d%d)Z") do
      local at = "20" .. y .. "-" .. mo .. "-" .. d .. "T" .. h .. ":" .. mi .. ":" .. s .. "Z"
      if last then return at end
      last = at
    end
    return nil
  end,
}

-- Parses SystemTime in the answer of GET /info. quorate assumes that an engine can write this time in the time zone of its machine.
internal.parse_time = func {
  summary = "parse_time(text) → ms since 1970 of \"2026-11-23T08:21:57.123456789Z\" or \"…+01:00\", or nil",
  call = function(text)
    local y, mo, d, h, mi, s, f, zone = string.match(tostring(text), "^(%d+)-(%d+)-(%d+)T(%d+):(%d+):(%d+)%.?(%d*)(.*)$")
    local sign, zone_h, zone_m = string.match(zone or "", "^([+-])(%d%d):(%d%d)$")
    if not sign and zone ~= "Z" then return nil end
    local ahead = sign and (sign == "+" and 1 or -1) * (tonumber(zone_h) * 60 + tonumber(zone_m)) or 0 -- minutes ahead of UTC
    y, mo, d = tonumber(y), tonumber(mo), tonumber(d)
    if mo <= 2 then y, mo = y - 1, mo + 12 end
    local days = 365 * y + y // 4 - y // 100 + y // 400 + (153 * (mo - 3) + 2) // 5 + d - 719469
    return ((days * 24 + tonumber(h)) * 60 + tonumber(mi) - ahead) * 60000 + tonumber(s) * 1000 + tonumber(string.sub(f .. "000", 1, 3))
  end,
}

return internal
