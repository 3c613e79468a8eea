# shellcheck shell=sh
# Reads the fence and the settings from the files, so the server need not run. state.sh needs no more of server.sh.
. ./machine.sh # include
. ./session.sh # include
. ./settings.sh # include

# The fence of the service does not hold against pg_ctl and pg_ctlcluster. But since version 12, no server starts while its
# data folder has a recovery.conf: https://www.postgresql.org/docs/15/recovery-config.html
# On a full disk, the file stays empty, and still works.
has_data_fence() {
  [ -e "$1/recovery.conf" ] || return
  [ -s "$1/recovery.conf" ] || return 0
  while IFS= read -r fence_line || [ "$fence_line" ]; do
    case $fence_line in '# quorate'*) return 0 ;; esac
  done 2>/dev/null <"$1/recovery.conf"
  return 1
}

# read_setting NAME [DEFAULT]: prints a setting as a start of the server would read it from the files. After load_settings, a
# caller that gives the server's default needs no program.
read_setting() {
  if find_setting "$@"; then
    printf '%s\n' "$settings_value"
  else
    as_postgres "$BIN/postgres" -C "$1" -D "$CONFIG" --data-directory="$PGDATA"
  fi
}
