-- The facts about a member that outlast a run: m.memory = { promotion, attested, fenced, replaced }. The interpreter stores
-- them, and gives them to later runs (interp/run/observe/memory.h). They only restrict: a promotion needs a fence or an attestation of
-- its own run. A member is `replaced` if another member was promoted while it was attested or fenced.
--
-- Only a fact of an earlier run has `run` and `at`. An ended fact stays, with `ended`, so that the interpreter can store its end.

local lib = {}

-- Returns the fact of this kind, unless it has ended.
function lib.fact(m, kind)
  local fact = m.memory and m.memory[kind]
  return fact and not fact.ended and fact or nil
end

local function begin(m, kind, fact)
  local old = m.memory and m.memory[kind]
  fact.replaces = old and (old.at or old.replaces)
  m.memory = m.memory or {}
  m.memory[kind] = fact
end

local function finish(m, kind)
  local fact = lib.fact(m, kind)
  if fact then m.memory[kind] = { ended = true, run = fact.run, at = fact.at, replaces = fact.replaces } end
end

-- Adds the facts of earlier runs that the member lacks. `at` only identifies a fact, because operators' clocks differ.
function lib.recall(m, facts)
  for kind, fact in pairs(facts or {}) do
    local own = m.memory and m.memory[kind]
    local is_of_this_run = own and not own.at and not own.ended
    if not own or not is_of_this_run and (fact.at or 0) ~= (own.at or own.replaces or 0) then
      m.memory = m.memory or {}
      m.memory[kind] = copy(fact)
    end
  end
end

local never_started = "(down)"

local function has_restarted(m, promotion)
  return promotion.started == never_started or m.started and promotion.started and m.started ~= promotion.started
end

function lib.is_replaced(m) return lib.fact(m, "replaced") ~= nil end

-- Whether b can have writes that a lacks, whatever their positions are. This is not certain, because a can have been rebuilt.
function lib.may_be_outdated(a, b) return lib.is_replaced(a) and not lib.is_replaced(b) end

local function is_excluded(m) return lib.fact(m, "attested") ~= nil or lib.fact(m, "fenced") ~= nil end

local function readmit(m)
  for _, kind in ipairs { "attested", "fenced", "replaced" } do finish(m, kind) end
end

local function confirm_promotion(c, promoted)
  finish(promoted, "promotion")
  if #c.leading == 1 then readmit(promoted) end
  for _, m in pairs(c.members) do
    if m ~= promoted and is_excluded(m) and not lib.is_replaced(m) then begin(m, "replaced", {}) end
  end
end

-- Replaced members can form their old cluster again. So their leader counts only if another member follows it.
local function is_accepted(c, leader)
  if c.is_solo then return not lib.is_replaced(leader) end
  return any(c.following, function(name) return not (lib.is_replaced(leader) and lib.is_replaced(c.members[name])) end)
end

-- Ends the facts that the roles disprove. A member that works in a cluster with one leader has been brought back.
function lib.observe(c)
  if not any(c.members, function(m) return m.memory end) then return end
  for _, m in pairs(c.members) do
    local promotion = lib.fact(m, "promotion")
    if promotion and m.role == "leading" then confirm_promotion(c, m) end
    if promotion and m.role == "following" and has_restarted(m, promotion) then finish(m, "promotion") end
  end
  if #c.leading ~= 1 or not is_accepted(c, c.members[c.leading[1]]) then return end
  readmit(c.members[c.leading[1]])
  for _, name in ipairs(c.following) do readmit(c.members[name]) end
end

-- ---- the stages of a step ----

-- The step begins only if each member that is down is fenced or attested, and only if no other promotion can take effect, or
-- the operator has accepted this risk.
function lib.begin_promotion(c, name, is_switchover)
  for other, m in pairs(c.members) do
    if other ~= name then
      finish(m, "promotion")
      if m.role == "down" and not m.fenced then begin(m, "attested", {}) end
    end
  end
  -- A majority itself decides on a handover, and never allows a second leader.
  if c.kind == "majority" and is_switchover then return end
  local m = c.members[name]
  begin(m, "promotion", { started = m.role == "down" and never_started or m.started,
                          is_repeated = lib.fact(m, "promotion") and true })
end

-- The command of a promotion has certainly not started. Returns whether this was the only attempt.
function lib.cancel_promotion(m)
  local promotion = lib.fact(m, "promotion")
  if promotion and promotion.is_repeated then return false end
  finish(m, "promotion")
  return true
end

function lib.fence(m)
  finish(m, "promotion")
  begin(m, "fenced", {})
end

-- Without `started`, a successful join is the only evidence that the member has given up its promotion.
function lib.join(m, is_restart)
  local promotion = lib.fact(m, "promotion")
  if promotion and m.role == "following" and (is_restart or not promotion.started) then finish(m, "promotion") end
end

-- ---- rules and advice ----

local function origin(fact) return "the run " .. fact.run .. (fact.user and " of " .. fact.user or "") end

local function sorted_names(c, test)
  return filter(sorted(keys(c.members)), function(name) return test(c.members[name], name) end)
end

-- The members that can still begin to lead. A member that is down needs a fence or an attestation in any case.
function lib.late_members(c, except)
  return sorted_names(c, function(m, name) return name ~= except and m.role ~= "down" and lib.fact(m, "promotion") end)
end

function lib.describe_promotion(c, name)
  local fact = lib.fact(c.members[name], "promotion")
  return "the promotion of " .. name .. (fact.run and " in " .. origin(fact) or "") .. " can still take effect"
end

-- Returns a text such as "the run ID of alice has fenced db1", if an earlier run has excluded the member.
function lib.describe_exclusion(c, name)
  local m = c.members[name]
  local attested, fenced = lib.fact(m, "attested"), lib.fact(m, "fenced")
  if attested and attested.run then
    local promise = c.kind == "primary" and " gets no clients until it has rejoined" or " never returns with its old data"
    return origin(attested) .. " has attested that " .. name .. promise
  end
  if not (fenced and fenced.run) then return nil end
  if m.role == "alone" or m.role == "leading" then
    return origin(fenced) .. " had fenced " .. name .. ", but it runs again"
  end
  return origin(fenced) .. " has fenced " .. name
end

-- The members for which an earlier run has a fence or an attestation.
function lib.excluded(c) return sorted_names(c, function(_, name) return lib.describe_exclusion(c, name) end) end

return lib
