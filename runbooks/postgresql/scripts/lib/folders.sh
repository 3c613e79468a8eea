# shellcheck shell=sh disable=SC2034,SC2154
# The folders of a member: its data, its WAL and its tablespaces. Each can be a mount point, or lie below a folder of root.
. quorate/disks.sh # include

# resolve_path PATH: like realpath -m, which is needed only if the folder is missing or closed.
resolve_path() { (cd -P -- "${1:?}" && pwd -P) 2>/dev/null || realpath -m -- "$1"; }

# beside FOLDER NAME: prints a path outside the folder. fence.sh creates FOLDER.quorate if the folder above is not writable.
beside() { if [ -d "$1.quorate" ]; then echo "$1.quorate/$2"; else echo "$1.$2"; fi; }

# place FOLDER NAME: prints a path to which the entries of the folder can be renamed.
# pg_basebackup, and pg_rewind on its source, skip each inner name that begins with pgsql_tmp (PostgreSQL 15 and 17).
place() (
  path=$(beside "$1" "$2")
  if mountpoint -q "$1" || [ ! -w "${path%/*}/" ]; then path=$1/quorate/pgsql_tmp.$2; fi
  echo "$path"
)

# saved_folder DATA: has the member's own files while pg_rewind is not finished.
saved_folder() { beside "$(resolve_path "$1")" quorate-rewind; }

# kept_note DATA: this file has the folder of keep.sh's copy until the member starts again, so that a new run can name it.
kept_note() { echo "$1/quorate-kept-in"; }

# name_readable_data FOLDER
name_readable_data() {
  echo "The old data is in $1, until you delete it. To read it with psql or pg_dump: sudo -u postgres sh $1/quorate-read psql"
}

# has_half_copy DATA: whether new files wait for their exchange with the old ones, which can have begun.
has_half_copy() (
  data=$(resolve_path "$1")
  [ -e "$(beside "$data" quorate-copy)/quorate-plan" ] || [ -e "$data/quorate/pgsql_tmp.quorate-copy/quorate-plan" ]
)

# list_folders DATA: prints a line "LINK FOLDER" for each folder. LINK is ".", pg_wal or pg_tblspc/OID.
list_folders() (
  echo ". $(resolve_path "$1")"
  cd "$1" 2>/dev/null || exit 0
  for link in pg_wal pg_tblspc/*; do
    if [ -L "$link" ] || { [ -d "$link" ] && mountpoint -q "$link"; }; then echo "$link $(resolve_path "./$link")"; fi
  done
)

# create_folder FOLDER. A copy below a missing mount would vanish, and the old data would start when the disk returns.
create_folder() (
  disk=$(q_find_unmounted "$1" | cut -d ' ' -f 2- | head -n 1)
  [ -z "$disk" ] || fail "${disk#* } is in ${disk%% *}, but is not mounted. Mount it, or remove its line."
  { [ -d "$1" ] || create_private_folder "$1"; } && [ -w "$1" ] ||
    fail "postgres cannot write $1. Run this as root: install -d -o postgres -g postgres -m 700 '$1'"
)

# shellcheck disable=SC2174 # only the last folder must be private
create_private_folder() { mkdir -p -m 700 "$1"; }

# is_server_entry NAME: whether a rewind or a copy may replace this entry of a data folder. All others are the user's,
# such as settings, keys and logs: https://www.postgresql.org/docs/15/storage-file-layout.html
is_server_entry() {
  case $1 in
  base | global | pg_commit_ts | pg_dynshmem | pg_logical | pg_multixact | pg_notify | pg_replslot | pg_serial) ;;
  pg_snapshots | pg_stat | pg_stat_tmp | pg_subtrans | pg_tblspc | pg_twophase | pg_wal | pg_xact | PG_VERSION) ;;
  current_logfiles | postmaster.* | backup_label* | backup_manifest | tablespace_map* | recovery.signal) ;;
  *) false ;;
  esac
}

# list_entries FOLDER: prints the names in the folder, without those of the file system and of quorate.
list_entries() { find "$1/" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name quorate -printf '%f\n'; }

read_version() { "$BIN/postgres" --version | sed 's/[^0-9]*\([0-9]*\).*/\1/'; }

# each_folder FUNCTION: calls it with `link`, `folder` and `staged` for each line of $folders. The data folder comes first.
each_folder() {
  printf '%s\n' "$folders" | while read -r link folder; do staged=$(place "$folder" quorate-copy); "$1"; done
}

# Prints the entries of a folder that belong to the server. Another `version` can share the folder of a tablespace.
list_server_entries() {
  list_entries "$1" | while IFS= read -r name; do
    case $link:$name in
    .:pg_wal) printf '%s\n' "$folders" | grep -q '^pg_wal ' || echo "$name" ;;
    .:pg_stat_tmp) ;; # it has no lasting data, and is often a mount point
    .:*) ! is_server_entry "$name" || echo "$name" ;;
    pg_wal:* | *:"PG_$version"_*) printf '%s\n' "$name" ;;
    esac
  done
}

refuse_inner_links() {
  [ "$link" != . ] || for name in $(list_server_entries "$folder"); do
    if [ -L "$folder/$name" ] || mountpoint -q "$folder/$name"; then
      fail "$folder/$name is a link or a mount point, so quorate cannot replace it."
    fi
  done
}

# For each_folder: prints "KILOBYTES FOLDER" for the server's entries. A running server deletes files while du reads them.
print_size() {
  kilobytes=$(list_server_entries "$folder" | (cd "$folder" && xargs -r -d '\n' du -Dskc --) 2>/dev/null | tail -n 1 | cut -f 1)
  echo "${kilobytes:-0} $folder"
}

# list_own_entries DATA. A folder of the user can hold the WAL or a tablespace, which must not return to its old state.
list_own_entries() (
  holders=$(list_folders "$1" | while read -r _ folder; do realpath -m --relative-to="$1" "$folder" | cut -d / -f 1; done)
  list_entries "$1" | while IFS= read -r name; do
    is_server_entry "$name" || printf '%s\n' "$holders" | grep -qxFe "$name" || printf '%s\n' "$name"
  done
)

# restore_own_entries SAVED DATA. The primary can have a folder where this member has a link, and cp replaces no folder.
restore_own_entries() {
  find "$1" -mindepth 1 -maxdepth 1 ! -name standby.signal -exec sh -c 'rm -rf "${1:?}/${2##*/}"' sh "$2" {} \; &&
    find "$1" -mindepth 1 -maxdepth 1 -exec cp -a -t "$2" {} + && sync -f "$2"
}

# find_lack: reads lines "KILOBYTES FOLDER", and prints a sentence for each file system without this room.
# The margin of 5 % and 16 MB is for the WAL of the copy, and for other programs.
find_lack() {
  while read -r need folder; do
    df -k --output=avail,target "$folder" | { read -r _ && read -r room || room=''; echo "$need $room"; }
  done | awk '
    { need = $1; room = $2; sub(/^[^ ]+ +[^ ]+ +/, ""); needs[$0] += need; rooms[$0] = room }
    END { for (disk in needs) if ((need = needs[disk] * 1.05 + 16384) > rooms[disk])
      printf "%s has %d MB free, but needs %d MB.\n", disk, rooms[disk] / 1024, need / 1024 + 1 }'
}

# find_lack_of_spare_room: like find_lack, for a copy that is only kept. spare_kib says how much of a disk it may take.
find_lack_of_spare_room() {
  while read -r need folder; do echo "$need $(spare_kib "$folder") $(df --output=target "$folder" | tail -n 1)"; done | awk '
    { need = $1; room = $2; sub(/^[^ ]+ [^ ]+ /, ""); needs[$0] += need; rooms[$0] = room }
    END { for (disk in needs) if (needs[disk] > rooms[disk])
      printf "It needs %d MB on %s, but may take only %d MB, so that a fifth stays free.\n",
        needs[disk] / 1024 + 1, disk, rooms[disk] / 1024 }'
}
