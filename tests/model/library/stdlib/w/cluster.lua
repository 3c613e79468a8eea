-- The cells count how often the actions have taken effect, and show which events have happened. tests/model/world.c replaces `run`.
return probe {
  summary = "The counters",
  schema = { type = "map", keys = { cells = { type = "map", of = { type = "integer" } } } },
  run = function() return { cells = {} } end,
}
