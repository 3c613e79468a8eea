#!/bin/sh
# Copies the paths that app.record has chosen. Only a snapshot with the tag `verified` counts as a backup. With MODE=staged, both
# passes write into a local repository, so the pause does not wait for the network.
# shellcheck source-path=SCRIPTDIR/lib
set -e
. ./lib/restic.sh # include
. ./lib/leftovers.sh # include

fail_with_errors() { fail "There is no new backup, because $1: $(shorten_errors <errors)"; }
add_sizes() { awk '$1 == "size" { sum += $2 } END { printf "%.0f\n", sum }' "$1"; }

print_images() { echo "Saving the images: $(du -sm quorate/images | cut -f 1) MB."; }
print_copied() { sed -nE 's/.*"bytes_done":([0-9]+).*/\1/p' output | awk -v kib="$kib" '{ done = $1 }
  END { printf "Read %d of %d MB.\n", done / 1048576, kib / 1024 }'; }
# The percentage of `restic copy` counts what it has read, so it can stay at 100 for minutes.
print_uploaded() { echo "Uploading. Handed to restic's queue: $(grep -oE '[0-9]+ / [0-9]+ packs' output | tail -n 1)."; }

save_images() {
  mkdir -p quorate/images
  while read -r image; do
    watch_disk . print_images docker save -o "quorate/images/${image#*:}.tar" "$image" ||
      fail_with_errors "Docker cannot save the image $image"
  done <images
}

measure() {
  { cat paths; print_row path "$work/quorate"; } | measure_paths >sizes
  cat summary sizes >quorate/contents
  mv sizes "$home/sizes"
  cp paths "$home/measured"
  kib=$(add_sizes quorate/contents)
}

# `restic tag` locks the repository against the other applications of this machine. A kill leaves this lock behind.
open_repository() {
  rm -rf "$home/staging"
  exec 8>"$root/quorate/.repository.lock"
  flock -n 8 || { echo "Waiting for the backup of another application." >&2; flock 8; }
  [ ! -e unfinished ] || restic unlock >/dev/null 2>&1 || true
}

prune_staging() { restic -r "$target" forget --group-by '' --keep-last 1 --prune --max-unused 20%; }

# The same parameters split the files at the same places, so both repositories find the same duplicates.
open_staging() {
  export RESTIC_FROM_PASSWORD="${RESTIC_PASSWORD-}" RESTIC_FROM_PASSWORD_FILE="${RESTIC_PASSWORD_FILE-}" \
    RESTIC_FROM_PASSWORD_COMMAND="${RESTIC_PASSWORD_COMMAND-}"
  ! { restic -r "$target" unlock --remove-all && { [ ! -e unfinished ] || prune_staging; }; } >/dev/null 2>&1 || return 0
  rm -rf "$target"
  RESTIC_FROM_REPOSITORY=$RESTIC_REPOSITORY restic -r "$target" init --copy-chunker-params >/dev/null 2>errors ||
    fail_with_errors "restic cannot create $target"
}

# mark_changed STAMP: lets restic read each file again that has changed since then. A write through mmap changes the times of its
# file only if the page was clean (mmap(2)), so `sync` follows each stamp. A new access time also changes the ctime.
mark_changed() {
  [ -e "$1" ] || return 0
  while IFS= read -r path; do find "$path" -type f -newer "$1" -exec touch -a -c {} + 2>/dev/null || true; done <written
}

# copy_files SECONDS TAGS: sets `snapshot`. The relative path gives the record the same place in each snapshot.
copy_files() {
  status=0
  watch_disk "$disk" print_copied env RESTIC_REPOSITORY="$target" timeout --foreground -s INT -k 2 "$1" restic backup --json \
    --host "$SERIES" --tag "$2" --files-from-verbatim included --exclude-file excluded quorate || status=$?
  snapshot=$(sed -nE 's/.*"snapshot_id":"([0-9a-f]+)".*/\1/p' output)
}

# A long pass leaves many changes, so it is repeated. The status 3 says that a file has vanished or is unreadable.
copy_while_running() {
  for pass in 1 2 3; do
    begin=$(date +%s)
    touch -d '2 seconds ago' stamp
    xargs -r -d '\n' sync -f <written
    mark_changed "$home/stamp"
    copy_files 0 draft
    [ "$status" = 0 ] || [ "$status" = 3 ] || fail_with_errors "restic has failed in its pass $pass"
    [ "$status" = 3 ] || mv stamp "$home/stamp"
    [ -e "$home/stamp" ] || mv stamp "$home/stamp"
    [ $(($(date +%s) - begin)) -gt 30 ] || break
  done
  mark_changed "$home/stamp"
}

# Prints what must not change during the pause.
print_instant() {
  list_containers | sort
  docker ps -q --no-trunc -f status=running | sort >running
  list_containers | grep -xFf running | grep -vxFf expected | sed 's,.*,/new-& running ,'
  xargs -r docker container inspect -f '{{.Name}} {{.State.Status}} {{.State.StartedAt}}' <writers 2>&1 || true
  while IFS= read -r path; do printf '%s\n' "$(read_identity "$path" 2>&1) $path"; done <written
}

begin_pause() {
  docker ps -q --no-trunc -f status=running -f "label=com.docker.compose.project=$APP" \
    -f label=com.docker.compose.oneoff=True >paused
  docker ps -q --no-trunc -f status=running >running
  grep -xFf writers running >>paused || true
  touch -d "$((MAX_PAUSE + 15)) seconds" paused
  # The timer also works after a kill of this script. It leaves the pause of a later backup alone.
  # shellcheck disable=SC2016
  setsid sh -c 'sleep "$1"; [ "$(stat -c %y paused)" != "$2" ] || xargs -r docker unpause <paused' timer \
    $((MAX_PAUSE + 3)) "$(stat -c %y paused)" </dev/null >/dev/null 2>&1 8>&- 9>&- &
  timer=$!
  xargs -r docker pause <paused >/dev/null 2>errors || fail_with_errors "Docker cannot pause a container"
}

copy_while_paused() {
  begin=$(date +%s%N)
  begin_pause
  print_instant >before
  copy_files "$MAX_PAUSE" "$1,at=$(date +%s),run=$RUN,origin=$(cat origin)"
  print_instant >after
  end_pause
  tenths=$((($(date +%s%N) - begin) / 100000000))
  kill -- "-$timer" 2>/dev/null || kill "$timer" 2>/dev/null || true
  case $status in
  0) ;;
  124 | 137) fail "There is no new backup, because the last changes need more than $MAX_PAUSE s. Raise max_pause" ;;
  *) fail_with_errors "restic has not copied all files" ;;
  esac
}

# restic only warns of a missing path.
verify_pause() {
  xargs -r -d '\n' stat <included >/dev/null 2>errors || fail_with_errors "a path has vanished"
  [ "$snapshot" ] && [ ! -e "$home/switch" ] && cmp -s before after && ! grep -qE '^/[^ ]* running ' after &&
    ! grep -qvxFf after expected ||
    fail "There is no new backup, because a container or a folder was started or replaced meanwhile. Try again"
}

upload() {
  restic unlock >/dev/null 2>&1 || true
  watch_disk . print_uploaded restic copy --from-repo "$target" "$snapshot" && return
  restic -r "$target" check --read-data >/dev/null 2>&1 || rm -rf "$target"
  fail_with_errors "the upload has failed"
}

# `tag` needs the repository for itself. In one that only appends, it adds the new snapshot, and cannot delete the old one.
add_tag() {
  for attempt in $(seq 40); do
    ! restic tag --remove draft --add verified "$snapshot" >/dev/null 2>errors || return 0
    [ "$attempt" -lt 3 ] || [ "$(restic list locks --no-lock --quiet)" ] || return 0
    [ "$attempt" != 2 ] || echo "Waiting for another program, which has locked the repository." >&2
    restic unlock >/dev/null 2>&1 || true
    sleep $((attempt < 15 ? attempt - 1 : 15))
  done
}

# Sets `backup` from the repository, because restic can skip a snapshot without a failure.
read_back() {
  restic snapshots --no-lock --json --host "$SERIES" --tag "verified,run=$RUN" --tag draft 2>>errors |
    sed 's/"short_id":"\([0-9a-f]*\)"/ \1\n/g' >snapshots
  backup=$(awk '/"tags":[^]]*"verified"/ { id = $NF } END { print id }' snapshots)
  [ "$backup" ] || fail_with_errors "the repository does not list it"
}

forget_drafts() {
  if [ "$MODE" = staged ]; then
    prune_staging
  else
    awk '/"tags":[^]]*"draft"/ { print $NF }' snapshots | xargs -r timeout 60 restic forget
  fi >/dev/null 2>errors || echo "Snapshots with the tag draft stay, which are no backups: $(shorten_errors <errors)"
}

# A container is unhealthy from its pause until its next check (https://github.com/moby/moby/issues/46203).
await_health() {
  deadline=$(($(date +%s) + 120))
  while unhealthy=$(docker ps --no-trunc -f health=unhealthy --format '{{.ID}} {{.Names}}' | grep -Ff healthy); do
    [ "$(date +%s)" -lt "$deadline" ] || { echo "${unhealthy##* } has passed no health check since the pause."; break; }
    sleep 0.5
  done
}

enter_work
load_credentials
export RESTIC_CACHE_DIR="$root/quorate/.cache"
trap end_pause EXIT
trap 'exit 1' HUP INT TERM
end_pause
sed -n "s/^path$tab//p" paths >included
sed -n "s/^skip$tab//p" paths | sed 's/\$/$$/g' >excluded
target=$RESTIC_REPOSITORY disk=. tag=draft
[ ! -d "${target#local:}" ] || disk=${target#local:}
if [ "$MODE" = staged ]; then target=$home/staging disk=. tag=verified; open_staging; else open_repository; fi
: >unfinished
save_images
measure
copy_while_running
copy_while_paused "$tag"
verify_pause
# A backup without this file would make the data look new.
cp known "$home/known.part"
sync "$home/known.part"
mv "$home/known.part" "$home/known"
sync "$home"
if [ "$MODE" = staged ]; then upload; else add_tag; fi
read_back
forget_drafts
rm unfinished
await_health
echo "The backup $backup has $(((kib + 1023) / 1024)) MB. Clients waited for $((tenths / 10)).$((tenths % 10)) s."
sed -n "s/^lacks$tab\\(.*\\)/It lacks \\1./p" summary
