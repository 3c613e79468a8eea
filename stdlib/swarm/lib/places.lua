-- Keeps the role, the labels and the availability of a machine between its leave and its next join.
--
-- A node gets a new ID with each join, and these facts end with its old record. So the swarm itself stores them, as the labels
-- of a config. This *place* outlasts a failed run, its journal and a wiped machine. swarm.join applies it, and then deletes it.
-- Engines before 17.06 have no configs (https://docs.docker.com/reference/api/engine/version-history/, v1.30).

local swarm_lib = library "swarm"
local lib = {}

local prefix = "quorate.place."
local label_prefix, held_prefix, held_id_prefix = prefix .. "label.", prefix .. "held.", prefix .. "held_id."
local list_path = "/configs?filters=%7B%22label%22%3A%5B%22" .. prefix .. "node%22%5D%7D"
local content = "U2VlIHRoZSBsYWJlbHMuCg==" -- "See the labels." A config must not be empty
local due_ms = 24 * 3600 * 1000 -- later, the machine may have been retired
local options = { timeout = 20, newest_api = true }

local function text(description) return { type = "string", description = description } end

lib.schema = { type = "map", evidence = true, description = "what the swarm keeps for the next join of a machine, by its name",
               of = { type = "map", keys = {
  config = text("name of the config that has these facts"), node_id = text("the former node ID"),
  role = text("manager or worker"), availability = text("active, pause, drain"),
  labels = { type = "map", of = text("value"), description = "node labels" },
  held = { type = "map", of = { type = "boolean" }, description = "the keys of the labels that only a person may set" },
  held_ids = { type = "map", of = { type = "boolean" }, description = "former node IDs. Only a person may give the new ID to " ..
    "their services with data" },
  alive_at = { type = "integer", description = "a time at which the former node has still worked, in ms since 1970" },
  has_left = { type = "boolean", description = "quorate has made the former node leave at this time" },
  address = text("the address with which a move wants the machine to join"),
  is_due = { type = "boolean", description = "a run has taken the machine out of the swarm within a day, to join it again" } } } }

-- ---- in a state. `s` is state.swarm

function lib.all(s) return seen(s, "places") or {} end

-- What a node lacks of `wanted`. Its own labels have priority. → labels, and the availability or nil
function lib.find_missing(node, wanted)
  local labels = filter(wanted.labels or {}, function(_, key) return (node.labels or {})[key] == nil end)
  local is_changed = (node.availability or "active") == "active" and (wanted.availability or "active") ~= "active"
  return labels, is_changed and wanted.availability or nil
end

-- The inputs of swarm.join, completed from a place or nil.
function lib.complete(join, place)
  if not place then return join end
  local r, labels, availability = copy(join), lib.find_missing(join, place)
  r.labels, r.availability = copy(join.labels or {}), availability or join.availability
  for key, value in pairs(labels) do r.labels[key] = value end
  return r
end

-- "the label zone=b and the availability drain", or nil for a node with the defaults.
function lib.describe(node)
  local labels = values(map(node.labels or {}, function(value, key) return value == "" and key or key .. "=" .. value end))
  local parts = list{}
  if #labels > 0 then parts[1] = (#labels == 1 and "the label " or "the labels ") .. table.concat(labels, ", ") end
  if (node.availability or "active") ~= "active" then parts[#parts + 1] = "the availability " .. node.availability end
  return #parts > 0 and table.concat(parts, " and ") or nil
end

-- The place of a node that leaves. `record`: { role, labels, availability }. `join`: inputs of swarm.join, which have priority.
function lib.for_rejoin(id, record, join)
  return { node_id = id, role = join.role or record.role, labels = copy(join.labels or record.labels or {}),
           availability = join.availability or record.availability or "active", is_due = true, address = join.advertise_addr }
end

-- The inputs of swarm.join, with the address of an unfinished move. The site file can still have the old one. `e`: the engine.
function lib.with_address(join, place, e)
  local addr = not join.advertise_addr and (place or {}).address
  if not addr or library "swarm/own_addresses".has(e or {}, addr) == false then return join end
  local r = copy(join)
  r.advertise_addr = addr
  return r
end

-- The place for a record that swarm.remove_node deletes, or nil. A machine that may never come needs one only for settings.
function lib.for_removal(s, with, record)
  local e = with.place and s.engines[with.name or ""]
  if not e then return nil end
  local place = lib.for_rejoin(with.node_id, record, {})
  place.alive_at = (s.nodes[with.node_id] or {}).alive_at
  local successor = e.node_id ~= with.node_id and s.nodes[e.node_id or ""]
  if successor then place.labels, place.availability = lib.find_missing(successor, place), "active" end
  place.is_due = with.place == "rejoin" and e.answers == true and not successor
  local has_services = not successor and #library "swarm/placement".list_bound(s, with.node_id) > 0
  return (place.is_due or lib.describe(place) or has_services) and place or nil
end

-- A node whose join has not finished lacks the settings of the node before it. Each hold outlasts the place that has stored it,
-- unless the node has got the label from a person.
local function inherit(place, old)
  if not old then return place end
  local r = copy(old.node_id == place.node_id and place or lib.complete(place, old))
  for key in pairs(old.held or {}) do
    if place.labels[key] == nil then
      r.held = r.held or {}
      r.labels[key], r.held[key] = old.labels[key], true
    end
  end
  for id in pairs(old.held_ids or {}) do
    r.held_ids = r.held_ids or {}
    r.held_ids[id] = true
  end
  return r
end

-- Whether `place` is that of a later node of the machine than `old`.
function lib.succeeds(place, old)
  return place.node_id ~= old.node_id and (old.alive_at or math.huge) < (place.alive_at or 0)
end

-- For effects: sets the place of a machine, or removes it.
function lib.predict(s, name, place)
  local places = copy(lib.all(s))
  if not place and not places[name] then return end
  if place then place.config = "quorate-place-" .. name end
  places[name] = place and inherit(place, places[name])
  s.places = next(places) ~= nil and places or nil
end

-- ---- in the swarm. `engine` is the engine of a manager

function lib.is_place(config) return ((config.Spec or {}).Labels or {})[prefix .. "node"] ~= nil end

function lib.read_name(config) return config.Spec.Labels[prefix .. "node"] end

-- The fields of a node's record (GET /nodes/ID) that a place keeps.
function lib.read_record(record)
  return { role = record.Spec.Role, labels = record.Spec.Labels, availability = record.Spec.Availability }
end

local function read_below(stored, start)
  local r = {}
  for key, value in pairs(stored) do
    if string.sub(key, 1, #start) == start then r[string.sub(key, #start + 1)] = value end
  end
  return r
end

local function decode(config)
  local stored = config.Spec.Labels
  local function read_set(start)
    local set = map(read_below(stored, start), function() return true end)
    return next(set) and set
  end
  local own = read_below(stored, prefix)
  return { config = config.Spec.Name, node_id = own.node_id, role = own.role, labels = read_below(stored, label_prefix),
           availability = own.availability, is_due = own.due == "true", held = read_set(held_prefix), address = own.address,
           held_ids = read_set(held_id_prefix), has_left = own.left == "true" or nil,
           alive_at = math.tointeger(tonumber(own.alive_at or "")) }
end

local function encode(name, place)
  local stored = {}
  for key, value in pairs{ node = name, node_id = place.node_id, role = place.role, availability = place.availability,
                           due = place.is_due, left = place.has_left, alive_at = place.alive_at, address = place.address } do
    stored[prefix .. key] = tostring(value)
  end
  for key, value in pairs(place.labels) do stored[label_prefix .. key] = value end
  for key in pairs(place.held or {}) do stored[held_prefix .. key] = "true" end
  for id in pairs(place.held_ids or {}) do stored[held_id_prefix .. id] = "true" end
  return stored
end

local function created(object) return swarm.parse_time(object.CreatedAt) or 0 end

-- The configs of the machine `name`, or of all machines, with the newest last. → a list, or nil and the reason
function lib.list_configs(engine, name)
  local got = engine:get(list_path, options)
  if got.status == 404 then return list{} end
  if not got.ok then return nil, swarm_lib.request_text("GET /configs", got) end
  return sorted(filter(got.body, function(config)
    return lib.is_place(config) and (not name or config.Spec.Labels[prefix .. "node"] == name)
  end), created)
end

-- The place in a result of list_configs for one machine, or nil.
function lib.newest(configs) return configs and #configs > 0 and decode(configs[#configs]) or nil end

-- For the probe. → the places by name, or nil if there are none
function lib.read_all(engine, now)
  local configs, why = lib.list_configs(engine)
  if not configs then return unobserved(why) end
  local r = {}
  for _, config in ipairs(configs) do
    local place = decode(config)
    place.is_due = place.is_due and now - created(config) < due_ms
    r[config.Spec.Labels[prefix .. "node"]] = place
  end
  return next(r) ~= nil and r or nil
end

-- → nil, or why a config is left
function lib.delete(engine, configs)
  for _, config in ipairs(configs or list{}) do
    local deleted = engine:delete("/configs/" .. config.ID, options)
    if not deleted.ok and deleted.status ~= 404 then
      return swarm_lib.request_text("DELETE /configs/" .. config.Spec.Name, deleted)
    end
  end
  return nil
end

-- Stores a place. With `record`, a place that is newer than this record stays, unless it is that of an earlier node. A swarm
-- that refuses configs must not block a repair, and the journal still has the facts.
function lib.store(ctx, engine, name, place, record)
  local why
  local is_stored = swarm_lib.poll(ctx, 15, 1, function()
    local old, problem = lib.list_configs(engine, name)
    why = problem
    if not old then return false end
    local is_newer = record and #old > 0 and created(old[#old]) >= created(record)
    if is_newer and not lib.succeeds(place, lib.newest(old)) then return true end
    local title = "quorate-place-" .. string.gsub(string.sub(name, 1, 30), "%W", "-") .. "-" .. ctx.now()
    local labels = encode(name, inherit(place, lib.newest(old)))
    local made = engine:post("/configs/create", { Name = title, Labels = labels, Data = content }, options)
    why = not made.ok and swarm_lib.request_text("POST /configs/create", made) or nil
    if made.ok then lib.delete(engine, old) end
    return made.ok or made.status and made.status >= 400 and made.status < 500
  end)
  if is_stored and not why then return end
  ctx.log(name .. ": the swarm could not store its role and labels (" .. why .. "). It is a " .. place.role ..
    (lib.describe(place) and " with " .. lib.describe(place) or ""))
end

return lib
