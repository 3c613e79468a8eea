-- Helpers for actions that run a container until it exits. The helpers also check and save the backups that these containers write. quorate runs the tools of
-- UCP and DTR in this way, without a terminal or prompts. A container has succeeded if its exit status is 0 and quorate has read its complete output. The
-- output must not contain a message of level fatal. quorate does not search standard output for messages if this output goes to a file or is longer than 1 MiB.
-- If quorate loses the connection while the container still runs, the outcome is unknown.

local with_engine = library "docker/nodes".with_engine

local lib = {}

local default_timeout = 3600

-- ---- output of tools ---------------------------------------------------------------------------------------------------

-- The forms in which logrus writes messages of level fatal: as text (time="…" level=fatal msg="…"), for a terminal (FATA[0001] …) and as JSON
-- ({"level":"fatal","msg":"…"}). Source: https://github.com/sirupsen/logrus
local forms = { 'level=fatal.-msg="(.-)"%s*$', "level=fatal%s+msg=(%S+)", "^FATA%[%d+%]%s*(.-)%s*$", '"level":%s*"fatal".-"msg":%s*"(.-)"', '"msg":%s*"(.-)".-"level":%s*"fatal"' }

-- The first message of level fatal in a text, or nil.
function lib.fatal(text)
  for line in string.gmatch(text or "", "[^\r\n]+") do
    for _, form in ipairs(forms) do
      local said = string.match(line, form)
      if said then return (string.gsub(said, '\\"', '"')) end
    end
  end
  return nil
end

-- The last line that is not empty, or nil. If the line ends with msg="…", as in the text format of logrus, the function returns only the text between the
-- quotes.
function lib.last_words(text)
  local last
  for line in string.gmatch(text or "", "[^\r\n]+") do
    if string.find(line, "%S") then last = line end
  end
  if not last then return nil end
  local said = string.match(last, 'msg="(.*)"%s*$')
  return said and (string.gsub(said, '\\"', '"')) or last
end

-- ---- containers ------------------------------------------------------------------------------------------------------------

-- Environment variables as a list of "K=V". An entry with a secret value is a secret, too.
local function environment(env)
  local r = list{}
  for k, v in pairs(env or {}) do r[#r + 1] = k .. "=" .. v end
  return r
end

-- The labels in `spec`, and the labels by which a later attempt of the step finds the container.
local function labels(ctx, spec)
  local r = copy(spec.labels or {})
  r["com.quorate.run"] = ctx.run.id
  r["com.quorate.step"] = ctx.run.step
  r["com.quorate.attempt"] = ctx.run.attempt and tostring(ctx.run.attempt) or nil
  return r
end

local function described(ctx, spec)
  local input = spec.stdin ~= nil or spec.stdin_text ~= nil
  return { Image = spec.image, Cmd = spec.argv, Entrypoint = spec.entrypoint, Env = environment(spec.env), Labels = labels(ctx, spec), Tty = false,
           OpenStdin = input, StdinOnce = input, AttachStdin = input, AttachStdout = true, AttachStderr = true,
           HostConfig = { Binds = spec.binds, NetworkMode = spec.network, LogConfig = spec.quiet_log and { Type = "none" } or nil } }
end

-- The reason why a container could not be created and, for known causes, what to do.
local function not_made(engine, node, spec, answer)
  local words = answer.message or "?"
  if answer.status == 404 then
    return node .. " does not have the image " .. spec.image .. ", and quorate does not pull it, because the registry may be down. Load the image on this node first " ..
      "(docker load -i FILE)"
  elseif answer.status == 409 and spec.name then
    local other = engine:get("/containers/" .. spec.name .. "/json", { timeout = 20 })
    local who = ""
    if other.ok then
      who = " (" .. tostring(other.body.Config and other.body.Config.Image) .. ", " .. tostring(other.body.State and other.body.State.Status) .. ", created " ..
        tostring(other.body.Created) .. ")"
    end
    return node .. " has a container called '" .. spec.name .. "' already" .. who .. ". If it still runs, wait until it has ended. If it is not needed any more: docker rm -f " .. spec.name
  end
  return node .. ": quorate could not create a container of " .. spec.image .. ": " .. words
end

-- Whether an earlier attempt of this step created the container `c` (the answer of GET /containers/ID/json).
local function ours(ctx, c)
  local l = c.Config and c.Config.Labels or {}
  return ctx.run.id ~= nil and l["com.quorate.run"] == ctx.run.id and l["com.quorate.step"] == ctx.run.step
end

-- Escapes a text for the query of a URL.
function lib.quoted(s)
  return (string.gsub(s, "[^%w%-._~]", function(c) return string.format("%%%02X", string.byte(c)) end))
end

-- Runs a container until it exits, and removes it. quorate keeps the container if it may still be running, or if quorate could not read its exit status.
-- Fields of `spec`; only `image` is required:
-- - image, entrypoint, argv: name of the image, its entry point, and a list of arguments without secrets
-- - env, labels: maps; the values of `env` can be secrets
-- - name, network, binds: name of the container, network mode, and a list of mounts such as "/from:/to"
-- - stdin or stdin_text: path of a file, or a text, for standard input
-- - stdout: path of a file for standard output
-- - quiet_log: the engine does not keep the output
-- - timeout: in seconds, by default `default_timeout`
-- Fields of the result:
-- - ok, exit: whether the container has succeeded, and its exit status
-- - message: the reason of a failure
-- - stdout, stderr: the output as texts; `stdout` is empty if standard output went to a file, and unobserved if it is longer than 1 MiB
-- - fatal: the first message of level fatal
-- - bytes, sha256: length and digest of standard output
-- - unknown: true if the container may still be running, or if quorate could not read its exit status or the output of a successful container
function lib.run(ctx, node, spec)
  local engine, timeout = ctx.docker(node), spec.timeout or default_timeout
  local path = "/containers/create" .. (spec.name and "?name=" .. spec.name or "")
  local made = engine:post(path, described(ctx, spec), { timeout = 60 })
  if made.status == 409 and spec.name then
    local other = engine:get("/containers/" .. spec.name .. "/json", { timeout = 20 })
    if other.ok and ours(ctx, other.body) then
      -- An interrupted attempt of this step has left this container. Remove the container, and start its work again from the beginning.
      ctx.log(node .. ": removing the container " .. spec.name .. " that an earlier attempt of this step has left")
      engine:delete("/containers/" .. other.body.Id .. "?force=1&v=1", { timeout = 60 })
      made = engine:post(path, described(ctx, spec), { timeout = 60 })
    end
  end
  if not made.ok then
    return { ok = false, unknown = false, message = not_made(engine, node, spec, made), stdout = "", stderr = "" }
  end
  local id = made.body.Id
  local got = engine:attach(id, { start = true, stdin = spec.stdin, stdin_text = spec.stdin_text, stdout = spec.stdout, timeout = timeout })
  local r = { ok = false, unknown = false, stdout = got.stdout or "", stderr = got.stderr or "", bytes = got.bytes, sha256 = got.sha256 }
  local printed = not spec.stdout and type(r.stdout) == "string" and r.stdout or ""
  r.fatal = lib.fatal(r.stderr) or lib.fatal(printed)
  local state = engine:get("/containers/" .. id .. "/json", { timeout = 30 })
  local began = not state.ok or (state.body.State and state.body.State.Status ~= "created")
  if not got.ok and began and (not state.ok or state.body.State.Running) then
    r.unknown = true
    r.message = node .. ": the container " .. string.sub(id, 1, 12) .. " of " .. spec.image .. " may still run: " .. tostring(got.message)
    return r
  end
  if began then
    local ended = engine:post("/containers/" .. id .. "/wait", nil, { timeout = 60 })
    if not ended.ok then
      r.unknown = true
      r.message = node .. ": quorate could not read the exit status of the container " .. string.sub(id, 1, 12) .. ": " .. tostring(ended.message)
      return r
    end
    r.exit = ended.body.StatusCode
  end
  engine:delete("/containers/" .. id .. "?force=1&v=1", { timeout = 60 })
  if not got.ok then
    r.message = node .. ": " .. tostring(got.message)
    if r.exit == 0 and not r.fatal and not spec.stdout then -- the container has done its work, but its output is lost
      r.unknown = true
      r.message = node .. ": " .. spec.image .. " ended with exit status 0, but quorate could not read all of its output: " .. tostring(got.message)
    end
  elseif r.exit ~= 0 then
    r.message = node .. ": " .. spec.image .. " ended with exit status " .. tostring(r.exit)
    local said = r.fatal or lib.last_words(r.stderr) or lib.last_words(printed)
    if said then r.message = r.message .. ": " .. said end
  elseif r.fatal then
    r.message = node .. ": " .. spec.image .. " ended with exit status 0, but reported: " .. r.fatal
  else
    r.ok = true
  end
  return r
end

-- Waits until a container has ended, and removes it. A container in the state "created" may be about to start, so the function removes it without force. If the
-- engine refuses the removal because the container has started meanwhile, the function waits until the container has ended, and tries again.
local function to_its_end(ctx, node, container, timeout)
  local engine, path, state = ctx.docker(node), "/containers/" .. container.Id, container.State
  for _ = 1, 2 do
    if state == "running" then engine:attach(container.Id, { timeout = timeout or default_timeout }) end
    local ended = engine:post(path .. "/wait", nil, { timeout = 60 })
    if ended.ok and engine:delete(path .. "?v=1", { timeout = 60 }).status ~= 409 then
      -- Do not log an exit status for a container that has never started.
      return state ~= "created" and ctx.log(node .. ": the container has ended with exit status " .. tostring(ended.body.StatusCode))
    end
    if state == "running" then return end
    state = "running"
  end
end

-- After an interrupted run, waits for the containers that this step has created. The function logs their remaining output, and removes the containers when they
-- have ended. It finds the containers by their labels, on each engine that answers. Then the action's `done` decides whether the action has succeeded.
function lib.follow(ctx, timeout)
  local filters = json.encode{ label = list{ "com.quorate.run=" .. tostring(ctx.run.id), "com.quorate.step=" .. tostring(ctx.run.step) } }
  for _, node in ipairs(keys(with_engine(ctx.nodes))) do
    local found = ctx.docker(node):get("/containers/json?all=1&filters=" .. lib.quoted(filters), { timeout = 20 })
    for _, c in ipairs(found.ok and found.body or list{}) do
      ctx.log(node .. ": an earlier attempt of this step has left the container " .. string.sub(c.Id, 1, 12) .. " (" .. tostring(c.State) .. "). quorate removes it when it has ended")
      to_its_end(ctx, node, c, timeout)
    end
  end
end

-- ---- backups ---------------------------------------------------------------------------------------------------------------

-- The temporary path of a new backup. The backup has this path until quorate has checked it. An incomplete backup contains keys,
-- so the end of the action removes this file.
function lib.part(ctx, file)
  local part = file .. ".part-" .. ctx.run.id
  ctx.temporary(part)
  ctx.temporary(part .. ".json")
  return part
end

-- Checks that the backup `part` is not empty and can be read to its end. Then writes the manifest FILE.json, and renames `part` to `file`. The rename
-- overwrites the old backup. If the backup is encrypted, the function checks only its beginning. `manifest`: facts about the backup, such as its kind, version
-- and node. `sha256`: the digest of `part`, or nil if it is not known yet. → true, or nil and the reason.
--
-- The function removes the old manifest before it replaces the backup. So after an interruption, a backup can lack its manifest, but never has the manifest of
-- another backup.
function lib.keep(ctx, part, file, manifest, sha256)
  local a = ctx.archive(part)
  if not a.ok then return nil, tostring(a.message) .. ". quorate did not change " .. file end
  if a.format ~= "openpgp" and a.entries == 0 then return nil, part .. " is an empty archive, so " .. file .. " was not changed" end
  local digest, why = sha256, nil
  if not digest then digest, why = ctx.sha256(part) end
  if not digest then return nil, why end
  local m = copy(manifest)
  m.sha256, m.bytes, m.entries, m.format, m.created = digest, a.bytes, a.entries, a.format, m.created or ctx.now()
  local ok
  ok, why = ctx.write(part .. ".json", json.encode(m) .. "\n")
  if ok then ok, why = ctx.remove(file .. ".json") end
  if ok then ok, why = ctx.rename(part, file) end
  if ok then ok, why = ctx.rename(part .. ".json", file .. ".json") end
  if not ok then return nil, why end
  return true
end

-- Each swarm folder has the file docker-state.json (stateFile in https://github.com/moby/moby/blob/master/daemon/cluster/cluster.go). The file's path in an
-- archive depends on whether the archive contains the swarm folder, the engine's data folder or the whole machine.
local state_files = list{ "docker-state.json", "swarm/docker-state.json", "docker/swarm/docker-state.json", "var/lib/docker/swarm/docker-state.json" }

-- The key for the Raft data is in a header of the manager's TLS key
-- (https://github.com/moby/swarmkit/blob/master/manager/deks.go). If the list of names is truncated, a missing name proves
-- nothing.
local function lacks_swarm_key(a)
  local function has(pattern) return any(a.names, function(name) return string.find(name, pattern) ~= nil end) end
  return #a.names >= (a.entries or 0) and has("%-v3%-encrypted/.") and not has("swarm%-node%.key$")
end

-- The only folder in these names that has the content of a manager's swarm folder, whatever its name is; or nil.
function lib.find_renamed_swarm(names)
  local folders = {}
  for _, name in ipairs(names) do
    local folder = string.match(name, "^([^/].*)/docker%-state%.json$")
    if folder and contains(names, folder .. "/certificates/swarm-node.key") then folders[folder] = true end
  end
  return count(folders) == 1 and next(folders) or nil
end

-- Calls ctx.archive, which lists only the first 1,000 names of an archive. The function adds the path of docker-state.json to the names if the archive has this
-- file at one of the paths in `state_files`. Raft data without its key counts as unreadable. `swarm_key` is the text of this key.
-- `cluster_id` is the ID of the swarm, and `managers` the number of its managers, if the files show them.
function lib.read_archive(ctx, file, renamed)
  local paths = renamed and list{ renamed .. "/docker-state.json" } or state_files
  local function beside(file_name)
    return map(paths, function(name) return (string.gsub(name, "docker%-state%.json$", file_name)) end)
  end
  local wanted = { swarm_key = beside("certificates/swarm-node.key"), certificate = beside("certificates/swarm-node.crt"),
                   peers = beside("state.json") }
  local a = ctx.archive(file, { members = concat(paths, table.unpack(values(wanted))) })
  for field, names in pairs(wanted) do
    for _, name in ipairs(names) do a[field], a.members[name] = a[field] or a.members[name], nil end
  end
  local other = not renamed and next(a.members) == nil and lib.find_renamed_swarm(a.names or {})
  if other then return lib.read_archive(ctx, file, (string.gsub(other, "^%./", ""))) end
  local startup = library "swarm/startup"
  a.cluster_id, a.peers = startup.read_cluster_id(a.certificate), a.peers and startup.parse_peers(a.peers)
  a.managers = a.peers and count(a.peers)
  local prefix = string.match(tostring(a.first), "^%./") or ""
  local lacks_key = a.ok and lacks_swarm_key(a)
  for name in pairs(a.members) do a.names[#a.names + 1] = prefix .. name end
  if lacks_key then
    a.ok, a.message = false, file ..
      " has only the Raft data of a swarm, without the key of its manager (certificates/swarm-node.key). " ..
      "The data cannot be decrypted without this key, so a restore needs a backup of the whole swarm folder"
  end
  return a
end

-- The version of DTR that wrote a backup. quorate assumes that the first name in the archive contains this version, as in "dtr-backup-v2.6.4/…". Returns nil if
-- the archive is not a backup of DTR. `archive`: result of ctx.archive
function lib.dtr_version(archive) return string.match(tostring(archive.first), "^%.?/?dtr%-backup%-v([^/]+)") end

-- ---- images ----------------------------------------------------------------------------------------------------------------

-- The name by which Docker engines list an image, as NAME:TAG or NAME@DIGEST. All spellings of an image have the same full name:
-- - Without a tag or a digest, the tag is `latest`. The colon before a registry's port does not begin a tag.
-- - With a tag and a digest, only the digest counts.
-- - The full name of an image on Docker Hub omits "docker.io/" and "library/". quorate assumes that Podman lists names with both parts.
-- Source: https://github.com/distribution/reference/blob/main/normalize.go. interp/plan/images.c has the same function.
function lib.full_name(ref)
  local name, digest = string.match(ref, "^([^@]*)(@.*)$")
  name = name or ref
  local path, tag = string.match(name, "^(.*)(:[^/]*)$")
  path = path or name
  path = string.match(path, "^docker%.io/(.+)$") or string.match(path, "^index%.docker%.io/(.+)$") or path
  path = string.match(path, "^library/([^/]+)$") or path
  return path .. (digest or tag or ":latest")
end

-- Whether `images`, a map by name, has the image. A world file can use any spelling of the image's name.
function lib.has_image(images, ref)
  local full = lib.full_name(ref)
  return images[full] == true or any(images, function(there, name) return there == true and lib.full_name(name) == full end)
end

local ucp_volumes = { ["ucp-auth-store-data"] = true, ["ucp-kv"] = true, ["ucp-controller-server-certs"] = true, ["ucp-client-root-ca"] = true,
                      ["ucp-cluster-root-ca"] = true, ["ucp-auth-api-certs"] = true, ["ucp-node-certs"] = true }

-- The kind of a backup, from the names in the archive. → kind, version
function lib.backup_kind(a)
  local version = lib.dtr_version(a)
  if version then return "dtr", version end
  for _, name in ipairs(a.names) do
    local plain = string.gsub(name, "^%./", "")
    if ucp_volumes[string.match(plain, "^([^/]+)")] then return "ucp" end
    if string.find("/" .. plain, "/swarm/docker%-state%.json$") or plain == "docker-state.json" then return "swarm" end
  end
  return lib.find_renamed_swarm(a.names) and "swarm" or "unknown"
end

return lib
