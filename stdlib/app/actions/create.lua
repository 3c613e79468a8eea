local machine, project, services = library "app/machine", library "app/project", library "app/services"
local nodes, startup, text = library "app/nodes", library "app/startup", library "common/text"

-- Arguments: HOME PROJECT. From now on, a running container is the restored application.
local begin_script = library "app/intruders.sh" .. [[
switch=$1/switch APP=$2
[ -e "$switch/rows" ] && [ ! -e "$switch/created" ] || exit 0
refuse_intruders
: >"$switch/created"
sync "$switch"
]]

-- Settings are small files near the top of their folders.
local search_script = [[
address=$1
shift
timeout 20 find "$@" -maxdepth 3 -name '*.quorate-*' -prune -o -type f -size -256k -exec grep -lIwFs -- "$address" {} + |
  sort -u | head -n 100
]]

-- Values can be secrets, so the result has only names.
local function find_old_address(m, record, address)
  local found, pattern = list{}, "%f[%w]" .. string.gsub(address, "%p", "%%%0") .. "%f[%W]"
  local function search(name, value) found[#found + 1] = string.find(json.encode(value or ""), pattern) and name or nil end
  for _, container in ipairs(record.containers) do
    for _, entry in ipairs(container.Config.Env or {}) do
      search(string.match(entry, "^[^=]*") .. " of " .. container.service, entry)
    end
    search("the command of " .. container.service, container.Args)
    search("the labels of " .. container.service, container.Config.Labels)
    search("extra_hosts of " .. container.service, container.HostConfig.ExtraHosts)
  end
  for name, config in pairs(record.stack and record.stack.objects.configs or {}) do
    found[#found + 1] = string.find(base64.decode(config.Data or ""), pattern) and "the config " .. name or nil
  end
  found = unique(concat(found, m:collect(function(own)
    local paths = map(own:read_record().layout.places, function(place) return lib.locate(own.root, place) end)
    return map(paths[1] and lines(own:ask_script(search_script, address, paths)) or list{}, function(path)
      return m.job.others and path .. " on " .. own.job.node or path
    end)
  end)))
  return found[1] and "The old address " .. address .. " is still in " .. text.names(found, 20) ..
    ". If the application uses it, change it, and deploy the application again."
end

local function list_old_addresses(m)
  return m:collect(function(own)
    local address = own:read_record().address
    return list{ address ~= own.job.address and address or nil }
  end)
end

-- A stopped container can share its data with its successor, and no exit status shows what a person wanted. So it starts only
-- if it has run beside all services of the backup just before the restore.
local function list_left_stopped(record, former)
  local running = map(filter(former.containers, lib.is_up), "service")
  local has_all = all(record.services, function(service) return contains(running, service) end)
  return filter(lib.list_stopped(record), function(service) return not (has_all and contains(running, service)) end)
end

-- A backup with parts was tested in a folder of its own, on any of the machines.
local function has_failed_test(m)
  local folder = m:read_whole().parts and "/trial/" or "/restore/"
  return any(m.all, function(own)
    return own:read(own.home .. folder .. "test-result") == "failed" and
      trim(own:read(own.home .. folder .. "owner") or "") == m.ctx.run.id
  end)
end

return action(machine.declare {
  summary = "Create and start the containers or services of the fetched backup, and wait until they work",
  describe = "start the restored application, and run its health checks and restore_check",
  outputs = { kept = "what differs from the backup" },
  run = function(ctx, with, m)
    local record = m:read_whole()
    m:each(function(own) own:run_script(begin_script, own.home, m.job.project) end)
    local subnets = library "app/networks".create_missing(m, record) -- `compose down` can have run during a break
    local notes, lacks = (record.stack and services.create or project.create_containers)(m, record)
    notes = concat(subnets, notes)
    local former = m:read_json(m.former_file)
    local stopped = list_left_stopped(record, former)
    local awaited = filter(record.services, function(service)
      return not (record.outside or {})[service] or any(record.containers, function(one) return one.service == service end)
    end)
    local problem = startup.run(m, { containers = record.containers, services = awaited, checks = with.job.checks,
      started = filter(record.expected, function(service) return not contains(stopped, service) end), kib = record.kib,
      name_of = function(container) return not record.stack and lib.name_of(container) end,
      homes = record.stack and services.list_awaited(m),
      explain = record.stack and function(service) return services.read_error(m, service) end })
    -- If nothing ran before, a part of the application is better than the way back.
    local has_way_back = any(former.containers, lib.is_up) and not has_failed_test(m)
    if problem and (has_way_back or not any(m:list_all(), lib.is_up)) then ctx.fail(problem) end
    if not problem then ctx.progress(startup.describe(awaited, with.job.checks)) end
    if record.stack then notes = concat(notes, nodes.strip_former_labels(m), nodes.remove_guards(m)) end
    notes[#notes + 1] = stopped[1] and "These services stay stopped, as in the backup: " .. table.concat(stopped, ", ") ..
      ". app/start starts them."
    for _, address in ipairs(list_old_addresses(m)) do notes[#notes + 1] = find_old_address(m, record, address) end
    problem = problem or lacks or record.stack and library "app/comparison".describe_tasks(m)
    m:write(m.work .. "/problem", lib.write_rows(list{ problem and { "problem", problem } })) -- for the postcondition
    return { kept = table.concat(notes, "\n") }
  end,
})
