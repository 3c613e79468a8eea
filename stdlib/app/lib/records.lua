-- Reads the fetched backup. In format 2, the record of the head has the stack, and each part has a record of format 1.

local images, lib = library "app/images", library "app"
local records = {}

local function read_file(m, path)
  return m:read_json(m.work .. "/quorate/" .. path) or m.ctx.fail("The fetched backup is gone. Start a new run")
end

local function add_parts(m, whole)
  whole.parts = to_map(whole.parts, function(name) return name end, function(name)
    return read_file(m, "parts/" .. name .. "/record.json")
  end)
  whole.containers, whole.digests, whole.networks = list{}, {}, whole.stack.objects.networks
  for name, part in pairs(whole.parts) do
    for _, container in ipairs(part.containers) do container.part, whole.containers[#whole.containers + 1] = name, container end
    for id, digest in pairs(part.digests) do whole.digests[id] = digest end
    for secret, id in pairs(part.stack.saved) do whole.stack.saved[secret] = id end
  end
end

-- The record with the containers of all parts. `images` maps its IDs to those of this engine.
function records.read_whole(m)
  if m.whole then return m.whole end
  local whole = read_file(m, "record.json")
  local rows = lib.read_rows(m:ask("cat", m.work .. "/quorate/loaded", m.work .. "/quorate/contents"))
  if whole.parts then add_parts(m, whole) end
  whole.images, whole.kib = to_map(rows.image or {}, lib.key_of, function(row) return row[2] end), sum(rows.size, lib.key_of)
  if not (whole.parts or m.job.part) then whole.borrowed = images.borrow(m, whole) end
  m.whole = whole
  return whole
end

function records.part_of(whole, container) return whole.parts and whole.parts[container.part] or whole end

local function create_empty(whole)
  return { containers = list{}, volumes = {}, expected = whole.expected, services = whole.services, defined = whole.defined,
           layout = { places = list{}, links = {}, sources = {}, skipped = list{} } }
end

-- The record of what this machine gets: its part, or everything. `borrowed`: see lib/images.lua.
function records.read_own(m)
  if m.own then return m.own end
  local whole, part = records.read_whole(m), m.job.part
  m.own = part == "-" and create_empty(whole) or part and whole.parts[part] or whole
  m.own.images = whole.images
  m.own.borrowed = m.own.borrowed or images.borrow(m, m.own)
  return m.own
end

return records
