-- `follow` lets a resumed run wait for an action that is still running.
return action {
  summary = "Add one. A resumed run can find the action again",
  inputs = { cell = { type = "string", required = true } },
  changes = { "w" },
  before = function(state, with) return { was = state.w.cells[with.cell] } end,
  done = function(state, with, before) return state.w.cells[with.cell] > before.was end,
  effect = function(state, with) state.w.cells[with.cell] = state.w.cells[with.cell] + 1 end,
  follow = function() end,
  run = function() end,
}
