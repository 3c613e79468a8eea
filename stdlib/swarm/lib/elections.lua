-- Counts the recent elections of a swarm. One answer of GET /nodes cannot show that the leader keeps changing, so quorate reads
-- the history of an engine.
--
-- Each new leader sets the nodes to `unknown`. A manager reports this change in GET /events, and keeps its last 256 events
-- (https://docs.docker.com/reference/cli/docker/system/events/; seen on Docker Engine 28.5.2).

local lib = {}

local window = 120 -- seconds

-- The times in the records and events come from the clocks of the managers.
local function engine_time(ctx, e) return (ctx.now() + (seen(e, "clock_offset_ms") or 0)) // 1000 end

-- The largest number of changes to `unknown` of one node. `text`: one JSON object on each line.
local function count_changes(text)
  local changes, most = {}, 0
  for line in string.gmatch(text, "[^\n]+") do
    local id = string.find(line, '"state.new":"unknown"', 1, true) and string.match(line, '"ID":"(%w+)"')
    if id then
      changes[id] = (changes[id] or 0) + 1
      most = math.max(most, changes[id])
    end
  end
  return most
end

-- The number of elections in the last two minutes, or nil if quorate has found none. `leader`: an entry of `leaders` in
-- swarm.observe_leadership. An election changes the record of each ready node, so the function sends no request if one of these
-- records is older.
function lib.count(ctx, engines, leader)
  local since = engine_time(ctx, engines[leader.named_by[1]]) - window
  if any(leader.nodes, function(n) return (n.Status or {}).State == "ready" and
         (swarm.parse_time(n.UpdatedAt) or 0) < since * 1000 end) then return nil end
  local span = window -- the elections before the newest manager has joined were among other managers
  for _, n in pairs(leader.members) do
    span = math.min(span, since + window - (swarm.parse_time(n.CreatedAt) or 0) // 1000)
  end
  if span < 1 then return nil end
  local counts = ctx.all(map(leader.named_by, function(name)
    return function()
      local now = engine_time(ctx, engines[name]) - 1 -- the engine would wait for a time in the future
      -- {"type":["node"]}
      local path = "/events?since=" .. now - span .. "&until=" .. now .. "&filters=%7B%22type%22%3A%5B%22node%22%5D%7D"
      local got = ctx.docker(name):get(path, { timeout = 3 })
      return got.ok and type(got.body) == "string" and count_changes(got.body) or 0
    end
  end))
  local most = 0
  for _, n in pairs(counts) do most = math.max(most, n) end
  return most > 0 and most or nil
end

-- The seconds since the last change of a record whose state is `unknown`, or nil if no record has this state. An election
-- changes all records that are not `down`.
function lib.unknown_for(ctx, engines, leader)
  local newest
  for _, n in ipairs(leader.nodes) do
    local at = (n.Status or {}).State == "unknown" and swarm.parse_time(n.UpdatedAt)
    if at then newest = math.max(newest or at, at) end
  end
  return newest and math.max(0, engine_time(ctx, engines[leader.named_by[1]]) - newest // 1000)
end

return lib
