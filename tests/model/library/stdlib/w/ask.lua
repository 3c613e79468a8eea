-- Without `done`, quorate must ask the operator whether an interrupted action has happened.
return action {
  summary = "Add one. quorate cannot check the result",
  inputs = { cell = { type = "string", required = true } },
  changes = { "w" },
  effect = function(state, with) state.w.cells[with.cell] = state.w.cells[with.cell] + 1 end,
  run = function() end,
}
