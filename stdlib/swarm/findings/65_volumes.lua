-- The findings about services whose data is in a local volume.

local text, volumes = library "common/text", library "swarm/volumes"
local findings = {}

local most = 10 -- findings of one kind

-- The sorted names of the services that can move, and for which `test(movable_volumes)` holds.
local function list_services(s, test)
  local services = swarm.has_quorum(s) and not s.split and seen(s, "services") or {}
  return keys(filter(services, function(service) return service.movable_volumes and test(service.movable_volumes) end))
end

local function advise_on_move(s, name, found)
  local old = found.old_nodes[1]
  if not found.old_constraint then
    return "If " .. name .. " needs the data on " .. old .. ", give its nodes a label, and add a constraint for this label"
  end
  local is_ready = any(s.nodes, function(n, id)
    return lib.label(n, id) == old and n.state == "ready" and n.availability == "active"
  end)
  local first = is_ready and "" or "make " .. old .. " ready and active, and "
  return "If " .. name .. " needs the data on " .. old .. ", " .. first .. "move it back: `" ..
    volumes.bind_command(name, found.old_constraint) .. "`. Newer data then stays on " .. found.nodes[1] .. ". Otherwise " ..
    "keep it where it is: `" .. volumes.bind_command(name, found.constraint) .. "`. Add the constraint to its stack file, too"
end

-- This is only a warning, because the service cannot return to a removed node.
local function describe_loss(name, found)
  return { severity = "warning", what = name .. " may have started on " .. found.nodes[1] .. " without its data",
           evidence = list{ "It ran on the node " .. found.removed_node .. ", which was removed from the swarm. Its " ..
                              volumes.name(found) .. " on " .. found.nodes[1] .. " came later" },
           advice = "If you have restored its data, do nothing. If " .. name .. " lacks its data, copy volumes/" ..
             found.names[1] .. " from the Docker folder on the disk of that machine, or from a backup. Do not start the old " ..
             "engine for this" }
end

findings.volume_warning = func {
  summary = "volume_warning(swarm, node_id) → which services have local volumes on this lost node, as a note; or \"\"",
  call = function(s, id)
    local services = seen(s, "services") or {}
    local names = filter((s.nodes[id or ""] or {}).last_services or list{}, function(name)
      return services[name] ~= nil and services[name].local_volume and services[name].mode == "replicated"
    end)
    if #names == 0 then return "" end
    return "The local volumes of " .. text.few_names(names) .. " are only on the old disk of " .. lib.label(s.nodes[id], id) ..
      ". Keep this disk, because new tasks on other machines start without this data"
  end,
}

findings.data_missing = finding {
  summary = "A machine has joined without the data of its services",
  causes = { "The machine has a new disk. quorate holds back the label or the constraint that would start a service empty." },
  remedy = "Restore the volume or the folder on this machine. Then set the label or the constraint with the printed command. " ..
    "quorate never does this by itself, because any task can create a volume.",
  severity = "fault",
  is_outage = false,
  needs = { "swarm" },
  when = function(state)
    local waiting_data = library "swarm/waiting_data"
    return map(take(waiting_data.list_held(state.swarm), most), function(held)
      local by_restore = waiting_data.is_released_by_restore(state.swarm, held) and "app/restore brings the data and the " ..
        "label back. Without it: " or ""
      local who = held.services[1] and text.few_names(held.services) or "A label"
      local way_out = held.labels and "If " .. held.name .. " does not need this label any more, set it to another value"
      return { what = who .. " must wait for data on " .. held.name, evidence = list{ held.text, way_out },
               advice = by_restore .. waiting_data.advise(held), is_lasting = true }
    end)
  end,
}

findings.volume_left = finding {
  summary = "A service has moved to another node, and its data has stayed behind",
  description = "This is a fault for 24 hours after the only task of a service has got a new volume. Otherwise it is a warning.",
  causes = { "A node was down or drained, and no constraint binds the service to the node of its local volume." },
  remedy = "Add a constraint for the node whose data the service needs.",
  severity = "fault",
  is_outage = false,
  is_symptom = true,
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local names = list_services(s, function(found) return found.old_nodes end)
    names = sorted(names, function(name) return s.services[name].movable_volumes.is_new and 0 or 1 end)
    local r = map(take(names, most), function(name)
      local found = s.services[name].movable_volumes
      local here, there = text.few_names(found.nodes), text.few_names(found.old_nodes)
      return { severity = not found.is_new and "warning" or nil, advice = advise_on_move(s, name, found),
               what = found.is_new and name .. " has moved to " .. here .. " without its data" or
                 name .. " runs on " .. here .. ", but may have data on " .. there,
               evidence = list{ (found.is_new and "Each node has its own copy of a local volume. " or "") ..
                                  there .. text.plural(#found.old_nodes, " has", " have") .. " the unused " ..
                                  volumes.name(found) .. (found.is_new and ", with the earlier data" or "") } }
    end)
    if #names > most then table.insert(r[most].evidence, #names - most .. " more services have left volumes behind") end
    for _, name in ipairs(take(list_services(s, function(found) return found.removed_node end), most)) do
      r[#r + 1] = describe_loss(name, s.services[name].movable_volumes)
    end
    return r
  end,
}

findings.volume_can_move = finding {
  summary = "A service with a local volume can move to another node",
  description = "quorate ignores read-only volumes, bind mounts, and volumes with another driver or a device, such as NFS.",
  causes = { "No constraint binds the service to its node. If this node fails, it starts elsewhere with an empty volume." },
  remedy = "Add a constraint for the node that has the data, or use shared storage.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local names = list_services(s, function(found) return not found.old_nodes and not found.removed_node end)
    if #names == 0 then return nil end
    local function describe(name) return volumes.describe_risk(name, s.services[name].movable_volumes) end
    return list{ { what = text.few_names(names) .. " would start with an empty volume after the loss of a node",
                   evidence = map(take(names, 5), describe),
                   advice = volumes.advise_on_risk(names[1], s.services[names[1]].movable_volumes) } }
  end,
}

return findings
