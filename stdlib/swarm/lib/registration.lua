-- If its old heartbeat expires while a node registers, the leader lists it as down, although it accepts its new heartbeats. Only
-- another registration corrects the record (register in
-- https://github.com/moby/swarmkit/blob/3e72cb64d/manager/dispatcher/dispatcher.go; seen on Docker Engine 28.5.2).

local control, restart, startup = library "swarm/engine_control", library "swarm/restart", library "swarm/startup"
local last_probe, swarm_lib = library "swarm/last_probe", library "swarm"
local lib = {}

-- In seconds. A node that has only missed a heartbeat registers again within 8 s of its next one (maxSessionFailureBackoff in
-- https://github.com/moby/swarmkit/blob/3e72cb64d/agent/agent.go).
local patience = 20

-- Whether the swarm keeps its quorum without the node `id`. `records`: the answer of GET /nodes.
local function can_spare(records, id)
  local others = count(records, function(n)
    return n.ID ~= id and (n.ManagerStatus or {}).Reachability == "reachable" and n.Status.State == "ready"
  end)
  return others > count(records, function(n) return n.ManagerStatus ~= nil or n.Spec.Role == "manager" end) // 2
end

local function read_status(ctx, via, id)
  local record = swarm_lib.record(ctx.docker(via), id)
  return record and record.Status.State
end

-- → another manager that keeps listing this active node as down, and the node's ID; or nil
local function find_witness(ctx, node)
  local s = last_probe.get()
  local via = s and s.leader and (s.managers[s.leader] or {}).name
  local own = swarm_lib.poll(ctx, via and patience or 0, 1, function()
    local _, its = swarm_lib.info(ctx, node, 30)
    return its.LocalNodeState ~= "pending" and its
  end)
  if not own or own.LocalNodeState ~= "active" then return nil end
  ctx.sleep(2) -- an engine is active after its registration, and the expiry follows in the leader's next commit
  -- The search for a manager asks all engines, so the last known leader comes first.
  if via and read_status(ctx, via, own.NodeID) == "ready" then return nil end
  via = swarm_lib.spokesman(ctx, node, true)
  if not via or read_status(ctx, via, own.NodeID) ~= "down" then return nil end
  ctx.progress("waiting until the leader lists " .. node .. " as ready")
  swarm_lib.poll(ctx, patience, 1, function() return read_status(ctx, via, own.NodeID) == "ready" end)
  return read_status(ctx, via, own.NodeID) == "down" and via or nil, own.NodeID
end

-- Restarts an engine once, if it is active but stays down. Call it only for an engine that this attempt has started, because
-- the restart stops its containers. The task fails if the engine does not work afterwards.
function lib.repeat_if_lost(ctx, node, stop_command, start_command)
  if not stop_command then return end
  local via, id = find_witness(ctx, node)
  if not via then return end
  local function report(rest) ctx.log(node .. ": its engine has started, but the leader still lists it as down. " .. rest) end
  local facts = startup.read(ctx, node, swarm.ask_engine(ctx, node))
  if not facts then return report("quorate could not read its files, which it checks before a restart") end
  -- Without a certificate, a start empties the swarm folder. With that of its old role, a worker joins Raft.
  if not facts.node_id or facts.has_old_role then return report("quorate found no certificate for a restart") end
  local records = ctx.docker(via):get("/nodes", { timeout = 20 })
  if not records.ok or not can_spare(records.body, id) then return report("A restart could cost the quorum") end
  report("quorate starts it once more")
  local problem = restart.around(ctx, { node = node, root = facts.root, stop_command = stop_command,
                                        start_command = start_command }, function() return { ok = true } end)
  local answer, own = swarm_lib.info(ctx, node, 30)
  if problem and not answer.ok or own.LocalNodeState == "error" then
    return ctx.fail(node .. ": " .. tostring(problem or own.Error) .. ". Its log: journalctl -u docker")
  end
  if problem then ctx.log(node .. ": " .. problem) end
  if own.LocalNodeState == "locked" then control.unlock(ctx, node) end
end

return lib
