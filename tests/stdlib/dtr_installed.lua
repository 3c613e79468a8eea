-- Tests how the probe dtr.cluster decides whether DTR is installed, and how the probe recognizes MSR and other products.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local listing = require "mocks/listing"
local mocks = require "mocks/replicas"
local dtr = H.family("dtr")
local E, test, same = H.env, H.test, H.same
local list = E.list
local status, world = mocks.status, mocks.world
local a = "aaa10e1c15b6"

local function has(text, words) assert(tostring(text):find(words, 1, true), tostring(text)) end

-- Checks that the probe does not decide whether DTR is installed.
local function undecided(doubt, words, engines, replicas, o)
  local got = world(engines, replicas or {}, o)
  same("unobserved", E.type(got.installed))
  same(doubt, got.doubt)
  has(select(2, E.seen(got, "installed")), words)
  has(select(2, dtr.healthy.holds({ dtr = got })), words)
  same(false, dtr.is_installed(got))
  same("it is not known whether DTR is installed: " .. select(2, E.seen(got, "installed")), dtr.picture(got))
end

-- Returns the engine of a manager without DTR. network: whether the swarm has DTR's network. hosts: the other nodes of the swarm.
local function manager(network, hosts)
  local nodes = list{ { ID = "id1", Description = { Hostname = "node1" } } }
  for i, host in ipairs(hosts or {}) do nodes[i + 1] = { ID = "other" .. i, Description = { Hostname = host } } end
  return { answers = { ["/info"] = { Swarm = { NodeID = "id1", ControlAvailable = true, Error = "" } }, ["/nodes"] = nodes,
                       ["/networks"] = list{ { Name = "bridge" }, network and { Name = "dtr-ol" } or nil } } }
end

test("if no replica was found, machines that do not answer could have one", function()
  undecided("silence", "node2", { node1 = {}, node2 = false })
  undecided("silence", "node2", { node1 = manager(true), node2 = false })
end)

test("in a swarm without DTR's network, DTR is not installed, even if a machine does not answer", function()
  same(false, world({ node1 = manager(false), node2 = false }, {}).installed)
end)

test("the line about a cluster without DTR reports no lost quorum", function()
  same("no replica", dtr.picture(world({ node1 = manager(false) }, {})))
end)

test("a cluster without DTR has no fault, unless its site names a DTR", function()
  local got = world({ node1 = manager(false) }, {})
  got.url = nil
  same(nil, (dtr.healthy.holds({ dtr = got })))
  same(nil, (dtr.quorum.holds({ dtr = got })))
  got.url = "https://dtr.example"
  same(false, (dtr.healthy.holds({ dtr = got })))
end)

test("volumes that cannot be read could belong to a replica", function()
  undecided("volumes", "denied by policy", { node1 = { volumes = false } })
end)

test("nodes of the swarm that are not in the site could have a replica", function()
  undecided("outside", "node9", { node1 = manager(true, { "node9" }), node2 = {} })
  same(false, world({ node1 = manager(true, { "node2" }), node2 = {} }, {}).installed)
end)

test("if DTR's URL is healthy, but no node has a replica, the site is wrong or incomplete", function()
  undecided("url", "https://dtr.example answers like DTR", { node1 = {} }, { ["dtr.example:443"] = { ping = 200 } }, { nobody = true })
end)

test("MSR 3 and Harbor are other products", function()
  local function node(name) return { node1 = { containers = list{ { Names = list{ name } } } } } end
  undecided("product", "MSR 3 was found (container msr_msr-api-server.1.x on node1)", node("/msr_msr-api-server.1.x"))
  undecided("product", "MSR 4 or another Harbor was found", node("/harbor-core"))
end)

test("MSR 2.9 has the names of DTR, and its tool has the image of its registry", function()
  for registry, image in pairs{ ["mirantis/"] = "mirantis/dtr:2.9.29", ["registry.mirantis.com/msr/"] = "registry.mirantis.com/msr/dtr:2.9.29" } do
    local there = listing("dtr", registry, "2.9.29", "replica", a)
    local got = world({ node1 = { containers = there.containers, volumes = there.volumes } }, { ["10.0.0.1:443"] = { ping = 200, status = status{ a } } })
    same(true, got.installed)
    same("2.9.29", got.version)
    same(true, got.quorum.held)
    same(image, dtr.default_image(got))
    same("node1", got.image_volumes[a])
  end
end)

test("a volume that has only images is neither a replica nor a leftover", function()
  local got = world({ node1 = { volumes = list{ { Name = "dtr-registry-" .. a } } } }, {})
  same(0, E.count(got.replicas))
  same(nil, got.leftovers)
  same(true, dtr.has_images(got, a, "node1"))
  same("", dtr.image_volumes(got), "a restore does not delete it")
end)

test("volumes without images are left out, if the engine reports their sizes", function()
  local function lost(size)
    local there = listing("dtr", "docker/", "2.6.4", "replica", a)
    local df = { Volumes = list{ { Name = "dtr-registry-" .. a, UsageData = { Size = size } } } }
    return dtr.image_volumes((world({ node1 = { containers = there.containers, volumes = there.volumes, answers = { ["/system/df?type=volume"] = df } } }, {})))
  end
  same("", lost(0))
  same("dtr-registry-" .. a .. " on node1", lost(4096))
  same("dtr-registry-" .. a .. " on node1", lost(-1))
  same("dtr-registry-" .. a .. " on node1", lost(nil))
end)

H.run()
