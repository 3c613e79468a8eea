-- The new file is written beside the old file, checked, and then renamed. The old file stays as a hard link.
-- Both names begin with a dot, so that patterns such as conf.d/* do not match them.

local max_compared = 256 * 1024 -- bytes

-- Arguments: dest, the name of src, mode, owner. Sets $f to the real path, and $m and $o to the wanted mode and owner.
local find_target = [[
f=$1
if [ -d "$f" ] && [ -n "$2" ]; then f=${f%/}/$2; fi
d=$(dirname -- "$f")
case $f in */) d=$f ;; esac
has_folder=
if [ -d "$d" ]; then f=$(readlink -f -- "$f") || fail "$1 is a link to a missing folder"; d=${f%/*}; has_folder=yes; fi
if [ -e "$f" ] && [ ! -f "$f" ]; then fail "$f is not a regular file"; fi
if [ -e "$f" ] && [ ! -r "$f" ]; then fail "$f cannot be read. The step may need 'become'"; fi
old_mode= old_owner=
if [ -e "$f" ]; then old_mode=$(stat -c %a -- "$f") && old_owner=$(stat -c %u:%g -- "$f") || exit; fi
m=${3:-$old_mode} o=${4:-$old_owner}
has_owner() {
  case $1 in *:?*) ;; *) set -- "${1%:}:$(stat -c %g -- "$f")" ;; esac
  stat -c ' %u:%g %U:%G %u:%G %U:%g :%g :%G ' -- "$f" | grep -qF " $1 "
}
# Arguments: the size and the checksum of the new content.
has_content() { [ -e "$f" ] && [ "$(stat -c %s -- "$f")" = "$1" ] && [ "$(sha256sum <"$f")" = "$2  -" ]; }
has_settings() { [ "$m" = "$old_mode" ] && has_owner "$o"; }
]]

-- More arguments: size, checksum, and "diff" if stdin has the new content.
local compare = find_target .. [[
if [ -z "$has_folder" ]; then echo "the folder $d does not exist yet"; exit; fi
if [ ! -e "$f" ]; then
  echo "new file, $5 bytes"; f=/dev/null
else
  [ "$m" = "$old_mode" ] || echo "mode $old_mode -> $m"
  has_owner "$o" || echo "owner $(stat -c %U:%G -- "$f") -> $o"
  if has_content "$5" "$6"; then ! has_settings || echo unchanged; exit; fi
fi
size=$(stat -c %s -- "$f")
if [ "$7" = diff ] && [ "$size" -le ]] .. max_compared .. [[ ] && ! grep -q 'PRIVATE KEY' -- "$f"; then
  diff -U2 -- "$f" - 2>/dev/null | tail -n +3 | grep '' && exit
fi
[ "$f" = /dev/null ] || echo "the content changes, from $size to $5 bytes"
]]

-- More arguments: size, checksum, the tag of the step, the mode of a new file, and "again" in a repeated attempt.
-- The work is in a subshell, which survives kill -9 of quorate and removes the temporary file.
-- Its `echo` then fails, so it renames nothing.
local write = find_target .. [[
[ -n "$has_folder" ] || fail "the folder $d does not exist"
b=$d/.$(printf %.160s "${f##*/}").$7~
report() {
  printf '%s\0' "$1" "$f" "$(stat -c '%i %s %y' -- "$f")"
  [ ! -e "$b" ] || printf '%s\0' "$b" "$(stat -c '%i %s %y' -- "$b")"
}
if has_content "$5" "$6" && has_settings; then echo; report same; exit; fi
(
  t=$(mktemp "$d/.quorate-XXXXXX" 2>&1) || fail "quorate cannot create a file in $d: ${t##*: }"
  trap 'rm -f -- "$t"' EXIT
  trap 'exit 1' HUP INT PIPE TERM
  why=$(cat 2>&1 >"$t") || fail "quorate cannot write $f: ${why##*: }. Nothing was changed"
  [ "$(sha256sum <"$t")" = "$6  -" ] || fail "the source of $f has changed during the transfer. Nothing was changed"
  [ ! -e "$f" ] || cp --attributes-only --preserve=xattr -- "$f" "$t" 2>/dev/null
  if [ -n "$o" ] && [ "$o" != "$(stat -c %u:%g -- "$t")" ]; then
    why=$(chown -- "$o" "$t" 2>&1) || fail "quorate cannot give $f the owner $o: ${why#chown: }"
  fi
  chmod "${m:-${8:-$(printf %o $((0666 & ~0$(umask))))}}" "$t" && sync "$t" && echo || exit
  how=created
  if [ -e "$f" ]; then
    how=replaced
    if [ -z "$9" ] || [ ! -e "$b" ]; then
      ln -- "$f" "$b" 2>/dev/null || { [ ! -e "$b" ] && [ ! -L "$b" ] && cp -p -- "$f" "$b"; } ||
        fail "quorate cannot keep the old file as $b"
    fi
  fi
  mv -f -- "$t" "$f" || exit
  sync "$d"; report $how
)
exit $?
]]

local function source_path(with)
  return with.src:sub(1, 1) == "/" and with.src or (with.folder or "") .. with.src
end

-- Returns the inputs with `content` in place of `json`.
local function with_content(with)
  if with.json == nil or with.content ~= nil then return with end
  local own = copy(with)
  own.content = json.encode(with.json, { indent = true, secrets = true }) .. "\n"
  return own
end

local function is_secret(with)
  return with.content ~= nil and type(with.content) ~= "string"
end

-- Returns the first six arguments of both scripts, or nil and the reason why the source cannot be read.
local function arguments(ctx, with)
  if (with.src == nil) == (with.content == nil) then ctx.fail("copy needs exactly one of 'src', 'content' and 'json'") end
  local size, sum, why
  if with.src then
    sum, why = ctx.sha256(source_path(with))
    if not sum then return nil, why end
    size = ctx.stat(source_path(with)).size
  else -- Lua cannot read a secret
    size = ctx.exec { argv = { "wc", "-c" }, stdin = with.content, reads = true }.stdout:match("%d+")
    sum = ctx.exec { argv = { "sha256sum" }, stdin = with.content, reads = true }.stdout:match("^%x+")
    if not size or not sum then ctx.fail("copy needs the programs wc and sha256sum on this machine") end
  end
  local mode = with.mode and string.format("%o", tonumber(with.mode, 8)) or ""
  return { with.dest, with.src and lib.base_name(with.src) or "", mode, with.owner or "", tostring(size), sum }
end

-- Returns the new content if the plan may show it.
local function shown_content(ctx, with)
  if with.diff == false or is_secret(with) then return nil end
  local text = with.content or ctx.text(source_path(with), max_compared)
  return text and #text <= max_compared and not text:find("\0", 1, true) and not text:find("PRIVATE KEY", 1, true) and text or nil
end

return action {
  summary = "Write a file atomically, on this machine or on a node. The short form is the step `copy`",
  description = "The old file stays beside the new file, under a name that begins with a dot. " ..
    "The node needs sh and the usual core utilities.",
  describe = "write ${dest}",
  details = { "src", "mode", "owner" },
  inputs = {
    src = { type = "path", description = "the file on this machine" },
    content = { type = "string", description = "the text of the file, instead of `src`" },
    json = { description = "a value that becomes the file as JSON, instead of `src`. YAML readers also accept JSON" },
    dest = { type = "path", required = true, description = "the file, or an existing folder. quorate follows a symbolic link" },
    mode = { type = "string", pattern = "0?[0-7]{3,4}",
             description = "the permissions, such as \"0644\" (default: those of the old file, or 0600 for a new secret)" },
    owner = { type = "string", pattern = "[^-:[:space:]][^:[:space:]]*(:[^:[:space:]]+)?",
              description = "USER or USER:GROUP (default: the owner of the old file)" },
    diff = { type = "boolean", description = "false: the plan does not show the contents" },
    folder = { type = "string", description = "the folder in which a relative `src` begins, with a slash at its end" },
    on = { type = "node", description = "the node (default: this machine)" },
    become = { type = "string", description = "the user as whom quorate accesses the file, through sudo" },
    cwd = { type = "string", description = "the folder in which a relative `dest` begins" },
  },
  outputs = {
    changed = { type = "boolean", description = "false if the file already had this content, mode and owner" },
    path = { type = "string", description = "the absolute path of the file" },
    backup = { type = "string", description = "the path of the old file, if the step has replaced a file" },
    created = { type = "boolean", description = "true if the file did not exist" },
    stamp = { type = "string", description = "the inode, size and time of the new file, for host.restore" },
    old_stamp = { type = "string", description = "the same for the old file" },
  },
  on_unknown = "again",

  undo = "host.restore",

  preview = function(ctx, with)
    with = with_content(with)
    local words, why = arguments(ctx, with)
    if not words then return { missing = why } end
    local text = shown_content(ctx, with)
    words[7] = text and "diff" or ""
    local result = lib.run_script(ctx, with, compare, words, { stdin = text, reads = true })
    text = result.ok and result.stdout:gsub("\n$", "") or "quorate cannot compare the files: " .. lib.reason(with, result)
    return { digest = with.src and words[6], text = text }
  end,

  run = function(ctx, with)
    with = with_content(with)
    local words, why = arguments(ctx, with)
    if not words then ctx.fail(why) end
    local is_repeated = ctx.run.attempt > 1
    words[7], words[8], words[9] = lib.step_tag(ctx), is_secret(with) and "600" or "", is_repeated and "again" or ""
    local result = lib.run_script(ctx, with, write, words, { stdin = with.content, stdin_file = with.src and source_path(with) })
    lib.require_change(ctx, with, result)
    local how, path, stamp, rest = result.stdout:match("(%a+)\0([^\0]+)\0([^\0]+)\0(.*)")
    local backup, old_stamp = rest:match("([^\0]+)\0([^\0]+)")
    if backup then ctx.log("the old file is kept as " .. backup) end
    if how == "same" and not is_repeated then ctx.log(path .. " is unchanged") end
    -- An earlier attempt may have written the file, so later steps must treat it as changed.
    return { changed = how ~= "same" or is_repeated, created = how == "created", path = path, stamp = stamp,
             backup = backup, old_stamp = old_stamp }
  end,
}
