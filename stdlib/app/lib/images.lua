-- The images of a backup, and the replacements for those that it lacks.

local text = library "common/text"
local images = {}

local function list_users(containers, id) return filter(containers, function(container) return container.Image == id end) end

local function describe(containers, id)
  local users = list_users(containers, id)
  return "the image " .. users[1].Config.Image .. " of " .. text.names(unique(map(users, "service")))
end

-- → the rows for scripts/lib/images.sh, and the name of each image in its registry
function images.record(m, containers)
  local rows, digests = list{}, {}
  for _, id in ipairs(unique(map(containers, "Image"))) do
    rows[#rows + 1] = { id, describe(containers, id) }
    digests[id] = ((m:request("GET", "/images/" .. id .. "/json") or {}).RepoDigests or {})[1]
  end
  return rows, digests
end

-- Completes `record.images` with those of this machine. → a list of { description, name, is_absent, is_other } for the images
-- that the backup lacks. is_other: only its tag is here, which can name another version
function images.borrow(m, record)
  local lacking = filter(unique(map(record.containers, "Image")), function(id) return not record.images[id] end)
  return map(lacking, function(id)
    local function find_id(name) return name and (m:request("GET", "/images/" .. name .. "/json") or {}).Id end
    local digest, tag = (record.digests or {})[id], list_users(record.containers, id)[1].Config.Image
    local same = find_id(id) or find_id(digest)
    record.images[id] = same or find_id(tag)
    return { description = describe(record.containers, id), name = digest or tag, is_absent = not record.images[id],
             is_other = not same and record.images[id] ~= nil }
  end)
end

-- Sentences about the images that are nowhere.
function images.list_absent(record)
  return map(filter(record.borrowed, "is_absent"), function(image)
    return "Neither the backup nor this machine has " .. image.description .. ". Build it, load it, or pull it (docker pull " ..
      text.shell_word(image.name) .. ")."
  end)
end

function images.describe_others(record)
  local others = map(filter(record.borrowed, "is_other"), "description")
  return others[1] and "The backup lacks " .. text.names(others) .. ". This machine has the same tag, which can be ANOTHER " ..
    "version. " or ""
end

return images
