local machine, obstacles, stack = library "app/machine", library "app/obstacles", library "app/stack"
local decision, images, text = library "app/decision", library "app/images", library "common/text"
local lib, networks, nodes, volumes = library "app", library "app/networks", library "app/nodes", library "app/volumes"

local function list_config_files(containers)
  return unique(concat(list{}, table.unpack(map(containers, function(one) return lib.list_files(one, "config_files") end))))
end

-- The services and the Compose files that the project has got since the backup. → sentences
local function describe_additions(m, record)
  local present, notes = filter(m:list_all(), lib.is_current), list{}
  local saved_services, saved_files = map(record.containers, "service"), list_config_files(record.containers)
  local services = filter(unique(map(filter(present, lib.is_up), "service")), function(service)
    return not contains(saved_services, service) and not contains(record.expected, service)
  end)
  local files = filter(list_config_files(present), function(path) return not contains(saved_files, path) end)
  notes[#notes + 1] = services[1] and "The backup has no service " .. text.names(sorted(services)) .. ", so the restore " ..
    "ends it. Its volumes stay. If you need it, deploy it again."
  notes[#notes + 1] = files[1] and "Compose has read " .. text.names(files) .. " only since the backup. With such a file, " ..
    "docker compose up can start newer programs on the restored data."
  return notes
end

-- → { notes, doubt }
local function prepare_machine(m, had_data, duplicates)
  local record = m:read_record()
  volumes.create_missing(m, record)
  local layout = copy(record.layout)
  layout.places = filter(layout.places, function(place) return not contains(duplicates, place.target) end)
  local difference, lacks = decision.make(m, layout)
  local full = filter(layout.places, function(place) return place.is_written and place.has_files end)
  local names = map(full, function(place) return place.volume or place.target end)
  local newer = names[1] and not had_data and m.job.node .. " has files in " .. text.few_names(names) ..
    ", which can be newer than the backup. The restore moves them aside. " or ""
  local where = m.head.job.others and "On " .. m.job.node .. ": " or ""
  return { notes = list{ difference and where .. difference },
           doubt = newer .. (lacks ~= "" and where .. lacks or "") .. images.describe_others(record) }
end

return action(machine.declare {
  summary = "Check that the fetched backup fits its machines, decide what happens to each path, and create the networks, " ..
    "volumes and secrets that are missing",
  describe = "check ports and mounts, and create missing networks and volumes",
  inputs = { had_data = { type = "boolean", required = true, description = "whether the plan has named this machine's data" },
             others_with_data = { type = "list", default = list{}, description = "the other machines for which it has" } },
  outputs = { doubt = "what a person must decide, or empty", kept = "what differs from the backup" },
  run = function(ctx, with, m)
    local record = m:read_whole()
    local notes = m:collect(function(own) return obstacles.refuse(own, own:read_record()) end)
    local obstacle = record.stack and (stack.find_obstacle(m, record) or nodes.find_obstacle(m))
    if obstacle then ctx.fail("On " .. with.job.node .. ": " .. obstacle) end
    notes = concat(notes, record.stack and stack.prepare(m, record) or list{})
    notes = concat(notes, networks.create_missing(m, record))
    local duplicates = decision.list_duplicates(m)
    local results = values(m:each(function(own)
      local had_data = own == m and with.had_data or contains(with.others_with_data, own.job.node)
      return prepare_machine(own, had_data, duplicates[own.job.node])
    end))
    for _, note in ipairs(concat(concat(table.unpack(map(results, "notes"))), describe_additions(m, record))) do
      notes[#notes + 1] = note
      ctx.log(note)
    end
    local losses, left = "", list{}
    if record.stack then losses, left = library "app/services".describe_losses(m, record) end
    return { kept = table.concat(concat(notes, left), "\n"),
             doubt = table.concat(map(results, "doubt")) .. networks.replace_lost(m, record) .. losses }
  end,
})
