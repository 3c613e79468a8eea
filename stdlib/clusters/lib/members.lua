-- Queries about the state of a cluster. They read only `kind` and `members`, so they are also right after a test has set a role.

local text = library "common/text"
local lib = {}

lib.roles = { "leading", "following", "alone", "down", "unknown" }

-- The sorted names of the members for which test(member, name) is true.
function lib.names(c, test)
  local r = list{}
  for name, m in pairs(c.members) do
    if test(m, name) then r[#r + 1] = name end
  end
  return sorted(r)
end

-- The members with this role, without the member `except`.
function lib.with_role(c, role, except)
  return lib.names(c, function(m, name) return m.role == role and name ~= except end)
end

function lib.works(m) return m.role == "leading" or m.role == "following" end

function lib.answers(m) return lib.works(m) or m.role == "alone" end

-- Whether a step with this key, such as "stops", has begun for the member and has not ended.
function lib.is_running(m, key) return m.pending ~= nil and m.pending[key] == "running" end

-- Whether a step with this key has begun for the member earlier in this run, and has not succeeded.
function lib.was_tried(m, key) return m.pending ~= nil and m.pending[key] ~= nil end

function lib.voters(c, test)
  return lib.names(c, function(m, name) return m.voter ~= false and (not test or test(m, name)) end)
end

function lib.needed(c) return quorum(#lib.voters(c)) end

-- Compares two known positions, and returns a number below, at or above 0. The first number of a list counts most.
function lib.compare(a, b)
  a, b = type(a) == "table" and a or { a }, type(b) == "table" and b or { b }
  for i = 1, math.max(#a, #b) do
    local x, y = a[i] or 0, b[i] or 0
    if x ~= y then return x < y and -1 or 1 end
  end
  return 0
end

function lib.position_text(p) return type(p) == "table" and table.concat(map(p, tostring), "/") or tostring(p) end

local function rank(m) return m.role == "leading" and 2 or lib.answers(m) and 1 or 0 end

-- The member with the highest known position among `names`, which are sorted. Of equal members, prefers one that answers.
function lib.best(c, names)
  local best
  for _, name in ipairs(names) do
    local m, b = c.members[name], best and c.members[best]
    local order = m.position and (not b and 1 or lib.compare(m.position, b.position))
    if order and (order > 0 or order == 0 and rank(m) > rank(b)) then best = name end
  end
  return best
end

local role_texts = { leading = "leads", following = "follows", alone = "neither leads nor follows", down = "is down",
                     unknown = "has an unknown role" }

-- Returns a text such as "db1 is down (Connection refused)".
function lib.describe(c, name)
  local m = c.members[name]
  return name .. " " .. role_texts[m.role] .. (m.why and " (" .. m.why .. ")" or "")
end

-- The members that answer without a position. Each of them can have the newest data.
function lib.without_position(c) return lib.names(c, function(m) return lib.answers(m) and not m.position end) end

function lib.describe_no_position(c, name)
  local why = c.members[name].why_no_position
  return "the position of " .. name .. " is not known" .. (why and " (" .. why .. ")" or "")
end

-- Returns a text such as "db1 leads" or "db1 and db2 lead".
function lib.subject(names, one, many) return text.few_names(names) .. " " .. text.plural(#names, one, many) end

-- Computes the keys that follow from the members, in place.
function lib.summarize(c)
  for name, m in pairs(c.members) do
    if not role_texts[m.role] then
      error("the role of " .. name .. " must be one of " .. table.concat(lib.roles, ", ") .. ", not " .. tostring(m.role), 0)
    end
    if m.fenced and lib.answers(m) then m.fenced = nil end
  end
  for _, role in ipairs(lib.roles) do c[role] = lib.with_role(c, role) end
  -- A switchover has ended if the cluster has chosen a leader itself. A later promotion then needs all checks.
  if c.demoted and c.leading[1] and not any(c.members, function(m) return lib.was_tried(m, "promotes") end) then
    c.demoted = nil
  end
  c.faulty = lib.names(c, function(m) return m.faults ~= nil and #m.faults > 0 end)
  c.fenced = lib.names(c, function(m) return m.fenced end)
  c.leader = #c.leading == 1 and c.leading[1] or nil
  c.best = lib.best(c, sorted(keys(c.members)))
  return c
end

return lib
