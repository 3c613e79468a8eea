# shellcheck shell=sh
# The locks of the repository. A killed restic leaves its lock, and `restic unlock` removes only such stale ones
# (https://restic.readthedocs.io/en/stable/100_references.html#locks).

longest_wait=7200 # seconds. The lock of a dead program on another machine becomes stale after 30 minutes

# has_lock any|exclusive
has_lock() {
  for lock in $(restic list locks --no-lock --quiet 2>/dev/null); do
    [ "$1" = exclusive ] || return 0
    if restic cat lock --no-lock --quiet "$lock" 2>/dev/null | grep -q '"exclusive": *true'; then return 0; fi
  done
  return 1
}

# outwait_locks any|exclusive ATTEMPT: whether a command of restic that has failed should be repeated. Its lock can have ended
# just after the failure, so the first attempt is always repeated.
outwait_locks() {
  has_lock "$1" || { [ "$2" = 1 ]; return; }
  deadline=${deadline:-$(($(date +%s) + longest_wait))} delay=0
  while restic unlock >/dev/null 2>&1; has_lock "$1"; do
    [ "$(date +%s)" -lt "$deadline" ] || return 1
    [ "$delay" != 0 ] || echo "Waiting for another program, which has locked the repository." >&2
    delay=$((delay < 15 ? delay + 1 : 15))
    sleep "$delay"
  done
}
