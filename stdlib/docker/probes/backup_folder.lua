-- Finds the newest readable backup of each kind and cluster in a folder and its direct subfolders. Backups can be large, so the probe begins with the newest
-- file, and reads only files that can change the result.

local most_reads = 30
local day = 24 * 60 * 60 * 1000 -- ms

-- Reads a file to its end, and sets its `kind` or its `problem`.
local function check(ctx, f, doubts)
  local a = lib.read_archive(ctx, f.file)
  if not a.ok then
    f.problem = a.message
  elseif a.format == "openpgp" then
    doubts[#doubts + 1] = f.file .. " is encrypted"
    f.kind = nil
  elseif f.sha256 and ctx.sha256(f.file) ~= f.sha256 then
    f.problem = f.file .. " does not match the checksum in its manifest"
  else
    f.kind, f.readable, f.cluster_id = f.kind or lib.backup_kind(a), true, f.cluster_id or a.cluster_id
  end
end

local function text(description) return { type = "string", description = description } end

return probe {
  summary = "The newest readable backups in a folder on this machine",
  inputs = { folder = { type = "path", required = true, description = "folder with backups; its direct subfolders are searched, too" },
             days = { type = "integer", min = 1, default = 7, description = "maximum age in days; the probe does not read older backups" } },
  schema = { type = "map", keys = {
    folder = text("the folder"), days = { type = "integer", description = "maximum age in days; the probe did not read older backups" },
    doubts = { type = "list", of = text("reason"), description = "why the folder could have more backups" },
    files = { type = "list", description = "the files that were read, and the newest older backup of each kind; the newest file is first", of = { type = "map", keys = {
      file = text("path"), kind = text("swarm, ucp or dtr, if it is known"), cluster_id = text("ID of the swarm"),
      node = text("node that the backup was made on"), address = text("its address"), engine_id = text("ID of its engine"),
      services = { type = "list", of = text("name"), description = "the services of the swarm, if the manifest lists them" },
      made = { type = "integer", description = "time of the backup, in ms since 1970. Without a manifest, this is the time of the last change of the file" },
      readable = { type = "boolean", description = "the file was read to its end" }, problem = text("why the file cannot be used") } } } } },
  run = function(ctx, with)
    local files, doubts = library "docker/backup_files".list(ctx, with.folder)
    local r, settled, reads = { folder = with.folder, days = with.days, files = list{}, doubts = doubts }, {}, 0
    for _, f in ipairs(files) do
      local key, is_old = f.kind and f.kind .. " " .. (f.cluster_id or ""), ctx.now() - f.made > with.days * day
      if key and not settled[key] or not key and not is_old then
        if not is_old then
          reads = reads + 1
          if reads > most_reads then
            r.doubts[#r.doubts + 1] = "quorate read only " .. most_reads .. " files"
            break
          end
          check(ctx, f, r.doubts)
        end
        if key then settled[key] = is_old or f.readable end
        f.sha256, f.machines, r.files[#r.files + 1] = nil, nil, f
      end
    end
    return r
  end,
}
