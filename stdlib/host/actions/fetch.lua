-- A log can grow during the transfer, so the script sends as many bytes as the file had at first.
-- Files in /proc report the size 0.
local script = [[
[ -e "$1" ] || fail "$1 does not exist, or its folder cannot be entered"
[ -f "$1" ] || fail "$1 is not a regular file"
[ -r "$1" ] || fail "$1 cannot be read. The step may need 'become'"
size=$(stat -L -c %s -- "$1") && echo "$size" >&2 || exit
if [ "$size" = 0 ]; then exec cat -- "$1"; else exec head -c "$size" -- "$1"; fi
]]

return action {
  summary = "Copy a file from a node to this machine. The short form is the step `fetch`",
  describe = "fetch ${src} to ${dest}",
  details = list {},
  inputs = {
    src = { type = "path", required = true, description = "the file on the node" },
    dest = { type = "path", required = true,
             description = "the file or folder on this machine. quorate creates missing folders, and replaces an old file" },
    on = { type = "node", description = "the node (default: this machine)" },
    become = { type = "string", description = "the user as whom quorate accesses the file, through sudo" },
    cwd = { type = "string", description = "the folder in which a relative `src` begins" },
  },
  outputs = {
    path = { type = "string", description = "the new file, which only its owner can read" },
    bytes = { type = "integer", description = "its size" },
    sha256 = { type = "string", description = "its checksum" },
  },
  on_unknown = "again",

  run = function(ctx, with)
    local path, there = with.dest, ctx.stat(with.dest)
    if path:sub(-1) == "/" or there and there.kind == "directory" then
      path = path:gsub("/*$", "/", 1) .. lib.base_name(with.src)
      there = ctx.stat(path)
    end
    if there and there.kind ~= "file" then ctx.fail(path .. " is not a regular file") end
    for slash in path:gmatch(".-[^/]()/") do
      local folder = path:sub(1, slash - 1)
      if not ctx.stat(folder) then
        local ok, why = ctx.mkdir(folder)
        if not ok then ctx.fail(why) end
      end
    end
    local part = (path:match("^(.*/)") or "") .. "." .. lib.step_tag(ctx) .. ".part"
    local result = lib.run_script(ctx, with, script, { with.src }, { stdout = part })
    local size = result.sent and tonumber(result.stderr:match("^%d+"))
    local why
    if size and size > 0 and result.bytes and result.bytes ~= size and not result.failure then
      why = string.format("quorate has stored %d bytes, but %s had %d. Check the free space for %s",
        result.bytes, with.src, size, path)
    elseif not result.ok then
      why = lib.reason(with, result)
    else
      why = select(2, ctx.rename(part, path))
    end
    if why then
      ctx.remove(part)
      ctx.fail(why)
    end
    return { path = path, bytes = result.bytes, sha256 = result.sha256 }
  end,
}
