-- The plans of calm.c set the counter `most`. Without this counter, the rule never applies.
local function total(w)
  local n = 0
  for name, k in pairs(w.cells) do
    if string.sub(name, 1, 1) == "c" then n = n + k end
  end
  return n
end

return rule {
  summary = "The actions take effect at most `most` times",
  needs = { "w" },
  never = function(state, before)
    local most = state.w.cells.most
    if most and total(state.w) > most and total(before.w) <= most then return "more than " .. most .. " effects" end
  end,
}
