-- Keeps the file at the path of a new backup, unless it is a backup of the same swarm. After `docker swarm init`, a nightly job
-- would otherwise replace the only copy of the old swarm.

local docker = library "docker"
local lib = {}

-- The ID of the swarm in a file, or nil. A damaged file has only its manifest.
local function read_cluster_id(ctx, file, manifest)
  return docker.read_archive(ctx, file).cluster_id or string.match(manifest or "", '"cluster_id":%s*"(%w+)"')
end

-- The name keeps its ending, so that docker.backup_folder still finds the file.
local function choose_name(ctx, file, id)
  local stem, ending = string.match(file, "^(.*)(%.tar%.gz)$")
  if not stem then stem, ending = string.match(file, "^(.*[^/])(%.%w+)$") end
  stem, ending = (stem or file) .. ".of-" .. string.sub(id or "unknown", 1, 12), ending or ""
  local name, number = stem .. ending, 1
  while ctx.stat(name) do
    number = number + 1
    name = stem .. "-" .. number .. ending
  end
  return name
end

-- People point a link to another disk, or to their newest file. The new backup replaces the link in both cases.
local function describe_link(ctx, file)
  local got = ctx.exec{ argv = list{ "readlink", "--", file }, timeout = 20, reads = true }
  return got.ok and "on this machine: " .. string.match(got.stdout, "[^\n]*") .. ", which does NOT have the new " ..
    "backup. A file has replaced the link " .. file or ""
end

-- The manifest is copied first, so that an interruption never separates the file from it.
-- → a line for the output `kept`, or "" if nothing is kept; nil and the reason after a failure
function lib.keep(ctx, file, cluster_id)
  local st = ctx.stat(file)
  if not st or st.kind ~= "file" or st.size == 0 then return describe_link(ctx, file) end
  local manifest = ctx.text(file .. ".json", 65536)
  local id = read_cluster_id(ctx, file, manifest)
  if id == cluster_id then return describe_link(ctx, file) end
  local name, ok, why = choose_name(ctx, file, id), true, nil
  if manifest then ok, why = ctx.write(name .. ".json", manifest) end
  if ok then ok, why = ctx.rename(file, name) end
  if not ok then return nil, why end
  return "on this machine: " .. name .. ", which was " .. file .. ". " ..
    (id and "It is the backup of ANOTHER swarm (" .. id .. ")" or "quorate could not tell which swarm it belongs to")
end

return lib
