-- Finds the IDs of DTR's replicas in the labels of their containers, or else in their names. The result does not depend on DTR's own answers. Stopped
-- containers count, too. `docker ps | grep dtr` is not enough: it misses stopped containers and finds others with "dtr" in their names. UCP adds the node as
-- a prefix, as in node-1/dtr-api-a1640e1c15b6 (https://docs.docker.com/ee/dtr/admin/disaster-recovery/repair-a-cluster/). So the part after the last slash must
-- begin with "dtr-" and the name of a component, and end with an ID of twelve hexadecimal digits.

local components = { api = true, garant = true, jobrunner = true, nginx = true, ["notary-server"] = true, ["notary-signer"] = true, registry = true,
                     rethinkdb = true, scanningstore = true }

local function id_of(name)
  local component, id = string.match(name, "^/?[^/]*/?dtr%-(.+)%-(%x+)$")
  return component and components[component] and #id == 12 and id == string.lower(id) and id or nil
end

return probe {
  summary = "Find the nodes of DTR's replicas by the names of their containers",
  schema = { type = "map", of = { type = "map", keys = { node = { type = "string", description = "the node with the replica's containers" },
                                                         database = { type = "boolean", description = "whether the database container exists" } } } },
  run = function(ctx)
    local asks, found = {}, {}
    for name in pairs(ctx.nodes) do
      asks[name] = function() return ctx.docker(name):get("/containers/json?all=1", { timeout = 15 }) end
    end
    for node, answer in pairs(ctx.all(asks)) do
      for _, c in ipairs(answer.ok and answer.body or list{}) do
        local name = c.Names and c.Names[1] or ""
        local id = c.Labels and c.Labels["com.docker.dtr.replica"] or id_of(name)
        if id then
          found[id] = found[id] or { node = node, database = false }
          if string.find(name, "dtr-rethinkdb-", 1, true) then found[id].database = true end
        end
      end
    end
    return found
  end,
}
