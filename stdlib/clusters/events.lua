local name = ...
local members, change = library "clusters/members", library "clusters/change"
local events = {}

events.member_returns = event {
  summary = "a member of " .. name .. " returns",
  needs = { name },
  when = function(state)
    local attested = state.attested or {}
    local absent = members.names(state[name], function(m, member)
      return m.role == "down" and not m.fenced and not attested[member]
    end)
    return #absent > 0 and absent
  end,
  -- quorate does not know the role that a lost member had. It assumes the leader's role, unless the cluster has kept its leader.
  effect = function(state, member)
    local c = state[name]
    local m, has_leader = c.members[member], #members.with_role(c, "leading") > 0
    local is_left_out = m.voter == false or c.kind == "primary" and c.promoted ~= nil
    local leads = m.may_lead ~= false and (is_left_out or c.kind == "primary" and not has_leader and not c.demoted)
    m.role = leads and "leading" or has_leader and not is_left_out and "following" or "alone"
    m.why, m.unreachable = nil, nil
    change.elect(c)
    members.summarize(c)
  end,
}

return events
