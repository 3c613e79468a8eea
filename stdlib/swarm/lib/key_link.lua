-- Gives an engine its decrypted key, without writing this key to a disk.
--
-- The key file becomes a link to a copy of the encrypted key. A file from /run, a memory file system, is mounted over this copy.
-- - After a reboot, the link leads to the encrypted key. The key must never be missing, because the engine would then replace its
--   certificates, and could not read its Raft log (seen on Docker Engine 28.5.2).
-- - To encrypt its key again, the engine renames a new file over the link (writeKey in
--   https://github.com/moby/swarmkit/blob/master/ca/keyreadwriter.go). It could not rename a file over a mount.
-- - The copy is beside the engine's root folder. An engine can mount that folder on itself, which hides the mounts inside
--   (setupDaemonRootPropagation in https://github.com/moby/moby/blob/master/daemon/daemon_unix.go).

local control, node_key = library "swarm/engine_control", library "swarm/node_key"
local lib = {}

-- Arguments: check|link|status|unlink KEY COPY [PID]
-- PID: a process in the mount namespace from which the engine starts. `link` reads the decrypted key from its input. Each command
-- is safe to repeat, also after a crash in the middle.
local link_script = [[
set -e
umask 077
key=$2 copy=$3
enter=
if [ -n "$4" ] && [ "$(readlink "/proc/$4/ns/mnt")" != "$(readlink /proc/self/ns/mnt)" ]; then enter="nsenter -t $4 -m"; fi
unmount() { while $enter umount -l "$copy" 2>/dev/null; do :; done; }
case $1 in
check)
  [ "$($enter stat -f -c %T /run)" = tmpfs ] || { echo "/run is not a memory file system" >&2; exit 1; }
  [ -w "${copy%/*}/" ] || { echo "${copy%/*}/ is not writable" >&2; exit 1; } ;;
link)
  unmount
  if [ ! -L "$key" ]; then
    cp "$key" "$copy"
    ln -sf "$copy" "$key.link"
    sync
    mv -f "$key.link" "$key"
  fi
  $enter sh -c 'trap "rm -f \"\$1\"" EXIT; cat >"$1" && grep -q "^-----END" "$1" && mount --bind "$1" "$0"' \
    "$copy" "/run/quorate-key.$$" ;;
status)
  if [ -L "$key" ]; then echo link; elif grep -q ENCRYPTED "$key"; then echo encrypted; else echo plain; fi ;;
unlink)
  unmount
  if [ -L "$key" ]; then
    grep -q ENCRYPTED "$copy" || { echo "the decrypted key is still mounted on $copy" >&2; exit 1; }
    rm -f "$key.link"
    cp "$copy" "$key.link"
    sync
    mv -f "$key.link" "$key"
  fi
  if grep -q ENCRYPTED "$key"; then rm -f "$copy"; fi ;;
esac
]]

local function find_parent(ctx, with)
  local pid = (control.processes(ctx, with.node, with.root) or {})[1]
  local parent = pid and string.match(ctx.read(with.node, "/proc/" .. pid .. "/status") or "", "PPid:%s*(%d+)")
  return parent ~= "0" and parent or ""
end

-- Returns a function (command[, stdin]) that runs one command of the script, and returns the result of ctx.exec. Call this while
-- the engine runs. `with`: node and root
function lib.runner(ctx, with)
  local parent = find_parent(ctx, with) or ""
  return function(command, stdin)
    local argv = list{ "sh", "-c", link_script, "quorate", command, with.root .. node_key.path, with.root .. ".quorate-key",
                       parent }
    return ctx.exec{ argv = argv, on = with.node, stdin = stdin, timeout = 120, reads = command == "check" or command == "status" }
  end
end

return lib
