local machine, obstacles, stack = library "app/machine", library "app/obstacles", library "app/stack"
local decision, images, text = library "app/decision", library "app/images", library "common/text"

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

return action(machine.declare {
  summary = "Check that the fetched backup fits this machine, decide what happens to each path, and create the networks, " ..
    "volumes and secrets that are missing",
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
    local difference, lacks = decision.make(m, record.layout)
    notes[#notes + 1] = difference
    if difference then ctx.log(difference) end
    local full = filter(record.layout.places, function(place) return place.is_written and place.has_files end)
    local names = map(full, function(place) return place.volume or place.target end)
    local newer = names[1] and not with.had_data and with.job.node .. " has files in " .. text.few_names(names) ..
      ", which can be newer than the backup. The restore moves them aside. " or ""
    return { kept = table.concat(notes, "\n"), doubt = newer .. lacks .. images.describe_others(record) }
  end,
})
