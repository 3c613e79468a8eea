# shellcheck shell=sh disable=SC2016,SC2034,SC2154
# The pause of a backup. The file `paused` lists its containers, and the time of this file is its latest end.
# The end of a pause writes nothing, because the disk can be full. `docker ps` then keeps showing an old state, so only `inspect`
# counts (CheckpointTo in moby's container/container.go; seen on Docker Engine 20.10.24 and 28.5.2).

# Arguments: FILE. Fails unless Docker confirms that none of its containers is paused. A container can have been removed.
unpause_script='
list_paused() { xargs -r docker container inspect -f "{{if .State.Paused}}{{.ID}}{{end}}" <"$1" 2>/dev/null | grep .; }
list_paused "$1" | xargs -r docker unpause >/dev/null
! list_paused "$1" >/dev/null && docker version >/dev/null && rm -f "$1"'

# Arguments: SECONDS TIME UNPAUSE_SCRIPT. It leaves the pause of a later backup alone.
timer_script='
sleep "$1"
while [ "$(stat -c %y paused)" = "$2" ] && ! timeout 60 sh -c "$3" unpause paused; do sleep 2; done'

end_pause() { [ ! -e "$home/backup/paused" ] || sh -c "$unpause_script" unpause "$home/backup/paused"; }

is_pause_overdue() { [ "$(find "$home/backup/paused" ! -newermt now 2>/dev/null)" ]; }

list_jobs() { docker ps -aq -f "label=com.docker.compose.project=$APP" -f label=com.docker.compose.oneoff=True; }

# Both read the IDs of containers.
select_running() {
  xargs -r docker container inspect -f '{{if eq .State.Status "running"}}{{.ID}}{{end}}' 2>/dev/null | grep . || true
}
pause_all() { { xargs -r -n 1 -P 8 docker pause >/dev/null; } 2>&1; }

# Pauses the containers in `writers`, and those of `compose run`. Sets `pausing`, `pause_error`, `timer` and `began`. The timer
# also works after a kill of this script. The caller must check the result, because a container can end or start meanwhile.
# The kernel can be "unable to freeze" a busy container at the first attempt (https://github.com/opencontainers/runc/pull/2774).
begin_pause() {
  pausing=$({ cat writers; list_jobs; } | select_running)
  printf '%s\n' "$pausing" >paused
  touch -d "$((MAX_PAUSE + 15)) seconds" paused
  setsid sh -c "$timer_script" timer $((MAX_PAUSE + 3)) "$(stat -c %y paused)" "$unpause_script" \
    </dev/null >/dev/null 2>&1 8>&- 9>&- &
  timer=$! began=$(date +%s%N)
  pause_error=$(echo "$pausing" | pause_all) || pause_error=$(echo "$pausing" | select_running | pause_all) || return 0
  pause_error=''
}

# Lets the clients continue first, and checks afterwards. Sets `ended`.
finish_pause() {
  echo "$pausing" | xargs -r -n 1 -P 8 docker unpause >/dev/null 2>&1 || true
  ended=$(date +%s%N)
  end_pause || fail "Docker does not end the pause. A timer on this machine keeps trying. Run diagnose"
  kill -- "-$timer" 2>/dev/null || kill "$timer" 2>/dev/null || true
}

is_unhealthy() {
  [ "$(docker container inspect -f '{{.State.Running}} {{.State.Health.Status}}' "$1" 2>&1)" = 'true unhealthy' ]
}

# await_health: a container is unhealthy from its pause until its next check (https://github.com/moby/moby/issues/46203).
# `patience` has the rows "ID SECONDS". Prints the time at which the wait has ended, or `ended` if there was none.
await_health() {
  recovered=$ended
  while IFS=$tab read -r container seconds; do
    while is_unhealthy "$container" && [ $((($(date +%s%N) - ended) / 1000000000)) -lt "$seconds" ]; do
      sleep 0.2
      recovered=$(date +%s%N)
    done
  done <patience
  echo "$recovered"
}
