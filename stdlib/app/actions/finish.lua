local machine = library "app/machine"

local remove_script = [[
cd "$1" || exit
[ ! -d switch ] || mv -T switch "$2"
rm -f restore/fetched
sync . restore
rm -rf "$(realpath -m restore/data)" restore/data restore/quorate restore/loaded
]]

-- → sentences
local function finish_machine(m, layout, known_rows)
  local folder, image = "before-" .. m.ctx.run.id, "quorate-before-" .. m.ctx.run.id
  local is_guest = m ~= m.head and m.job.part == "-" -- it has only got images
  if m:read(is_guest and m.work .. "/fetched" or m.former_file) then
    m:write(m.home .. "/known", known_rows() .. (m:read(m.work .. "/problem") or ""))
  end
  local kept = unique(lines(m ~= m.head and not is_guest and m:read(m.work .. "/copies") or ""))
  m:run_script(remove_script, m.home, folder)
  if is_guest then return list{} end
  -- A container can have data outside its mounts.
  for _, container in ipairs(filter(m:list(), lib.is_former)) do
    m:docker("commit", container.Id, image .. ":" .. string.sub(container.Name, 2, -#lib.former_suffix - 1))
    m:docker("rm", container.Id)
  end
  local former = m:read_json(m.home .. "/" .. folder .. "/former.json")
  kept[#kept + 1] = former.services[1] and "The former services are in " .. m.home .. "/" .. folder .. "/former.json."
  for _, container in ipairs(filter(former.containers, function(one) return (one.on or m.job.node) == m.job.node end)) do
    kept[#kept + 1] = not lib.label(container, "swarm.task.id") and "The former containers are the images " .. image .. "." or nil
    for _, mount in ipairs(container.Mounts) do
      local is_left = mount.Name and not contains(layout.volumes, mount.Name)
      kept[#kept + 1] = is_left and "The volume " .. mount.Name .. " has the former data of " .. container.service .. "." or nil
    end
  end
  return map(unique(kept), function(line) return (m.head.job.others and m.job.node .. ": " or "") .. line end)
end

return action(machine.declare {
  summary = "End a restore: accept the restored data, keep the former containers as images, and delete the fetched backup",
  describe = "keep the former containers as images, and delete the fetched backup",
  inputs = { layout = { type = "map", description = "from app.facts" },
             members = { type = "map", description = "the answer of each member of a stack, from app.list_fellows" },
             follows = { type = "string", description = "the origin of the newest backup" } },
  outputs = { kept = "what stays of the former containers" },
  run = function(ctx, with, m)
    local members = with.members or { [with.job.node] = { layout = with.layout } }
    for name in pairs(m.all) do
      if not (members[name] or {}).layout then ctx.fail("quorate could not read the application on " .. name) end
    end
    local origins, stack_rows = list{ ctx.run.id, with.follows }, lib.list_stack_rows(ctx, members[with.job.node])
    return { kept = table.concat(m:collect(function(own)
      local layout = members[own.job.node].layout
      return finish_machine(own, layout, function()
        return lib.write_rows(lib.list_known(layout, own:read_record(), origins, stack_rows))
      end)
    end), "\n") }
  end,
})
