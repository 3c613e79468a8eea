#!/bin/sh
# Puts each restored folder or file on the disk of its place, so that the exchange needs only renames. It also adds the files that
# are missing, such as the project's folder on a new machine. It reads the rows of app.prepare, and writes those of exchange.sh.
# shellcheck source-path=SCRIPTDIR/lib
set -e
. ./lib/fetch.sh # include

print_staged() { echo "Copying $target."; }
read_disk() { stat -c %d:%m "$(find_existing "$1")"; }
list_replaced() { awk -F "$tab" '$1 == "replace" { print $2 }' places; }

# create_parents PATH: with the owners and modes of the backup.
create_parents() (
  parent=$(dirname "$1")
  [ ! -d "$parent" ] || exit 0
  create_parents "$parent"
  mkdir -m 755 "$parent"
  [ ! -d "data/tree$parent" ] || copy_owner "data/tree$parent" "$parent"
)

# copy_out SOURCE COPY: hard links need no room, and the tree stays complete for a second attempt.
copy_out() {
  rm -rf "$2"
  ! cp -al "data/tree$1" "$2" 2>/dev/null || return 0
  rm -rf "$2"
  watch_disk "${2%/*}/" print_staged cp -a "data/tree$1" "$2" || { rm -rf "$2"; fail "$(head -n 1 errors)"; }
}

# fill SOURCE TARGET ENTERS: a folder that has files stays as it is, because old files can damage another program's data.
fill() (
  source=$1 target=$2
  ! list_replaced | grep -qxF "$source" || exit 0
  if [ "$3" = true ] || list_replaced | cut -c "-$((${#source} + 1))" | grep -qxF "$source/" ||
    [ "$(find "$target" -maxdepth 0 -type d -empty 2>/dev/null)" ]; then
    for entry in "data/tree$source"/* "data/tree$source"/.[!.]*; do
      ! exists "$entry" || fill "$source/${entry##*/}" "$target/${entry##*/}" false
    done
  elif ! exists "$target"; then
    create_parents "$target"
    copy_out "$source" "$target.quorate-new"
    sync -f "${target%/*}/"
    mv -T "$target.quorate-new" "$target"
  fi
)

# stage SOURCE TARGET VOLUME: the copies of a mount point must lie inside it.
stage() {
  source=$1 target=$2 volume=$3 base=$2
  [ ! -f "$target" ] || [ -e ../switch/rows ] || ! cmp -s "data/tree$source" "$target" || return 0
  create_parents "$target"
  [ "$(read_disk "$target")" = "$(read_disk "${target%/*}/")" ] && ! mountpoint -q "$target" || base=$target/
  kept=$base.quorate-before-$RUN
  if [ "$volume" != - ] && [ "$(read_disk "$target")" = "$(read_disk "$root/volumes")" ]; then
    volume=$volume.before-$RUN kept=$root/volumes/$volume/_data
  else
    volume=-
  fi
  print_row folder "$target" "$base.quorate-new-$attempt" "$kept" "$volume" >>staging
  copy_out "$source" "$base.quorate-new-$attempt"
}

enter_work
attempt=$(date +%s)
[ ! -e staged ] || mv staged staging
[ ! -e staging ] || grep '^folder' staging | cut -f 3 | xargs -r -d '\n' rm -rf
fetch_backup
grep '^carry' places >staging || true
while IFS=$tab read -r role source target more; do
  case $role in
  replace) stage "$source" "$target" "$more" ;;
  fill) fill "$source" "$target" "$more" ;;
  link) exists "$source" || { create_parents "$source"; ln -s "$target" "$source"; } ;;
  esac
done <places
grep '^folder' staging | cut -f 3 | xargs -d '\n' sync -f staging
mv staging staged
sync .
