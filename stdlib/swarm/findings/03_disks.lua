-- The findings about engines that do not use the data that their machines have.

local data_root, startup, text = library "swarm/data_root", library "swarm/startup", library "common/text"
local findings = {}

local function describe(s, names, what, consequence)
  local signs = map(take(names, 5), function(name) return data_root.list_signs(name, s.engines[name]) end)
  return { what = what, evidence = concat(concat(table.unpack(signs)), list{ consequence }) }
end

local function is_spare(s, name)
  return swarm.has_quorum(s) and not library "swarm/places".all(s)[name] and
    not any(s.nodes, function(n) return n.name == name end)
end

findings.data_elsewhere = finding {
  summary = "The disk of an engine is not mounted, or the engine uses another data root",
  description = "Such a machine looks empty, but its old state can return. So it counts as silent, and a forced cluster or a " ..
    "restore needs its attestation. quorate reads fstab, the mount units in /etc/systemd/system, and the usual data roots.",
  causes = { "A disk with the option nofail was missing at the boot.",
             "Docker was installed a second time, for example as a snap.", "daemon.json has lost its data-root." },
  remedy = "Mount the disk, or correct the data root. quorate repair then restarts the engine. This loses nothing.",
  severity = "fault",
  is_cause = true,
  needs = { "swarm" },
  when = function(state)
    local s, r = state.swarm, list{}
    if library "swarm/applications".explain_engines(state) then return nil end
    local missing = keys(filter(s.engines, data_root.is_missing))
    if #missing > 0 then
      r[1] = describe(s, missing, "Docker on " .. text.few_names(missing) .. " does not have its data",
                      "The data can be intact. Do NOT run docker swarm init or join there")
      r[1].advice = data_root.advise(s.engines, missing) .. ". Then run quorate diagnose again"
      r[1].severity = all(missing, function(name) return is_spare(s, name) end) and "warning" or nil
    end
    local members = keys(filter(s.engines, function(e) return e.elsewhere and e.answers end))
    if #members > 0 then
      r[#r + 1] = describe(s, members, "Docker on " .. text.few_names(members) .. " runs without its disk",
                           "The present data is on the disk below. A mount hides it, and the engine then starts with other data")
      r[#r].severity = "warning"
      r[#r].advice = "Find out which disk has the right data. If it is the present one, remove the entry, so that no reboot " ..
        "mounts the other"
    end
    local late = keys(filter(s.engines, "has_unused_disk"))
    r[#r + 1] = late[1] and { severity = "warning", what = "Docker on " .. text.few_names(late) .. " does not use its disk",
      evidence = list{ "The disk was mounted after the start of the engine, and has the state of another node" },
      advice = "Find out which state is right before the next start of the engine, which takes that of the disk" }
    return r
  end,
}

findings.old_state = finding {
  summary = "A machine is in no swarm, but its disk has the state of a node that the swarm has dropped",
  causes = { "Its disk has returned after a forced cluster, a restore or the removal of the node." },
  remedy = "Do not restart its engine, because old managers can revive the old swarm. Run swarm/reset-node, which keeps a copy.",
  severity = "fault",
  is_cause = true,
  needs = { "swarm" },
  when = function(state)
    local s = state.swarm
    if not swarm.has_quorum(s) or s.split or s.others then return nil end
    local names = keys(filter(s.engines, function(e, name)
      return e.local_state == "inactive" and e.startup and not startup.is_current(s, e) and
        not any(s.managers, function(m) return m.name == name end) -- swarm.stale_record has the way for a member of Raft
    end))
    if #names == 0 then return nil end
    return list{ { what = text.few_names(names) .. text.plural(#names, " has", " have") .. " the state of a node that the " ..
                     "swarm has dropped", fix = library "swarm/repairs".reset(names),
                   evidence = list{ "Do NOT restart Docker there. Old managers can revive the old swarm",
                                    "The reset keeps the volumes, and a copy of the swarm folder" } } }
  end,
}

return findings
