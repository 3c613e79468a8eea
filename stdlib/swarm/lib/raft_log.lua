-- Interprets the errors of a manager that cannot read its Raft log or snapshot. `s` is state.swarm, and `e` is one of its
-- engines.
--
-- If the last record of the log is incomplete, the result depends on the engine's version of etcd's package `wal`:
-- - Engines 20.10.24 and 28.5.2 cut off the record by themselves. For this, they need disk space for a copy of the file.
-- - Engine 26.1.5 stays in the state "error". Its error has the offset, but not the name of the file.
-- Sources: ReadRepairWAL in https://github.com/moby/swarmkit/blob/master/manager/state/raft/storage/walwrap.go, and decoder.go
-- and repair.go in https://github.com/moby/swarmkit/tree/master/vendor/go.etcd.io/etcd/server/v3/storage/wal.

local leaderless = library "swarm/leaderless"
local lib = {}

local storage_words = { "%f[%w]wal%f[%W]", "%f[%w]walpb:", "%f[%w]snap:", "%f[%w]snapshots?%f[%W]", "/swarm/raft/" }

-- A manager starts Raft from its files, or by a request to another manager (JoinAndStart in
-- https://github.com/moby/swarmkit/blob/master/manager/state/raft/raft.go). Some errors of the files name neither log nor
-- snapshot.
function lib.is_unreadable(e)
  if not e.answers or e.local_state ~= "error" then return false end
  local message = string.lower(e.error or "")
  local function has(pattern) return string.find(message, pattern) ~= nil end
  if has("rpc error") or has("%f[%w]r?e?join") then return false end
  return has("can't initialize raft node") or any(storage_words, has)
end

-- The sorted names of the engines that cannot read their Raft state, if quorate has found no intact manager.
function lib.last_copies(s)
  local names = keys(filter(s.engines, lib.is_unreadable))
  return #names > 0 and leaderless.has_no_manager(s) and names or list{}
end

-- The record that is longer than the rest of its file according to an error: { length, file_size, offset, padding } in bytes, or
-- nil. A cut at offset 0 would leave no record.
function lib.incomplete_record(message)
  local length, file_size, offset, padding = string.match(message or "",
    "max entry size limit exceeded.-recBytes: (%d+), fileSize%((%d+)%) %- offset%((%d+)%) %- padBytes%((%d)%)")
  if not length then return nil end
  local r = map({ length = length, file_size = file_size, offset = offset, padding = padding },
    function(n) return tonumber(n) end)
  if any(r, function(n) return math.type(n) ~= "integer" end) then return nil end
  return r.offset > 0 and r.offset < r.file_size and r.length > r.file_size - r.offset - r.padding and r or nil
end

return lib
