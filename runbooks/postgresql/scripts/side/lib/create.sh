# shellcheck shell=sh disable=SC2154
# Creates the folder of a side copy, with the script that deletes it.
. ./layout.sh # include

create_side() {
  [ -z "$SIDE_FOLDER" ] || create_folder "$SIDE_FOLDER"
  create_folder "$side"
  lock_side
  cat >"$side/remove" <<'END_OF_REMOVER'
. ./remover.sh # include
END_OF_REMOVER
  mkdir "$data"
  touch "$side/folders" "$side/limits" "$side/redirected" "$side/from-disk"
}

require_room() {
  room=$(list_disks | awk '{ sum += $1 } END { printf "%.0f\n", sum }')
  [ "$room" -ge "$BACKUP_KIB" ] ||
    fail "The side copy needs $((BACKUP_KIB / 1024 + 1)) MB, but may take only $((room / 1024)) MB in $(dirname "$side")." \
      "A fifth of the disk of a running server stays free. $IF_FULL"
}
