# shellcheck shell=sh
# Restores the snapshot BACKUP, which has KIB, into data/tree. The file `fetched` says that this tree is complete and unchanged.
# For a stack on several machines, PARTS has the rows "NODE ID". A test gets each part in its own folder. A restore gets the data
# of OWN_PART, which is "-" for none, and the images of all.
. ./restic.sh # include
. ./leftovers.sh # include

# can_take FOLDER KIB: on a machine without running containers, no server needs a reserve.
can_take() { has_room "$1" "$2" || { [ -z "$(docker ps -q)" ] && [ $(($(read_free_kib "$1") * 9 / 10)) -ge "$2" ]; }; }

# The disk of the data can be larger than that of Docker. FOLDERS has the paths of the backup, the largest first.
create_data_folder() {
  ! can_take . "$KIB" || { mkdir data; return; }
  while IFS= read -r path && [ "$path" ]; do
    disk=$(stat -c %m "$(find_existing "$path")")
    [ "$PURPOSE" = restore ] || ! printf '%s\n' "$FOLDERS" | grep -qxF "$disk" || continue # production would see the test
    can_take "$disk" "$KIB" || continue
    ln -s "${disk%/}/.quorate-$APP-$PURPOSE" data
    mkdir "$(readlink data)"
    return
  done <<END
$FOLDERS
END
  remedy="set restore_on"
  [ "$PURPOSE" != restore ] || remedy="restore the files yourself: restic restore ${OWN_ID:-$BACKUP} --target FOLDER"
  fail "The backup needs $((KIB / 1024 + 1)) MB, but may take only $(($(spare_kib .) / 1024)) MB in $root. A fifth of the disk" \
    "stays free. Make room$([ ! -d ../staging ] || echo " ($home/staging is only a cache)"), or $remedy"
}

print_fetched() { echo "Fetched $(du -sm data/tree | cut -f 1) of $((KIB / 1024)) MB."; }

# The backup has failed its test, unless the cause is the disk, the engine or the network of this machine.
reject() {
  [ "$PURPOSE" = test ] && [ "$status" != "$no_room" ] || fail "$@"
  if { docker version && restic list index --no-lock; } >/dev/null 2>&1; then echo failed >test-result || true; fi
  fail "$@"
}

# A lock would keep a restore waiting for a prune. But a prune moves data, and then deletes the index that restic has read.
# Arguments: ID FOLDER [OPTION…]
restore_files() {
  id=$1 into=$2
  shift 2
  for _ in 1 2 3; do
    indexes=$(restic list index --no-lock --quiet 2>/dev/null) || true
    status=0
    watch_disk data/ print_fetched restic restore --no-lock --cache-dir "$root/quorate/.cache" "$id" --target "$into" "$@" ||
      status=$?
    [ "$status" != 0 ] && [ "$status" != "$no_room" ] || break
    present=$(restic list index --no-lock --quiet 2>/dev/null) && printf '%s\n' "$indexes" | grep -qvxF "$present" || break
    rm -rf "$into"
  done
  [ "$status" = 0 ] || reject "restic cannot restore the backup $BACKUP: $(shorten_errors <errors)"
}

# restore_part NODE ID: all parts share one folder with images and secrets.
restore_part() {
  if [ "$PURPOSE" != restore ]; then
    restore_files "$2" "data/tree/$1"
  elif [ "$1" = "$OWN_PART" ]; then
    restore_files "$2" data/tree
  else
    restore_files "$2" data/other --include /quorate
  fi
  mkdir -p "quorate/parts/$1"
  mv "$into/quorate/record.json" "$into/quorate/contents" "quorate/parts/$1"
  (cd "$into/quorate" && find . -type f) | while IFS= read -r file; do
    mkdir -p "quorate/${file%/*}"
    [ -e "quorate/$file" ] || mv "$into/quorate/$file" "quorate/$file"
  done
  rm -rf "${into:?}/quorate"
}

# The test must not rely on an image that only this machine has. An image can get another ID in another image store.
load_images() {
  docker images -aq --no-trunc >present
  for file in quorate/images/*.tar; do
    [ -e "$file" ] || continue
    old=sha256:$(basename "$file" .tar)
    if ! new=$(docker load -qi "$file" </dev/null | grep -oE 'sha256:[0-9a-f]{64}'); then
      [ "$(read_free_kib "$root")" -gt $((3 * $(du -k "$file" | cut -f 1))) ] || status=$no_room
      reject "Docker cannot load the image $old"
    fi
    grep -qxF "$new" present || echo "$new" >>loaded
    print_row image "$old" "$new"
    rm "$file"
  done >quorate/loaded
}

fetch_backup() {
  ! grep -qsxF "$BACKUP${OWN_PART:+ $OWN_PART}" fetched || return 0
  load_credentials
  remove_fetched
  create_data_folder
  # shellcheck disable=SC2046 # no word or two
  restore_files "$BACKUP" data/tree $([ "${OWN_PART-}" != - ] || echo --include /quorate)
  mv data/tree/quorate quorate
  while IFS=$tab read -r node part && [ "$node" ]; do restore_part "$node" "$part" </dev/null; done <<END
${PARTS-}
END
  [ "$PURPOSE" != restore ] || sync -f data/ & # the disk can work while Docker unpacks
  load_images
  [ "$PURPOSE" != restore ] || sync -f data/ .
  echo "$BACKUP${OWN_PART:+ $OWN_PART}" >fetched
}
