-- Helpers for actions that stop an engine for a while. The helpers run the site's commands, and check that an engine has
-- stopped. They also set a timer that starts the engine again if quorate crashes or loses the connection.
--
-- The timer is a detached shell process on the machine where the start command runs, so it needs neither quorate nor a connection. The name of a file in the
-- timer's folder is the timer's state: `armed` (the timer runs), `renew.SECONDS` (a renewal that the timer has not seen yet), `fired` (the timer starts the
-- engine) or `removed`. Each change of the state is a rename of this file. A rename is atomic (rename(2)), so either the timer starts the engine or quorate
-- removes the timer, but never both. A rename writes no file contents, so quorate assumes that it usually works on a full disk, too.

local address, swarm = library "common/address", library "swarm"
local lib = {}

-- Seconds until the timer starts the engine. While a step is running, it renews the timer every 5 s. A renewal over ssh takes up to 5 s to connect, and ssh
-- notices a dead connection after 15 s (see the options of ssh in interp/docker/endpoint.c). So with a value below 30 s, the timer could start the engine during a
-- healthy run.
lib.lease = 30
-- Seconds until the timer starts the engine, counted from the end of the step that stops the engine. Until the next step, nothing renews the timer. In this
-- time quorate waits up to 60 s until the cluster reports the change (`settle` of swarm.stop_engine), and then observes the cluster again. After the later
-- steps, the engine does not have to stay stopped, so `lib.lease` is enough.
lib.lease_after_stop = 90
local renew_every = 5

-- ---- scripts: POSIX sh with the tools of busybox -------------------------------------------------------------------------------------

-- Arguments: FOLDER ID SECONDS RESTORED COMMAND...
-- RESTORED is the path of an unpacked swarm folder. quorate replaces the old folder by this folder with two renames. If quorate has crashed after the first
-- rename, the timer does the second rename. The timer repeats a failed start command, because the engine may still be shutting down.
local timer_script = [[
trap "" HUP
cd /
timer=$1 id=$2 left=$3 restored=$4
shift 4
while [ -e "$timer/$id" ]; do
  for f in "$timer"/renew.*; do
    if [ -e "$f" ] && mv "$f" "$timer/armed"; then left=${f##*.}; fi
  done
  if [ "$left" -le 0 ]; then
    if mv "$timer/armed" "$timer/fired" || [ -e "$timer/armed" ]; then
      swarm=${restored%/*}/swarm
      if [ -d "$restored" ] && [ ! -e "$swarm" ]; then mv "$restored" "$swarm"; fi
      tries=20
      until "$@" || [ "$tries" -le 0 ] || [ ! -e "$timer/$id" ]; do tries=$((tries - 1)); sleep 5; done
      exit
    fi
  fi
  sleep 1
  left=$((left - 1))
done
]]

-- Arguments: set|renew|remove NAME [SECONDS [TIMER_SCRIPT RESTORED COMMAND...]]
-- Prints the state of the timer: armed, fired, none, or dead (the timer does not react to a renewal). setsid(1) gives the timer its own session, so that the
-- timer does not end with the process group or the ssh session of this script.
local owner_script = [[
base=/run
[ -w "$base" ] || base=${XDG_STATE_HOME:-${HOME:?}/.local/state}
timer=$base/quorate-timer-$2
state() {
  if [ -e "$timer/fired" ]; then echo fired; return; fi
  if [ -e "$timer/armed" ]; then echo armed; return; fi
  for f in "$timer"/renew.*; do
    if [ -e "$f" ]; then echo dead; return; fi
  done
  if [ -e "$timer/armed" ]; then echo armed; else echo none; fi
}
rename() {
  for f in "$timer/armed" "$timer"/renew.*; do
    if [ -e "$f" ] && mv "$f" "$1" 2>/dev/null; then return 0; fi
  done
  return 1
}
await() {
  tries=100
  while [ "$(state)" = dead ] && [ "$tries" -gt 0 ]; do
    tries=$((tries - 1))
    sleep 0.1 2>/dev/null || sleep 1
  done
}
remove() {
  tries=100
  last=$(state)
  while [ "$last" != none ] && [ "$last" != fired ] && [ "$tries" -gt 0 ]; do
    tries=$((tries - 1))
    rename "$timer/removed"
    last=$(state)
  done
  rm -rf "$timer"
}
case $1 in
set)
  command -v setsid >/dev/null || { echo "there is no setsid command" >&2; exit 1; }
  seconds=$3 script=$4
  shift 4
  remove
  (umask 077 && mkdir -p "$timer") && : >"$timer/$$" && : >"$timer/renew.$seconds" || exit 1
  exec 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-
  setsid sh -c "$script" quorate-timer "$timer" "$$" "$seconds" "$@" </dev/null >/dev/null 2>&1 &
  await
  state
  ;;
renew)
  rename "$timer/renew.$3"
  await
  state
  ;;
remove)
  remove
  echo "$last"
  ;;
esac
]]

-- Arguments: ROOT PID...
-- Prints the PIDs of the engine whose data folder is ROOT. An engine process belongs to this engine if it has files open in ROOT, or if it has one of the given
-- PIDs.
local engine_script = [[
[ "$(id -u)" = 0 ] || { echo "quorate needs a root shell to see the files that an engine has open" >&2; exit 1; }
root=$(cd "$1" && pwd -P) || exit 1
shift
for comm in $(grep -l -e '^dockerd' -e '^docker$' /proc/[0-9]*/comm 2>/dev/null); do
  process=${comm%/comm}
  for pid; do
    if [ "$process" = "/proc/$pid" ]; then echo "$pid"; continue 2; fi
  done
  if ls -l "$process/fd" 2>/dev/null | grep -qF "$root/"; then echo "${process#/proc/}"; fi
done
exit 0
]]

local function shell(ctx, on, script, ...)
  return ctx.exec{ argv = list{ "sh", "-c", script, "quorate", ... }, on = on, timeout = 30 }
end

-- ---- commands of the site --------------------------------------------------------------------------------------------------------------

-- Replaces {node} in a site's command by the node's name. Returns the words of the command, and whether the command runs on this machine. A command runs on
-- this machine if it contains {node}.
function lib.command_words(command, node)
  local words, here = list{}, false
  for i, word in ipairs(command) do
    local from, to = string.find(word, "{node}", 1, true)
    while from do
      here = true
      word = string.sub(word, 1, from - 1) .. node .. string.sub(word, to + 1)
      from, to = string.find(word, "{node}", from + #node, true)
    end
    words[i] = word
  end
  return words, here
end

-- The start command for a stop command: systemctl stop docker.socket docker → systemctl start docker. Returns nil unless exactly one word is `stop`.
function lib.start_command(stop)
  local words, found = list{}, 0
  for _, word in ipairs(stop) do
    if word == "stop" then word, found = "start", found + 1 end
    if word ~= "docker.socket" then words[#words + 1] = word end
  end
  return found == 1 and words or nil
end

-- The result of an action's `programs`, for commands of the site. The timer needs setsid where the start command runs.
function lib.programs(node, ...)
  local r = list{ { on = node, programs = list{ "grep" } } }
  for _, command in ipairs{ ... } do
    local words, here = lib.command_words(command, node)
    r[#r + 1] = { on = not here and node or nil, programs = list{ words[1], "setsid" } }
  end
  return r
end

-- Runs a command of the site. → `ok`, `message` and `failure` as from ctx.exec, and `command`, the command as a text
function lib.run(ctx, node, command)
  local words, here = lib.command_words(command, node)
  local done = ctx.exec{ argv = words, on = not here and node or nil, timeout = 180 }
  return { ok = done.ok, message = done.message, failure = done.failure, command = table.concat(words, " ") }
end

-- ---- whether an engine has stopped -------------------------------------------------------------------------------------------------------

-- The PIDs of a node's engine, as a list; nil and the reason if quorate cannot read them. `known`: the PIDs from an earlier call. With these PIDs, the function
-- also finds an engine that has closed its files, but has not ended yet.
function lib.processes(ctx, node, root, known)
  local argv = list{ "sh", "-c", engine_script, "quorate", root, table.unpack(known or {}) }
  local done = ctx.exec{ argv = argv, on = node, timeout = 30, reads = true }
  if not done.ok then return nil, tostring(done.message) end
  local pids = list{}
  for pid in string.gmatch(done.stdout, "%d+") do pids[#pids + 1] = pid end
  return pids
end

-- The state of an engine, and the reason. The states are:
-- - runs: the engine answers
-- - stopping: its process runs, but does not answer; an engine that is starting has this state, too
-- - stopped: its process has ended, and its socket refuses connections or does not exist
-- - unknown: quorate cannot determine the state
function lib.state(ctx, node, root, known)
  local pids, why = lib.processes(ctx, node, root, known)
  if not pids then return "unknown", why end
  local answer = ctx.docker(node):get("/_ping", { timeout = 5 })
  if answer.ok or answer.status then return "runs", "it answers" end
  if #pids > 0 then return "stopping", "its process " .. pids[1] .. " runs" end
  if answer.closed then return "stopped" end
  return "unknown", tostring(answer.message)
end

-- Waits for at most `seconds` until the engine has stopped. With `impatient`, the function returns as soon as the engine answers. → the results of lib.state
function lib.await_stopped(ctx, node, root, known, seconds, impatient)
  local deadline = ctx.now() + seconds * 1000
  while true do
    local state, why = lib.state(ctx, node, root, known)
    if state == "stopped" or ctx.now() >= deadline or (impatient and state == "runs") then return state, why end
    ctx.sleep(1)
  end
end

-- ---- effects ------------------------------------------------------------------------------------------------------------------

-- The ID and the record of a node, or nil. The function compares labels, because the record of a node whose engine does not answer can lack the name.
local function record_of(records, node)
  for id, r in pairs(records) do
    if swarm.label(r, id) == node then return id, r end
  end
  return nil
end

-- The effect of starting an engine. With `restored`, the engine has the state of a backup, and any other managers in this state do not answer. Otherwise, the
-- engine has its old state. `with`: the inputs node, root, locked, restored, managers and old_address of swarm.start_engine.
-- → false if the site does not have this engine
function lib.started(state, with)
  local s = state.swarm
  local e = s.engines[with.node]
  if not e then return false end
  if e.answers and not with.restored then return true end
  e.closed = nil
  local id, m = record_of(s.managers, with.node)
  if with.old_address then
    m, id = find(s.managers, function(other) return address.same_host(other.addr, with.old_address) end)
    if m then m.name = with.node end
  end
  local is_only_manager = id ~= nil and count(s.managers) == 1 or next(s.managers) == nil and with.managers == 1
  local others_decide = seen(s.quorum, "held") == true -- the other managers have returned, and do not need this one
  if not id then
    local worker, n = record_of(s.nodes, with.node)
    if worker and not with.restored then
      e.answers, e.why, e.node_id, e.host, e.local_state, e.swarm_dir = true, nil, worker, n.host, "active", "present"
      e.members, n.state = map(s.managers, function(o) return o.addr end), "ready"
      return true
    end
    if not with.restored then
      e.answers, e.why, e.local_state, e.swarm_dir = true, nil, "inactive", "empty"
      return true
    end
    id = swarm.future_id(with.old_address or with.node)
    m = { name = with.node, addr = address.with_port(with.old_address or e.address, 2377), in_raft = true, members = list{} }
    s.managers[id] = m
  end
  e.answers, e.why, e.node_id, e.host, e.control, e.local_state, e.swarm_dir = true, nil, id, m.host, true, "active", "present"
  if with.root and with.root ~= "" then e.root_dir = with.root end
  e.members = map(s.managers, function(o) return o.addr end)
  m.answers, m.reachability, m.members = true, "unknown", keys(s.managers)
  if with.locked and not others_decide then -- a locked manager lists no members (seen on Docker Engine 20.10.24)
    e.local_state, e.control, e.node_id, m.answers, m.members = "locked", false, nil, false, list{}
    e.key_locked, s.cluster.autolock = true, "on"
    return true
  end
  if s.nodes[id] then s.nodes[id].state = "ready" end
  swarm.settle(s)
  if with.restored and is_only_manager then -- it elects itself (seen on Docker Engine 28.5.2)
    s.nodes[id] = s.nodes[id] or swarm.new_record(with.node, e, "manager", true, "ready")
    s.nodes[id].addr = with.old_address or s.nodes[id].addr
  elseif with.restored and not others_decide then
    s.quorum.held, s.leader, s.leaders, e.leader = false, nil, {}, nil
    s.quorum.why = "predicted: the other managers of the backup do not answer"
    e.error = "The swarm does not have a leader."
    m.reachability, m.leader = "unknown", nil
    if s.cluster.autolock == "unknown" then s.cluster.autolock = "off" end
    -- An engine that starts without a quorum is pending, but it can still force a new cluster (seen on Docker Engine 20.10.24).
    e.key_locked, e.local_state = false, "pending"
  end
  return true
end

-- ---- the timer ---------------------------------------------------------------------------------------------------------------------------

local function safe(text) return (string.gsub(tostring(text), "[^%w._-]", "_")) end

-- The path at which a run unpacks a backup. This path is next to the current swarm folder.
function lib.unpacked(ctx, root) return root .. "/swarm.quorate-" .. safe(ctx.run.id) end

local function ask_timer(ctx, timer, what, ...)
  local done = shell(ctx, timer.on, owner_script, what, timer.name, ...)
  return done.ok and string.match(done.stdout, "(%l+)%s*$") or nil, tostring(done.message)
end

-- Sets a timer that runs the command `start` for the node. → the timer, or nil and the reason why it was not set
function lib.set_timer(ctx, node, root, start)
  local words, here = lib.command_words(start, node)
  local timer = { name = safe(ctx.run.id .. "-" .. node), on = not here and node or nil }
  local state, why = ask_timer(ctx, timer, "set", tostring(lib.lease), timer_script, lib.unpacked(ctx, root), table.unpack(words))
  if not state then return nil, why end
  -- Check the timer through a second connection. Some machines end all processes of a session when the session closes (KillUserProcesses in
  -- https://www.freedesktop.org/software/systemd/man/latest/logind.conf.html).
  if timer.on then state, why = lib.renew(ctx, timer, lib.lease) end
  if state == "armed" then return timer end
  lib.remove_timer(ctx, timer)
  return nil, state and "the timer does not run. Check whether KillUserProcesses is set in logind.conf" or why
end

-- Finds and renews the timer that an earlier step has set for the node. `start`: the start command, which determines where the timer runs. Without `start`, the
-- function looks on the node and on this machine, so the node needs a shell. Returns the timer and its state: armed, fired (it has started the engine) or dead.
-- Returns nil and "none" if there is no timer. Returns nil, nil and the reason if quorate cannot read the state.
function lib.find_timer(ctx, node, start)
  local places = list{ "node", "here" }
  if start then
    local _, here = lib.command_words(start, node)
    places = list{ here and "here" or "node" }
  end
  for _, place in ipairs(places) do
    local timer = { name = safe(ctx.run.id .. "-" .. node), on = place == "node" and node or nil }
    local state, why = ask_timer(ctx, timer, "renew", tostring(lib.lease))
    if not state then return nil, nil, why end
    if state ~= "none" then return timer, state end
  end
  return nil, "none"
end

-- Like lib.find_timer, for a step that needs a stopped engine. The task fails if the timer has started the engine, or if quorate cannot read the timer's state.
-- → the timer, or nil if there is no timer
function lib.check_timer(ctx, node)
  local timer, was, why = lib.find_timer(ctx, node)
  if not was then return ctx.fail(node .. ": quorate could not find out whether the timer has started its engine: " .. why) end
  if was == "fired" then return ctx.fail(node .. ": the timer has begun to start its engine, because quorate did not renew the timer in time. Run the whole runbook again") end
  return timer
end

-- Renews the timer, which then starts the engine after `seconds`. → the timer's state; nil and the reason if the state is not known
function lib.renew(ctx, timer, seconds) return ask_timer(ctx, timer, "renew", tostring(seconds)) end

-- Removes the timer. → "none", or "fired" if the timer had started the engine already; nil and the reason if the timer's state is not known
function lib.remove_timer(ctx, timer) return ask_timer(ctx, timer, "remove") end

-- Renews the timer while `work` runs, for at most an hour, and returns the result of `work`. `timer` can be nil. `work` must not call ctx.fail.
function lib.renewing(ctx, timer, work)
  if not timer then return work() end
  local ended, from = false, ctx.now()
  return ctx.all{
    work = function()
      local r = work()
      ended = true
      return r
    end,
    renewal = function()
      local last = ctx.now()
      while not ended and ctx.now() - from < 3600 * 1000 do
        if ctx.now() - last >= renew_every * 1000 then
          lib.renew(ctx, timer, lib.lease)
          last = ctx.now()
        end
        ctx.sleep(0.2)
      end
    end }.work
end

-- ---- starting an engine ------------------------------------------------------------------------------------------

-- Unlocks an engine with `key`, or else with the key from another manager. If that is not possible, the log names the command for
-- the operator.
function lib.unlock(ctx, node, key)
  local advice, source, timeout = "Run `docker swarm unlock` on " .. node, "the file", 120
  if not key then
    local via, other = swarm.spokesman(ctx, node, true)
    local got = via and other:get("/swarm/unlockkey", { timeout = 20 })
    if not got or not got.ok then
      return ctx.log(node .. ": its swarm is autolocked, and no other manager returned the key. " .. advice)
    end
    key, source, timeout = got.body.UnlockKey, via, 60
  end
  local done = ctx.docker(node):post("/swarm/unlock", { UnlockKey = key }, { timeout = timeout })
  if done.ok then return end
  ctx.log(node .. ": quorate could not unlock it with the key from " .. source .. " (" .. swarm.answer_text(done) .. "). " ..
    advice)
end

-- Waits until an engine answers after the command `start`, and unlocks it if it is locked. `key`: see lib.unlock.
function lib.finish_start(ctx, node, start, key)
  local own = swarm.poll(ctx, 120, 1, function()
    local answer, its = swarm.info(ctx, node, 30)
    return answer.ok and its
  end)
  if not own then return ctx.fail(node .. ": its engine does not answer after 120 s. Start it: " .. table.concat(start, " ")) end
  if own.LocalNodeState == "locked" then lib.unlock(ctx, node, key) end
end

-- Lets the timer start the engine now, if the timer still runs. The timer stays in the state `fired`, so the steps of a resumed
-- run notice that the engine was started. With `key` (see lib.unlock), it also unlocks an engine that a step has already started.
function lib.fire_timer(ctx, node, start, key)
  local timer, state, why = lib.find_timer(ctx, node, start)
  if not state then return ctx.fail(node .. ": quorate could not reach the timer that starts its engine: " .. why) end
  if not timer and not key then return end
  ctx.log(node .. (timer and ": starting its engine again" or ": making sure that its engine is unlocked"))
  if state == "dead" then lib.run(ctx, node, start) elseif timer then lib.renew(ctx, timer, 0) end
  lib.finish_start(ctx, node, start, key)
  if timer then ctx.log(node .. ": its engine runs again") end
end

return lib
