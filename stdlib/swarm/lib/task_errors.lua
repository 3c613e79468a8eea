-- Explains the error of a task that has failed or was rejected. The texts of the errors were seen on Docker Engine 20.10.24 and
-- 28.5.2, unless a source is given.

local subnets, stale, text = library "swarm/subnets", library "swarm/stale_networks", library "common/text"
local blocks = library "app/blocks"
local lib = {}

local function says(err, ...)
  return any({ ... }, function(words) return string.find(string.lower(err), words, 1, true) ~= nil end)
end

function lib.one_line(err) return text.without_credentials((string.gsub(err, "%s*\n%s*", " "))) end

function lib.is_image_id(image) return string.find(image, "^sha256:%x+$") ~= nil end

-- Whether a task has ended before its container ran. Message is the last state that the task has reached. A container that fails
-- its first health checks also ends in "starting", but with an exit status.
function lib.never_ran(task)
  local status, err = task.Status, task.Status.Err or ""
  if status.State ~= "failed" then return status.State == "rejected" end
  return says(err, "starting container failed") or status.Message == "starting" and not says(err, "non-zero exit", "dockerexec")
end

function lib.see_tasks(service) return "Look at its tasks: docker service ps --no-trunc " .. service.Spec.Name end

local function is_unhealthy(task) return says(task.Status.Err or "", "dockerexec: unhealthy container") end

function lib.ending_text(task)
  if is_unhealthy(task) then return "Docker has stopped it, because its health check fails" end
  if (task.Status.Err or "") ~= "" then return lib.one_line(task.Status.Err) end
  return task.Status.State == "complete" and "exit status 0" or task.Status.State
end

-- The output of a health check is not in the log. Its command can have a password, so quorate does not print it.
local function see_health_check(view, service, task)
  local id = string.sub((task.Status.ContainerStatus or {}).ContainerID or "CONTAINER", 1, 12)
  return "Read the output of the health check on " .. (view.names[task.NodeID or ""] or "its node") ..
    ": docker inspect -f '{{json .State.Health}}' " .. id .. ". If the check itself is wrong, correct it, or switch it off: " ..
    "docker service update --no-healthcheck " .. service.Spec.Name
end

-- The advice for a container that has run. With `view` and `task`, it fits the way in which this task has ended.
function lib.see_log(service, view, task)
  if task and is_unhealthy(task) then return lib.see_log(service) .. ". " .. see_health_check(view, service, task) end
  if ((service.Spec.TaskTemplate or {}).LogDriver or {}).Name == "none" then
    return "The service keeps no log. To get one: docker service update --log-driver json-file " .. service.Spec.Name
  end
  return "Read the log of the service: docker service logs " .. service.Spec.Name
end

-- The advice for a container that cannot start, if its error has no known cause.
function lib.correct_start(where)
  return "The container has never run, so it has no log. Correct what the error names in the service, in its image or on " ..
    where
end

-- A node pulls with the login that is stored in the service, and reports a refused login as "No such image"
-- (https://github.com/moby/moby/issues/34351). A loaded image has no digest (https://github.com/moby/moby/issues/22011).
local function missing_image(name, image, nodes)
  local r = { kind = "image", what = text.few_names(nodes) .. text.plural(#nodes, " does", " do") .. " not have the image " ..
                image .. ", and cannot pull it" }
  if lib.is_image_id(image) then
    r.next = "A node cannot pull an image by its ID. Load the image on the nodes (docker load), or use its name: " ..
      "docker service update --image IMAGE " .. name
    return r
  end
  local registry, tagged = string.match(image, "^([^/]*[.:][^/]*)/"), string.match(image, "^(.+)@sha256:")
  r.next = "Check the name of the image. If the registry needs a login, run docker login" ..
    (registry and " " .. registry or "") .. " on a manager, and then docker service update --with-registry-auth " .. name ..
    ". If the registry is down, load the image on the nodes (docker load)"
  if tagged then
    r.next = r.next .. ", and use it without the digest: docker service update --no-resolve-image --image " ..
      tagged .. " " .. name
  end
  return r
end

-- Since Docker Engine 29.7, a task has the error of its pull instead of "No such image"
-- (https://github.com/moby/moby/issues/52570). The words are from daemon/containerd/image_pull.go, registry_errors.go and
-- daemon/internal/distribution/errors.go in https://github.com/moby/moby/tree/docker-v29.7.2, and from the error codes in
-- https://github.com/opencontainers/distribution-spec/blob/main/spec.md.
local function is_pull_error(err)
  return says(err, "pull access denied", "failed to resolve reference", "error from registry", "error pulling",
              "manifest for ", "manifest unknown", "no matching manifest", "no match for platform", "toomanyrequests",
              "unauthorized:", "authentication required", "no basic auth credentials", "failed to register layer",
              "failed to extract layer", "failed to copy: ") or string.find(err, "^denied: ") ~= nil or
    string.find(err, "https?://[^/]+/v2/") ~= nil
end

-- The advice for the errors of a pull that neither a login nor another name repairs, or nil.
local function advise_on_pull(err, where)
  if says(err, "no space left") then return "Free space on the disk of the engine on " .. where end
  if says(err, "no matching manifest", "no match for platform") then
    return "Use an image for the platform of " .. where .. ", or keep the service away from there with a constraint"
  end
  if says(err, "x509:", "http response to https") then
    return "Correct the certificate of the registry, or give its CA to the engine on " .. where .. " (/etc/docker/certs.d)"
  end
  if says(err, "dial tcp", "proxyconnect", "timeout", "deadline exceeded", "connection reset", "bad gateway", "unavailable") then
    return "Start the registry, or repair the network, the DNS or the proxy between it and " .. where ..
      ". If it stays down, load the image on the nodes (docker load)"
  end
  return nil
end

local function failed_pull(name, image, nodes, err)
  local r = missing_image(name, image, nodes)
  r.what = r.what .. " (" .. lib.one_line(err) .. ")"
  r.next = advise_on_pull(err, text.few_names(nodes)) or r.next
  if says(err, "toomanyrequests", "too many requests", "rate limit") then
    r.next = "The registry limits the pulls. Wait, or run docker login on a manager, and then docker service update " ..
      "--with-registry-auth " .. name
  end
  return r
end

-- The engine knows the ports of its containers ("already allocated"). The kernel refuses the ports of all other programs.
local function used_port(err, where)
  local port, command = string.match(err, ":(%d+) failed: port is already allocated"), "docker ps --filter publish="
  local user = port and "container" or "program"
  if not port then
    port = string.match(err, ":(%d+)[^ ]*: bind: address already in use") or
      string.match(err, "failed to bind host port .-:(%d+)[:/].*address already in use")
    command = "ss -lntup sport = :"
  end
  return port and { kind = "port", what = "the port " .. port .. " of " .. where .. " is in use",
                    next = "To see which " .. user .. " uses it, run on " .. where .. ": " .. command .. port }
end

-- A task can fail before it mounts its volumes, for example because only the backup has its image. → a name, or nil
local function find_block(view, service, task)
  if not task.NodeID or task.Status.State ~= "preparing" and not lib.never_ran(task) then return nil end
  return (find(filter(blocks.list_volumes(service.Spec), "stack"), function(volume)
    return blocks.is_blocked(view.ask(task.NodeID, "/volumes/" .. volume.name))
  end) or {}).name
end

-- → { kind, what, next } if the error has a known cause, otherwise nil. `nodes`: the names of all nodes with this error.
-- `container_error` replaces the error of the task.
function lib.explain(view, service, task, nodes, container_error)
  local err, name, where = container_error or task.Status.Err or "", service.Spec.Name, text.few_names(nodes)
  local image = (task.Spec.ContainerSpec or {}).Image
  local volume = blocks.find_in_error(err) or find_block(view, service, task)
  if volume then
    return { kind = "blocked", what = "the volume " .. volume .. " on " .. where .. " waits for its data",
             next = "Restore the data with app/restore. To start WITHOUT THE DATA instead, remove the stack, and then this " ..
               "placeholder on " .. where .. " (docker volume rm " .. volume .. "), and deploy the stack again" }
  end
  if image and says(err, "no such image") then return missing_image(name, image, nodes) end
  local path = string.match(err, "bind source path does not exist: (.+)$")
  if path or says(err, "bind source path does not exist") then
    return { kind = "mount", what = "the path " .. (path or "of a bind mount") .. " does not exist on " .. where,
             next = "If this path had data, first check that its disk or share is mounted: with a new, empty folder, the " ..
               "service starts WITHOUT ITS DATA. Otherwise put the file or folder there, or correct the mount of the service" }
  end
  local may_have_pulled = task.Status.State == "rejected" or task.Status.State == "preparing" and not container_error
  if image and may_have_pulled and is_pull_error(err) then return failed_pull(name, image, nodes, err) end
  local port = used_port(err, where)
  if port then return port end
  local left = (container_error or lib.never_ran(task)) and stale.explain(view, service, task, err, where)
  if left then
    local quoted = (container_error or left.is_complete) and "" or " (" .. lib.one_line(err) .. ")"
    return { kind = "rejected", what = left.what .. quoted, next = left.next, restart = left.restart }
  end
  local found, kind
  if says(err, "pool overlaps") then found, kind = subnets.explain_overlap(view, service, task.NodeID), "overlap" end
  -- https://github.com/moby/swarmkit/blob/3e72cb64da35/manager/scheduler/scheduler.go does not check the address of the node.
  if says(err, "ip addresses may be exhausted") then found, kind = subnets.find_full(view, service), "address" end
  return found and { kind = kind, what = found.what, next = found.next }
end

return lib
