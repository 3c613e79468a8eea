local name = ...
local members, change, losses = library "clusters/members", library "clusters/change", library "clusters/losses"

return action {
  summary = "The model of a step with `promotes`",
  destroys = "any writes that the new leader has not received",
  no_return = true,
  attests = function(state, with)
    local c, r = state[name], {}
    for _, other in ipairs(members.with_role(c, "down", with.promotes)) do
      local m = c.members[other]
      local why = m.unreachable and "it cannot be reached" or "it is down" .. (m.why and " (" .. m.why .. ")" or "")
      r[other] = not m.fenced and why .. ", and could " .. (c.is_solo and "start a second copy" or "return as a leader") or nil
    end
    return r
  end,
  discards = function(state, with) return losses.discards(state[name], with) end,
  inputs = change.inputs(),
  changes = { name },
  effect = function(state, with) return change.effect(state[name], with) end,
  done = function(state, with) return change.done(state[name], with) end,
  run = function(ctx, with)
    change.refuse(ctx, with)
  end,
}
