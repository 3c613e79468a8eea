-- Helpers that find out which node an engine is, even if the engine does not report its node ID.

local address = library "common/address"
local lib = {}

-- The node ID of an engine, or nil if it is not known. `e`: an engine of the state. An engine with an expired certificate reports
-- its node ID only in its error: "certificate (1 - ID) not valid after" (seen on Docker Engine 20.10.24).
function lib.node_id(e)
  if e.local_state == "locked" then return e.stored_id end
  return e.node_id or string.match(tostring(e.error), "certificate %(1 %- (%w+)%)")
end

-- The record in s.managers and the node ID of the engine `name`, or nil.
function lib.member_of(s, name)
  local own = lib.node_id(s.engines[name])
  if own then return s.managers[own], own end
  return find(s.managers, function(m) return m.name == name end)
end

-- Whether the engine `e` may have the state of the node `id`, although it reports no node ID. An engine that is locked or has an
-- error does not always report its ID. But an address can have been given to another machine, so another ID in the error or
-- another host name rules the node out.
function lib.may_be(s, e, id)
  if not e.answers or e.node_id or e.local_state ~= "error" and e.local_state ~= "locked" then return false end
  local own = lib.node_id(e)
  if own then return own == id end
  local host = (s.nodes[id] or s.managers[id] or {}).host
  return host == nil or e.host == nil or host == e.host
end

-- Whether the machine of the record `id` has joined again, and is locked now. Its files then have another node ID at the same
-- address, so the old node cannot return. With another address in the files, the engine may run on another machine.
function lib.has_locked_successor(s, id, record)
  local e = record.name and s.engines[record.name] or {}
  return e.local_state == "locked" and e.stored_id ~= nil and e.stored_id ~= id and address.same_host(e.address, record.addr)
end

-- Whether an engine answers, but cannot take part in its swarm now.
function lib.is_broken(e) return e.answers and (e.local_state == "error" or e.local_state == "pending" or e.local_state == "locked") end

return lib
