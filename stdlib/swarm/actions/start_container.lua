-- Start a standalone container: POST /containers/{id}/start.

local standalone = library "swarm/standalone"

local started_here = {} -- by ID. Docker would have started these together, so they are no rivals

return action {
  summary  = "Start a standalone container, unless a running container has one of its volumes",
  describe = "start the container ${name} on ${node}",
  timeout  = "3m",
  inputs   = { node = { type = "node", required = true, description = "node that has the container" },
               id = { type = "string", required = true, description = "ID of the container" },
               name = { type = "string", required = true, description = "its name, for messages" } },
  changes  = { "swarm" },
  targets  = { "id" },
  on_unknown = "again",

  effect = function(state, with)
    local e = state.swarm.engines[with.node]
    if not e or not e.answers then return false, "its engine does not answer" end
    e.failed_containers = filter(seen(e, "failed_containers") or list{}, function(c) return c.id ~= with.id end)
  end,

  run = function(ctx, with)
    local engine, path = ctx.docker(with.node), "/containers/" .. library "docker".quoted(with.id)
    local function inspect()
      local got = engine:get(path .. "/json", { timeout = 20 })
      return got.ok and got.body or lib.fail(ctx, with.node, "GET /containers/" .. with.name, got)
    end
    local rival, unread = standalone.find_rival(engine, inspect(), function(other) return started_here[other.Id] end)
    if rival or unread then
      return ctx.fail(with.node .. ": quorate did not start " .. with.name .. ", because " ..
        (rival and rival .. " runs with one of its volumes" or "it cannot see who uses its volumes (" .. unread .. ")"))
    end
    local started = engine:post(path .. "/start", nil, { timeout = 120 })
    if not started.ok and started.status ~= 304 then
      return lib.fail(ctx, with.node, "POST /containers/" .. with.name .. "/start", started)
    end
    started_here[with.id] = true
    ctx.sleep(2) -- a program with wrong settings ends at once
    local after = inspect()
    if after.State.Status == "running" and after.RestartCount == 0 then return {} end
    return ctx.fail(with.node .. ": " .. with.name .. " has ended after its start. Run there: docker logs " .. with.name)
  end,
}
