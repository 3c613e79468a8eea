-- Gives a machine the networks of a backup.

local lib, text = library "app", library "common/text"
local networks = {}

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

-- Compose takes a network with these labels for its own. → a question, or ""
function networks.replace_lost(m, record)
  local names = filter(lib.list_lost_networks(record), function(name) return not m:get("/networks/" .. name) end)
  for _, name in ipairs(names) do
    create_network(m, name, { Labels = { ["com.docker.compose.project"] = m.job.project,
                                         ["com.docker.compose.network"] = lib.short_name(m.job.project, name) } })
  end
  return names[1] and "The backup lacks the settings of the network " .. text.names(names) .. ", so quorate has created it " ..
    "with the defaults. If it needs others, such as `internal` or a subnet, create it again with these first. " or ""
end

-- → sentences
function networks.create_missing(m, record)
  local notes = list{}
  for name, network in pairs(record.networks) do
    if not m:get("/networks/" .. name) then notes[#notes + 1] = create_network(m, name, network) end
  end
  return notes
end

return networks
