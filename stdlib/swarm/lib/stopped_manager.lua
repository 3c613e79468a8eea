-- Only engines that answer list the managers, so a swarm of one machine has no list while its engine is stopped. A stop changes
-- no membership. So the process that has stopped a manager lists it itself, as a worker would, until its engine answers again.

local lib, stopped = {}, {} -- by node ID

local function make_record(name, addr)
  return { name = name, addr = addr, answers = false, reachability = "unknown", in_raft = true, members = list{} }
end

-- Call it when the engine `name` has stopped. `s`: state.swarm before the stop, if it is known.
function lib.remember(s, name)
  local m, id = find(s and s.managers or {}, function(other) return other.name == name and other.answers end)
  if not m or count(s.managers) > 1 then return end
  stopped[id] = make_record(name, m.addr)
end

-- Sets `managers` in the result of a probe, unless an engine has listed them.
function lib.fill_in(s)
  stopped = filter(stopped, function(m) return (s.engines[m.name] or {}).answers == false end)
  if next(s.managers) == nil then s.managers = copy(stopped) end
end

-- A resumed run is another process. To predict the start of the engine `name`, it takes the manager from the engine's files.
function lib.add_from_files(s, name)
  local files = (s.engines[name] or {}).startup
  if next(s.managers) ~= nil or not files or files.role ~= "manager" or count(files.members) ~= 1 then return end
  local addr = files.members[files.node_id or ""]
  if addr then s.managers[files.node_id] = make_record(name, addr) end
end

return lib
