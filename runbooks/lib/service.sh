# shellcheck shell=sh
# Functions for the scripts of a server under systemd. A script gets them with this line:
#   . quorate/service.sh # include
# Sites use these names, so they stay. UNIT can omit ".service". The variables begin with q_.
. quorate/files.sh # include
. quorate/units.sh # include

# fail TEXT…: ends the script with this message.
fail() { echo "$*" >&2; exit 1; }

# ---- units

# unit_file UNIT: prints the file of the unit or of its template, also if it is masked. Fails if there is none.
unit_file() {
  q_unit=${1%.service}.service q_file=
  for q_folder in /lib /usr/lib /usr/local/lib /etc; do
    for q_name in "${q_unit%@*}@.service" "$q_unit" "$q_unit.before-fence"; do
      [ ! -s "$q_folder/systemd/system/$q_name" ] || q_file=$q_folder/systemd/system/$q_name
    done
  done
  [ -n "$q_file" ] && echo "$q_file"
}

# unit_pid UNIT: prints the ID of the main process, or nothing if the unit has none.
unit_pid() {
  q_pid=$(systemctl show --property MainPID --value "${1%.service}.service") || return
  [ "$q_pid" = 0 ] || echo "$q_pid"
}

# unit_property UNIT NAME[,NAME…]: prints the value of each property, in an order that systemd chooses.
unit_property() { systemctl show --property "$2" --value "${1%.service}.service"; }

unit_exists() { [ "$(unit_property "$1" LoadState)" = loaded ]; }
is_unit_active() { systemctl is-active --quiet "${1%.service}.service"; }

# is_unit_enabled UNIT: whether the unit starts at a boot, by itself or because an enabled service wants it.
# A generator can give the state "enabled-runtime" to a unit that only such a service starts, as for Debian's PostgreSQL.
is_unit_enabled() {
  for q_name in "${1%.service}.service" $(unit_property "$1" WantedBy,RequiredBy); do
    case $q_name:$(systemctl is-enabled "$q_name" 2>/dev/null) in
    *.service:enabled | *.service:generated | multi-user.target:* | graphical.target:*) return 0 ;;
    esac
  done
  return 1
}

# has_drop_in UNIT NAME: whether the unit has a drop-in file with this name.
has_drop_in() {
  for q_folder in /etc /run; do [ ! -e "$q_folder/systemd/system/${1%.service}.service.d/$2" ] || return 0; done
  return 1
}

# list_units_of PATTERN: prints the units, without templates, whose program matches this extended regular expression.
list_units_of() {
  q_files=$(grep -lsE "^ExecStart=\S*$1" /etc/systemd/system/*.service /usr/lib/systemd/system/*.service) || true
  q_names=''
  for q_file in $q_files; do
    q_name=${q_file##*/} q_name=${q_name%.service}
    case $q_name in *@) continue ;; esac
    case "$q_names " in *" $q_name "*) ;; *) q_names="$q_names $q_name" ;; esac
  done
  # shellcheck disable=SC2086 # the name of a unit is one word
  q_print_sorted $q_names
}

# unit_of_process PID: prints the service to which the process belongs, or nothing.
unit_of_process() {
  while read -r q_line; do
    case $q_line in */*.service) q_line=${q_line##*/}; printf '%s\n' "${q_line%.service}"; break ;; esac
  done 2>/dev/null <"/proc/$1/cgroup" || true
}
runs_in_unit() {
  while read -r q_line; do
    case $q_line in *"/${2%.service}.service"*) return 0 ;; esac
  done 2>/dev/null <"/proc/$1/cgroup"
  return 1
}

# unit_environment UNIT: prints a line NAME=VALUE for each variable of the unit, also from the files that the user can read.
unit_environment() {
  q_words=$(unit_property "$1" Environment) && q_files=$(unit_property "$1" EnvironmentFiles) || return
  printf '%s\n' "$q_words" | xargs -r printf '%s\n'
  printf '%s\n' "$q_files" | sed 's/ (ignore_errors=.*//' | while IFS= read -r q_file; do
    [ ! -r "$q_file" ] || sed -nE "s/^\s*(\w+)\s*=\s*(['\"]?)(.*)\2\s*\$/\1=\3/p" "$q_file"
  done
}

# start_unit UNIT [SECONDS [OPTION…]] and stop_unit wait until the unit has started or stopped. 0 seconds mean no limit.
# After the limit, the status is 124, and systemd continues. The options are those of systemctl.
start_unit() {
  systemctl reset-failed "${1%.service}.service" 2>/dev/null || true
  q_change_unit start "$@"
}
stop_unit() { q_change_unit stop "$@"; }
q_change_unit() {
  q_verb=$1 q_unit=${2%.service}.service q_seconds=${3:-0}
  shift $(($# < 3 ? $# : 3))
  set -- systemctl "$@" "$q_verb" "$q_unit"
  if [ "$q_seconds" = 0 ]; then "$@"; else timeout "$q_seconds" "$@"; fi
}

# signal_unit UNIT SIGNAL: sends the signal to all processes of the unit.
signal_unit() { systemctl kill --signal "$2" "${1%.service}.service"; }

# unit_command VERB UNIT: prints the command that a person types, for a message.
unit_command() { echo "sudo systemctl $1 $2"; }

# is_memory_removed_at_logout: whether logind removes the shared memory of this user when the last login ends.
is_memory_removed_at_logout() {
  [ "$(id -u)" -gt 999 ] && [ ! -e "/var/lib/systemd/linger/$(id -un)" ] &&
    timeout 5 loginctl show-session 2>/dev/null | grep -qx RemoveIPC=yes
}

# show_log UNIT [FILE…]: prints the last lines of the unit's journal and of each readable file to stderr.
show_log() {
  journalctl --quiet --no-pager --output cat --lines 8 --unit "${1%.service}.service" >&2 || true
  shift
  for q_file; do
    [ ! -r "$q_file" ] || { echo "$q_file ends with:"; tail -n 8 "$q_file"; } >&2
  done
}

# ---- fences
#
# A fence is an assertion that is false. `systemctl mask` hides the unit's settings, and takes the place of a unit
# in /etc/systemd/system. But its link needs no free space, so it is the second choice.

fence_file() { echo "/etc/systemd/system/${1%.service}.service.d/quorate-fence.conf"; }
is_masked() {
  set -- "/etc/systemd/system/${1%.service}.service"
  [ -L "$1" ] && [ "$(readlink "$1")" = /dev/null ]
}

# is_fenced UNIT. A full disk can leave an empty file, which fences nothing.
is_fenced() { [ -s "$(fence_file "$1")" ] || is_masked "$1"; }

# systemd 257 tests no assertion before an automatic restart, but it runs ExecCondition. Restart=no would not do: another
# drop-in can override it, and it cancels no restart that already waits (seen on 257.13).
q_print_fence() {
  set -- "$1" "$1"
  case $1 in *[%\\]*) set -- "$(printf '%s\n' "$1" | sed 's/%/%%/g')" "$(printf '%s\n' "$1" | sed 's/[%\\]/&&/g')" ;; esac
  printf '%s\n' '# quorate has fenced this server. Run quorate diagnose before you start it.' '[Unit]' "AssertPathExists=!$1" \
    '[Service]' "ExecCondition=+/usr/bin/test ! -e $2"
}

# fence_unit UNIT: keeps systemd from starting the unit, also after a crash or a reboot. The caller then stops the server.
fence_unit() {
  q_file=$(fence_file "${1:?fence_unit needs a unit}")
  if { [ -d "${q_file%/*}" ] || mkdir -p "${q_file%/*}"; } && q_print_fence "$q_file" >"$q_file"; then
    sync "$q_file" "${q_file%/*}" /etc/systemd/system && systemctl daemon-reload
  else
    echo "quorate masks $1 instead, which needs no free space." >&2
    # systemd forgets the ExecStop of a masked unit, so the stop comes first. On a full disk, it can hang.
    timeout 60 systemctl stop "$1" || true
    q_file=/etc/systemd/system/${1%.service}.service
    if [ -s "$q_file" ]; then ln -f "$q_file" "$q_file.before-fence" || return; fi
    ln -sf /dev/null "$q_file" && sync /etc/systemd/system && systemctl daemon-reload
  fi
}

# unfence_unit UNIT: removes both kinds of fence. It starts nothing.
unfence_unit() {
  rm -f "$(fence_file "${1:?unfence_unit needs a unit}")" || return
  q_file=/etc/systemd/system/${1%.service}.service
  if [ -e "$q_file.before-fence" ] && is_masked "$1"; then mv -f "$q_file.before-fence" "$q_file" || return; fi
  # A link or an empty file masks a unit.
  if [ -L "$q_file" ] || [ -e "$q_file" ]; then systemctl unmask --no-reload "$1" || return; fi
  systemctl daemon-reload
}

# ---- ports

# is_port_open HOST PORT: whether a TCP connection succeeds within 3 seconds. It needs bash.
# shellcheck disable=SC2016 # bash expands the arguments
is_port_open() { timeout 3 bash -c 'exec 3<>"/dev/tcp/$1/$2"' bash "$1" "$2" 2>/dev/null; }
