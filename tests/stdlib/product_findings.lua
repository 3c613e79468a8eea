-- Tests the findings of `quorate diagnose` about the certificates and the databases of UCP and DTR. tests/cases/cli/findings-worlds.case has the other findings.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local ucp, dtr, test, same, list = H.family("ucp"), H.family("dtr"), H.test, H.same, H.env.list

local now = "2026-03-01T12:00:00Z"

test("an expired certificate is a fault, one that expires soon is a warning, and an unread one is listed", function()
  local function manager(ends) return { ping = "healthy", cert_expires = ends } end
  local found, unchecked = ucp.certificate.when({ ucp = { managers = { a = manager("2026-03-01T11:00:00Z"), b = manager("2026-03-15T11:00:00Z"),
    c = manager("2026-03-15T13:00:00Z"), d = manager(nil), e = { ping = "silent" } } } }, now)
  same("fault: The certificate of UCP on a has expired", found[1].severity .. ": " .. found[1].what)
  same("warning: The certificate of UCP on b expires in less than 14 days", found[2].severity .. ": " .. found[2].what)
  same("when the certificate of UCP on d expires", unchecked[1])
  same("The certificate of DTR on n has expired", dtr.certificate.when({ dtr = { replicas = { x = { node = "n", cert_expires = now } } } }, now)[1].what)
end)

local function check_store(files, args)
  local container = { Args = args, Mounts = list{ { Name = "ucp-kv-certs", Source = "/c" }, { Name = "ucp-kv", Source = "/v" } } }
  local ctx = { nodes = { a = {}, b = { shell = "ssh" } }, list = function() return list{ "datav3", "member" } end, size = function(_, path) return files[path] end,
                docker = function() return { get = function() return { ok = true, body = container } end } end }
  local found, unchecked = ucp.store_too_large.when{ ucp = { store = ucp.read_store_size(ctx, { managers = { a = { kv = "running" }, b = { kv = "running" } } }) } }
  return found and found[1].what or unchecked and unchecked[1] or ""
end

test("the size of ucp-kv is compared with its quota", function()
  same("The database ucp-kv on b uses 1700 MiB", check_store{ ["/v/datav3/member/snap/db"] = 1700 << 20, ["/v/member/snap/db"] = 1 })
  same("", check_store{ ["/v/member/snap/db"] = 1600 << 20 })
  same("", check_store({ ["/v/member/snap/db"] = 1700 << 20 }, list{ "--quota-backend-bytes", "4294967296" }))
  same("the size of ucp-kv: quorate found no database in /v on b", check_store{})
end)

test("each layer needs its own backup", function()
  local state = { swarm = { cluster = {}, quorum = { held = true } }, ucp = { installed = true }, backup_folder = { folder = "/b/", days = 7, doubts = list{},
    files = list{ { file = "/b/x", kind = "swarm", readable = true, made = H.family("swarm").parse_time(now) } } } }
  same("/b/ucp-20260301T120000Z.tar", ucp.backup_missing.when(state, now)[1].fix.inputs.file)
  state.backup_folder.files[1].kind = "ucp"
  same(nil, ucp.backup_missing.when(state, now))
end)

test("UCP is not healthy while one of its parts is missing", function()
  local function diagnose(kv, lacks_agent)
    local u = { installed = true, quorum = { held = true }, auth = { held = true }, lacks_agent = lacks_agent,
                managers = { a = { ping = "healthy", kv = "running", auth = "running" },
                             b = { ping = "healthy", kv = kv, auth = "running" } } }
    return ucp.incomplete.when{ ucp = u }[1], (ucp.healthy.holds{ ucp = u })
  end
  same(true, select(2, diagnose("running")))
  same(false, select(2, diagnose("absent")))
  same("b: ucp-kv is stopped", diagnose("stopped").evidence[1])
  same("The swarm has no service that sets up UCP on its managers", diagnose("running", true).what)
end)

H.run()
