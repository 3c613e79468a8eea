#!/bin/sh
# Exchanges the data for the copies of stage.sh, or with REVERTS puts it back. A folder stays, and only its entries move, because
# it can be a mount point. The marks in the folder `switch` let any later run finish or revert a half-done exchange.
set -e
. ./lib/machine.sh # include
. ./lib/listing.sh # include
. ./lib/intruders.sh # include

# app.finish reads the file.
name_copy() { printf '%s\n' "$*" | tee -a copies; }
mark() { sync -f "$(find_existing "$target")"; : >"$switch/$1-$number"; sync -f "$switch"; }
has_mark() { [ -e "$switch/$1-$number" ]; }

# has_content PATH [CONDITION…]: for a folder, it lists the entries in the file `entries`.
has_content() {
  is_folder "$1" || { exists "$1"; return; }
  listed=$1
  shift
  find "$listed/" -mindepth 1 -maxdepth 1 ! -name '.quorate-*' "$@" -print0 >entries || fail "quorate cannot list $listed"
  [ -s entries ]
}
has_data() { has_content "$1" ! \( -name lost+found -type d -empty \); }

# set_aside [NAME]: moves the target or one of its entries away, which has appeared during a break of the run.
set_aside() {
  intruder=$target${1+/$1} aside=${new%-new-*}-between-$started
  if is_folder "$intruder" && rmdir "$intruder" 2>/dev/null; then return 0; fi
  exists "$aside" || name_copy "Files have appeared in $target during a break of the restore. They are in $aside."
  [ $# = 0 ] || mkdir -p "$aside"
  mv -T "$intruder" "$aside${1+/$1}"
}
set_aside_if_in() { ! exists "$1/$2" || set_aside "$2"; }
set_aside_if_not_in() { exists "$1/$2" || [ "$2" = lost+found ] || set_aside "$2"; }

# move FROM TO: one of them is the target. A name can be in both only if it has appeared in the target during a break.
move() {
  if is_folder "$1"; then
    is_folder "$2" || ! exists "$2" || set_aside
    mkdir -p "$2"
    copy_owner "$1" "$2"
    ! has_content "$2" || each_entry "$1" set_aside_if_in "$2"
    ! has_content "$1" || xargs -0 mv -n -t "$2" -- <entries
  elif exists "$1"; then
    ! exists "$2" || set_aside
    ! exists "$1" || mv -nT "$1" "$2"
  fi
  ! has_content "$1" || fail "quorate cannot move $1 to $2"
}

list_carried() {
  sed -n "s/^carry$tab//p" "$switch/rows" | while IFS= read -r path; do
    [ "${path#"$target"/}" = "$path" ] || printf '%s\n' "${path#"$target"/}"
  done
}

# carry FROM TO: the excluded paths inside the target stay with the application.
carry() {
  list_carried | while IFS= read -r inner; do
    has_content "$1/$inner" && ! has_content "$2/$inner" || continue
    mkdir -p "$(dirname "$2/$inner")"
    mv -T "$1/$inner" "$2/$inner"
  done
}

is_unchanged_file() {
  [ -f "$target" ] && [ "$(stat -c '%f %u %g %y' "$target")" = "$(stat -c '%f %u %g %y' "$saved")" ] && cmp -s "$saved" "$target"
}

keep_former() {
  exists "$new" || fail "The restored copy $new is gone"
  if has_data "$target" || exists "$kept"; then
    [ "$volume" = - ] || docker volume create "$volume" >/dev/null
    move "$target" "$kept"
  fi
  mark kept
}

put_in_place() {
  move "$new" "$target"
  rm -rf "$new"
  if [ "$is_resumed" ] && is_folder "$target"; then each_entry "$target" set_aside_if_not_in "$saved"; fi
  has_same_entries "$saved" "$target" || fail "After the exchange, $(describe_difference "$target")"
  [ -z "$(list_carried)" ] || mark compared
}

list_files() { list_entries "$1" '%P\t%s %Ts\0' ''; }

# A container can have come and gone during a break, and have written through the hard links into the fetched backup, too.
refuse_changes() {
  list_files "$target" >present.list
  comm -z -23 "$switch/files-$number" present.list >changed.list
  [ ! -s changed.list ] || fail "The restored $target has changed during a break of the restore"
}

exchange() {
  saved=data/tree$source is_resumed=''
  if has_mark kept; then
    is_resumed=true
  elif ! exists "$kept" && is_unchanged_file; then
    rm -f "$new"
    return
  else
    list_files "$saved" >"$switch/files-$number"
    keep_former
  fi
  has_mark compared || put_in_place
  [ -z "$is_resumed" ] || refuse_changes
  carry "$kept" "$target"
  sync -f "$(find_existing "$target")"
  exists "$kept" || return 0
  [ "$volume" = - ] || { name_copy "The volume $volume has the former data."; return; }
  name_copy "The former $target is in $kept."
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
  while IFS=$tab read -r kind target new kept volume source; do
    number=$((number + 1))
    [ "$kind" != folder ] || "$1" </dev/null
  done <"$switch/rows"
}

# Most links have come back with their folder, or lie behind an earlier link.
create_links() {
  sed -n "s/^link$tab//p" "$switch/rows" | while IFS=$tab read -r link path; do
    exists "$link" || { create_parents "$link"; ln -s "$path" "$link"; sync -f "$path"; }
  done
}

enter_work
switch=$home/switch started=$(date +%s)
[ -d "$switch" ] || { [ "${REVERTS-}" ] && exit; fail "The folder $switch is gone. Start this runbook again"; }
if [ "${REVERTS-}" ] && [ ! -e "$switch/rows" ]; then exit 0; fi
starts=$(list_starts)
if [ "${REVERTS-}" ] || [ -e staged ]; then
  case $starts in *true*) fail "A container of $APP has started during the restore. Stop it" ;; esac
fi
if [ -e "$switch/rows" ] && { [ "${REVERTS-}" ] || [ -e staged ]; }; then
  each_folder revert
  rm "$switch/rows"
fi
[ -z "${REVERTS-}" ] || exit 0
if [ -e staged ]; then
  rm -f fetched # the tree shares its files with production from here on
  printf '%s\n' "$starts" >"$switch/starts"
  rm -f copies "$switch/created" "$switch"/kept-* "$switch"/cleared-* "$switch"/compared-*
  sync -f .
  mv staged "$switch/rows"
  sync -f .
fi
refuse_intruders
each_folder exchange
create_links
