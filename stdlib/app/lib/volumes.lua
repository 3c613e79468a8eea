-- Gives a machine the volumes of its part of a backup.

local blocks = library "app/blocks"
local volumes = {}

function volumes.create_missing(m, record)
  for name, volume in pairs(record.volumes) do
    if not m:get("/volumes/" .. name) then
      m:post("/volumes/create", { Name = name, Driver = volume.Driver, DriverOpts = volume.Options, Labels = volume.Labels },
             "create the volume " .. name)
    end
  end
end

-- Call it only while the stack has no services, because their tasks would start empty. → sentences
function volumes.replace_blocked(m)
  local notes, why = blocks.remove(m.ctx, blocks.reach_machine(m), m.job.node, m.job.project)
  if why then m.ctx.fail(m.job.node .. ": Docker cannot delete a blocked volume: " .. why) end
  volumes.create_missing(m, m:read_record())
  return notes
end

return volumes
