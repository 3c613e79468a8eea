-- `done` checks whether the action has happened.
return action {
  summary = "Add one. quorate can check the result",
  inputs = { cell = { type = "string", required = true } },
  changes = { "w" },
  before = function(state, with) return { was = state.w.cells[with.cell] } end,
  done = function(state, with, before) return state.w.cells[with.cell] > before.was end,
  effect = function(state, with) state.w.cells[with.cell] = state.w.cells[with.cell] + 1 end,
  run = function() end,
}
