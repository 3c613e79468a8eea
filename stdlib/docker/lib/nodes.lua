-- Helpers for the nodes of a site.

local nodes = {}

-- The nodes of ctx.nodes or site.nodes that have an engine. Other nodes have nothing to do with Docker. In a world file, a node
-- has an engine unless the file says `engine: false`.
function nodes.with_engine(all)
  return filter(all, function(node) return node.engine ~= false end)
end

return nodes
