-- Reads what the API of an engine does not report from the engine's files.

local address = library "common/address"

local function der(pem)
  local body = string.match(pem, "BEGIN CERTIFICATE%-%-%-%-%-(.-)%-%-%-%-%-END")
  return body and base64.decode((string.gsub(body, "%s", ""))) or ""
end

local function has(text, words) return text ~= nil and words ~= nil and words ~= "" and string.find(text, words, 1, true) ~= nil end

-- Whether the data folder on the node belongs to the engine that has returned `info`. `pem`: the certificate in this folder. The subject of this certificate
-- has the node ID (https://docs.docker.com/engine/swarm/how-swarm-mode-works/pki/).
local function is_own(ctx, node, info, pem)
  local id, root = info.Swarm and info.Swarm.NodeID or "", info.DockerRootDir
  if id ~= "" then return pem ~= nil and has(der(pem), id) end
  if has(ctx.read(node, root .. "/engine-id", 4096), info.ID) then return true end -- file seen on Docker Engine 26.1.5 and 28.5.2
  -- Each start of an engine creates the network `bridge` again, and writes the network's ID into this file (seen on Docker Engine 20.10.24).
  local bridge = ctx.docker(node):get("/networks/bridge", { timeout = 10 })
  return bridge.ok and has(ctx.read(node, root .. "/network/files/local-kv.db", 16 << 20), bridge.body.Id)
end

-- Reads the addresses that were given to `docker swarm join` (nodeStartConfig in https://github.com/moby/moby/blob/master/daemon/cluster/noderunner.go).
-- → the address of the manager; { listen_addr, data_path_addr }. The result omits a data path address that equals the advertised address, because this is the
-- default (https://docs.docker.com/reference/api/engine/).
local function read_join_options(ctx, node, root)
  local text = ctx.read(node, root .. "/swarm/docker-state.json", 65536)
  if not text then return nil end
  local function field(name) return string.match(text, '"' .. name .. '"%s*:%s*"([^"]+)"') end
  local data = field("DataPathAddr")
  return field("RemoteAddr"), { listen_addr = field("ListenAddr"), data_path_addr = not address.same_host(data, field("AdvertiseAddr")) and data or nil }
end

-- A locked engine reports neither its node ID nor the managers. Its file state.json has the list that GET /info would show as
-- RemoteManagers (persistentRemotes in https://github.com/moby/swarmkit/blob/master/node/node.go; seen on Docker Engine 20.10.24
-- and 28.5.2). A list without the engine itself is incomplete. → the node ID and { [node ID] = address }, or nil
local function read_stored_members(ctx, node, root, pem)
  local members = library "swarm/startup".parse_peers((ctx.read(node, root .. "/swarm/state.json", 65536)))
  local certificate = der(pem or "")
  local own = find(keys(members), function(id) return has(certificate, id) end)
  return own, own and members
end

-- Reads facts from the files of an engine: whether it has a swarm folder, whether the key of its node is encrypted (autolock), when its certificate expires,
-- and the free disk space.
--
-- quorate reads the files on this machine if the engine's URL is unix://…, and over ssh if it is ssh://…. But the socket may belong to another machine. For
-- example, ssh -L can forward a socket (ssh(1)), and quorate can run in a container with the socket of the host. So quorate uses a folder only if the content
-- proves that the folder belongs to the engine.
return func {
  summary = "read_engine_files(ctx, node, info) → the fields of state.swarm.engines that come from the files of an engine, " ..
    "such as swarm_dir and key_locked. info: its GET /info. For probes and runs",
  call = function(ctx, node, info)
    local root, r = info.DockerRootDir, { swarm_dir = "unknown" }
    local function unseen(why)
      local no = unobserved(node .. ": " .. why)
      r.key_locked, r.cert_expires, r.disk_free_percent = no, no, no
      return r
    end
    if not lib.is_path(root) then return unseen("the engine reports no root folder that quorate can read") end
    local names, why = ctx.list(node, root)
    if not names then return unseen(tostring(why)) end
    local pem, pem_why = ctx.read(node, root .. "/swarm/certificates/swarm-node.crt", 65536)
    if not is_own(ctx, node, info, pem) then
      local is_mounted_late = pem and library "swarm/data_root".is_unused(ctx, node, root) or nil
      local is_inactive = (info.Swarm or {}).LocalNodeState == "inactive"
      r.is_folder_unused, r.has_unused_disk = is_inactive and is_mounted_late or nil, not is_inactive and is_mounted_late or nil
      if not r.is_folder_unused then return unseen(root .. " may belong to another engine") end
    end
    local saved = filter(names, function(name) return string.find(name, "^swarm%.quorate%-tasks%-%d+$") ~= nil end)
    r.saved_tasks = saved[1] and map(saved, function(name) return root .. "/" .. name end)
    for _, folder in ipairs(r.saved_tasks or {}) do
      local services = ctx.read(node, folder .. "/missing", 65536)
      r.only_copies = r.only_copies or services and {}
      if services then r.only_copies[folder] = lines(services) end
    end
    local disk, disk_why = ctx.disk(node, root)
    r.disk_free_percent = disk and disk.total > 0 and math.floor(100 * disk.free / disk.total) or unobserved(node .. ": " .. tostring(disk_why or "the size of its disk is not known"))
    local free = disk and disk.total > 0 and math.floor(disk.free) >> 20
    r.disk_low_mib = free and free < library "swarm/startup".needed_mib.manager and free or nil
    r.inodes_low = disk and disk.total_inodes and disk.free_inodes < disk.total_inodes / 20 and disk.free_inodes or nil
    local inside, inside_why = list{}, nil
    if contains(names, "swarm") then inside, inside_why = ctx.list(node, root .. "/swarm") end
    if not inside then
      r.key_locked = unobserved(node .. ": " .. tostring(inside_why))
      r.cert_expires = r.key_locked
      return r
    end
    if #inside == 0 then
      r.swarm_dir, r.key_locked, r.cert_expires = "empty", false, unobserved(node .. ": it has no swarm certificate")
      return r
    end
    local locked, locked_why, is_decrypted = lib.key_locked(ctx, node, root)
    if locked == nil then locked = unobserved(node .. ": " .. tostring(locked_why)) end
    r.swarm_dir, r.key_locked, r.key_decrypted = "present", locked, is_decrypted or nil
    if (info.Swarm or {}).LocalNodeState == "locked" then
      r.stored_id, r.members = read_stored_members(ctx, node, root, pem)
      r.address = r.stored_id and address.host(r.members[r.stored_id])
    end
    r.joined_through, r.addresses = read_join_options(ctx, node, root)
    r.cert_expires = pem and swarm.certificate_expiry(pem) or unobserved(node .. ": " .. tostring(pem_why or "swarm-node.crt is not a PEM certificate"))
    return r
  end,
}
