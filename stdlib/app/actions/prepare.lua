local machine, obstacles, stack = library "app/machine", library "app/obstacles", library "app/stack"
local text = library "common/text"

local network_settings = { "Driver", "IPAM", "Options", "Labels", "Internal", "Attachable", "EnableIPv6", "EnableIPv4" }

-- The old subnet can be taken on this machine.
local function create_network(m, name, network)
  local body = { Name = name, CheckDuplicate = true }
  for _, key in ipairs(network_settings) do body[key] = network[key] end
  if m:request("POST", "/networks/create", body) then return nil end
  body.IPAM = nil
  m:post("/networks/create", body, "create the network " .. name)
  return "The network " .. name .. " has another subnet than in the backup."
end

-- The rows for scripts/stage.sh. A link inside a replaced folder comes with this folder.
local function list_orders(layout)
  local rows, replaced = list{}, filter(layout.places, "replace")
  local function find_outer(path) return (find(replaced, function(place) return lib.is_within(path, place.path) end)) end
  for _, place in ipairs(layout.places) do
    rows[#rows + 1] = place.replace and { "replace", place.path, place.target, place.volume or "-" } or
      { "fill", place.path, place.target, tostring(place.is_project == true) }
  end
  for link, path in pairs(layout.links) do rows[#rows + 1] = not find_outer(link) and { "link", link, path } or nil end
  for _, path in ipairs(layout.skipped) do
    local outer = find_outer(path)
    rows[#rows + 1] = outer and { "carry", outer.target .. string.sub(path, #outer.path + 1) }
  end
  return rows
end

return action(machine.declare {
  summary = "Check that the fetched backup fits this machine, and create the networks, volumes and secrets that are missing",
  describe = "check ports and mounts, and create missing networks and volumes",
  inputs = { had_data = { type = "boolean", required = true, description = "whether the plan has named this machine's data" } },
  outputs = { doubt = "what a person must decide, or empty", kept = "what differs from the backup" },
  run = function(ctx, with, m)
    local record = m:read_record()
    obstacles.refuse(m, record)
    local obstacle = record.stack and stack.find_obstacle(m, record)
    if obstacle then ctx.fail("On " .. with.job.node .. ": " .. obstacle) end
    local notes = record.stack and stack.prepare(m, record) or list{}
    for name, network in pairs(record.networks) do
      if not m:get("/networks/" .. name) then notes[#notes + 1] = create_network(m, name, network) end
    end
    for name, volume in pairs(record.volumes) do
      if not m:get("/volumes/" .. name) then
        m:post("/volumes/create", { Name = name, Driver = volume.Driver, DriverOpts = volume.Options, Labels = volume.Labels },
               "create the volume " .. name)
      end
    end
    m:write(m.work .. "/places", lib.write_rows(list_orders(record.layout)))
    local full = filter(record.layout.places, function(place) return place.is_written and place.has_files end)
    local names = map(full, function(place) return place.volume or place.target end)
    return { kept = table.concat(notes, "\n"), doubt = names[1] and not with.had_data and with.job.node .. " has files in " ..
      text.few_names(names) .. ", which can be newer than the backup. The restore moves them aside. " or "" }
  end,
})
