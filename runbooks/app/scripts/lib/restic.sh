# shellcheck shell=sh
# Runs restic with the lines of CREDENTIALS, for the repository REPOSITORY.
. ./machine.sh # include
. ./../../../lib/files.sh # include

# Accepts the files that people write for a shell or for systemd, but runs nothing in them.
load_credentials() {
  while IFS= read -r line; do
    value=${line#*=}
    case $value in \"*\" | \'*\') value=${value#?} value=${value%?} ;; esac
    [ -z "$line" ] || export "${line%%=*}=$value"
  done <<END
$(printf '%s\n' "$CREDENTIALS" | sed -nE "1s/^$(printf '\357\273\277')//; s/[[:space:]]+\$//
    s/^[[:space:]]*(export +)?([A-Z][A-Z0-9_]*|[a-z]+_proxy) *= */\\2=/p")
END
  # The file can repeat the URL of the site, with a password in it.
  [ "$(printf %s "${RESTIC_REPOSITORY-}" | sed 's,://[^/]*@,://,')" = "$REPOSITORY" ] || RESTIC_REPOSITORY=$REPOSITORY
  unset CREDENTIALS RESTIC_REPOSITORY_FILE
  export RESTIC_REPOSITORY RESTIC_PROGRESS_FPS=0.2
}

# Reads the errors of restic, and prints the last ones in one line, without the passwords of URLs.
shorten_errors() {
  grep -v -e '^$' -e "^$tab" -e '^[a-z]*\.[A-Za-z]' | tail -n 3 | sed -E 's,://[^/@ ]*@,://,g' | tr '\n' ' ' | cut -c 1-500
}

# watch_disk FOLDER PROGRESS COMMAND…: runs a program, with its output in the files `output` and `errors`. The function PROGRESS
# prints a line every 10 s at first, and later every minute. The program ends before it fills the disk of the folder.
watch_disk() {
  watched=$1 progress=$2 ticks=0
  shift 2
  floor=$(($(read_free_kib "$watched") / 25))
  "$@" >output 2>errors </dev/null &
  worker=$!
  while [ -e "/proc/$worker/cwd" ]; do
    sleep 0.1
    ticks=$((ticks + 1))
    if [ $((ticks % 5)) = 0 ] && [ "$(read_free_kib "$watched")" -lt "$floor" ]; then
      kill "$worker"
      wait "$worker" || true
      fail "quorate has stopped the copy, because the disk of $watched is nearly full"
    fi
    [ $((ticks % (ticks < 600 ? 100 : 600))) != 0 ] || "$progress" >&2
  done
  wait "$worker"
}

# Reads the rows `path` and `skip`, and prints a row "size KIB PATH" for each path. A restore fills the holes of sparse files.
# shellcheck disable=SC2216 # `-X -` reads the patterns
measure_paths() (
  rows=$(cat)
  printf '%s\n' "$rows" | sed -n "s/^path$tab//p" | while IFS= read -r path; do
    size=$(printf '%s\n' "$rows" | sed -n "s/^skip$tab//p" | du -sk --apparent-size -X - "$path" 2>/dev/null | cut -f 1)
    print_row size "${size:-0}" "$path"
  done
)
