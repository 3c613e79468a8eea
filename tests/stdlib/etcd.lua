-- The decisions of runbooks/etcd. Each function has a table of cases.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local D = require "mocks.decisions"
local cases, none = D.cases_for("etcd", { "members", "recovery", "survivor", "histories", "risks" }), D.none

-- Three members with these roles. All have the revision 7, in a cluster that began at the time 100.
local function with_roles(...)
  local base = { kind = "majority", has_history = true, members = {} }
  for i, role in ipairs { ... } do
    base.members["e" .. i] = { role = role, position = 7, history = "etcd", value = {
      revision = 7, peer = "http://e" .. i, peers = { "http://e1", "http://e2", "http://e3" }, data = "/var/lib/etcd",
      wal = "/wal", cluster = "c1", born = 100, founded = 100, restored = false, lacks = {}, minor = 5,
      db_mib = 20, free_mib = 900 } }
  end
  return function(changes) return D.cluster(base, changes) end
end
local healthy, one_down = with_roles("leading", "following", "following"), with_roles("leading", "following", "down")
local lost, stopped = with_roles("alone", "down", "down"), with_roles("down", "down", "down")
local split = with_roles("leading", "leading", "following")
local gone = { role = "down", unreachable = true }

local function log(term, index) return { term = term, index = index } end

-- The changes for members whose cluster began later, without data.
local function later(names, changes)
  changes = changes or {}
  for name in names:gmatch("%S+") do changes[name .. ".value.born"], changes[name .. ".value.founded"] = 200, 200 end
  return changes
end

cases("facts", { { "an answer", "{peer=p}", healthy { ["e1.value"] = { peer = "p" } }, "e1" },
                 { "no answer", "{}", lost { e2 = gone }, "e2" }, { "no member", "{}", healthy(), nil } })
local lacking = healthy { ["e2.value.lacks"] = { client = "no etcdctl" },
                          ["e3.value.lacks"] = { start = "masked", client = "old" } }
cases("lack", { { "nothing is missing", "nil", lacking, "e1", "start", "client" },
                { "the second kind of work", "no etcdctl", lacking, "e2", "start", "client" },
                { "the first reason wins", "masked", lacking, "e3", "start", "client" } })
cases("first_lacking", { { "in the order of the list", "e3", lacking, { "e1", "e3", "e2" }, "client" },
                         { "other work", "nil", lacking, { "e1", "e2" }, "start" } })
cases("first_with", { { "a stray", "e2", healthy { ["e2.value.stray"] = true }, "stray" },
                      { "none", "nil", healthy(), "stray" } })
local function with_new_urls(names, changes)
  changes = changes or {}
  for name in names:gmatch("%S+") do changes[name .. ".value.old_peer"] = "http://old" end
  return changes
end
cases("with_new_address", { { "two members", "{e1 e3}", healthy(with_new_urls "e1 e3") }, { "none", "{}", healthy() } })
local with_ids = healthy { ["e1.value.member_ids"] = { "a", "b" }, ["e2.value.member_id"] = "b", ["e3.value.member_id"] = "c" }
cases("are_listed", { { "a member", "true", with_ids, { "e2" } }, { "a removed one", "false", with_ids, { "e2", "e3" } } })
local tight = healthy { ["e1.value.spare_kib"] = 150 * 1024 }
cases("describe_room", {
  { "a fifth stays free", "", tight, "e1", 150 }, { "an old answer", "", tight, "e2", 151 },
  { "less", "Its old data stays, so less than a fifth of the disk of /var/lib/etcd stays free. Move this copy away soon",
    tight, "e1", 151 },
})
cases("describe_copies", {
  { "a copy between messages", "/d/member.before-1 has the old data (62M). To read it: quorate plan etcd/read-copy " ..
      "--input copy=/d/member.before-1 --input node=e1", "It has 3 keys.\n62M\t/d/member.before-1\nDone\n", "e1" },
  { "a wal-dir", "/fast/wal.before-1 has the old log (123M). Keep it as long as the old data.",
    "123M\t/fast/wal.before-1\n", "e1" },
  { "no old data", "", "", "e1" },
})
cases("logs_to_read", { { "one has not answered", "{e1 e3}", lost { e2 = gone } } })
cases("is_cut_off", { { "all connections", "false", healthy(), "e1" },
                      { "a firewall", "true", healthy { ["e2.role"] = "alone" }, "e2" },
                      { "a stopped member", "false", healthy { ["e1.value.unconnected"] = 1, ["e3.role"] = "down" }, "e1" } })
cases("peer_urls", { { "one has not answered", "{http://e3 }", lost { e2 = gone }, { "e3", "e2" } } })
cases("comparison_env", { { "a stopped member is left out", "{NODES=e1 e2 unit=kv}", one_down(), { unit = "kv" } } })
cases("mib_to_join", { { "the database and the log", "150", healthy(), "e1" }, { "no leader", "130", lost(), nil } })
cases("lowest_minor", { { "an old follower", "4", healthy { ["e2.value.minor"] = 4 }, "e3" },
                        { "the old one leaves", "5", healthy { ["e2.value.minor"] = 4 }, "e2" },
                        { "an unknown version", "0", healthy { ["e2.value.minor"] = none }, "e3" } })

cases("describe_data", { { "a running member", "revision 7, 50 keys", lost { ["e1.value.keys"] = 50 }, "e1" },
                         { "a stopped one", "revision 7", lost(), "e2" }, { "lost", "no answer", lost { e2 = gone }, "e2" },
                         { "empty", "no data", lost { ["e2.position"] = 0 }, "e2" },
                         { "damaged", "an unreadable database", lost { ["e2.position"] = none }, "e2" } })

cases("log_folder", { { "a wal-dir", "/fast", { wal = "/fast", data = "/d" } },
                      { "an old answer", "/d/member/wal", { data = "/d" } } })
cases("logs_to_compare", {
  { "two logs", "{e1=/wal e3=/wal}", lost { e2 = gone } }, { "a leader", "{}", one_down() },
  { "one is empty, and one has no log", "{}", lost { ["e2.position"] = 0, ["e3.value.no_log"] = true } },
})
local rebuilt = lost { ["e1.value.lost_database"] = true, e2 = gone, e3 = gone }
cases("with_lost_database", { { "one", "{e1}", rebuilt }, { "none", "{}", lost() } })
cases("logs_to_compare", { { "a single log that must replace the database", "{e1=/wal}", rebuilt } })
cases("best_survivor", {
  { "equal members", "e1", stopped(), { e1 = log(3, 20), e2 = log(3, 20) } },
  { "a higher revision without a known log", "e3", stopped { ["e3.position"] = 8 }, { e2 = log(9, 99) } },
  { "the log comes before the revision", "e2", lost { ["e1.position"] = 8 }, { e1 = log(3, 20), e2 = log(3, 21) } },
  { "without a replay", "e1", lost { ["e1.position"] = 8 }, { e1 = log(3, 20), e2 = log(3, 21) }, false },
  { "of equal logs, the running member", "e1", lost { ["e2.position"] = 8 }, { e1 = log(3, 20), e2 = log(3, 20) } },
  { "a log with a gap", "e1", lost { ["e2.value.log_gap"] = true }, { e1 = log(3, 20), e2 = log(3, 21) } },
  { "an empty member", "e1", lost { ["e2.position"] = 0 }, { e1 = log(3, 20), e2 = log(9, 21) } },
  { "another cluster ID", "e1", lost { ["e2.value.cluster"] = "c2" }, { e1 = log(3, 20), e2 = log(9, 21) } },
  { "a later cluster with the same ID", "e1", lost(later "e2"), { e1 = log(3, 20), e2 = log(9, 21) } },
  { "the longer log", "e2", stopped(), { e1 = log(3, 20), e2 = log(3, 21) } },
  { "the term comes before the index", "e3", stopped(), { e2 = log(3, 90), e3 = log(4, 21) } },
  { "a damaged log", "e2", stopped(), { e1 = { problem = "damaged" }, e2 = log(3, 20) } },
  { "a world file of 0.5.0", "e2", stopped { ["e1.value.log"] = log(3, 20), ["e2.value.log"] = log(3, 21) }, {} },
  { "no machine answers", "nil", stopped { e1 = gone, e2 = gone, e3 = gone }, {} },
})
cases("describe_choice", {
  { "two logs", "The survivor is e3 (revision 7, log up to entry 25). The others: e1 (revision 7, log up to entry 20), " ..
      "e2 (no answer)", lost { e2 = gone }, { e1 = log(3, 20), e3 = log(3, 25) }, "e3" },
  { "a discarded log", "The survivor is e1 (revision 7, log up to entry 20). The others: e2 (no answer), e3 (revision 7, " ..
      "log up to entry 21). The log of e3 has 1 more entry. The new cluster lacks their writes",
    lost { e2 = gone }, { e1 = log(3, 20), e3 = log(3, 21) }, "e1" },
  { "no survivor", "", lost(), {}, nil },
})
cases("can_replay", { { "yes", "true", lost(), "e1" }, { "a gap", "false", lost { ["e1.value.log_gap"] = true }, "e1" },
                      { "no unshare", "false", lost { ["e1.value.lacks.replay"] = "no" }, "e1" } })
local function answering(own, other, changes)
  changes = changes or {}
  changes["e1.value.log"], changes["e2.value.log"] = own, other
  changes["e1.value.database"], changes["e2.value.database"] = "d", "d"
  return lost(changes)
end
local longer = { e1 = log(3, 20), e2 = log(3, 22) }
cases("find_unasked_loss", {
  { "the promotion asks", "nil", answering(log(3, 20), log(3, 22)), longer, "e1", true },
  { "torn entries", "{member=e2 text=The log of e2 has 2 more entries.}", answering(log(3, 22), log(3, 22)), longer, "e1", true },
  { "a higher revision without a replay", "{member=e2 text=e2 has the revision 8.}",
    answering(log(3, 20), log(3, 20), { ["e2.position"] = 8 }), {}, "e1", false },
  { "the same with a replay", "nil", answering(log(3, 20), log(3, 20), { ["e2.position"] = 8 }), {}, "e1", true },
})
local behind_backup = lost { ["e1.value.applied"] = 10, ["e1.value.log"] = log(3, 40), ["e1.value.founded"] = 1709251200000 }
local function saved(date, revision, index)
  return { file = "/b-" .. date .. "T000000Z.db", revision = revision, index = index }
end
cases("has_backup_in_log", {
  { "the log reaches it", "true", behind_backup, {}, "e1", saved(20240302, 37, 40) },
  { "the log ends before", "false", behind_backup, {}, "e1", saved(20240302, 37, 41) },
  { "too many revisions for these entries", "false", behind_backup, {}, "e1", saved(20240302, 38, 40) },
  { "an earlier cluster", "false", behind_backup, {}, "e1", saved(20240229, 37, 40) },
  { "no index", "false", behind_backup, {}, "e1", saved(20240302, 37) },
})
local leaderless = with_roles("alone", "alone", "alone")
cases("may_elect", { { "a partition", "true", leaderless() }, { "one has moved", "true", leaderless(with_new_urls "e1") },
                     { "all have moved", "false", leaderless(with_new_urls "e1 e2 e3") }, { "a minority", "false", lost() } })
cases("advise_majority", {
  { "no known cause", "Repair the network. If one is a learner, stop it.", lost() },
  { "a certificate", "Renew the expired certificates on e2, and restart etcd.", lost { ["e2.value.expired"] = { "/a" } } },
})
cases("explain_v2_obstacle", { { "3.5", "nil", lost(), "e1" },
                               { "3.6", "From 3.6 on, etcd has no v2 store.", lost { ["e1.value.minor"] = 6 }, "e1" },
                               { "no unshare", "no", lost { ["e1.value.lacks.replay"] = "no" }, "e1" } })
cases("describe_newer_logs", {
  { "more entries, and a later term", "{The log of e2 has 5 more entries. The log of e3 has newer entries.}",
    lost(), { e1 = log(3, 20), e2 = log(3, 25), e3 = log(4, 19) }, "e1" },
  { "an equal log, and one of another cluster", "{}",
    lost { ["e3.value.cluster"] = "c2" }, { e1 = log(3, 20), e2 = log(3, 20), e3 = log(4, 30) }, "e1" },
})
local three_logs = { e1 = log(3, 500), e2 = log(3, 505), e3 = log(3, 510) }
cases("advise_newest_log", {
  { "a database lags", "To recover from e3 instead, use --input survivor=e3.", lost { ["e3.position"] = 6 },
    three_logs, "e1" },
  { "the survivor has the newest log", "", lost(), three_logs, "e3" },
  { "no other log", "", lost(), { e1 = log(3, 500) }, "e1" },
})
local damaged = { e1 = { problem = "a hole", is_damaged = true }, e2 = log(3, 20), e3 = { problem = "no ssh" } }
cases("log_damage", { { "damage", "a hole", damaged, "e1" }, { "a failed command", "nil", damaged, "e3" },
                      { "a whole log", "nil", damaged, "e2" }, { "no survivor", "nil", damaged, nil } })
local without_log = "{advice=To give up the writes that only the log has inputs={replay=false started=true survivor=e1} " ..
  "runbook=etcd/recover}"
cases("ways_around_damage", {
  { "all ways", "{{advice=After a power cut, a start of etcd repairs the end of its log runbook=etcd/start} " ..
      "{advice=To recover from e2 (revision 7) inputs={started=true survivor=e2} runbook=etcd/recover} " .. without_log .. "}",
    stopped(), damaged, "e1" },
  { "no database", "{{advice=To restore a backup inputs={overwrite=true} runbook=etcd/restore}}",
    stopped { ["e1.value.lost_database"] = true }, { e1 = damaged.e1 }, "e1" },
  { "its start has failed", "{" .. without_log .. "}", stopped { ["e1.value.crashed"] = true }, { e1 = damaged.e1 }, "e1" },
})
cases("describe_unread_logs", {
  { "all are read", "{}", lost { e2 = gone }, { e1 = log(3, 20), e3 = log(3, 20) } },
  { "two are not", "{e2 (damaged) e3 (no answer)}", lost(), { e1 = log(3, 20), e2 = { problem = "damaged" } } },
  { "nothing to compare", "{}", lost { e2 = gone, e3 = gone }, {} },
})
cases("may_start_with_data", {
  { "a stopped member", "true", lost { e2 = gone } },
  { "an unreadable database", "true", lost { e2 = gone, ["e3.position"] = none } },
  { "it has crashed with this database", "false", lost { e2 = gone, ["e3.position"] = none, ["e3.value.crashed"] = true } },
  { "it has crashed with a readable one", "true", lost { e2 = gone, ["e3.value.crashed"] = true } },
  { "no data, and a fence", "false", lost { ["e2.position"] = 0, ["e3.value.fenced"] = true } },
  { "no log", "false", lost { e2 = gone, ["e3.value.no_log"] = true } },
})
cases("older_version", { { "3.4 beside 3.5", "e3", lost { e2 = gone, ["e3.value.minor"] = 4 }, "e1" },
                         { "the survivor is older", "nil", lost { ["e1.value.minor"] = 4 }, "e1" } })
cases("members_to_fence", { { "also one that runs", "{e3 e1}", lost(), "e2" },
                            { "a lost machine", "{e3}", lost { e2 = gone }, "e1" } })
local function fenced(changes)
  changes["e2.fenced"], changes["e3.fenced"] = true, true
  return lost(changes)
end
cases("able_to_join", { { "both", "{e2 e3}", fenced {}, 5, 900 }, { "too little space", "{}", fenced {}, 5, 901 },
                        { "an older version", "{e3}", fenced { ["e2.value.minor"] = 4 }, 5, 150 },
                        { "a problem", "{e2}", fenced { ["e3.value.lacks.join"] = "read-only" }, 5, 150 } })
cases("describe_log_loss", { { "with the log", "", { revision = 7 }, true },
                             { "without", "Without the log, the writes after the revision 7 are lost",
                               { revision = 7 }, false },
                             { "counted", "Without the log, the writes after the revision 7 are lost: up to 45 writes",
                               { revision = 7, applied = 10, log = log(2, 55) }, false } })
cases("describe_v2_loss", {
  { "no v2 keys", "", {}, false },
  { "with the log", "The v2 store loses its users and roles. Its keys stay", { v2 = true }, true },
  { "without the log", "The v2 store loses its users, and all writes since etcd's last .snap file", { v2 = true }, false },
  { "no replay is possible", "The v2 store loses all keys", { v2 = true, lacks = { replay = "no unshare" } }, false },
})
cases("first_machine", { { "the most data", "e3", stopped { ["e3.position"] = 9 } },
                         { "no known data", "e2", stopped { e1 = gone, ["e2.position"] = none, ["e3.position"] = none } } })
cases("able_to_restore", { { "the third", "e3", stopped { e1 = gone, ["e2.value.lacks.restore"] = "no etcdutl" } } })
cases("has_data", {
  { "an unreadable database", "true", stopped { e1 = gone, ["e2.position"] = 0, ["e3.position"] = none } },
  { "lost, empty and stray", "false", stopped { e1 = gone, ["e2.position"] = 0, ["e3.value.stray"] = true } },
})
cases("has_v2_keys", { { "with data", "true", lost { ["e2.value.v2"] = true } },
                       { "without data", "false", lost { ["e2.value.v2"] = true, ["e2.position"] = 0 } } })
cases("choices_beside_backup", {
  { "a fuller backup", "{{advice=To restore the backup, which has the revision 8 inputs={file=/b overwrite=true} " ..
      "runbook=etcd/restore} {advice=If the backup is of an earlier cluster, to keep e1 (revision 7) " ..
      "inputs={ignore_backup=true} runbook=etcd/recover}}", lost(), { file = "/b", revision = 8 } },
  { "an equal one", "{}", lost(), { file = "/b", revision = 7 } }, { "none", "{}", lost(), {} },
  { "a leader", "{}", healthy(), { file = "/b", revision = 8 } },
})
cases("describe_ahead", { { "two members", "e1 has the revision 7, e3 has the revision 7", lost { e2 = gone }, 6 },
                          { "equal revisions", "", lost(), 7 }, { "an unread backup", "", lost(), nil } })

cases("with_older_data", {
  { "one cluster", "{}", lost(), "e1" }, { "the member began later", "{e2 e3}", lost(later "e1"), "e1" },
  { "it is the older one", "{}", lost(later "e1"), "e2" }, { "one is discarded", "{e3}", lost(later "e1"), "e1", { "e2" } },
  { "one is empty", "{e2}", lost(later("e1", { ["e3.position"] = 0 })), "e1" },
  { "a restore", "{}", lost(later("e1", { ["e1.value.restored"] = true })), "e1" }, { "no member", "{}", lost(), nil },
})
cases("with_later_data", {
  { "the same ID", "{e2}", lost(later "e2"), "e1" }, { "it is discarded", "{}", lost(later "e2"), "e1", { "e2" } },
  { "another ID", "{}", lost(later("e2", { ["e2.value.cluster"] = "c2" })), "e1" },
})
cases("has_later_writes", { { "a later cluster", "true", one_down(later "e3"), "e3" }, { "the same", "false", one_down(), "e3" },
                            { "it is empty", "false", one_down(later("e3", { ["e3.position"] = 0 })), "e3" } })
local no_member, foreign = "{full={} startable={}}", "{foreign=e3 full={} rival=e1 startable={}}"
cases("sort_stopped", {
  { "all are stopped", "{full={} startable={e1 e2 e3}}", stopped() },
  { "only one", "{full={} startable={e2}}", stopped(), "e2" },
  { "lost, empty and full", "{full={e3} startable={}}", stopped { e1 = gone, ["e2.position"] = 0, ["e3.value.full"] = true } },
  { "fenced, replaced, and without a log", no_member,
    stopped { ["e1.value.fenced"] = true, ["e2.memory"] = { replaced = {} }, ["e3.value.no_log"] = true } },
  { "unreadable data without a leader", "{full={} startable={e2 e3}}", lost { ["e3.position"] = none } },
  { "unreadable data beside a leader", no_member, one_down { ["e3.position"] = none } },
  { "a member of the leader", "{full={} startable={e3}}", one_down() },
  { "a removed member", no_member, one_down { ["e1.value.peers"] = { "http://e1", "http://e2" } } },
  { "a member that was removed and added again", no_member,
    one_down { ["e1.value.member_ids"] = { "a", "b", "d" }, ["e3.value.member_id"] = "c" } },
  { "a member with its ID in the list", "{full={} startable={e3}}",
    one_down { ["e1.value.member_ids"] = { "a", "b", "c" }, ["e3.value.member_id"] = "c" } },
  { "the same with a new URL", "{full={} startable={e3}}",
    one_down { ["e1.value.member_ids"] = { "c" }, ["e3.value.member_id"] = "c", ["e3.value.peer"] = "http://new" } },
  { "another ID than the leader", foreign, one_down { ["e3.value.cluster"] = "c2" } },
  { "a higher revision than the leader", foreign, one_down { ["e3.value.revision"] = 8 } },
  { "a later leader with the same ID", foreign, one_down(later "e1 e2") },
  { "a later member runs with the same ID", foreign, lost(later("e1", { e2 = gone })) },
  { "the older history starts", "{foreign=e1 full={} rival=e2 startable={e2 e3}}", stopped(later "e1") },
  { "a restored history starts", "{foreign=e2 full={} rival=e1 startable={e1}}",
    stopped(later("e1", { ["e1.value.restored"] = true })) },
})
cases("started_members", { { "one has failed", "{e3}", { "e2", "e3" }, { { ok = false }, { ok = true } } } })
cases("has_started_one", { { "one", "true", { { outputs = { status = 1 } }, { outputs = { status = 0 } } } },
                           { "no known status", "false", { {} } } })
cases("has_election_ended", {
  { "a majority has started", "false", stopped(), { "e1", "e2" } }, { "a minority has started", "true", stopped(), { "e1" } },
  { "the member does not follow yet", "false", one_down(), { "e3" } }, { "all work", "true", healthy(), { "e1", "e3" } },
})
cases("first_stopped", { { "one", "e3", one_down(), { "e2", "e3" } }, { "none", "nil", one_down(), { "e2" } } })
cases("may_have_new_cluster", {
  { "the old data", "false", stopped(), "e1", { cluster = "c1" } }, { "a new ID", "true", stopped(), "e1", { cluster = "c0" } },
  { "a leader", "true", one_down(), "e3", { cluster = "c1" } }, { "no answer", "true", stopped { e1 = gone }, "e1", {} },
})
cases("strays", {
  { "the leader is last", "{e3 e1}", healthy { ["e1.value.stray"] = true, ["e3.value.stray"] = true } },
  { "the whole later cluster", "{e2 e1}", one_down(later "e1 e2"), "e1" },
  { "one of two leaders", "{e2}", split(), "e2" }, { "a healthy cluster", "{}", healthy() },
})
cases("revisions", { { "one is unknown", "{e1=7 e2=0 e3=7}", lost { e2 = gone } } })
cases("other_leaders", { { "two leaders", "{e2}", split(), "e1" }, { "the only one", "{}", healthy(), "e1" } })
local function choice(name, more)
  return "{advice=To give up the data of " .. name .. " (revision 7)" .. (more or "") ..
    " inputs={member=" .. name .. "} runbook=etcd/isolate}"
end
cases("isolation_choices", {
  { "one leader", "{}", healthy() },
  { "fewer keys go first", "{" .. choice "e1" .. " " .. choice "e2" .. "}",
    split { ["e1.value.keys"] = 1, ["e2.value.keys"] = 2 } },
  { "one was replaced", "{" .. choice("e1", ", which an earlier run has replaced") .. " " .. choice "e2" .. "}",
    split { ["e1.memory"] = { replaced = {} } } },
  { "an empty leader", "{{advice=To give up the data of e1 (no data) inputs={member=e1} runbook=etcd/isolate} " ..
      choice "e2" .. "}", split { ["e1.position"] = 0 } },
})

local day = 24 * 3600
local function with_answer(answer)
  local cluster = healthy { ["e1.value.certificates"] = { "/ca.pem", "/peer.pem" } }
  cluster.state = { certificates = { e1 = answer } }
  return cluster
end
local function ending(lifetime, left)
  return with_answer { ok = true, value = { {}, { lifetime = lifetime * day, left = left * day, ends = "noon" } } }
end
cases("with_certificates", { { "one member", "{e1}", with_answer(nil) }, { "no TLS", "{}", healthy() } })
cases("find_ending_certificates", {
  { "31 days of ten years", "nil", ending(3650, 31), "e1" }, { "one of two days", "nil", ending(2, 1), "e1" },
  { "29 days of a year", "the certificate /peer.pem expires at noon", ending(365, 29), "e1" },
  { "expired", "the certificate /peer.pem expired at noon", ending(365, -1), "e1" }, { "no TLS", "nil", ending(365, 1), "e2" },
  { "a missing file hides no other", "the certificate /peer.pem expires at noon",
    with_answer { ok = true, value = { { is_unreadable = true }, { lifetime = 365 * day, left = day, ends = "noon" } } }, "e1" },
  { "only a missing file", "{unchecked=openssl finds no certificate in /ca.pem}",
    with_answer { ok = true, value = { { is_unreadable = true }, {} } }, "e1" },
  { "no openssl", "{unchecked=openssl is missing}", with_answer { ok = false, stderr = "openssl is missing\n" }, "e1" },
})
local function with_url(answer) return { state = { client_url = { e1 = answer } } } end
cases("find_closed_client_url", {
  { "a refusal", "{closed=http://a}", with_url { ok = true, value = { closed = "http://a" } }, "e1" },
  { "an open port", "nil", with_url { ok = true, value = {} }, "e1" }, { "not asked", "nil", with_url(nil), "e1" },
  { "a failure", "{unchecked=no unit}", with_url { ok = false, stderr = "no unit\n" }, "e1" },
})
-- The listed members miss the peer port of e3.
local function missing_e3(names, changes)
  local c = healthy(changes)
  c.state = { peer_ports = {} }
  for name in names:gmatch("%S+") do c.state.peer_ports[name] = { ok = true, value = { e3 = false } } end
  return c
end
cases("find_closed_peer_port", { { "all miss it", "e1 and e2", missing_e3 "e1 e2", "e3" },
                                 { "one misses it", "nil", missing_e3 "e1", "e3" },
                                 { "another one", "nil", missing_e3 "e1 e2", "e2" } })
cases("members_to_probe", { { "a firewall", "{e1 e2 e3}", healthy { ["e2.value.unconnected"] = 1 } },
                            { "a stopped member", "{}", one_down { ["e2.value.unconnected"] = 1 } },
                            { "no peer", "{}", lost() } })
cases("list_peer_urls", { { "the running ones", "e2 http://e2\n", one_down(), "e1" } })
cases("list_client_urls", { { "no loopback", "http://e3:2379",
  healthy { ["e2.value.client_url"] = "http://localhost:2379", ["e3.value.client_url"] = "http://e3:2379" }, "e1" } })
cases("lacks_connection", { { "another one's port", "false", missing_e3("e1 e2", { ["e2.value.unconnected"] = 1 }), "e2" },
                            { "a firewall", "true", healthy { ["e2.value.unconnected"] = 1 }, "e2" },
                            { "a stopped member", "false", one_down { ["e2.value.unconnected"] = 1 }, "e2" },
                            { "all are connected", "false", healthy { ["e2.value.unconnected"] = 0 }, "e2" } })
cases("advise_existing_state", {
  { "systemd", "Set initial-cluster-state=existing in its settings (as a variable: ETCD_INITIAL_CLUSTER_STATE). " ..
      "This needs no restart.", healthy(), "e1" },
  { "kubeadm", "Add --initial-cluster-state=existing to the manifest of etcd, on one machine at a time, because this " ..
      "restarts the member. Repeat this after each kubeadm upgrade.", healthy { ["e1.value.layout"] = "kubeadm" }, "e1" },
})

cases("read_backups", {
  { "two files", "{file=/new fullest={file=/old index=99 revision=90} hours=1 newest_age=3600 revision=7}",
    "/new\n1\n7\n/old\n25\n90\n99\n", "" },
  { "no permission", "{denied=/b fullest={denied=/b revision=0} hours=0 revision=0}", "", "/b\n" },
})
local function with_backup(cluster, value)
  cluster.state = { backups = { e1 = value and { ok = true, value = value } or { ok = false, stderr = "no date\n" } } }
  return cluster
end
local function backup(hours, revision) return { file = "/b/1.db", hours = hours, revision = revision } end
cases("find_backup_problem", {
  { "seven days", "nil", with_backup(healthy(), backup(168, 7)), "/b" },
  { "eight days", "the newest backup is 8 days old", with_backup(healthy(), backup(192, 7)), "/b" },
  { "damaged", "the newest backup /b/1.db is damaged", with_backup(healthy(), backup(1, -1)), "/b" },
  { "none", "the folder /b has no backup of this cluster", with_backup(healthy(), {}), "/b" },
  { "no permission", "you have no permission to read /b", with_backup(healthy(), { denied = "/b" }), "/b" },
  { "the reading fails", "quorate could not read the backups in /b", with_backup(healthy()), "/b" },
  { "an outage", "nil", lost(), "/b" },
})
local unknown = "{problem=quorate could not read the folder with the backups}"
cases("known_backup", {
  { "a backup", "{file=/b revision=7}", { ok = true, value = { file = "/b", revision = 7 } } },
  { "no permission", "{problem=You have no permission to read /b}", { ok = true, value = { denied = "/b" } } },
  { "a failure", unknown, { ok = false, value = { revision = 0 } } }, { "a timeout", unknown, nil },
})
local function with_stray(changes)
  local all = { ["e1.value.stray"] = true, ["e1.value.founded"] = 1709251200000, -- 2024-03-01
                ["e2.position"] = 0, ["e3.position"] = 0 }
  for path, value in pairs(changes or {}) do all[path] = value end
  return with_roles("leading", "down", "down")(all)
end
cases("find_last_copy", {
  { "the others are empty", "e1", with_backup(with_stray(), {}) },
  { "an earlier backup", "nil", with_backup(with_stray(), { file = "/b-20240229T235959Z.db", revision = 7 }) },
  { "a backup of this cluster", "e1", with_backup(with_stray(), { file = "/b-20240301T000001Z.db", revision = 7 }) },
  { "a backup without keys", "e1", with_backup(with_stray(), { file = "/b-20240101T000000Z.db", revision = 0 }) },
  { "a damaged backup", "e1", with_backup(with_stray(), { file = "/b-20240101T000000Z.db", revision = -1 }) },
  { "no permission", "e1", with_backup(with_stray(), { denied = "/b" }) },
  { "the reading fails", "e1", with_backup(with_stray()) },
  { "a member can have data", "nil", with_backup(with_stray { ["e3.position"] = none }, {}) },
  { "it has no writes", "nil", with_backup(with_stray { ["e1.position"] = 0 }, {}) },
  { "the member is not a stray", "nil", with_backup(with_stray { ["e1.value.stray"] = none }, {}) },
})

H.run()
