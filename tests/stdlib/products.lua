-- Tests quorate's assumptions about the versions of UCP and DTR, and the options for their tools.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local E, test, same = H.env, H.test, H.same
local products = H.family("products").lib
local list = E.list

test("each assumption names its source, and holds for each version at most once", function()
  for _, product in ipairs{ products.ucp, products.dtr } do
    for name, rows in E.pairs(product) do
      for _, row in ipairs(rows) do
        assert(row.source:find("^https://") or row.source:find("^seen on "), name)
        assert(row.value ~= nil, name)
      end
    end
  end
  for _, other in ipairs(products.others) do assert(other.source:find("^https://") and (other.container or other.path), other.name) end
end)

test("the image of a tool depends on its version", function()
  for version, image in E.pairs{ ["3.1.4"] = "docker/ucp", ["3.1.15"] = "mirantis/ucp", ["3.2.5"] = "docker/ucp", ["3.2.8"] = "mirantis/ucp",
                                 ["3.3.0"] = "docker/ucp", ["3.3.2"] = "mirantis/ucp", ["3.8.10"] = "mirantis/ucp", ["3.9.0"] = "mirantis/ucp" } do
    same(image .. ":" .. version, products.image(products.ucp, version))
  end
  for version, image in E.pairs{ ["2.6.4"] = "docker/dtr", ["2.7.6"] = "docker/dtr", ["2.8.0"] = "mirantis/dtr", ["2.9.29"] = "mirantis/dtr",
                                 ["2.10.1"] = "registry.mirantis.com/msr/dtr" } do
    same(image .. ":" .. version, products.image(products.dtr, version))
  end
  same(nil, products.image(products.dtr, nil))
  same(nil, products.image(products.dtr, "latest"))
end)

test("without a version, only assumptions that hold for all versions have a value", function()
  same("ucp-backup", products.value(products.ucp.backup_volume))
  same(nil, products.value(products.ucp.backup_stops))
  same(false, products.value(products.ucp.backup_stops, "3.2.0"))
  same(true, products.value(products.ucp.backup_stops, "3.1.15"))
  same("/var/log:/var/log", products.value(products.ucp.uninstall_binds, "3.5.0"))
  same(false, products.value(products.ucp.uninstall_binds, "3.4.9"))
end)

test("the version of a backup is the version of its folder without the ending", function()
  same("2.9.4", products.release("2.9.4-online"))
  same("2.6.4", products.release("2.6.4"))
  same(nil, products.release(nil))
end)

test("other products are found by their containers, or by their answers", function()
  local function container(name) return list{ { Names = list{ "/web" } }, { Names = list{ name } } } end
  same("MSR 3", (products.other_product("dtr", container("/msr_msr-api-server.1.x"))))
  same("harbor-core", (select(2, products.other_product("dtr", container("/harbor-core")))))
  same(nil, products.other_product("dtr", container("/dtr-api-aaa10e1c15b6")))
  same(nil, products.other_product("ucp", container("/harbor-core")))
  local function at(kind, answers)
    return products.product_at(kind, function(path) return { ok = answers[path] ~= nil, status = answers[path] and 200 or 404, body = answers[path] } end)
  end
  same("MKE 4", at("ucp", { ["/api/auth/v1/docs"] = "<html>" }))
  same("MSR 4 or another Harbor", at("dtr", { ["/api/v2.0/ping"] = "Pong" }))
  same(nil, at("dtr", { ["/api/v2.0/ping"] = "<html>a web page</html>" }))
  same(nil, at("ucp", {}))
end)

test("options are added in the order of their names, but no secrets and nothing that quorate sets", function()
  same("restore --debug --san a.example", table.concat(products.add_options(list{ "restore" }, { san = "a.example", debug = true, pull = false }), " "))
  same("id", table.concat(products.add_options(list{ "id" }, nil), " "))
  for _, name in ipairs{ "id", "passphrase", "admin-password", "ucp-ca", "dtr-key", "existing-replica-id", "unlock-key", "unsafe-join", "prune" } do
    for _, with in ipairs{ { options = { [name] = "hunter2" } }, { args = list{ "--" .. name, "hunter2" } }, { args = list{ "-" .. name .. "=hunter2" } } } do
      local argv, why = products.site_arguments(with)
      assert(not argv and why:find("'" .. name .. "' is not accepted", 1, true) and not why:find("hunter2"), name)
    end
  end
  same(nil, (products.site_arguments{ options = { ["--san"] = "x" } }))
  same(nil, (products.site_arguments{ options = { san = { a = "b" } } }))
end)

test("an option with a list is repeated, and args follow the options unchanged", function()
  local argv = products.site_arguments{ options = { san = list{ "a", "b" }, ["unmanaged-cni"] = true }, args = list{ "--include-logs=false", "a b" } }
  same("--san|a|--san|b|--unmanaged-cni|--include-logs=false|a b", table.concat(argv, "|"))
end)

test("a deletion ignores missing containers, waits for a volume in use, and reports other errors", function()
  local function delete(...)
    local statuses, n = { ... }, 0
    local engine = { delete = function()
      n = n + 1
      local status = statuses[math.min(n, #statuses)]
      return { ok = status == 204, status = status, message = "status " .. status }
    end }
    local ctx = { docker = function() return engine end, sleep = function() end, fail = function(text) error(text, 0) end }
    return select(2, pcall(products.delete, ctx, "node1", { "c" }, { "v" })) or n
  end
  same(3, delete(404, 409, 204))
  same("node1: quorate could not delete the volume v: status 409", delete(204, 409))
  same("node1: quorate could not delete the container c: status 500", delete(500))
end)

test("on an engine with SELinux, the tool's container is not confined", function()
  local function created(security)
    local body = { Image = "x", HostConfig = { Binds = list{} } }
    local engine = { get = function() return { ok = true, body = { SecurityOptions = security } } end, post = function(_, _, sent) return sent end }
    local ctx = { docker = function() return engine end, log = print, run = {} }
    return products.unconfined(ctx, "node1").docker("node1"):post("/containers/create?name=ucp", body).HostConfig.SecurityOpt
  end
  same("label=disable", created(list{ "name=seccomp,profile=default", "name=selinux" })[1])
  same(nil, created(list{ "name=seccomp,profile=default" }))
  same(nil, created(nil))
end)

H.run()
