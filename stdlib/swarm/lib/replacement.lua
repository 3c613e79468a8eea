-- A swarm is its ID. This file finds the evidence that the present swarm has taken the place of another one, as after
-- `docker swarm leave --force` and `docker swarm init`. `s` is state.swarm. A `backup` is a result of docker.archive, or a file
-- of docker.backup_folder.

local address, unused = library "common/address", library "swarm/unused"
local lib = {}

local most_names, most_machines = 500, 100 -- in a manifest, which must stay below 64 KiB

-- The value for the key `origin` of swarm.archive.
function lib.describe_origin(s, name)
  local services = seen(s, "services")
  local volumes = concat(list{}, table.unpack(map(values(filter(services or {}, "stack_volumes")), "stack_volumes")))
  return { engine_id = (s.engines[name] or {}).engine_id, services = services and take(keys(services), most_names),
           machines = count(s.nodes) <= most_machines and library "swarm/heirs".list_machines(s) or nil,
           volumes = next(services or {}) and volumes } -- without a quorum, the services are empty
end

-- Without a shell, the certificate with the ID of the swarm is unreadable.
local function is_of_other_swarm(s, e)
  if e.tasks_of then return e.tasks_of ~= s.cluster.id end
  return unused.is_unused(s) or not any(e.members or {}, function(_, id) return s.nodes[id] end) and
    any(e.tasks, function(_, service) return not s.services[service] end)
end

-- The workers that run the tasks of a swarm which has no manager any more, by name; nil if the site has several swarms.
function lib.find_strays(s)
  if not unused.is_single(s) or any(swarm.survivors(s), function(name) return not swarm.is_member(s, name) end) then
    return nil
  end
  return filter(unused.strays(s), function(e) return is_of_other_swarm(s, e) end)
end

-- Sites share names, private addresses and the IDs of cloned engines. A machine can also have changed one of the three.
local function is_of_site(s, backup)
  local recorded = count{ name = backup.node, address = backup.address, id = backup.engine_id }
  return recorded > 0 and any(s.engines, function(e, name)
    local has_address = address.same_host(e.address, backup.address) or address.same_host(e.site_address, backup.address)
    local matches = (name == backup.node and 1 or 0) + (has_address and 1 or 0) +
      (backup.engine_id and e.engine_id == backup.engine_id and 1 or 0)
    return matches >= math.min(2, recorded)
  end)
end

-- A restored swarm keeps its time of birth. So after the restore, the backups of the swarm in between are no evidence.
local function is_older_than_swarm(s, backup) return (backup.made or 0) < (s.cluster.created or math.huge) end

-- → nil if nothing shows that the present swarm has replaced that of the backup. Otherwise { has_tasks, lacking }.
-- has_tasks: tasks of that swarm still run. lacking: its services that the present swarm lacks; nil if it has recorded none.
function lib.compare(s, backup)
  local strays = lib.find_strays(s)
  if not strays or not backup.cluster_id or backup.cluster_id == s.cluster.id then return nil end
  local is_ours = is_of_site(s, backup)
  local has_tasks = any(strays, function(e) return e.tasks_of == backup.cluster_id or not e.tasks_of and is_ours end)
  local lacking = backup.services and filter(backup.services, function(name) return not s.services[name] end)
  local is_missed = is_ours and is_older_than_swarm(s, backup) and (not lacking or #lacking > 0)
  return (has_tasks or is_missed) and { has_tasks = has_tasks, lacking = lacking } or nil
end

-- Whether a restore of this backup may end the present swarm.
function lib.can_replace(s, backup)
  if unused.is_unused(s) then return s.cluster.id ~= backup.cluster_id end
  return lib.compare(s, backup) ~= nil
end

return lib
