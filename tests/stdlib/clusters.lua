-- The roles that the answers of members give, and the safety of the checks in random runs.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local test, same, E = H.test, H.same, H.env

local function load_file(file) return assert(loadfile(H.root .. "/stdlib/clusters/" .. file, "t", E))("db") end
local probe, promote, change = load_file "probes/members.lua", load_file "actions/promote.lua", load_file "actions/change.lua"
local rules, events, functions = load_file "rules.lua", load_file "events.lua", load_file "functions.lua"

local function member(answer) return probe.run(nil, { kind = "primary", answers = { a = answer } }).members.a end
local yes, broken = { value = "a match" }, { error = "attempt to index a nil value" }

test("only a machine that does not react is down", function()
  local function ssh(cause, on) return member { failure = "connect", cause = cause, on = on, message = "ssh failed" }.role end
  same("down", ssh("unreachable", "a"))
  same("unknown", ssh("unreachable", "bastion"), "another machine")
  for _, cause in ipairs { "refused", "login", "host_key", "resolve", "other" } do same("unknown", ssh(cause, "a"), cause) end
  same("unknown", member { failure = "become", on = "a", message = "sudo: a password is required" }.role)
  same("unknown", member { on = "a", message = "redis-cli timed out" }.role)
end)

test("a request proves a loss only by a closed port or an unreachable machine", function()
  local function request(answer) answer.is_request = true return member(answer).role end
  same("down", request { status = 0, error = "connection refused", facts = { leads = broken } })
  same("down", request { status = 0, failure = "timeout", unreachable = true, error = "no connection" })
  same("unknown", request { status = 0, failure = "timeout", error = "connected, but no answer" })
  same("unknown", request { status = 0, failure = "tls", error = "bad certificate" })
  same("unknown", request { status = 500, facts = {} })
  same("following", request { status = 503, facts = { follows = yes } })
  same("unknown", request { status = 401, facts = { follows = yes } })
end)

test("a failed client or expression gives no role and no position", function()
  local failed = member { ok = false, status = 1, facts = { follows = yes, position = { value = 7 } } }
  same("unknown", failed.role)
  same(nil, failed.position)
  same("unknown", member { ok = true, facts = { leads = broken, follows = yes } }.role)
  same("unknown", member { ok = true, facts = { leads = yes, down = yes } }.role)
  same("alone", member { ok = true, facts = { leads = {}, follows = { value = false } } }.role)
  same(7, member { ok = true, facts = { down = yes, leads = broken, position = { value = "7" } } }.position)
end)

test("the first number of a position counts most, and a member that answers wins a tie", function()
  local function best(a, b)
    return functions.refresh.call { kind = "primary", members = { a = { role = "down", position = a },
                                                                  b = { role = "alone", position = b } } }.best
  end
  same("b", best({ 1, 900 }, { 2, 5 }))
  same("a", best({ 2, 6 }, { 2, 5 }))
  same("b", best(5, 5))
  same(nil, best(nil, nil))
end)

test("a run forgets the fence of a member that answers again", function()
  local function observe(role, earlier)
    return functions.refresh.call({ kind = "primary", members = { a = { role = role } } }, earlier)
  end
  local fenced = { members = { a = { role = "down", fenced = true, position = 3 } } }
  same(true, observe("down", fenced).members.a.fenced)
  same(3, observe("down", fenced).members.a.position)
  same(nil, observe("down", observe("alone", fenced)).members.a.fenced)
end)

test("a run accepts the predicted result of a step that names one member twice", function()
  for _, pair in ipairs { { "stops", "promotes" }, { "fences", "promotes" }, { "demotes", "promotes" }, { "promotes", "joins" },
                          { "fences", "joins" } } do
    local with = { [pair[1]] = "a", [pair[2]] = "a" }
    local state = { db = { kind = "primary", members = { a = { role = "alone" },
                                                         b = { role = with.promotes and "alone" or "leading" } } } }
    change.effect(state, with)
    same(nil, select(2, change.done(state, with)), pair[1] .. " and " .. pair[2])
  end
end)

-- ---- random runs ----

local names, roles = { "a", "b", "c", "d", "e" }, { "following", "alone", "alone", "down", "down", "unknown" }
local step_keys = { "promotes", "promotes", "demotes", "joins", "stops", "fences" }

local function pick(items) return items[math.random(#items)] end

-- Returns the observed state, and the member that leads although quorate does not see this.
local function random_cluster()
  local c = { kind = pick { "primary", "majority" }, members = {} }
  for i = 1, math.random(2, #names) do c.members[names[i]] = { role = pick(roles), position = math.random(2) } end
  local leader = pick(E.keys(c.members))
  local is_hidden = c.members[leader].role == "down" or c.members[leader].role == "unknown"
  if not is_hidden and math.random(2) == 1 then c.members[leader].role = "leading" end
  return { db = functions.refresh.call(c), attested = {} }, is_hidden and leader or nil
end

-- Carries out a step unless a rule refuses it. Returns whether the step has run.
local function try_step(state, with)
  local action = with.promotes and promote or change
  if E.any(rules, function(rule) return rule.refuses and rule.refuses(state, with) end) then return false end
  for name in pairs(action.attests and action.attests(state, with) or {}) do state.attested[name] = true end
  for _, stage in ipairs { "begin", "work", "ok" } do
    with.stage = stage
    action.effect(state, with)
  end
  return true
end

test("no sequence of steps and returning members gives two leaders, or promotes a member that is behind", function()
  math.randomseed(1)
  local promotions = 0
  for trial = 1, 1500 do
    local state, hidden = random_cluster()
    for _ = 1, 6 do
      local key, name, returning = pick(step_keys), pick(E.keys(state.db.members)), events.member_returns.when(state)
      local best = state.db.members[state.db.best].position
      if returning and math.random(5) == 1 then
        name = pick(returning)
        events.member_returns.effect(state, name)
        hidden = hidden ~= name and hidden or nil
      elseif try_step(state, { [key] = name }) then
        hidden = hidden ~= name and hidden or nil
        if key == "promotes" then
          promotions = promotions + 1
          same(best, state.db.members[name].position, "trial " .. trial .. ": the position")
          assert(not hidden or state.attested[hidden], "trial " .. trial .. ": the old leader can still run")
        end
      end
      assert(#state.db.leading <= 1, "trial " .. trial .. ": two leaders")
    end
  end
  assert(promotions > 100, "only " .. promotions .. " promotions were tried")
end)

H.run()
