-- Titles, notes and messages of runbooks that several runbooks share, or that depend on a condition.

local sentences = {}

sentences.describe_lacking_services = func {
  summary = "describe_lacking_services(swarm) → \"Services with too few running tasks: web 3/4\"",
  call = function(s) return "Services with too few running tasks: " .. table.concat(swarm.lacking_services(s), ", ") end,
}

sentences.describe_even_number = func {
  summary = "describe_even_number(n) → a sentence that says why the even number n of managers is not useful",
  call = function(n)
    return "An even number of managers (" .. n .. ") tolerates no more failures than the odd number below it (" .. n - 1 .. ")."
  end,
}

sentences.describe_even_swarm = func {
  summary = "describe_even_swarm(swarm) → sentences for a run that ends with an even number of managers. They include " ..
    "advice_for_managers",
  call = function(s)
    local n = s.quorum.voters
    return "The swarm has " .. n .. " managers. This even number tolerates no more failures than the odd number below it (" ..
      n - 1 .. ")." .. swarm.advice_for_managers(s)
  end,
}

sentences.describe_disagreement = func {
  summary = "describe_disagreement() → sentences for a run after which managers_agree is false",
  call = function()
    return "The swarm is not healthy yet. Not every manager that answers names the same leader, or the leader does not reach " ..
      "every manager, or an engine is pending or has an error. Run " .. suggest("diagnose") .. " to find the cause."
  end,
}

sentences.describe_missing_managers = func {
  summary = "describe_missing_managers(swarm) → the missing managers, as a text, or \"the other managers\" if they are not known",
  call = function(s)
    local lost = swarm.lost_managers(s)
    return #lost > 0 and table.concat(lost, ", ") or "the other managers"
  end,
}

sentences.describe_too_few_managers = func {
  summary = "describe_too_few_managers(swarm, wanted, attested) → sentences for a recovery that ends with too few managers. " ..
    "They include advice_for_managers, and say that the attested machines must stay off",
  call = function(s, wanted, attested)
    local keep_off = " Keep " .. table.concat(attested, ", ") .. " switched off until you have renamed the folder swarm in " ..
      "their Docker data root. With this data, they could form a second swarm."
    return "The swarm has only " .. s.quorum.voters .. " of " .. wanted .. " managers." ..
      swarm.advice_for_managers(s, wanted) .. (#attested > 0 and keep_off or "")
  end,
}

sentences.describe_record = func {
  summary = "describe_record(swarm, node_id) → record_contents as a note, such as \"It has the label zone=b\", or nil",
  call = function(s, id)
    local first, rest = string.match(swarm.record_contents(s, id), "^ %((.)(.*)%)$")
    return first and string.upper(first) .. rest
  end,
}

sentences.label_command = func {
  summary = "label_command(name, labels) → the command that gives a node these labels",
  call = function(name, labels)
    local quote = library "common/text".shell_word
    local options = map(keys(labels), function(key) return " --label-add " .. quote(key .. "=" .. tostring(labels[key])) end)
    return "docker node update" .. table.concat(options) .. " " .. quote(name)
  end,
}

sentences.last_change_warning = func {
  summary = "last_change_warning(swarm, survivor, keep) → a note for a force that leaves the Raft log as it is, or nil",
  call = function(s, survivor, keep)
    if keep and swarm.can_copy_directory(s, survivor) then return nil end
    return "The last change before a power cut can be lost, even if " .. survivor .. " had it"
  end,
}

sentences.forcing_warnings = func {
  summary = "forcing_warnings(swarm, survivor) → a list of notes for the step that forces a new cluster: a missing copy of " ..
    "the swarm folder, and preflight_warnings",
  call = function(s, survivor)
    local notes = list{}
    if not swarm.can_copy_directory(s, survivor) then notes[1] = "quorate cannot read its swarm folder and makes NO copy" end
    local blocked = library "swarm/reach".blocked_machines(s, survivor)
    notes[#notes + 1] = #blocked > 0 and library "common/text".few_names(blocked) .. " cannot connect to " .. survivor ..
      ", and so cannot join" or nil
    for _, warning in ipairs(swarm.preflight_warnings(s)) do notes[#notes + 1] = "Warning: " .. warning end
    return notes
  end,
}

sentences.instead_of_survivor = func {
  summary = "instead_of_survivor(swarm, name) → { text, fix } for a survivor that is not a manager that answers",
  call = function(s, name)
    local fix = { advice = "If no old manager can start, restore a backup", runbook = "swarm/restore",
                  inputs = { file = "FILE" } }
    if #swarm.survivors(s) > 0 then
      fix = { advice = "Choose a manager that answers", runbook = "swarm/recover-quorum",
              inputs = { survivor = swarm.best_survivor(s) } }
    end
    return { fix = list{ fix }, text = swarm.describe_engine(s, name) ..
      ". A new cluster can be forced only on a manager that answers. " ..
      (library "swarm/startup".danger(s, name) or "Start the engine of an old manager") .. "." }
  end,
}

sentences.describe_autolock = func {
  summary = "describe_autolock(survivor, state) → why quorate does not force a new cluster if autolock_state is \"on\" or " ..
    "\"unknown\", and what to do instead",
  call = function(survivor, state)
    if state == "on" then
      return "The swarm is autolocked, so a new cluster can be forced on " .. survivor .. " only with the unlock key. The key " ..
        "begins with SWMKEY-1-. Unlock a majority of the old managers instead, if you can start them."
    end
    return "quorate cannot find out on " .. survivor .. " whether the swarm is autolocked. Forcing a new cluster would make " ..
      "the engine of an autolocked swarm inactive. If the swarm is autolocked, quorate needs the unlock key, and " ..
      "an ssh:// URL for root on " .. survivor .. " in the site file."
  end,
}

sentences.describe_missing_engines = func {
  summary = "describe_missing_engines(swarm, nodes, names) → what to do if without_engine is not empty for the input join",
  call = function(s, nodes, names)
    return "quorate cannot join a machine without its engine. Add the engine of " ..
      table.concat(swarm.without_engine(s, nodes, names), ", ") .. " to the site file, or change the input join."
  end,
}

sentences.describe_old_addresses = func {
  summary = "describe_old_addresses(swarm, addresses) → the old addresses that must be added, such as \"10.0.0.1 on node1\". " ..
    "addresses: see address_changes",
  call = function(s, addresses)
    local moved = filter(swarm.address_changes(s, addresses).nodes, function(x) return x.old ~= x.address end)
    return table.concat(map(moved, function(x) return x.old .. " on " .. x.name end), ", ")
  end,
}

sentences.unattested_managers = func {
  summary = "unattested_managers(lost, attested) → { names, text } for the managers in `lost` of address_changes that could " ..
    "return, and have no attestation",
  call = function(lost, attested)
    local open = filter(lost, function(x) return x.may_return and not contains(attested, x.name) end)
    local places = map(open, function(x) return "The manager " .. x.name .. " is " .. x.last_seen .. ". " end)
    return { names = map(open, "name"),
             text = table.concat(places) .. "Start it first, and write its new URL into the site file." }
  end,
}

sentences.rejoin_loss = func {
  summary = "rejoin_loss(swarm, item) → a list of notes for an item of new_managers that leaves: task_loss, and its risk",
  call = function(s, item)
    local loss = swarm.task_loss(s, item.name)
    return list{ loss, item.risk and not string.find(loss, item.risk, 1, true) and item.risk or nil }
  end,
}

sentences.copy_of = func {
  summary = "copy_of(swarm, name) → the path of the copy; the default of swarm.copy_directory, " ..
    "such as \"/var/lib/docker/swarm.quorate-*\"",
  call = function(s, name) return s.engines[name].root_dir .. "/swarm.quorate-*" end,
}

sentences.describe_copy = func {
  summary = "describe_copy(swarm, name) → the swarm folder to a new folder beside it; \"node1's swarm folder to \" and copy_of",
  call = function(s, name) return name .. "'s swarm folder to " .. swarm.copy_of(s, name) end,
}

-- ---- backups ----

sentences.unlock_key_warning = func {
  summary = "unlock_key_warning(swarm) → a note for the backup of an autolocked swarm, or nil",
  call = function(s)
    if seen(s.cluster, "autolock") ~= "on" then return nil end
    return "The swarm is autolocked. A restore needs the unlock key, so store this key separately (docker swarm unlock-key -q)"
  end,
}

sentences.describe_failed_backup = func {
  summary = "describe_failed_backup(node, not_stopped, archived) → why swarm/backup did not succeed, without a full stop",
  call = function(node, not_stopped, archived)
    if not_stopped then return "No backup was made, because the swarm would have lost its quorum" end
    if archived then return "The backup was made, but the engine of " .. node .. " does not answer" end
    return "The backup is not complete, because the archive step did not succeed"
  end,
}

sentences.describe_unreadable = func {
  summary = "describe_unreadable(backup) → why quorate cannot read this result of docker.archive, and what to do",
  call = function(backup)
    return backup.why .. (backup.encrypted and ". Decrypt it first: gpg --decrypt BACKUP > FILE" or
      ". Check the file, or name another file (--input file=FILE).")
  end,
}

sentences.describe_site_address = func {
  summary = "describe_site_address(node) → \"the address 10.0.0.1\" or \"no address in the site file\". " ..
    "node: a value of site.nodes",
  call = function(node) return node.address and "the address " .. node.address or "no address in the site file" end,
}

sentences.describe_unlocking = func {
  summary = "describe_unlocking(backup, node) → a note that says how to unlock the restored manager, or nil without autolock",
  call = function(backup, node)
    if not backup.unlock_key then return nil end
    return "The swarm was autolocked, so run docker swarm unlock on " .. node ..
      ". Use the unlock key that was valid when the backup was made"
  end,
}

return sentences
