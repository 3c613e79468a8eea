-- Finds the Raft logs on the machines, and what an interrupted run has left there. A colleague has no journal of that run, so the
-- machine itself is the evidence. `e` is an engine of the state.

local last_changes, script = library "swarm/last_changes", library "swarm/read_leftovers.sh"
local address, forward_script = library "common/address", library "swarm/forward.sh"
local lib = {}

local most_workers = 16 -- that a probe reads without a reason

local function names(description) return { type = "list", of = { type = "string" }, description = description } end

lib.schema = { type = "map", evidence = true, description = "what an interrupted run has left on the machine", keys = {
  log = { type = "string", enum = { "unused", "unread", "loaded", "unknown" }, description = "an edited Raft log. unused: " ..
    "the engine will never read it. unread: the engine reads it at its next start. loaded: the engine has read it" },
  key = { type = "string", enum = { "linked", "decrypted" }, description = "the key file is a link" },
  forwarding = { type = "map", description = "the nodes whose move the machine forwards or has recorded", of = { type = "map",
    keys = { old = { type = "string" }, new = { type = "string" }, is_worker = { type = "boolean" } } } },
  lacks_rules = { type = "boolean", description = "iptables lacks rules of this forwarding" },
  unpacked = names("unpacked backups that no restore has put in place"),
  partial = names("incomplete copies of a swarm folder") } }

lib.stored_logs_schema = names("the folders in DockerRootDir that have a Raft log; only set if the swarm has no leader")
lib.stored_logs_schema.evidence = true

function lib.root_of(e) return (e.startup or {}).root or e.swarm_dir ~= "unknown" and e.root_dir or nil end

-- The value of `forwarding`. Saved rules outlast a reboot, but the record does not. Such rules get their old address as a name.
local function parse_forwarding(output)
  local places = {}
  for name, old, new, port in string.gmatch(output, "%f[%w]forward ([^,\n]+),([^,]+),([^,]+),(%d*),") do
    places[name] = { old = old, new = new, is_worker = port == "" or nil }
  end
  for old, new in string.gmatch(output, "forward_rule ([^,]+),(%S+)") do
    if not any(places, function(place) return address.same_host(place.old, old) end) then
      places[old] = { old = old, new = new }
    end
  end
  return next(places) and places or nil
end

-- → the values for `leftovers` (nil if there are none) and `stored_logs`. Returns nothing if quorate cannot read them
function lib.read(ctx, node, root, e)
  local argv = list{ "sh", "-c", script, "quorate", root, forward_script, node }
  local got = ctx.exec{ argv = argv, on = node, timeout = 20, reads = true }
  if not got.ok then return nil end
  local found, logs = { forwarding = parse_forwarding(got.stdout) }, list{}
  for key, value in string.gmatch(got.stdout, "([%l_]+) ([^\n]*)") do
    if key == "raft_log" or key == "copy" then logs[#logs + 1] = key == "copy" and value or "swarm" end
    if key == "edit" then found.log = last_changes.read_edit(ctx, node, root, not e.answers or e.local_state == "locked") end
    if key == "key_link" then found.key = e.key_decrypted and "decrypted" or "linked" end
    if key == "missing_rule" then found.lacks_rules = true end
    if key == "partial" or key == "unpacked" then
      found[key] = found[key] or list{}
      table.insert(found[key], value)
    end
  end
  return next(found) and found or nil, logs
end

local function read_engines(ctx, s, engines)
  ctx.all(map(filter(engines, lib.root_of), function(e, name)
    return function()
      local found, logs = lib.read(ctx, name, lib.root_of(e), e)
      e.leftovers, e.stored_logs = found, not swarm.has_quorum(s) and logs and #logs > 0 and logs or nil
    end
  end))
end

-- Sets `leftovers` and `stored_logs`. The first workers stand for all, unless no manager is left, or machines forward addresses.
function lib.read_all(ctx, s)
  local workers = keys(filter(s.engines, function(e)
    return e.local_state == "active" and not e.control and not s.managers[e.node_id or ""] and lib.root_of(e)
  end))
  local is_later = {}
  for i = most_workers + 1, #workers do is_later[workers[i]] = true end
  read_engines(ctx, s, filter(s.engines, function(_, name) return not is_later[name] end))
  local is_forwarded = any(s.engines, function(e) return (e.leftovers or {}).forwarding end)
  if is_forwarded or #swarm.survivors(s) == 0 then
    read_engines(ctx, s, filter(s.engines, function(_, name) return is_later[name] end))
  end
end

-- Whether the entries that a run has committed may differ from those of the swarm. The log of a leader is the swarm's log.
function lib.may_diverge(s, e) return (e.leftovers or {}).log == "loaded" and e.node_id ~= s.leader and count(s.managers) > 1 end

return lib
