-- The functions of the risks in runbooks/postgresql/system.yaml. Each case begins with the answers of real servers.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, postgresql = H.env, H.family("postgresql")
local answers = assert(loadfile(H.root .. "/tests/stdlib/mocks/postgresql_readiness.lua"))(E.unobserved)

local site = { nodes = {} }
for n = 1, 3 do site.nodes["node" .. n] = { address = "10.99.130." .. n } end

-- changes: a path below the answers, such as "node2.readiness.version" → its value. `removed` deletes it.
local removed = {}
local function build_cluster(name, changes)
  local members = E.copy(answers[name])
  for path, value in E.pairs(changes or {}) do
    local parent, last = members, path:match("[^.]+$")
    for key in path:gmatch("([^.]+)%.") do parent = parent[key] end
    if value == removed then parent[last] = nil else parent[last] = value end
  end
  local cluster = { members = members, state = { readiness = {}, commands = {}, server_log = {}, container = {} } }
  for _, role in ipairs { "leading", "following", "alone" } do
    cluster[role] = E.filter(E.keys(members), function(member) return members[member].role == role end)
  end
  cluster.leader = cluster.leading[1]
  for member, m in pairs(members) do
    for reading, all in pairs(cluster.state) do
      local value = m[reading]
      all[member] = (E.type(value) ~= "table" or value.ok == false) and value or { ok = true, value = value }
      if value == nil then all[member] = nil end
    end
  end
  return cluster
end

local function describe(result)
  if type(result) ~= "table" then return result and tostring(result) or nil end
  if result.unchecked then return "unchecked: " .. result.unchecked end
  return (result.cause or result.lacks) .. " | " .. (result.remedy or "")
end

local reads_site = { find_archive_problem = true, find_restore_problem = true, refuses_remote_clients = true }
local function judge(name, cluster, member)
  if reads_site[name] then return describe(postgresql[name](cluster, site, member)) end
  return describe(postgresql[name](cluster, member))
end

local failed = { ok = false, status = 2, stderr = "psql: too many clients\nmore" }
local function use(setting, kind, name, state, address)
  return { setting = setting .. "_command", kind = kind, name = name, state = state or "ok", addresses = { address } }
end
local function refusal(error) return { { member = "node1" }, { member = "node3", error = error } } end
local serializable = { ["node1.readiness.settings.default_transaction_isolation"] = "serializable" }
local barman = { rule = "host replication streaming_barman 10.0.0.9 255.255.255.255 md5", serves_backup = true }
local full = { "/ has 9 MB free, but needs 40 MB." }

-- Each case has: its promise, the answers, the member, a part of the result or false for no risk, and changes of the answers.
local function damaged(kind, table_kind)
  return { ["node1.server_log"] = { damage = { kind = kind, count = 3, age = 5, file = "base/5/9", database = "shop",
                                               table = table_kind and "orders", table_kind = table_kind } } }
end
local cases = {
  find_damage = {
    { "an index", "healthy", "node1", "reindex index orders;", damaged("page", "i") },
    { "a table beside a replica", "healthy", "node1", "postgresql/switchover", damaged("page", "r") },
    { "a file without a name", "healthy", "node1", "the file base/5/9 is unreadable", damaged("file") },
    { "a file that can be whole", "healthy", "node1", "only if the file is gone", damaged("file", "r") },
    { "shared memory", "healthy", "node1", "RemoveIPC=no", damaged("shared") },
    { "a replica", "healthy", "node2", "postgresql/rejoin", { ["node2.server_log"] = damaged("page", "i")["node1.server_log"] } },
  },
  find_failed_reading = {
    { "a failed script", "healthy", "node2", "psql: too many clients", { ["node2.readiness"] = failed } },
    { "a timeout", "healthy", "node2", "timed out", { ["node2.commands"] = E.unobserved("timed out") } },
    { "in an outage", "outage", "node2", false, { ["node2.commands"] = E.unobserved("timed out") } },
  },
  find_old_version = {
    { "14 is supported", "healthy", "node2", false, { ["node2.value.version"] = 14 } },
    { "13", "healthy", "node2", "last commits", { ["node2.value.version"] = 13 } },
    { "12", "healthy", "node2", "a failover or a switchover fails", { ["node2.value.version"] = 12 } },
  },
  find_mixed_versions = {
    { "another major version", "healthy", "node2", "Install PostgreSQL 15", { ["node2.value.version"] = 16 } },
    { "an older minor version", "healthy", "node2", "15.2, which", { ["node2.readiness.version"] = 150002 } },
    { "a newer minor version", "healthy", "node2", false, { ["node1.readiness.version"] = 150002 } },
    { "another order of texts", "healthy", "node2", "REINDEX",
      { ["node1.readiness.libc"] = "glibc 2.17", ["node1.readiness.sorts_with_libc"] = true } },
    { "an old glibc with the locale C", "healthy", "node2", false, { ["node1.readiness.libc"] = "glibc 2.17" } },
  },
  find_missing_programs = {
    { "two", "healthy", "node1", "pgrep and runuser", { ["node1.readiness.missing_programs"] = { "pgrep", "runuser" } } },
  },
  find_wal_reader_error = { { "no pg_waldump", "spoiled", "node3", "pg_waldump is missing" } },
  find_start_problem = {
    { "started by hand", "healthy", "node1", "&& systemctl start postgresql@15-main",
      { ["node1.readiness.runs_in_unit"] = false } },
    { "RemoveIPC", "healthy", "node1", "RemoveIPC=no", { ["node1.readiness.loses_memory"] = true } },
    { "a broken line", "healthy", "node1", "line 7 of /a",
      { ["node1.readiness.broken_lines"] = { { file = "/a", line = 7, error = "syntax error" } } } },
  },
  find_boot_problem = {
    { "a disabled unit", "spoiled", "node2", "sudo systemctl enable postgresql@15-main" },
    { "also in an outage", "outage", "node3", "not enabled" },
    { "no standby.signal", "spoiled", "node3", "touch /var/lib/postgresql/15/main/standby.signal" },
    { "the primary needs no standby.signal", "spoiled", "node1", false },
    { "a stopped member is not asked", "healthy", "node2", false, { ["node2.role"] = "down", ["node2.readiness"] = removed } },
  },
  find_file_problem = {
    { "a file of root", "spoiled", "node2", "chown -R postgres: '/var/lib/postgresql/15/main/secret.key'" },
    { "a quote in its name", "spoiled", "node2", [['/it'\''s']], { ["node2.readiness.unusable_file"] = "/it's" } },
    { "a space", "healthy", "node2", "'/my disk' has a space", { ["node2.readiness.folders"] = { "/data", "/my disk" } } },
  },
  find_lack_of_room = {
    { "a rewind needs no room", "healthy", "node2", false, { ["node2.readiness.lack_for_copy"] = full } },
    { "no hints", "healthy", "node2", "wal_log_hints = on",
      { ["node2.readiness.lack_for_copy"] = full, ["node2.readiness.logs_hints"] = false } },
    { "no rights", "healthy", "node2", "boolean) to replicator;",
      { ["node2.readiness.lack_for_copy"] = full, ["node2.readiness.logins"] = { { member = "node1", may_rewind = false } } } },
    { "a copy needs no hints", "healthy", "node2", false, { ["node2.readiness.logs_hints"] = false } },
  },
  has_paused_replay = {
    { "in an outage", "outage", "node2", "true", { ["node2.value.replay_paused"] = true } },
    { "with a primary, it is a fault", "healthy", "node2", false, { ["node2.value.replay_paused"] = true } },
  },
  find_replay_problem = {
    { "a fixed timeline", "healthy", "node2", "= 'latest'", { ["node2.readiness.target_timeline"] = "current" } },
    { "a target", "healthy", "node2", "Remove recovery_target_time",
      { ["node2.readiness.recovery_targets"] = { "recovery_target_time" } } },
    { "the command line", "healthy", "node2", "command line", { ["node2.readiness.has_fixed_conninfo"] = true } },
    { "a trigger file", "healthy", "node1", "/tmp/go promotes it", { ["node1.readiness.trigger_file"] = "/tmp/go" } },
    { "no hot standby", "healthy", "node1", "hot_standby = on", { ["node1.readiness.hot_standby"] = false } },
    { "a backlog", "healthy", "node2", "100 MB", { ["node2.readiness.unreplayed_bytes"] = 100 << 20 } },
    { "a delay on purpose", "healthy", "node2", false,
      { ["node2.readiness.unreplayed_bytes"] = 100 << 20, ["node2.eligible"] = false } },
  },
  find_refused_logins = {
    { "a missing rule", "spoiled", "node2", "\nhost replication replicator 10.99.130.2/32 scram-sha-256" },
    { "also for a borrowed login", "spoiled", "node1", "at node3 (no pg_hba.conf entry" },
    { "a closed port", "second", "node3", "Open the port 5432 of node2" },
    { "a wrong password", "healthy", "node2", "\n*:*:*:replicator:PASSWORD",
      { ["node2.readiness.logins"] = refusal("password authentication failed") } },
    { "an unknown error is a risk", "healthy", "node2", "log on node3", { ["node2.readiness.logins"] = refusal("kaputt") } },
    { "no one follows a delayed replica", "spoiled", "node2", false, { ["node3.eligible"] = false } },
  },
  find_missing_password = {
    { "no replica has one", "healthy", "node1", "*:*:*:replicator:PASSWORD",
      { ["node2.readiness.has_password"] = false, ["node3.readiness.has_password"] = false } },
    { "one replica lends it", "healthy", "node1", false, { ["node2.readiness.has_password"] = false } },
  },
  listens_only_locally = {
    { "a replica", "healthy", "node2", "true", { ["node2.value.listens_locally"] = true } },
    { "a single server", "healthy", "node1", false,
      { ["node1.value.listens_locally"] = true, node2 = removed, node3 = removed } },
  },
  find_other_settings = {
    { "a missing one", "spoiled", "node2", "idle_in_transaction_session_timeout = '5min'" },
    { "a replica would refuse each query", "healthy", "node2", false, serializable },
    { "a new primary would refuse writes", "healthy", "node2", false,
      { ["node1.readiness.settings.default_transaction_read_only"] = "true" } },
    { "a library must be there first", "healthy", "node2", "# first install these libraries there\nshared_preload",
      { ["node1.readiness.settings.shared_preload_libraries"] = "timescaledb" } },
    { "a further one", "spoiled", "node3", "# remove statement_timeout" },
    { "tuning, and other archive commands", "second", "node2", false },
    { "no archive", "healthy", "node2", "# copy archive_command from node1\narchive_mode = 'on'",
      { ["node2.readiness.settings.archive_mode"] = removed, ["node2.readiness.settings.archive_command"] = removed } },
    { "a higher limit stops the rejoin", "healthy", "node2", "max_connections",
      { ["node2.readiness.settings.max_connections"] = "200" } },
    { "an unread primary", "healthy", "node2", "unchecked: quorate cannot read the settings of node1",
      { ["node1.readiness"] = failed } },
  },
  is_serializable = {
    { "the primary", "healthy", "node1", "true", serializable },
    { "another level", "healthy", "node1", false },
  },
  find_missing_backup_rules = {
    { "Barman's login", "healthy", "node2", barman.rule, { ["node1.readiness.replication_rules"] = { barman } } },
    { "a wider rule", "healthy", "node2", false, { ["node1.readiness.replication_rules"] = { barman },
      ["node2.readiness.replication_rules"] = { { rule = "host replication all all scram-sha-256" } } } },
  },
  find_backup_slots = {
    { "Barman's slot", "healthy", "node1", "barman", { ["node1.readiness.backup_slots"] = { "barman" } } },
    { "a single server", "healthy", "node1", false,
      { ["node1.readiness.backup_slots"] = { "barman" }, node2 = removed, node3 = removed } },
  },
  refuses_remote_clients = {
    { "replicas without a link", "healthy", "node1", "true",
      { ["node1.value.listens_locally"] = true, ["node2.role"] = "alone", ["node3.role"] = "alone" } },
    { "a tunnel", "healthy", "node1", false, { ["node1.value.listens_locally"] = true } },
    { "a local server", "healthy", "node1", false, { ["node1.value.listens_locally"] = true, node2 = removed, node3 = removed } },
    { "a rule for other machines", "healthy", "node1", "true", { ["node1.value.listens_locally"] = true,
      ["node1.readiness.expects_remote_clients"] = true, node2 = removed, node3 = removed } },
  },
  find_stopped_subscriptions = {
    { "a conflict", "healthy", "node1", "reports", { ["node1.readiness.stopped_subscriptions"] = { "reports" } } },
    { "all work", "healthy", "node1", false, { ["node1.readiness.stopped_subscriptions"] = {} } },
  },
  find_closed_databases = {
    { "a missing locale", "healthy", "node2", "Install the locale de_DE",
      { ["node2.readiness.closed_databases"] = { { name = "shop", error = "incompatible", missing_locale = "de_DE" } } } },
    { "two databases", "healthy", "node1", "the databases a and b fails: no file | Do not drop",
      { ["node1.readiness.closed_databases"] = { { name = "a", error = "no file" }, { name = "b", error = "no file" } } } },
  },
  has_lacked_memory = {
    { "a kill", "healthy", "node1", "true", { ["node1.server_log"] = { lacks_memory = true } } },
    { "no kill", "healthy", "node1", false, { ["node1.server_log"] = { lacks_memory = false } } },
  },
  find_container = {
    { "a container", "healthy", "node1", "db | Start", { ["node1.container"] = { cause = "db", remedy = "Start it." } } },
    { "none", "healthy", "node1", false, { ["node1.container"] = {} } },
  },
  find_missing_rules = {
    { "a missing rule", "spoiled", "node3", "host shop shop 10.1.0.0 255.255.0.0 md5" },
    { "a wider rule covers it", "spoiled", "node2", false },
    { "but not with another method", "spoiled", "node2", "host shop shop",
      { ["node2.readiness.rules"] = { "host all all 0.0.0.0 0.0.0.0 cert" } } },
  },
  find_unsynced_slots = {
    { "no copy", "healthy", "node2", "feed", { ["node1.readiness.logical_slots"] = { "feed" } } },
    { "a copy", "healthy", "node2", false,
      { ["node1.readiness.logical_slots"] = { "feed" }, ["node2.value.synced_slots"] = { "feed" } } },
  },
  find_idle_slots = { { "one", "healthy", "node1", "cdc", { ["node1.readiness.idle_slots"] = { "cdc" } } } },
  find_missing_standbys = {
    { "the other replica fits", "healthy", "node2", false,
      { ["node2.value.needs_standbys"] = 1, ["node2.value.standbys"] = { "node3" } } },
    { "only the old primary fits", "healthy", "node2", "Add their names (node3)",
      { ["node2.value.needs_standbys"] = 1, ["node2.value.standbys"] = { "node1" } } },
    { "two members", "healthy", "node2", "Add a replica", { ["node2.value.needs_standbys"] = 1, node3 = removed } },
    { "its own cascade", "healthy", "node2", false,
      { ["node2.value.needs_standbys"] = 1, ["node2.value.standbys"] = { "*" }, ["node3.upstream"] = "node2" } },
  },
  find_low_limits = {
    { "senders", "healthy", "node2", "max_wal_senders = 3", { ["node2.readiness.max_wal_senders"] = 2 } },
    { "one slot is enough for a copy", "healthy", "node2", false, { ["node2.readiness.max_replication_slots"] = 1 } },
    { "replicas with slots", "healthy", "node2", "max_replication_slots = 3",
      { ["node2.readiness.max_replication_slots"] = 1, ["node3.value.slot"] = "third" } },
  },
  find_archive_problem = {
    { "a missing folder", "spoiled", "node2", "install -d -o postgres -g postgres /srv/wal" },
    { "an unknown program", "spoiled", "node3", "unchecked: quorate cannot judge /usr/bin/perl" },
    { "it explains the fault of a primary", "healthy", "node1", "install -d -o postgres -g postgres /wal",
      { ["node1.commands.uses"] = { use("archive", "folder", "/wal", "failed") },
        ["node1.value.archiver"] = { has_command = true, waiting = 1, oldest = "A", oldest_age = 99, success_age = 99 } } },
    { "a primary that archives has none", "healthy", "node1", false,
      { ["node1.commands.uses"] = { use("archive", "folder", "/wal", "failed") } } },
    { "the archive is on the primary", "second", "node2", "its archive is on node1" },
    { "also if the primary is lost", "outage", "node2", "its archive is on node1" },
    { "options of scp", "second", "node3", "unchecked: quorate cannot test the host 10.99.130.4" },
    { "the archive is on the member itself", "healthy", "node2", false,
      { ["node2.commands.uses"] = { use("archive", "host", "me", "ok", "10.99.130.2") } } },
    { "a refused key", "healthy", "node2", "ssh vault true",
      { ["node2.commands.uses"] = { use("archive", "host", "vault", "failed") } } },
    { "pgBackRest", "healthy", "node2", "--stanza=shop check",
      { ["node2.commands.uses"] = { use("archive", "repository", "shop", "failed") } } },
    { "a library", "healthy", "node2", "unchecked: quorate cannot judge archive_library",
      { ["node2.commands.has_library"] = true } },
  },
  find_restore_problem = {
    { "ssh to the primary", "spoiled", "node2", "would stop, and not start again" },
    { "with a harmless status, but no time limit", "outage", "node2", "would wait for minutes" },
    { "the printed remedy", "second", "node2", false },
    { "a missing program", "spoiled", "node3", "missing program wal-g" },
    { "a missing folder only gives the status 1", "second", "node3", false },
    { "NFS from the primary", "healthy", "node2", "would hang",
      { ["node2.commands.uses"] = { use("restore", "folder", "/mnt/wal", "ok", "10.99.130.1") } } },
    { "an unknown program", "healthy", "node2", "unchecked: quorate cannot judge get-wal",
      { ["node2.commands.uses"] = { use("restore", "program", "get-wal") } } },
  },
}

for name, table_of_cases in E.pairs(cases) do
  H.test(name .. " finds no risk in a healthy cluster, and the risk of each case", function()
    for member in pairs(site.nodes) do H.same(nil, judge(name, build_cluster("healthy"), member), member) end
    for _, case in ipairs(table_of_cases) do
      local promise, base, member, wanted, changes = table.unpack(case)
      local got = judge(name, build_cluster(base, changes), member)
      H.same(wanted or nil, wanted and got and got:find(wanted, 1, true) and wanted or got, promise)
    end
  end)
end

H.test("system.yaml uses no function of a risk that lacks its cases", function()
  local file <close> = assert(io.open(H.root .. "/runbooks/postgresql/system.yaml"))
  for name in file:read("a"):match("\nrisks:.*"):gmatch("if: postgresql%.([%w_]+)%(cluster") do
    assert(cases[name] or name == "facts" or name:find("guard"), name) -- postgresql_guard.lua has those of the guard
  end
end)

H.test("a failed reading never means that a member has no risk", function()
  local cluster = build_cluster("healthy", { ["node2.readiness"] = failed, ["node2.commands"] = failed })
  H.same(false, (pcall(postgresql.find_boot_problem, cluster, "node2")))
  H.same(false, (pcall(postgresql.find_restore_problem, cluster, site, "node2")))
end)

H.test("a reading contacts no member that is lost", function()
  local cluster = build_cluster("outage")
  H.same("node2 node3", table.concat(postgresql.members_to_inspect(cluster), " "))
  H.same("10.99.130.1", postgresql.lost_addresses(cluster, site))
  H.same("node1 10.99.130.1 \nnode2 10.99.130.2 \nnode3 10.99.130.3 5432\n",
         postgresql.readiness_input(cluster, site, "node2"):match("node1 .*"))
end)

H.test("a switchover strands only a direct replica that the new primary refuses", function()
  H.same("node2", postgresql.stranded_replicas(build_cluster("spoiled"), "node3")[1].name)
  H.same(0, #postgresql.stranded_replicas(build_cluster("spoiled"), "node2"))
  H.same(0, #postgresql.stranded_replicas(build_cluster("spoiled", { ["node2.upstream"] = "node3" }), "node3"))
end)

H.test("only a version that knows sync_replication_slots is advised to set it", function()
  for version, is_advised in E.pairs { [16] = false, [17] = true } do
    local advice = postgresql.advise_slot_copies(build_cluster("healthy", { ["node2.value.version"] = version }), "node2")
    H.same(is_advised, advice:find("sync_replication_slots = on") ~= nil)
  end
end)

H.test("a password on only one replica is named", function()
  H.same(false, postgresql.has_single_password(build_cluster("healthy")))
  H.same(true, postgresql.has_single_password(build_cluster("healthy", { node3 = removed })))
end)

H.run()
