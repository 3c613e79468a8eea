-- The file `doors` has one line for each door: the name, then "open" or "closed".
return probe {
  summary = "Which doors of the shop are open",
  schema = { type = "map", keys = { open = { type = "map", of = { type = "boolean" } } } },
  run = function(ctx)
    local open = {}
    for name, word in string.gmatch(ctx.text("doors"), "(%w+) (%w+)") do open[name] = word == "open" end
    return { open = open }
  end,
}
