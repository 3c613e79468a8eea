-- The risks of a restart or a boot. Each function returns nil if its risk does not hold.
-- An answer without `unit` has the form of 0.5.0, in which the script gave the sentences. Tests of sites have such mocks.

local sources = library "clusters/sources"
local m = {}

local lasting = { "requirepass", "masterauth", "masteruser", "appendonly", "protected-mode", "dbfilename", "bind", "dir" }
local secrets = { requirepass = true, masterauth = true } -- the answer has only their digests

-- A stranger can have sent REPLICAOF, so an address outside the site must not become permanent unless a member serves it.
local function explain_role(found, name, cluster)
  local role = found.running.replicaof
  local is_served = contains(cluster.following, name) and not sources.is_outside(cluster, name)
  if lib.facts(cluster, name).outside_source and not is_served then return nil end
  if role == found.stored.replicaof or found.unit.has_role then return nil end
  local change = role and "set 'replicaof " .. role .. "' in " .. found.role_files[#found.role_files] or
    "remove replicaof from " .. table.concat(found.role_files, " ")
  return "A restart would change the role of " .. name .. ". On " .. name .. ", " .. change .. "."
end

-- A minus marks an address that may be missing.
local function list_addresses(bind)
  local addresses = list{}
  for address in string.gmatch(bind, "%-?(%S+)") do addresses[#addresses + 1] = address end
  return addresses
end

local function is_kept(found, key)
  local running, stored = found.running[key], found.stored[key]
  if key == "bind" then
    local later = list_addresses(stored)
    if contains(later, "*") or contains(later, "0.0.0.0") then return true end
    return all(list_addresses(running), function(address) return contains(later, address) end)
  end
  return running == stored
end

-- Why the next start would not read the keys that the server has now, as { cause, remedy }, or nil. The second result is
-- the setting that differs.
local function explain_lost_keys(found)
  local has_log, will_log = found.has_log == "1", found.stored.appendonly == "yes"
  for _, key in ipairs(will_log and { "dir" } or { "dir", "dbfilename" }) do
    if found.running[key] and not is_kept(found, key) then
      return { cause = "it saves with " .. key .. " " .. found.running[key] .. ", but would start with " .. found.stored[key],
               remedy = "Correct the wrong one: in " .. found.config .. ", or with CONFIG SET and then BGSAVE." }, key
    end
  end
  if will_log and not has_log then
    return { cause = "it would read only append-only files, which it does not write now",
             remedy = "Before any restart, send CONFIG SET appendonly yes." }, "appendonly"
  elseif will_log and found.next_files and not found.next_files.has_log then
    return { cause = "its append-only files are missing", remedy = "Before any restart, send BGREWRITEAOF." }
  elseif has_log and not will_log and found.next_files and not found.save_points then
    return { cause = "it would ignore its append-only files",
             remedy = "Set 'appendonly yes' in " .. found.config .. "." }, "appendonly"
  end
end

local function explain_settings(found, name)
  local changed, losing_key = list{}, select(2, explain_lost_keys(found))
  for _, key in ipairs(lasting) do
    local value = found.running[key]
    if value and not is_kept(found, key) and key ~= losing_key then
      local is_shown = value ~= "" and not secrets[key] and key ~= "bind" and key ~= "dir"
      changed[#changed + 1] = key .. (is_shown and " (now " .. value .. ")" or "")
    end
  end
  return changed[1] and "A restart of " .. name .. " would change " .. table.concat(changed, ", ") .. ". On " .. name ..
    ", put the running values into " .. found.config .. "."
end

-- For example, the password that redis/failover has added.
local function explain_added_password(found, name)
  local function is_stored(digest) return digest == "nopass" or contains(found.stored_passwords, digest) end
  if all(found.passwords, is_stored) or found.running.requirepass and not is_kept(found, "requirepass") then return nil end
  return "After a restart, " .. name .. " would refuse a password that it accepts now. If your clients use it, send CONFIG " ..
    "REWRITE or ACL SAVE there, or set it as requirepass in " .. found.config .. "."
end

local function explain_users(found, name)
  local lost = filter(keys(found.users), function(user) return user ~= "default" and not contains(found.stored_users, user) end)
  return lost[1] and "A restart of " .. name .. " would remove users (" .. table.concat(lost, " ") .. "). On " .. name ..
    ", send ACL SAVE or CONFIG REWRITE."
end

local function explain_start(found, name)
  local unit, texts = found.unit, list{}
  texts[#texts + 1] = unit.is_fenced and name .. " runs, but its fence would prevent a start. Run redis/start, or " ..
    "redis/rejoin for a replica."
  texts[#texts + 1] = unit.rival and "While Redis is stopped, quorate cannot tell " .. unit.name .. " from " .. unit.rival ..
    ". In the site, set 'with: { unit: " .. string.gsub(unit.name, "%.service$", "") .. " }'."
  texts[#texts + 1] = found.missing_file and name .. " would not start, because the included file " .. found.missing_file ..
    " is missing. Create it."
  return texts[1] and table.concat(texts, " ")
end

m.find_restart_changes = func {
  summary = "find_restart_changes(cluster, member) → what a restart would change or prevent, with the remedies",
  call = function(cluster, name)
    local found, texts = lib.readiness(cluster, name), list{}
    if not found.unit then return found.restart end
    for _, explain in ipairs { explain_role, explain_start, explain_settings, explain_added_password, explain_users } do
      texts[#texts + 1] = explain(found, name, cluster)
    end
    return texts[1] and table.concat(texts, " ")
  end,
}

m.find_lost_keys = func {
  summary = "find_lost_keys(cluster, member) → { cause, remedy } if even a regular restart would lose the member's keys",
  why = "A member that saves nothing on purpose gets its keys from another member. A single server has no such source.",
  call = function(cluster, name)
    local found = lib.readiness(cluster, name)
    if not found.unit then return nil end
    local loss = explain_lost_keys(found)
    local saves_nothing = found.next_files and found.has_log ~= "1" and not found.save_points
    if loss or not saves_nothing or not lib.is_single(cluster) then return loss end
    return { cause = "it saves nothing",
             remedy = "Unless it is a cache, send CONFIG SET appendonly yes. Then set this in " .. found.config .. "." }
  end,
}

m.find_boot_problem = func {
  summary = "find_boot_problem(cluster, member) → the remedy, if a member with an append-only file does not start at a boot",
  why = "Without this file, only a single server may start by itself.",
  call = function(cluster, name)
    local found = lib.readiness(cluster, name)
    if not found.unit then return found.boot end
    if found.unit.is_enabled or found.has_log ~= "1" and not lib.is_single(cluster) then return nil end
    return "Redis does not start when " .. name .. " boots. There, run '" .. found.unit.enable_command .. "'."
  end,
}

m.find_stale_start = func {
  summary = "find_stale_start(cluster, member) → { file, advice } if it could restart as a primary with old data",
  call = function(cluster, name)
    local found = lib.readiness(cluster, name)
    local starts_by_itself = found.unit and (found.unit.is_enabled or found.unit.restart ~= "no")
    local file = starts_by_itself and found.has_log ~= "1" and found.config or found.stale_config
    if not file or lib.is_single(cluster) or not lib.can_lead(cluster, name) then return nil end
    local advice = found.lacks_config and "A primary would start empty, so restart only a replica, after redis/switchover if " ..
      "necessary. Before the restart," or "First send CONFIG SET appendonly yes. Then"
    return { file = file, advice = advice }
  end,
}

m.is_writable_replica = func {
  summary = "is_writable_replica(cluster, member) → whether the member accepts writes while it is a replica",
  call = function(cluster, name)
    local found = lib.readiness(cluster, name)
    return not lib.is_single(cluster) and (found.read_only == "no" or found.writable ~= nil)
  end,
}

return m
