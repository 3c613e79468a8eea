# shellcheck shell=sh disable=SC2034,SC2154
# The passes of restic over the paths that app.record has chosen. With MODE=staged, they write into a local repository, so the
# pause does not wait for the network.
. ./locks.sh # include
. ./pause.sh # include
. ./restic.sh # include

print_copied() { sed -nE 's/.*"bytes_done":([0-9]+).*/\1/p' output | awk -v kib="$kib" '{ done = $1 }
  END { printf "Read %d of %d MB.\n", done / 1048576, kib / 1024 }'; }

enter_backup() {
  enter_work
  load_credentials
  export RESTIC_CACHE_DIR="$root/quorate/.cache" RESTIC_FROM_PASSWORD="${RESTIC_PASSWORD-}" \
    RESTIC_FROM_PASSWORD_FILE="${RESTIC_PASSWORD_FILE-}" RESTIC_FROM_PASSWORD_COMMAND="${RESTIC_PASSWORD_COMMAND-}"
  repository=$RESTIC_REPOSITORY
  no_scan=$(restic backup --help | grep -oe --no-scan || true) # the scan only counts the files for the progress
}

use_mode() {
  MODE=$1 target=$home/staging disk=. least_free=''
  if [ "$MODE" = staged ]; then
    least_free=$(($(read_free_kib .) - $(spare_kib .)))
  else
    target=$repository
    [ ! -d "${target#local:}" ] || disk=${target#local:}
  fi
}

# run_backup SECONDS TAGS: the relative path gives the record the same place in each snapshot. A URL can have a password, so it is
# not an argument.
run_backup() {
  export RESTIC_REPOSITORY="$target"
  # shellcheck disable=SC2086 # no word or one
  exec timeout --foreground -s INT -k 2 "$1" sh -c "$noting_restic" "$root/quorate/.processes" backup --json $no_scan \
    --host "$SERIES" --tag "$2" --files-from-verbatim included --exclude-file excluded quorate
}

# copy_files SECONDS TAGS: sets `status`, and `snapshot` if there is one. With the status 3, it lacks a file that has vanished or
# is unreadable.
copy_files() {
  status=0 snapshot=''
  watch_disk "$disk" print_copied run_backup "$@" || status=$?
  case $status in 0 | 3) snapshot=$(sed -nE 's/.*"snapshot_id":"([0-9a-f]+)".*/\1/p' output) ;; esac
}

list_writing_jobs() {
  # shellcheck disable=SC2016 # a template
  list_jobs | select_running |
    xargs -r docker container inspect -f '{{range .Mounts}}{{if .RW}}{{println $.ID}}{{end}}{{end}}' 2>/dev/null |
    grep . | sort -u
}

# Prints what must not change during the pause.
print_instant() {
  containers=$(list_containers | sort)
  echo "$containers"
  { echo "$containers" | grep -vxFf expected; cat writers; list_writing_jobs; } |
    xargs -r docker container inspect -f '{{.Name}} {{.State.Status}} {{.State.StartedAt}}' 2>&1 || true
  while IFS= read -r path; do printf '%s\n' "$(read_identity "$path" 2>&1) $path"; done <written
}

# Prints why the snapshot is not a whole copy of one instant. restic only warns of a missing path.
judge_snapshot() {
  if [ "$status" = 3 ]; then
    echo "restic has not copied all files: $(shorten_errors <errors)"
  elif ! missing=$(xargs -r -d '\n' stat <included 2>&1 >/dev/null); then
    echo "a path has vanished: $missing"
  elif [ "$pause_error" ]; then
    echo "Docker cannot pause a container: $pause_error"
  elif [ -e "$home/switch" ] || [ "$before" != "$after" ] || printf '%s\n' "$after" | grep -qE '^/[^ ]* running ' ||
    grep -qvxF -e "$after" expected; then
    echo "a container or a folder was started or replaced during the pause"
  fi
}
