local name = ...
local members, change, checks = library "clusters/members", library "clusters/change", library "clusters/checks"
local events = {}

events.member_returns = event {
  summary = "a member of " .. name .. " returns",
  needs = { name },
  when = function(state)
    local attested = state.attested or {}
    local absent = members.names(state[name], function(m, member)
      local is_spare = state[name].is_solo and (members.is_empty(state[name], m) or library "clusters/memory".is_replaced(m))
      return m.role == "down" and not m.fenced and not attested[member] and not is_spare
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

-- Returns an event that happens to one of the members for which test(member) is true.
local function late_event(summary, test, happen)
  return event {
    summary = summary,
    needs = { name },
    when = function(state)
      local found = members.names(state[name], test)
      return #found > 0 and found
    end,
    effect = function(state, member)
      happen(state[name], member)
      members.summarize(state[name])
    end,
  }
end

-- The rule `unconfirmed_promotion` covers the promotions of earlier runs. As an event, they would also refuse their own repair.
events.late_promotion = late_event("a promotion in " .. name .. " takes effect late", function(m)
  return members.is_unconfirmed(m) and members.was_tried(m, "promotes") and not members.is_running(m, "promotes") and
    members.answers(m) and m.role ~= "leading"
end, function(c, member) c.members[member].role = "leading" end)

events.late_restart = late_event("a restart in " .. name .. " takes effect late", checks.may_stop_late, function(c, member)
  c.members[member].restart.is_seen = true
  c.members[member].may_lead = c.members[member].role == "leading"
  change.go_down(c, member)
end)

return events
