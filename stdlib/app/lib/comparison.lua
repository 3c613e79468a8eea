-- Compares the running tasks of a restored stack with the backup. A template in a volume's name, or a tag that has moved, can
-- give a task other data or another program without any error.

local lib, stack = library "app", library "app/stack"
local comparison = {}

-- `saved`: the tasks of this service that the machine's part has. → a sentence, or nil
local function compare_volumes(m, task, saved)
  local layout = m:read_record().layout
  for _, mount in ipairs(filter(task.Mounts, function(one) return one.Name and not lib.is_anonymous(one.Name) end)) do
    local restored = filter(map(saved, function(one)
      return (find(one.Mounts, function(other) return other.Destination == mount.Destination end) or {}).Name or ""
    end), function(name) return layout.sources[name] ~= nil end)
    if restored[1] and not contains(restored, mount.Name) then
      return task.service .. " on " .. m.job.node .. " uses the volume " .. mount.Name .. ", and not the restored " ..
        restored[1] .. ". Stop the service, and copy the data."
    end
  end
end

local function compare_image(m, task, saved)
  local is_bound = string.find(task.Config.Image, "sha256:") or string.find(task.Config.Image, "^quorate%.invalid/")
  local loaded = saved and not is_bound and m:read_record().images[saved.Image]
  return loaded and loaded ~= task.Image and task.service .. " on " .. m.job.node .. " runs another image than in the backup. " ..
    "To go back, run docker tag " .. loaded .. " " .. task.Config.Image .. " there, and update the service with --force." or nil
end

-- → sentences, or nil
function comparison.describe_tasks(m)
  local whole = m:read_whole()
  local sentences = m:collect(function(own)
    local found = list{}
    for _, task in ipairs(filter(own:list(), lib.is_up)) do
      local name = lib.label(task, "swarm.service.name")
      local saved = filter(own:read_record().containers, function(one) return lib.label(one, "swarm.service.name") == name end)
      found[#found + 1] = name and compare_volumes(own, task, saved)
      found[#found + 1] = name and compare_image(own, task, saved[1] or stack.find_task(whole.containers, name))
    end
    return found
  end)
  return sentences[1] and table.concat(unique(sentences), " ")
end

return comparison
