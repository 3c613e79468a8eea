-- Functions for the expressions of runbooks. `quorate doc` lists the functions with `public = true`.

local with_engine = library "docker/nodes".with_engine
local address, products, text = library "common/address", library "products", library "common/text"
local functions = {}

-- Chooses the replica through which other replicas are removed and joined (--existing-replica-id). The function prefers a healthy replica of the group with the
-- quorum. Among these replicas, it prefers the replica with the newest health report. If no replica is healthy, the function chooses an unhealthy replica, so
-- that preconditions can still report the problem.

local function best(d)
  local v = lib.view(d)
  local _, group = lib.holder(d, v)
  local rank = {}
  for i = 1, v.n do
    local r = d.replicas[v.ids[i]]
    rank[v.ids[i]] = (group and v.mates[group] & (1 << (i - 1)) ~= 0 and 2 or 0) + (r.health == "healthy" and 4 or 0) + 1
  end
  local youngest, best_id
  for id, r in pairs(d.replicas) do
    local mine = rank[id] or 0
    -- Ages up to 60 s count as equal. Otherwise, the choice would change with each observation.
    local age = type(r.last_good) == "number" and math.max(r.last_good, 60) or 1e12
    if not youngest or mine > rank[best_id] or (mine == rank[best_id] and age < youngest) then youngest, best_id = age, id end
    rank[id] = mine
  end
  if not best_id then return { id = "", node = "" } end
  return { id = best_id, node = d.replicas[best_id].node }
end

functions.backup_image = func {
  summary = "backup_image(version) → the image that restores a backup of this version, such as \"mirantis/dtr:2.9.29\", " ..
    "or \"docker/dtr:\" if the version is not known",
  call = function(version) return products.image(products.dtr, products.release(version)) or "docker/dtr:" end,
}

functions.best_healthy_replica = func {
  summary = "best_healthy_replica(dtr) → { id, node } of a healthy replica to keep, or of an unhealthy replica if none is healthy; id is empty if DTR has " ..
    "no replica",
  call = function(d) return copy(once(d, best)) end,
}

-- Machines with an unhealthy replica come last, because the cause of the problem could still exist.
functions.best_join_nodes = func {
  summary = "best_join_nodes(dtr, nodes, n) → names of at most n nodes that answer: first the nodes that have the label dtr in the site and no replica, then " ..
    "nodes of unhealthy replicas",
  call = function(d, nodes, n)
    local r, taken = list{}, {}
    for _, x in pairs(d.replicas) do
      if x.node then taken[x.node] = true end
    end
    for name, node in pairs(nodes) do
      local label = node.labels and node.labels.dtr
      if #r < n and (label == "yes" or label == true) and not taken[name] and d.nodes and d.nodes[name] then r[#r + 1] = name end
    end
    for _, x in pairs(d.replicas) do
      if #r < n and x.health ~= "healthy" and x.answers and x.node and not contains(r, x.node) then r[#r + 1] = x.node end
    end
    return r
  end,
}

functions.best_repair_candidate = func {
  summary = "best_repair_candidate(dtr) → { id, node, evidence } of the best replica for an emergency repair; id is empty if no replica can be repaired",
  call = function(d)
    local found = dtr.repair_candidates(d)[1]
    return found or { id = "", node = "", evidence = "no replica with usable volumes answers" }
  end,
}

-- The node with the images of the replica comes first. The second choice is the node of an old replica that answers, so that DTR keeps its address.
functions.best_restore_node = func {
  summary = "best_restore_node(dtr, nodes, id) → name of the node for the restored replica with this ID; nil if no node is known to answer",
  call = function(d, nodes, id)
    if id and (d.image_volumes or {})[id] then return d.image_volumes[id] end
    for _, x in pairs(d.replicas) do
      if x.answers and x.node then return x.node end
    end
    return dtr.best_join_nodes(d, nodes, 1)[1]
  end,
}

local words = {
  missing = "The site has no credentials of a UCP administrator (ucp.username, ucp.password), but DTR's tool needs these credentials. Add them to the site.",
  refused = "DTR or UCP refuses the site's credentials (ucp.username, ucp.password). Set the name and the password of a UCP administrator.",
  untrusted = "quorate cannot verify UCP's certificate, so DTR's tool would not connect to UCP. Save UCP's CA in a file, and add it to the site: ucp: { ca: " ..
    "FILE }. The command `curl -k https://UCP/ca` prints the CA. Compare it with the CA in the volume ucp-client-root-ca of a manager. " ..
    "If the CA is right, check that the certificate names the host of ucp.url.",
  unproved = "quorate could not check the site's credentials for UCP, because neither UCP nor a replica accepted or refused them. DTR's tool needs UCP, so " ..
    "check first whether UCP works and can be reached (" .. suggest("diagnose") .. ").",
}

functions.credentials_problem = func {
  summary = "credentials_problem(dtr) → why quorate could not confirm that the credentials work, in one line, or \"\"",
  call = function(d) return words[d.credentials or "unproved"] or "" end,
}

functions.default_image = func {
  public = true,
  summary = "default_image(dtr) → the image of DTR's tool in the version of the replicas, or nil if the version is not known. The image is from the " ..
    "replicas' registry if it is known, otherwise from the default registry",
  call = function(d)
    local best = dtr.best_healthy_replica(d).id
    local r = d.replicas[best]
    if r and r.image then return r.image end
    for _, other in pairs(d.replicas) do
      if other.image then return other.image end
    end
    return products.image(products.dtr, d.version)
  end,
}

functions.external_url = func {
  summary = "external_url(site, node) → DTR's URL in the site, for a replica that is restored on this node; nil if the URL has the address of another node",
  call = function(site, node)
    local url = site.dtr and site.dtr.url
    local host = url and string.match(url, "^https://([^/]+)")
    if not host or any(site.nodes, function(n, name) return name ~= node and address.same_host(n.address, host) end) then return nil end
    return "https://" .. host
  end,
}

functions.format_age = func {
  summary = "format_age(seconds) → \"40 s\", \"12 min\", \"5 h\", \"9 days\"",
  call = function(seconds)
    local s = math.tointeger(seconds // 1)
    if s < 120 then return s .. " s" end
    if s < 7200 then return (s // 60) .. " min" end
    if s < 172800 then return (s // 3600) .. " h" end
    return (s // 86400) .. " days"
  end,
}

functions.has_replica = func {
  public = true,
  summary = "has_replica(dtr, node) → whether a healthy replica runs on the node",
  call = function(d, node)
    return any(d.replicas, function(r) return r.node == node and r.health == "healthy" end)
  end,
}

-- Do not confuse this function with the capability `dtr.healthy`, which means that all replicas are healthy.
functions.healthy_replicas = func {
  public = true,
  summary = "healthy_replicas(dtr) → list of { id, node } of the healthy replicas, by ID",
  call = function(d)
    local r = list{}
    for id, x in pairs(d.replicas) do
      if x.health == "healthy" then r[#r + 1] = { id = id, node = x.node } end
    end
    return r
  end,
}

-- Makes the list of IDs for the option --replica-ids of DTR's tool.
functions.ids = func {
  summary = "ids(list) → the `id` of each entry, in the same order",
  call = function(t)
    local r = list{}
    for _, x in pairs(t) do r[#r + 1] = x.id end
    return r
  end,
}

functions.is_installed = func {
  public = true,
  summary = "is_installed(dtr) → whether quorate found a replica of DTR; false if quorate has too little evidence",
  call = function(d) return lib.installed(d) end,
}

-- Before a restore, `dtr.destroy` must delete all replicas and volumes in this list.
functions.leftovers = func {
  summary = "leftovers(dtr) → list of { id, node }: first the former replicas with volumes, then the current replicas that answer",
  call = function(d)
    local r = list{}
    for id, node in pairs(d.leftovers or {}) do r[#r + 1] = { id = id, node = node } end
    for id, x in pairs(d.replicas) do
      if x.answers then r[#r + 1] = { id = id, node = x.node } end
    end
    return r
  end,
}

-- If no replica was seen, there are two possible reasons: DTR has no replica, or quorate cannot see its replicas.

local told = 8 -- maximum number of names in the line

functions.no_replica = func {
  summary = "no_replica(dtr, nodes) → { text, fix }: why no replica of DTR was seen, and what to do",
  call = function(d, nodes)
    if d.doubt and d.doubt ~= "silence" then
      return { text = "No replica of DTR was seen, but DTR may be installed: " .. select(2, seen(d, "installed")) .. ".",
               fix = list{} }
    end
    local silent = dtr.unreachable_nodes(d, nodes)
    if #silent == 0 then
      return { text = "No replica of DTR was seen on any node.",
               fix = list{ { advice = "To restore a backup", runbook = "dtr/restore-from-backup",
                             inputs = { file = "BACKUP" } } } }
    end
    local names = table.concat(take(silent, told), ", ") .. (#silent > told and " and " .. (#silent - told) .. " more" or "")
    local one = #silent == 1
    return { fix = list{}, text = "No replica of DTR was seen, but " .. names .. (one and " does" or " do") ..
      " not answer and may have DTR's data, so do not restore a backup yet. Start " .. (one and "that machine" or "those machines") ..
      ", or repair the connection to " .. (one and "its engine" or "their engines") ..
      " (" .. suggest("diagnose") .. " shows the reason), and try again." }
  end,
}

functions.no_replica_reason = func {
  summary = "no_replica_reason(dtr, nodes) → no_replica(dtr, nodes) as one text",
  call = function(d, nodes) return text.with_commands(dtr.no_replica(d, nodes)) end,
}

functions.nodes_without_replica = func {
  summary = "nodes_without_replica(names, dtr) → the given nodes without a healthy replica. If DTR has no quorum, the list omits the node that is " ..
    "the best candidate for an emergency repair",
  call = function(names, d)
    local first, r = d.quorum.held and {} or dtr.repair_candidates(d)[1] or {}, list{}
    for _, name in ipairs(names) do
      if name ~= first.node and not dtr.has_replica(d, name) then r[#r + 1] = name end
    end
    return r
  end,
}

functions.old_ports = func {
  summary = "old_ports(dtr, backup) → { http, https }: the published ports of the old replicas, otherwise the ports in the manifest of the backup",
  call = function(d, backup)
    local r = find(d.replicas, function(x) return x.port ~= nil end) or {}
    return { http = r.http_port or backup.http_port, https = r.port or backup.https_port }
  end,
}

functions.picture = func {
  summary = "picture(dtr) → one line, such as \"node4, node5; no answer: node6. 3 replicas, 2 needed: quorum\". The line names replicas by their nodes",
  call = function(d)
    if seen(d, "installed") == false then return "no replica" end
    local unknown = lib.missing(d)
    if unknown then return unknown end
    local v = lib.view(d)
    local holder, group = lib.holder(d, v)
    local index, counted, sides = {}, {}, {}
    for i = 1, v.n do index[v.ids[i]] = i end
    local i, j = lib.rivals(d, v)
    if holder and not i then
      for _, m in ipairs(d.replicas[holder].members) do counted[m] = true end
    end

    local function state_of(id, r)
      local k = index[id]
      if not r.answers then return r.volumes == "absent" and "gone" or "no answer" end
      if #r.members == 0 then return "not a member" end
      if r.volumes == "absent" then return "no volumes" end
      if r.volumes == "corrupt" then return "corrupt" end
      if r.stopped then return "stopped" end
      if holder and not i and not counted[id] then return "not counted" end
      if r.health ~= "healthy" and v.alive[k] >= quorum(#r.members) then return "unhealthy" end
      return nil
    end

    for id, r in pairs(d.replicas) do
      local side = d.cut and (r.side or "?") or ""
      sides[side] = sides[side] or list{}
      sides[side][#sides[side] + 1] = { name = lib.display_name(d, id), state = state_of(id, r) }
    end
    local parts = list{}
    for _, members in pairs(sides) do parts[#parts + 1] = text.members(members) end
    local line = #parts > 0 and table.concat(parts, " | network cut | ") or "no replica"
    if i then
      return line .. ". " .. lib.names(d, v, v.mates[i]) .. " and " .. lib.names(d, v, v.mates[j]) .. " can both accept writes: split brain"
    end
    local q = d.quorum
    line = line .. ". " .. q.voters .. (q.voters == 1 and " replica, " or " replicas, ") .. q.needed .. " needed: "
    return line .. (not holder and "NO QUORUM" or #parts > 1 and "quorum of " .. lib.names(d, v, v.mates[group]) or "quorum")
  end,
}

local volume_words = { present = "Its volumes exist", unknown = "quorate could not check its volumes" }

-- `condition` has no age, so a question with this text is the same in the plan and in the run.
local function describe_candidate(id, r)
  local age = type(r.last_good) == "number" and dtr.format_age(r.last_good) .. " ago"
  local condition = "replica " .. id .. lib.where(r.node) .. (r.version and " (version " .. r.version .. ")" or "") ..
    (r.health == "unknown" and " may be unhealthy" or " is " .. r.health) .. ". " .. volume_words[r.volumes]
  local report = age and "It last reported its health " .. age or "The time of its last report is not known"
  return { id = id, node = r.node, condition = condition, evidence = condition .. ". " .. report,
           reported = "last health report: " .. (age or "unknown") }
end

functions.release = func {
  summary = "release(version) → the version without the suffix of an MSR backup, such as \"2.9.4\" for \"2.9.4-online\"",
  call = function(version) return products.release(version) end,
}

-- An emergency repair can start from any replica whose volumes are accessible
-- (https://docs.mirantis.com/containers/v2.1/dockeree-products/dtr/dtr-admin/disaster-recovery/repair-a-cluster.html). quorate cannot see which replica has the
-- newest data. So quorate prefers replicas whose volumes were seen, then healthy replicas, then the replica with the newest health report.
functions.repair_candidates = func {
  public = true,
  summary = "repair_candidates(dtr) → list of { id, node, condition, reported, evidence } of the replicas that answer and " ..
    "may have usable volumes, the best first",
  call = function(d)
    local r = list{}
    for id, x in pairs(d.replicas) do
      if x.answers and (x.volumes == "present" or x.volumes == "unknown") then
        local age = type(x.last_good) == "number" and x.last_good or 99999999999
        r[#r + 1] = describe_candidate(id, x)
        r[#r].key = string.format("%d %d %011d %s", x.volumes == "present" and 0 or 1, x.health == "healthy" and 0 or 1,
                                  age // 1, id)
      end
    end
    r = sorted(r, "key")
    for i = 1, #r do r[i].key = nil end
    return r
  end,
}

functions.same_release = func {
  summary = "same_release(image, version) → whether the image has this version as its tag; also true for an unknown version, an image without a tag, and " ..
    "an image with a digest",
  call = function(image, version)
    version = products.release(version)
    local tag = image and not string.find(image, "@", 1, true) and string.match(image, ":([%w%.%-_]+)$")
    return not tag or not version or version == "" or tag == version
  end,
}

functions.storage_change_drops_tags = func {
  summary = "storage_change_drops_tags(version, storage) → whether this version of DTR drops all tags when it is configured with this storage",
  call = function(version, storage)
    return string.find(tostring(storage), "^nfs://") ~= nil and products.value(products.dtr.nfs_drops_tags, version) == true
  end,
}

-- An even number of replicas tolerates no more failures than the odd number below it.
functions.target_replica_count = func {
  public = true,
  summary = "target_replica_count(dtr, spare) → the largest odd number of replicas, at most 7, that fits on the current members and `spare` more nodes",
  call = function(d, spare)
    return odd_at_most(math.min(7, d.quorum.voters + (spare or 0)))
  end,
}

functions.unhealthy_replicas = func {
  public = true,
  summary = "unhealthy_replicas(dtr) → list of { id, node, health, answers } of the replicas that are not healthy, by ID",
  call = function(d)
    local r = list{}
    for id, x in pairs(d.replicas) do
      if x.health ~= "healthy" then r[#r + 1] = { id = id, node = x.node, health = x.health, answers = x.answers } end
    end
    return r
  end,
}

-- If quorate found no replica, a machine that does not answer could have the only copy of DTR's data.
functions.unreachable_nodes = func {
  summary = "unreachable_nodes(dtr, nodes, attested) → sorted list of the site's nodes whose engines do not answer, without attested nodes; empty if a " ..
    "replica was seen",
  call = function(d, nodes, attested)
    local r = list{}
    if lib.installed(d) or next(d.replicas) then return r end
    for name in pairs(with_engine(nodes)) do
      if not (d.nodes and d.nodes[name]) and not contains(attested or {}, name) then r[#r + 1] = name end
    end
    return r
  end,
}

return functions
