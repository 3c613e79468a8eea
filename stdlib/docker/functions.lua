-- Functions for the expressions of runbooks. `quorate doc` lists the functions with `public = true`.

local functions = {}

-- The function accepts every spelling of an image's name (see docker.lib, full_name).
functions.has_image = func {
  public = true,
  summary = "has_image(docker, node, ref) → whether the engine of that node has the image; unknown if the engine did not list its images",
  call = function(d, node, ref)
    local n = d.nodes[node]
    if not n or not ref then return false end
    if not n.answers then return unobserved("the engine of " .. node .. " did not list its images (" .. tostring(n.why) .. ")") end
    return lib.has_image(n.images, ref)
  end,
}

return functions
