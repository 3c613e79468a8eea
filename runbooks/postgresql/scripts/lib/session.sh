# shellcheck shell=sh
# The settings of quorate's own connections. The options of a client override the defaults of the server, the database and
# the role: https://www.postgresql.org/docs/15/config-setting.html#CONFIG-SETTING-SHELL
# Each call of psql also needs -X, which ignores psqlrc.

# choose_session_options FOLDER: reads the version from this data folder, because a server refuses an unknown setting.
# PGOPTIONS gets only settings that each role may change, so it cannot make the test of a login fail.
# local_options is for the superuser, and leaves the default of the site for read-only transactions in force.
choose_session_options() {
  session_version=0
  { read -r session_version <"$1/PG_VERSION"; } 2>/dev/null || true
  common_options='-c default_transaction_isolation=read\ committed -c statement_timeout=0 -c lock_timeout=0'
  common_options="$common_options -c idle_in_transaction_session_timeout=0 -c standard_conforming_strings=on"
  common_options="$common_options -c client_min_messages=warning"
  case $session_version in
  1[4-6]) common_options="$common_options -c idle_session_timeout=0" ;;
  1[7-9] | [2-9][0-9]) common_options="$common_options -c idle_session_timeout=0 -c transaction_timeout=0" ;;
  esac
  local_options="$common_options -c lc_messages=C -c search_path=pg_catalog"
  export PGOPTIONS="$common_options -c default_transaction_read_only=off"
}
choose_session_options "${PGDATA-}"

# query OPTION…: runs psql as the superuser on this member, and stops at the first error.
query() {
  PGOPTIONS="$local_options -c default_transaction_read_only=off" PGDATABASE=${PGDATABASE:-postgres} \
    "$BIN/psql" -XAtqw -v ON_ERROR_STOP=1 "$@"
}

# print_wait CONDITION: prints commands for psql that wait until the condition is true, for at most a second. Each statement
# has its own snapshot, so the wait blocks no replay.
print_wait() {
  printf '%s\n' '\o /dev/null' "select \$\$select pg_sleep(0.02) where not ($1)\$\$ from generate_series(1, 50) \\gexec" '\o'
}

# shellcheck disable=SC2034 # for the scripts
line_end='
'

# read_clock: sets `now` to the seconds since the boot.
read_clock() { read -r now _ </proc/uptime; now=${now%.*}; }

user_id=''
is_root() {
  [ "$user_id" ] || while read -r status_key _ user_id _ && [ "$status_key" != Uid: ]; do :; done </proc/self/status
  [ "$user_id" = 0 ]
}

# as_postgres COMMAND…: pg_ctl refuses root, and root must not follow the links or run the programs of another user.
as_postgres() { if is_root; then (cd / && runuser -u postgres -- "$@"); else "$@"; fi; }
