return probe {
  summary = "Whether the vault is locked; the probe needs the light",
  schema = { type = "map", keys = { locked = { type = "boolean" } } },
  run = function(ctx)
    local text = ctx.text("light")
    if not text then ctx.fail("the light is off") end
    return { locked = string.find(text, "locked", 1, true) ~= nil }
  end,
}
