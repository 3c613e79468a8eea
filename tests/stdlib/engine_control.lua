-- Tests the timer that starts a stopped engine again if quorate is killed. The timer's scripts run in the shells of this machine. The commands that would start
-- the engine only write to a file.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same = H.env, H.test, H.same
local control = H.env.library "swarm/engine_control"
local list = E.list

local function output(command)
  local p = assert(io.popen(command))
  local text = p:read("a")
  p:close()
  return text
end
local function quoted(word) return "'" .. word:gsub("'", "'\\''") .. "'" end

local dir = output("mktemp -d"):gsub("\n", "")
local run = dir:match("[^/]+$")

-- Returns a ctx that really runs commands. Like quorate, this ctx starts each command in a separate process group, and kills the group afterwards.
local function context(shell)
  local ctx = { run = { id = run .. "-" .. shell:gsub(" ", "") }, logs = {} }
  function ctx.exec(c)
    local words = {}
    for i, word in ipairs(c.argv) do words[i] = i == 1 and word == "sh" and shell or quoted(word) end
    local status = output("exec 2>/dev/null; HOME=" .. dir .. " setsid -w sh -c " .. quoted("(" .. table.concat(words, " ") .. ") >" .. dir .. "/out 2>" .. dir .. "/err; echo $?; kill -9 0"))
    local function text(name) local f = io.open(dir .. "/" .. name) local s = f:read("a") f:close() return s end
    local n = tonumber(status:match("%d+"))
    return { ok = n == 0, status = n, stdout = text("out"), message = n ~= 0 and "status " .. tostring(n) .. ": " .. text("err") or nil }
  end
  return ctx
end

local function lines(name)
  local n = 0
  local f = io.open(dir .. "/" .. name)
  for _ in f and f:lines() or function() end do n = n + 1 end
  if f then f:close() end
  return n
end
local function await(what, fn)
  for _ = 1, 600 do
    if fn() then return end
    os.execute("sleep 0.1")
  end
  error("this did not happen in time: " .. what)
end
local function leaves(name) return list{ "sh", "-c", "echo started >>" .. dir .. "/" .. name .. " # {node}" } end

for _, shell in ipairs{ "sh", "busybox sh" } do
  local name = shell:gsub(" ", "-")
  local ctx = context(shell)

  test(shell .. ": a timer that is not renewed starts the engine once", function()
    local timer = assert(control.set_timer(ctx, "n1", dir, leaves(name .. "-dies")))
    same("armed", control.renew(ctx, timer, 1))
    await("the start", function() return lines(name .. "-dies") > 0 end)
    local found, state = control.find_timer(ctx, "n1")
    same("fired", state)
    same("fired", control.remove_timer(ctx, found))
    same(1, lines(name .. "-dies"))
    same("none", select(2, control.find_timer(ctx, "n1")))
  end)

  test(shell .. ": a removed timer starts nothing, and a new timer replaces it", function()
    local first = assert(control.set_timer(ctx, "n2", dir, leaves(name .. "-first")))
    same("none", control.remove_timer(ctx, first))
    assert(control.set_timer(ctx, "n2", dir, leaves(name .. "-second")))
    local timer = assert(control.set_timer(ctx, "n2", dir, leaves(name .. "-third")))
    same("armed", control.renew(ctx, timer, 1))
    await("the start", function() return lines(name .. "-third") > 0 end)
    same("0 0 1", lines(name .. "-first") .. " " .. lines(name .. "-second") .. " " .. lines(name .. "-third"))
    control.remove_timer(ctx, timer)
  end)

  test(shell .. ": a failed start command is repeated", function()
    local file = dir .. "/" .. name .. "-fails"
    local timer = assert(control.set_timer(ctx, "n3", dir, list{ "sh", "-c", "echo >>" .. file .. "; [ $(wc -l <" .. file .. ") -ge 2 ] # {node}" }))
    control.renew(ctx, timer, 1)
    await("the second start", function() return lines(name .. "-fails") == 2 end)
    control.remove_timer(ctx, timer)
  end)

  test(shell .. ": an incomplete exchange of folders is completed before the start", function()
    local root = dir .. "/" .. name .. "-root"
    local unpacked = control.unpacked(ctx, root)
    assert(os.execute("mkdir -p " .. unpacked .. " && touch " .. unpacked .. "/new"))
    local timer = assert(control.set_timer(ctx, "n4", root, list{ "sh", "-c", "ls " .. root .. "/swarm >" .. dir .. "/" .. name .. "-seen # {node}" }))
    control.renew(ctx, timer, 1)
    await("the start", function() return lines(name .. "-seen") == 1 end)
    control.remove_timer(ctx, timer)
  end)
end

test("the start command follows from the stop command", function()
  local function start(...) local words = control.start_command(list{ ... }) return words and table.concat(words, " ") end
  same("systemctl start docker", start("systemctl", "stop", "docker.socket", "docker"))
  same("lab start {node}", start("lab", "stop", "{node}"))
  same(nil, start("halt-docker"))
end)

test("a command of the site runs on the node, or on this machine if it contains {node}", function()
  local words, here = control.command_words({ "systemctl", "stop", "docker" }, "node2")
  same("systemctl stop docker", table.concat(words, " "))
  same(false, here)
  words, here = control.command_words({ "lab", "stop", "{node}", "x{node}-{node}" }, "node2")
  same("lab stop node2 xnode2-node2", table.concat(words, " "))
  same(true, here)
end)

test("an engine's process is found by its open files", function()
  local ctx = context("sh")
  local pids, why = control.processes(ctx, nil, dir)
  if output("id -u") == "0\n" then same(0, #pids) else assert(why:find("root", 1, true), why) end
end)

local real_exit = os.exit
function os.exit(ok) -- luacheck: ignore
  os.execute("rm -rf " .. dir)
  real_exit(ok)
end
H.run()
