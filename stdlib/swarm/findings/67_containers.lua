-- The finding about standalone containers, and the function of swarm/start-containers.

local settling, text = library "swarm/settling", library "common/text"
local m = {}

local function list_failed(s, test)
  local r = list{}
  for node, e in pairs(s.engines) do
    for _, container in ipairs(filter(seen(e, "failed_containers") or list{}, test)) do
      r[#r + 1] = copy(container)
      r[#r].node = node
    end
  end
  return r
end

local function can_start(container) return container.network ~= nil and container.rival == nil end

m.startable_containers = func {
  summary = "startable_containers(swarm) → the containers that have missed their overlay network, as {name, on, container}",
  call = function(s)
    return map(list_failed(s, can_start), function(c) return { name = c.name, on = c.node, container = c.id } end)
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
    if #others > 0 then
      r[#r + 1] = describe(others, "failed")
      r[#r].severity, r[#r].advice = "warning", "Look for the cause on " .. others[1].node .. ": docker logs " .. others[1].name
    end
    local unread = keys(filter(s.engines, function(e) return select(2, seen(e, "failed_containers")) ~= nil end))
    return r, unread[1] and list{ "whether standalone containers have failed on " .. text.few_names(unread) }
  end,
}

return m
