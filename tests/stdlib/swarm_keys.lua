-- Tests swarm.unlock and swarm.renew_certificates with mocks of engines, and the findings that suggest these actions.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local engines = require "engines"
local swarm, ok, no, world, nodes, manager, m3, three = engines.swarm, engines.ok, engines.no, engines.world, engines.nodes, engines.manager, engines.m3, engines.three
local test, same = H.test, H.same
local list = H.env.list

-- The engine of node3 is locked until it receives the key `right`. The swarm's current key is NEW. `sent` lists the keys that node3 has received.
local function locked(right, file)
  local sent, open = {}, false
  local answers = { node1 = manager(1, m3, nodes(m3, 1)), node2 = manager(2, m3, nodes(m3, 1)), node3 = manager(3, m3, nodes(m3, 1)) }
  answers.node1["/swarm/unlockkey"] = ok{ UnlockKey = "NEW" }
  local unlocked = answers.node3["/info"]
  answers.node3["/info"] = function()
    return open and unlocked or ok{ Swarm = { LocalNodeState = "locked", ControlAvailable = false, NodeID = "", Error = "Swarm is encrypted" } }
  end
  local ctx = world(answers, three)
  local docker = ctx.docker
  function ctx.docker(node)
    local engine = docker(node)
    function engine.post(_, path, body)
      same("node3 /swarm/unlock", node .. " " .. path)
      sent[#sent + 1] = body.UnlockKey
      open = body.UnlockKey == right
      return open and { ok = false, failure = "timeout", message = "timeout", sent = true } or no(401, "invalid key provided")
    end
    return engine
  end
  function ctx.text(path) if path == "key" then return file end return nil, "no such file" end
  function ctx.secret(text) return text end
  return ctx, sent
end

local function fails(ctx, name, with)
  local fine, why = pcall(swarm[name].run, ctx, with)
  same(false, fine)
  return type(why) == "table" and why.fail or error(why)
end

test("without a file, the key comes from another manager, and the answer may come late", function()
  local ctx, sent = locked("NEW")
  same("id3", swarm.unlock.run(ctx, { node = "node3" }).node_id)
  same("NEW", table.concat(sent, " "))
end)

test("an old key from a file is tried before the present key", function()
  local ctx, sent = locked("SWMKEY-1-OLD", "SWMKEY-1-OLD\n")
  same("id3", swarm.unlock.run(ctx, { node = "node3", key_file = "key" }).node_id)
  same("SWMKEY-1-OLD", table.concat(sent, " "))
  ctx, sent = locked("NEW", "SWMKEY-1-OLD\n")
  same("id3", swarm.unlock.run(ctx, { node = "node3", key_file = "key" }).node_id)
  same("SWMKEY-1-OLD NEW", table.concat(sent, " "))
end)

test("if no key fits, the engine stays locked, and no key is in the message", function()
  local text = fails(locked("OTHER", "SWMKEY-1-OLD"), "unlock", { node = "node3", key_file = "key" })
  same(1, text:find("node3 is still locked", 1, true))
  same(nil, text:find("OLD", 1, true) or text:find("NEW", 1, true))
end)

-- A swarm whose CA has the configuration `ca` and the subject `subject` (in base64, default CN=swarm-ca). `posted` collects ForceRotate of each update.
local function swarm_with(ca, posted, subject)
  local answers, rotated = { node1 = manager(1, { 1 }, nodes({ 1 }, 1)) }, false
  answers.node1["/swarm"] = function()
    return ok{ ID = "c1", Version = { Index = 7 }, Spec = { CAConfig = ca }, RootRotationInProgress = false,
              TLSInfo = { CertIssuerPublicKey = rotated and "new" or "old", CertIssuerSubject = subject or "MBMxETAPBgNVBAMTCHN3YXJtLWNh" } }
  end
  local ctx = world(answers, { "node1" })
  local docker = ctx.docker
  function ctx.docker(node)
    local engine = docker(node)
    function engine.post(_, path, body)
      same("/swarm/update?version=7", path)
      posted[#posted + 1], rotated = body.CAConfig.ForceRotate, true
      answers.node1["/nodes"] = ok(list{ { ID = "id1", Description = { Hostname = "node1", TLSInfo = { CertIssuerPublicKey = "new" } }, ManagerStatus = { Leader = true } } })
      return ok{}
    end
    return engine
  end
  return ctx
end

test("the CA is rotated once, and every node has a certificate of the new CA", function()
  local posted = {}
  swarm.renew_certificates.run(swarm_with({ ForceRotate = 2 }, posted), {})
  same("3", table.concat(posted, " "))
end)

test("a CA that was given to the swarm is not replaced", function()
  local posted = {}
  for _, ctx in ipairs{ swarm_with({ ExternalCAs = { { URL = "https://ca" } } }, posted), swarm_with({}, posted, "Q049T3VyIG93biBDQQ==") } do
    same(true, fails(ctx, "renew_certificates", {}):find("does not replace this CA", 1, true) ~= nil)
  end
  same(0, #posted)
end)

-- Returns the finding about the expired certificate of node2. `error`: the error that node2's engine reports. `state`: the state of the node in the swarm.
local function expired(state, error)
  local s = { engines = { node2 = { answers = true, local_state = error and "error" or "active", error = error, cert_expires = "2026-02-28T00:00:00Z" } },
              nodes = { id2 = { name = "node2", state = state } }, quorum = { held = true }, managers = {} }
  return swarm.certificate.when({ swarm = s }, "2026-03-01T12:00:00Z")[1]
end

test("only a node that is not connected is named as a node that has to leave", function()
  same(nil, expired("ready").fix.inputs)
  same("node2", expired("down").fix.inputs.expired[1])
end)

test("a node whose engine reports the expired certificate is found by the runbook itself", function()
  local f = expired("down", "certificate (1 - id2) not valid after Sat, 28 Feb 2026 00:00:00 UTC")
  same(nil, f.fix.inputs)
  same(nil, f.advice)
end)

H.run()
