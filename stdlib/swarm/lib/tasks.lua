-- Counts the tasks of a service as the orchestrators do, and finds in their history why tasks do not run.
--
-- Each replica of a service has a *slot*. For a global service, each node is a slot. A slot has the history of its tasks, and at
-- most one *wanted* task, except during an update with the order start-first.

local scheduler, subnets, errors = library "swarm/scheduler", library "swarm/subnets", library "swarm/task_errors"
local advice, hanging, text = library "swarm/node_advice", library "swarm/hanging_tasks", library "common/text"
local has_finished = library "swarm/one_time".has_finished
local lib = {}

-- The states of a task that still uses its node, its addresses and its ports
-- (https://docs.docker.com/engine/swarm/how-swarm-mode-works/swarm-task-states/).
local is_live = { new = true, pending = true, allocated = true, assigned = true, accepted = true, preparing = true, ready = true,
                  starting = true, running = true }
-- A replacement has the desired state "ready" during the restart delay. The tasks of jobs have the desired state "complete"
-- (https://github.com/moby/swarmkit/tree/3e72cb64da35/manager/orchestrator).
local is_wanted = { ready = true, running = true, complete = true }
local has_ended = { failed = true, rejected = true, complete = true }

local second = 1000 -- all times are in ms
local minute = 60 * second
local placing = 15 * second -- the allocator and the scheduler normally need less than a second
local starting = 5 * minute -- for the pull of an image and the start of a container
local short_life = 10 * minute
local loop_length = 3 -- a swarm keeps four old tasks for each slot by default (--task-history-limit)

-- ---- the lists of the engine ---------------------------------------------------------------------------------------------------

-- Prepares the lists of GET /services, /tasks and /nodes. `names`: the names of the nodes, by ID. `more` can have these keys:
--   now                     the time on the clock of the manager
--   list_networks(node ID)  the answer to GET /networks on this node (default: a manager), or nil
--   list_objects(path)      the answer of a manager to a GET request, or nil
--   ask(node ID, path)      the answer to another GET request on this node, or nil
--   engine_runs(node ID)    true if the engine of this node is known to run
--   find_volumes(service)   the result of volumes.locate, or nil
function lib.view(services, tasks, nodes, names, more)
  more = more or {}
  local function unknown() return nil end
  local view = { services = {}, tasks = {}, nodes = list{}, node = {}, by_host = {}, names = names, is_live = is_live,
                 is_wanted = is_wanted, now = more.now, list_networks = more.list_networks or unknown, ask = more.ask or unknown,
                 engine_runs = more.engine_runs or unknown, find_volumes = more.find_volumes or unknown,
                 list_objects = more.list_objects or unknown }
  for _, s in ipairs(services) do view.services[s.ID], view.tasks[s.ID] = s, list{} end
  for i, raw in ipairs(sorted(nodes, function(raw) return names[raw.ID] or raw.ID end)) do
    local about, spec = raw.Description or {}, raw.Spec or {}
    local platform, host = about.Platform or {}, about.Hostname
    local n = { ID = raw.ID, name = names[raw.ID], Spec = spec, Status = raw.Status or {}, Description = raw.Description,
                UpdatedAt = raw.UpdatedAt,
                values = { ["node.id"] = raw.ID, ["node.hostname"] = host, ["node.role"] = spec.Role,
                           ["node.platform.os"] = platform.OS,
                           ["node.platform.arch"] = platform.Architecture } }
    view.nodes[i], view.node[n.ID] = n, n
    if host then
      view.by_host[host] = view.by_host[host] or list{}
      table.insert(view.by_host[host], n)
    end
  end
  for _, t in ipairs(tasks) do
    local own = view.tasks[t.ServiceID or ""]
    t.Spec, t.Status = t.Spec or {}, t.Status or {}
    if own then own[#own + 1] = t end
  end
  return view
end

local function between(from, to)
  from, to = swarm.parse_time(from), swarm.parse_time(to)
  return from and to and to - from
end

-- Whether a time is at most `limit` ago; nil if this is not known.
local function is_recent(view, time, limit)
  local at = view.now and swarm.parse_time(time)
  return at and view.now - at <= limit
end

local function ready_node(view, task)
  local n = view.node[task.NodeID or ""]
  return n and n.Status.State == "ready" and n
end

-- The last reported state of a task on a lost node stays "running" (seen on Docker Engine 20.10.24).
local function runs(view, task) return task.Status.State == "running" and is_wanted[task.DesiredState] and
  ready_node(view, task) end

local function node_names(view, tasks)
  local names = {}
  for _, t in ipairs(tasks) do
    if t.NodeID then names[view.names[t.NodeID] or t.NodeID] = true end
  end
  return keys(names)
end

local see_tasks, see_log, ending_text = errors.see_tasks, errors.see_log, errors.ending_text
local function restart_policy(service) return (service.Spec.TaskTemplate or {}).RestartPolicy or {} end
local function milliseconds(nanoseconds) return (nanoseconds or 0) // 1000000 end

-- ---- tasks that have ended -----------------------------------------------------------------------------------------------------

-- The tasks that have ended one after the other before the present task, the newest one first. Tasks from before the last update
-- do not count, because the update may have removed the cause.
local function last_endings(service, tasks)
  local r, image = list{}, ((service.Spec.TaskTemplate or {}).ContainerSpec or {}).Image
  local updated = service.UpdateStatus and service.UpdateStatus.StartedAt
  for _, t in ipairs(tasks) do
    if not (is_live[t.Status.State] and is_wanted[t.DesiredState]) then
      local is_old = ((t.Spec.ContainerSpec or {}).Image or image) ~= image or (between(t.CreatedAt, updated) or 0) > 0
      if is_old or not has_ended[t.Status.State] then break end
      r[#r + 1] = t
    end
  end
  return r
end

-- A service can use a long restart delay to run at intervals.
local function is_periodic(service, task)
  return task.Status.State == "complete" and milliseconds(restart_policy(service).Delay) >= minute
end

-- A force removes the containers of its node. Each start of an engine creates the network `bridge` again, and ends all older
-- tasks (seen on Docker Engine 28.5.2). Crashes before this start say nothing about the present.
local function ended_with_engine(view, task)
  if string.find(task.Status.Err or "", "^No such container") then return true end
  local bridge = task.NodeID and view.ask(task.NodeID, "/networks/bridge")
  return (between(task.CreatedAt, (bridge or {}).Created) or 0) > 0
end

-- A force also stops tasks with a signal, and its node then connects again. A real loop returns with its next crash.
local function ended_with_session(view, task)
  local gap = between(task.Status.Timestamp, (view.node[task.NodeID or ""] or {}).UpdatedAt)
  local status = string.match(task.Status.Err or "", "non%-zero exit %((%d+)%)")
  return gap ~= nil and math.abs(gap) <= minute // 2 and (status == "137" or status == "143")
end

-- Whether the task has ended in the last minutes because its engine has restarted. Its error is then no fault of the service.
local function ended_with_restart(view, task)
  if task.Status.State == "rejected" or not is_recent(view, task.Status.Timestamp, starting) then return false end
  local bridge = task.NodeID and view.ask(task.NodeID, "/networks/bridge")
  if not bridge then return ended_with_session(view, task) end
  return (between(task.CreatedAt, bridge.Created) or 0) > 0
end

-- The last endings after which the container had started, but had only a short life. → these tasks, and their longest life
local function short_lives(view, service, endings)
  local r, longest = list{}, 0
  for _, t in ipairs(endings) do
    local life = between(t.CreatedAt, t.Status.Timestamp) or 0
    if errors.never_ran(t) or life > short_life or is_periodic(service, t) then break end
    r[#r + 1], longest = t, math.max(longest, life)
  end
  if r[1] and ended_with_session(view, r[1]) then return list{}, 0 end
  if #r >= loop_length then r = filter(r, function(t) return not ended_with_engine(view, t) end) end
  return r, longest
end

local function crash_loop(view, service, crashes)
  return { kind = "loop", what = "its tasks end soon after each start (" .. ending_text(crashes[1]) .. ")",
           next = see_log(service, view, crashes[1]), evidence = crashes }
end

-- A running task ends a crash loop when it has lived clearly longer than the tasks before it.
local function find_loop(view, service, tasks, current)
  local crashes, longest = short_lives(view, service, last_endings(service, tasks))
  return #crashes >= loop_length and is_recent(view, current.CreatedAt, math.max(minute, 2 * longest)) and
    crash_loop(view, service, crashes) or nil
end

-- The problem of a slot whose last tasks have ended, and will be replaced. `describe` runs once for all slots with the same
-- error.
local function failure(view, service, endings)
  local last, crashes = endings[1], short_lives(view, service, endings)
  local alike = filter(endings, function(t) return t.Status.Err == last.Status.Err end)
  local function describe(nodes)
    local known, where = errors.explain(view, service, last, nodes), text.few_names(nodes)
    if known then return known end
    if #crashes >= loop_length then return crash_loop(view, service, crashes) end
    if last.Status.State == "rejected" then -- there is no container, and so no log
      return { kind = "rejected", what = where .. " rejected its task: " .. ending_text(last),
               next = "Look for this error in the log of the engine on " .. where .. " (journalctl -u docker)" }
    end
    if errors.never_ran(last) then
      return { kind = "failure", what = "its container cannot start on " .. where .. ": " .. ending_text(last),
               next = errors.correct_start(where) }
    end
    return { kind = "failure", what = "the last task on " .. where .. " failed: " .. ending_text(last),
             next = see_log(service, view, last) }
  end
  return { key = ending_text(last) .. (#crashes >= loop_length and " again" or ""), describe = describe, evidence = alike }
end

local function ended(view, service, task, is_job)
  local why, where = (task.Status.Err or "") ~= "" and " (" .. ending_text(task) .. ")" or "", view.names[task.NodeID or ""]
  local first = task.Status.State == "failed" and see_log(service, view, task) or nil
  if errors.never_ran(task) then
    local known = errors.explain(view, service, task, list{ where or "its node" })
    first = known and known.next or errors.correct_start(where or "its node")
  end
  local has_stopped = task.Status.State == "complete" and restart_policy(service).Condition == "on-failure"
  if has_stopped then
    first = "If it is a server, let it restart after status 0, too: docker service update --restart-condition any " ..
      service.Spec.Name
  end
  local last = is_job and "Correct the cause, and deploy the job again" or "swarm/repair-services can restart them"
  return { kind = is_job and "failure" or "ended", evidence = list{ task },
           what = "its tasks have ended" .. why .. ", and its restart policy does not start them again",
           next = (first and first .. ". " or "") .. last,
           before_restart = (has_stopped or errors.never_ran(task)) and first or nil }
end

-- ---- tasks that wait -----------------------------------------------------------------------------------------------------------

local function starting_problem(task)
  return { kind = "starting", what = "its tasks are starting", next = "Wait a moment, and check again", evidence = list{ task } }
end

-- Tasks in the state `new` wait for the allocator (https://github.com/moby/moby/issues/37073). Each new leader starts a new allocator
-- (becomeLeader in https://github.com/moby/swarmkit/blob/master/manager/manager.go).
local function stuck(view, task)
  if is_recent(view, task.CreatedAt, placing) then return starting_problem(task) end
  local restart = advice.count_managers(view) == 1 and "restart the engine of the manager" or
    "make sure that all managers are available, and restart the engine of the leader, so that another manager becomes the leader"
  return { kind = "stuck", what = "its tasks wait, although nothing is missing", evidence = list{ task },
           next = "If a restart with swarm/repair-services does not help, " .. restart }
end

-- The problem of a task that has no address or no node yet. `memo` keeps the obstacle that all slots of a service share.
local function unplaced(view, service, task, is_served, memo)
  local err, evidence = task.Status.Err or "", list{ task }
  if err == "" then
    if memo.full == nil then memo.full = task.Status.State == "new" and subnets.find_full(view, service) or false end
    if memo.full then return { kind = "address", what = memo.full.what, next = memo.full.next, evidence = evidence } end
    if task.Status.State == "new" or is_recent(view, task.CreatedAt, placing) then return stuck(view, task) end
  end
  local key = view.node[task.NodeID or ""] and task.NodeID or ""
  memo[key] = memo[key] or { scheduler.find_obstacle(view, service, key ~= "" and key or nil) }
  local obstacle, is_certain = memo[key][1], memo[key][2]
  if obstacle and obstacle.is_full and is_served then
    return { kind = "node", what = "its update waits, because " .. obstacle.what, evidence = evidence,
             next = "With the order start-first, a new task needs room beside the old one. Add a node, or stop each old task " ..
                    "first: " ..
               "docker service update --update-order stop-first " .. service.Spec.Name }
  end
  if obstacle then return { kind = "node", what = obstacle.what, next = obstacle.next, evidence = evidence } end
  -- quorate assumes that the scheduler can overlook a node that has become suitable. But the scheduler also checks plugins for
  -- networks and logs, and cluster volumes.
  local is_checked = string.find(err, "^no suitable node") and not string.find(err, "plugin") and not string.find(err, "volume")
  if err == "" or is_certain and is_checked then return stuck(view, task) end
  return { kind = "node", what = err, next = see_tasks(service), evidence = evidence }
end

-- How long a task may stay in a state before its container runs. A task stays "starting" until its health check has passed.
local function patience(service, state)
  local container = (service.Spec.TaskTemplate or {}).ContainerSpec or {}
  if state == "ready" then return starting + milliseconds(restart_policy(service).Delay) +
    milliseconds(container.StopGracePeriod) end
  local check = state == "starting" and container.Healthcheck or {}
  return starting + milliseconds(check.StartPeriod) + milliseconds(check.Interval) * (check.Retries or 3)
end

-- ---- slots ---------------------------------------------------------------------------------------------------------------------

-- Judges a slot. `tasks`: its tasks, the newest one first. → its problem, or "finished", or nil if its wanted task runs well
local function judge_slot(view, service, tasks, is_job, memo)
  local current = find(tasks, function(t) return is_wanted[t.DesiredState] end)
  if (is_job or not current) and has_finished(view, service, tasks[1], is_job) then return "finished" end
  if not current then -- a task that was shut down with its node is normally replaced in a moment
    local policy = restart_policy(service)
    local is_final = has_ended[tasks[1].Status.State] or policy.Condition == "none" or (policy.MaxAttempts or 0) > 0
    return is_final and ended(view, service, tasks[1], is_job) or nil
  end
  if runs(view, current) then return find_loop(view, service, tasks, current) end
  local state, node, endings = current.Status.State, view.node[current.NodeID or ""], last_endings(service, tasks)
  if node and node.Status.State ~= "ready" then
    return { kind = "node", what = "its task is on " .. node.name .. ", which is " .. tostring(node.Status.State),
             evidence = list{ current },
             next = advice.bring_back(view, list{ node }) .. ", or wait until the swarm has replaced the task" }
  end
  local unpulled = hanging.find_last_pull(view, service, current)
  if unpulled then return unpulled end
  -- A new task can need the port or the reservation of the task that it replaces.
  local old = find(tasks, function(t) return t.Status.State == "running" and not is_wanted[t.DesiredState] and
                   ready_node(view, t) end)
  if old and is_recent(view, current.CreatedAt, patience(service, "ready")) then return starting_problem(current) end
  local waits = state == "new" or state == "pending"
  if waits and ((current.Status.Err or "") ~= "" or #endings == 0 or current.DesiredState ~= "ready") then
    return unplaced(view, service, current, any(tasks, function(t) return runs(view, t) end), memo)
  end
  if endings[1] and is_periodic(service, endings[1]) then return "finished" end
  if is_live[state] and is_recent(view, current.Status.Timestamp, patience(service, state)) == false then
    return hanging.explain(view, service, current, endings[1])
  end
  if endings[1] and not ended_with_restart(view, endings[1]) then return failure(view, service, endings) end
  local may_lack_address = current.NodeID and state ~= "starting" and #(current.NetworksAttachments or {}) > 0
  local full = may_lack_address and subnets.find_full(view, service, current)
  if full then return { kind = "address", what = full.what, next = full.next, evidence = list{ current } } end
  return view.now and starting_problem(current) or nil
end

-- The slots of a service, as lists of tasks with the newest task first. A job has only the tasks of its last execution.
local function read_slots(view, service, is_global, is_job)
  local slots, by_key = list{}, {}
  local iteration = is_job and service.JobStatus and ((service.JobStatus.JobIteration or {}).Index or 0)
  local tasks = sorted(view.tasks[service.ID], function(t) return t.CreatedAt or "" end)
  for i = #tasks, 1, -1 do
    local t = tasks[i]
    if t.DesiredState ~= "remove" and (not iteration or ((t.JobIteration or {}).Index or 0) == iteration) then
      local key = is_global and (t.NodeID or "") or t.Slot or is_job and 0 or i
      if not by_key[key] then by_key[key] = list{} slots[#slots + 1] = by_key[key] end
      table.insert(by_key[key], t)
    end
  end
  return slots
end

-- The problem of a global service whose tasks are missing on paused or drained nodes, or nil. The swarm does not count these
-- tasks. A drained node is meant to have no tasks, so it is only named if the service runs nowhere.
local function inactive_problem(view, nodes, is_nowhere)
  local is_paused = any(nodes, advice.is_paused)
  if not is_nowhere then nodes = filter(nodes, advice.is_paused) end
  if #nodes == 0 then return nil end
  return { kind = is_nowhere and is_paused and "node" or "inactive", tasks = 0, nodes = map(nodes, "name"),
           what = (is_nowhere and "it runs on no node" or "it lacks a task on some nodes") .. ", because " ..
             advice.describe_inactive(nodes),
           next = advice.activate(view, nodes) }
end

-- The number of tasks that must run or complete, and for a global service or job the IDs of their nodes. The third result is a
-- problem of a global service that its slots do not show.
local function count_wanted(view, service, mode)
  if mode.Replicated then return mode.Replicated.Replicas or 0 end
  if mode.ReplicatedJob then return mode.ReplicatedJob.TotalCompletions or mode.ReplicatedJob.MaxConcurrent or 1 end
  local placed, finished, running = {}, {}, {}
  for _, t in ipairs(view.tasks[service.ID]) do
    if t.NodeID and is_wanted[t.DesiredState] then placed[t.NodeID] = true end
    if t.NodeID and has_finished(view, service, t) then finished[t.NodeID] = true end
    if runs(view, t) then running[#running + 1] = t.NodeID end
  end
  local nodes, inactive = scheduler.global_nodes(view, service, placed)
  for _, id in ipairs(running) do nodes[id] = true end
  -- The orchestrator creates the tasks at once. If it has never created one, it may have rejected the nodes for a reason
  -- that quorate does not see. So no wait expects these tasks.
  if #view.tasks[service.ID] == 0 and count(nodes) > 0 and not is_recent(view, service.UpdatedAt, placing) then
    return 0, {}, { kind = "taskless", tasks = 0, what = "it has no task, although nodes seem to fit", next = see_tasks(service) }
  end
  inactive = filter(inactive, function(n) return mode.Global ~= nil and not finished[n.ID] end)
  return count(nodes), nodes, inactive_problem(view, inactive, count(nodes) == 0)
end

-- Joins the problems that have the same cause. → list of { kind, tasks, what, next, since, nodes }
local function summarize(view, problems)
  local groups, by_key = list{}, {}
  for _, p in ipairs(problems) do
    local key = p.key or p.kind .. p.what
    if not by_key[key] then by_key[key] = { first = p, tasks = 0, evidence = list{} } groups[#groups + 1] = by_key[key] end
    local group = by_key[key]
    group.tasks = group.tasks + p.tasks
    for _, t in ipairs(p.evidence) do group.evidence[#group.evidence + 1] = t end
  end
  return map(groups, function(group)
    local nodes, since = node_names(view, group.evidence), nil
    for _, t in ipairs(group.evidence) do
      local time = t.Status.Timestamp or t.CreatedAt
      if time and (not since or time < since) then since = time end
    end
    local p = group.first.describe and group.first.describe(#nodes > 0 and nodes or list{ "an unknown node" }) or group.first
    return { kind = p.kind, tasks = group.tasks, what = p.what, next = p.next, before_restart = p.before_restart, since = since,
             nodes = #nodes > 0 and nodes or nil, restart = p.restart }
  end)
end

local updates = {
  paused = { "its update is paused", "Undo the update: docker service rollback NAME. After any other update, the old " ..
               "version is lost. To keep the update, remove the cause, and then run docker service update NAME" },
  rollback_paused = { "the rollback of its update is paused",
                      "Remove the cause, and continue the rollback: docker service update NAME" },
  updating = { "its update has not ended" },
  rollback_started = { "its update failed, and is being rolled back" },
  rollback_completed = { "its update was rolled back", "Correct the update before you repeat it. Its errors: docker service " ..
                           "ps --no-trunc NAME. This warning ends with the next update, or after a day" },
}

-- An update replaces one batch of tasks after the other. So the time without a change of any task has a limit that does not
-- depend on the replicas or the parallelism
-- (https://github.com/moby/swarmkit/blob/3e72cb64da35/manager/orchestrator/update/updater.go).
local function stalled_update(view, service)
  local status, name = service.UpdateStatus or {}, service.Spec.Name
  local is_rollback = status.State == "rollback_started"
  if status.State ~= "updating" and not is_rollback then return nil end
  local last = status.StartedAt
  for _, t in ipairs(view.tasks[service.ID]) do
    local time = t.Status.Timestamp or t.CreatedAt
    if not last or (between(last, time) or 0) > 0 then last = time end
  end
  local config = service.Spec[is_rollback and "RollbackConfig" or "UpdateConfig"] or {}
  local limit = milliseconds(config.Delay) + milliseconds(config.Monitor) + patience(service, "ready") +
    patience(service, "starting")
  if is_recent(view, last, limit) ~= false or is_recent(view, service.UpdatedAt, limit) then return nil end
  return { kind = "stalled", tasks = 0, since = last,
           what = (is_rollback and "the rollback of its update" or "its update") .. " makes no progress",
           next = see_tasks(service) .. ". Then replace all its tasks (docker service update --force " .. name .. ")" ..
             (is_rollback and "" or ", or undo the update: docker service rollback " .. name) }
end

-- Why the newest task of a paused update has ended. With the order start-first, the old task still runs, so its slot has no
-- problem.
-- → the problem that has paused an update, and the engine's error if the problem's text does not have it
local function pause_cause(view, service, is_global)
  local newest
  for _, tasks in ipairs(read_slots(view, service, is_global, false)) do
    local endings = last_endings(service, tasks)
    if endings[1] and (not newest or (between(newest[1].CreatedAt, endings[1].CreatedAt) or 0) > 0) then newest = endings end
  end
  if not newest then return nil end
  local problem = failure(view, service, newest)
  problem.tasks = 0
  local cause, err = summarize(view, { problem })[1], newest[1].Status.Err
  local has_error = cause.kind == "loop" or cause.kind == "rejected" or cause.kind == "failure"
  return cause, not has_error and err or nil
end

-- The status of the last update stays until the next one, so a completed rollback is only reported for a day.
-- `is_explained`: the slots have problems that show the cause of a pause.
local function update_problem(view, service, is_explained)
  local status = service.UpdateStatus or {}
  local words, since = updates[status.State or ""], status.CompletedAt or status.StartedAt
  if not words or status.State == "rollback_completed" and is_recent(view, since, 24 * 60 * minute) == false then return nil end
  local r = { kind = "update", tasks = 0, what = words[1], since = since,
              next = words[2] and (string.gsub(words[2], "NAME", service.Spec.Name)) or see_tasks(service) }
  if is_explained or status.State ~= "paused" and status.State ~= "rollback_paused" then return r end
  local cause, err = pause_cause(view, service, (service.Spec.Mode or {}).Global ~= nil)
  if cause then
    r.what = r.what .. ", because " .. cause.what .. (err and " (" .. err .. ")" or "")
    r.next, r.nodes = cause.next .. ". " .. r.next, cause.nodes
  end
  return r
end

-- Whether the orchestrator may not have had the time to create the tasks that are missing.
local function is_new(view, service, nodes)
  return is_recent(view, service.UpdatedAt, placing) or any(nodes or {}, function(_, id)
    return is_recent(view, view.node[id].UpdatedAt, placing)
  end)
end

-- Sets `completed` in `r`, and returns the problems of the slots. Old engines keep the slots that were scaled away, so slots
-- without a wanted task count only as long as tasks are missing.
local function judge_slots(view, service, r, nodes, is_job)
  local problems, unwanted, open, memo = list{}, list{}, r.desired, {}
  for _, tasks in ipairs(read_slots(view, service, nodes ~= nil, is_job)) do
    if not nodes or nodes[tasks[1].NodeID or ""] then
      local verdict = judge_slot(view, service, tasks, is_job, memo)
      local is_served = not is_job and any(tasks, function(t) return runs(view, t) end)
      if type(verdict) == "table" then verdict.tasks = is_served and 0 or 1 end
      if any(tasks, function(t) return is_wanted[t.DesiredState] end) then
        open = open - 1
        if verdict == "finished" then r.completed = r.completed + 1 else problems[#problems + 1] = verdict end
      else
        unwanted[#unwanted + 1] = verdict
      end
    end
  end
  for _, verdict in ipairs(take(unwanted, math.max(open, 0))) do
    open = open - 1
    if verdict == "finished" then r.completed = r.completed + 1 else problems[#problems + 1] = verdict end
  end
  if open > 0 and not is_job and is_new(view, service, nodes) then
    local p = starting_problem(nil)
    p.tasks, problems[#problems + 1] = open, p
  end
  return summarize(view, problems)
end

-- Examines a service. → { desired, running, completed, spread, problems }. For a job, `desired` is the number of completions.
-- `problems` is a list of { kind, tasks, what, next, since, nodes }, in which `tasks` is the number of tasks that are missing.
function lib.examine(view, id)
  local service = view.services[id]
  local mode = service.Spec.Mode or { Replicated = {} }
  local is_job = not mode.Replicated and not mode.Global
  local desired, nodes, unplaced_problem = count_wanted(view, service, mode)
  local r, waiting, endings = { desired = desired, running = 0, completed = 0, spread = {} }, 0, 0
  for _, t in ipairs(view.tasks[id]) do
    if runs(view, t) then
      r.running, r.spread[t.NodeID] = r.running + 1, (r.spread[t.NodeID] or 0) + 1
    elseif is_wanted[t.DesiredState] then
      waiting = waiting + 1
    elseif has_ended[t.Status.State] then
      endings = endings + 1
    end
  end
  local is_calm = r.running >= desired and waiting == 0 and endings < loop_length -- most services need no look at their slots
  r.problems = is_calm and list{} or judge_slots(view, service, r, nodes, is_job)
  local is_explained = #r.problems > 0
  r.problems[#r.problems + 1] = not is_explained and stalled_update(view, service) or update_problem(view, service, is_explained)
  r.problems[#r.problems + 1] = unplaced_problem
  return r
end

function lib.problems(view, id) return lib.examine(view, id).problems end

return lib
