-- Turns the rows of scripts/state.sh into the answer of a member. The rows `known`, `data` and `runs` are from the last backup or
-- restore on this machine.

local places, part, text = library "app/places", library "app/part", library "common/text"
local m = {}

-- The services that must run, and the jobs.
local function list_expected(project, rows, containers, stack)
  local removed, jobs = lib.column(rows, "removed"), list{}
  local expected = filter(not stack.is_worker and lib.column(rows, "runs") or list{}, function(service)
    return not contains(removed, service) or any(containers, function(container) return container.service == service end)
  end)
  for _, row in ipairs(rows.service or {}) do
    local mode = json.decode(row[2])
    local is_lasting = (mode.Global or mode.Replicated and mode.Replicated.Replicas > 0) and row[3] ~= "none"
    if not is_lasting or row[3] ~= "on-failure" then
      table.insert(is_lasting and expected or jobs, lib.short_name(project, row[1]))
    end
  end
  for _, container in ipairs(containers) do
    local restarts = contains({ "always", "unless-stopped" }, container.HostConfig.RestartPolicy.Name)
    expected[#expected + 1] = (lib.is_up(container) or restarts and not rows.known) and container.service or nil
    for service, condition in pairs(lib.read_needs(container)) do
      jobs[#jobs + 1] = condition == "service_completed_successfully" and service or nil
    end
  end
  return filter(sorted(unique(expected)), function(service) return not contains(jobs, service) end)
end

local function describe_failure(rows, container)
  if not container then return rows.service and "has no running task" or "has no container" end
  if lib.is_former(container) then return "has only its container from before a restore" end
  local is_left = container.State.Status == "paused" and contains(lib.column(rows, "overdue"), container.Id)
  return is_left and "is paused, because a backup of quorate has not ended its pause" or lib.describe_failure(container)
end

local function has_finished(container)
  local state, policy = container.State, container.HostConfig.RestartPolicy.Name
  return state.Status == "exited" and state.ExitCode == 0 and not contains({ "always", "unless-stopped" }, policy)
end

local function add_failures(member, rows, containers, stack)
  local failing, startable, finished, logs, needs_restore = list{}, list{}, list{}, list{}, false
  for _, service in ipairs(member.expected) do
    local own = filter(containers, function(container)
      return container.service == service and (lib.is_current(container) or not stack.elsewhere[service])
    end)
    local current = filter(own, lib.is_current)
    local failed = not current[1] and own[1] or find(current, function(container)
      return lib.describe_failure(container) ~= nil and not (rows.pausing and container.State.Status == "paused")
    end)
    if failed or not own[1] and not stack.elsewhere[service] then
      failing[#failing + 1] = service
      table.insert(member.evidence, service .. " " .. describe_failure(rows, failed))
      local was_broken = contains(lib.column(rows, "broken"), service)
      local has_failed = failed and failed.State.Status ~= "paused" or not failed and stack.failed[service]
      needs_restore = needs_restore or has_failed and not was_broken
    end
    finished[#finished + 1] = failed and has_finished(failed) and service or nil
    if failed then logs[#logs + 1] = service .. " " .. failed.Id end
    if failed and current[1] and contains({ "exited", "created", "paused" }, failed.State.Status) then
      startable[#startable + 1] = service
      if lib.has_crashed(failed) then member.last_stop = "crash" end
    end
  end
  member.evidence = concat(member.evidence, stack.errors)
  member.working = filter(member.expected, function(service) return not contains(failing, service) end)
  member.finished = lib.some(finished)
  member.has_sound_data = failing[1] and not needs_restore or nil
  member.failing, member.startable, member.logs = lib.some(failing), lib.some(startable), logs[1] and lib.write_rows(logs)
end

-- Data is the same if any mount has its folder. So a service can get another name. The volume of a service without a container
-- stays in the backup.
local function compare_data(member, rows, found, containers, is_stack)
  local replaced, unused, intact = list{}, list{}, 0
  local identities = filter(concat(map(found.written, "identity"), values(map(found.mounts, "identity"))), function(identity)
    return not found.idle[identity]
  end)
  for _, row in ipairs(rows.data or {}) do
    local key, identity, path, name = table.unpack(row)
    local mount, is_there = found.mounts[key], found.files[path].identity == identity
    local is_unread = found.files[path].kind == "unreadable"
    if is_there or is_unread then intact = intact + 1 end
    local service = string.match(key, "^[^:]*")
    local is_idle = not any(containers, function(container) return container.service == service end)
    local is_removed = is_idle and contains(lib.column(rows, "removed"), service)
    local is_saved = contains(identities, identity) or is_idle and found.idle[identity]
    if not is_unread and not is_saved and not (mount and mount.is_excluded) then
      name = mount and mount.name or name
      table.insert((mount or not is_there and not is_removed) and replaced or unused, name)
      if mount and is_there then table.insert(member.evidence, "the former data of " .. name .. " is still in " .. path) end
    end
  end
  member.replaced, member.unused = lib.some(unique(replaced)), lib.some(unique(unused))
  -- A task is replaceable. A restore creates empty volumes long before it fills them.
  local has_own = not is_stack and member.has_containers or
    is_stack and any(found.written, function(place) return not contains(lib.column(rows, "hollow"), place.path) end)
  member.has_data = has_own or intact > 0 or member.is_restoring == true
  member.lacks_only_containers = intact > 0 and not (member.has_containers or member.replaced or member.is_restoring)
end

-- Many programs end with a status of their own after `docker stop`. But Docker would have restarted these after a crash
-- (https://docs.docker.com/engine/containers/start-containers-automatically/).
local function was_stopped(container)
  local policy = (container.HostConfig.RestartPolicy or {}).Name
  return container.State.Status == "exited" and contains({ "always", "unless-stopped" }, policy)
end

-- The services with data that have crashed since the last backup, and do not run again.
local function list_crashed(member, found, containers)
  local accepted = to_map(found.rows.ended or list{}, function(row) return row[1] end, function(row) return row[2] end)
  return lib.some(unique(map(filter(containers, function(container)
    local has_data = any(container.Mounts, function(mount)
      return (found.mounts[container.service .. ":" .. mount.Destination] or {}).path ~= nil
    end)
    local is_down = contains({ "exited", "restarting" }, container.State.Status) and not was_stopped(container)
    local is_new = not accepted[container.Id] or accepted[container.Id] ~= container.State.FinishedAt
    return has_data and is_down and is_new and lib.has_crashed(container) and contains(member.expected, container.service)
  end), "service")))
end

-- Why a backup would be doubtful, or nil.
local function find_doubt(member, settings, containers, doubts, stack)
  if member.unmounted then return "The disk " .. member.unmounted[1] .. " is not mounted. Run diagnose." end
  if stack.is_unread then return "The stack has tasks on other machines. Use the shipped system app, which can copy them." end
  if not (containers[1] or stack.is_worker or next(stack.elsewhere)) then
    return "The application has no container, so the snapshot has only its files. Run diagnose."
  end
  if doubts[1] or stack.is_worker then return doubts[1] and table.concat(sorted(unique(doubts)), " ") end
  local services = sorted(unique(concat(member.expected, map(containers, "service"), keys(stack.elsewhere))))
  local unknown = find(keys(settings.restore_check), function(service) return not contains(services, service) end)
  return unknown and "restore_check names " .. unknown .. ", but the services are " .. text.names(services) .. "."
end

local function describe_reasons(reasons)
  local phrases = lib.list_reasons(reasons)
  return phrases[1] and text.names(phrases)
end

-- What app.record and app.finish need. Each task of a stack gets new anonymous volumes, so these prove nothing. The volume of a
-- service that has lost its container must stay the same, too.
local function describe_layout(found, containers, is_stack)
  local data, idle_data = copy(found.exclusions), list{}
  for _, row in ipairs(found.rows.data or {}) do
    idle_data[#idle_data + 1] = found.idle[row[2]] and not found.mounts[row[1]] and concat("data", row) or nil
  end
  for key, mount in pairs(found.mounts) do
    local is_lasting = mount.path and not (is_stack and mount.is_anonymous)
    data[#data + 1] = is_lasting and list{ "data", key, mount.identity, mount.path, mount.name } or nil
  end
  return { places = found.places, sources = found.sources, links = found.links, skipped = found.skipped, data = data,
           project = found.project, written = to_map(found.written, "path", "identity"), ids = map(containers, "Id"),
           volumes = keys(found.volumes), empty = found.empty, exclude = found.exclude, omitted = found.omitted,
           idle_data = idle_data, idle = found.idle }
end

local function add_advice(member, project, is_stack, folder)
  if member.lacks_only_containers then
    member.advice = "Its data is still there, so deploy it again" ..
      (folder ~= "" and " with docker compose up -d in " .. folder or "") .. "."
  end
  -- `compose down` and `stack rm` would lose anonymous volumes, and the files outside the mounts.
  member.stop = not is_stack and "docker stop $(docker update --restart=no $(docker ps -qf label=com.docker.compose.project=" ..
    project .. "))" or nil
  if not (member.has_containers or is_stack) then member.evidence = list{ "no project or stack " .. project } end
end

m.parse_member = func {
  summary = "parse_member(rows, cluster_name, settings) → the answer of a member, from scripts/state.sh",
  call = function(encoded, cluster_name, settings)
    local rows, project = lib.read_rows(base64.decode(encoded)), settings.project or cluster_name
    local reason, advice = lib.first(rows, "unread")
    if not rows.engine then return { reason = reason, advice = advice } end
    local all = map(lib.column(rows, "container"), function(line) return json.decode(line) end)
    for _, container in ipairs(all) do container.service = lib.service_of(project, container) end
    local containers = sorted(filter(all, lib.is_current), "Name")
    local is_stack = rows.service ~= nil or any(all, function(container) return lib.label(container, "swarm.task.id") ~= nil end)
    local stack = part.read_stack(project, rows, containers, is_stack)
    local found = places.choose(concat(containers, stack.idle), rows, project, settings, stack.is_spread)
    local member = { root = found.root, runs = not rows.exchanging and (any(all, lib.is_up) or next(stack.elsewhere) ~= nil),
                     has_containers = all[1] ~= nil, evidence = list{}, is_restoring = rows.restoring and true,
                     paths = found.paths, expected = list_expected(project, rows, containers, stack),
                     lacking = describe_reasons(found.lacking), lacks = lib.some(lib.list_reasons(found.lacking)),
                     layout = describe_layout(found, containers, is_stack) }
    member.unmounted = lib.some(filter(lib.column(rows, "unmounted"), function(point)
      local function is_on_it(file, path)
        local is_needed = not file.is_idle or any(rows.data or {}, function(row) return row[3] == path end)
        return is_needed and lib.needs_disk(file.path, point, lib.column(rows, "disk"))
      end
      return any(found.files, is_on_it) or any(found.written, function(place) return lib.is_within(point, place.path) end)
    end))
    add_failures(member, rows, all, stack)
    compare_data(member, rows, found, containers, is_stack)
    add_advice(member, project, is_stack, lib.first(rows, "known") or "")
    if not (member.has_data or is_stack) and rows.project then
      table.insert(member.evidence, "the machine has " .. text.names(lib.column(rows, "project"), 20))
    end
    member.crashed, member.left_stopped = list_crashed(member, found, containers), lib.some(lib.column(rows, "stopped"))
    -- Only a backup renews what a machine of a stack remembers.
    member.has_files = member.has_containers or found.written[1] ~= nil or stack.is_spread and rows.data ~= nil
    member.idle, member.emptied = lib.some(sorted(values(found.idle))), lib.some(places.list_emptied(found))
    local missed = member.runs and not member.replaced and (member.unused or member.emptied)
    member.missed = missed and text.few_names(missed) or nil
    member.refusal = member.has_files and member.is_restoring and "A restore has not finished. Run diagnose." or nil
    member.doubt = (member.has_files or rows.service) and find_doubt(member, settings, containers, found.doubts, stack) or nil
    member.untested = describe_reasons(to_map(filter(containers, lib.is_up), "service", function(container)
      return lib.explain_untested(container, containers, settings.untested)
    end))
    local anonymous = keys(filter(found.mounts, function(mount) return mount.is_anonymous and mount.path end))
    member.anonymous = anonymous[1] and text.few_names(anonymous)
    local has_its_data = not (member.replaced or member.unmounted or member.is_restoring or found.is_missing)
    member.started_by = has_its_data and member.startable and "app/start" or nil
    member.origins = not member.is_restoring and list{ lib.first(rows, "origins") } or nil
    member.stack, member.start_problem = is_stack and lib.column(rows, "service") or nil, lib.first(rows, "problem")
    member.swarm = (is_stack or not all[1]) and part.describe(rows, found, all, stack) or nil
    member.combined_by = member.swarm and "app/instance"
    return member
  end,
}

return m
