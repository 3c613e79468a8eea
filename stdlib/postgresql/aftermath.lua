-- What a restore changes besides the rows: logical replication, unlogged tables, and the settings of a new machine.
-- `plan` is from postgresql.plan_side, `report` from scripts/side/report.sh, and `objects` from scripts/restore/read-objects.sh.

local loaded, text = library "postgresql/loaded", library "common/text"
local m = {}

local function name_all(one, many, names) return text.plural(#names, one, many) .. " " .. text.few_names(names) end

m.known_objects = func {
  summary = "known_objects(cluster, member, answers) → the `objects` of a running member, or the slots of a stopped one",
  call = function(cluster, name, answers)
    local answer = name and seen(answers or {}, name)
    return answer and answer.ok and seen(answer, "value") or { logical_slots = lib.facts(cluster, name).logical_slots }
  end,
}

m.describe_side_effects = func {
  summary = "describe_side_effects(objects[, report, plan]) → a sentence on slots, unlogged tables and subscriptions, or nil",
  description = "The report replaces what the side copy knows better. Its slots are lost. A dump has the unlogged rows.",
  call = function(objects, report, plan)
    local slots, parts = objects.logical_slots or {}, list{}
    local unlogged, subscriptions = (report or objects).unlogged or {}, (report or objects).subscriptions or {}
    parts[#parts + 1] = slots[1] and "loses the logical " .. name_all("slot", "slots", slots)
    parts[#parts + 1] = not (plan or {}).dumps and unlogged[1] and
      "empties the unlogged " .. name_all("table", "tables", unlogged) or nil
    parts[#parts + 1] = subscriptions[1] and "can disable the " .. name_all("subscription", "subscriptions", subscriptions)
    return parts[1] and "The restore " .. text.names(parts) .. "."
  end,
}

m.may_lose_commits = func {
  summary = "may_lose_commits(plan, facts, report) → false only if the copy has replayed all WAL of the stopped member",
  call = function(plan, facts, report)
    local wal = not plan.is_new_member and not plan.target.text and not facts.was_replica and facts.wal
    return not wal or tonumber(wal.timeline, 16) ~= plan.timeline or (report.position or 0) < wal.last
  end,
}

m.describe_settings = func {
  summary = "describe_settings(result) → sentences on the result of scripts/restore/try-settings.sh",
  call = function(result)
    local taken, differing, unset = result.taken or {}, result.differing or {}, result.unset or {}
    local sentences = list{ taken[1] and "It has " .. text.names(taken) .. " from the backup." or "It keeps its own settings." }
    sentences[#sentences + 1] = differing[1] and "These differ from the server of the backup: " ..
      text.names(differing, 40) .. "."
    sentences[#sentences + 1] = unset[1] and "quorate has nothing for " .. text.names(unset) .. ", so the defaults of the " ..
      "package stay. With them, only local clients can connect."
    return table.concat(sentences, " ")
  end,
}

local function advise_subscribing(names)
  return "The restore has disabled the " .. name_all("subscription", "subscriptions", names) .. ", because a publisher does " ..
    "not send the lost rows again. Decide soon, because its publisher keeps WAL for it until the disk is full. " ..
    "For a complete copy, drop the subscription, empty its tables, and create it again. " ..
    "To accept the gap instead: alter subscription NAME enable"
end

local function advise_archiving(plan)
  local command = plan.archive_command and string.gsub(plan.archive_command, "'", "''") or "COMMAND"
  return "The server of the backup has archived its WAL, but " .. plan.member .. " does not, so new commits have no backup. " ..
    "Add this to its postgresql.conf, restart the server, and take a new backup:\n" ..
    "archive_mode = on\narchive_command = '" .. command .. "'"
end

-- A repository host calls the server itself (https://pgbackrest.org/user-guide.html#repo-host).
m.advise_repository_hosts = func {
  summary = "advise_repository_hosts(plan, site) → what must change there after a restore on a new machine, or an empty text",
  call = function(plan, site)
    if not plan.is_new_member or not (plan.repository_hosts or {})[1] then return "" end
    return "The next backup must reach the new machine. On " .. text.names(plan.repository_hosts) .. ", let pg1-host of the " ..
      "stanza " .. plan.stanza .. " name " .. (site.nodes[plan.member].address or plan.member) .. ", and renew the ssh " ..
      "keys or TLS certificates. Then run there: pgbackrest check --stanza=" .. text.shell_word(plan.stanza)
  end,
}

m.describe_dump_settings = func {
  summary = "describe_dump_settings(plan, report) → what dumps have not restored, or an empty text for another backup",
  call = function(plan, report) return plan.dumps and loaded.describe_settings(plan, report) or "" end,
}

m.list_remaining_work = func {
  summary = "list_remaining_work(cluster, plan, facts, report) → what a person must do after the restore",
  description = "`facts` is the answer of the member before the restore.",
  call = function(cluster, plan, facts, report)
    if plan.dumps then return loaded.list_work(plan, report) end
    local work, subscriptions = list{}, report.subscriptions or {}
    if subscriptions[1] and postgresql.may_lose_commits(plan, facts, report) then work[1] = advise_subscribing(subscriptions) end
    if report.has_archive and not postgresql.has_archive(cluster, plan.member) then work[#work + 1] = advise_archiving(plan) end
    return work
  end,
}

return m
