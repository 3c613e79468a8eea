# shellcheck shell=sh disable=SC2034,SC2154
# One machine's share of app.pause, after the files of scripts/lib/passes.sh. MARKS: the tags that identify this pause.

# The pause outlasts this script. Its timer ends it if no later script comes.
pause_part() {
  enter_work
  rm -f copied held
  end_pause
  begin_pause
  print_instant >before
  print_row "$MARKS" "$began" "$timer" >held
  echo "$pause_error" >pause-error
}

count_seconds_left() { echo $((MAX_PAUSE - ($(date +%s%N) - began) / 1000000000)); }

# Prints why the part is doubtful. The lock of another program rarely lasts longer than seconds.
copy_part() {
  enter_backup
  trap end_pause EXIT
  trap 'exit 1' HUP INT TERM
  IFS=$tab read -r marks began timer <held
  IFS=$tab read -r mode kib _ <begun
  use_mode "$mode"
  SERIES=$SERIES@$NODE pausing=$(cat paused) before=$(cat before) pause_error=$(cat pause-error) snapshot='' status=124
  [ "$marks" = "$MARKS" ] || fail "another pause has begun"
  while left=$(count_seconds_left) && [ "$left" -gt 0 ]; do
    copy_files "$left" "part,$marks"
    [ -z "$snapshot" ] && [ "$MODE" = direct ] && has_lock exclusive || break
  done
  after=$(print_instant)
  finish_pause
  case $snapshot$status in
  124 | 137) fail "the last changes need more than $MAX_PAUSE s. Raise max_pause" ;;
  "$status") fail "restic has failed: $(shorten_errors <errors)" ;;
  esac
  print_row "$marks" "$snapshot" "$ended" >copied
  judge_snapshot
}

continue_part() { find_folders; end_pause; }
