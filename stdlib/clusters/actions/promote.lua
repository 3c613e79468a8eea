local name = ...
local members = library "clusters/members"

return action((library "clusters/change").action(name, {
  summary = "The model of a step with `promotes`",
  destroys = "any writes that the new leader has not received",
  no_return = true,
  attests = function(state, with)
    local c, r = state[name], {}
    for _, other in ipairs(members.with_role(c, "down", with.promotes)) do
      local m = c.members[other]
      if not m.fenced then r[other] = "it is down" .. (m.why and " (" .. m.why .. ")" or "") .. ", and could return as a leader" end
    end
    return r
  end,
}))
