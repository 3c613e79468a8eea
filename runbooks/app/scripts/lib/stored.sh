# shellcheck shell=sh disable=SC2034,SC2154
# Brings a snapshot into the site's repository, and reads it back. It has the tags `verdict` and `marks`.
. ./locks.sh # include
. ./restic.sh # include

fail_with_errors() { fail "There is no new backup, because $1: $(shorten_errors <errors)"; }
add_sizes() { awk '$1 == "size" { sum += $2 } END { printf "%.0f\n", sum }' "$1"; }
format_seconds() { echo "$(($1 / 1000000000)).$(($1 / 100000000 % 10)) s"; }

# The percentage of `restic copy` counts what it has read, so it can stay at 100 for minutes.
print_uploaded() { echo "Uploading. Handed to restic's queue: $(grep -oE '[0-9]+ / [0-9]+ packs' output | tail -n 1)."; }

# With these tags, a list of the backups need not open each of them. Scripts find tags by their quotes, brackets and = signs.
print_tags() {
  echo "kib=$kib"
  sed -n "s/^lacks$tab//p" quorate/contents | tr , ';' | tr -c 'A-Za-z0-9 ._/:;()@+\n-' '?' | cut -c 1-150 |
    awk 'NR <= 20 { print "lacks=" $0 } END { if (NR > 20) print "lacks=" NR - 20 " more" }'
}

prune_staging() { restic -r "$target" forget --group-by '' --keep-last 1 --prune --max-unused 20%; }

# Sets `backup` from the repository. restic can skip a snapshot without a failure, and 0.17.0 and 0.17.1 hide a failed `tag`
# (https://github.com/restic/restic/issues/5050).
read_back() {
  restic snapshots --no-lock --json --host "$SERIES" --tag "$verdict,$marks" --tag draft 2>>errors |
    sed 's/"short_id":"\([0-9a-f]*\)"/ \1\n/g' >snapshots
  backup=$(awk '!/"tags":[^]]*"draft"/ && /"tags":/ { id = $NF } END { print id }' snapshots)
}

upload() {
  [ ! "$was_unfinished" ] || remove_stale_locks # the lock of a killed upload would block `restic forget`
  for attempt in 1 2 3 4 5; do
    status=0
    watch_disk . print_uploaded exec_restic copy --from-repo "$target" "${snapshot:---tag=$verdict,$marks}" || status=$?
    [ "$status" != 0 ] || { read_back; return; }
    [ "$status" != "$no_room" ] && outwait_locks exclusive "$attempt" || break
  done
  restic -r "$target" check --read-data >/dev/null 2>&1 || rm -rf "$target"
  fail_with_errors "the upload has failed"
}

forget_drafts() {
  if [ "$MODE" = staged ]; then
    prune_staging
  else
    awk '/"tags":[^]]*"draft"/ { print $NF }' snapshots |
      xargs -r timeout 60 sh -c "$noting_restic" "$root/quorate/.processes" forget
  fi >/dev/null 2>errors || echo "Snapshots with the tag draft stay, which are no backups: $(shorten_errors <errors)"
}

# A backup without this file would make the data look new.
remember_data() {
  cp known "$home/known.part"
  sync "$home/known.part"
  mv "$home/known.part" "$home/known"
  sync "$home"
}

report_size() {
  size="$(((kib + 1023) / 1024)) MB"
  if [ "$verdict" = doubtful ]; then
    echo "The snapshot $backup has $size. It is DOUBTFUL, so a restore takes it only with --input backup=$backup."
  else
    echo "The backup $backup has $size."
  fi
}
report_lacks() { sed -n "s/^lacks$tab\\(.*\\)/It lacks \\1./p" quorate/contents; }
fail_if_doubted() { [ -z "$1" ] || fail "The snapshot $backup is doubtful, and no backup, because ${1% }. Try again"; }
