return action {
  summary = "Replace a door by a wall",
  describe = "wall up the door ${door}",
  destroys = "the door",
  no_return = true,
  inputs = { door = { type = "string", required = true } },
  changes = { "doors" },
  settle = "1s",
  attests = function(state, with)
    return not state.doors.open[with.door] and { till = "it may still be behind the door " .. with.door } or nil
  end,
  effect = function(state, with) state.doors.open[with.door] = nil end,
  run = function(ctx, with)
    ctx.exec{ argv = { "sh", "-c", 'sed -i "/^$0 /d" doors', with.door } }
    return {}
  end,
}
