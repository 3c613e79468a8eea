# shellcheck shell=sh disable=SC2034
# The folders of the application APP on this machine. stdlib/app/README.md describes their files.
export LC_ALL=C
umask 077
tab=$(printf '\t')

fail() { printf '%s\n' "$*" >&2; exit 1; }

# print_row FIELD…: a line for lib.read_rows in stdlib/app/lib.lua.
print_row() ( IFS=$tab; printf '%s\n' "$*" )

use_root() { root=$1 home=$1/quorate/$APP work=$1/quorate/$APP/${PURPOSE-}; }
find_folders() {
  root=$(docker info -f '{{.DockerRootDir}}') && [ "$root" ] || fail "Docker does not answer on this machine"
  use_root "$root"
}

list_containers() {
  docker ps -aq --no-trunc -f "label=com.docker.compose.project=$APP" -f label=com.docker.compose.oneoff=False &&
    docker ps -aq --no-trunc -f "label=com.docker.stack.namespace=$APP"
}

# The command of a killed run can still work, and a second operator can have another journal.
lock_work() {
  mkdir -p "$work"
  exec 9>"$work.lock"
  flock -w 60 9 || fail "A command of the run $(cat "$work/owner") still works in $work. Wait for its end"
}
owns_work() { grep -qsxF "$RUN" "$work/owner"; }
enter_work() {
  find_folders
  lock_work
  owns_work || fail "A later run has replaced this one on this machine. Start this runbook again"
  cd "$work" || exit
}

find_existing() ( path=$1; until [ -d "$path" ]; do path=$(dirname "$path"); done; printf '%s\n' "$path" )
read_free_kib() { set -- "$(stat -f -c '%a * %S' "$1")"; echo $(($1 / 1024)); }

# copy_owner FROM TO: tar also copies the ACLs and attributes of a folder, and nothing inside it.
copy_owner() {
  tar -C "$1" --acls --xattrs --no-recursion --numeric-owner -cf "$work/owner.tar" .
  tar -C "$2" --acls --xattrs --numeric-owner -xpf "$work/owner.tar"
}

# create_parents PATH: with the owners and modes of the fetched backup.
create_parents() (
  parent=$(dirname "$1")
  [ ! -d "$parent" ] || exit 0
  create_parents "$parent"
  mkdir -m 755 "$parent"
  [ ! -d "data/tree$parent" ] || copy_owner "data/tree$parent" "$parent"
)

# A folder that was created anew has another inode or time of birth. These file systems can choose new inodes at each mount.
read_identity() {
  case $(stat -f -c %T "$1") in fuse* | cifs | smb* | exfat | msdos) realpath "$1" ;; *) stat -L -c %i.%W "$1" ;; esac
}
