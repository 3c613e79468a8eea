-- Decides once what a restore does with each path, and names what will stay different. lib/decide.sh looks at the files.

local lib, text = library "app", library "common/text"
local script = library "app/listing.sh" .. library "app/decide.sh"
local decision = {}

local function list_orders(layout)
  local rows = map(layout.places, function(place)
    if place.replace then return { "replace", place.path, place.target, place.volume or "-" } end
    return { place.is_project and "project" or "shared", place.path, place.target }
  end)
  return concat(rows, map(layout.skipped, function(path) return { "skip", path } end))
end

-- The rows for scripts/stage.sh. A place inside an empty one comes with it.
local function list_work(layout, replaced)
  local function find_outer(path)
    return (find(replaced, function(row) return row[1] ~= path and lib.is_within(path, row[1]) end))
  end
  local rows = map(filter(replaced, function(row) return not find_outer(row[1]) end), function(row)
    return concat("replace", row)
  end)
  for link, path in pairs(layout.links) do rows[#rows + 1] = { "link", link, path } end
  for _, path in ipairs(layout.skipped) do
    local outer = find(layout.places, function(place) return place.replace and lib.is_within(path, place.path) end)
    rows[#rows + 1] = outer and { "carry", outer.target .. string.sub(path, #outer.path + 1) }
  end
  return rows
end

local function describe_lacks(layout, rows)
  local sentences, mounted = list{}, values(layout.sources)
  for _, place in ipairs(filter(layout.places, function(one) return contains(mounted, one.path) end)) do
    local files = sum(filter(rows, function(row) return row[1] == place.path end), function(row) return row[3] end)
    sentences[#sentences + 1] = files > 0 and (place.volume and "The volume " .. place.volume or place.target) .. " lacks " ..
      files .. text.plural(files, " file", " files") .. " of the backup, and a container reads it. It stays as it is, because " ..
      "other programs can use it. To get the backup there, move its files to another folder, and start a new run. " or nil
  end
  return table.concat(sentences)
end

-- A site's copy of the restore of 0.8.0 fetches the backup a second time only afterwards. Its stage.sh decides itself.
local function leave_to_old_script(m, layout)
  local replaced = map(filter(layout.places, "replace"), function(place)
    return list{ place.path, place.target, place.volume or "-" }
  end)
  local filled = map(filter(layout.places, function(place) return not place.replace end), function(place)
    return { "fill", place.path, place.target, tostring(place.is_project == true) }
  end)
  m:write(m.work .. "/places", lib.write_rows(concat(filled, list_work(layout, replaced))))
  return nil, ""
end

-- Arguments: an action, a path, and the name of the mark. The mark lies in the nearest folder that exists.
local mark_script = [[
folder=$2
until [ -d "$folder/" ]; do folder=${folder%/*}; done
case $1 in
put) : >"$folder/$3" || true ;;
find) [ ! -e "$folder/$3" ] || echo found ;;
remove) rm -f "$folder/$3" ;;
esac
]]

local function is_same_folder(one, other, path)
  local name = ".quorate-mark-" .. one.ctx.run.id
  one:try(concat("sh", "-c", mark_script, "sh", "put", path, name))
  local answer = other:ask_script(mark_script, "find", path, name)
  one:try(concat("sh", "-c", mark_script, "sh", "remove", path, name))
  return trim(answer) == "found"
end

-- Several parts can have a folder that the machines share, as with NFS. Two exchanges of it would destroy each other. An outer
-- folder comes first. Then comes the part with a task that mounts it, because only this copy is certainly from the pause.
-- → node → the paths that another machine restores
function decision.list_duplicates(m)
  local all, duplicates = list{}, map(m.all, function() return list{} end)
  for _, own in pairs(m.all) do
    for _, place in ipairs(filter(own:read_record().layout.places, function(one) return not one.volume end)) do
      all[#all + 1] = { machine = own, path = place.target, replaces = place.replace,
                        rank = place.target .. (place.is_mounted and "\1" or "\2") .. own.job.node }
    end
  end
  local kept = list{}
  for _, later in ipairs(sorted(all, "rank")) do
    local is_covered = any(kept, function(first)
      local has_it = first.machine ~= later.machine and lib.is_within(later.path, first.path)
      return has_it and (first.replaces or not later.replaces) and is_same_folder(first.machine, later.machine, later.path)
    end)
    if is_covered then table.insert(duplicates[later.machine.job.node], later.path) else kept[#kept + 1] = later end
  end
  return duplicates
end

-- The places of the layout need their `target`. → a sentence about what stays different or nil, and a question or ""
function decision.make(m, layout)
  m:write(m.work .. "/orders", lib.write_rows(list_orders(layout)))
  local rows = lib.read_rows(m:run_script(script, m.work))
  if rows.unfetched then return leave_to_old_script(m, layout) end
  m:write(m.work .. "/places", lib.write_rows(list_work(layout, rows.replace or list{})))
  local volumes = to_map(layout.places, "target", "volume")
  local different = map(unique(lib.column(rows, "differs")), function(path)
    return volumes[path] and "the volume " .. volumes[path] or lib.printable(path)
  end)
  return different[1] and "These paths stay as they are, and differ from the backup: " .. table.concat(different, ", "),
    describe_lacks(layout, rows.lacks or list{})
end

return decision
