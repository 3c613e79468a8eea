-- Functions of quorate's Lua sandbox in plain Lua, so that the library can be tested without the program. H.family("swarm").NAME returns
-- the table that a definition declares. As in the sandbox, a value that was not observed has the type "unobserved".

local H = { root = os.getenv("ROOT") or "." }
local raw_type, raw_pairs = type, pairs
local list_mt = { __name = "list" }
local E = {}

E.math, E.string, E.table, E.utf8 = math, string, table, utf8
E.tonumber, E.tostring, E.select, E.error, E.assert, E.ipairs = tonumber, tostring, select, error, assert, ipairs

local opaque_mt = { __name = "opaque" }
local function read() error("a fact that was not observed was read", 2) end
for _, name in raw_pairs{ "__index", "__newindex", "__len", "__concat", "__add", "__sub", "__lt", "__le", "__call" } do opaque_mt[name] = read end
function E.unobserved(why) return setmetatable({ why }, opaque_mt) end
function E.seen(t, k) local v = t[k] if getmetatable(v) == opaque_mt then return nil, rawget(v, 1) end return v end
function E.type(v) return getmetatable(v) == opaque_mt and "unobserved" or raw_type(v) end
function E.once(t, fn) return fn(t) end
function E.suggest(fix)
  local words = {}
  for name, value in E.pairs(fix.inputs or {}) do words[#words + 1] = " --input " .. name .. "=" .. tostring(value) end
  return "quorate plan " .. fix.runbook .. table.concat(words)
end
function E.list(t) return setmetatable(t or {}, list_mt) end

local function ordered_keys(t)
  local ks = {}
  for k in raw_pairs(t) do ks[#ks + 1] = k end
  table.sort(ks, function(a, b)
    if raw_type(a) ~= raw_type(b) then return raw_type(a) == "number" end
    return a < b
  end)
  return ks
end

function E.pairs(t)
  local ks, i = ordered_keys(t), 0
  return function()
    i = i + 1
    if ks[i] ~= nil then return ks[i], t[ks[i]] end
  end
end
function E.next(t) local k = ordered_keys(t)[1] if k ~= nil then return k, t[k] end end
local pairs = E.pairs

local function is_list(t) return getmetatable(t) == list_mt or #t > 0 end
local function test(fn, v, k)
  if fn == nil then return v end
  if raw_type(fn) == "string" then return v[fn] end
  return fn(v, k)
end
function E.count(t, fn)
  local n = 0
  for k, v in pairs(t) do if fn == nil or test(fn, v, k) then n = n + 1 end end
  return n
end
function E.take(t, n) local r = E.list{} for i = 1, math.min(n, #t) do r[i] = t[i] end return r end
function E.sorted(t, by)
  local items, r = {}, E.list{}
  for _, v in pairs(t) do items[#items + 1] = { test(by, v), #items, v } end
  table.sort(items, function(a, b) if a[1] ~= b[1] then return a[1] < b[1] end return a[2] < b[2] end)
  for i, x in ipairs(items) do r[i] = x[3] end
  return r
end
function E.any(t, fn) for k, v in pairs(t) do if test(fn, v, k) then return true end end return false end
function E.all(t, fn) for k, v in pairs(t) do if not test(fn, v, k) then return false end end return true end
function E.keys(t) return E.list(ordered_keys(t)) end
function E.values(t) local r = E.list{} for _, v in pairs(t) do r[#r + 1] = v end return r end
function E.map(t, fn) local r = is_list(t) and E.list{} or {} for k, v in pairs(t) do r[k] = test(fn, v, k) end return r end
function E.filter(t, fn)
  local ordered = is_list(t)
  local r = ordered and E.list{} or {}
  for k, v in pairs(t) do if test(fn, v, k) then if ordered then r[#r + 1] = v else r[k] = v end end end
  return r
end
function E.find(t, fn) for k, v in pairs(t) do if test(fn, v, k) then return v, k end end end
function E.contains(t, x)
  if raw_type(t) == "string" then return t:find(x, 1, true) ~= nil end
  for _, v in pairs(t) do if v == x then return true end end
  return false
end
E.is_list = is_list
function E.to_map(t, key, value)
  local r = {}
  for k, v in pairs(t) do if test(key, v, k) then r[test(key, v, k)] = test(value, v, k) end end
  return r
end
function E.sum(t, fn) local r = 0 for k, v in pairs(t) do r = r + test(fn, v, k) end return r end
function E.split(s, separator)
  local r = E.list{}
  for part in (separator and s .. separator or s):gmatch(separator and "(.-)" .. separator:gsub("%p", "%%%0") or "%S+") do
    r[#r + 1] = part
  end
  return r
end
function E.concat(...)
  local r = E.list{}
  for _, part in ipairs{ ... } do
    for _, v in ipairs(raw_type(part) == "table" and part or { part }) do r[#r + 1] = v end
  end
  return r
end
function E.unique(t)
  local r = E.list{}
  for _, v in ipairs(t) do if not E.contains(r, v) then r[#r + 1] = v end end
  return r
end
function E.trim(s) return s:match("^%s*(.-)%s*$") end
function E.lines(s)
  local r = E.list{}
  for line in (s:gsub("([^\n])$", "%1\n")):gmatch("(.-)\n") do r[#r + 1] = line end
  return r
end
function E.copy(t)
  if raw_type(t) ~= "table" or getmetatable(t) == opaque_mt then return t end
  local r = setmetatable({}, getmetatable(t))
  for k, v in raw_pairs(t) do r[k] = E.copy(v) end
  return r
end
-- Unlike the program, this function quotes nothing and knows no options of a user.
function E.suggest(fix, ...)
  if raw_type(fix) == "string" then return table.concat({ "quorate", fix, ... }, " ") end
  local words = { "quorate plan", fix.runbook }
  for name, value in pairs(fix.inputs or {}) do words[#words + 1] = "--input " .. name .. "=" .. tostring(value) end
  if fix.attest then words[#words + 1] = "--attest " .. table.concat(fix.attest, ",") end
  return table.concat(words, " ")
end
function E.quorum(n) return n // 2 + 1 end
function E.odd_at_most(n) if n < 1 then return 0 end return n % 2 == 1 and n or n - 1 end

local alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"
E.base64 = { decode = function(s)
  local bits, n, out = 0, 0, {}
  for c in s:gmatch("[%w+/]") do
    bits, n = bits << 6 | (alphabet:find(c, 1, true) - 1), n + 6
    if n >= 8 then
      n = n - 8
      out[#out + 1] = string.char(bits >> n & 255)
      bits = bits & ((1 << n) - 1)
    end
  end
  return table.concat(out)
end }

for _, kind in ipairs{ "action", "probe", "wait", "func", "capability", "finding", "rule", "event", "family" } do
  E[kind] = function(decl) decl.kind = kind return decl end
end

-- Returns the helpers FAMILY or FAMILY/NAME. A test can put a replacement in H.libs.
H.libs = {}
function E.library(name)
  local family, module = name:match("^(.-)/(.*)$")
  if H.libs[name] or not family then return H.libs[name] or H.family(name).lib end
  if module:find("%.sh$") then
    local file <close> = assert(io.open(H.root .. "/stdlib/" .. family .. "/lib/" .. module))
    return file:read("a")
  end
  return assert(loadfile(H.root .. "/stdlib/" .. family .. "/lib/" .. module .. ".lua", "t", setmetatable({}, { __index = E })))()
end

-- Runs a file of the library. Returns nil if the file does not exist.
local function run(path, env)
  local chunk, why = loadfile(path, "t", env)
  assert(chunk or why:find("^cannot open"), why)
  return chunk and chunk()
end

-- Returns a map from the name of each definition to the module file that contains the definition. dir: the folder of a family.
local function list_modules(dir)
  local files, ls = {}, assert(io.popen("cd '" .. dir:gsub("'", "'\\''") .. "' && ls *.lua functions/*.lua findings/*.lua 2>/dev/null"))
  for name in ls:lines() do
    if name ~= "lib.lua" then
      for line in io.lines(dir .. name) do
        local member = line:match("^[%w_]+%.([%w_]+) *= *%l+ *[{(]")
        if member then files[member] = dir .. name end
      end
    end
  end
  ls:close()
  return files
end

local module_files = {} -- by folder

local function definition(dir, env, modules, member)
  module_files[dir] = module_files[dir] or list_modules(dir)
  local file = module_files[dir][member]
  if file then
    modules[file] = modules[file] or run(file, env)
    return modules[file][member]
  end
  for _, folder in ipairs{ "actions/", "probes/", "functions/", "" } do
    local def = run(dir .. folder .. member .. ".lua", env)
    if def then return def end
  end
  error(dir .. " has no definition '" .. member .. "'")
end

-- Returns a family of the library. Each definition is loaded when it is first used.
function H.family(name)
  local env, modules = setmetatable({}, { __index = E }), {}
  local dir = H.root .. "/stdlib/" .. name .. "/"
  env.lib = run(dir .. "lib.lua", env) or assert(run(dir .. "lib/init.lua", env), dir .. " has no helpers")
  env[name] = setmetatable({ lib = env.lib }, { __index = function(t, member)
    local def = definition(dir, env, modules, member)
    t[member] = def.kind == "func" and def.call or def
    return t[member]
  end })
  return env[name]
end

-- As in the sandbox, a file can use the functions of other families, such as merge.obstacle.
setmetatable(E, { __index = function(_, name)
  local path = raw_type(name) == "string" and H.root .. "/stdlib/" .. name .. "/functions"
  local file = path and (io.open(path .. ".lua") or io.open(path))
  if not file then return nil end
  file:close()
  E[name] = H.family(name)
  return E[name]
end })

-- Compares a value with a probe's schema. Returns nil if the value matches, or a description of the first mismatch.
function H.misfit(schema, v, path)
  path = path or "the value"
  if not schema or E.type(v) == "unobserved" then return nil end
  local t = schema.type
  local ok = t == "any" or t == raw_type(v) or ((t == "map" or t == "list") and raw_type(v) == "table") or (t == "integer" and math.type(v) == "integer")
  if not ok then return path .. ": expected " .. t .. ", got " .. E.type(v) end
  if schema.enum and not E.contains(schema.enum, v) then return path .. ": '" .. tostring(v) .. "' is not one of the words" end
  if raw_type(v) ~= "table" then return nil end
  for k, x in pairs(v) do
    local below = schema.keys and schema.keys[k] or schema.of
    if not below and (schema.keys or schema.of) then return path .. "." .. tostring(k) .. ": no such key" end
    local why = H.misfit(below, x, path .. "." .. tostring(k))
    if why then return why end
  end
end

-- ---- TAP ------------------------------------------------------------------------------------------------------------

local tests = {}
function H.test(promise, fn) tests[#tests + 1] = { promise, fn } end
function H.same(want, got, what)
  if want ~= got then error((what and what .. ": " or "") .. "wanted " .. tostring(want) .. ", got " .. tostring(got), 2) end
end
function H.run()
  print("1.." .. #tests)
  local bad = 0
  for i, t in ipairs(tests) do
    local ok, why = xpcall(t[2], debug.traceback)
    print((ok and "ok " or "not ok ") .. i .. " - " .. t[1])
    if not ok then
      bad = bad + 1
      print("# " .. tostring(why):gsub("\n", "\n# "))
    end
  end
  os.exit(bad == 0, true) -- this closes the variables of the test file
end

H.env = E
return H
