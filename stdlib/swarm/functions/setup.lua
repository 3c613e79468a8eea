-- What `quorate new site` adds for a swarm. interp/cmd/new/next_steps.h has the format.

local functions = {}

functions.describe_setup = func {
  summary = "describe_setup(managers) → the setup of a new site with this number of managers, and its `backups` and `comment`",
  call = function(managers)
    local is_alone = managers == 1
    local run = { runbook = "swarm/backup", options = "--input file=backups/swarm-$(date +%u).tar.gz" ..
      (is_alone and " --input outage=true --accept-risk swarm.held_quorum" or "") }
    local first = { runs = list{ run }, text = "Back up the swarm. This stops " ..
      (is_alone and "the only manager and ITS CONTAINERS" or "one manager") .. " for a moment:" }
    if managers == 2 then
      first.text = "A backup stops one manager, and the other one has no quorum alone. So first add a third manager with " ..
        "swarm/add-managers. Then back up the swarm:"
    end
    return { backups = { folder = "backups", days = 2 }, private_folders = list{ "backups" },
             comment = "To replace a lost machine, keep the name of its node, and change its `engine` and `address`.\n" ..
               "Then run quorate repair.",
             steps = list{ "If an engine does not answer, correct its URL in the site file. Then run:\nquorate diagnose", first,
                           "Keep the site file and the folder backups on a machine outside the swarm. A backup has its keys." },
             jobs = list{ { time = "30 1 * * *", runbook = run.runbook, options = run.options } } }
  end,
}

return functions
