-- The readings that need root: the server's log, and a container beside the member.

local readings = library "postgresql/readings"
local m = {}

m.members_with_log = func {
  summary = "members_with_log(cluster) → the members whose instance quorate has found, also if it is stopped",
  call = function(cluster) return lib.select_members(cluster, function(name) return lib.facts(cluster, name).env end) end,
}

m.log_env = func {
  summary = "log_env(cluster, member, site_login) → the environment of scripts/read-log.sh",
  why = "Each failover leaves errors of the replication in the logs. They are severe only while the member still has the fault.",
  call = function(cluster, name, site_login)
    local role, facts = cluster.members[name].role, lib.facts(cluster, name)
    local topics = list{}
    if role ~= "following" and role ~= "leading" or facts.replay_paused then topics[#topics + 1] = "link" end
    if postgresql.archiver_trouble(facts) then topics[#topics + 1] = "archive" end
    if role == "leading" then topics[#topics + 1] = "writes" end
    local login = site_login or lib.facts(cluster, cluster.following[1]).login or ""
    return postgresql.env(cluster, name, { STATE = role == "down" and "stopped" or "running", TOPICS = table.concat(topics, " "),
                                           OWN_ROLE = string.match(login, "user=(%S+)") or "" })
  end,
}

m.has_lacked_memory = func {
  summary = "has_lacked_memory(cluster, member) → whether the log has a failed allocation or a kill by the OOM killer",
  call = function(cluster, name) return (readings.known_facts(cluster, name, "server_log") or {}).lacks_memory == true end,
}

-- https://www.postgresql.org/docs/15/app-pgresetwal.html
m.describe_last_resort = func {
  summary = "describe_last_resort(cluster) → the way out for a single server with damaged WAL and no backup, or an empty text",
  call = function(cluster)
    local name = count(cluster.members) == 1 and keys(cluster.members)[1] or nil
    local facts = lib.facts(cluster, name)
    if not facts.env or cluster.members[name].role ~= "down" or facts.lacks_files or facts.is_disk_full then return "" end
    local said = (readings.known_facts(cluster, name, "server_log") or {}).lines or {}
    local function names_damage(line)
      return string.find(line.text, "checkpoint record") or string.find(line.text, "checksum in control file")
    end
    if not facts.crashed and not any(said, names_damage) then return "" end
    local data = facts.env.PGDATA
    return " Without any backup, PostgreSQL has a last resort. It loses the last commits, and can leave tables and indexes " ..
      "inconsistent, so quorate never runs it. First check that the disk of pg_wal is mounted. Copy " .. data .. " and its " ..
      "tablespaces with cp -a. Then run as postgres: " .. facts.env.BIN .. "/pg_resetwal -f " .. data .. ". Keep the clients " ..
      "away, run postgresql/start, and move the data into a new installation with pg_dumpall."
  end,
}

m.members_in_doubt = func {
  summary = "members_in_doubt(cluster, choice) → the stopped or empty members, unless the site has chosen the instance",
  call = function(cluster, choice)
    if choice then return list{} end
    return filter(postgresql.members_with_log(cluster), function(name)
      local facts = lib.facts(cluster, name)
      return facts.is_empty or cluster.members[name].role == "down" and not facts.unfenced_by
    end)
  end,
}

m.find_container = func {
  summary = "find_container(cluster, member) → { cause, remedy } for a container that can be the real server, or nil",
  call = function(cluster, name)
    local found = readings.facts(cluster, name, "container")
    return found.cause and found or nil
  end,
}

return m
