-- Recognizes the two states in which the leader does not know its nodes. Most other findings are then only symptoms.
--
-- A new leader sets each node to `unknown` until the node has registered again (markNodesUnknown in
-- https://github.com/moby/swarmkit/blob/master/manager/dispatcher/dispatcher.go). After about 30 s, the other nodes are `down`.
-- A forced cluster begins with an election, too.

local lib = {}

local longest = 90 -- seconds. Former managers register after up to 40 s (seen on Docker Engine 20.10.24)

local function has_leader(s) return swarm.has_quorum(s) and not s.split end

function lib.is_settling(s) return has_leader(s) and (s.quorum.unknown_for or math.huge) <= longest end

-- Raft works, but the leader registers no node, not even itself (https://github.com/moby/moby/issues/26038).
function lib.is_stuck(s)
  local own = has_leader(s) and s.nodes[s.leader]
  if not own or lib.is_settling(s) or any(s.nodes, function(n) return n.in_raft and n.state == "ready" end) then return false end
  return own.state == "down" or s.quorum.unknown_for ~= nil and (s.engines[own.name or ""] or {}).local_state == "pending"
end

function lib.hides_symptoms(s) return lib.is_settling(s) or lib.is_stuck(s) end

return lib
