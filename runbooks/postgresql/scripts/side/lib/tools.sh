# shellcheck shell=sh disable=SC2034,SC2154
# Finds the member's backup tool. Each tool has a file with three functions:
#   TOOL_list                prints the backups and the timelines, for postgresql.parse_backups
#   TOOL_fetch LABEL DATA    restores into the empty folder DATA. `place_tablespace OID LOCATION` prints each further folder
#   TOOL_wal NAME PATH       ends with 0, with 1 if the archive lacks the file, or with 2 after an error
. ./../../lib/archive.sh # include
. ./pgbackrest.sh # include
. ./plain.sh # include

export LC_ALL=C

# Prints lines "KEY VALUE". They can have secrets. A member that has lost its data can have lost its settings, too.
print_source() {
  list_server_variables 2>/dev/null | sed 's/^/variable /'
  echo "libraries $(read_setting shared_preload_libraries 2>/dev/null | tr -d "'")"
  if [ "$BASE_BACKUPS" ]; then
    echo 'tool plain'
    printf 'command %s\n' "$(read_setting restore_command 2>/dev/null)"
  else
    find_pgbackrest "$(read_setting archive_command 2>/dev/null)"
  fi
}

# Sets tool, tool_command, variables and libraries. On another machine than the member, SOURCE has the lines of print_source.
load_source() {
  tool='' tool_command='' variables='' libraries=''
  while IFS= read -r line; do
    case $line in
    'tool '*) tool=${line#* } ;;
    'command '*) tool_command=${line#* } ;;
    'libraries '*) libraries=${line#* } ;;
    'variable '*) variables="$variables${line#* }
" ;;
    esac
  done <<END
$(if [ "${SOURCE-}" ]; then printf %s "$SOURCE" | base64 -d; elif [ "${CONFIG-}" ]; then print_source; fi)
END
  [ -z "$BASE_BACKUPS" ] || tool=plain
  [ -z "${DUMPS-}" ] || tool=${tool:-dumps}
}

# Root lists the dumps, and ../../dumps/load.sh loads them. They have no WAL, and show no size of a tablespace.
dumps_list() { print_place 1 "$DUMPS"; }
dumps_wal() { return 1; }
dumps_tablespaces() { :; }

# fetch_wal NAME PATH: like TOOL_wal. PATH begins at the data folder `wal_home`. After an error, it prints the reason.
fetch_wal() { "${tool}_wal" "$1" "$2"; }

# print_place REPOSITORY FOLDER: prints a line if the folder is on a disk of this machine.
print_place() {
  case $(findmnt -n -o FSTYPE -T "$2" 2>/dev/null | tail -n 1) in
  ext[234] | xfs | btrfs | zfs | f2fs | overlay | tmpfs) printf 'place\t%s\t%s\n' "$1" "$2" ;;
  esac
}

# print_history NAME [ARCHIVE]: reads a history file, and prints a line for each fork.
print_history() { awk -v name="$1" -v archive="${2-}" '/^[0-9]/ { print "fork\t" name "\t" $1 "\t" $2 "\t" archive }'; }
