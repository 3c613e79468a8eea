return action {
  summary = "Open or close a door",
  describe = "set the door ${door}, open: ${open}",
  inputs = { door = { type = "string", required = true }, open = { type = "boolean", required = true } },
  outputs = { was = { type = "boolean" } },
  changes = { "doors" },
  settle = "1s",
  before = function(state, with) return { open = state.doors.open[with.door] } end,
  effect = function(state, with) state.doors.open[with.door] = with.open end,
  done = function(state, with) return state.doors.open[with.door] == with.open end,
  run = function(ctx, with)
    -- If the file `stuck` exists, the action fails.
    local moved = ctx.exec{ argv = { "sh", "-c", '[ ! -e stuck ] && sed -i "s/^$0 .*/$0 $1/" doors', with.door, with.open and "open" or "closed" } }
    if not moved.ok then ctx.fail("the door " .. with.door .. " is stuck") end
    ctx.log("the door " .. with.door .. " has moved")
    return { was = not with.open }
  end,
}
