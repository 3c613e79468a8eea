-- The roles that the answers of members give, and the safety of the checks in random runs.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local test, same, E = H.test, H.same, H.env

local function load_file(file) return assert(loadfile(H.root .. "/stdlib/clusters/" .. file, "t", E))("db") end
local probe, promote, change = load_file "probes/members.lua", load_file "actions/promote.lua", load_file "actions/change.lua"
local rules, events, functions = load_file "rules.lua", load_file "events.lua", load_file "functions.lua"

local function member(answer) return probe.run(nil, { kind = "primary", answers = { a = answer } }).members.a end
local yes, broken = { value = "a match" }, { error = "attempt to index a nil value" }

test("a choice counts the commits of each side since the fork, and begins with the side that has more", function()
  local sides = E.library "clusters/sides"
  local function leader(history, counts)
    return { role = "leading", position = 900, history = history, forks = history == "new" and { old = 500 } or nil,
             value = { commits = { from = 100, last = "02:14:07", counts = counts } } }
  end
  local c = { has_history = true, members = { a = leader("old", { { 800, 1 }, { 400, 2 } }),
                                              b = leader("new", { { 800, 1 }, { 700, 2 }, { 400, 3 } }) } }
  local names = E.list{ "a", "b" }
  same("b a", table.concat(sides.order(c, names), " "))
  same("2 commits since they parted, the last at 02:14:07", sides.describe(c, "b", names))
  c.state = { own_data = { a = { ok = true, value = { commits = 9 } } } }
  same("a b", table.concat(sides.order(c, names), " "), "a reading has counted more")
  c.state = nil
  c.members.b.memory = { replaced = {} }
  same("a b", table.concat(sides.order(c, names), " "), "a run has promoted a")
  c.members.a.value.is_empty = true
  same("b a", table.concat(sides.order(c, names), " "), "an empty server")
end)

test("the start of a solo cluster explains the start of its other machines, and of no replica", function()
  local function change(is_solo, explained)
    local c = { is_solo = is_solo, leader = "a", members = { a = { role = "leading" }, b = { role = "following" } } }
    local down = { condition = "down" }
    return load_file "situation.lua".changes_since.call(c, { members = { a = down, b = down }, explained = explained }).start
  end
  same(nil, change(true, { a = true }))
  same("b runs now", change(false, { a = true }))
  same("a leads now", change(true, { a = false }))
end)

test("the stop of a solo cluster explains the mark of its restore on an empty machine, and no other data", function()
  local function find_writes(position, value, stopping)
    local c = { is_solo = true, members = { a = { role = "down" }, b = { role = "down", position = 2, value = value } } }
    local before = { a = { condition = "leading" }, b = { condition = "down", position = position } }
    return load_file "situation.lua".changes_since.call(c, { members = before, stopping = stopping }).writes
  end
  same(nil, find_writes(0, { is_restoring = true }, { a = false }))
  same("the stopped member b has new writes", find_writes(0, {}, { a = false }))
  same("the stopped member b has new writes", find_writes(1, { is_restoring = true }, { a = false }))
  same("the stopped member b has new writes", find_writes(0, { is_restoring = true }, {}))
end)

test("an outage lacks one leader, its majority or its writes", function()
  local function has_outage(kind, a, b, c)
    return functions.has_outage.call{ kind = kind, members = { a = a, b = { role = b }, c = { role = c } } }
  end
  local leader = { role = "leading", faults = { { message = "a slot keeps WAL" } } }
  same(false, has_outage("primary", leader, "down", "down"))
  same(false, has_outage("majority", leader, "down", "unknown"), "an unread member may vote")
  same(true, has_outage("majority", leader, "down", "alone"))
  same(true, has_outage("primary", leader, "leading", "following"))
  same(true, has_outage("primary", { role = "leading", value = { refuses_writes = true } }, "following", "following"))
  same(true, has_outage("primary", { role = "leading", memory = { replaced = {} } }, "down", "following"))
end)

test("only a machine that does not react is down", function()
  local function ssh(cause, on) return member { failure = "connect", cause = cause, on = on, message = "ssh failed" }.role end
  same("down", ssh("unreachable", "a"))
  same("unknown", ssh("unreachable", "bastion"), "another machine")
  for _, cause in ipairs { "refused", "login", "host_key", "resolve", "other" } do same("unknown", ssh(cause, "a"), cause) end
  same("unknown", member { failure = "become", on = "a", message = "sudo: a password is required" }.role)
  same("unknown", member { on = "a", message = "redis-cli timed out" }.role)
end)

test("a refused sudo inside the command proves no stop", function()
  local refused = member { ok = false, status = 1, sudo_failure = "sudo: a password is required", facts = { down = yes } }
  same("unknown", refused.role)
  same("become", refused.cause)
  same("unknown", member { ok = true, sudo_failure = "sudo: a password is required", facts = {} }.role)
  same("leading", member { ok = true, sudo_failure = "sudo: a password is required", facts = { leads = yes } }.role)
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

test("a site's fault also counts for an unknown role, unless the member has not answered", function()
  local function has_fault(answer)
    answer.facts = { ["fault 1"] = yes }
    local c = probe.run(nil, { kind = "primary", answers = { a = answer }, faults = { { message = "sealed" } } })
    same("unknown", c.members.a.role)
    return c.faulty[1] ~= nil
  end
  same(true, has_fault { is_request = true, status = 503, is_empty = true })
  same(true, has_fault { status = 2 })
  same(false, has_fault { is_request = true, status = 403 })
  same(false, has_fault { status = 1, is_empty = true })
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

local function answer_of(role, value)
  return { ok = true, facts = { leads = { value = role == "leading" }, follows = { value = role == "following" },
                                down = { value = role == "down" }, parse = { value = value } } }
end

test("a cascade follows only while its top follows, and only its own connection proves a link", function()
  local function roles(top, connection)
    local c = probe.run(nil, { kind = "primary", answers = {
      a = answer_of(top, { connections = { "b:1" } }),
      b = answer_of("following", { connection = connection, connections = { "c:1" } }),
      c = answer_of("following", { connection = "c:1" }) } })
    return c.members.b.role .. " " .. c.members.c.role
  end
  same("following following", roles("following", "b:1"))
  same("alone alone", roles("alone", "b:1"))
  same("following following", roles("alone", "b:2"), "b copies from a server outside the site")
  same("following following", roles("alone", nil))
end)

test("a loss is counted, and counts as none only if all commits were read", function()
  local function loss(position, commits)
    local c = functions.refresh.call { kind = "primary", has_history = true, members = {
      a = { role = "down", position = 10, at_least = true, history = "t", commits = commits },
      b = { role = "alone", position = position, history = "t" } } }
    return (functions.describe_loss.call(c, { promotes = "b" }):gsub(".*only on ", ""))
  end
  local commits = { from = 20, last = "02:14:07", counts = { { 90, 1 }, { 80, 2 }, { 30, 9 } } }
  same("nothing, because b has all commits of a at the time of the promotion", loss(91, commits))
  same("a (1 commit at 02:14:07)", loss(90, commits))
  same("a (at least 2 commits, the last at 02:14:07)", loss(50, commits))
  same("a (9 commits, the last at 02:14:07)", loss(20, commits))
  same("a (at least 9 commits, the last at 02:14:07)", loss(19, commits))
  same("a (an unknown number of commits)", loss(19, { from = 20, counts = {} }))
  same("a", loss(91, nil))
end)

test("a fault can name its objects", function()
  local function message(value)
    local answer = { ok = true, facts = { ["fault 1"] = { value = value } } }
    local c = probe.run(nil, { kind = "primary", answers = { a = answer }, faults = { { message = "idle" } } })
    return c.members.a.faults[1].message
  end
  same("idle: one, two", message { "one", "two" })
  same("idle", message "a match")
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

-- ---- evidence ----

local function with_history(members) return functions.refresh.call { kind = "primary", has_history = true, members = members } end

test("a position counts only with its history and readable forks, unless it is 0", function()
  local function read(position, history, forks)
    return member { ok = true, facts = { position = { value = position }, history = history, forks = forks } }
  end
  same("7/2", read(5, { value = { "7", 2.0 } }).history)
  same(9, read(5, { value = 2 }, { value = { "9" } }).forks["1"])
  same(5, read(5, yes, { value = false }).position)
  same(0, read(0, broken).position)
  same(nil, read(-1, yes).position)
  local no_map, no_position = yes, { value = { old = "x" } }
  for _, bad in ipairs { { broken }, { {} }, { { value = true } }, { yes, broken }, { yes, no_map }, { yes, no_position } } do
    same(nil, read(5, bad[1], bad[2]).position)
  end
  same(true, member { ok = true, facts = { position = { value = 5 }, at_least = broken } }.at_least)
end)

test("a member contains another one along its forks, and two leaders contain each other only if one is empty", function()
  local function contains(a, b) return functions.contains.call(with_history { a = a, b = b }, "a", "b") end
  local function at(position, history, role) return { role = role or "alone", position = position, history = history } end
  local forked = { role = "alone", position = 95, history = "new", forks = { old = 5 } }
  same(true, contains(forked, at(5, "old")))
  same(false, contains(forked, at(6, "old")))
  same(false, contains(at(900, "old"), forked))
  same(false, contains(forked, at(1, "other")))
  same(true, contains(at(nil, "new"), at(0, "other")))
  same(false, contains(at(0, "old"), at(nil, "old")))
  same(false, contains(at(9, "old", "leading"), at(5, "old", "leading")))
  same(true, contains(at(9, "old", "leading"), at(0, "old", "leading")))
end)

test("a member without a position joins a leader that may be empty only if it is discarded", function()
  local function discards(position)
    local c = with_history { a = { role = "leading", position = position, at_least = true, history = "new" },
                             b = { role = "down" } }
    return table.concat(E.library("clusters/losses").members_with(c, { joins = "b" }, "discard"), " ")
  end
  same("b", discards(0))
  same("", discards(1))
end)

test("a crashed member that may be empty is promoted only if the lost members are discarded", function()
  local function discards(position)
    local c = with_history { a = { role = "down", position = position, at_least = true, history = "new" },
                             b = { role = "down", unreachable = true } }
    return table.concat(E.library("clusters/losses").members_with(c, { promotes = "a" }, "discard"), " ")
  end
  same("b", discards(0))
  same("", discards(1))
end)

test("the best member is eligible, has data, and has not diverged", function()
  local function best(a, b)
    a.role, b.role = "alone", "alone"
    return with_history { a = a, b = b }.best
  end
  same("b", best({ position = 9, eligible = false }, { position = 7 }))
  same(nil, best({ position = 9, eligible = false, history = "other" }, { position = 7, history = "own" }))
  same("b", best({ position = 0, history = "new" }, { history = "restarted" }))
end)

test("a run keeps the forks that a promoted member forgets", function()
  local state = { db = with_history { a = { role = "alone", position = 9, history = "second", forks = { first = 5 } },
                                      b = { role = "alone", position = 5, history = "first" } } }
  local function observe()
    state.db = functions.refresh.call(with_history { a = { role = "leading", position = 12, history = "third" },
                                                     b = { role = "alone", position = 5, history = "first" } }, state.db)
  end
  promote.effect(state, { promotes = "a", stage = "begin" })
  observe()
  promote.effect(state, { promotes = "a", stage = "ok" })
  observe()
  same(nil, change.discards(state, { joins = "b" }).b)
end)

test("a switchover names no loss, unless it joins a third member that has diverged", function()
  local c = with_history { a = { role = "leading", position = 9 }, b = { role = "following", position = 8 },
                           c = { role = "alone", position = 3, history = "other" } }
  same(nil, functions.describe_loss.call(c, { demotes = "a", promotes = "b", joins = "a" }))
  same("c", next(promote.discards({ db = c }, { demotes = "a", promotes = "b", joins = "c" })))
end)

test("each attempt of a restart needs its own proof, and a failed one can stop the member later", function()
  local state, restart = {}, { stops = "a", joins = "a" }
  local function observe(started)
    state.db = functions.refresh.call({ kind = "primary", members = { a = { role = "following", started = started },
                                                                      b = { role = "leading" } } }, state.db)
    return (change.done(state, restart))
  end
  local function apply(stage) change.effect(state, { stops = "a", joins = "a", stage = stage }) end
  observe "1"
  apply "begin"
  same(false, observe "1")
  same(true, observe "2")
  apply "begin"
  same(false, observe "2")
  apply "failed"
  same("a", events.late_restart.when(state)[1])
  events.late_restart.effect(state, "a")
  same("down", state.db.members.a.role)
end)

test("a machine that was unreachable for a moment has not restarted", function()
  local function after(gap)
    local state, restart = {}, { stops = "a", joins = "a" }
    local function observe(a)
      state.db = functions.refresh.call({ kind = "primary", members = { a = a, b = { role = "leading" } } }, state.db)
    end
    observe { role = "following", started = "1" }
    change.effect(state, { stops = "a", joins = "a", stage = "begin" })
    observe(gap)
    observe { role = "following", started = "1" }
    return (change.done(state, restart))
  end
  same(false, after { role = "down", unreachable = true })
  same(true, after { role = "down" })
end)

test("a restart needs a discard only if its member cannot follow with its data", function()
  local function discards(b)
    local c = with_history { a = { role = "leading", position = 9, history = "new", forks = { old = 5 } }, b = b }
    return change.discards({ db = c }, { stops = "b", joins = "b" }).b ~= nil
  end
  same(true, discards { role = "alone", position = 6, history = "old" })
  same(true, discards { role = "leading", position = 9, history = "new" })
  same(false, discards { role = "alone", position = 5, history = "old" })
  same(false, discards { role = "down" })
end)

test("replaced members stay replaced in their own old cluster, and a plan names the loss of their successor", function()
  local c = { kind = "majority", members = { a = { role = "down", memory = { attested = {} } },
                                             b = { role = "down", memory = { fenced = {} } },
                                             c = { role = "leading", memory = { promotion = {} } } } }
  local function observe(a, b, third)
    c = functions.refresh.call({ kind = c.kind, members = { a = { role = a }, b = { role = b }, c = { role = third } } }, c)
    return functions.describe_loss.call(c, { joins = "c" })
  end
  c = functions.refresh.call(c)
  same("any data on c that a lacks", observe("leading", "following", "down"))
  observe("leading", "following", "following")
  same(nil, observe("leading", "following", "down"))
end)

test("a look that reaches no machine does not show the loss of the leader", function()
  local lost = { role = "down", unreachable = true }
  for _, kind in ipairs { "primary", "majority" } do
    local function is_leaderless(c)
      return functions.is_leaderless.call(functions.refresh.call { kind = kind, members = { a = lost, b = lost, c = c } })
    end
    same(false, is_leaderless(lost))
    same(true, is_leaderless { role = "alone" })
    same(true, is_leaderless { role = "down" })
  end
end)

test("a member that stops during an unconfirmed promotion can have more data than it has shown", function()
  local function stopped(memory)
    local earlier = with_history { a = { role = "alone", position = 7, history = "first", memory = memory } }
    return functions.refresh.call(with_history { a = { role = "down" } }, earlier).members.a.at_least
  end
  same(true, stopped { promotion = {} })
  same(nil, stopped(nil))
end)

test("a restore gives up each member that can have data, and no rule refuses its promotion later", function()
  local discard = load_file "actions/discard.lua"
  local state = { db = with_history { a = { role = "down", fenced = true }, d = { role = "down", position = 0, fenced = true },
                                      b = { role = "down", position = 9, history = "old", fenced = true },
                                      c = { role = "down", unreachable = true } } }
  local asked = discard.discards(state, { loss = "3 commits" })
  same("a b c", table.concat(E.sorted(E.keys(asked)), " "))
  same("it goes back in time. The restore loses 3 commits", asked.a)
  assert(rules.behind.refuses(state, { promotes = "a" }), "without the action, b is ahead")
  same(nil, rules.behind.refuses(state, { promotes = "a", discarded = { a = true, b = true, c = true } }), "in the run")
  discard.effect(state)
  same(nil, rules.behind.refuses(state, { promotes = "a" }), "in the plan")
  same("b c", table.concat(functions.list_losers.call(state.db, { promotes = "a" }), " "))
  same("db has no leader", functions.loss_to_confirm.call(state.db, { promotes = "a" }))
  state.db.members.c.fenced = true
  same(nil, functions.loss_to_confirm.call(state.db, { promotes = "a" }), "all members are fenced")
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

test("a restore test that fails in the same second as the last success is a problem", function()
  local c = { leader = "a", state = { backups = { a = { ok = true, value = { newest_age = 9, tested_by = "toy/test" } } } } }
  local function problem(ages) return functions.review_backups.call(c, { ["toy/test"] = ages }).problem end
  same(nil, problem { passed = 0, failed = 1 })
  assert(problem { passed = 0, failed = 0 })
end)

H.run()
