-- Functions about one engine and its record in the swarm.

local address = library "common/address"
local identity = library "swarm/identity"
local functions = {}

-- The copy needs a shell on the node. If the probe could read the folder, a shell can reach it, too.
functions.with_readable_files = func {
  summary = "with_readable_files(swarm, items) → the sorted names of the nodes whose files quorate can read. An item is a " ..
    "name, or has the key `node`",
  call = function(s, items)
    return keys(filter(s.engines, function(_, name)
      local function is_named(x) return x == name or type(x) == "table" and x.node == name end
      return any(items, is_named) and swarm.can_copy_directory(s, name)
    end))
  end,
}

functions.can_copy_directory = func {
  summary = "can_copy_directory(swarm, name) → whether the swarm folder of that engine can be read and is not empty",
  call = function(s, name)
    local e = s.engines[name]
    return e ~= nil and e.answers and e.swarm_dir == "present" and type(e.root_dir) == "string"
  end,
}

-- An inactive engine can still have swarm state on its disk, and a join would delete this state (seen on Docker Engine 20.10.24).
functions.can_join = func {
  public = true,
  summary = "can_join(swarm, name) → whether that engine answers, is in no swarm and has no visible swarm state",
  call = function(s, name)
    local e = s.engines[name]
    return e ~= nil and e.answers and e.local_state == "inactive" and e.swarm_dir ~= "present"
  end,
}

-- The probe also lists a member without a URL under `engines`, so the site decides. Only the site of a world file has no URLs.
functions.without_engine = func {
  summary = "without_engine(swarm, nodes, names) → the names for which the site has no engine. nodes: site.nodes",
  call = function(s, nodes, names)
    local has_urls = any(nodes, "engine")
    return filter(names, function(name) return not s.engines[name] or has_urls and not (nodes[name] or {}).engine end)
  end,
}

functions.has_engine = func {
  summary = "has_engine(swarm, name, node_id) → whether that engine answers and has this node ID",
  call = function(s, name, id)
    local e = s.engines[name]
    return e ~= nil and e.answers and e.node_id == id
  end,
}

functions.has_old_state = func {
  summary = "has_old_state(swarm, name, node_id) → whether that engine answers and still has the state of this node",
  call = function(s, name, id)
    local e = s.engines[name]
    return e ~= nil and e.answers and (e.node_id == id or e.local_state == "locked" and e.stored_id == id or
      e.local_state == "error" and identity.may_be(s, e, id))
  end,
}

-- Requests need the ID of a record, because two records can have the same host name (https://github.com/moby/moby/issues/30059).
functions.node_id = func {
  public = true,
  summary = "node_id(swarm, name) → node ID of that engine if the swarm has a record of it, otherwise \"\"",
  call = function(s, name)
    local e = s.engines[name]
    return e and e.node_id and s.nodes[e.node_id] and e.node_id or ""
  end,
}

-- Without a quorum, quorate cannot read the records of nodes, so a missing record does not mean that the node is gone.
functions.node_state = func {
  public = true,
  summary = "node_state(swarm, node_id) → \"ready\", \"down\", \"unknown\", \"disconnected\" or \"gone\" (the swarm has no record of the node)",
  call = function(s, id) return s.nodes[id] and s.nodes[id].state or seen(s.quorum, "held") and "gone" or "unknown" end,
}

functions.same_host = func {
  summary = "same_host(a, b) → whether two addresses have the same host, even if they are written differently; ports are ignored",
  call = function(a, b) return address.same_host(a, b) end,
}

return functions
