local machine, obstacles, stack = library "app/machine", library "app/obstacles", library "app/stack"
local definitions, images, text = library "app/definitions", library "app/images", library "common/text"

local large_layer = 20 << 20 -- bytes. Most containers write a few files outside their mounts
local stop_ms = 60000 -- how long `docker compose stop` can take
local longest_health_wait = 600 -- seconds. A backup does not wait for a rarer check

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
  local lacking = copy(member.lacks or list{})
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

-- The seconds in which a container must be healthy again after the pause. The defaults are those of HEALTHCHECK
-- (https://docs.docker.com/reference/dockerfile/#healthcheck).
local function list_patience(ctx, containers)
  local rows = list{}
  for _, container in ipairs(filter(containers, function(one) return (one.State.Health or {}).Status == "healthy" end)) do
    local check = filter(container.Config.Healthcheck or {}, function(value) return type(value) == "number" and value > 0 end)
    local interval, timeout = (check.Interval or 30e9) / 1e9, (check.Timeout or 30e9) / 1e9
    local limit = math.ceil(math.min(interval * (check.Retries or 3), longest_health_wait) + math.min(timeout, 30))
    if container.State.Running and interval <= longest_health_wait then
      rows[#rows + 1] = { container.Id, limit }
    elseif container.State.Running then
      ctx.progress(string.format("Docker calls %s unhealthy for up to %d minutes after the pause, until its next check. " ..
                                 "If a proxy follows it, shorten this interval.", container.service, math.ceil(interval / 60)))
    end
  end
  return rows
end

local function write_summary(m, format, layout, lacking)
  local head = { "backup", format, m.ctx.run.id, m.job.node, m.job.address or "", m.root, layout.project or "", m.job.project }
  return concat(list{ head }, map(lacking, function(what) return { "lacks", what } end))
end

-- `files`: name → rows
local function write_files(m, folder, files)
  local words = values(map(files, function(rows, name)
    return list{ name, type(rows) == "string" and rows or lib.write_rows(rows) }
  end))
  m:run_script([[cd "$1"; shift; while [ $# != 0 ]; do printf %s "$2" >"$1"; shift 2; done]], folder, table.unpack(words))
end

-- Swarm kills a task whose health check asks a paused one, so all tasks of a stack pause. → the files for scripts/lib/passes.sh
local function list_orders(m, record)
  local layout = record.layout
  local writers = filter(record.containers, function(container)
    return record.stack ~= nil or
      any(container.Mounts, function(mount) return mount.RW and layout.sources[mount.Name or mount.Source] ~= nil end)
  end)
  local files = { writers = map(writers, "Id"), patience = list_patience(m.ctx, writers), written = keys(layout.written) }
  -- A site can have a copy of the backup of 0.8.0, whose script reads these.
  files.images, files.healthy = unique(map(record.containers, "Image")), map(files.patience, function(row) return row[1] end)
  files.expected = concat(layout.ids, values(map(layout.written, function(identity, path) return identity .. " " .. path end)))
  return files
end

-- In a project that quorate has never seen running, these containers were stopped together. A job has ended earlier.
local function list_last_stopped(containers)
  local function ended(container) return swarm.parse_time(container.State.FinishedAt) or 0 end
  local last = math.max(0, table.unpack(map(containers, ended)))
  local function is_job(container)
    return any(containers, function(one) return lib.read_needs(one)[container.service] == "service_completed_successfully" end)
  end
  return map(filter(containers, function(one) return ended(one) >= last - stop_ms and not is_job(one) end), "service")
end

-- → the services that must run, and those of them that a restore must see working. `defined`: a set, or nil
local function list_services(member, containers, defined, accept_new)
  local is_unseen = not member.runs and not (member.origins[1] and member.expected[1])
  local seen_running = unique(concat(member.expected, is_unseen and list_last_stopped(containers) or list{}))
  local expected = filter(seen_running, function(service)
    local own = filter(containers, function(container) return container.service == service end)
    local is_up = any(own, lib.is_up) or member.stack and contains(member.working or {}, service)
    return is_up or not (accept_new and member.runs) and (not defined or defined[service])
  end)
  return expected, filter(expected, function(service)
    if member.runs then return not contains(member.failing or {}, service) end
    return any(containers, function(container) return container.service == service end) and
      not contains(member.left_stopped or {}, service)
  end)
end

local function has_changed(member, with)
  local has_other_data = member.replaced or member.unused or member.emptied or member.crashed or member.left
  return member.refusal or (member.doubt or has_other_data and not with.accept_new) and not with.doubt
end

-- A task without data may move to another member meanwhile.
local function check_plan(m, with, members)
  local is_unplanned = any(members, function(member, name) return member.has_data and not m.all[name] end) or
    any(with.member.holds or {}, function(row) return not m.all[row[2]] end)
  local is_lacking = any(m.all, function(_, name) return not (members[name] or {}).layout end)
  if is_unplanned or is_lacking or not any(members, "has_files") or
    any(m.all, function(_, name) return has_changed(members[name], with) end) then
    m.ctx.fail("The application has changed since the plan. Start this runbook again")
  end
end

-- → the record of this machine without the services, and the lacks and paths that only it knows
local function read_machine(m, member, objects)
  local layout = copy(member.layout)
  local containers = map(layout.ids, function(id) return read_container(m, id) end)
  local defined = definitions.record(m, layout, containers)
  local image_users, digests = images.record(m, containers)
  local record = { containers = containers, layout = layout, stack = objects and stack.record(m, objects, containers),
                   networks = objects and objects.portable.networks or read_networks(m, containers), volumes = {},
                   architecture = m.info.Architecture, address = m.job.address, digests = digests,
                   compose_files = unique(defined.compose_files) }
  for _, name in ipairs(layout.volumes) do record.volumes[name] = get_present(m, "/volumes/" .. name) end
  record.tool_volumes = keys(filter(record.volumes, function(volume)
    return defined.volumes[(volume.Labels or {})["com.docker.compose.volume"] or ""]
  end))
  return { record = record, defined = defined, image_users = image_users, lacking = list_lacking(m, member, containers) }
end

local function list_compose_lacks(record, defined)
  for _, name in ipairs(lib.list_lost_networks(record)) do
    defined.lacking["the settings of the network " .. name] = "it was removed while its containers were stopped"
  end
  local lacking = lib.list_reasons(defined.lacking)
  for _, service in ipairs(not record.stack and record.containers[1] and record.expected or {}) do
    local has_container = any(record.containers, function(container) return container.service == service end)
    lacking[#lacking + 1] = not has_container and "the service " .. service .. " and its image (it has no container)" or nil
  end
  return lacking
end

-- `common`: the files that all machines get. `more`: further rows of the summary
local function write_machine(m, member, found, common, more)
  local record = found.record
  local files = list_orders(m, record)
  for name, rows in pairs(common) do files[name] = rows end
  local lacking = concat(found.lacking, list_compose_lacks(record, found.defined))
  files.summary = concat(write_summary(m, 1, record.layout, lacking), more)
  files["image-users"], files.planned = found.image_users, member.paths
  files.paths = member.paths .. lib.write_rows(map(found.defined.paths, function(path) return { "path", path } end))
  m:write(m.work .. "/quorate/record.json", json.encode(record, { indent = true }))
  write_files(m, m.work, files)
end

-- A restore needs a machine for each part with `data`.
local function write_head(m, parts, members, whole, more)
  local rows = values(map(parts, function(found, name)
    local layout, own = found.record.layout, m.all[name]
    local has_data = any(layout.places, "is_mounted") or any(members[m.job.node].holds, function(row) return row[2] == name end)
    return { "part", name, has_data and "data" or "other", own.job.address or "", own.root }
  end))
  whole.parts = keys(parts)
  m:write(m.work .. "/head/quorate/record.json", json.encode(whole, { indent = true }))
  m:write(m.work .. "/head/quorate/objects.json", swarm.to_sorted_json(whole.stack.objects))
  write_files(m, m.work .. "/head", { summary = concat(write_summary(m, 2, {}, list{}), rows, more) })
end

return action(machine.declare {
  summary = "Write the definitions and the secrets of an application into a private folder on each of its machines",
  describe = "record the containers, networks, volumes and secrets",
  inputs = { member = { type = "map", required = true, description = "from app.facts" },
             members = { type = "map", description = "the same for each member of a stack, from app.list_fellows" },
             follows = { type = "string", description = "the origin of the newest backup" },
             accept_new = { type = "boolean", default = false, description = "as in app/backup" },
             doubt = { type = "string", description = "why the plan calls the snapshot doubtful" } },
  run = function(ctx, with, m)
    local head, members = with.member, with.members or { [with.job.node] = with.member }
    check_plan(m, with, members)
    local objects = stack.read(m)
    if with.job.others and not objects then ctx.fail("The stack has no service. Run diagnose") end
    local parts = m:each(function(own) return read_machine(own, members[own.job.node], objects) end)
    local records = map(values(parts), "record")
    local containers = concat(table.unpack(map(records, "containers")))
    local whole = { outside = head.outside, stack = objects and stack.describe(objects),
                    defined = objects and map(keys(objects.portable.services), function(name)
                      return lib.short_name(with.job.project, name)
                    end) }
    whole.expected, whole.services = list_services(head, containers, parts[with.job.node].defined.services, with.accept_new)
    local lacking = objects and stack.list_lacks(m, objects, records, head) or list{}
    local more = map(lacking, function(what) return { "lacks", what } end)
    more[#more + 1] = with.doubt and { "doubt", with.doubt }
    more[#more + 1] = not containers[1] and "only_files" or nil
    local origins, stack_rows = list{ head.origins[1] or ctx.run.id, with.follows }, lib.list_stack_rows(ctx, head)
    m:each(function(own)
      local found = parts[own.job.node]
      for key, value in pairs(whole) do found.record[key] = found.record[key] or value end
      write_machine(own, members[own.job.node], found, { origin = take(origins, 1),
        verdict = list{ with.doubt and "doubtful" or "verified" },
        known = lib.list_known(found.record.layout, found.record, origins, stack_rows) }, not with.job.others and more or list{})
    end)
    if with.job.others then write_head(m, parts, members, whole, more) end
  end,
})
