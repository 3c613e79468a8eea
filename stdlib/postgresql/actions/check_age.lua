local text = library "common/text"

return action {
  summary = "Fail if the newest dump is older than `backups.days` of the site, or than 7 days",
  describe = "check the age of the newest dump",
  inputs = { time = { type = "integer", required = true, description = "of the dump, in seconds since 1970" } },
  on_unknown = "again",
  effect = function() end,
  run = function(ctx, with)
    local days, age = (ctx.site.backups or {}).days or 7, ctx.now() // 1000 - with.time
    if age > days * 86400 then
      ctx.fail("The newest dump is " .. text.span(age) .. " old, but the limit is " .. days ..
        text.plural(days, " day", " days") .. ". Check the job that takes it")
    end
  end,
}
