-- How the actions reach the machine of a job. Definitions have secrets, so they pass only through the input and the output of
-- commands, and never through arguments, outputs of steps or the journal.

local images, lib = library "app/images", library "app"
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
  local answer = m:run({ "sh", "-c", request_script }, { reads = method ~= "POST", stdin = method .. " " .. path ..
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

-- The containers with one of these labels, each with its `service`, the newest first. Default: those of the application.
function machine.list(m, labels)
  local own = { "com.docker.compose.project=" .. m.job.project, "com.docker.stack.namespace=" .. m.job.project }
  local found = json.decode(m:ask_script([[
    inspect() {
      ids=$(for label; do docker ps -aq -f "label=$label" || exit; done) || return
      if [ "$ids" ]; then answer=$(docker container inspect $ids) && printf %s "$answer"; else echo '[]'; fi
    }
    inspect "$@" 2>/dev/null || inspect "$@" 2>/dev/null || inspect "$@"]], labels or own))
  for _, container in ipairs(found) do container.service = lib.service_of(m.job.project, container) end
  return filter(found, function(container) return labels ~= nil or lib.belongs_to(m.job.project, container.Config.Labels) end)
end

-- The record of the fetched backup. `images` maps its IDs to those of this engine. `borrowed`: see lib/images.lua.
function machine.read_record(m)
  local record = m:read_json(m.work .. "/quorate/record.json") or m.ctx.fail("The fetched backup is gone. Start a new run")
  local rows = lib.read_rows(m:ask("cat", m.work .. "/quorate/loaded", m.work .. "/quorate/contents"))
  record.images = to_map(rows.image or {}, lib.key_of, function(row) return row[2] end)
  record.borrowed = images.borrow(m, record)
  record.kib = sum(rows.size, lib.key_of)
  return record
end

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

-- Completes the keys of an action. It gets the input `job`, can be repeated, and has only texts as outputs. `run` gets `m`.
function machine.declare(fields)
  local run, outputs = fields.run, fields.outputs or {}
  fields.inputs, fields.changes, fields.on_unknown = fields.inputs or {}, list{}, "again"
  fields.inputs.job = { type = "map", required = true, description = "from app.job" }
  fields.outputs = map(outputs, function(description) return { type = "string", description = description } end)
  fields.effect = function() return map(outputs, function() return "" end) end
  fields.run = function(ctx, with) return run(ctx, with, open(ctx, with.job)) end
  return fields
end

return machine
