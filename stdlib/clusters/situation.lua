-- The facts that the approval of a repair covers. They omit the links and positions of running servers, which change often.
local members = library "clusters/members"
local functions = {}

local described = { leading = "leads", running = "runs", down = "is down", unreachable = "cannot be reached" }

local function condition_of(m)
  if m.unreachable then return "unreachable" end
  return (m.role == "following" or m.role == "alone") and "running" or m.role
end

local function entry_of(m)
  if condition_of(m) ~= "down" then return { condition = condition_of(m) } end
  local value = type(m.value) == "table" and m.value or {}
  return { condition = "down", position = copy(m.position), history = m.history,
           has_fence = (value.unfenced_by or value.fenced) and true or nil }
end

local function is_equal(a, b)
  if type(a) ~= "table" or type(b) ~= "table" then return a == b end
  return count(a) == count(b) and all(keys(a), function(key) return is_equal(a[key], b[key]) end)
end

local works = { running = true, leading = true }
local rank = { unreachable = 1, down = 2, running = 3, leading = 4 }

local function has_new_writes(was, now)
  if not was.position or not now.position or members.is_zero(now.position) then return false end
  return was.history ~= now.history or not members.reaches(was.position, now.position)
end

-- Returns the text and the kind of the change, or nil. A step that only stops members can cause only the kind "other".
local function describe_change(name, was, now)
  if was.condition ~= now.condition then
    local is_revived = rank[was.condition] and rank[now.condition] > rank[was.condition]
    return name .. " " .. described[now.condition] .. " now", is_revived and "start" or "other"
  end
  if has_new_writes(was, now) then return "the stopped member " .. name .. " has new writes", "writes" end
  if was.has_fence and not now.has_fence then return "the fence of " .. name .. " is gone", "start" end
  if now.position and not (is_equal(was.position, now.position) and was.history == now.history) then
    return "the stopped member " .. name .. " has other data now", "other"
  end
end

-- stopping: member → false if an open step stops it. One stop ends a solo cluster on all its machines. The stop of a restore also
-- marks an empty machine, which counts as one with data from then on.
local function is_own_stop(c, name, was, now, stopping)
  local is_meant = stopping[name] == false or c.is_solo and contains(values(stopping), false)
  local value = c.members[name].value
  local is_marked = was.position and members.is_zero(was.position) and type(value) == "table" and value.is_restoring
  return is_meant and not works[now.condition] and (works[was.condition] or is_marked)
end

functions.situation = func {
  summary = "situation(cluster) → the facts about the members on which the approval of a repair relies",
  call = function(c) return { members = map(c.members, entry_of) } end,
}

functions.changes_since = func {
  summary = "changes_since(cluster, situation) → { writes, start, other, has_own_stop, is_incomplete }: the first change " ..
    "of each kind as text, and whether a member that was readable is unknown now and can hide the fault",
  call = function(c, situation)
    local changes, has_unknown = {}, false
    for _, name in ipairs(sorted(keys(c.members))) do
      local was, now = situation.members[name] or { condition = "unknown" }, entry_of(c.members[name])
      has_unknown = has_unknown or now.condition == "unknown" and was.condition ~= "unknown"
      if now.condition ~= "unknown" and is_own_stop(c, name, was, now, situation.stopping or situation.explained or {}) then
        changes.has_own_stop = true
      elseif now.condition ~= "unknown" then
        local text, kind = describe_change(name, was, now)
        local starts = (situation.explained or {})[name] -- false: a step stops the member, which does not explain a start
        -- Any manager can speak for an instance on several machines.
        if c.is_solo and c.leader and works[was.condition] and works[now.condition] then text = nil end
        -- One start runs a solo cluster on all its machines.
        if c.is_solo and c.members[name].role == "following" and (situation.explained or {})[c.leader] then starts = true end
        if text and not starts and (starts == nil or kind == "start") then changes[kind] = changes[kind] or text end
      end
    end
    changes.is_incomplete = has_unknown and not changes.start
    return changes
  end,
}

return functions
