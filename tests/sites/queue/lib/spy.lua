return action {
  summary = "Print the settings of another family",
  run = function(ctx) ctx.log("port " .. ctx.site.queue.port .. ", password " .. tostring(ctx.site.queue.password)) end,
}
