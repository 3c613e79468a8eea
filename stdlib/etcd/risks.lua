-- The readings and the risks in runbooks/etcd/system.yaml.

local m = {}

local month = 30 * 24 * 3600
local most_backup_days = 7 -- as the input max_age of etcd/restore

m.with_certificates = func {
  summary = "with_certificates(cluster) → the members whose settings name a file with a certificate",
  call = function(cluster)
    return lib.select_members(cluster, function(_, facts) return #(facts.certificates or {}) > 0 end)
  end,
}

m.find_ending_certificates = func {
  summary = "find_ending_certificates(cluster, member) → the certificates that have expired or expire soon, in words, or nil",
  why = "Soon means within 30 days, and within a tenth of the lifetime, because programs renew short-lived certificates earlier.",
  call = function(cluster, name)
    local answer, texts, unreadable = cluster.state.certificates[name], {}, nil
    if not answer then return nil end
    if not answer.ok then return { unchecked = trim(answer.stderr) } end
    for i, dates in ipairs(answer.value) do
      if dates.is_unreadable then
        unreadable = { unchecked = "openssl finds no certificate in " .. lib.facts(cluster, name).certificates[i] }
      elseif dates.left and dates.left < math.min(month, dates.lifetime / 10) then
        texts[#texts + 1] = "the certificate " .. lib.facts(cluster, name).certificates[i] ..
          (dates.left < 0 and " expired at " or " expires at ") .. dates.ends
      end
    end
    return texts[1] and table.concat(texts, ", and ") or unreadable
  end,
}

m.find_closed_client_url = func {
  summary = "find_closed_client_url(cluster, member) → { closed, listening } if an advertised client URL refuses connections",
  call = function(cluster, name)
    local answer = cluster.state.client_url[name]
    if not answer then return nil end
    if not answer.ok then return { unchecked = trim(answer.stderr) } end
    return answer.value.closed and answer.value or nil
  end,
}

m.read_backups = func {
  summary = "read_backups(stdout, stderr) → the output of scripts/find-backup.sh as { file, hours, revision, denied, fullest }",
  description = "`file` is the newest backup. `fullest` has the `file`, the `revision` and the Raft `index` of the " ..
    "backup with the most writes. The revision -1 stands for a damaged file. " ..
    "`denied` is a path that this user cannot read.",
  call = function(stdout, stderr)
    local said, denied = lines(stdout), lines(stderr)[1]
    return { file = said[1], hours = tonumber(said[2] or 0), revision = tonumber(said[3] or 0), denied = denied,
             newest_age = said[2] and tonumber(said[2]) * 3600,
             missing = not said[1] and not denied and "Run etcd/backup each day from cron." or nil,
             fullest = { file = said[4], revision = tonumber(said[6] or 0), index = tonumber(said[7] or ""), denied = denied } }
  end,
}

m.known_backup = func {
  summary = "known_backup(reading) → the value of a reading of the backups, with `problem` if some are unknown",
  call = function(reading)
    local backup = reading and seen(reading, "ok") ~= false and seen(reading, "value")
    if not backup then return { problem = "quorate could not read the folder with the backups" } end
    return { file = backup.file, revision = backup.revision, index = backup.index,
             problem = backup.denied and "You have no permission to read " .. backup.denied }
  end,
}

m.find_backup_problem = func {
  summary = "find_backup_problem(cluster, folder) → why etcd/restore would have no recent backup, or nil",
  call = function(cluster, folder)
    if not cluster.leading[1] then return nil end
    local answer = seen(cluster.state.backups, cluster.leading[1])
    -- A risk that is only "not checked" would be silent in cron.
    if not answer or not answer.ok then return "quorate could not read the backups in " .. folder end
    local newest = answer.value
    if newest.denied then return "you have no permission to read " .. newest.denied end
    if not newest.file then return "the folder " .. folder .. " has no backup of this cluster" end
    if newest.revision < 0 then return "the newest backup " .. newest.file .. " is damaged" end
    return newest.hours > most_backup_days * 24 and "the newest backup is " .. newest.hours // 24 .. " days old" or nil
  end,
}

m.advise_existing_state = func {
  summary = "advise_existing_state(cluster, member) → how this member gets initial-cluster-state=existing",
  call = function(cluster, name)
    if lib.facts(cluster, name).layout == "kubeadm" then
      return "Add --initial-cluster-state=existing to the manifest of etcd, on one machine at a time, because this restarts " ..
        "the member. Repeat this after each kubeadm upgrade."
    end
    return "Set initial-cluster-state=existing in its settings (as a variable: ETCD_INITIAL_CLUSTER_STATE). " ..
      "This needs no restart."
  end,
}

m.logs_to_read = func {
  summary = "logs_to_read(cluster) → the members whose installation quorate has found",
  call = function(cluster) return lib.select_members(cluster, function(_, facts) return facts.data end) end,
}

m.is_cut_off = func {
  summary = "is_cut_off(cluster, member) → whether all members run, but this one lacks a leader or a connection",
  why = "Each stop of a member fills the other logs with lost connections. These lines name a cause only if all members run.",
  call = function(cluster, name)
    return not cluster.down[1] and (contains(cluster.alone, name) or (lib.facts(cluster, name).unconnected or 0) > 0)
  end,
}

local function list_running(cluster, except)
  return filter(concat(lib.working(cluster), cluster.alone), function(name) return name ~= except end)
end

m.list_client_urls = func {
  summary = "list_client_urls(cluster, member) → the URLs that the other working members advertise for other machines, as words",
  call = function(cluster, name)
    local others = filter(lib.working(cluster), function(other) return other ~= name end)
    return table.concat(filter(map(others, function(other) return lib.facts(cluster, other).client_url or "" end), function(url)
      return string.find(url, "^https?://%S+$") and not any({ "//localhost:", "//127.", "//[::1]", "//0.0.0.0" }, function(own)
        return string.find(url, own, 1, true)
      end)
    end), " ")
  end,
}

m.members_to_probe = func {
  summary = "members_to_probe(cluster) → the running members, if one of them lacks a leader or a connection to another one",
  call = function(cluster)
    local running = filter(list_running(cluster), function(name) return lib.facts(cluster, name).peer end)
    local is_cut = any(running, function(name)
      return contains(cluster.alone, name) or (lib.facts(cluster, name).unconnected or 0) > #cluster.down
    end)
    return is_cut and running[2] and running or list{}
  end,
}

m.list_peer_urls = func {
  summary = "list_peer_urls(cluster, member) → the input of scripts/read-peer-ports.sh",
  call = function(cluster, name)
    return table.concat(map(list_running(cluster, name), function(other)
      return other .. " " .. (lib.facts(cluster, other).peer or "-") .. "\n"
    end))
  end,
}

-- Whether the member has reached the peer port of the other one, or nil.
local function has_reached(cluster, name, other)
  local answer = seen(seen(cluster.state or {}, "peer_ports") or {}, name)
  if answer and answer.ok then return (seen(answer, "value") or {})[other] end
end

m.find_closed_peer_port = func {
  summary = "find_closed_peer_port(cluster, member) → the other running members as a text, if they all miss its peer port",
  call = function(cluster, name)
    local others = contains(list_running(cluster), name) and list_running(cluster, name) or {}
    local is_missed = others[1] and all(others, function(other) return has_reached(cluster, other, name) == false end)
    return is_missed and library "common/text".few_names(others) or nil
  end,
}

m.lacks_connection = func {
  summary = "lacks_connection(cluster, member) → whether all voters work, but this one is not connected to all of them",
  why = "A follower needs only the leader, so a firewall between two followers has no effect until a recovery.",
  call = function(cluster, name)
    local facts = lib.facts(cluster, name)
    local closed = filter(list_running(cluster), function(other) return etcd.find_closed_peer_port(cluster, other) end)
    return (facts.unconnected or 0) > #closed and not contains(closed, name) and
      #lib.working(cluster) >= (facts.voters or count(cluster.members))
  end,
}

return m
