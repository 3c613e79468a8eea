-- Checks that a backup file can be read to its end. The kind, age and origin of the backup come from the manifest beside the file. If the manifest cannot be
-- read or belongs to another file, the origin is not known. The age is then the time since the last change of the backup file, and the probe infers the kind of
-- the backup from the names in the archive:
-- - dtr: the first folder has the name dtr-backup-vVERSION
-- - ucp: the archive has folders of UCP's volumes
-- - swarm: the archive has a file docker-state.json

local function text(description) return { type = "string", description = description } end
local function flag(description) return { type = "boolean", description = description } end

-- The manifest of a file. Returns nil if the manifest cannot be read, or if the digest in the manifest does not match the file.
local function manifest(ctx, file)
  local text = ctx.text(file .. ".json", 65536)
  local digest = text and string.match(text, '"sha256":%s*"(%x+)"')
  if not digest or not string.find(text, "^%s*{.*}%s*$") or ctx.sha256(file) ~= digest then return nil end
  return json.decode(text)
end

return probe {
  summary = "Kind, age and origin of a backup file, and whether it can be read to its end",
  inputs = { file = { type = "path", required = true, description = "backup file on this machine" } },
  schema = { type = "map", keys = {
    file = text("path of the file"), found = flag("quorate found the file. If not, `why` has the reason"),
    readable = flag("quorate can read the file to its end. If the file is encrypted, quorate checks only its beginning"),
    why = { type = "string", description = "why the file cannot be used, or a description of the file", evidence = true },
    kind = { type = "string", enum = { "swarm", "ucp", "dtr", "unknown" }, description = "kind of backup" },
    format = text("tar, tar.gz, zip, openpgp or unknown"), encrypted = flag("the file is an OpenPGP message"),
    version = text("version of the product"), cluster_id = text("ID of the swarm that was backed up"), node = text("node that the backup was made on"),
    address = text("address of the node when the backup was made"), engine = text("version of the node's engine when the backup was made"),
    engine_id = text("ID of the node's engine"),
    volumes = { type = "list", description = "the local volumes of its stacks, if the manifest lists them" },
    services = { type = "list", of = text("name"), description = "the services of the swarm, if the manifest lists them" },
    managers = { type = "integer", description = "number of the managers that the node has listed" },
    machines = { type = "map", description = "the nodes of the swarm, by ID. Without a manifest, only the managers",
                 of = { type = "map", keys = { name = text("name in the site"), host = text("host name"), addr = text("address"),
                                               role = text("manager or worker") } } },
    data_path_addr = text("the node's separate address for container traffic, if it had one"),
    replica = text("ID of the replica of DTR that was backed up"),
    http_port = { type = "integer", description = "published HTTP port of this replica" },
    https_port = { type = "integer", description = "published HTTPS port of this replica" },
    unlock_key = flag("the swarm was autolocked, so a restore also needs the unlock key"),
    age = { type = "number", unit = "s", description = "age of the backup. Without a manifest, " ..
      "this is the time since the last change of the file", evidence = true },
    made = { type = "number", description = "time of the backup in ms since 1970, from the same source", evidence = true },
    bytes = { type = "integer", description = "size of the file" }, entries = { type = "integer", description = "number of entries in the archive" },
    manifest = flag("the file has a matching manifest beside it") } },
  run = function(ctx, with)
    local r = { file = with.file, found = false, readable = false, kind = "unknown", encrypted = false, manifest = false, unlock_key = false }
    local st, why = ctx.stat(with.file)
    if not st then
      r.why = why
      return r
    end
    r.found, r.made, r.age = true, st.modified, math.max(0, (ctx.now() - st.modified) / 1000)
    local a = lib.read_archive(ctx, with.file)
    r.format, r.bytes, r.entries, r.encrypted, r.readable = a.format, a.bytes, a.entries, a.format == "openpgp", a.ok
    if not a.ok then
      r.why = a.message
      return r
    end
    r.kind, r.version = lib.backup_kind(a)
    local m = manifest(ctx, with.file)
    if m then
      r.manifest, r.kind, r.version, r.cluster_id, r.node, r.address = true, m.kind or r.kind, m.version or r.version, m.cluster_id, m.node, m.address
      r.engine, r.unlock_key, r.engine_id, r.services = m.engine, m.autolock == true, m.engine_id, m.services
      r.volumes = type(m.volumes) == "table" and (m.volumes[1] and m.volumes or list{}) or nil
      r.replica, r.http_port, r.https_port = m.replica, m.http_port, m.https_port
      if type(m.created) == "number" then r.made, r.age = m.created, math.max(0, (ctx.now() - m.created) / 1000) end
    end
    r.cluster_id, r.managers = a.cluster_id or r.cluster_id, a.managers
    r.machines = a.peers and map(a.peers, function(addr)
      return { role = "manager", addr = library "common/address".host(addr) }
    end)
    for id, machine in pairs(r.machines and m and m.machines or {}) do r.machines[id] = machine end
    local function read_setting(name) return string.match(values(a.members)[1] or "", '"' .. name .. '"%s*:%s*"([^"]+)"') end
    r.data_path_addr = read_setting("DataPathAddr")
    r.address = r.address or library "common/address".host(read_setting("AdvertiseAddr") or read_setting("LocalAddr"))
    if a.swarm_key then r.unlock_key = library "swarm/node_key".is_encrypted(a.swarm_key) == true end
    r.why = with.file .. ": " .. (r.encrypted and "encrypted" or a.format .. ", " .. a.entries .. " entries") .. ", " ..
      (r.kind == "unknown" and "a backup of an unknown kind" or "a backup of " .. r.kind .. (r.version and " " .. r.version or ""))
    return r
  end,
}
