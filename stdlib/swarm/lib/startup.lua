-- Finds out why an engine does not start, and whether quorate may start it. `s` is state.swarm, and `e` is one of its engines.

local script, swarm_lib, text = library "swarm/read_startup.sh", library "swarm", library "common/text"
local data_root = library "swarm/data_root"
local lib = {}

-- The files of the swarm folder that have nothing of their own. The managers send the tasks and the list of managers again.
lib.tasks_file, lib.peers_file = "worker/tasks.db", "state.json"

-- Free space in MiB. A manager reserves two files of 64 MB for its Raft log (seen on Docker Engine 20.10.24 and 28.5.2).
lib.needed_mib = { manager = 130, worker = 8 }

local bolt_magic = "ed0cdaed"

-- ---- reading

local function decode_certificate(pem)
  local digits = string.match(string.gsub(pem or "", "\n", ""), "BEGIN CERTIFICATE%-+([%w+/]+=?=?)%-")
  return digits and #digits % 4 == 0 and base64.decode(digits) or ""
end

-- The common name of a node's certificate is its ID, with 25 characters.
function lib.read_node_id(pem)
  return string.match(decode_certificate(pem), ".*\x55\x04\x03.\x19(" .. string.rep("%w", 25) .. ")")
end

-- Its organization is the ID of the swarm.
function lib.read_cluster_id(pem)
  return string.match(decode_certificate(pem), ".*\x55\x04\x0a.\x19(" .. string.rep("%w", 25) .. ")")
end

-- The managers in the text of state.json: { [node ID] = address }
function lib.parse_peers(peers)
  local members = {}
  for entry in string.gmatch(peers or "", "%b{}") do
    local id = string.match(entry, '"node_id"%s*:%s*"(%w+)"')
    if id then members[id] = string.match(entry, '"addr"%s*:%s*"([^"]+)"') end
  end
  return members
end

-- The engine takes its role from the organizational unit in its certificate. A demotion empties the folder raft at once, and
-- renews the certificate about 10 s later (seen on Docker Engine 28.5.2). In between, the node lists only other managers.
-- → the role, and true if the node is in between
local function read_role(facts)
  if not facts.certificate then return nil end
  local unit = string.match(decode_certificate(facts.certificate), ".*\x55\x04\x0b..swarm%-(%l+)")
  if unit == "worker" then return "worker" end
  if facts.raft_log then return "manager" end
  local members = lib.parse_peers(facts.peers)
  local is_demoted = next(members) ~= nil and not members[lib.read_node_id(facts.certificate) or ""]
  if unit == "manager" and is_demoted then return "worker", true end
  return unit == "manager" and "manager" or "worker"
end

local function find_damaged(facts, e)
  local r, peers, is_known = list{}, facts.peers, not library "swarm/versions".is_newer(facts.version)
  if is_known and peers and peers ~= "null" and (not string.find(peers, "^%s*%b[]%s*$") or string.find(peers, "?", 1, true)) then
    r[1] = lib.peers_file
  end
  local is_rejected = facts.tasks_panic or e.local_state == "locked" and facts.earlier_tasks_panic or
    contains({ "invalid database", "checksum error" }, e.error or "")
  if facts.tasks_magic and (is_known and facts.tasks_magic ~= bolt_magic or is_rejected) then r[#r + 1] = lib.tasks_file end
  return r
end

-- Docker Engine 20.10.24 has no --validate, so quorate checks at least the syntax.
local function find_invalid(ctx, node, facts)
  if facts.invalid then return text.without_credentials(facts.invalid) end
  local config = facts.unvalidated and ctx.read(node, facts.unvalidated, 65536)
  local is_valid = not config or not string.find(config, "%S") or library "common/json_syntax".begins_with_value(config)
  return not is_valid and facts.unvalidated .. " is not valid JSON" or nil
end

-- `dockerd --validate` accepts some settings with which the engine does not start, such as a wrong log option (seen on Docker
-- Engine 28.5.2).
local function describe_doubt(facts)
  if facts.unread then return "quorate cannot check its settings, because it does not run as the unit docker." end
  local sentences = list{ facts.unvalidated and "quorate can check only the syntax of " .. facts.unvalidated .. "." }
  sentences[#sentences + 1] = facts.untried and "WARNING: " .. facts.untried .. " has changed since the engine started. " ..
    "With a mistake there, such as a wrong log option, the engine stays down."
  return sentences[1] and table.concat(sentences, " ")
end

-- → the value for `startup` of this engine (see probes/cluster.lua); or nil and the reason. With `validates`, it can also have
-- `invalid_settings`, and the third result can be a sentence about the limit of this check.
function lib.read(ctx, node, e, validates)
  local argv = list{ "sh", "-c", script, "quorate", e.root_dir or "", validates and "validate" or nil }
  local got = ctx.exec{ argv = argv, on = node, timeout = 20, reads = true }
  if not got.ok then return nil, tostring(got.message) end
  local facts = {}
  for key, value in string.gmatch(got.stdout, "([%l_]+) ([^\n]*)") do facts[key] = value end
  local fatal = facts.fatal and (string.match(facts.fatal, 'level=%l+ msg=(.*)') or facts.fatal)
  fatal = fatal and text.without_credentials(fatal)
  local free = tonumber(facts.free_kib or "")
  local role, has_old_role = read_role(facts)
  return { fatal = fatal, has_process = facts.process ~= nil, is_masked = facts.unit == "masked", root = facts.root,
           live_restore = facts.live_restore, role = role, has_old_role = has_old_role, has_raft_panic = facts.raft_panic ~= nil,
           has_raft_log = facts.raft_log ~= nil, nftables = facts.nftables, changed = facts.changed,
           invalid_settings = find_invalid(ctx, node, facts),
           node_id = lib.read_node_id(facts.certificate), is_locked = facts.locked ~= nil,
           members = lib.parse_peers(facts.peers), damaged = find_damaged(facts, e), free_mib = free and free // 1024 },
    nil, describe_doubt(facts)
end

local function keep_settings(e, u)
  e.live_restore, e.nftables, e.invalid_settings = u.live_restore, u.nftables, u.invalid_settings
end

local accepted = {} -- by name: the last daemon.json without a problem

-- Finds the settings with which a running engine would fail at its next start. The script is slow, so a probe runs it only
-- for a file that it has not accepted yet. Each stop of an engine runs it again.
local function read_settings(ctx, node, e)
  local config = ctx.read(node, "/etc/docker/daemon.json", 65536)
  local u = config and config ~= accepted[node] and lib.read(ctx, node, e, true)
  if not u then return end
  keep_settings(e, u)
  accepted[node] = not lib.restart_problem(node, e) and config or nil
end

-- A locked engine opens tasks.db only at its unlock, so it does not report the damage (seen on Docker Engine 20.10.24).
local function read_locked(ctx, node, e)
  local u = lib.read(ctx, node, e) or { damaged = {} }
  e.startup = #u.damaged > 0 and u or nil
  keep_settings(e, u)
end

-- A failed `docker swarm init --force-new-cluster` can leave an engine inactive, with the complete folder of a manager
-- (https://github.com/moby/moby/issues/36852). So can a disk that was mounted after the start of the engine.
local function read_inactive(ctx, node, e)
  local u = lib.read(ctx, node, e) or {}
  e.startup = (u.role == "manager" and u.has_raft_log or e.is_folder_unused) and u.node_id and u or nil
  keep_settings(e, u)
end

-- An engine that hangs can continue at any time with its old state, so it must not count as lost. The limit is short, because
-- the machine may be dead.
local function detect_hang(ctx, node, e)
  local argv = list{ "sh", "-c", "grep -qsx dockerd /proc/[0-9]*/comm" }
  if not ctx.exec{ argv = argv, on = node, timeout = 4, reads = true }.ok then return end
  e.hangs, e.refuses, e.why = true, true, "its process dockerd does not answer"
end

-- Sets `startup` in the engines that are stopped or have an error, that are locked and have a damaged file, or that do not use
-- their manager's state. Sets `live_restore` and `nftables` in the other members. A socket on this machine can be forwarded from
-- another one, and only a running engine can prove that the files here are its own.
function lib.read_all(ctx, engines)
  ctx.all(map(filter(engines, function(_, name) return ctx.nodes[name].shell == "ssh" end), function(e, name)
    return function()
      if e.closed or e.local_state == "error" then
        e.startup = lib.read(ctx, name, e)
      elseif e.timed_out then
        detect_hang(ctx, name, e)
      elseif e.local_state == "locked" then
        read_locked(ctx, name, e)
      elseif e.local_state == "inactive" and e.swarm_dir == "present" then
        read_inactive(ctx, name, e)
      elseif e.swarm_dir == "present" then
        read_settings(ctx, name, e)
      end
    end
  end))
end

-- ---- judging

local function lacked_space(e) return swarm_lib.says({ message = e.error or e.startup.fatal }, "no space left") end

-- Whether the engine is stopped, has an error that a restart can end, would get this error at its unlock, or has not
-- loaded its state.
function lib.needs_start(e)
  if not e.startup then return false end
  if e.local_state == "locked" then return #e.startup.damaged > 0 end
  if e.local_state == "inactive" then return true end
  return not e.answers or e.local_state == "error" and (#e.startup.damaged > 0 or lacked_space(e))
end

-- Whether this manager can only start without its swarm folder, because Raft panics at its content
-- (https://github.com/moby/moby/issues/29180). The other managers have the state.
function lib.must_start_empty(s, e)
  return e.startup.has_raft_panic == true and not e.answers and not lacked_space(e) and swarm.has_quorum(s)
end

-- Whether a start repairs the cause that the engine has named, if it has named one.
function lib.is_explained(s, e)
  local fatal = e.startup.fatal
  return not fatal or lib.must_start_empty(s, e) or #e.startup.damaged > 0 or lacked_space(e) or
    swarm_lib.says({ message = fatal }, "incompatible with swarm mode") or e.startup.changed ~= nil
end

-- What to do about the settings that keep an engine from starting in a swarm, or nil (IsSwarmCompatible in
-- https://github.com/moby/moby/blob/docker-v29.7.2/daemon/config/config_linux.go). `facts`: an engine, or its `startup`.
local function advise_on_settings(name, facts)
  if facts.invalid_settings then return "Correct its settings on " .. name .. " (" .. facts.invalid_settings .. ")" end
  local r = list{}
  r[#r + 1] = facts.live_restore and "live-restore from " .. facts.live_restore
  r[#r + 1] = facts.nftables and "firewall-backend (nftables) from " .. facts.nftables
  return r[1] and "Remove " .. table.concat(r, " and ") .. " on " .. name .. ". A swarm does not allow " ..
    text.plural(#r, "it", "them")
end

-- Why a running engine would not start again, and the remedy; or nil.
function lib.restart_problem(name, e)
  local advice = e and e.answers and advise_on_settings(name, e)
  if not advice then return nil end
  return "The engine of " .. name .. " would fail at its next start", advice
end

-- The same as one text.
function lib.stop_refusal(name, e)
  local problem, remedy = lib.restart_problem(name, e)
  return problem and problem .. ". " .. remedy
end

-- The same for the present files of a machine, just before its engine stops. Also returns a sentence if the check is incomplete.
function lib.check_settings(ctx, name, root)
  local u, why, doubt = lib.read(ctx, name, { root_dir = root }, true)
  if not u then return "quorate could not check the settings of " .. name .. " (" .. why .. ")" end
  u.answers = true
  return lib.stop_refusal(name, u), doubt
end

-- The same for the `preview` of an action.
function lib.preview_settings(ctx, name)
  local e = library "swarm/last_probe".engine(name)
  if e and e.swarm_dir ~= "unknown" then return lib.check_settings(ctx, name, e.root_dir) end
  return nil
end

-- What a person must do before the engine can start, or nil.
function lib.manual_work(name, e)
  local u = e.startup
  local needed = lib.needed_mib[lacked_space(e) and u.role or "worker"]
  if u.free_mib and u.free_mib < needed then
    return "Free at least " .. needed .. " MiB on the disk of " .. u.root .. " on " .. name .. ", which has " .. u.free_mib ..
      " MiB free. Keep the folder swarm"
  end
  return advise_on_settings(name, u)
end

-- How a machine whose engine is masked can take the place of its old node, or nil.
function lib.way_back_from_mask(name, e)
  local u = e and e.startup
  if not u or not u.is_masked then return nil end
  return "To use " .. name .. " again with its volumes and images, rename " ..
    (u.root or "/var/lib/docker") .. "/swarm there. " ..
    "Then run `systemctl unmask docker.socket docker && systemctl start docker` there, and quorate diagnose here"
end

-- The node ID of an engine, and the managers that it lists. The list of a stopped worker can have any age.
local function view_of(e)
  local u = e.startup
  if u then return u.node_id, u.role == "manager" and u.members or {} end
  return e.node_id or e.stored_id, e.answers and e.members or {}
end

-- Whether a manager that this engine lists does not list it in turn.
local function is_outdated(s, e)
  local id, members = view_of(e)
  return members[id or ""] ~= nil and any(s.engines, function(other)
    local other_id, theirs = view_of(other)
    return members[other_id or ""] ~= nil and next(theirs) ~= nil and theirs[id] == nil
  end)
end

-- Who says that the manager `id` is not a member any more, or nil.
local function find_witness(s, name, id)
  if swarm.has_quorum(s) then return not s.managers[id] and "the leader" or nil end
  return select(2, find(s.engines, function(e, other)
    local _, members = view_of(e)
    -- A manager that has lost state.json lists only itself. A real only manager would have its quorum.
    if e.control and count(members) == 1 and seen(s.quorum, "held") == false then return false end
    return other ~= name and next(members) ~= nil and members[id] == nil and not is_outdated(s, e)
  end))
end

-- The managers for a new state.json: { [node ID] = address }. It is empty if no node knows them.
function lib.known_managers(s)
  if next(s.managers) ~= nil then return map(s.managers, "addr") end
  for _, e in pairs(s.engines) do
    local _, members = view_of(e)
    if next(members) ~= nil and not is_outdated(s, e) then return copy(members) end
  end
  return {}
end

local function names_by_id(s)
  local r = {}
  for name, e in pairs(s.engines) do
    local id = view_of(e) or ""
    r[id] = r[id] or list{}
    table.insert(r[id], name)
  end
  return r
end

-- Without its certificate, an engine empties its swarm folder at the next start (loadPersistentState in
-- https://github.com/moby/moby/blob/v20.10.24/daemon/cluster/utils.go; seen on Docker Engine 20.10.24).
function lib.would_erase_state(e)
  return e.startup ~= nil and not e.answers and e.startup.role == "manager" and not e.startup.node_id
end

-- Why this engine must stay off, or nil.
function lib.danger(s, name)
  if data_root.is_missing(s.engines[name]) then return data_root.advise(s.engines, list{ name }) end
  local u = (s.engines[name] or {}).startup
  if u and lib.would_erase_state(s.engines[name]) then
    return name .. " has the Raft data of a manager, but no readable certificates/swarm-node.crt. A start of its engine can " ..
      "delete everything in " .. u.root .. "/swarm"
  end
  if not u or not u.node_id then return nil end
  local twin = find(once(s, names_by_id)[u.node_id], function(other) return other ~= name end)
  if twin then return name .. " has the same node ID as " .. twin .. ", so one is a copy of the other" end
  local witness = u.role == "manager" and find_witness(s, name, u.node_id)
  if not witness then return nil end
  return name .. " has the state of a manager that " .. witness .. " does not list. It could start a second swarm. " ..
    "If it was replaced, rename " .. u.root .. "/swarm before you start its engine"
end

function lib.advise_start(s, name) return lib.danger(s, name) or "Start it first" end

-- Whether a swarm with a quorum still has the node in the files of this engine. A force drops all other managers.
function lib.is_current(s, e)
  local u = e.startup
  return (u.role == "manager" and s.managers or s.nodes)[u.node_id or ""] ~= nil
end

-- Why quorate does not start this engine even after lib.manual_work, or nil.
function lib.refusal(s, name)
  local e = s.engines[name]
  if not e then return name .. " has no engine in the site" end
  local u = e.startup
  if data_root.is_missing(e) then return lib.danger(s, name) end
  if e.answers and e.local_state ~= "error" and not lib.needs_start(e) then
    return "The engine of " .. name .. " runs already"
  end
  if not u then return "quorate cannot examine the engine of " .. name .. ". It needs a running machine, and ssh for root" end
  if u.is_masked then return "The unit docker on " .. name .. " is masked, so it is meant to stay off" end
  if not u.root then return "quorate cannot find the data folder of " .. name .. ". It needs systemd, and ssh for root" end
  if lib.would_erase_state(e) then return lib.danger(s, name) end
  if not u.node_id then return name .. " has no swarm state in " .. u.root .. ". Check that its disk is mounted" end
  if u.has_process and not e.answers then
    return "A process dockerd runs on " .. name .. ". It is still starting, or the site file has a wrong URL"
  end
  if e.local_state == "inactive" and swarm.has_quorum(s) and not lib.is_current(s, e) then
    return "The swarm has dropped the node in the files of " .. name .. ", so a restart could revive an old swarm. To keep a " ..
      "copy of them, and join again: " .. suggest{ runbook = "swarm/reset-node", inputs = { nodes = name } }
  end
  if s.split or s.others then return "The site has two swarms, which must be merged first" end
  if u.role == "worker" and swarm.has_quorum(s) and not s.nodes[u.node_id] then return "The swarm has no record of " .. name end
  if u.has_old_role and not swarm.has_quorum(s) then
    return name .. " still has the certificate of a manager, and would join as one. So the swarm needs its quorum first"
  end
  if u.role == "worker" and contains(u.damaged, lib.peers_file) and next(lib.known_managers(s)) == nil then
    return name .. " has lost its list of managers, so a manager must run first"
  end
  return lib.danger(s, name)
end

-- The sorted names of the engines that quorate can start now, and of those that first need lib.manual_work.
function lib.candidates(s)
  local ready, blocked = list{}, list{}
  for name, e in pairs(s.engines) do
    if lib.needs_start(e) and not lib.refusal(s, name) then table.insert(lib.manual_work(name, e) and blocked or ready, name) end
  end
  return ready, blocked
end

function lib.managers_among(s, names)
  return filter(names, function(name) return s.engines[name].startup.role == "manager" end)
end

-- The locked managers with a damaged file that swarm/start can move aside.
function lib.damaged_locked(s)
  return filter((lib.candidates(s)), function(name) return s.engines[name].local_state == "locked" end)
end

function lib.precedes_unlock(s) return #lib.damaged_locked(s) > 0 end

-- Whether starting managers makes a force or a restore needless.
function lib.replaces_recovery(s)
  local ready, blocked = lib.candidates(s)
  local function has_state(name) return s.engines[name].startup.has_raft_log ~= false end
  local n = count(lib.managers_among(s, ready), has_state) + count(lib.managers_among(s, blocked), has_state)
  if n == 0 then return false end
  local running = count(swarm.survivors(s), function(name) return not contains(ready, name) and not contains(blocked, name) end)
  return running == 0 or running + n >= (seen(s.quorum, "needed") or 0)
end

-- A new cluster may have been forced on a manager that quorate cannot see. → a warning for the start of `names`, or nil
function lib.doubt(s, names)
  local managers, known, unseen = lib.managers_among(s, names), once(s, names_by_id), {}
  if swarm.has_quorum(s) then return nil end
  for _, name in ipairs(managers) do
    for id, addr in pairs(s.engines[name].startup.members) do
      if not known[id] then unseen[(s.managers[id] or {}).name or addr] = true end
    end
  end
  if next(unseen) == nil then return nil end
  return "Make sure that no new cluster was forced on " .. text.few_names(keys(unseen)) .. ", whose state quorate cannot see. " ..
    "After such a recovery, " .. text.few_names(managers) .. " must stay off"
end

return lib
