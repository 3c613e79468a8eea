-- Advice that destroys something must be a runbook, because only then do the rules see it. This test reads all texts of the
-- library and the runbooks, so it also covers findings and messages that no other test produces.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local test, same = H.test, H.same

-- Commands that destroy something, and sentences that ask a person to do the same.
local forbidden = {
  "docker swarm leave", "swarm leave %-", "swarm ca %-%-rotate", "force%-new%-cluster", "node rm", "node remove", "node demote",
    "docker rm", "docker %a+ rm", "docker %a+ prune",
  "rm %-r", "%-%-constraint%-rm", "[Mm]ake it leave and", "[Mm]ake [^.]* leave the swarm, and", "[Rr]emove its record",
    "[Rr]emove their records",
  "[Dd]emote it", ", or demote one", "[Ww]ipe ",
}

-- { file, words in the text } for texts that match, but destroy no data.
local exceptions = {
  -- The container of a tool has no data, and the text says to wait while the tool runs.
  { "stdlib/ucp/internal.lua", "docker rm -f ucp" },
  { "stdlib/ucp/internal.lua", "docker rm ucp" },
  { "stdlib/dtr/internal.lua", "If it is not needed any more: docker rm -f" },
  { "stdlib/docker/lib.lua", "If it is not needed any more: docker rm -f" },
  -- The first advice replaces a constraint. The second is only for services without local volumes.
  { "stdlib/swarm/lib/scheduler.lua", "Pin the service to that node" },
  { "stdlib/swarm/lib/scheduler.lua", "Remove the constraint" },
  -- This replaces a constraint, too.
  { "stdlib/swarm/lib/placement.lua", "--constraint-add node.id==" },
  -- A person releases a hold, and the text says that the service then starts empty.
  { "stdlib/app/lib/services.lua", "--constraint-rm node.id==held" },
  -- The volume is quorate's own placeholder, and the text says that the service then starts empty.
  { "stdlib/swarm/lib/task_errors.lua", "placeholder on" },
  -- Docker refuses this while a service uses the network, and the advice creates it again.
  { "stdlib/swarm/lib/overlay_mtu.lua", "docker network rm" },
  -- These texts are scripts that actions run.
  { "stdlib/swarm/lib/folder_exchange.lua", "rm -rf" },
  { "stdlib/swarm/lib/engine_control.lua", "rm -rf" },
  { "stdlib/app/actions/stop.lua", "xargs -r docker rm" },
  { "stdlib/app/actions/finish.lua", "restore/data restore/quorate" },
}

-- A script is no advice, because a step runs it, and the plan shows this step.
local function without_scripts(yaml)
  local kept, key_indent = {}, nil
  for line in yaml:gmatch("[^\n]+") do
    if not key_indent or #line:match("^ *") <= key_indent then
      local before = line:match("^([%- ]*)shell: |")
      key_indent, kept[#kept + 1] = before and #before, line
    end
  end
  return table.concat(kept, "\n")
end

-- The lines of a file without comments. A text that `..` or a folded scalar continues counts as one line.
local function texts_of(file, source)
  if file:find("%.lua$") then
    source = ("\n" .. source):gsub("\n%s*%-%-[^\n]*", ""):gsub(" %-%- [^\n\"']*\n", "\n"):gsub("%.%.%s*\n%s*",
      ".. "):gsub('" %.%. "', "")
  else
    source = ("\n" .. without_scripts(source)):gsub("\n%s*#[^\n]*", ""):gsub("\n +([^\n]*)",
      function(line) return (line:find("^[%- ]*[%w_]+:") and "\n" or " ") .. line end)
  end
  return source:gmatch("[^\n]+")
end

-- The forbidden texts of a file. Sets `used` in the exceptions that apply.
local function check(file, source)
  local r = {}
  for line in texts_of(file, source) do
    local hit = H.env.find(forbidden, function(pattern) return line:find(pattern) end)
    local exception = hit and H.env.find(exceptions, function(x) return x[1] == file and line:find(x[2], 1, true) end)
    if exception then exception.used = true elseif hit then r[#r + 1] = file .. ": " .. line:match(hit .. ".*") end
  end
  return r
end

test("the check finds advice that is spread over two lines, and ignores comments", function()
  same(1, #check("a.lua", 'advice = "Run docker swarm " ..\n  "leave there"\n'))
  same(1, #check("a.yaml", "  message: >-\n    Run docker node\n    rm there\n"))
  same(1, #check("a.yaml", "- shell: |\n    x: rm -r a\n  message: Run rm -r b\n"))
  same(0, #check("a.lua", "-- docker swarm leave\nlocal x = 1 -- docker node rm\n"))
end)

test("no finding and no message advises a destructive command", function()
  local found, files = {}, 0
  local ls = assert(io.popen("cd '" .. H.root:gsub("'", "'\\''") ..
                             "' && find stdlib runbooks -name released -prune -o -name worlds -prune -o " ..
    "-name '*.test.yaml' -o '(' -name '*.lua' -o -name '*.yaml' ')' -print"))
  for file in ls:lines() do
    local f <close> = assert(io.open(H.root .. "/" .. file))
    for _, text in ipairs(check(file, f:read("a"))) do found[#found + 1] = text end
    files = files + 1
  end
  assert(ls:close() and files > 100, "the files were not listed")
  same("", table.concat(found, "\n"))
  for _, x in ipairs(exceptions) do assert(x.used, "this exception is not needed any more: " .. x[2]) end
end)

H.run()
