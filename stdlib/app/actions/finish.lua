local machine = library "app/machine"

local remove_script = [[
cd "$1" || exit
[ ! -d switch ] || mv -T switch "$2"
sync .
rm -rf "$(realpath -m restore/data)" restore/data restore/quorate restore/loaded
]]

return action(machine.declare {
  summary = "End a restore: accept the restored data, keep the former containers as images, and delete the fetched backup",
  describe = "keep the former containers as images, and delete the fetched backup",
  inputs = { layout = { type = "map", description = "from app.facts" },
             follows = { type = "string", description = "the origin of the newest backup" } },
  outputs = { kept = "what stays of the former containers" },
  run = function(ctx, with, m)
    local folder, image = "before-" .. ctx.run.id, "quorate-before-" .. ctx.run.id
    local layout = with.layout or ctx.fail("quorate could not read the application on " .. with.job.node)
    if m:read(m.former_file) then
      local origins = list{ ctx.run.id, with.follows }
      m:write(m.home .. "/known", lib.write_rows(lib.list_known(layout, m:read_record(), origins)) ..
        (m:read(m.work .. "/problem") or ""))
    end
    m:run_script(remove_script, m.home, folder)
    -- A container can have data outside its mounts.
    for _, container in ipairs(filter(m:list(), lib.is_former)) do
      m:docker("commit", container.Id, image .. ":" .. string.sub(container.Name, 2, -#lib.former_suffix - 1))
      m:docker("rm", container.Id)
    end
    local former, kept = m:read_json(m.home .. "/" .. folder .. "/former.json"), list{}
    kept[1] = former.services[1] and "The former services are in " .. m.home .. "/" .. folder .. "/former.json."
    for _, container in ipairs(former.containers) do
      kept[1] = kept[1] or "The former containers are the images " .. image .. "."
      for _, mount in ipairs(container.Mounts) do
        local is_left = mount.Name and not contains(layout.volumes, mount.Name)
        kept[#kept + 1] = is_left and "The volume " .. mount.Name .. " has the former data of " .. container.service .. "." or nil
      end
    end
    return { kept = table.concat(kept, "\n") }
  end,
})
