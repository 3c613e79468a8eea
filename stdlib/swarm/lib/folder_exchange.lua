-- Replaces the swarm folder of a stopped engine by that of a backup.

local address, docker, swarm = library "common/address", library "docker", library "swarm"
local control = library "swarm/engine_control"
local lib = {}

-- Unpacks the swarm folder of a backup beside the current swarm folder. After the engine has stopped, quorate then only has to
-- rename the folders. The new folder gets its final name when it is complete. `settings` can replace its docker-state.json.
-- → nil, or an error message
function lib.unpack(ctx, node, file, root, settings)
  if root == "" then return node .. ": the data folder of its engine (DockerRootDir) is not known" end
  local a = docker.read_archive(ctx, file)
  if not a.ok then return tostring(a.message) end
  local below = swarm.archive_root(a.names) or docker.find_renamed_swarm(a.names)
  if not below then
    return file .. ": quorate found no swarm/docker-state.json in this file. Use an archive that contains only the swarm folder"
  end
  if a.format == "zip" then return file .. " is a zip file, which does not keep owners and modes. Use a tar or tar.gz file" end
  local folder = control.unpacked(ctx, root)
  local part = folder .. ".part"
  local function on_node(...) return ctx.exec{ argv = list{ "sh", "-c", ... }, on = node, timeout = 120 } end
  local made = on_node('rm -rf -- "$1" "$2" && mkdir -m 0700 -- "$2"', "quorate", folder, part)
  if not made.ok then return node .. ": quorate could not create " .. part .. ": " .. tostring(made.message) end
  local words = list{ "tar", "-C", part, a.format == "tar" and "-xpf" or "-xpzf", "-" }
  if below ~= "." then table.move({ "--", below }, 1, 2, #words + 1, words) end
  local put = ctx.exec{ argv = words, on = node, stdin_file = file, timeout = 1800 }
  local top = below == "." and part or part .. "/" .. below
  if put.ok and settings then put = on_node('printf %s "$2" >"$1/docker-state.json"', "quorate", top, settings) end
  if put.ok then put = on_node(': >"$2.unused" && mv -- "$1" "$2" && rm -rf -- "$3"', "quorate", top, folder, part) end
  if not put.ok then
    on_node('rm -rf -- "$1"', "quorate", part)
    return node .. ": quorate could not extract " .. file .. ": " .. tostring(put.message) .. ". " .. root ..
      "/swarm was not changed"
  end
end

-- Arguments: ROOT UNPACKED
-- Prints the new path of the old folder, unless it is empty. It is safe to run the script again. If the second rename fails,
-- the script undoes the first rename.
local exchange_script = [[
root=$1 new=$2 aside=$2.before
if [ -d "$new" ]; then
  while [ -e "$aside" ]; do aside=$aside.1; done
  mkdir -p "$root/swarm" && mv "$root/swarm" "$aside" || exit 1
  mv "$new" "$root/swarm" || { [ -e "$root/swarm" ] || mv "$aside" "$root/swarm"; exit 1; }
fi
[ -d "$root/swarm" ] && [ -e "$aside" ] || { echo "the folder with the extracted backup is missing" >&2; exit 1; }
rm -f "$new.unused"
for old in "$new".before*; do
  if [ -n "$(ls -A "$old")" ]; then echo "$old"; break; fi
done
]]

-- Replaces the swarm folder of a stopped engine by the unpacked folder. After a failure, the timer starts the engine at once.
-- → the new path of the old folder; "" if it was empty
function lib.exchange(ctx, node, root)
  local timer = control.check_timer(ctx, node)
  local state, why, done
  control.renewing(ctx, timer, function()
    state, why = control.await_stopped(ctx, node, root, nil, 60, true)
    if state == "stopped" then
      local argv = list{ "sh", "-c", exchange_script, "quorate", root, control.unpacked(ctx, root) }
      done = ctx.exec{ argv = argv, on = node, timeout = 30 }
    end
  end)
  if timer then control.renew(ctx, timer, done and done.ok and control.lease or 1) end
  if not done then
    return ctx.fail(node .. (state == "runs" and
      ": its engine runs. Stop it first, because it would mix its current state with the backup" or
      ": quorate could not confirm that its engine has stopped") .. " (" .. tostring(why) .. ")")
  end
  if not done.ok then
    return ctx.fail(node .. ": quorate could not replace the swarm folder in " .. root .. ": " .. tostring(done.message))
  end
  local aside = string.match(done.stdout, "[^\n]+") or ""
  if aside ~= "" then ctx.log(node .. ": quorate renamed its old swarm folder to " .. aside) end
  return aside
end

local function describe_former(name, role)
  return (name and "the former " .. name .. ", " or "") .. "a " .. role .. " in the backup. The site has no engine at its " ..
    "address, so quorate never tried to reach it"
end

-- The attestations that a restore needs: { [label] = why }. Each old manager that does not answer needs an attestation,
-- because it must not return with its old state. If the managers are not known, each engine that does not answer needs one.
-- So does a worker whose record an heir replaces.
function lib.attests(state, with)
  local s, r = state.swarm, {}
  local known = next(s.managers) ~= nil
  for name, e in pairs(s.engines) do
    local manager = not known or any(s.managers, function(m) return m.name == name end)
    if name ~= with.node and not e.answers and manager then
      r[name] = { why = "perhaps a manager. It " .. swarm.no_report(e), has_error = true }
    end
  end
  for id, m in pairs(s.managers) do
    if not m.name and not m.answers then
      r[swarm.label(m, id)] = "it is a manager of the swarm. The site has no engine for it, so quorate never tried to reach it"
    end
  end
  local function is_old(x) return address.same_host(x.addr or x.address, with.old_address) end
  if with.old_address and not any(s.managers, is_old) and not any(s.engines, is_old) then
    r[with.old_address] = describe_former(with.former, "manager")
  end
  for id, machine in pairs(with.machines or {}) do
    local is_needed = not machine.name and not s.managers[id] and (machine.role == "manager" or machine.heir ~= nil)
    if is_needed then r[machine.alias or id] = describe_former(machine.former, machine.role) end
  end
  return r
end

-- The effect of replacing the swarm folder. The engine must be stopped.
function lib.after_exchange(state, with)
  local e = state.swarm.engines[with.node]
  return e ~= nil and not e.answers and { aside = "" }
end

-- The outcome in which the timer has started the engine with its old folder.
function lib.after_early_start(state, with)
  if not lib.after_exchange(state, with) then return false end
  control.started(state, with)
end

return lib
