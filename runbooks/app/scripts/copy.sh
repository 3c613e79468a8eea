#!/bin/sh
# Makes the backup of an application on one machine. It has the tag `verified`, or `doubtful` if a person must judge it.
# shellcheck source-path=SCRIPTDIR/lib
set -e
. ./lib/first.sh # include

copy_while_paused() {
  first_tag=$([ "$MODE" = staged ] && echo "$verdict" || echo draft)
  begin_pause
  before=$(print_instant)
  copy_files "$MAX_PAUSE" "$first_tag,at=$(date +%s),$marks,origin=$(cat origin),$(paste -sd , tags)"
  after=$(print_instant)
  finish_pause
}

copy_twice() {
  for attempt in 1 2 3 4 5; do
    copy_while_running
    [ -z "$snapshot" ] || copy_while_paused
    [ -z "$snapshot" ] || return 0
    remove_obstacle "$attempt" || break
  done
  case $status in
  124 | 137) fail "There is no new backup, because the last changes need more than $MAX_PAUSE s. Raise max_pause" ;;
  *) fail_with_errors "restic has failed" ;;
  esac
}

retag_staged() {
  restic -r "$target" tag --remove "$first_tag" --add "$verdict" "$snapshot" >/dev/null 2>errors ||
    fail_with_errors "restic cannot tag it"
  snapshot=''
}

# `tag` needs the repository for itself. In one that only appends, it adds the new snapshot, and cannot delete the old one.
add_tag() {
  for attempt in $(seq 20); do
    locking_restic tag --remove draft --add "$verdict" "$snapshot" >/dev/null 2>errors || true
    read_back
    [ -z "$backup" ] && outwait_locks any "$attempt" || return 0
  done
}

report_wait() {
  if [ -z "$pausing" ]; then
    echo "No container had to pause."
  elif [ "$(cat recovered)" = "$ended" ]; then
    echo "Clients waited for $(format_seconds $((ended - began)))."
  else
    echo "Clients waited for up to $(format_seconds $(($(cat recovered) - began))): $(format_seconds $((ended - began)))" \
      "for the pause, and the rest for the next health checks, if a proxy follows them."
  fi
}

enter_backup
trap end_pause EXIT
trap 'exit 1' HUP INT TERM
verdict=$(cat verdict) marks=run=$RUN
prepare_copy
print_tags >tags
copy_twice
least_free=''
await_health >recovered </dev/null 2>/dev/null 8>&- 9>&- &
health_watch=$!
doubt=$(judge_snapshot)
[ -z "$doubt" ] || verdict=doubtful
[ "$verdict" = doubtful ] || remember_data
[ "$MODE" = direct ] || [ "$first_tag" = "$verdict" ] || retag_staged
if [ "$MODE" = staged ]; then upload; else add_tag; fi
[ "$backup" ] || fail_with_errors "the repository does not list it"
forget_drafts
rm unfinished
exec 8>&- # the next application need not wait for the health checks
wait "$health_watch"
report_size
report_wait
report_lacks
fail_if_doubted "$doubt"
