#!/bin/sh
# Puts each restored folder or file on the disk of its place, so that the exchange needs only renames. It reads the decisions of
# app.prepare, and writes the rows of exchange.sh.
# shellcheck source-path=SCRIPTDIR/lib
set -e
. ./lib/fetch.sh # include
. ./lib/listing.sh # include

print_staged() { echo "Copying $target."; }
read_disk() { stat -c %d:%m "$(find_existing "$1")"; }
list_copies() { awk -F "$tab" '$1 == "folder" { print $3 }' staging; }

# copy_out SOURCE COPY: hard links need no room, and the tree stays complete for a second attempt. Another file system can lose
# owners or modes without an error.
copy_out() {
  rm -rf "$2"
  ! cp -al "data/tree$1" "$2" 2>/dev/null || return 0
  rm -rf "$2"
  watch_disk "${2%/*}/" print_staged cp -a "data/tree$1" "$2" || { rm -rf "$2"; fail "$(head -n 1 errors)"; }
  has_same_entries "data/tree$1" "$2" || { rm -rf "$2"; fail "The copy for $(describe_difference "$target")"; }
}

# stage SOURCE TARGET VOLUME: the copies of a mount point must lie inside it.
stage() {
  source=$1 target=$2 volume=$3 base=$2
  [ -w "${target%/*}/" ] || [ ! -f "$target" ] || ! cmp -s "data/tree$source" "$target" || return 0 # a read-only disk
  create_parents "$target"
  [ "$(read_disk "$target")" = "$(read_disk "${target%/*}/")" ] && ! mountpoint -q "$target" || base=$target/
  kept=$base.quorate-before-$RUN
  # app.stop deletes a blocked volume with its folder.
  if [ "$volume" != - ] && [ "$(docker volume inspect -f '{{index .Options "device"}}' "$volume")" ]; then base=$home/$volume; fi
  if [ "$volume" != - ] && [ "$(read_disk "$target")" = "$(read_disk "$root/volumes")" ]; then
    volume=$volume.before-$RUN kept=$root/volumes/$volume/_data
  else
    volume=-
  fi
  print_row folder "$target" "$base.quorate-new-$attempt" "$kept" "$volume" "$source" >>staging
  copy_out "$source" "$base.quorate-new-$attempt"
}

enter_work
! grep -q '^fill' places || fail "The backup was not fetched when this restore was prepared. Start this runbook again"
attempt=$(date +%s)
[ ! -e staged ] || mv staged staging
copies=$([ ! -e staging ] || list_copies)
printf %s "$copies" | xargs -r -d '\n' rm -rf
fetch_backup
grep -v '^replace' places >staging || true
while IFS=$tab read -r role source target volume; do
  [ "$role" != replace ] || stage "$source" "$target" "$volume"
done <places
disks=$(list_copies | sed 's,[^/]*$,,' | sort -u)
printf %s "$disks" | xargs -d '\n' sync -f staging
mv staging staged
sync .
