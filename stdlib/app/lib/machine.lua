-- How the actions reach the machines of a job. Definitions have secrets, so they pass only through the input and the output of
-- commands, and never through arguments, outputs of steps or the journal.

local lib, records = library "app", library "app/records"
local request_script = library "app/request.sh"
local machine = {}

local write_script = [[umask 077; mkdir -p "${1%/*}"; cat >"$1.part"; sync "$1.part"; mv "$1.part" "$1"; sync "${1%/*}"]]

-- Returns the result of ctx.exec. Only a command that could not run to its end fails the action.
function machine.try(m, argv, options)
  options = options or {}
  local result = m.ctx.exec { argv = argv, on = m.job.node, become = true, stdin = options.stdin, reads = options.reads,
                              timeout = 3600 }
  if result.failure then m.ctx.fail(m.job.node .. ": " .. result.message, { unknown = m.has_changed or not options.reads }) end
  m.has_changed = m.has_changed or not options.reads
  return result
end

function machine.run(m, argv, options)
  local result = m:try(argv, options)
  return result.ok and result.stdout or m.ctx.fail(m.job.node .. ": " .. result.message)
end

function machine.ask(m, ...) return m:run(concat(...), { reads = true }) end

function machine.ask_script(m, script, ...) return m:ask("sh", "-ec", script, "sh", ...) end

function machine.run_script(m, script, ...) return m:run(concat("sh", "-ec", script, "sh", ...)) end

function machine.docker(m, ...) return m:run(concat("docker", ...)) end

-- Returns the text of the file, or nil if it does not exist.
function machine.read(m, path)
  local text = m:ask_script([[if [ -e "$1" ]; then printf +; cat "$1"; fi]], path)
  return text ~= "" and string.sub(text, 2) or nil
end

function machine.read_json(m, path)
  local text = m:read(path)
  return text and json.decode(text)
end

function machine.write(m, path, text) m:run({ "sh", "-ec", write_script, "sh", path }, { stdin = text }) end

-- A path without a version uses the engine's newest API, so no setting is lost. Returns the answer, or nil, the message and the
-- status.
function machine.request(m, method, path, body)
  local text = body and json.encode(body) or ""
  local answer = m:run({ "sh", "-c", request_script }, { reads = method == "GET", stdin = method .. " " .. path ..
    " HTTP/1.0\r\nHost: docker\r\nContent-Type: application/json\r\nContent-Length: " .. #text .. "\r\n\r\n" .. text })
  local status, content = string.match(answer, "^HTTP/%S+ (%d+).-\r\n\r\n(.*)")
  if not status then m.ctx.fail(m.job.node .. ": Docker has not answered " .. method .. " " .. path) end
  local value = string.find(content, "^[[{]") and json.decode(content) or { message = content }
  if tonumber(status) < 400 then return value end
  return nil, trim(value.message), tonumber(status)
end

-- Returns nil if the object does not exist.
function machine.get(m, path)
  local value, message, status = m:request("GET", path)
  if not value and status ~= 404 then m.ctx.fail(m.job.node .. ": Docker cannot read " .. path .. ": " .. message) end
  return value
end

function machine.post(m, path, body, what)
  local value, message = m:request("POST", path, body)
  return value or m.ctx.fail(m.job.node .. ": Docker cannot " .. what .. ": " .. message)
end

-- The containers with one of these labels, each with `service` and `on`, the newest first. Default: those of the application.
function machine.list(m, labels)
  local own = { "com.docker.compose.project=" .. m.job.project, "com.docker.stack.namespace=" .. m.job.project }
  local found = json.decode(m:ask_script([[
    inspect() {
      ids=$(for label; do docker ps -aq -f "label=$label" || exit; done) || return
      if [ "$ids" ]; then answer=$(docker container inspect $ids) && printf %s "$answer"; else echo '[]'; fi
    }
    inspect "$@" 2>/dev/null || inspect "$@" 2>/dev/null || inspect "$@"]], labels or own))
  for _, container in ipairs(found) do container.service, container.on = lib.service_of(m.job.project, container), m.job.node end
  return filter(found, function(container) return labels ~= nil or lib.belongs_to(m.job.project, container.Config.Labels) end)
end

machine.read_record, machine.read_whole = records.read_own, records.read_whole

-- Calls the function for all machines of the job at the same time. → node → its result, unless this is nil
function machine.each(m, fn)
  local results = count(m.all) == 1 and map(m.all, function(own) return { fn(own) } end) or
    m.ctx.all(map(m.all, function(own) return function() return { fn(own) } end end))
  return map(filter(results, function(result) return result[1] ~= nil end), function(result) return result[1] end)
end

-- The same for a function that returns a list. → all items
function machine.collect(m, fn) return concat(list{}, table.unpack(values(m:each(fn)))) end

function machine.list_all(m, labels) return m:collect(function(own) return own:list(labels) end) end

-- Returns the object `m`, which has all functions of this file.
local function open(ctx, job)
  local m = { ctx = ctx, job = job }
  for name, value in pairs(machine) do m[name] = value end
  m.info = m:get "/info"
  m.root = m.info.DockerRootDir
  m.home = m.root .. "/quorate/" .. job.project
  m.work, m.former_file = job.purpose and m.home .. "/" .. job.purpose, m.home .. "/switch/former.json"
  if m.work and trim(m:read(m.work .. "/owner") or "") ~= ctx.run.id then
    ctx.fail("A later run has replaced this one on " .. job.node .. ". Start this runbook again")
  end
  return m
end

local function answers(ctx, node)
  return ctx.exec { argv = { "docker", "version" }, on = node, become = true, reads = true, timeout = 30 }.ok
end

-- Each machine gets `head`, which is that of the job, and `all`: node → machine.
local function open_all(ctx, job, skips_silent)
  local m = open(ctx, job)
  local others = job.others and ctx.all(map(job.others, function(other, node)
    local own = copy(job)
    own.node, own.address, own.part, own.others = node, other.address, other.part, nil
    return function() return (not skips_silent or answers(ctx, node)) and open(ctx, own) end
  end))
  m.all = filter(others or {}, function(own) return own ~= false end)
  m.all[job.node] = m
  for _, own in pairs(m.all) do own.head, own.all = m, m.all end
  return m
end

-- Completes the keys of an action. It gets the input `job`, can be repeated, and has only texts as outputs. `run` gets `m`.
-- With `is_way_back` or the input `only_restored`, it leaves out the other machines that do not answer.
function machine.declare(fields)
  local run, outputs, is_way_back = fields.run, fields.outputs or {}, fields.is_way_back
  fields.is_way_back = nil
  fields.inputs, fields.changes, fields.on_unknown = fields.inputs or {}, list{}, "again"
  fields.inputs.job = { type = "map", required = true, description = "from app.job" }
  fields.outputs = map(outputs, function(description) return { type = "string", description = description } end)
  fields.effect = function() return map(outputs, function() return "" end) end
  fields.run = function(ctx, with) return run(ctx, with, open_all(ctx, with.job, with.only_restored or is_way_back)) end
  return fields
end

return machine
