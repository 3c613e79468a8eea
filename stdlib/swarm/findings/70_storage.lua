-- The risks for the data of a swarm: the size of its store, and the age of its backups.

local products = library "products"
local findings = {}

-- The leader sends its snapshot to each new manager. With engines from before September 2017, the transfer fails if the snapshot exceeds 4 MiB
-- (https://github.com/moby/swarmkit/issues/2374). With later engines, the transfer can fail if the snapshot has a few hundred MB
-- (https://github.com/moby/swarmkit/issues/3113).
local function most_bytes(version) return products.not_older(version, "17.09.0") == false and 3 << 20 or 100 << 20 end

findings.store_too_large = finding {
  summary = "The store of the swarm is so large that new managers may not be able to join",
  description = "quorate reads the size of the leader's newest snapshot, and warns above 100 MiB. For engines before 17.09, it warns above 3 MiB.",
  see = { "https://github.com/moby/swarmkit/issues/2374", "https://github.com/moby/swarmkit/issues/3113" },
  causes = { "The swarm has many services, configs, secrets or old tasks." },
  remedy = "Remove unused objects, and keep fewer old tasks (docker swarm update --task-history-limit 1). The warning stays " ..
    "until the swarm writes its next snapshot.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local e, name = lib.engine_of(state.swarm, state.swarm.leader or "")
    if not e then return nil end
    local bytes, why = seen(e, "snapshot_bytes")
    if not bytes then return nil, why and list{ "the size of the swarm's store (" .. why .. ")" } end
    if bytes <= most_bytes(e.version) then return nil end
    return list{ { what = "The size of the swarm's store is " .. (bytes >> 20) .. " MiB, so new managers may not be able to join",
                   evidence = list{ "This is the size of the newest snapshot on " .. name },
                   advice = "Remove unused services, configs and secrets, and keep fewer old tasks (docker swarm update --task-history-limit 1). " ..
                     "This warning stays until the swarm writes its next snapshot" } }
  end,
}

findings.backup_missing = finding {
  summary = "The swarm has no recent backup that can be read",
  description = "The key `backups` of the site sets the backup folder and the maximum age in days.",
  causes = { "The backup folder has no backup of the swarm, or the newest one is too old or damaged." },
  remedy = "Run swarm/backup now, and then regularly.",
  severity = "warning",
  needs = { "swarm", "backup_folder" },
  when = function(state, now)
    if #swarm.abandoned_workers(state.swarm) > 0 then return nil end -- see swarm.replaced
    return library "common/upkeep".find_missing_backup(state, now, "swarm", "the swarm", ".tar.gz")
  end,
}

return findings
