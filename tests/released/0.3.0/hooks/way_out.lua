return rule {
  summary = "People can always leave the shop",
  needs = { "doors" },
  never = function(state, before)
    local function any(doors)
      for _, open in pairs(doors) do if open then return true end end
      return false
    end
    if any(before.doors.open) and not any(state.doors.open) then return "no door is open, so nobody can leave" end
  end,
}
