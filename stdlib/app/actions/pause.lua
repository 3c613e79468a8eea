-- Each machine verifies that its own pause has lasted until the end of its copy, which begins only when all have paused. So all
-- parts are from one instant. This is one action, so a resumed run repeats the pause everywhere.

local machine = library "app/machine"

local script = string.gsub(library "app/machine.sh" .. library "common/files.sh" .. library "app/restic.sh" ..
  library "app/locks.sh" .. library "app/pause.sh" .. library "app/passes.sh" .. library "app/instant.sh",
  "\n%. %S+ # include", "") .. '"$1"'

local longest_silence = 15 -- seconds. Meanwhile, the other machines stay paused

-- → node → its result, and the first failure as a sentence
local function call_all(ctx, with, marks, name, timeout)
  local results = ctx.all(to_map(with.parts, function(node) return node end, function(node)
    local env = copy(with.env)
    env.NODE, env.MARKS, env.MAX_PAUSE = node, marks, tostring(env.MAX_PAUSE)
    return function()
      return ctx.exec { argv = { "sh", "-ec", script, "sh", name }, on = node, become = true, env = env, timeout = timeout }
    end
  end))
  local failed = find(with.parts, function(node) return not results[node].ok end)
  local result = results[failed or ""]
  return results, failed and "on " .. failed .. ", " .. (not result.failure and lines(result.stderr)[1] or result.message)
end

return action(machine.declare {
  summary = "Pause the tasks of a stack on all its machines, and copy the last changes of each",
  describe = "pause the tasks on ${parts}, and copy the last changes",
  inputs = { parts = { type = "list", required = true, description = "the machines" },
             env = { type = "map", required = true, description = "from app.variables" } },
  run = function(ctx, with, m)
    local began, limit = ctx.now(), with.env.MAX_PAUSE
    local marks = "at=" .. trim(m:ask("date", "+%s")) .. ",run=" .. ctx.run.id .. ",pause=" .. began
    local results, failure = call_all(ctx, with, marks, "pause_part", math.min(limit + 3, longest_silence))
    if failure then
      call_all(ctx, with, marks, "continue_part", longest_silence)
    else
      results, failure = call_all(ctx, with, marks, "copy_part", limit + 2 * longest_silence)
    end
    if failure then ctx.fail("There is no new backup, because " .. failure) end
    local waited = (ctx.now() - began) * 1000000
    local doubted = find(with.parts, function(node) return trim(results[node].stdout) ~= "" end)
    local doubt = doubted and "on " .. doubted .. ", " .. lines(results[doubted].stdout)[1] or ""
    if doubted then m:each(function(own) own:write(own.work .. "/verdict", "doubtful\n") end) end
    m:write(m.work .. "/head/instant", lib.write_rows(list{ { marks, waited, doubt } }))
  end,
})
