-- Functions about machines that have lost their node ID, and keep their role, labels and availability (see lib/places.lua).

local places, waiting_data = library "swarm/places", library "swarm/waiting_data"
local returning = {}

returning.has_place = func {
  summary = "has_place(swarm, name) → whether the swarm keeps a role and labels for the next join of this machine",
  call = function(s, name) return places.all(s)[name] ~= nil end,
}

returning.describe_place = func {
  summary = "describe_place(swarm, name) → a note such as \"It gets the label zone=b\" for the join of a machine that has " ..
    "no record any more, or nil",
  call = function(s, name)
    local settings = places.describe(places.all(s)[name] or {})
    return settings and "It gets " .. settings
  end,
}

-- An operator often drains a node before it leaves. So an old record passes on only its labels.
returning.unrestored_nodes = func {
  summary = "unrestored_nodes(swarm[, except]) → the machines that have joined again, but lack settings of their former " ..
    "node, as a list of {name, node_id, labels, availability, text}. except: names to leave out",
  call = function(s, except)
    local former, r = {}, list{}
    for name, place in pairs(places.all(s)) do
      if place.node_id ~= swarm.node_id(s, name) then former[name] = place end
    end
    for _, x in ipairs(swarm.old_records(s, {})) do
      former[x.name] = places.complete(former[x.name] or {}, { labels = s.nodes[x.node_id].labels })
    end
    for name, wanted in pairs(former) do
      local item = { name = name, node_id = swarm.node_id(s, name) }
      if item.node_id ~= "" and not contains(except or {}, name) then
        item.labels, item.availability = places.find_missing(s.nodes[item.node_id], wanted)
        item.labels = waiting_data.divide(s, name, s.nodes[item.node_id], item.labels)
        item.text = places.describe(item)
      end
      r[#r + 1] = item.text and item or nil
    end
    return r
  end,
}

returning.waits_for_data = func {
  summary = "waits_for_data(swarm, name) → whether quorate holds back a label or a service until this machine has its volumes",
  call = function(s, name) return any(waiting_data.list_held(s), function(held) return held.name == name end) end,
}

returning.describe_waiting_data = func {
  summary = "describe_waiting_data(swarm) → which labels and services wait for volumes, and what to do; or \"\"",
  call = function(s)
    local by_hand = filter(waiting_data.list_held(s), function(x) return not waiting_data.is_released_by_restore(s, x) end)
    local stacks = values(map(waiting_data.list_waiting_stacks(s), function(names, stack)
      return stack .. " waits for a node with the data of " .. library "common/text".few_names(names) .. ". To continue: " ..
        suggest("repair")
    end))
    return table.concat(concat(map(by_hand, function(x) return x.text .. ". " .. waiting_data.advise(x) end), stacks), "\n")
  end,
}

returning.keeps_labels = func {
  summary = "keeps_labels(swarm, record, except) → whether the new node of this item of old_records must wait for data before " ..
    "it gets the labels",
  call = function(s, record, except)
    local old, new = s.nodes[record.node_id], s.nodes[swarm.node_id(s, record.name)]
    if not old or not new or contains(except, record.name) then return false end
    return next((select(2, waiting_data.divide(s, record.name, new, (places.find_missing(new, old)))))) ~= nil
  end,
}

returning.describe_forgetting = func {
  summary = "describe_forgetting(swarm, name) → a note with the settings that end with the place of a machine outside the " ..
    "swarm, or nil",
  call = function(s, name)
    local settings = swarm.node_id(s, name) == "" and places.describe(places.all(s)[name] or {})
    return settings and "If " .. name .. " joins again, it then LACKS " .. settings or nil
  end,
}

returning.awaits_manager_role = func {
  summary = "awaits_manager_role(swarm, name) → whether a run has demoted this machine, and stopped before it joined again",
  call = function(s, name)
    local place, id = places.all(s)[name], swarm.node_id(s, name)
    return place ~= nil and place.role == "manager" and place.node_id == id and (s.nodes[id] or {}).role == "worker" and
      s.quorum.voters % 2 == 0
  end,
}

returning.needless_places = func {
  summary = "needless_places(swarm, records) → sorted names of the machines whose place swarm/clean-nodes deletes: they " ..
    "are in the swarm, or not in the site, or have an item in this result of old_records",
  call = function(s, records)
    return keys(filter(places.all(s), function(_, name)
      if swarm.awaits_manager_role(s, name) or swarm.waits_for_data(s, name) then return false end
      return not s.engines[name] or swarm.node_id(s, name) ~= "" or any(records, function(x) return x.name == name end)
    end))
  end,
}

returning.replacement_role = func {
  summary = "replacement_role(swarm, make_odd) → \"worker\" if the machine that replaces a manager would make the final " ..
    "number of managers even, otherwise \"manager\". make_odd: the input of swarm/replace-manager",
  call = function(s, make_odd)
    local is_complete = s.quorum.voters % 2 == 1 and #swarm.lost_managers(s) == 0
    return is_complete and not make_odd and "worker" or "manager"
  end,
}

return returning
