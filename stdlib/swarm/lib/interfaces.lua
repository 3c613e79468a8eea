-- Completes the stop of an engine. A stale VXLAN interface would reject each task of its network after the start
-- (https://github.com/moby/libnetwork/issues/1765).

local script, text = library "swarm/delete_interfaces.sh", library "common/text"
local lib = {}

-- The engine must have stopped. A failure is only logged, because it must not keep the engine from starting again.
function lib.delete_stale(ctx, node)
  local done = ctx.exec{ argv = list{ "sh", "-c", script, "quorate" }, on = node, timeout = 30 }
  local deleted = list{}
  for name in string.gmatch(done.stdout or "", "vx%-%S+") do deleted[#deleted + 1] = name end
  if #deleted > 0 then ctx.log(node .. ": quorate deleted stale VXLAN interfaces: " .. text.few_names(deleted)) end
  if not done.ok then
    ctx.log(node .. ": quorate could not list or delete stale VXLAN interfaces (" .. tostring(done.message) ..
      "). If tasks do not start there, run " .. suggest("diagnose"))
  end
end

return lib
