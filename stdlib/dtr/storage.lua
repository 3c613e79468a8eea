-- Functions that protect the images of a DTR with local storage. The images are only in the volume dtr-registry-ID of a replica, and not in a backup. A restored
-- replica finds the images if it has the ID of the old replica and runs on the same node
-- (https://github.com/docker/docs/blob/10709e420972/ee/admin/restore/restore-dtr.md).

local storage = {}

local function describe(id, node) return "dtr-registry-" .. id .. " on " .. node end

storage.after_copying = func {
  summary = "after_copying(dtr, id, node) → the predicted state of DTR after the images were copied into the volume dtr-registry-ID on the node",
  call = function(d, id, node)
    d = copy(d)
    d.image_volumes = d.image_volumes or {}
    d.image_volumes[id] = node
    return d
  end,
}

-- quorate does not reuse the ID of a replica that does not answer, because two machines would then have replicas with the same ID.
storage.backed_up_replica = func {
  summary = "backed_up_replica(dtr, node, id) → ID for the restored replica, or nil if no ID is known or usable. `node` and `id` come from the " ..
    "backup's manifest",
  call = function(d, node, id)
    if id then return (not d.replicas[id] or d.replicas[id].answers) and id or nil end
    local x = find(dtr.leftovers(d), function(x) return x.node ~= nil and x.node == node end)
    return x and x.id
  end,
}

storage.has_images = func {
  summary = "has_images(dtr, id, node) → whether the volume dtr-registry-ID on the node exists, and is not known to be empty",
  call = function(d, id, node) return id ~= nil and node ~= nil and (d.image_volumes or {})[id] == node end,
}

storage.image_volumes = func {
  summary = "image_volumes(dtr, replicas) → \"dtr-registry-ID on node4, …\": the replicas' volumes that may contain images, or \"\". The default for " ..
    "`replicas` is the list of all replicas that a restore destroys",
  call = function(d, replicas)
    local r = list{}
    for _, x in ipairs(replicas or dtr.leftovers(d)) do
      if (d.image_volumes or {})[x.id] then r[#r + 1] = describe(x.id, d.image_volumes[x.id]) end
    end
    return table.concat(r, ", ")
  end,
}

storage.images_problem = func {
  summary = "images_problem(dtr, id, node) → why images could be missing after a restore of this replica on this node, and what to do, or \"\"",
  call = function(d, id, node)
    local is_kept, volumes = dtr.has_images(d, id, node), d.image_volumes or {}
    local deleted = dtr.image_volumes(d, filter(dtr.leftovers(d), function(x) return not (is_kept and x.id == id) end))
    local other, at = next(volumes)
    if deleted == "" and (is_kept or not other) then return "" end
    local function restore(inputs)
      inputs.file = "BACKUP"
      return suggest{ runbook = "dtr/restore-from-backup", inputs = inputs }
    end
    local problem = deleted ~= "" and "The restore would delete these volumes, which can have the only copy of the images: " .. deleted or
      "The restored DTR would not use the images in the volume " .. describe(other, at)
    local keep = (count(volumes) == 1 or deleted == "") and "To keep and use this volume: " .. restore{ replica = other, node = at } or
      "Copy the images first (docker volume inspect VOLUME shows their folder on the node), and then run: " .. restore{ local_images = "copied" }
    return problem .. ". " .. keep .. ". If the images are stored elsewhere, add --input local_images=elsewhere"
  end,
}

storage.is_local_storage = func {
  summary = "is_local_storage(storage) → whether this storage setting lets DTR store its images in a volume dtr-registry-ID",
  call = function(name) return name == "default" or string.find(name, "^dtr%-registry%-") ~= nil end,
}

return storage
