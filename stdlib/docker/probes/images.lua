-- Lists the images of each engine. A recovery pulls no images, because the registry may be down. So the engines must have the images already.
-- The names are the RepoTags and RepoDigests in the answer of GET /images/json.

local with_engine = library "docker/nodes".with_engine

local function flag(description) return { type = "boolean", description = description } end

-- Before API version 1.43, engines list an image without a name as "<none>:<none>" (https://github.com/moby/moby/pull/45068).
local function names(r, refs)
  for _, ref in ipairs(refs or list{}) do
    if not string.find(ref, "<none>", 1, true) then r[lib.full_name(ref)] = true end
  end
end

return probe {
  summary = "The images of each engine",
  schema = { type = "map", keys = {
    nodes = { type = "map", description = "the nodes, by their names in the site", of = { type = "map", keys = {
      answers = flag("the engine of the node listed its images"), why = { type = "string", description = "why the engine did not list them", evidence = true },
      images = { type = "map", of = flag("true"), description = "names as NAME:TAG and NAME@DIGEST. " ..
        "The key is absent if the engine did not list its images" } } } } } },
  run = function(ctx)
    local asked = {}
    for node in pairs(with_engine(ctx.nodes)) do
      asked[node] = function() return ctx.docker(node):get("/images/json", { timeout = 20 }) end
    end
    local r = {}
    for node, got in pairs(ctx.all(asked)) do
      if got.ok then
        local images = {}
        for _, image in ipairs(got.body) do
          names(images, image.RepoTags)
          names(images, image.RepoDigests)
        end
        r[node] = { answers = true, images = images }
      else
        r[node] = { answers = false, why = tostring(got.message) }
      end
    end
    return { nodes = r }
  end,
}
