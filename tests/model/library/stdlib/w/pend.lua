-- `done` can confirm that the action has happened. It never reports that the action has not happened.
return action {
  summary = "Add one. quorate cannot prove that this did not happen",
  inputs = { cell = { type = "string", required = true } },
  changes = { "w" },
  before = function(state, with) return { was = state.w.cells[with.cell] } end,
  done = function(state, with, before) return state.w.cells[with.cell] > before.was or "pending" end,
  effect = function(state, with) state.w.cells[with.cell] = state.w.cells[with.cell] + 1 end,
  run = function() end,
}
