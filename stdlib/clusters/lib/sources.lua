-- The server from which a member copies, if this is no node of the site.

local members = library "clusters/members"
local lib = {}

-- For `value.outside_source`. Returns the address unless a node has it. `site` is nil in the systems that sites have copied.
function lib.find_outside(site, address)
  if not site or type(address) ~= "string" or address == "" then return nil end
  local is_known = any(site.nodes, function(node, name) return node.address == address or name == address end)
  return not is_known and address or nil
end

-- A follower can know its leader by another name. Behind NAT, the two ends also name their connection differently. Its history,
-- or the numbers of the members' replicas, then show whom it follows.
local function is_listed(c, m)
  if c.leader and m.history and m.history == c.members[c.leader].history then return true end
  local own, unlisted = members.facts(m).connection, 0
  for _, other in pairs(c.members) do
    local facts = members.facts(other)
    if own and type(facts.connections) == "table" and contains(facts.connections, own) then return true end
    if members.works(other) and not tonumber(facts.replicas) then return true end
    unlisted = unlisted + (other.role == "following" and facts.source and 1 or 0) - (other ~= m and tonumber(facts.replicas) or 0)
  end
  return unlisted <= 0
end

-- The address can be another name of a member that does not answer, so this needs all answers.
function lib.is_outside(c, name)
  local m = c.members[name]
  if type(members.facts(m).outside_source) ~= "string" or not all(c.members, members.answers) then return false end
  if m.role == "alone" then return not c.leader end -- beside a leader, the member has a fault already
  return m.role == "following" and not is_listed(c, m)
end

function lib.advise(c, name)
  return "If " .. members.facts(c.members[name]).outside_source .. " belongs to this cluster, add it to the site. Otherwise " ..
    "block it in the firewall of " .. name .. ", and find out who has changed the role."
end

return lib
