-- Finds the applications that a site lacks, for `new site` and `check --live`. interp/session/discovery.h has the interface.

local places, text = library "app/places", library "common/text"
local script = library "app/projects.sh"
local m = {}

local function read_containers(rows)
  local by_name = {}
  for _, row in ipairs(rows.container or {}) do
    local name, status, project, oneoff, folder, stack = table.unpack(row)
    by_name[name] = not (oneoff == "True" or lib.is_former { Name = name } or contains(name, "/quorate-")) and {
      name = string.sub(name, 2), runs = status ~= "exited" and status ~= "created", folder = folder, is_stack = stack ~= "",
      project = stack ~= "" and stack or oneoff == "False" and project or nil } or nil
  end
  for _, row in ipairs(rows.mount or {}) do
    local name, kind, is_writable, source = table.unpack(row)
    local container = by_name[name] or { folder = "" }
    local is_own_file = container.folder ~= "" and lib.is_within(source, container.folder)
    container.has_data = container.has_data or kind == "volume" or
      kind == "bind" and (is_own_file or is_writable == "true" and not places.is_machine_path(source))
  end
  return values(by_name)
end

-- → name → { has_data, is_stack }, and the names of the other running containers with data
local function group(containers)
  local projects, loose = {}, list{}
  for _, container in ipairs(containers) do
    if container.project then
      local project = projects[container.project] or { is_stack = container.is_stack }
      project.has_data, projects[container.project] = project.has_data or container.has_data, project
    elseif container.has_data and container.runs then
      loose[#loose + 1] = container.name
    end
  end
  return projects, loose
end

local function add_gap(result, node, names, words)
  result.gaps[#result.gaps + 1] = names[1] and node .. ": " .. string.format(words, text.names(names, 20)) or nil
end

-- → { node, rows, projects, loose, is_manager, managers, size }. Only a manager knows the size of its swarm
local function read_machine(machine)
  local rows = lib.read_rows(machine.stdout)
  local engine, projects, loose = (rows.engine or {})[1] or {}, group(read_containers(rows))
  return { node = machine.node, rows = rows, projects = projects, loose = loose, managers = list{ table.unpack(engine, 3) },
           is_manager = engine[2] == "true" or engine[1] == "1", size = tonumber(engine[1] or "") or 0 }
end

local function list_swarm(machines, own)
  return filter(machines, function(other)
    return other == own or any(other.managers, function(id) return contains(own.managers, id) end)
  end)
end

local function find_cluster(clusters, name, machines)
  return (find(clusters, function(cluster)
    return ((cluster.with or {}).project or cluster.name) == name and
      any(machines, function(machine) return contains(cluster.members, machine.node) end)
  end))
end

-- The members of a stack are the machines of its tasks, and a manager. → "stateless", "unseen", "unmanaged" or nil
local function add_project(result, name, hosts, machines)
  if not any(hosts, function(host) return host.projects[name].has_data end) then
    return hosts[1].projects[name].is_stack and any(machines, function(one) return one.size > #machines end) and "unseen" or
      "stateless"
  end
  local manager = find(concat(hosts, machines), "is_manager")
  if hosts[1].projects[name].is_stack and not manager then return "unmanaged" end
  local members = map(hosts, "node")
  if hosts[1].projects[name].is_stack then members = unique(concat(manager.node, members)) end
  table.insert(result.clusters, { name = name, member = members[1], members = members[2] and members,
                                  needs = hosts[1].projects[name].is_stack and list{ "swarm" } or nil,
                                  with = { project = name } })
end

local function add_machine(result, own, machines, clusters)
  local fellows, left_out = list_swarm(machines, own), { stateless = list{}, unseen = list{}, unmanaged = list{} }
  local outside = list{}
  for name, project in pairs(own.projects) do
    local scope = project.is_stack and fellows or list{ own }
    local hosts = filter(scope, function(machine) return (machine.projects[name] or {}).is_stack == project.is_stack end)
    local cluster = find_cluster(clusters, name, scope)
    outside[#outside + 1] = cluster and project.has_data and not contains(cluster.members, own.node) and cluster.name or nil
    local reason = hosts[1] == own and not cluster and add_project(result, name, hosts, scope)
    if reason then table.insert(left_out[reason], name) end
  end
  local idle = filter(unique(lib.column(own.rows, "volume")), function(name)
    return name ~= "" and not any(fellows, function(machine) return machine.projects[name] end) and
      not find_cluster(clusters, name, fellows)
  end)
  add_gap(result, own.node, outside, "these stacks have data here, so add this machine to their `members`: %s")
  add_gap(result, own.node, left_out.unseen, "these stacks can have data on a machine of the swarm that has not answered: %s")
  add_gap(result, own.node, left_out.unmanaged, "these stacks get a cluster when quorate has a shell on a manager: %s")
  add_gap(result, own.node, sorted(idle), "these projects have only volumes, and get a cluster when they have containers: %s")
  add_gap(result, own.node, own.loose,
          "these containers have data, but belong to no Compose project or stack, so no backup has it: %s")
  result.notes[#result.notes + 1] = left_out.stateless[1] and own.node .. ": these projects have no data, so they get no " ..
    "cluster: " .. text.names(left_out.stateless, 20) or nil
  result.needs[own.node] = lib.column(own.rows, "needs")
end

m.discovery_script = func {
  summary = "discovery_script() → the script whose output app.propose_clusters reads",
  call = function() return script end,
}

m.propose_clusters = func {
  summary = "propose_clusters(machines, clusters) → what the site lacks on these machines",
  call = function(machines, clusters)
    local result = { clusters = list{}, gaps = list{}, notes = list{}, needs = {},
                     shared = list{ "repository", "credentials", "restore_on" } }
    local all = map(machines, read_machine)
    for _, machine in ipairs(all) do add_machine(result, machine, all, clusters) end
    return result
  end,
}

local function for_all(runbook, time) return { runbook = runbook, options = "--all-clusters", time = time } end

local function list_steps(needs, logins)
  local steps, first = list{}, keys(logins)[1]
  for node in pairs(logins) do
    steps[#steps + 1] = contains(needs[node], "restic") and "Install restic 0.14 or later on " .. node .. "." or nil
    steps[#steps + 1] = contains(needs[node], "socket") and "Make sure that `sudo docker ps` on " .. node .. " shows these " ..
      "containers. The backups use that engine, and not the socket that you have named." or nil
    steps[#steps + 1] = contains(needs[node], "sudo") and "Let your user on " .. node .. " use sudo without a password, or " ..
      "name its source under `sudo` in the site file. See quorate doc site." or nil
  end
  local sudo = contains(needs[first], "become") and "sudo " or ""
  local init = sudo .. [[sh -c 'set -a; eval "$(cat)"; restic init -r REPOSITORY']]
  if logins[first] ~= "" then init = logins[first] .. ' "' .. string.gsub(init, '["$]', "\\%0") .. '"' end
  return concat(steps, list{
    "In the site file, replace the repository by your own: a URL of restic, or a folder on another disk.",
    "Choose a password, and write it between the quotes in restic.env. Add the keys of your storage there.",
    "If the repository is new, create it. Replace the word REPOSITORY:\n" .. init .. " <restic.env",
    { text = "Make the first backups, and test them. If a backup leaves something out, a line begins with \"It lacks\":",
      runs = list{ for_all("app/backup"), for_all("app/test-restore") } },
    "Copy the site file and restic.env to another machine. Without them, the backups are lost together with this one." })
end

-- A site with a swarm has its own comment about lost machines.
local replacing = "To replace a lost machine, copy its entry under `nodes`, and give the copy the name, login and address\n" ..
  "of the new one. Keep the lost one, and run quorate repair.\n"

m.describe_setup = func {
  summary = "describe_setup(needs, logins, is_swarm) → the setup of a new site, and its { settings, with, group, comment }",
  call = function(needs, logins, is_swarm)
    return { settings = { repository = "sftp:backup.example.org:/srv/restic" }, group = "apps",
             with = { repository = "${{ site.settings.repository }}", credentials = { from = "file:restic.env" } },
             comment = (is_swarm and "" or replacing) ..
               "To test the data of a backup, add `restore_check` under `with`. See quorate doc app.",
             private_files = { ["restic.env"] = "RESTIC_PASSWORD=''\n" }, steps = list_steps(needs, logins),
             jobs = list{ for_all("app/backup", "0 2 * * *"), for_all("app/test-restore", "0 4 * * *"),
                          for_all("app/prune", "0 6 * * 0") } }
  end,
}

return m
