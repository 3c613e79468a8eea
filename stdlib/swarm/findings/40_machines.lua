-- The faults and risks of the machines of a swarm: certificates, clocks and disks.

local names_text, plural = library "common/text".few_names, library "common/text".plural
local leaderless, trouble = library "swarm/leaderless", library "swarm/trouble"
local findings = {}

-- By default, each node renews its certificate every three months (https://docs.docker.com/engine/swarm/how-swarm-mode-works/pki/). quorate assumes that the
-- renewal happens long before the expiry. So if a certificate expires soon, its renewal has failed.
local soon = 14 * 24 * 60 * 60 * 1000 -- ms

-- A node that is ready still has a connection to the managers, so it does not have to leave the swarm. Its certificate may only seem expired because a clock is
-- wrong.
local function is_ready(s, name)
  return any(s.nodes, function(n) return n.name == name and not n.ghost and n.state == "ready" end)
end

-- Whether the only swarm with a quorum has no record of this engine.
local function is_stranger(s, e) return swarm.has_quorum(s) and not s.others and e.node_id ~= nil and s.nodes[e.node_id] == nil end

findings.certificate = finding {
  summary = "The certificate of a node has expired or expires soon",
  causes = {
    "The node was off or could not reach the managers when it had to renew its certificate.",
    "The clock of a machine is wrong.",
  },
  remedy = "Correct the clocks and the network, and restart the engine. If the certificate is still too old, use " ..
    "swarm/renew-certificates.",
  severity = "fault",
  needs = { "swarm" },
  when = function(state, now)
    local s, r, blind = state.swarm, list{}, list{}
    local today, refused = swarm.parse_time(now), swarm.expired_nodes(s)
    for name, e in pairs(s.engines) do
      local text = e.answers and seen(e, "cert_expires")
      local ends = text and swarm.parse_time(text)
      if contains(refused, name) then
        local found = { what = "The certificate of " .. name .. " has expired", evidence = list{ lib.own_words(tostring(e.error)) },
                        fix = { runbook = "swarm/renew-certificates" } }
        if leaderless.has_no_manager(s) then
          found.advice, found.fix = leaderless.restore_advice(state, now)
        elseif swarm.obstacle_to_joining(s) ~= "" then
          found.advice, found.fix = swarm.obstacle_to_joining(s), nil
        -- its certificate belongs to no record of this swarm
        elseif swarm.has_quorum(s) and #swarm.node_records(s, list{ name }) ~= 1 then
          found.fix = { runbook = "swarm/reset-node", inputs = { nodes = list{ name } } }
        end
        r[#r + 1] = found
      elseif ends and today and ends - today < soon then
        local over = ends <= today
        r[#r + 1] = { severity = over and "fault" or "warning",
                      what = "The certificate of " .. name .. (over and " has expired" or " expires in less than 14 days"),
                      evidence = list{ (over and "It was" or "It is") .. " valid until " .. text .. ". The swarm has not renewed it" },
                      advice = "Check that " .. name .. " reaches the managers, and that the clocks are right. Then restart the engine of " .. name,
                      fix = { runbook = "swarm/renew-certificates",
                              inputs = over and not is_ready(s, name) and { expired = list{ name } } or nil } }
        if is_stranger(s, e) then
          r[#r].advice, r[#r].fix = name .. " is not a node of this swarm. Only its own swarm can renew the certificate", nil
        end
      elseif e.answers and e.local_state ~= "inactive" and not ends then
        blind[#blind + 1] = name
      end
    end
    if #blind == 0 then return r end
    return r, list{ "when the " .. plural(#blind, "certificate", "certificates") .. " of " .. names_text(sorted(blind)) ..
                    plural(#blind, " expires", " expire") .. ", because quorate cannot read files there" }
  end,
}

-- → the values of a field by the name of the engine, and the engines that answer but lack this value
local function read_engines(s, field)
  local found, blind = {}, list{}
  for name, e in pairs(filter(s.engines, "answers")) do
    found[name] = seen(e, field)
    if not found[name] then blind[#blind + 1] = name end
  end
  return found, blind
end

local most_apart = 5000 -- ms

findings.clock = finding {
  summary = "The clocks of the machines differ",
  causes = { "The clock of a machine differs by more than 5 s from the others, usually because it has no time server." },
  remedy = "Set the clock, and synchronize it with a time server (NTP). An engine with a wrong clock can refuse valid " ..
    "certificates.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local r, offsets, blind = list{}, read_engines(state.swarm, "clock_offset_ms")
    -- The clock of quorate's own machine can be wrong, too. So quorate compares each clock with the median of the clocks.
    local middle = sorted(values(offsets))[(count(offsets) + 1) // 2]
    for name, ms in pairs(offsets) do
      local apart = ms - middle
      if apart > most_apart or apart < -most_apart then
        local size = apart < 0 and -apart or apart
        local text = size >= 7200000 and (size + 1800000) // 3600000 .. " hours" or size // 1000 .. " s"
        r[#r + 1] = { what = "The clock of " .. name .. " is " .. text .. (apart < 0 and " behind" or " ahead of") ..
                        " the others",
                      advice = "Set the clock of " .. name .. ", and synchronize it with a time server (NTP). " ..
                        "An engine with a wrong clock can refuse valid certificates" }
      end
    end
    return r, #blind > 0 and list{ plural(#blind, "the clock of ", "the clocks of ") .. names_text(blind) } or nil
  end,
}

-- → a finding about the space or the inodes of an engine that has `percent` of its disk free, or nil
local function judge_disk(name, e, percent)
  local is_full = (e.disk_low_mib or trouble.full_mib) < trouble.full_mib
  local lacks_inodes = (e.inodes_low or trouble.few_inodes) < trouble.few_inodes
  local what, command = name .. " has only " .. percent .. " % of its disk free", "df -h"
  if is_full then
    what = "The disk of " .. name .. " is full"
  elseif lacks_inodes or e.inodes_low and percent >= 10 then
    local number = lacks_inodes and "no" or "only " .. e.inodes_low
    what, command = "The disk of " .. name .. " has " .. number .. " free inodes", "df -i"
  elseif percent >= 10 then
    return nil
  end
  return { what = what, severity = (is_full or lacks_inodes) and e.local_state == "active" and "fault" or nil,
           advice = "Delete unneeded files on " .. name .. " (" .. command .. (e.root_dir and " " .. e.root_dir or "") ..
             "), but keep the folder swarm. An engine with a full disk cannot store its state" }
end

findings.disk = finding {
  summary = "The disk of an engine is full or nearly full",
  causes = {
    "Less than 10 % of the disk is free. Images, logs of containers and volumes often fill it.",
    "Less than 5 % of its inodes are free, because it has many small files.",
  },
  remedy = "Delete unneeded files, or enlarge the disk. A full disk is a fault, because the engine cannot store its state.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    local r, percents, blind = list{}, read_engines(s, "disk_free_percent")
    for name, percent in pairs(percents) do
      r[#r + 1] = not trouble.find_disk_problem(s, name) and judge_disk(name, s.engines[name], percent) or nil
    end
    return r, #blind > 0 and list{ "the free disk space of " .. names_text(blind) } or nil
  end,
}

findings.engine_failing = finding {
  summary = "An engine runs, but its disk keeps it from working in the swarm",
  description = "quorate reads the log and the disk of the engine over ssh.",
  causes = { "The disk is full, has no free inodes, is read-only, or has errors." },
  remedy = "Free space or repair the disk. The engine then continues by itself, with its state.",
  severity = "fault",
  is_cause = true,
  needs = { "swarm" },
  when = function(state)
    local s, r = state.swarm, list{}
    local function add(names, what, wait)
      if #names == 0 then return end
      r[#r + 1] = { what = what, evidence = trouble.list_errors(s, names), advice = trouble.advise(s, names), wait = wait }
    end
    local names, recovering = trouble.list_disk_problems(s), trouble.list_recovering(s)
    add(names, lib.sentences(map(take(names, 5), function(name)
      return name .. " does not work in the swarm, because " .. trouble.find_disk_problem(s, name).what
    end)))
    add(recovering, names_text(recovering) .. plural(#recovering, " has free disk space again, but does",
                                                     " have free disk space again, but do") .. " not work yet",
        { text = "the next try of the engine", timeout = "45s" })
    local unread = trouble.list_unread(s)
    return r, unread[1] and list{ "the log and the disk of " .. names_text(unread) .. ", because this needs ssh for root" }
  end,
}

findings.old_error = finding {
  summary = "A manager works again, but still reports the state error",
  causes = { "The swarm component of the engine has ended and started again, for example on a full disk." },
  remedy = "Restart the engine when its tasks may stop for a moment.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    return map(keys(filter(state.swarm.engines, "has_old_error")), function(name)
      return { what = name .. " works again, but docker info still shows the swarm state error",
               advice = "This ends with the next restart of its engine, which is not urgent" }
    end)
  end,
}

findings.next_start = finding {
  summary = "A running engine would fail at its next start",
  see = { "https://github.com/docker/docs/issues/16059", "https://github.com/moby/moby/pull/50467" },
  causes = { "daemon.json has live-restore, or the firewall-backend nftables without the feature swarm-nftables.",
             "daemon.json has a mistake, or repeats an option of the unit." },
  remedy = "Correct the settings. The engine needs no restart.",
  severity = "warning",
  needs = { "swarm" },
  when = function(state)
    local r = list{}
    for name, e in pairs(state.swarm.engines) do
      local problem, advice = library "swarm/startup".restart_problem(name, e)
      if problem then r[#r + 1] = { what = problem, advice = advice } end
    end
    return r
  end,
}

return findings
