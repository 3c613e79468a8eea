# shellcheck shell=sh
# Removes what a run has created for its own work. The working folder is `work`.
. ./machine.sh # include

end_pause() {
  [ -e paused ] || return 0
  docker ps -q --no-trunc -f status=paused >still-paused
  grep -xFf paused still-paused | xargs -r docker unpause >/dev/null
  rm -f paused
}

remove_side_copy() {
  containers=$(docker ps -aq -f "label=quorate.side=$APP-$PURPOSE")
  echo "$containers" | xargs -r docker rm -fv >/dev/null
  docker network ls -q -f "label=quorate.side=$APP-$PURPOSE" | xargs -r docker network rm >/dev/null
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
  end_pause
  [ "$PURPOSE" = backup ] || remove_side_copy
  [ "$PURPOSE" = restore ] || remove_fetched
}
