# shellcheck shell=sh disable=SC2034
# Runs restic with the lines of CREDENTIALS, for the repository REPOSITORY.
. ./machine.sh # include
. quorate/files.sh # include

# Accepts the files that people write for a shell or for systemd, but runs nothing in them. In a value without quotes, " #"
# begins a comment only for the shell. It stays, and `ambiguous` gets the name of this variable.
load_credentials() {
  ambiguous=''
  while IFS= read -r line; do
    value=${line#*=}
    case $value in \"*\" | \'*\') value=${value#?} value=${value%?} ;; *[[:space:]]\#*) ambiguous=${line%%=*} ;; esac
    [ -z "$line" ] || export "${line%%=*}=$value"
  done <<END
$(printf '%s\n' "$CREDENTIALS" | sed -nE "1s/^$(printf '\357\273\277')//; s/[[:space:]]+\$//
    s/^([^=]*= *(\"[^\"]*\"|'[^']*'))[[:space:]]+#.*/\\1/
    s/^[[:space:]]*(export +)?([A-Z][A-Z0-9_]*|[a-z]+_proxy) *= */\\2=/p")
END
  # The file can repeat the URL of the site, with a password in it.
  [ "$(printf %s "${RESTIC_REPOSITORY-}" | sed 's,://[^/]*@,://,')" = "$REPOSITORY" ] || RESTIC_REPOSITORY=$REPOSITORY
  unset CREDENTIALS RESTIC_REPOSITORY_FILE
  export RESTIC_REPOSITORY RESTIC_PROGRESS_FPS=0.2
}

# Reads the errors of a program, and prints them in one line, without the passwords of URLs. The first line usually has the cause,
# and the last ones have the result.
shorten_errors() {
  grep -av -e '^$' -e "^$tab" -e '^[a-z]*\.[A-Za-z]' -e '^github\.com/' | sed -E 's,://[^/@ ]*@,://,g' | cut -c 1-250 |
    awk '!seen[$0]++ { lines[++count] = $0 }
      END { for (i = 1; i <= count; i++) if (i == 1 || i > count - 3) printf "%s ", lines[i]; if (count) print "" }'
}

# watch_disk FOLDER PROGRESS COMMAND…: runs a program, with its output in the files `output` and `errors`. The function PROGRESS
# prints a line every 10 s at first, and later every minute. The program ends before it fills the disk of the folder, or when
# less than `least_free` KiB is free, if this is set. The status is then `no_room`.
no_room=75
watch_disk() {
  watched=$1 progress=$2 ticks=0
  shift 2
  floor=${least_free:-$(($(read_free_kib "$watched") / 25))}
  "$@" >output 2>errors </dev/null &
  worker=$!
  while [ -e "/proc/$worker/cwd" ]; do
    sleep 0.1
    ticks=$((ticks + 1))
    if [ $((ticks % 5)) = 0 ] && [ "$(read_free_kib "$watched")" -lt "$floor" ]; then
      kill "$worker"
      wait "$worker" || true
      echo "quorate has stopped the copy, because the disk of $(realpath "$watched") is nearly full" >errors
      return "$no_room"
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
