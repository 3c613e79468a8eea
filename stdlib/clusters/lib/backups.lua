-- The row "backups" of check --live. It reads the leader's answer to the cluster's reading `backups`, see stdlib/MEMBERS.md.

local text = library "common/text"
local lib = {}

local longest_untested = 8 * 86400 -- seconds. A weekly test may be a day late

local function review_test(review, runbook, runs, cluster)
  local command = suggest { runbook = runbook, cluster = cluster }
  local own = runs[runbook] or {}
  if own.passed then review.note = review.note .. ", and the last restore test passed " .. text.span(own.passed) .. " ago" end
  if own.failed and own.failed <= (own.passed or math.huge) then -- the ages are whole seconds, so they can be equal
    review.problem = "the last restore test of " .. cluster .. " failed " .. text.span(own.failed) .. " ago. To find it: " ..
      suggest("runs")
  elseif not own.passed then
    return "this journal has no restore test of " .. cluster .. ", so the backup can be useless. Run one now, and each " ..
      "week from cron: " .. command
  elseif own.passed > longest_untested then
    return "the last restore test of " .. cluster .. " is old. Run one each week from cron: " .. command
  end
end

-- runs: runbook → { passed, failed }, in seconds since the end of the last such run. nil: the journal is not readable.
function lib.review(c, runs, cluster)
  local answers = seen(c.state, "backups") or {}
  local answer, why = seen(answers, c.leader or "")
  if why then return { unchecked = "the backups, because " .. why } end
  if not answer then return nil end
  local value = answer.ok and seen(answer, "value")
  if type(value) ~= "table" then
    return { unchecked = "the backups, because their reading has failed: " ..
                         text.without_credentials(lines(trim(answer.stderr or ""))[1] or "its answer is not valid") }
  end
  if not (value.newest_age or value.missing or value.unchecked) then return nil end
  local review = { warnings = copy(value.warnings or list{}), unchecked = value.unchecked }
  if value.missing then
    review.headline = "quorate has no backup that could bring the data of " .. cluster .. " back"
    table.insert(review.warnings, cluster .. " has no backup. " .. value.missing)
  elseif value.newest_age then
    review.note = "the newest backup is " .. text.span(value.newest_age) .. " old"
    if value.tested_by and runs then
      review.warnings[#review.warnings + 1] = review_test(review, value.tested_by, runs, cluster)
    elseif value.tested_by then
      review.unchecked = "the last restore test, because quorate cannot read the journal"
    end
  end
  return review
end

return lib
