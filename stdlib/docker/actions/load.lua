-- Load images from a file into an engine: POST /images/load, with the file streamed as the body.
-- If the engine cannot load the file, it answers 200 with {"error": …} in the body (postImagesLoad in
-- https://github.com/moby/moby/blob/master/daemon/server/router/image/image_routes.go).
-- The action also checks that the engine has the image `image` afterwards, because the file may contain other images.

return action {
  summary  = "Load an image into an engine",
  describe = "load ${image} from ${file} into ${node}",
  inputs   = { node = { type = "node", required = true, description = "node whose engine loads the image" },
               file = { type = "path", exists = true, required = true, description = "file that `docker save` wrote, on this machine" },
               image = { type = "image", required = true, description = "image in the file, as NAME:TAG" } },
  changes  = { "docker" },
  on_unknown = "again",
  outputs  = { loaded = { type = "list", items = "string", description = "names of the images that the engine has loaded" } },

  -- `state.docker` is nil unless the runbook declares it with the probe docker.images.
  effect = function(state, with)
    if not state.docker then return end
    local n = state.docker.nodes[with.node]
    if not n or not n.answers then return false, "the engine of this node did not list its images" end
    n.images[lib.full_name(with.image)] = true
  end,

  done = function(state, with)
    local n = state.docker and state.docker.nodes[with.node]
    return n and n.answers and lib.has_image(n.images, with.image) and {} or false
  end,

  run = function(ctx, with)
    local engine = ctx.docker(with.node)
    local got = engine:post("/images/load?quiet=1", nil, { file = with.file, timeout = 3600 })
    local unknown = got.sent == true and (got.status == nil or got.status >= 500)
    if not got.ok then
      return ctx.fail(with.node .. ": quorate could not load " .. with.file .. ": " .. tostring(got.message), { unknown = unknown })
    end
    local said = type(got.body) == "string" and got.body or json.encode(got.body)
    local wrong = string.match(said, '"error":%s*"(.-)"')
    if wrong then return ctx.fail(with.node .. ": quorate could not load " .. with.file .. ": " .. wrong .. ". Check that `docker save` wrote this file, and that the node has free disk space") end
    local loaded = list{}
    for name in string.gmatch(said, 'Loaded image:%s*([^\\"%s]+)') do loaded[#loaded + 1] = name end
    local there = engine:get("/images/" .. with.image .. "/json", { timeout = 20 })
    if there.status == 404 then
      return ctx.fail(with.node .. ": " .. with.file .. " was loaded, but the engine does not have " .. with.image .. ". " ..
        (#loaded > 0 and "The file has " .. table.concat(loaded, ", ") or "The file has no image with a name") .. ". Save the image by its name: docker save -o FILE " .. with.image)
    elseif not there.ok then
      return ctx.fail(with.node .. ": quorate could not find out whether " .. with.image .. " was loaded: " .. tostring(there.message), { unknown = true })
    end
    return { loaded = loaded }
  end,
}
