-- Builds the answers of engines and managers from tests/standin/listings. Those files name the public sources of their data.

local H = require "harness"
local list = H.env.list

local function items(file)
  local r = {}
  for line in io.lines(H.root .. "/tests/standin/listings/" .. file .. ".txt") do
    if not line:find("^#") then
      local words = {}
      for word in line:gmatch("%S+") do words[#words + 1] = word end
      r[#r + 1] = { kind = words[1], name = words[2], image = words[3], nodes = words[4], network = words[5], mounts = { table.unpack(words, 6) } }
    end
  end
  return r
end

-- Returns the services (answer of GET /services) of a swarm with UCP or DTR, and the containers and volumes of one node.
-- file: "ucp-3.8"; registry: "mirantis/"; version: "3.8.10"; role: "manager" or "worker"; id: ID that replaces `ID` in names.
return function(file, registry, version, role, id)
  local r = { services = list{}, containers = list{}, volumes = list{} }
  for _, item in ipairs(items(file)) do
    local image, here = registry .. item.image .. ":" .. version, item.nodes == "all" or item.nodes == role .. "s" or item.nodes == "one" and role == "manager"
    local name = item.name:gsub("ID", id or "ID")
    if item.kind == "service" then
      r.services[#r.services + 1] = { Spec = { Name = name, TaskTemplate = { ContainerSpec = { Image = image .. "@sha256:01" } } } }
    end
    if here then
      local labels, ports = {}, list{}
      if item.kind == "service" then name, labels["com.docker.swarm.task"] = name .. ".nodeid.taskid", "" end
      for outer, inner in item.network:gmatch("(%d+):(%d+)") do ports[#ports + 1] = { PublicPort = tonumber(outer), PrivatePort = tonumber(inner) } end
      r.containers[#r.containers + 1] = { Names = list{ "/" .. name }, Image = image, State = "running", Labels = labels, Ports = ports }
      for _, mount in ipairs(item.mounts) do
        local volume = mount:gsub("ID", id or "ID"):match("^(%l+%-[^:]+):")
        if volume and not H.env.any(r.volumes, function(v) return v.Name == volume end) then r.volumes[#r.volumes + 1] = { Name = volume } end
      end
    end
  end
  return r
end
