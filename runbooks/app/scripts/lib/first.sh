# shellcheck shell=sh disable=SC2034,SC2154
# What a machine does before the pause of a backup: it saves the images, and copies the data while the application works.
. ./images.sh # include
. ./passes.sh # include
. ./stored.sh # include

# Before 0.16, restic damages the target of a link if it is not UTF-8 (https://github.com/restic/restic/issues/3311).
list_link_lacks() {
  case $(restic version) in 'restic 0.1'[45].*) ;; *) return 0 ;; esac
  while IFS= read -r path; do find "$path" -name '*.quorate-*' -prune -o -type l -printf '%l\t%p\0' || true; done <included |
    LC_ALL=C.UTF-8 grep -azv "^[^$tab]*$tab" | cut -z -f 2- | tr -c '[:print:]\0' '?' | tr '\0' '\n' |
    sed "s/.*/lacks${tab}the target of the link & (it is not UTF-8, which needs restic 0.16)/"
}

measure() {
  { cat paths; print_row path "$work/quorate"; } | measure_paths >sizes
  cat summary lacks sizes >quorate/contents
  mv sizes "$home/sizes"
  cp planned "$home/measured"
  kib=$(add_sizes quorate/contents)
}

open_repository() {
  use_mode direct
  rm -rf "$home/staging"
  await_turn
}

# The same parameters split the files at the same places, so both repositories find the same duplicates.
open_staging() {
  use_mode staged
  ! { restic -r "$target" unlock --remove-all && { [ ! "$was_unfinished" ] || prune_staging; }; } >/dev/null 2>&1 || return 0
  rm -rf "$target"
  RESTIC_FROM_REPOSITORY=$repository restic -r "$target" init --copy-chunker-params >/dev/null 2>errors || open_repository
}

# restic compares each pattern with each file, and one for all folders lengthens the pause by a fifth. So this finds quorate's
# own copies. A line cannot end with a space, or have a line end.
list_excluded() {
  sed -n "s/^skip$tab\//\//p" paths
  while IFS= read -r path; do find "$path" -name '*.quorate-*' -prune -print0 2>/dev/null || true; done <included |
    sed -z 's/[][*?\\]/\\&/g; s/[[:space:]]/?/g' | tr '\0' '\n'
}

# mark_changed STAMP: lets restic read each file again that has changed since then. A write through mmap changes the times of its
# file only if the page was clean (mmap(2)), so `sync` follows each stamp. A new access time also changes the ctime.
mark_changed() {
  [ -e "$1" ] || return 0
  while IFS= read -r path; do find "$path" -type f -newer "$1" -exec touch -a -c {} + 2>/dev/null || true; done <written
}

# A long pass leaves many changes, so it is repeated.
copy_while_running() {
  for _ in 1 2 3; do
    begin=$(date +%s)
    touch -d '2 seconds ago' stamp
    xargs -r -d '\n' sync -f <written
    mark_changed "$home/stamp"
    copy_files 0 draft
    [ "$snapshot" ] || return 0
    [ "$status" = 3 ] && [ -e "$home/stamp" ] || mv stamp "$home/stamp"
    [ $(($(date +%s) - begin)) -gt 30 ] || break
  done
  mark_changed "$home/stamp"
}

# remove_obstacle ATTEMPT: whether the passes should be repeated.
remove_obstacle() {
  case $status in 124 | 137) return 1 ;; esac
  if [ "$MODE" = direct ]; then [ "$status" != "$no_room" ] && outwait_locks exclusive "$1"; return; fi
  [ "$status" = "$no_room" ] || [ "$(read_free_kib .)" -lt "$least_free" ] || return 1
  echo "The local copy does not fit, so quorate deletes it. The pause includes the upload of the last changes." >&2
  open_repository
}

prepare_copy() {
  end_pause
  was_unfinished=$([ ! -e unfinished ] || echo true)
  sed -n "s/^path$tab//p" paths >included
  list_excluded | sed 's/\$/$$/g' >excluded
  : >unfinished
  { save_images; list_link_lacks; } >lacks
  measure
  if [ "$MODE" = staged ]; then open_staging; else open_repository; fi
}
