-- Starts services in the order of depends_on, and waits until they work. Test, restore and start share this.

local lib, text = library "app", library "common/text"
local startup = {}

local steady_ms = 5000 -- without a health check or a restore_check, a service must run for this long
local slow_start_ms = 540000 -- the extra time for a container that keeps running, but is not healthy yet
local masking = library "app/mask.sh"
local checking = masking .. [[
said=$(timeout 1800 docker exec "$1" sh -c "$(cat)" 2>&1 >/dev/null)
status=$?
printf '%s\n' "$said" | mask_lines "$1"
exit $status]]

local function quote(said) return said ~= "" and " It says: " .. table.concat(lines(said), " / ") or "" end

-- In seconds. A database first replays its log, as after a power cut, so large data gets a minute for each GiB, up to an hour.
local function measure_patience(containers, kib)
  local longest = 0
  for _, container in ipairs(containers) do
    local check = container.Config.Healthcheck or {}
    local interval = check.Test and ((check.Interval or 0) > 0 and check.Interval or 30e9) or 0
    longest = math.max(longest, ((check.StartPeriod or 0) + interval) / 1e9)
  end
  return 60 + longest + math.min((kib or 0) / 1048576, 60) * 60
end

-- Returns why the container does not work yet, or nil.
local function judge(s, container)
  local state, now = container.State, s.m.ctx.now()
  if state.Status == "exited" and s.restarts[container.service] then s.m:try { "docker", "start", container.Id } end
  if state.Status ~= "running" then return lib.describe_failure(container) end
  local start = container.Id .. state.StartedAt
  s.since[start] = s.since[start] or now
  if state.Health then return state.Health.Status ~= "healthy" and "fails its health check" or nil end
  return now - s.since[start] < steady_ms and not s.checks[container.service] and "does not keep running" or nil
end

local function run_check(s, container)
  local command = s.checks[container.service]
  local result = command and
    s.m.all[container.on]:try({ "sh", "-c", checking, "sh", container.Id }, { stdin = command, reads = true })
  return result and not result.ok and { service = container.service, text = container.service .. " fails its restore_check " ..
    "with the status " .. result.status .. "." .. quote(result.stdout) } or nil
end

-- Returns the first problem of these services as { service, text, container }, or nil.
local function look(s, services, runs_checks)
  local containers, chosen, problem = s.m:list_all(s.labels), list{}, nil
  for _, service in ipairs(services) do
    local own = filter(containers, function(container) return container.service == service and not lib.is_former(container) end)
    own = lib.some(filter(own, lib.is_current)) or take(own, 1)
    if not own[1] then problem = problem or { service = service, text = service .. " has no container." } end
    local absent = find(s.homes[service] or {}, function(node) return not contains(map(own, "on"), node) end)
    problem = problem or absent and { service = service, text = service .. " has no task on " .. absent .. "." }
    for _, container in ipairs(own) do
      local why = judge(s, container)
      problem = problem or why and { service = service, text = service .. " " .. why .. ".", container = container }
    end
    chosen[#chosen + 1] = own[1]
  end
  for _, container in ipairs(runs_checks and chosen or {}) do problem = problem or run_check(s, container) end
  return problem
end

-- Docker and Swarm start some containers again.
local function is_final(s, container)
  return container ~= nil and lib.is_current(container) and not lib.is_up(container) and not s.restarts[container.service]
end

local function await(s, services, runs_checks)
  local ctx, began, awaited = s.m.ctx, s.m.ctx.now(), nil
  local deadline = began + s.patience * 1000
  while true do
    local obstacle = s.guard and s.guard()
    local problem = not obstacle and look(s, services, runs_checks)
    if not problem then return obstacle end
    local container = problem.container
    local is_slow = container and container.State.Status == "running" and
      ctx.now() - s.since[container.Id .. container.State.StartedAt] > 30000
    if ctx.now() > deadline + (is_slow and slow_start_ms or 0) or is_final(s, container) then
      local log = container and s.m.all[container.on]:ask_script(masking .. 'print_log "$1"', container.Id)
      return problem.text .. quote(log or s.explain and s.explain(problem.service) or "")
    end
    local minutes = (ctx.now() - began) // 60000
    local waiting = "waiting for " .. problem.service .. (minutes > 0 and string.format(", for %d min", minutes) or "")
    if awaited ~= waiting then ctx.progress(waiting) end
    awaited = waiting
    ctx.sleep(ctx.now() - began < 10000 and 0.15 or 0.5)
  end
end

-- The IDs or names of the containers whose namespaces or volumes this one uses. Compose 1 has no label for the order.
local function list_shared(container)
  local host = container.HostConfig
  local shared = map(host.VolumesFrom or list{}, function(entry) return string.match(entry, "^[^:]*") end)
  for _, key in ipairs { "NetworkMode", "PidMode", "IpcMode" } do
    shared[#shared + 1] = string.match(host[key] or "", "^container:(.+)")
  end
  return shared
end

-- Each container comes after those that it needs. One with the Docker socket can replace images, so it starts as late as it can.
function startup.order(containers)
  local ordered, visited = list{}, {}
  local function visit(container)
    if visited[container.Id] then return end
    visited[container.Id] = true
    local needs, shared = lib.read_needs(container), list_shared(container)
    for _, other in ipairs(containers) do
      if needs[other.service] or contains(shared, other.Id) or contains(shared, lib.name_of(other)) then visit(other) end
    end
    ordered[#ordered + 1] = container
  end
  for _, container in ipairs(sorted(containers, function(one) return (lib.has_socket(one) and "1" or "0") .. one.Name end)) do
    visit(container)
  end
  return ordered
end

-- Returns the first problem, or nil. As at a boot, no finished job runs again. The keys of `plan`:
--   containers  all definitions            services  those that must work
--   name_of     gives the container to start for a definition, or nil
--   optional: checks, kib, the labels of a side copy, the services that quorate `restarts`, and a `guard` that can end a wait.
--   `started` can add services that need not work. `explain` says why a service has no container. `homes` has the
--   machines on which each needs one
function startup.run(m, plan)
  local s = { m = m, since = {}, labels = plan.labels, checks = plan.checks or {}, restarts = plan.restarts or {},
              guard = plan.guard, explain = plan.explain, homes = plan.homes or {},
              patience = measure_patience(plan.containers, plan.kib) }
  local problem, is_late
  for _, container in ipairs(startup.order(plan.containers)) do
    local needed = keys(filter(lib.read_needs(container), function(condition, service)
      return condition == "service_healthy" and contains(plan.services, service)
    end))
    is_late = is_late or needed[1] and await(s, needed)
    local name = contains(plan.started or plan.services, container.service) and plan.name_of(container)
    local result = name and (m.all[container.on or ""] or m):try { "docker", "start", name }
    if result and not result.ok and contains(plan.services, container.service) then
      problem = problem or container.service .. " cannot start." .. quote(lines(result.stderr)[1] or "") ..
        (string.find(result.stderr, "port is already allocated", 1, true) and lib.kept_port_advice or "")
    end
  end
  return problem or await(s, plan.services, true)
end

-- What a successful start has proved.
function startup.describe(services, checks)
  local checked = filter(services, function(service) return checks[service] ~= nil end)
  return text.names(services) .. text.plural(#services, " works. ", " work. ") ..
    (checked[1] and "restore_check passes in " .. text.names(checked) .. "." or "No restore_check has tested the data.")
end

return startup
