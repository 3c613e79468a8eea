-- library.lua ROOT: prints the public names of the library below ROOT, with one fact on each line. An old name has the same facts as its new name.
local root = arg[1] or "."
local env = setmetatable({}, { __index = function(_, name) return _G[name] or {} end })
for _, kind in ipairs{ "action", "probe", "wait", "func", "capability", "finding", "rule", "event", "family" } do
  env[kind] = function(decl) return { kind = kind, decl = type(decl) == "table" and decl or {} } end
end
function env.list(t) return t or {} end
function env.suggest() return "" end
-- A definition can wrap its functions in library functions, and take a part of its schema from a library.
function env.library(name)
  if name and name:find("%.sh$") then return "" end
  local chunk = name and loadfile(root .. "/stdlib/" .. name:gsub("/", "/lib/") .. ".lua", "t", env)
  return setmetatable({}, { __index = function(_, key)
    local is_loaded, module = pcall(chunk)
    return is_loaded and type(module[key]) ~= "function" and module[key] or function(f) return f end
  end })
end
env.lib = env.library()

local facts = {}
local function fact(...) facts[#facts + 1] = table.concat({ ... }, " ") end

local function entries(word, name, map)
  for key, entry in pairs(map or {}) do
    fact(word, name, key .. ":" .. (entry.type or "any"))
    if entry.required then fact("required", name, key) end
  end
end

local function returned(name, schema, path)
  fact("returns", name, path .. ":" .. (schema.type or "any"))
  for key, below in pairs(schema.keys or {}) do returned(name, below, path .. "." .. key) end
  if type(schema.of) == "table" then returned(name, schema.of, path .. ".*") end
  if type(schema.items) == "table" then returned(name, schema.items, path .. "[]") end
end

local function define(name, def)
  fact(def.kind, name)
  entries("input", name, def.decl.inputs)
  entries("output", name, def.decl.outputs)
  for outcome in pairs(def.decl.outcomes or {}) do fact("outcome", name, outcome) end
  if def.decl.schema then returned(name, def.decl.schema, "value") end
end

local all = {}
for path in io.popen("cd '" .. root .. "' && find stdlib -mindepth 2 -name '*.lua'"):lines() do
  local family, name = path:match("^stdlib/([^/]+)/.-([^/]+)%.lua$")
  if name ~= "lib" and not path:find("/lib/") then
    local result = assert(loadfile(root .. "/" .. path, "t", env))(family)
    for member, def in pairs(result.kind and { [name] = result } or result) do all[family .. "." .. member] = def end
  end
end
for name, def in pairs(all) do define(name, def) end
local old_names = loadfile(root .. "/stdlib/old_names.lua")
for old, name in pairs(old_names and old_names() or {}) do
  if not name:find("/") then define(old, all[name]) end
end
table.sort(facts)
print(table.concat(facts, "\n"))
