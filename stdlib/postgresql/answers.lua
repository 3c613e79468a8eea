-- Reads the answers of the members.

local sources = library "clusters/sources"
local m = {}

local script_variables = { "UNIT", "BIN", "CONFIG", "PGDATA", "PGPORT", "PGHOST" }

-- The parameter masks the unit until the next boot (systemd-debug-generator(8)), so a rejoin could not start the server.
-- An empty recovery.conf is a fence that the rejoin removes.
local function describe_safe_boot(env, has_guard)
  local guard = has_guard and "If it has the boot guard, and reaches a member within 60 s, it fences itself. " or ""
  return env.UNIT and env.PGDATA and guard .. "Boot it once with the kernel parameter systemd.mask=" ..
    string.gsub(env.UNIT, "%.service$", "") .. ".service, create the empty file " .. env.PGDATA .. "/recovery.conf as a " ..
    "fence, and reboot without the parameter."
end

-- The states of pg_controldata in which a primary can have stopped. Any other state belongs to a replica or a restore.
local stops = { ["shut down"] = "clean", ["in production"] = "crash", ["shutting down"] = "clean",
                ["in crash recovery"] = "crash" }

-- Adds what `repair` needs to start a stopped primary first. `start` is missing if the unit cannot be the way to start it.
local function add_start(facts)
  facts.starts_as = facts.was_replica and "replica" or "primary"
  if facts.was_replica or facts.is_restoring or facts.is_disk_full or not (facts.start or facts.unfenced_by) then return end
  facts.last_stop = stops[facts.cluster_state]
  facts.started_by = facts.last_stop and "postgresql/start"
  facts.data_end = facts.wal and facts.wal.last
end

-- A server that does not answer has one fault, and its disk is a part of the reason.
local function add_disk_trouble(facts)
  local trouble = postgresql.disk_trouble(facts)
  if not trouble then return end
  facts.is_disk_full = true
  facts.reason = (facts.reason and facts.reason .. ". " or "") .. "The folder " .. trouble[1]
end

m.parse_member = func {
  summary = "parse_member(answer[, site, member]) → the answer of a member, with only the known variables in its `env`",
  why = "Steps of root get this environment, so the user postgres must not choose its names.",
  call = function(answer, site, name)
    local facts = copy(answer)
    if type(facts) == "table" and facts.env then
      facts.env = filter(facts.env, function(_, variable) return contains(script_variables, variable) end)
      facts.safe_boot = facts.primary and describe_safe_boot(facts.env, facts.has_guard) or nil
      facts.database = string.match(facts.history or "", "^(%d+):")
      if facts.primary == nil then add_disk_trouble(facts) end
      facts.refuses_writes = postgresql.refuses_writes(facts) or nil
      facts.outside_source = sources.find_outside(site, facts.source)
      facts.client_risks = facts.primary ~= nil and list{ "databases", "damage" } or nil
      if postgresql.has_only_local_addresses(facts) then facts.listens_locally = true end
      facts.client_failures = postgresql.list_client_failures(facts, site and site.nodes[name].address)
      if facts.cluster_state then add_start(facts) end
      -- A stopped server has no history if it lacks a readable control file, or all WAL files.
      facts.crashed = facts.primary == nil and (facts.has_no_fence or facts.unfenced_by) and not facts.history and
        not facts.is_unreadable or nil
      facts.failing_risks = postgresql.archiver_trouble(facts) and list{ "archiver" } or nil
    end
    return facts
  end,
}

m.facts = func {
  summary = "facts(cluster, member) → what the member has reported about itself, or an empty map",
  call = lib.facts,
}

m.extend = func {
  summary = "extend(variables, more) → one map with the variables of both, for `env`",
  call = function(variables, more)
    local all = copy(variables)
    for name, value in pairs(more or {}) do all[name] = value end
    return all
  end,
}

m.env = func {
  summary = "env(cluster, member[, more]) → the variables with which a script finds the member's instance, and `more`",
  call = function(cluster, name, more) return postgresql.extend(lib.facts(cluster, name).env or {}, more) end,
}

m.link_env = func {
  summary = "link_env(cluster, member, primary, site) → the `env` of the member, with the name and the address of the primary",
  call = function(cluster, name, primary, site)
    return postgresql.env(cluster, name, { PRIMARY = postgresql.address(cluster, primary, site), PRIMARY_NAME = primary })
  end,
}

m.environments = func {
  summary = "environments(cluster) → the `env` of each member by its name, which is empty without an answer",
  call = function(cluster)
    local found = {}
    for _, name in ipairs(keys(cluster.members)) do found[name] = copy(lib.facts(cluster, name).env or {}) end
    return found
  end,
}

m.manager = func {
  summary = "manager(cluster) → the program that manages a member, such as Patroni, or nil",
  call = function(cluster)
    local managed = lib.select_members(cluster, function(name) return lib.facts(cluster, name).managed_by end)
    return lib.facts(cluster, managed[1]).managed_by
  end,
}

m.address = func {
  summary = "address(cluster, member, site) → the host and the port of the member, as in a connection string",
  call = function(cluster, name, site)
    return "host=" .. site.nodes[name].address .. " port=" .. (cluster.members[name].value.env.PGPORT or 5432)
  end,
}

m.delayed = func {
  summary = "delayed(cluster, members) → the members that delay their replay on purpose",
  call = function(cluster, names) return filter(names, function(name) return lib.is_delayed(cluster, name) end) end,
}

m.undelayed = func {
  summary = "undelayed(cluster, members) → the members that do not delay their replay",
  call = function(cluster, names) return filter(names, function(name) return not lib.is_delayed(cluster, name) end) end,
}

return m
