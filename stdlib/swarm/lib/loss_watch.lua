-- Measures how long the managers have reported the loss of the quorum without interruption.
--
-- The probe and swarm.confirm_quorum_loss both report each round of answers to this module. So the time that a run waits for the
-- missing managers also confirms the loss. The measurement is not part of the state, because it is valid only in this process: a
-- resumed run or a saved plan must watch the managers again.

local leaderless, swarm = library "swarm/leaderless", library "swarm"
local lib = {}

-- In ms. A pause between two rounds counts for at most `longest_step`, which allows for a probe with engines that do not answer.
-- After `longest_pause`, the measurement starts again.
local longest_step, longest_pause = 15 * 1000, 60 * 1000

-- `last`: the time of the last round. `watched`: the measured ms, by the name of each manager that answered in this round.
-- `alive`: the engines of all managers that have answered since the measurement began.
local last, watched, alive = nil, {}, {}

-- The reason why a round does not show the loss of the quorum, or nil. The second result is true if further rounds cannot change
-- this.
local function find_doubt(engines, views)
  local _, leads = find(views, function(v) return v.leader ~= nil end)
  if leads then return leads .. " names a leader, so no new cluster is forced", true end
  local names, members = swarm.alive(alive)
  if #names > 1 and #names >= quorum(count(members)) then
    return table.concat(names, ", ") .. " answer and would have the quorum if they reached each other. " ..
      "So quorate does not force a new cluster. Repair the network between them", true
  end
  local open, refusing = find(views, function(v) return not v.lost end), leaderless.refusing_managers(engines, members)[1]
  return open and open.why or refusing and refusing .. " " .. swarm.no_report(engines[refusing]) or nil
end

-- Adds a round. `engines`: from swarm.ask_engine, by name. `views`: from swarm.ask_managers. → the results of find_doubt
function lib.add_round(now, engines, views)
  local pause = last and now - last
  if not pause or pause < 0 or pause > longest_pause then watched, alive = {}, {} end
  for name in pairs(views) do -- a manager that has answered once still counts if it does not answer later
    local e = engines[name]
    alive[name] = { answers = true, control = true, node_id = e.node_id, members = copy(e.members) }
  end
  local doubt, is_final = find_doubt(engines, views)
  last = now
  watched = map(doubt and {} or views, function(_, name)
    return watched[name] and watched[name] + math.min(pause, longest_step) or 0
  end)
  if is_final then alive = {} end
  return doubt, is_final
end

-- For how many seconds this manager has reported the loss; nil if it has not reported the loss in the last round.
function lib.seconds(name) return watched[name] and watched[name] / 1000 end

return lib
