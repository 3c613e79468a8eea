-- Reads and checks the size of ucp-kv, which is an etcd database (see lib.lua). etcd rejects changes when its file has reached the quota. The quota is 2 GiB,
-- unless the option --quota-backend-bytes sets another value (https://etcd.io/docs/v3.4/dev-guide/limit/).

local store = {}

-- etcd stores the database in the file member/snap/db of its data folder (https://etcd.io/docs/v3.6/learning/persistent-storage-files). quorate assumes that
-- the data folder is the volume itself, or a direct subfolder of the volume.
local function find_size(ctx, node, volume)
  local names, why = ctx.list(node, volume)
  local largest
  for _, name in ipairs(take(names or list{}, 10)) do
    local bytes = ctx.size(node, volume .. (name == "member" and "" or "/" .. name) .. "/member/snap/db")
    if bytes and bytes > (largest or -1) then largest = bytes end
  end
  return largest, why or "quorate found no database in " .. volume .. " on " .. node
end

store.read_store_size = func {
  summary = "read_store_size(ctx, ucp) → {node, bytes, quota} of ucp-kv on the first manager whose files quorate can read; for probes",
  call = function(ctx, u)
    local node = keys(filter(u.managers, function(m, name) return m.kv == "running" and ctx.nodes[name] ~= nil and ctx.nodes[name].shell ~= nil end))[1]
    if not node then return unobserved("quorate cannot read its files, because no manager that runs ucp-kv has an ssh:// or unix:// endpoint in the site") end
    local answer = ctx.docker(node):get("/containers/ucp-kv/json", { timeout = 10 })
    local container = answer.ok and type(answer.body) == "table" and answer.body or {}
    local mount = find(container.Mounts or {}, function(m) return m.Name == "ucp-kv" and string.sub(m.Source or "", 1, 1) == "/" end)
    if not mount then return unobserved(node .. " did not report the folder of the volume ucp-kv") end
    local bytes, why = find_size(ctx, node, mount.Source)
    if not bytes then return unobserved(why) end
    local quota = math.tointeger(tonumber(string.match(table.concat(container.Args or {}, " "), "quota%-backend%-bytes[= ]([1-9]%d*)") or ""))
    return { node = node, bytes = bytes, quota = quota }
  end,
}

store.store_too_large = finding {
  summary = "The database ucp-kv uses more than 80 % of its quota",
  see = { "https://etcd.io/docs/v3.4/dev-guide/limit/" },
  causes = { "The database has grown, or keeps the space of old revisions." },
  remedy = "Compact and defragment the database, or raise its quota. At the quota, etcd refuses changes.",
  severity = "warning",
  needs = { "ucp" },
  when = function(state)
    local size, why = seen(state.ucp, "store")
    if not size then return nil, why and list{ "the size of ucp-kv: " .. why } end
    local quota = size.quota or 2 << 30
    if size.bytes <= quota * 0.8 then return nil end
    return list{ { what = "The database ucp-kv on " .. size.node .. " uses " .. (size.bytes >> 20) .. " MiB",
                   evidence = list{ "etcd refuses changes if the database exceeds its quota, " ..
                     "which is " .. (quota >> 20) .. " MiB" .. (size.quota and "" or " by default") },
                   advice = "Compact and defragment the database, or raise its quota" } }
  end,
}

return store
