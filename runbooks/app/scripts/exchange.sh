#!/bin/sh
# Exchanges the data for the copies of stage.sh, or with REVERTS puts it back. A folder stays, and only its entries move, because
# it can be a mount point. The marks in the folder `switch` let any later run finish or revert a half-done exchange.
set -e
. ./lib/machine.sh # include

mark() { sync -f "$(find_existing "$target")"; : >"$switch/$1-$number"; sync -f "$switch"; }
has_mark() { [ -e "$switch/$1-$number" ]; }
has_content() {
  [ -d "$1" ] || { exists "$1"; return; }
  find "$1/" -mindepth 1 -maxdepth 1 ! -name '.quorate-*' -print0 >entries || fail "quorate cannot list $1"
  [ -s entries ]
}

# move FROM TO: never overwrites. Docker creates a folder in the place of a missing file.
move() {
  if [ -d "$1" ]; then
    mkdir -p "$2"
    copy_owner "$1" "$2"
    ! has_content "$1" || xargs -0 mv -n -t "$2" -- <entries
  elif exists "$1"; then
    [ ! -d "$2" ] || rmdir "$2"
    mv -nT "$1" "$2"
  fi
  ! has_content "$1" || fail "quorate cannot move $1 to $2, because both have a file with the same name"
}

# carry FROM TO: the excluded paths inside the target stay with the application.
carry() {
  sed -n "s/^carry$tab//p" "$switch/rows" | while IFS= read -r path; do
    inner=${path#"$target"/}
    [ "$inner" != "$path" ] && has_content "$1/$inner" && ! has_content "$2/$inner" || continue
    mkdir -p "$(dirname "$2/$inner")"
    mv -T "$1/$inner" "$2/$inner"
  done
}

exchange() {
  if ! has_mark kept; then
    exists "$new" || fail "The restored copy $new is gone"
    if has_content "$target"; then
      [ "$volume" = - ] || docker volume create "$volume" >/dev/null
      move "$target" "$kept"
    fi
    mark kept
  fi
  move "$new" "$target"
  rm -rf "$new"
  carry "$kept" "$target"
  sync -f "$target"
  exists "$kept" || return 0
  if [ "$volume" = - ]; then echo "The former $target is in $kept."; else echo "The volume $volume has the former data."; fi
}

# Clients can have written into the restored data, so it stays.
revert() {
  failed=${new%-new-*}-failed-${new##*-}
  if has_mark kept && ! has_mark cleared; then
    ! exists "$kept" || carry "$target" "$kept"
    move "$target" "$failed"
    mark cleared
  fi
  ! has_content "$kept" || move "$kept" "$target"
  sync -f "$(find_existing "$target")"
  if [ "$volume" = - ]; then rm -rf "$kept"; else docker volume rm -f "$volume" >/dev/null; fi
  rm -rf "$new"
  ! exists "$failed" || echo "The data of the failed restore is in $failed."
}

# each_folder FUNCTION: calls it with the variables of each row.
each_folder() {
  number=0
  while IFS=$tab read -r kind target new kept volume; do
    number=$((number + 1))
    [ "$kind" != folder ] || "$1" </dev/null
  done <"$switch/rows"
}

enter_work
switch=$home/switch
[ -d "$switch" ] || { [ "${REVERTS-}" ] && exit; fail "The folder $switch is gone. Start this runbook again"; }
containers=$(list_containers) running=$(docker ps -q --no-trunc)
if [ -e "$switch/rows" ] || [ -z "${REVERTS-}" ]; then
  ! printf %s "$containers" | grep -qxF -e "$running" || fail "A container of $APP has started during the restore. Stop it"
fi
if [ -e "$switch/rows" ] && { [ "${REVERTS-}" ] || [ -e staged ]; }; then
  each_folder revert
  rm "$switch/rows"
fi
[ -z "${REVERTS-}" ] || exit 0
if [ -e staged ]; then
  rm -f fetched "$switch"/kept-* "$switch"/cleared-* # the tree shares its files with production from here on
  sync -f .
  mv staged "$switch/rows"
  sync -f .
fi
each_folder exchange
