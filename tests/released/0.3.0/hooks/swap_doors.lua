return action {
  summary = "Close one door and open another",
  describe = "open the door ${to} in place of ${from}",
  inputs = { from = { type = "string", required = true }, to = { type = "string", required = true } },
  changes = { "doors" },
  settle = "1s",
  effect = function(state, with) state.doors.open[with.from], state.doors.open[with.to] = false, true end,
  run = function(ctx, with)
    -- If the file `jammed` exists, the second door does not open, so the result differs from the predicted effect.
    ctx.exec{ argv = { "sh", "-c", 'sed -i "s/^$0 .*/$0 closed/" doors; [ -e jammed ] || sed -i "s/^$1 .*/$1 open/" doors', with.from, with.to } }
    return {}
  end,
}
