-- What can run out, and what blocks the clients. Each function gets the answer of one member. The functions for `faults` return
-- a list with the evidence and the remedy, and those for `risks` return { cause, remedy }.

local readings, text = library "postgresql/readings", library "common/text"
local risk, describe_age = readings.risk, lib.describe_age
local m = {}

local function as_fault(found) return found and list{ found.cause .. ". " .. string.gsub(found.remedy, "%.$", "") } end

-- ---- disks

local least_kib, least_inodes = 1024, 8
local ample_kib = 100 * 1024 * 1024

local function is_wal(disk) return string.sub(disk.folder, -7) == "/pg_wal" end
local function describe_size(kib) return kib < 10240 and kib .. " kB" or kib // 1024 .. " MB" end

local function lack_of_space(disk)
  return risk(disk.folder .. " has " .. describe_size(disk.free_kib) .. " of " .. describe_size(disk.total_kib) .. " free",
              "Enlarge the disk or free space, but never delete files in pg_wal.")
end

local function lack_of_inodes(disk)
  return risk(disk.folder .. " has " .. disk.free_inodes .. " free inodes",
              "Delete small files outside the data folder. To find them: du --inodes -x")
end

-- wal_kib: the space that the disk of the WAL needs. A file system that reports no size, such as ramfs, has no limit.
local function find_exhausted_disk(facts, wal_kib)
  for _, disk in ipairs(facts.disks or {}) do
    if disk.is_read_only then
      return risk(disk.folder .. " is on a read-only file system", "Read dmesg, repair the disk, and mount it again.")
    end
    if disk.total_kib > 0 and disk.free_kib < (is_wal(disk) and wal_kib or least_kib) then return lack_of_space(disk) end
    if disk.total_inodes > 0 and disk.free_inodes < least_inodes then return lack_of_inodes(disk) end
  end
end

m.disk_trouble = func {
  summary = "disk_trouble(answer) → a disk that is read-only, or has no room for the next file, with its remedy, or nil",
  call = function(facts) return as_fault(find_exhausted_disk(facts, facts.wal_file_kib)) end,
}

m.find_low_disk = func {
  summary = "find_low_disk(answer) → a disk with less than a tenth of its space or inodes, or nil",
  call = function(facts)
    if postgresql.disk_trouble(facts) then return nil end
    for _, disk in ipairs(facts.disks or {}) do
      if disk.free_kib < math.min(disk.total_kib / 10, ample_kib) then return lack_of_space(disk) end
      if disk.free_inodes < disk.total_inodes / 10 then return lack_of_inodes(disk) end
    end
  end,
}

-- ---- locks and connections

local function describe_prepared(prepared)
  return "In the database " .. prepared.database .. ", run COMMIT PREPARED or ROLLBACK PREPARED " .. prepared.name ..
    ", as its application has decided."
end

local function describe_queue(strain)
  local queue = strain.queue
  local waiting = queue.count .. text.plural(queue.count, " session waits", " sessions wait") .. " for up to " ..
    describe_age(queue.wait) .. " behind "
  if queue.pid == 0 and strain.prepared then
    return risk(waiting .. "a prepared transaction", "This is the oldest one. " .. describe_prepared(strain.prepared))
  end
  local about = concat(list{ queue.role }, list{ queue.state }, list{ queue.age and "for " .. describe_age(queue.age) })
  return risk(waiting .. "the process " .. queue.pid .. (about[1] and " (" .. table.concat(about, ", ") .. ")" or ""),
              "To roll back its transaction, run: select pg_terminate_backend(" .. queue.pid .. ");")
end

local function has_long_waits(facts)
  return (((facts.strain or {}).queue or {}).long_waits or 0) >= 3 and not postgresql.connection_trouble(facts)
end

local function is_loopback(address) return address == "localhost" or address == "::1" or string.find(address, "^127%.") ~= nil end

m.has_only_local_addresses = func {
  summary = "has_only_local_addresses(answer) → whether each entry of listen_addresses leads to a loopback address",
  call = function(facts)
    return facts.listen_addresses ~= nil and
      all(facts.listen_addresses, function(one) return is_loopback(one) or contains(facts.local_names or {}, one) end)
  end,
}

-- A name in listen_addresses counts only if no other machine can connect.
local function misses_address(facts, address)
  local wanted, sockets = facts.listen_addresses, facts.sockets
  if not address or not wanted or not (sockets or {})[1] or is_loopback(address) then return false end
  if any({ address, "*", "0.0.0.0", "::" }, function(one) return contains(sockets, one) end) then return false end
  local is_number = not string.find(address, "[^%d.]") or string.find(address, ":")
  return is_number and contains(wanted, address) or
    all(sockets, is_loopback) and not postgresql.has_only_local_addresses(facts)
end

m.list_client_failures = func {
  summary = "list_client_failures(answer, address) → { cause, remedy } for a missing socket, and for a long lock queue, or nil",
  call = function(facts, address)
    local found = list{}
    found[#found + 1] = misses_address(facts, address) and
      risk("the server does not listen at " .. address .. ", although listen_addresses has " ..
             table.concat(facts.listen_addresses, ", "),
           "The server opens its sockets only at its start. Check that the machine has this address now, and restart the unit " ..
             tostring(facts.env.UNIT) .. " there. To prevent this, set listen_addresses = '*'.") or nil
    found[#found + 1] = has_long_waits(facts) and describe_queue(facts.strain) or nil
    return found[1] and found
  end,
}

-- The server's own hint begins with "Recreate the database", so quorate omits it.
m.find_closed_databases = func {
  summary = "find_closed_databases(cluster, member) → the databases that refuse each login although the server works, or nil",
  call = function(cluster, name)
    local closed = readings.facts(cluster, name).closed_databases or {}
    local first = closed[1]
    if not first then return nil end
    local alike = map(filter(closed, function(database) return database.error == first.error end), "name")
    local cause = text.plural(#alike, "the database ", "the databases ") .. text.few_names(alike) .. " fails: " .. first.error
    local inputs = { in_place = count(cluster.members) == 1 or nil }
    local restart = suggest({ runbook = "postgresql/restart", cluster = cluster.name, inputs = inputs })
    if not first.missing_locale then
      return risk(cause, "Do not drop the database. If the error names a file, check its owner and the mounts. If you have " ..
        "just installed a locale, restart the server:", restart)
    end
    return risk(cause, "Install the locale " .. first.missing_locale .. " there (Debian: add it to /etc/locale.gen, and run " ..
      "locale-gen. Red Hat: install its glibc-langpack). Then restart the server:", restart)
  end,
}

m.find_lock_queue = func {
  summary = "find_lock_queue(answer) → the holder of a lock for which three sessions wait 5 s, or one waits 15 s, or nil",
  call = function(facts)
    local queue = (facts.strain or {}).queue
    if not queue or postgresql.connection_trouble(facts) or has_long_waits(facts) then return nil end
    return (queue.count >= 3 or queue.wait >= 15) and describe_queue(facts.strain) or nil
  end,
}

m.find_old_prepared = func {
  summary = "find_old_prepared(answer) → a transaction that was prepared more than a minute ago, or nil",
  call = function(facts)
    local prepared = facts.primary and (facts.strain or {}).prepared
    if not prepared or prepared.age < 60 then return nil end
    return risk("for " .. describe_age(prepared.age), describe_prepared(prepared))
  end,
}

local function describe_clients(facts)
  local strain = facts.strain
  local used = strain.clients .. " of " .. strain.client_limit .. " are in use"
  local group = strain.largest_group
  local login = facts.read_as_sender and " This login still works: sudo -u postgres psql replication=database" or ""
  if strain.queue and strain.queue.count * 2 >= strain.clients then
    local queue = describe_queue(strain)
    return risk(used .. ", and " .. queue.cause, queue.remedy .. login)
  end
  if not group or not group.role then return risk(used, "Raise max_connections, and restart the server.") end
  local client = group.role .. " from " .. group.host .. " (" .. (group.state or "new") .. ")"
  return risk(used .. ", " .. group.count .. " by " .. client,
              "Restart this client, or end its sessions with pg_terminate_backend." .. login)
end

m.connection_trouble = func {
  summary = "connection_trouble(answer) → the users of the connections if only reserved ones are left, with a remedy, or nil",
  call = function(facts)
    local strain = facts.strain
    return strain and strain.clients >= strain.client_limit and as_fault(describe_clients(facts)) or nil
  end,
}

m.find_few_connections = func {
  summary = "find_few_connections(answer) → the users of the connections if at most a tenth is left, or nil",
  call = function(facts)
    local strain = facts.strain
    if not strain or postgresql.connection_trouble(facts) then return nil end
    return strain.clients >= strain.client_limit * 0.9 and describe_clients(facts) or nil
  end,
}

-- ---- transaction IDs and multixact IDs

-- Since version 14, the server stops 3 million IDs before the wraparound:
-- https://www.postgresql.org/docs/15/routine-vacuuming.html#VACUUM-FOR-WRAPAROUND
-- Its own limit can be a few IDs older than pg_database says (8 on version 15 after initdb), so the last 10,000 count as used.
local stop_age = 2147483647 - 3000000 - 10000

local function advise_release(holder)
  if holder.kind == "prepared" then return "A prepared transaction holds them back. " .. describe_prepared(holder) end
  if holder.kind == "slot" then
    return "The slot " .. holder.name .. " holds them back. Start its user, or drop it with pg_drop_replication_slot."
  end
  return "A session holds them back. End it: select pg_terminate_backend(" .. holder.name .. ");"
end

local function describe_ids(strain)
  local ids, holder = strain.ids, strain.id_holder
  local cause = "the database " .. ids.database .. " has used " .. ids.age * 100 // stop_age .. "% of its " ..
    (ids.is_multixact and "multixact" or "transaction") .. " IDs"
  -- A younger holder would let VACUUM advance. The age of a holder counts transactions, not multixacts.
  local is_held = holder and holder.age > (ids.is_multixact and 1000000 or math.min(ids.freeze_age, ids.age // 2))
  if is_held then return risk(cause, advise_release(holder) .. " Then run VACUUM in each database.") end
  return risk(cause, "Run VACUUM in each database, and correct each error that it reports.")
end

m.wraparound_trouble = func {
  summary = "wraparound_trouble(answer) → the database that has used all IDs, and what holds them back, or nil",
  call = function(facts)
    local strain = facts.primary and facts.strain
    return strain and strain.ids.age >= stop_age and as_fault(describe_ids(strain)) or nil
  end,
}

m.find_old_ids = func {
  summary = "find_old_ids(answer) → the database that has used half of its IDs although autovacuum is overdue, or nil",
  call = function(facts)
    local ids = facts.primary and (facts.strain or {}).ids
    if not ids or ids.age >= stop_age then return nil end
    return ids.age > math.max(stop_age / 2, ids.freeze_age * 1.05) and describe_ids(facts.strain) or nil
  end,
}

m.refuses_writes = func {
  summary = "refuses_writes(answer) → whether this primary refuses the work of its clients",
  why = "A server can recycle its WAL files, so it can still write without room for a new one.",
  call = function(facts)
    local cause = facts.read_only or facts.commits_wait or postgresql.waiting_commits(facts) or find_exhausted_disk(facts) or
      postgresql.connection_trouble(facts) or postgresql.wraparound_trouble(facts)
    return facts.primary == true and cause ~= nil
  end,
}

return m
