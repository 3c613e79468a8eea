-- Functions that select the records of nodes for the steps of runbooks.

local heirs, identity = library "swarm/heirs", library "swarm/identity"
local records = {}

-- Older records of a machine have other IDs than its engine.
local function is_other_node(s, name, id)
  local own = identity.node_id(s.engines[name] or {})
  return own ~= nil and own ~= id
end

records.node_records = func {
  summary = "node_records(swarm, names) → the nodes with these names, as a list of {name, node_id, role, labels, availability}; without the records of former nodes",
  call = function(s, names)
    local r = list{}
    for id, n in pairs(s.nodes) do
      local name = lib.label(n, id)
      if contains(names, name) and not n.ghost and not is_other_node(s, name, id) then r[#r + 1] = lib.node_item(s, name, id, { role = n.role }) end
    end
    return sorted(r, "name")
  end,
}

-- quorate assumes that a worker looks for the managers only at the addresses that it knows. If all managers change their addresses while the worker is
-- disconnected, the worker cannot find them and has to join again.
records.stranded_workers = func {
  summary = "stranded_workers(swarm[, names[, moved]]) → the workers that answer quorate but are not connected to the swarm, as a list of {name, node_id, labels, availability}. The workers in `names` are included, too, and the keys of the map `moved`",
  call = function(s, names, moved)
    local r = list{}
    for name, e in pairs(s.engines) do
      local n = e.answers and e.node_id and s.nodes[e.node_id]
      local is_named = contains(names or {}, name)
      local is_unknown = is_named and e.answers and e.node_id and not e.control and not n -- it is newer than a backup
      if is_unknown or n and not n.in_raft and n.role == "worker" and (n.state ~= "ready" or is_named or (moved or {})[name]) then
        r[#r + 1] = lib.node_item(s, name, e.node_id, { address = (moved or {})[name] })
      end
    end
    return r
  end,
}

-- Whether the node of a record certainly does not exist any more. Only then can quorate delete the record without an attestation. The record's machine must
-- answer with the same host name. This machine must also have another node ID now, or an empty swarm folder. Several machines can share one address behind NAT,
-- so the address alone is not enough.

local function is_certain(s, id, n)
  local e = n.name and s.engines[n.name]
  return lib.is_replaced(s, id, n) and n.host ~= nil and e.host == n.host
end

-- The information that is lost when the record is deleted, as " (it has the label zone=b, and tasks of web ran there)", or "".
local function contents(n)
  local parts, labels = list{}, list{}
  for k, v in pairs(n.labels or {}) do labels[#labels + 1] = v == "" and k or k .. "=" .. v end
  if #labels > 0 then parts[1] = (#labels == 1 and "it has the label " or "it has the labels ") .. table.concat(labels, ", ") end
  local services = n.last_services or list{}
  if #services > 0 then parts[#parts + 1] = "tasks of " .. library "common/text".names(sorted(services)) .. " ran there" end
  return #parts > 0 and " (" .. table.concat(parts, ", and ") .. ")" or ""
end

records.old_records = func {
  public = true,
  summary = "old_records(swarm[, attested[, named]]) → the records of down nodes that can be deleted, as a list of {name, node_id, contents, certain}. A record is included if its node certainly does not exist any more and no empty machine waits for its place, or if its name is in `attested` or `named`. Without `attested`, the result has all records that can be deleted with an attestation. Members of Raft are never included",
  call = function(s, attested, named)
    local r, names = list{}, lib.engine_names(s)
    for id, n in pairs(s.nodes) do
      local e, name, certain = n.name and s.engines[n.name], lib.label(n, id), is_certain(s, id, n)
      -- An engine that is locked or has an error may not report its node ID (see actions/leave.lua), so this record may still belong to that engine.
      local runs = names[id] ~= nil or e ~= nil and (e.refuses == true or not e.node_id and (e.local_state == "error" or e.local_state == "locked"))
      local is_needless = certain and not swarm.can_join(s, name)
      local chosen = is_needless or not attested or contains(attested, name) or contains(named or {}, name)
      if n.state == "down" and not n.in_raft and not s.managers[id] and not runs and chosen then
        r[#r + 1] = { name = name, node_id = id, contents = contents(n), certain = certain }
      end
    end
    return sorted(r, function(x) return x.name .. " " .. x.node_id end)
  end,
}

records.without_old_record = func {
  summary = "without_old_record(swarm, names) → the names for which old_records has no record",
  call = function(s, names)
    local old = {}
    for _, x in ipairs(swarm.old_records(s)) do old[x.name] = true end
    return filter(names, function(name) return not old[name] end)
  end,
}

-- The message and the fix of swarm/clean-nodes if it has nothing to delete.
records.kept_records = func {
  summary = "kept_records(swarm) → { text, fix }: why no record can be deleted, and which records need an attestation",
  call = function(s)
    local names, waiting = {}, {}
    for _, x in ipairs(swarm.old_records(s)) do (x.certain and waiting or names)[x.name] = true end
    names, waiting = keys(names), keys(waiting)
    local texts, fix = list{}, list{}
    if #waiting > 0 then
      texts[1] = "These machines are in no swarm, and can take the place of their old records: " .. table.concat(waiting, ", ")
      fix[1] = { advice = "To join them again", runbook = "swarm/reset-node", inputs = { nodes = waiting } }
      fix[2] = { advice = "If they must stay outside", runbook = "swarm/clean-nodes", inputs = { nodes = waiting } }
    end
    if #names > 0 then
      texts[#texts + 1] = "These nodes are down, but could return: " .. table.concat(names, ", ") .. ". Start them if you can"
      fix[#fix + 1] = { advice = "If a machine can never start again with its old data, delete its record",
                        runbook = "swarm/clean-nodes", attest = names }
    end
    texts[1] = texts[1] or "There is no old record to delete. If a manager is lost, use swarm/replace-manager"
    return { text = table.concat(texts, ". ") .. ".", fix = fix }
  end,
}

records.why_no_old_records = func {
  summary = "why_no_old_records(swarm) → kept_records(swarm) as one text",
  call = function(s) return library "common/text".with_commands(swarm.kept_records(s)) end,
}

-- A manager that leaves by force and joins again has two records with one name (seen on Docker Engine 20.10.24). In this case, the function returns only the
-- old record.
records.manager_records = func {
  summary = "manager_records(swarm, names) → the managers with these names, as a list of {name, node_id, labels, availability}",
  call = function(s, names)
    local r = list{}
    for _, name in ipairs(names) do
      local named = filter(s.managers, function(m, id) return lib.label(m, id) == name end)
      for id in pairs(any(r, function(x) return named[x.node_id] ~= nil end) and {} or named) do
        if count(named) == 1 or not lib.engine_of(s, id) then
          r[#r + 1] = lib.node_item(s, heirs.all(s)[id] or name, id)
        end
      end
    end
    return sorted(r, "name")
  end,
}

records.can_take_place = func {
  summary = "can_take_place(swarm, item) → whether the site has a machine for this item of manager_records, and this machine has not joined again yet",
  call = function(s, item)
    local id = swarm.node_id(s, item.name)
    return s.engines[item.name] ~= nil and (id == "" or id == item.node_id)
  end,
}

records.with_foreign_state = func {
  summary = "with_foreign_state(swarm, names) → the machines of these managers that cannot take their place, because they " ..
            "have the swarm state of another node",
  call = function(s, names)
    local items = filter(swarm.manager_records(s, names), function(x)
      local e = s.engines[x.name]
      if not e or not e.answers or e.local_state == "inactive" then return e ~= nil and e.answers and e.swarm_dir == "present" end
      return not s.nodes[identity.node_id(e) or ""] and not identity.may_be(s, e, x.node_id)
    end)
    return map(items, function(x) return x.name end)
  end,
}

records.lacks_replacement = func {
  summary = "lacks_replacement(swarm, names) → whether the site has too few machines to replace all records of these managers",
  call = function(s, names)
    local items, machines = swarm.manager_records(s, names), {}
    for _, x in ipairs(items) do machines[x.name] = swarm.can_take_place(s, x) or nil end
    return #items > count(machines)
  end,
}

records.record_contents = func {
  summary = "record_contents(swarm, node_id) → the labels and former tasks of a record, such as \" (it has the label zone=b)\", or \"\"",
  call = function(s, id) return contents(s.nodes[id] or {}) end,
}

return records
