-- Explains the error of a task that has failed or was rejected. The texts of the errors were seen on Docker Engine 20.10.24 and
-- 28.5.2, unless a source is given.

local subnets, text = library "swarm/subnets", library "common/text"
local lib = {}

local function says(err, ...)
  return any({ ... }, function(words) return string.find(string.lower(err), words, 1, true) ~= nil end)
end

-- A node pulls with the login that is stored in the service, and reports a refused login as "No such image"
-- (https://github.com/moby/moby/issues/34351).
local function missing_image(name, image, nodes)
  local registry = string.match(image, "^([^/]*[.:][^/]*)/")
  return { kind = "image",
           what = text.few_names(nodes) .. text.plural(#nodes, " does", " do") .. " not have the image " .. image .. ", and cannot pull it",
           next = "Check the name of the image. If the registry needs a login, run docker login" ..
             (registry and " " .. registry or "") ..
             " on a manager, and then docker service update --with-registry-auth " .. name ..
             ". If the registry is down, load the image on the nodes (docker load)" }
end

-- → { kind, what, next } if the error has a known cause, otherwise nil. `nodes`: the names of all nodes with this error.
function lib.explain(view, service, task, nodes)
  local err, name, where = task.Status.Err or "", service.Spec.Name, text.few_names(nodes)
  local image = (task.Spec.ContainerSpec or {}).Image
  if image and says(err, "no such image", "pull access denied", "failed to resolve reference") then
    return missing_image(name, image, nodes)
  end
  local path = string.match(err, "bind source path does not exist: (.+)$")
  if path or says(err, "bind source path does not exist") then
    return { kind = "mount", what = "the path " .. (path or "of a bind mount") .. " does not exist on " .. where,
             next = "Put the file or folder there, or correct the mount of the service. A swarm does not create this path" }
  end
  local port = string.match(err, ":(%d+) failed: port is already allocated") or string.match(err, ":(%d+)[^ ]*: bind: address already in use")
  if port then
    return { kind = "port", what = "the port " .. port .. " of " .. where .. " is in use",
             next = "To see which container uses it, run on " .. where .. ": docker ps --filter publish=" .. port }
  end
  local found, kind
  if says(err, "pool overlaps") then found, kind = subnets.explain_overlap(view, service, task.NodeID), "overlap" end
  -- https://github.com/moby/swarmkit/blob/3e72cb64da35/manager/scheduler/scheduler.go does not check the address of the node.
  if says(err, "ip addresses may be exhausted") then found, kind = subnets.find_full(view, service), "address" end
  return found and { kind = kind, what = found.what, next = found.next }
end

return lib
