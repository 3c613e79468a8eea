-- Brings the machines of a restore into the swarm of its manager, with the labels of the machines that they replace.

local blocks, placement, text = library "app/blocks", library "swarm/placement", library "common/text"
local places = library "swarm/places"
local nodes = {}

local join_seconds = 90

local function is_outside(m) return m.info.Swarm.LocalNodeState == "inactive" end

local function describe(node)
  local description, facts = node.Description, {}
  for key, value in pairs(description.Engine.Labels or {}) do facts["engine.labels." .. key] = value end
  facts["node.platform.os"], facts["node.platform.arch"] = description.Platform.OS, description.Platform.Architecture
  return { id = node.ID, host = description.Hostname, role = node.Spec.Role, labels = node.Spec.Labels or {}, facts = facts,
           address = node.Status.Addr }
end

-- A new machine can have the name of a lost one.
function nodes.name(node) return node.host .. (node.address and " (" .. node.address .. ")" or "") end

-- → ID → the node, for placement.may_fit. A node that is down counts, because it can return.
function nodes.read(m)
  return to_map(filter(m:get "/nodes", function(node) return (node.Description or {}).Hostname ~= nil end), "ID", describe)
end

-- No node certainly fits a constraint that quorate cannot evaluate.
function nodes.list_fitting(all, spec)
  if not placement.can_evaluate(blocks.read_constraints(spec)) then return list{} end
  return keys(filter(all, function(node, id) return placement.may_fit(blocks.read_constraints(spec), node, id) end))
end

-- The node that this machine replaces, from nodes.read. A backup of 0.8.0 lacks it.
function nodes.find_former(m)
  local stack = m:read_record().stack
  return stack and (stack.machines or {})[stack.node_id or ""]
end

-- `swarm init` and a join would delete it.
function nodes.has_manager_state(m) return m:ask_script([[ls -A "$1/swarm/raft" 2>/dev/null || true]], m.root) ~= "" end

local function check_machine(head, m)
  local id = m.info.Swarm.NodeID
  if is_outside(m) then
    return nodes.has_manager_state(m) and m.job.node .. " has the state of a manager that it has not loaded. Run diagnose." or nil
  end
  local node = id ~= "" and head:get("/nodes/" .. id)
  if not node then return m.job.node .. " is in another swarm, or was removed. Let it leave with swarm/reset-node." end
  local gets_tasks = m:read_record().containers[1] ~= nil
  if node.Status.State ~= "ready" and (gets_tasks or m:list()[1]) then
    return "The swarm does not reach " .. m.job.node .. ", so it can neither stop nor start its tasks. Run diagnose."
  end
  return gets_tasks and node.Spec.Availability ~= "active" and m.job.node .. " must take tasks: docker node update " ..
    "--availability active " .. id .. "." or nil
end

function nodes.find_obstacle(m)
  if not m.info.Swarm.ControlAvailable then return nil end
  local found = values(m:each(function(own) return check_machine(m, own) end))
  return found[1] and table.concat(found, " ")
end

-- The data of other services can have been on the same lost machine.
local function list_waiting(m, host) return blocks.list_waiting(function(path) return m:get(path) end, host, true) end

local function await_ready(head, m)
  for _ = 1, join_seconds * 2 do
    m.info = m:get "/info"
    local node = m.info.Swarm.NodeID ~= "" and head:get("/nodes/" .. m.info.Swarm.NodeID)
    if node and node.Status.State == "ready" then return end
    m.ctx.sleep(0.5)
  end
  m.ctx.fail(m.job.node .. " has not become a ready node of the swarm. Check the TCP port 2377 between it and " .. head.job.node)
end

local function join_machine(head, m)
  local waiting = list_waiting(head, m.info.Name)
  local fitting, notes = blocks.guard_join(m.ctx, blocks.reach_machine(m), m.job.node, m.info, "worker", waiting)
  local covered, former = blocks.list_covered(m.ctx), nodes.find_former(m)
  local others = filter(map(fitting, "Spec"), function(spec)
    return not covered[(spec.Labels or {})["com.docker.stack.namespace"] or ""] or not blocks.list_volumes(spec)[1]
  end)
  notes[#notes + 1] = others[1] and text.names(map(others, "Name")) .. " can have started on " .. m.job.node ..
    " WITHOUT ITS DATA."
  local manager = head:get("/nodes/" .. head.info.Swarm.NodeID).ManagerStatus.Addr
  m:post("/swarm/join", { ListenAddr = "0.0.0.0:2377", AdvertiseAddr = string.match(m.job.address or "", "^[%d.]+$"),
                          RemoteAddrs = list{ manager }, JoinToken = head:get "/swarm".JoinTokens.Worker }, "join the swarm")
  await_ready(head, m)
  return concat(notes, m.job.node .. " has joined the swarm as a worker" ..
    (former and former.role == "manager" and ". " .. former.host .. " was a manager." or "."))
end

-- → sentences
function nodes.join(m) return m:collect(function(own) return is_outside(own) and join_machine(m, own) or list{} end) end

-- A label that would let another service start empty waits for the restore of that service. → sentences
function nodes.restore_labels(m)
  local waiting, notes = filter(list_waiting(m), function(service)
    return (service.Spec.Labels or {})["com.docker.stack.namespace"] ~= m.job.project
  end), list{}
  for _, own in pairs(m.all) do
    local former, id = nodes.find_former(own), own.info.Swarm.NodeID
    local node = former and former.id ~= id and m:get("/nodes/" .. id)
    local present = node and node.Spec.Labels or {}
    for key, value in pairs(node and filter(former.labels, function(_, key) return present[key] == nil end) or {}) do
      local user = find(waiting, function(one) return placement.needed_labels(blocks.read_constraints(one.Spec))[key] end)
      if user then
        notes[#notes + 1] = own.job.node .. " does not get the label " .. key .. " yet, because " .. user.Spec.Name ..
          " would start without its data. Restore it, too."
      else
        m:docker("node", "update", "--label-add", key .. "=" .. value, id)
      end
    end
  end
  return notes
end

-- The swarm has kept what a new machine must not get before its data (stdlib/swarm/lib/places.lua).
local function forget_places(m)
  local constraints = json.encode(map(m:get "/services", function(one) return blocks.read_constraints(one.Spec) end))
  for _, config in ipairs(filter(m:get "/configs", places.is_place)) do
    local place, own = places.newest(list{ config }), m.all[places.read_name(config)]
    local node = own and own.info.Swarm.NodeID ~= place.node_id and m:get("/nodes/" .. own.info.Swarm.NodeID)
    local is_awaited = any(place.held_ids or {}, function(_, id) return contains(constraints, id) end)
    if node and not is_awaited and not next((places.find_missing(places.read_record(node), place))) then
      m:request("DELETE", "/configs/" .. config.ID)
    end
  end
end

-- Each restored service is bound to its data, so no machine of the site needs a blocked volume any more. → sentences
function nodes.remove_guards(m)
  forget_places(m)
  local ready = map(filter(m:get "/nodes", function(node) return node.Status.State == "ready" end), describe)
  local others = filter(m.ctx.nodes, function(node, name)
    return node.engine ~= nil and not m.all[name] and any(ready, function(one) return one.address == node.address end)
  end)
  local notes = list{}
  for name in pairs(others) do
    local copies, why = blocks.remove(m.ctx, blocks.reach_engine(m.ctx, name), name, m.job.project)
    notes = concat(notes, copies)
    notes[#notes + 1] = why and "quorate could not delete the blocked volumes on " .. name .. ": " .. why
  end
  return notes
end

-- If a replaced machine returns, its labels would lead the next deployment to its old data. → sentences
function nodes.strip_former_labels(m)
  local notes = list{}
  for _, own in pairs(m.all) do
    local former, id = nodes.find_former(own), own.info.Swarm.NodeID
    local old = former and former.id ~= id and m:get("/nodes/" .. former.id)
    local labels = old and old.Status.State ~= "ready" and m:get("/nodes/" .. id).Spec.Labels or {}
    local moved = keys(filter(labels, function(value, key) return (old.Spec.Labels or {})[key] == value end))
    if moved[1] then
      m:docker("node", "update", map(moved, function(key) return "--label-rm=" .. key end), former.id)
      notes[#notes + 1] = "The labels " .. text.names(moved) .. " have moved from the lost " .. nodes.name(describe(old)) ..
        " to " .. own.job.node .. "."
    end
  end
  return notes
end

return nodes
