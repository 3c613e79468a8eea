-- Create the missing objects from a file that `swarm.export` wrote, in the order of their dependencies. With `replace`, the action also updates services that
-- differ. It is safe to retry the action, because it does not change objects that match the file. quorate reads the content of a secret from SECRETS/NAME,
-- where SECRETS is the input `secrets`. It sends this content only to the engine.

local objects = library "swarm/objects"

local path_of = { networks = "/networks/create", configs = "/configs/create", secrets = "/secrets/create", services = "/services/create" }

-- The request body that creates a service, or nil and the reason why the service cannot be created.
local function body_of(wanted, name, ids)
  local body, lacks = objects.with_ids(wanted.services[name], name, ids)
  return body, lacks and "service " .. name .. " needs " .. lacks .. ", which does not exist"
end

-- Fails the task if the leader would ignore settings of these services. Call this function before the first change.
local function refuse_unsupported(ctx, via, release, services)
  local texts = list{}
  for name, spec in pairs(services) do
    local newer = objects.unsupported(spec, release)
    if #newer > 0 then texts[#texts + 1] = name .. ": " .. table.concat(newer, ", ") end
  end
  if #texts > 0 then
    return ctx.fail(via .. ": the leader runs Docker Engine " .. release .. ", which would ignore settings of these services. Nothing was changed. Upgrade the managers, or list only the other services in `only`.\n" ..
      table.concat(texts, "\n"))
  end
end

-- Lists the objects of the swarm. The engine may still have a copy of a removed network that this action must create. Then the function first waits until
-- this copy is gone. While a copy exists, the engine refuses to create a network with the same name (seen on Docker Engine 20.10.24 and 28.5.2).
local function list_without_copies(ctx, via, engine, wanted, only)
  local copies
  local raw = lib.poll(ctx, 120, 2, function()
    local listed = objects.list_all(ctx, via, engine)
    local missing = swarm.plan_recreation(wanted, swarm.portable_objects(listed), { only = only }).create
    local blocked = filter(missing, function(x) return x.kind == "networks" and contains(listed.removed_networks, x.name) end)
    copies = table.concat(map(blocked, function(x) return x.name end), ", ")
    if copies == "" then return listed end
    ctx.progress("waiting until " .. via .. " has released these removed networks: " .. copies)
  end)
  return raw or ctx.fail(via .. " still uses these networks, which were removed from the swarm: " .. copies ..
    ". Nothing was changed. Stop the containers that `docker network inspect` lists there, or restart this engine. Then run this runbook again.")
end

-- Returns a message if the created service differs from the file, or if quorate cannot read the service. Otherwise returns nil.
local function not_kept(ctx, engine, name, id, body)
  local lost, why = objects.read_lost(ctx, engine, id, body)
  if not lost then return "service " .. name .. " was created, but quorate could not read it afterwards: " .. why end
  return #lost > 0 and "service " .. name .. " was created, but the engine did not keep these settings: " .. table.concat(lost, ", ") or nil
end

-- Returns the objects of the file, or nil and the reason.
local function read_export(ctx, with)
  local text, why = ctx.text(with.file, 16 << 20)
  if not text then return nil, tostring(why) end
  if not string.find(text, '"kind":%s*"swarm%-objects"') then
    return nil, with.file .. " was not written by swarm.export. Use a file from the runbook swarm/export-objects"
  end
  local wanted = json.decode(text)
  if wanted.version ~= 1 then
    return nil, with.file .. ": the file has the format version " .. tostring(wanted.version) ..
      ", and quorate can only read version 1"
  end
  local unknown = find(with.only or {}, function(name) return not wanted.services[name] end)
  if unknown then return nil, with.file .. ": the file has no service '" .. unknown .. "'. Correct the input `only`" end
  return wanted
end

-- An earlier step can write the file, or repair the swarm. The plan then cannot name the services.
local function describe_replaced(ctx, with)
  local s, wanted = library "swarm/last_probe".get(), read_export(ctx, with)
  if not wanted or not s or not seen(s.quorum, "held") then
    return list{ "Each service that differs LOSES its present settings, and its tasks with their anonymous volumes." }
  end
  local via, engine = objects.spokesman(ctx)
  local present = swarm.portable_objects(objects.list_all(ctx, via, engine))
  local given = map(wanted.secrets, function() return with.secrets ~= nil end)
  local names = swarm.plan_recreation(wanted, present, { only = with.only, replace = true, given = given }).update
  return names[1] and list{ "LOSES the present settings of " .. table.concat(names, ", ") .. ". Their tasks can restart.",
                            library "swarm/task_data".describe_volumes_of_services(ctx, names) }
end

return action {
  summary  = "Create the missing networks, configs, secrets and services from a file",
  describe = "recreate the objects of ${file}",
  timeout  = "15m",
  inputs   = { file = { type = "path", exists = true, required = true, description = "file that swarm.export wrote" },
               only = { type = "list", items = "string", default = {}, description = "create only these services and the objects that they use. Default: all" },
               replace = { type = "boolean", default = false, description = "update services that differ" },
               secrets = { type = "path", description = "folder that has a file for each secret, with the name of the secret" } },
  outputs  = { created = { type = "integer", description = "number of created objects and updated services" }, equal = { type = "integer", description = "number of objects that existed already and were equal" },
               differ = { type = "string", description = "objects that differ from the file and were not changed" } },
  changes  = { "swarm" },
  on_unknown = "again",

  effect = function(state)
    if not lib.decides(state.swarm) then return false, lib.refusal(state.swarm) end
    return { created = 0, equal = 0, differ = "" }
  end,

  preview = function(ctx, with) return { text = with.replace and describe_replaced(ctx, with) or nil } end,

  run = function(ctx, with)
    local wanted, why = read_export(ctx, with)
    if not wanted then return ctx.fail(why) end
    local via, engine, release = objects.spokesman(ctx)
    local raw = list_without_copies(ctx, via, engine, wanted, with.only)
    local ids, given = objects.ids_in(raw), {}
    for name in pairs(wanted.secrets) do
      local st = with.secrets and ctx.stat(with.secrets .. "/" .. name)
      local has_file = st and st.kind == "file"
      given[name] = has_file and not ids.secrets[name] or nil
      if has_file and ids.secrets[name] then
        ctx.log("secret " .. name .. " exists, and keeps its present value. Docker does not show this value, so it can DIFFER " ..
          "from " .. with.secrets .. "/" .. name .. ". Keep that file until the services work")
      end
    end
    local todo = swarm.plan_recreation(wanted, swarm.portable_objects(raw), { only = with.only, replace = with.replace, given = given })
    refuse_unsupported(ctx, via, release, filter(wanted.services, function(_, name)
      return contains(todo.update, name) or any(todo.create, function(x) return x.kind == "services" and x.name == name end)
    end))
    local problems, created = list{}, 0
    for _, x in ipairs(todo.create) do
      local body = copy(wanted[x.kind][x.name])
      body.Name = x.name
      if x.kind == "networks" then
        body.CheckDuplicate = true
      elseif x.kind == "secrets" and not body.Driver then
        local content, unread = ctx.text(with.secrets .. "/" .. x.name, 512000)
        if not content then return ctx.fail("the secret " .. x.name .. ": " .. tostring(unread)) end
        ctx.secret(content) -- logs mask the secret if an answer of the engine contains it
        body.Data = base64.encode(content)
      elseif x.kind == "services" then
        local reason
        body, reason = body_of(wanted, x.name, ids)
        problems[#problems + 1] = reason
      end
      if body then
        ctx.progress(string.sub(x.kind, 1, -2) .. " " .. x.name)
        local made = engine:post(path_of[x.kind], body, { timeout = 60, newest_api = true })
        if made.ok then
          created, ids[x.kind][x.name] = created + 1, made.body.ID or made.body.Id
          ctx.log(string.sub(x.kind, 1, -2) .. " " .. x.name .. " was created")
          if x.kind == "services" then problems[#problems + 1] = not_kept(ctx, engine, x.name, made.body.ID, body) end
        elseif made.status and made.status ~= 0 then
          problems[#problems + 1] = "the request to create " .. string.sub(x.kind, 1, -2) .. " " .. x.name .. " failed (" .. lib.answer_text(made) .. ")"
        else
          return lib.fail(ctx, via, "POST " .. path_of[x.kind], made)
        end
      end
    end
    for _, name in ipairs(todo.update) do
      local spec, reason = body_of(wanted, name, ids)
      problems[#problems + 1] = reason
      if spec then
        objects.update_service(ctx, name, function(live)
          local force = live.TaskTemplate and live.TaskTemplate.ForceUpdate
          for k in pairs(live) do live[k] = nil end
          for k, v in pairs(spec) do live[k] = v end
          live.TaskTemplate.ForceUpdate = force
        end)
        created = created + 1
        ctx.log("service " .. name .. " was updated")
      end
    end
    for _, text_of in ipairs(todo.differ) do ctx.log(text_of .. " differs from the file and was not changed" .. (with.replace and "" or " (replace=true updates services)")) end
    if #todo.missing > 0 then
      problems[#problems + 1] = "the swarm does not have these secrets, and the file does not have their contents: " .. table.concat(todo.missing, ", ") ..
        ". Write the content of each secret into a file with the name of the secret, and set `secrets` to the folder of these files" ..
        (#todo.blocked > 0 and ". Until then, these services are not created or updated: " .. table.concat(todo.blocked, ", ") or "")
    end
    if #problems > 0 then return ctx.fail(lib.sentences{ "quorate created or updated " .. created .. (created == 1 and " object" or " objects"), lib.sentences(problems) }) end
    return { created = created, equal = todo.equal, differ = table.concat(todo.differ, ", ") }
  end,
}
