local machine, obstacles, stack = library "app/machine", library "app/obstacles", library "app/stack"
local text = library "common/text"

local large_layer = 20 << 20 -- bytes. Most containers write a few files outside their mounts

local function get_present(m, path) return m:get(path) or m.ctx.fail("The application has changed since the plan. Try again") end

-- The memory without the cache of files, in control groups of version 2 and 1.
local function read_container(m, id)
  local container = get_present(m, "/containers/" .. id .. "/json?size=1")
  local usage = container.State.Status == "running" and m:request("GET", "/containers/" .. id .. "/stats?stream=0&one-shot=1")
  local stats = usage and (usage.memory_stats or {}).stats or {}
  container.service = lib.service_of(m.job.project, container)
  container.memory = (stats.anon or stats.total_rss or 0) + (stats.shmem or stats.total_shmem or 0)
  return container
end

local function read_networks(m, containers)
  local networks = {}
  for _, container in ipairs(containers) do
    for name in pairs(container.NetworkSettings.Networks or {}) do
      networks[name] = networks[name] or m:get("/networks/" .. name)
    end
  end
  return networks
end

local function list_lacking(m, member, containers)
  local lacking = list{ member.lacking }
  for _, container in ipairs(containers) do
    lacking[#lacking + 1] = (container.SizeRw or 0) > large_layer and "the " .. text.bytes(container.SizeRw) .. " that " ..
      container.service .. " has written outside its mounts" or nil
  end
  for _, other in ipairs(obstacles.list_others(m)) do
    local labels = other.Labels or {}
    if labels["com.docker.compose.project"] == m.job.project and not labels["com.docker.compose.oneoff"] then
      lacking[#lacking + 1] = "the container " .. string.sub(other.Names[1], 2) .. " and its data (Compose has not created it)"
    end
    for _, place in ipairs(member.layout.places) do
      local mount = obstacles.find_overlap(other, place.path, place.volume, m.root)
      lacking[#lacking + 1] = mount and mount.RW and labels["com.docker.compose.oneoff"] ~= "True" and
        "a pause of the container " .. string.sub(other.Names[1], 2) .. ", which can write to " ..
        (mount.Name or mount.Source) or nil
    end
  end
  return unique(lacking)
end

-- The name and the text of each file for scripts/copy.sh.
local function list_orders(m, record, lacking, origins)
  local layout = record.layout
  local writers = filter(record.containers, function(container)
    return any(container.Mounts, function(mount) return mount.RW and layout.sources[mount.Name or mount.Source] ~= nil end)
  end)
  local healthy = filter(writers, function(container) return (container.State.Health or {}).Status == "healthy" end)
  local head = { "backup", 1, m.ctx.run.id, m.job.node, m.job.address or "", m.root, layout.project or "" }
  local files = map({
    images = unique(map(record.containers, "Image")), writers = map(writers, "Id"), healthy = map(healthy, "Id"),
    written = keys(layout.written), known = lib.list_known(layout, record.expected, origins), origin = take(origins, 1),
    expected = concat(layout.ids, values(map(layout.written, function(identity, path) return identity .. " " .. path end))),
    summary = concat(list{ head }, map(lacking, function(what) return { "lacks", what } end)),
  }, function(rows, name) return list{ name, lib.write_rows(rows) } end)
  return concat(table.unpack(values(files)))
end

return action(machine.declare {
  summary = "Write the definitions and the secrets of an application into a private folder on its machine",
  describe = "record the containers, networks, volumes and secrets",
  inputs = { member = { type = "map", required = true, description = "from app.facts" },
             follows = { type = "string", description = "the origin of the newest backup" },
             accept_new = { type = "boolean", default = false, description = "as in app/backup" } },
  run = function(ctx, with, m)
    local member = with.member
    if not member.runs or member.refusal or (member.replaced or member.unused) and not with.accept_new then
      ctx.fail("The application has changed since the plan. Start this runbook again")
    end
    local containers = map(member.layout.ids, function(id) return read_container(m, id) end)
    local expected = filter(member.expected, function(service)
      return not with.accept_new or any(containers, function(one) return one.service == service and lib.is_up(one) end)
    end)
    local services = filter(expected, function(service) return not contains(member.failing or {}, service) end)
    local objects, unsaved = stack.record(m, containers, m.work .. "/quorate")
    local record = { containers = containers, services = services, expected = expected, layout = member.layout, stack = objects,
                     networks = objects and objects.objects.networks or read_networks(m, containers), volumes = {},
                     architecture = m.info.Architecture, address = with.job.address }
    for _, name in ipairs(member.layout.volumes) do record.volumes[name] = get_present(m, "/volumes/" .. name) end
    local origins = list{ member.origins[1] or ctx.run.id, with.follows }
    local orders = list_orders(m, record, concat(list_lacking(m, member, containers), unsaved), origins)
    m:write(m.work .. "/quorate/record.json", json.encode(record, { indent = true }))
    m:run_script([[cd "$1"; shift; while [ $# != 0 ]; do printf %s "$2" >"$1"; shift 2; done]],
                 m.work, "paths", member.paths, orders)
  end,
})
