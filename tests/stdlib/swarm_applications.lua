-- Tests which local volumes of a swarm the site's applications cover.

package.path = (os.getenv("ROOT") or ".") .. "/tests/stdlib/?.lua;" .. package.path
local H = require "harness"
local applications = H.env.library "swarm/applications"

H.test("a stack covers its own services, and not those of a stack with a longer name", function()
  local state = { swarm = { services = { shop_db = { local_volume = true } } },
                  shop = { is_solo = true, members = { node1 = { value = { stack = H.env.list{ "shop_db" } } } } } }
  H.same(nil, applications.warn_of_volumes(state))
  state.swarm.services.shop_old_db = { local_volume = true }
  assert(applications.warn_of_volumes(state):find("of shop_old_db.", 1, true))
end)

H.run()
