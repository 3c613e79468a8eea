-- The decisions of redis/rejoin, redis/follow, redis/resolve and redis/start: who copies from whom, and who can be a primary.

local sides = library "clusters/sides"
local m = {}

m.facts = func {
  summary = "facts(cluster, member) → the answer of scripts/state.sh, or an empty table without an answer or a member",
  call = function(cluster, name) return lib.facts(cluster, name) end,
}

m.problems = func {
  summary = "problems(cluster, member) → a sentence for each obstacle on the member: listens, command, role, disk and unit",
  call = function(cluster, name) return lib.problems(cluster, name) end,
}

m.endpoint = func {
  summary = "endpoint(cluster, site, primary) → \"ADDRESS PORT NAME\", as the scripts read it. An unknown part is \"-\"",
  call = function(cluster, site, name)
    return table.concat({ site.nodes[name].address or "-", lib.facts(cluster, name).port or "-", name }, " ")
  end,
}

m.env = func {
  summary = "env(cluster.with, ...) → these settings, with which a script finds the server, and the variables of further maps",
  call = function(...)
    local variables = {}
    for _, given in ipairs { ... } do
      for key, value in pairs(given) do variables[key] = value end
    end
    return variables
  end,
}

m.link = func {
  summary = "link(cluster, site, member, primary) → the variables that name the member and its primary, which can be nil",
  call = function(cluster, site, name, primary)
    return { NODE = name, PRIMARY = primary, PRIMARY_ADDRESS = primary and site.nodes[primary].address,
             PRIMARY_PORT = lib.facts(cluster, primary).port }
  end,
}

m.link_input = func {
  summary = "link_input(cluster, site, member, primary) → \"ADDRESS PORT PRIMARY MEMBER\" or \"none\", for scripts of 0.6.0",
  call = function(cluster, site, name, primary)
    return name and primary and redis.endpoint(cluster, site, primary) .. " " .. name or "none"
  end,
}

m.other_primaries = func {
  summary = "other_primaries(cluster, member) → the primaries without this member",
  call = function(cluster, name) return lib.without(cluster.leading, name) end,
}

m.indirect_replicas = func {
  summary = "indirect_replicas(cluster, address) → the replicas with a link that do not copy from this address",
  call = function(cluster, address)
    return filter(cluster.following, function(name) return lib.facts(cluster, name).source ~= address end)
  end,
}

m.member_to_rejoin = func {
  summary = "member_to_rejoin(cluster, address) → a member that is alone, down, or copies from another replica, or nil",
  call = function(cluster, address)
    if not cluster.leader then return nil end
    return concat(cluster.alone, cluster.down, redis.indirect_replicas(cluster, address))[1]
  end,
}

m.repeats_copies = func {
  summary = "repeats_copies(cluster, site, member) → whether its copies from the primary fail again and again",
  call = function(cluster, site, name)
    local own = lib.facts(cluster, name)
    if not cluster.leader or own.link ~= "down" or own.source ~= site.nodes[cluster.leader].address then return false end
    return own.repeats_copies or contains(lib.facts(cluster, cluster.leader).dropped or {}, site.nodes[name].address or "")
  end,
}

m.lacks_format = func {
  summary = "lacks_format(cluster, member, source) → whether the version of the member can fail to load the data of source",
  call = function(cluster, name, source) return lib.lacks_format(cluster, name, source) end,
}

m.rivals_and_replicas = func {
  summary = "rivals_and_replicas(cluster, kept, address) → the replicas that do not copy from `kept`, and the other primaries",
  why = "A replica can know its primary by another name than the address. It then has the primary's replication ID.",
  call = function(cluster, kept, address)
    local id = lib.facts(cluster, kept).id
    local replicas = filter(redis.indirect_replicas(cluster, address), function(name)
      local own = lib.facts(cluster, name)
      return not (own.link == "up" and own.id ~= nil and own.id == id)
    end)
    return lib.without(concat(replicas, cluster.leading), kept)
  end,
}

m.can_replace_primary = func {
  summary = "can_replace_primary(cluster, member) → whether this replica without a link has keys, and the primary has none",
  call = function(cluster, name)
    return contains(cluster.alone, name or "") and (lib.facts(cluster, name).keys or 0) > 0 and
      lib.facts(cluster, cluster.leader).keys == 0
  end,
}

m.primary_choices = func {
  summary = "primary_choices(cluster) → a fix for each primary that could stay, with its evidence",
  call = function(cluster) return sides.choices(cluster, cluster.leading, "redis/resolve", "primary") end,
}

m.stopped_primary = func {
  summary = "stopped_primary(cluster) → a stopped member that would start as a primary, or nil. A replaced one comes last",
  call = function(cluster)
    return lib.last_primary(cluster) or
      (find(cluster.down, function(name) return lib.facts(cluster, name).starts_as == "primary" end))
  end,
}

m.possible_primaries = func {
  summary = "possible_primaries(cluster, member) → the other members that lead, or can lead without quorate's knowledge",
  call = function(cluster, own)
    return filter(lib.without(keys(cluster.members), own), function(name)
      local member = cluster.members[name]
      if member.role == "down" and lib.remembers(member, "replaced") then return false end
      local is_replica = member.role == "alone" or lib.facts(cluster, name).starts_as == "replica"
      return not is_replica or lib.remembers(member, "promotion")
    end)
  end,
}

m.manager = func {
  summary = "manager(cluster) → the program that manages the cluster, such as Sentinel, or nil",
  call = function(cluster)
    local name = find(keys(cluster.members), function(name) return lib.facts(cluster, name).managed_by end)
    return lib.facts(cluster, name).managed_by
  end,
}

return m
