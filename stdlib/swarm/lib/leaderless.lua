-- Explains why a swarm has no leader, and finds the way forward. `s` is state.swarm.

local address, text, swarm_lib = library "common/address", library "common/text", library "swarm"
local data_root, moves, startup = library "swarm/data_root", library "swarm/moves", library "swarm/startup"
local lib = {}

-- The sorted names of the machines that run and may be managers, but whose engines quorate could not ask. `members`: { [node ID]
-- = address }. If no machine of the site has the address of a silent member, or if no member is known, each refusing machine may
-- be a manager.
function lib.refusing_managers(engines, members)
  local refusing, answering, at = filter(engines, "refuses"), {}, {}
  if next(refusing) == nil then return list{} end
  for _, e in pairs(engines) do
    local host = address.host_key(e.site_address)
    if e.answers and e.node_id then answering[e.node_id] = true end
    if host then at[host] = true end
  end
  local silent = filter(members, function(_, id) return not answering[id] end)
  local is_open = next(members) == nil or any(silent, function(addr) return not at[address.host_key(addr) or ""] end)
  return keys(filter(refusing, function(e)
    return is_open or any(silent, function(addr) return address.same_host(addr, e.site_address) end)
  end))
end

-- The same for a state.
function lib.refusing(s)
  local unnamed = map(filter(s.managers, function(m) return not m.name end), function(m) return m.addr or "" end)
  local r = (next(s.managers) == nil or next(unnamed) ~= nil) and lib.refusing_managers(s.engines, unnamed) or list{}
  for _, m in pairs(s.managers) do
    if m.name and (s.engines[m.name] or {}).refuses and not contains(r, m.name) then r[#r + 1] = m.name end
  end
  return sorted(r)
end

function lib.access_advice(names)
  return "Give quorate access to " .. text.plural(#names, "the engine of ", "the engines of ") .. text.few_names(names) ..
    ", or switch " ..
    text.plural(#names, "it", "them") .. " off"
end

local function try_start(names) return "If you can, start " .. text.few_names(names) end

-- What to do about the managers that do not answer, or nil if all answer. `start(names)` returns the advice to start machines.
function lib.missing_advice(s, start)
  local off, unlisted, refusing, r = list{}, list{}, list{}, list{}
  for _, m in pairs(s.managers) do
    if not m.name then
      unlisted[#unlisted + 1] = address.host(m.addr) or "an unknown address"
    elseif (s.engines[m.name] or {}).refuses then
      refusing[#refusing + 1] = m.name
    elseif not (s.engines[m.name] or {}).answers and not startup.danger(s, m.name) then
      off[#off + 1] = m.name
    end
  end
  local without_data = data_root.list_missing_managers(s)
  r[1] = without_data[1] and data_root.advise(s.engines, without_data)
  if #off > 0 then r[#r + 1] = (start or try_start)(sorted(off)) end
  if #refusing > 0 then r[#r + 1] = lib.access_advice(sorted(refusing)) end
  if #unlisted > 0 then
    r[#r + 1] = "The site file lacks " .. text.plural(#unlisted, "the manager at ", "the managers at ") ..
      text.few_names(sorted(unlisted)) .. ". If you can, start " ..
      text.plural(#unlisted, "it, and add it", "them, and add them") .. " with " .. lib.update_command()
  end
  return #r > 0 and table.concat(r, ". ") or nil
end

function lib.update_command() return suggest("new", "site", "--update") end

-- ---- a majority that elects no leader --------------------------------------------------------------------------------

-- Returns a text for each manager that has moved, and whether an engine confirms one of these moves.
local function moved(s, names)
  local r, is_certain = list{}, false
  for _, name in ipairs(names) do
    local move = moves.likely(s, s.engines[name].node_id)
    if move then
      r[#r + 1] = name .. " is at " .. move.new .. ", and the others look for it at " .. move.old
      is_certain = is_certain or move.is_certain
    end
  end
  return r, is_certain
end

-- The facts that can prevent an election although the network works, as a list of texts.
local function other_causes(s, names)
  local r, lists, ids = list{}, {}, swarm_lib.engine_names(s)
  for _, name in ipairs(names) do
    local e = s.engines[name]
    local labels = map(keys(e.members), function(id) return ids[id] or (s.managers[id] or {}).name or e.members[id] end)
    local key, disk, clock = table.concat(keys(e.members), " "), seen(e, "disk_free_percent"), seen(e, "clock_offset_ms")
    lists[key] = lists[key] or name .. " counts " .. text.names(sorted(labels))
    if e.address and e.site_address and not address.same_host(e.address, e.site_address) then
      r[#r + 1] = name .. " advertises " .. e.address .. ", but the site has " .. e.site_address ..
        ". The other managers must " ..
        "reach " .. e.address
    end
    if disk and disk < 2 then r[#r + 1] = "The disk of " .. name .. " is full" end
    if clock and math.abs(clock) > 3600000 then
      r[#r + 1] = "The clock of " .. name .. " is wrong by " .. math.abs(clock) // 60000 .. " minutes" end
  end
  if count(lists) > 1 then r[#r + 1] = "Their lists of members differ (" .. table.concat(values(lists), "; ") .. ")" end
  return r
end

-- The managers that answer, if they are enough for a quorum; otherwise nil.
function lib.majority(s)
  local names, members = swarm_lib.alive(s.engines)
  return #names > 1 and #names >= quorum(count(members)) and names or nil
end

-- What to repair if the managers `names` are a majority, but have no leader.
function lib.majority_advice(s, names)
  local found, is_certain = moved(s, names)
  local enough = "These managers are enough for a quorum, so do not force a new cluster. "
  if #found > 0 then
    return text.names(names) .. " answer, but do not find each other. " .. table.concat(found, ". ") .. ". " .. enough ..
      "Give the machines their old addresses" .. (is_certain and "" or ". " .. moves.other_network_advice)
  end
  if lib.have_moved(s, names) then
    return text.names(names) .. " answer, but do not reach each other at their advertised addresses. " .. enough ..
      "Repair that network, or move the swarm to their other addresses with swarm/change-address"
  end
  local places = map(names, function(name) return name .. " (" .. tostring((s.managers[s.engines[name].node_id] or {}).addr) .. ")" end)
  local causes, urls = other_causes(s, names), moves.describe_urls(s, names)
  return text.names(names) .. " answer quorate, but have no leader, so they probably cannot reach each other. " .. enough ..
    (#urls > 0 and table.concat(urls, ". ") .. ". If the machines have new addresses, write each as `address` into the site " ..
     "file, and run quorate diagnose again. " or "") ..
    "Repair the network between " .. text.names(places) ..
      ", and check that no firewall closes these ports. If the network works, look for another cause in the logs of their engines: " ..
    "different lists of members, a full or slow disk, or certificates that the managers refuse. " ..
    (#causes > 0 and table.concat(causes, ". ") .. ". " or "") .. "Then restart the engines, one at a time" ..
    (swarm.autolock_state(s, names[1]) == "off" and "" or ". If the swarm is autolocked, do this only with its unlock key")
end

-- Whether the URLs of these managers suggest new addresses that quorate can neither prove nor rule out.
function lib.may_have_moved(s, names) return #moves.describe_urls(s, names) > 0 end

-- Whether these managers only look for each other at old or unreachable addresses.
function lib.have_moved(s, names) return #moved(s, names) > 0 or library "swarm/reach".find_new_addresses(s) ~= nil end

-- ---- no manager is left ------------------------------------------------------------------------------------------------

-- Whether quorate has found no intact manager, and no machine that it could not ask may be one.
function lib.has_no_manager(s)
  return not s.split and seen(s.quorum, "held") ~= true and #swarm.survivors(s) == 0 and #lib.refusing(s) == 0
end

-- The newest backup that has no known defect, or nil; and the newest one of another swarm. The swarm of the workers comes first.
-- state.backup_folder lists the newest file first.
local function newest_backup(state)
  local files = filter((seen(state, "backup_folder") or { files = list{} }).files, function(f)
    return f.kind == "swarm" and not f.problem
  end)
  local best = find(files, function(f)
    return any(state.swarm.engines, function(e) return e.tasks_of and e.tasks_of == f.cluster_id end)
  end) or files[1]
  return best, (find(files, function(f) return f.cluster_id and best.cluster_id and f.cluster_id ~= best.cluster_id end))
end

-- A manager that starts with a valid certificate renews it at once if most of its lifetime has passed (calculateRandomExpiry in
-- https://github.com/moby/swarmkit/blob/master/ca/config.go). A backup does not help, because its certificate is at least as old.
local function expired_advice(names)
  return "Set the clocks of " .. text.few_names(names) ..
    " to a day before the first certificate expired, and restart their engines. " ..
    "The managers then renew their certificates. Then set the clocks right, and run quorate diagnose again"
end

-- The advice that replaces a new swarm while a machine has a Raft log, or nil. A manager's folder that quorate cannot read
-- counts, too.
function lib.stored_state_advice(s)
  local function has_log(e) return contains(e.stored_logs or {}, "swarm") or (e.startup or {}).has_raft_log end
  local owners = keys(filter(s.engines, function(e)
    return has_log(e) or e.local_state ~= "inactive" and e.node_id ~= nil and (e.members or {})[e.node_id] ~= nil
  end))
  for _, name in ipairs(owners) do
    if startup.danger(s, name) then return startup.danger(s, name) end
  end
  if #owners > 0 then
    return text.few_names(owners) .. text.plural(#owners, " has", " have") .. " the state of a manager, so the swarm is " ..
      "not lost. Look for the cause in journalctl -u docker, repair it, and restart the engine"
  end
  local e, name = find(s.engines, "stored_logs")
  local root = e and (e.root_dir or e.startup.root)
  return e and name .. " has a copy of a manager's state. To make a backup of it, run there: tar -czf swarm.tgz -C " ..
    text.shell_word(root) .. " " .. text.shell_word(e.stored_logs[#e.stored_logs])
end

-- `docker swarm init` deletes the swarm folder of its machine, and a manager that returns later forms a second swarm.
function lib.warn_of_new_swarm(s)
  local unread = keys(filter(s.engines, function(e) return e.answers and e.swarm_dir ~= "empty" end))
  return (unread[1] and " A new swarm deletes the swarm folder of its machine, so first copy this folder." or "") ..
    (all(s.engines, "answers") and "" or " With a new swarm, the old managers must stay off.")
end

-- The advice and the fix for a swarm without an intact manager. Also returns a text that describes the backup, or nil.
function lib.restore_advice(state, now)
  local s, first, backup, other = state.swarm, list{}, newest_backup(state)
  local known = s.managers
  local function may_be_manager(name) return next(known) == nil or
    any(known, function(m) return m.name == name or not m.name end) end
  local function managers(test) return filter(keys(filter(s.engines, test)), may_be_manager) end
  local expired = filter(swarm.expired_nodes(s), may_be_manager)
  if #expired > 0 then return expired_advice(expired) end
  local off = managers(function(e, name) return not e.answers and not e.refuses and not startup.danger(s, name) end)
  local broken = managers(function(e) return e.answers and (e.local_state == "error" or e.local_state == "pending") end)
  local without_data = data_root.list_missing_managers(s)
  if without_data[1] then return data_root.advise(s.engines, without_data) end
  if not any(s.engines, "answers") then first[1] = "Check the URLs in the site file" end
  if #off > 0 then first[#first + 1] = "If you can, start " .. text.few_names(off) end
  if any(broken, function(name) return s.engines[name].error ~= nil end) then
    first[#first + 1] = "If you can, repair the cause that the engine of " .. text.few_names(broken) .. " reports, and restart it"
  elseif #broken > 0 then
    first[#first + 1] = "Restart the engine of " .. text.few_names(broken)
  end
  if any(known, function(m) return not m.name end) then
    first[#first + 1] = "Add the managers to the site file, if they still exist (" .. lib.update_command() .. ")"
  end
  if not backup then
    local unloaded = managers(function(e) return e.local_state == "inactive" and e.swarm_dir == "present" and not e.startup end)
    first[#first + 1] = #unloaded > 0 and "The swarm folder of " .. text.few_names(unloaded) .. " is not empty, and a new " ..
      "swarm would delete it. Copy it, restart the engine, and run quorate diagnose again." or nil
    local stored = #unloaded == 0 and lib.stored_state_advice(s)
    if #unloaded == 0 then
      first[#first + 1] = stored and stored .. "." or
        "If no manager can start and you have no backup, you need a new swarm (docker swarm init)." .. lib.warn_of_new_swarm(s)
    end
    return { text = table.concat(first, ". "),
             fix = list{ { advice = "If you have a backup", runbook = "swarm/restore", inputs = { file = "FILE" } } } }
  end
  if #off > 0 then
    first[#first + 1] = "If no manager can start, add an empty machine to the site file, at any address, and use swarm/restore"
  end
  local hours = (swarm.parse_time(now) - backup.made) // 3600000
  local age = hours < 48 and math.max(0, hours) .. " h" or hours // 24 .. " days"
  return #first > 0 and table.concat(first, ". ") or nil, { runbook = "swarm/restore", inputs = { file = backup.file } },
    "The newest backup " .. (other and "of the swarm " .. backup.cluster_id .. " " or "") .. "is " .. backup.file ..
    " (" .. age .. " old)" .. (other and ". " .. other.file .. " is of ANOTHER swarm. Check which one you want" or "")
end

return lib
