# shellcheck shell=sh
# Compares a path with its copy in the backup. The functions write their lists into the current folder.

exists() { [ -e "$1" ] || [ -L "$1" ]; }
is_folder() { [ -d "$1" ] && [ ! -L "$1" ]; }

# each_entry FOLDER COMMAND…: calls the command with each name in the folder, except those of quorate's own copies.
each_entry() (
  folder=$1
  shift
  for entry in "$folder"/* "$folder"/.[!.]* "$folder"/..?*; do
    case ${entry##*/} in *.quorate-*) continue ;; esac
    if exists "$entry"; then "$@" "${entry##*/}"; fi
  done
)

# list_entries PATH FILE_FORMAT OTHER_FORMAT: a sorted record for the path and for each entry below it, in formats of find(1).
# restic saves no sockets, and a fresh disk has an empty lost+found.
list_entries() {
  {
    find "$1" -maxdepth 0 -type f -printf "$2" -o -printf "$3"
    find "$1" -mindepth 1 \( -name '*.quorate-*' -o -type s -o -name lost+found -type d -empty \) -prune \
      -o -type f -printf "$2" -o -printf "$3"
  } | sort -zT .
}

# has_same_entries SAVED PRESENT: compares names, types, owners, modes, sizes and the targets of links.
has_same_entries() {
  list_entries "$1" '%P\t%y %U:%G %m %s\0' '%P\t%y %U:%G %m %l\0' >saved.list &&
    list_entries "$2" '%P\t%y %U:%G %m %s\0' '%P\t%y %U:%G %m %l\0' >present.list &&
    [ -s saved.list ] && cmp -s saved.list present.list
}

# describe_difference PATH: the first difference of the last has_same_entries.
describe_difference() {
  saved=$(comm -z -23 saved.list present.list | head -z -n 1 | tr -d '\0' | tr '\t' ' ' | tr -c '[:print:]' '?')
  present=$(comm -z -13 saved.list present.list | head -z -n 1 | tr -d '\0' | tr '\t' ' ' | tr -c '[:print:]' '?')
  printf '%s\n' "$1 differs from the backup, which has '$saved' (name, type, owner, mode, size). The disk has '$present'"
}
