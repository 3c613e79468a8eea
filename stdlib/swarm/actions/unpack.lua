-- Unpack the swarm folder of a backup beside the swarm folder of a node. The engine can continue to run during this step. Afterwards, swarm.put_in_place only
-- has to rename two folders.
-- This step also requires the approval and the attestations of a restore, so that quorate requests them before it stops the engine.

local address, own_addresses = library "common/address", library "swarm/own_addresses"
local folder_exchange, node_key = library "swarm/folder_exchange", library "swarm/node_key"
local saved_tasks, task_data, text = library "swarm/saved_tasks", library "swarm/task_data", library "common/text"

-- → why the unlock key does not fit the backup, or nil
local function check_unlock_key(ctx, with)
  local key = with.key_file and library "docker".read_archive(ctx, with.file).swarm_key
  if not with.key_file or key and not node_key.is_encrypted(key) then return nil end
  if not key then return "quorate found no swarm/certificates/swarm-node.key in " .. with.file end
  local _, why = node_key.decrypt(ctx, key, "the backup " .. with.file, with.key_file)
  return why
end

-- The engine starts with the addresses in docker-state.json, and fails if it cannot listen there (nodeStartConfig in
-- https://github.com/moby/moby/blob/master/daemon/cluster/noderunner.go). Behind NAT, it finds its local address by itself.
-- → the text of this file for the node's address in the site
local function readdress(ctx, with)
  local archive, new = library "docker".read_archive(ctx, with.file), ctx.nodes[with.node].address
  local stored = archive.ok and values(archive.members)[1]
  if not stored then return ctx.fail("quorate could not read swarm/docker-state.json in " .. with.file) end
  local settings = json.decode(stored)
  local port = string.match(settings.ListenAddr or "", ":(%d+)$") or "2377"
  settings.ListenAddr, settings.DataPathAddr = "0.0.0.0:" .. port, with.data_path_addr or ""
  settings.AdvertiseAddr = address.with_port(address.host(new), string.match(settings.AdvertiseAddr or "", ":(%d+)$") or port)
  settings.LocalAddr = own_addresses.has(library "swarm/last_probe".engine(with.node) or {}, new) and address.host(new) or ""
  return json.encode(settings)
end

-- The running tasks that the backup may not know, by node. `answers`: from task_data.read_members.
local function find_unknown(answers, with)
  return filter(map(answers, function(tasks, node)
    return filter(tasks or list{}, function(task) return with.may_be_older or task_data.is_newer(node, task, with.made) end)
  end), function(tasks) return #tasks > 0 end)
end

local function describe_tasks(ctx, with)
  local answers = task_data.read_members(ctx)
  return concat(task_data.describe_newer(answers, with.made), saved_tasks.describe(find_unknown(answers, with), with.lose_tasks))
end

-- The restored manager has its old ID and labels at once, so quorate cannot hold its services back.
local function describe_volumes(ctx, node)
  local got = library "swarm/last_probe".engine(node) and ctx.docker(node):get("/volumes", { timeout = 10 }) or {}
  local names = got.ok and filter(map(got.body.Volumes or list{}, "Name"), function(name)
    return task_data.is_named(name) and name ~= "quorate-lock"
  end)
  local present = names and ", and " .. node .. " has " .. (names[1] and text.few_names(sorted(names)) or "none") or ""
  local covered = keys(library "app/blocks".list_covered(ctx))
  return "The backup has no volumes" .. present .. ". First restore the missing volumes and folders of the old manager, or " ..
    "services start EMPTY." .. (covered[1] and " The volumes of " .. text.few_names(covered) .. " wait for app/restore." or "")
end

return action {
  summary  = "Unpack the swarm folder of a backup on its node, beside the folder in use",
  describe = "unpack ${file} on ${node}",
  timeout  = "35m",
  inputs   = { node = { type = "node", required = true, description = "the node that gets the backup" },
               old_address = { type = "address", description = "the address in the backup, if the node has another one" },
               former = { type = "string", description = "the name of the node in the backup" },
               machines = { type = "map", description = "from swarm.machines_of_backup" },
               data_path_addr = { type = "address", description = "with old_address: the address for container traffic" },
               file = { type = "path", required = true, description = "tar.gz or tar of a swarm folder, on this machine" },
               key_file = { type = "path", exists = true, description = "file with the unlock key, which must fit the backup" },
               made = { type = "number", description = "time of the backup in ms since 1970. The plan names newer tasks" },
               may_be_older = { type = "boolean", description = "`made` is only the time of the file, so all tasks are saved" },
               replaces = { type = "string", description = "ID of a swarm with services that swarm.dissolve will end" },
               lose_tasks = { type = "boolean", description = "do not save the tasks that the backup may lack" },
               root = { type = "string", required = true, description = "DockerRootDir of the node's engine" } },
  outputs  = { kept = { type = "string", description = "a line for each folder with saved tasks" } },
  changes  = list{},
  needs    = { "swarm" },
  destroys = "all changes of the swarm since the backup, once the folder is put in place; the node's current swarm folder is kept under another name",
  losses   = { { text = "the swarm's later changes" } },
  on_unknown = "again",
  membership = "swarm",

  attests = function(state, with)
    return folder_exchange.attests({ swarm = library "swarm/unused".without(state.swarm, with.replaces) }, with)
  end,
  effect = function() return { kept = "" } end,

  preview = function(ctx, with)
    local losses = with.made and describe_tasks(ctx, with) or list{}
    losses[#losses + 1] = describe_volumes(ctx, with.node)
    local s = with.old_address and library "swarm/last_probe".get()
    losses[#losses + 1] = s and task_data.describe_unbound(ctx, swarm.living_workers(s)) or nil
    return { missing = check_unlock_key(ctx, with), text = text.preview(losses) }
  end,

  programs = function(_, with) return list{ { on = with.node, programs = list{ "tar", "gzip" } } } end,

  run = function(ctx, with)
    local why = check_unlock_key(ctx, with) or
      folder_exchange.unpack(ctx, with.node, with.file, with.root, with.old_address and readdress(ctx, with))
    if why then return ctx.fail(why) end
    if not with.made or with.lose_tasks then return { kept = "" } end
    local answers, promised = task_data.read_members(ctx), saved_tasks.list_promised()
    for _, node in ipairs(promised) do
      local has_left = (library "swarm/last_probe".engine(node) or {}).local_state == "inactive"
      if not has_left then answers[node] = answers[node] or false end
    end
    local unknown, replicas = find_unknown(answers, with), saved_tasks.find_replicas(answers)
    local lines = ctx.all(map(answers, function(tasks, node)
      local own = unknown[node] or (tasks or not contains(promised, node)) and list{}
      return function() return saved_tasks.save(ctx, node, own, replicas, "add --input save_tasks=false") or false end
    end))
    return { kept = table.concat(values(filter(lines, function(line) return line end)), "\n") }
  end,
}
