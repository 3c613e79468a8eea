-- Remove a container: DELETE /containers/{id}. The action also succeeds if the container does not exist. With `v=1`, the engine also removes the container's
-- anonymous volumes, but no named volumes (https://docs.docker.com/reference/cli/docker/container/rm/).

return action {
  summary  = "Remove a container",
  describe = "remove the container ${container} of ${node}",
  inputs   = { node = { type = "node", required = true, description = "node that has the container" },
               container = { type = "string", required = true, description = "name or ID of the container" },
               force = { type = "boolean", default = false, description = "remove the container even if it runs" } },
  outputs  = { removed = { type = "boolean", description = "true if the step removed the container, false if the container did not exist" } },
  destroys = "the container, with its files and its anonymous volumes",
  on_unknown = "again",

  run = function(ctx, with)
    if not string.find(with.container, "^[%w][%w_.-]*$") then
      return ctx.fail("'" .. with.container .. "' cannot be the name of a container. Use letters, digits, '_', '.' and '-', and begin with a letter or digit")
    end
    local got = ctx.docker(with.node):delete("/containers/" .. with.container .. "?v=1" .. (with.force and "&force=1" or ""), { timeout = 60 })
    if got.status == 404 then return { removed = false } end
    if got.status == 409 and not with.force then
      return ctx.fail(with.node .. ": " .. tostring(got.message) .. ". To remove a running container, set force: true")
    end
    if not got.ok then
      return ctx.fail(with.node .. ": quorate could not remove the container " .. with.container .. ": " .. tostring(got.message), { unknown = got.status == nil and got.failure ~= "connect" })
    end
    return { removed = true }
  end,
}
