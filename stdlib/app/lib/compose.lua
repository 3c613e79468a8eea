-- Finds the files that Compose reads for a project. Compose has no command that lists them, so this file follows `include`,
-- `extends` and the other keys with paths (https://github.com/compose-spec/compose-spec/blob/main/spec.md).
--
-- `read(path, wants_text)` returns { path, kind, text } with the real path, or nil if the path does not exist. A `scope` is
-- { base, variables }: the folder in which relative paths begin, and the values for ${NAME}.

local lib, variables = library "app", library "app/variables"
local compose = {}

local most_files = 2000
local merged_keys = { "env_file", "label_file", "secrets", "configs", "volumes" }

-- → the value without its tag, and whether it replaces the value of earlier files
local function untag(value)
  if type(value) ~= "table" then return value, false end
  if contains(keys(value), "!reset") then return nil, true end
  if contains(keys(value), "!override") then return value["!override"] or nil, true end
  return value, false
end

local function as_map(value)
  value = untag(value)
  return type(value) == "table" and not is_list(value) and value or {}
end

local function as_list(value)
  value = untag(value)
  return type(value) == "table" and is_list(value) and value or list{ value }
end

local function show(written) return (string.gsub(string.gsub(written, "://[^/]*@", "://"), "%c", "?")) end

-- → the absolute path, or nil and a name for it. The variables of the operator's shell are unknown, and so is the home folder.
local function resolve(scope, written)
  local path = type(written) == "string" and variables.expand(written, scope.variables)
  if path and not string.find(path, "^~") and not string.find(path, "^%a+[:@]") then return lib.join(scope.base, path) end
  return nil, show(tostring(written))
end

local function open(walk, path, how)
  local file = #walk.files < most_files and walk.read(path, how.wants_text)
  if file then
    walk.files[#walk.files + 1] = { source = path, path = file.path, kind = file.kind, is_compose = how.is_compose,
                                    is_main = contains(walk.main_files, path) }
  elseif not how.is_optional then
    walk.lacking[path] = "Compose reads it, but quorate does not find it"
  end
  return file and file.text or nil
end

local function read_documents(walk, path)
  if walk.documents[path] then return walk.documents[path] end
  local text = open(walk, path, { wants_text = true, is_compose = true })
  local documents, why = yaml.decode_all(text or "")
  if not documents then
    walk.lacking["the files that " .. path .. " names"] = "quorate cannot read its " .. (string.match(why, "^line %d+") or "text")
  end
  walk.is_complete = walk.is_complete and text ~= nil and documents ~= nil
  walk.documents[path] = documents or list{}
  return walk.documents[path]
end

-- The variables of the outer scope count more than those of the files.
local function create_scope(walk, base, env_files, outer)
  local found = copy(outer)
  for _, path in ipairs(env_files[1] and env_files or { base .. "/.env" }) do
    variables.parse(open(walk, path, { wants_text = true, is_optional = not env_files[1] }) or "", found, outer)
  end
  return { base = base, variables = found }
end

local function resolve_needed(walk, scope, written)
  local path, name = resolve(scope, written)
  if not path then walk.lacking[name] = "Compose reads it, but quorate cannot resolve this path" end
  if path and not lib.is_within(path, walk.folder) and string.find(string.gsub(written, "%$%$", ""), "%$[{%a_]") then
    walk.lacking["any other file for " .. show(written)] = "quorate takes " .. path .. ", but your shell can set this variable"
  end
  return path
end

local function resolve_all(walk, scope, written)
  return filter(map(as_list(written), function(one) return resolve_needed(walk, scope, one) or false end), function(path)
    return path and path ~= "/dev/null"
  end)
end

local merge_service

local function merge_base(walk, scope, documents, service, extends, depth)
  local name, file = type(extends) == "string" and extends or as_map(extends).service, as_map(extends).file
  if file then
    local path = resolve_needed(walk, scope, file)
    if not path then return end
    documents, scope = read_documents(walk, path), { base = lib.join(path, ".."), variables = scope.variables }
  end
  for _, document in ipairs(documents) do
    merge_service(walk, scope, documents, service, as_map(as_map(as_map(document).services)[name or ""]), depth + 1)
  end
end

-- Each entry keeps its scope, because a later file can remove it before its path matters.
function merge_service(walk, scope, documents, service, definition, depth)
  if definition.extends and depth < 20 then merge_base(walk, scope, documents, service, untag(definition.extends), depth) end
  for _, key in ipairs(merged_keys) do
    if select(2, untag(definition[key])) or not service[key] then service[key] = list{} end
    for _, entry in ipairs(as_list(definition[key])) do table.insert(service[key], { value = entry, scope = scope }) end
  end
end

local read_project

local function read_include(walk, scope, entry, depth)
  local long = type(entry) == "string" and { path = entry } or as_map(entry)
  local paths = resolve_all(walk, scope, long.path)
  walk.is_complete = walk.is_complete and #paths == #as_list(long.path)
  if not paths[1] or depth >= 20 then return end
  local base = long.project_directory and resolve_needed(walk, scope, long.project_directory) or lib.join(paths[1], "..")
  read_project(walk, paths, create_scope(walk, base, resolve_all(walk, scope, long.env_file), scope.variables), depth + 1)
end

local function read_document(walk, scope, documents, document, depth)
  for _, entry in ipairs(as_list(document.include)) do read_include(walk, scope, entry, depth) end
  for name, definition in pairs(as_map(document.services)) do
    local value, replaces = untag(definition)
    if replaces then walk.services[name] = nil end
    if value then
      walk.services[name] = walk.services[name] or {}
      merge_service(walk, scope, documents, walk.services[name], as_map(value), 0)
    end
  end
  for _, kind in ipairs { "secrets", "configs", "volumes" } do
    for name, definition in pairs(as_map(document[kind])) do walk[kind][name] = { value = as_map(definition), scope = scope } end
  end
end

function read_project(walk, paths, scope, depth)
  for _, path in ipairs(paths) do
    local key = path .. "\n" .. scope.base
    local documents = not walk.visited[key] and read_documents(walk, path) or {}
    walk.visited[key] = true
    for _, document in ipairs(documents) do read_document(walk, scope, documents, as_map(document), depth) end
  end
end

local function open_settings(walk, entries)
  for _, entry in ipairs(entries) do
    local long = type(entry.value) == "string" and { path = entry.value } or as_map(entry.value)
    local path = resolve_needed(walk, entry.scope, long.path)
    if path then open(walk, path, { is_optional = long.required == false or long.required == "false" }) end
  end
end

-- Compose mounts a secret or config with `file`, and copies any other into the container (injectSecrets in
-- https://github.com/docker/compose/blob/main/pkg/compose/secrets.go). → the targets of the copies
local function list_copied(walk, service)
  local targets = list{}
  for kind, folder in pairs { secrets = "/run/secrets", configs = "/" } do
    for _, entry in ipairs(service[kind]) do
      local long = type(entry.value) == "string" and { source = entry.value } or as_map(entry.value)
      local declared = walk[kind][long.source or ""] or { value = {} }
      if declared.value.file then
        local path = resolve(declared.scope, declared.value.file)
        if path then open(walk, path, { is_optional = true }) end
      else
        targets[#targets + 1] = resolve_needed(walk, { base = folder, variables = entry.scope.variables },
                                               long.target or long.source)
      end
    end
  end
  return targets
end

-- → { path }, { volume } for an external one, { own } with the key of another volume, or { unresolved }
local function describe_mount(walk, entry)
  local source, is_bind = as_map(entry.value).source, as_map(entry.value).type == "bind"
  if type(entry.value) == "string" then
    local expanded = variables.expand(entry.value, entry.scope.variables)
    if not expanded then return { unresolved = show(entry.value) } end
    source = string.gsub(string.match(expanded, "^([^:]+):") or "", "%$", "$$")
    is_bind = string.find(source, "^[./~]") ~= nil
  end
  if is_bind then
    local path, name = resolve(entry.scope, source)
    return { path = path, unresolved = name }
  end
  local declared = walk.volumes[source or ""]
  if not (declared and declared.value.external) then return declared and { own = source } end
  local name = tostring(declared.value.name or as_map(declared.value.external).name or source)
  return { volume = variables.expand(name, declared.scope.variables) or name }
end

-- Compose also reads the .env of the folder in which it was called, which no label names. With COMPOSE_FILE, this can be a
-- folder above the project's (https://docs.docker.com/compose/how-tos/environment-variables/variable-interpolation/).
local function read_callers_variables(walk, origin, outer)
  local folder = origin.folder
  while not origin.env_files[1] and folder ~= "/" do
    folder = lib.join(folder, "..")
    local path, found = lib.join(folder, ".env"), copy(outer)
    variables.parse((walk.read(path, true) or {}).text or "", found, outer)
    local first = string.match(found.COMPOSE_FILE or "", "^[^:;,]+")
    if first and lib.join(folder, first) == origin.config_files[1] then
      table.insert(walk.main_files, path)
      open(walk, path, { wants_text = true })
      return found
    end
  end
  return outer
end

-- `origin`: { project, folder, config_files, env_files } from the labels of a container. The result has:
--   files        a list of { source, path, kind, is_compose, is_main }. is_main: the command line has named it
--   services     by name, { copied, mounts }
--   lacking      name → reason
--   is_complete  false if the project can have more services
function compose.walk(read, origin)
  local walk = { read = read, files = list{}, lacking = {}, documents = {}, visited = {}, is_complete = true,
                 services = {}, secrets = {}, configs = {}, volumes = {}, folder = origin.folder,
                 main_files = concat(origin.config_files, origin.env_files) }
  local outer = read_callers_variables(walk, origin, { COMPOSE_PROJECT_NAME = origin.project, PWD = origin.folder })
  read_project(walk, origin.config_files, create_scope(walk, origin.folder, origin.env_files, outer), 0)
  local services = map(walk.services, function(service)
    open_settings(walk, concat(service.env_file, service.label_file))
    local mounts = list{}
    for _, entry in ipairs(service.volumes) do mounts[#mounts + 1] = describe_mount(walk, entry) end
    return { copied = list_copied(walk, service), mounts = mounts }
  end)
  return { files = walk.files, services = services, lacking = walk.lacking, is_complete = walk.is_complete }
end

return compose
