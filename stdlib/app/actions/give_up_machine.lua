return action {
  summary  = "Get the attestation of the machine that has made a backup, and that the site no longer has",
  describe = "give up the former ${name}",
  inputs   = { name = { type = "string", required = true, description = "its name in the backup" },
               address = { type = "string", description = "its address in the backup" } },
  changes  = list{},
  on_unknown = "again",

  attests = function(_, with)
    return { [with.address or with.name] = "the former " .. with.name .. ", where the application can still run. The site " ..
      "does not have this machine, so quorate never tried to reach it" }
  end,
  effect = function() return {} end,
  run = function(_)
    return {} -- the attestation is the whole work
  end,
}
