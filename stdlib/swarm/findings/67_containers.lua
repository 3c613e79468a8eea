-- The findings about standalone containers, and the functions with which runbooks start them.

local settling, text = library "swarm/settling", library "common/text"
local m = {}

local function list_failed(s, test)
  local r = list{}
  for node, e in pairs(s.engines) do
    for _, container in ipairs(seen(e, "failed_containers") or list{}) do
      r[#r + 1] = copy(container)
      r[#r].node, r[#r].obstacle = node, container.network and library "swarm/running".describe_inactive(s, node)
    end
  end
  return filter(r, test)
end

local function can_start(container) return container.network ~= nil and container.rival == nil and not container.obstacle end

m.startable_containers = func {
  summary = "startable_containers(swarm) → the containers that have missed their overlay network, as {name, on, container}",
  call = function(s)
    return map(list_failed(s, can_start), function(c) return { name = c.name, on = c.node, container = c.id } end)
  end,
}

m.running_containers = func {
  summary = "running_containers(swarm[, names]) → the standalone containers of these engines or of all, for " ..
    "swarm.restore_containers",
  call = function(s, names)
    return map(s.engines, function(e, name) return (not names or contains(names, name)) and seen(e, "standalone") or nil end)
  end,
}

m.describe_lost_containers = func {
  summary = "describe_lost_containers(swarm, containers) → which containers of a result of running_containers are down or " ..
    "lack a network, or \"\"",
  call = function(s, before)
    local r = list{}
    for node, own in pairs(before) do
      local e = s.engines[node] or {}
      local lost = e.answers and library "swarm/running".list_lost(node, own, e) or list{}
      local obstacle = lost[1] and library "swarm/running".describe_inactive(s, node)
      r = concat(r, lost, list{ obstacle and obstacle .. ". So first make this node active." })
    end
    return table.concat(r, "\n")
  end,
}

m.describe_containers = func {
  summary = "describe_containers(containers) → a result of running_containers, as a text such as \"proxy on node1\"",
  call = function(before)
    local names = list{}
    for node, own in pairs(before) do
      for _, container in ipairs(own.containers) do names[#names + 1] = container.name .. " on " .. node end
    end
    return names[1] and text.few_names(names) or "the standalone containers"
  end,
}

local function describe(containers, event)
  local names = map(containers, function(c) return c.name .. " on " .. c.node end)
  return { what = text.plural(#names, "The container ", "The containers ") .. text.few_names(names) .. " " .. event,
           evidence = map(take(containers, 5), function(c) return c.name .. ": " .. c.error end) }
end

m.container_failed = finding {
  summary = "A standalone container does not run, although it has a restart policy",
  description = "This is a fault if the container has missed a network of the swarm at the present start of its engine.",
  causes = { "Its engine has started while no manager worked. Docker does not try again.", "Its program fails." },
  remedy = "Run swarm/start-containers. For other causes, read docker logs CONTAINER.",
  severity = "fault",
  needs = { "swarm" },
  when = function(state)
    local s, r = state.swarm, list{}
    if not settling.has_one_leader(s) or settling.hides_symptoms(s) then return nil end
    local startable, others = list_failed(s, can_start), list_failed(s, function(c) return not c.network end)
    if #startable > 0 then
      r[1] = describe(startable, "did not start with the engine")
      r[1].fix = { runbook = "swarm/start-containers" }
    end
    for _, c in ipairs(take(list_failed(s, "rival"), 5)) do
      r[#r + 1] = describe(list{ c }, "did not start with the engine")
      r[#r].is_lasting = true
      r[#r].advice = c.rival .. " runs with one of the volumes of " .. c.name .. ". If both may write there, run on " .. c.node ..
        ": docker start " .. c.name .. ". If " .. c.name .. " was replaced, run there: docker update --restart no " .. c.name
    end
    local blocked = list_failed(s, "obstacle")
    if blocked[1] then
      r[#r + 1] = describe(blocked, "did not start with the engine")
      r[#r].is_lasting, r[#r].advice = true, blocked[1].obstacle .. ". Make it active, and run quorate repair again"
    end
    if #others > 0 then
      r[#r + 1] = describe(others, "failed")
      r[#r].severity, r[#r].advice = "warning", "Look for the cause on " .. others[1].node .. ": docker logs " .. others[1].name
    end
    local unread = keys(filter(s.engines, function(e) return select(2, seen(e, "failed_containers")) ~= nil end))
    return r, unread[1] and list{ "whether standalone containers have failed on " .. text.few_names(unread) }
  end,
}

m.container_detached = finding {
  summary = "A standalone container runs without any network",
  causes = { "Its engine has left a swarm, which takes the overlay networks away.", "A person has disconnected it." },
  remedy = "Create the container again, or use docker network connect. Its aliases are lost.",
  severity = "warning",
  is_symptom = true,
  needs = { "swarm" },
  when = function(state)
    local r = list{}
    for node, own in pairs(swarm.running_containers(state.swarm)) do
      for _, container in ipairs(filter(own.containers, "lost_network")) do
        r[#r + 1] = { what = "The container " .. container.name .. " on " .. node .. " has no network",
                      advice = library "swarm/running".advise_network(node, container) }
      end
    end
    return r
  end,
}

return m
