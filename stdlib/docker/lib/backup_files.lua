-- Lists the backups in a folder and its direct subfolders, with what their manifests say.

local lib = {}

-- The manifest beside a file. It uses patterns, because a damaged one must not make a probe fail.
local function read_manifest(ctx, file)
  local text = ctx.text(file .. ".json", 65536) or ""
  local function field(name) return string.match(text, '"' .. name .. '":%s*"?([%w_-]+)') end
  if not field("sha256") then return {} end
  local function word(name) return string.match(text, '"' .. name .. '":%s*"([^"]+)"') end
  local names, services = string.match(text, '"services":%s*(%b[])'), nil
  if names then
    services = list{}
    for name in string.gmatch(names, '"([^"]*)"') do services[#services + 1] = name end
  end
  local machines = {}
  for id, entry in string.gmatch(string.match(text, '"machines":%s*(%b{})') or "", '"(%w+)":%s*(%b{})') do
    machines[id] = {}
    for key, value in string.gmatch(entry, '"(%l+)":%s*"([^"]*)"') do machines[id][key] = value end
  end
  return { sha256 = field("sha256"), kind = field("kind"), cluster_id = field("cluster_id"), node = word("node"),
           address = word("address"), engine_id = word("engine_id"), services = services, machines = machines,
           made = math.tointeger(tonumber(field("created") or "")) }
end

local function may_be_backup(name, names)
  local endings = { "%.tar$", "%.tar%.gz$", "%.tgz$", "%.zip$", "%.gpg$", "%.asc$" }
  return names[name .. ".json"] or any(endings, function(ending) return string.find(name, ending) ~= nil end)
end

-- Adds the files of a folder to `files`. If a folder or a possible backup cannot be read, adds the reason to `doubts`.
local function collect(ctx, folder, depth, files, doubts)
  local names, why = ctx.files(folder)
  local has = {}
  if not names then doubts[#doubts + 1] = why end
  for _, name in ipairs(names or {}) do has[name] = true end
  for _, name in ipairs(names or {}) do
    local path = folder .. "/" .. name
    local st, problem = ctx.stat(path)
    if not st then
      if may_be_backup(name, has) then doubts[#doubts + 1] = problem end
    elseif st.kind == "directory" and depth > 0 and name ~= "lost+found" then
      collect(ctx, path, depth - 1, files, doubts)
    elseif st.kind == "file" and may_be_backup(name, has) then
      local f = read_manifest(ctx, path)
      f.file, f.made, files[#files + 1] = path, f.made or st.modified, f
    end
  end
end

-- → the files, the newest first; and why the folder could have more
function lib.list(ctx, folder)
  local files, doubts = list{}, list{}
  collect(ctx, (string.gsub(folder, "(.)/+$", "%1")), 1, files, doubts)
  return sorted(files, function(x) return -x.made end), doubts
end

return lib
