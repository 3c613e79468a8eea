-- Run a container until it exits. The engine must have the image. quorate does not pull images. Plans do not predict the changes that the container makes.

return action {
  summary  = "Run a container until it exits",
  describe = "run ${image} on ${node}",
  inputs   = { node = { type = "node", required = true, description = "node that runs the container" },
               image = { type = "image", required = true, description = "image of the container; the node must have it already" },
               argv = { type = "list", items = "string", default = {}, description = "arguments, without secrets, because every user of the machine can read them" },
               name = { type = "string", description = "the container's name" },
               binds = { type = "list", items = "string", default = {}, description = "mounts, as /from:/to" },
               stdin = { type = "path", description = "file for the standard input of the container" },
               stdout = { type = "path", description = "file for the standard output of the container" } },
  outputs  = { exit = { type = "integer", description = "exit status of the container" },
               stdout = { type = "string", description = "standard output of the container; empty if it went to a file. A step fails if it reads an output that is longer than 1 MiB" } },

  images = function(_, with) return { [with.node] = with.image } end,

  run = function(ctx, with)
    local r = lib.run(ctx, with.node, { image = with.image, argv = with.argv, name = with.name, binds = with.binds, stdin = with.stdin, stdout = with.stdout })
    if not r.ok then return ctx.fail(tostring(r.message), { unknown = r.unknown == true }) end
    return { exit = r.exit, stdout = r.stdout }
  end,
}
