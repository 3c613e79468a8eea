-- Restart an engine within one step, to change its files while it is stopped. The timer of swarm/engine_control starts the
-- engine if quorate crashes in between.

local control, startup, swarm_lib = library "swarm/engine_control", library "swarm/startup", library "swarm"
local interfaces = library "swarm/interfaces"
local lib = {}

-- In seconds, for an engine that runs, and for one that has no process. Without a quorum, a manager answers after about 22 s
-- (seen on Docker Engine 20.10.24).
local patience, crash_time = 120, 15

-- Without a leader, an engine waits this long for the overlay network of each standalone container, one after the other, before
-- it answers (RestartSwarmContainers in daemon/daemon.go of moby; seen on Docker Engine 20.10.24 and 28.5.2).
local attachment_time, longest_delay = 20, 1200

local attached_script = [[
cd "$1/containers" && grep -l '"HasSwarmEndpoint":true' */config.v2.json | xargs -r grep -l '"Managed":false' | wc -l
]]

local function read_delay(ctx, node, root)
  local got = root and ctx.exec{ argv = list{ "sh", "-c", attached_script, "quorate", root }, on = node, timeout = 20,
                                 reads = true }
  return math.min(attachment_time * (got and got.ok and tonumber(got.stdout) or 0), longest_delay)
end

-- Waits until an engine answers after its start, or has died. `root` can be nil. → the engine, as from swarm.ask_engine
function lib.await_engine(ctx, node, root)
  local e, last_alive = nil, ctx.now()
  local function has_settled()
    e = swarm.ask_engine(ctx, node)
    if e.answers then return true end
    local facts = ctx.nodes[node].shell == "ssh" and startup.read(ctx, node, e) or {}
    if facts.has_process ~= false then last_alive = ctx.now() end
    root = root or facts.root
    return ctx.now() - last_alive > crash_time * 1000
  end
  if swarm_lib.poll(ctx, patience, 1, has_settled) then return e end
  local delay = ctx.nodes[node].shell and read_delay(ctx, node, root) or 0
  if delay > 0 then
    ctx.log(node .. ": its engine can need " .. delay .. " s more, because it waits for the overlay networks of its containers")
    swarm_lib.poll(ctx, delay, 1, has_settled)
  end
  return e
end

-- Runs the start command, and waits for the engine. `systemctl start` can take as long as the engine, which continues after a
-- timeout. → the engine, or {} if the command has failed; and the result of control.run
function lib.start(ctx, node, command, root)
  local done = control.run(ctx, node, command)
  return (done.ok or done.failure == "timeout") and lib.await_engine(ctx, node, root) or {}, done
end

-- Why an engine does not answer after its start. `start`: the result of control.run.
function lib.describe_failure(ctx, node, start)
  local fatal = ctx.nodes[node].shell and (startup.read(ctx, node, {}) or {}).fatal
  local reason = fatal or not start.ok and start.message
  return "its engine does not answer after " .. start.command .. (reason and ": " .. reason or "")
end

-- Stops an engine, calls `change`, and starts the engine again, also after a failure. `with`: node, root, stop_command,
-- start_command, and `kills` for an engine that hangs. `change` returns a result of ctx.exec. → nil, or an error message
function lib.around(ctx, with, change)
  local node = with.node
  local pids, why = control.processes(ctx, node, with.root)
  if not pids then return "quorate could not find the process of its engine: " .. why end
  local refusal = #pids > 0 and startup.check_settings(ctx, node, with.root)
  if refusal then return "quorate has not stopped its engine. " .. refusal end
  local timer, timer_why = control.set_timer(ctx, node, with.root, with.start_command)
  if not timer then
    return "quorate could not set the timer that starts the engine if quorate ends unexpectedly: " .. tostring(timer_why)
  end
  local problem, is_up
  control.renewing(ctx, timer, function()
    ctx.progress("restarting the engine")
    if with.kills and #pids > 0 then
      ctx.exec{ argv = list{ "sh", "-c", 'kill -KILL "$@"', "quorate", table.unpack(pids) }, on = node, timeout = 30 }
    end
    local stop = control.run(ctx, node, with.stop_command)
    local state, state_why = control.await_stopped(ctx, node, with.root, pids, 60, not stop.ok)
    if state == "stopped" then library "swarm/data_root".prepare_start(ctx, node, with.root) end
    local changed = state == "stopped" and change()
    if state == "stopped" then interfaces.delete_stale(ctx, node) end
    if not changed then
      problem = "its engine has not stopped after " .. stop.command .. " (" .. tostring(stop.message or state_why) .. ")"
    elseif not changed.ok then
      problem = "quorate could not change the files of its engine: " .. tostring(changed.message)
    end
    local e, start = { answers = true }, nil
    if state ~= "runs" then e, start = lib.start(ctx, node, with.start_command, with.root) end
    is_up = e.answers
    if not is_up then problem = problem or lib.describe_failure(ctx, node, start) end
  end)
  if is_up then control.remove_timer(ctx, timer) end
  return problem
end

-- lib.around for an engine that is in no swarm, in a runbook that has no commands of the site.
function lib.around_outside(ctx, node, root, change)
  local stop = list{ "systemctl", "stop", "docker.socket", "docker" }
  return lib.around(ctx, { node = node, root = root, stop_command = stop, start_command = control.start_command(stop) }, change)
end

return lib
