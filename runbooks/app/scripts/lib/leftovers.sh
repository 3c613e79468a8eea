# shellcheck shell=sh
# Removes what a run has created for its own work. The working folder is `work`.
. ./machine.sh # include
. ./pause.sh # include

remove_side_copy() {
  containers=$(docker ps -aq -f "label=quorate.side=$APP-$PURPOSE")
  echo "$containers" | xargs -r docker rm -fv >/dev/null
  networks=$(docker network ls -q -f "label=quorate.side=$APP-$PURPOSE")
  echo "$networks" | xargs -r docker network rm >/dev/null
  rm -rf data/side
}

# Docker refuses to delete an image that a container has got since. A restore can be about to use it.
remove_fetched() {
  [ ! -s loaded ] || [ -e ../restore/fetched ] || xargs docker rmi <loaded >/dev/null 2>&1 || true
  rm -f fetched loaded
  rm -rf "$(realpath -m data)" data quorate
}

# The fetched backup of a restore stays for its next attempt.
remove_leftovers() {
  if [ "$PURPOSE" = backup ] || is_pause_overdue; then end_pause || fail "Docker does not end the pause of a backup"; fi
  [ "$PURPOSE" = backup ] || remove_side_copy
  [ "$PURPOSE" = restore ] || remove_fetched
  [ "$PURPOSE" != test ] || rm -f test-result
}

claim_work() {
  find_folders
  lock_work
  cd "$work" || exit
  remove_leftovers
  rm -f test-result
  echo "$RUN" >owner
  sync owner
}
