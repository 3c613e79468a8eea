# shellcheck shell=sh disable=SC2154,SC2086
# The layout systemd. quorate changes none of the user's files. The options for the first start of
# a member are in a drop-in, which exists only until this member has its log.
. ./options.sh # include

systemd_find() {
  unit=${unit:-etcd}
  unit=${unit%.service}.service
  case $unit in *[*?[]*) s_match_unit || return ;; esac
  s_folder=$(drop_in_file "$unit" '') s_bound=/run/quorate-bound-$unit s_noted=/run/quorate-options-$unit
  s_files=$(unit_sources "$unit") || return
  s_unit=$(s_read_unit)
  s_boot=$(s_add_config "$s_unit")
  find_value "$s_unit" program; s_program=$value
  # The tools beside the server have its version.
  case $s_program in /*) PATH=${s_program%/*}:$PATH ;; esac
  PATH=$PATH:/usr/local/bin:/opt/bin
}

# s_read_unit [DROP-IN]: reads the user's files, and then this drop-in.
s_read_unit() {
  s_last=${1-}
  set --
  while IFS= read -r s_file; do case $s_file in *-quorate-join.conf) ;; *) set -- "$@" "$s_file" ;; esac; done <<END
$s_files
END
  read_unit "$unit" "$@" ${s_last:+"$s_last"}
}

# Replaces the pattern in `unit` with the only unit that matches.
s_match_unit() {
  s_names=$(list_units_like "$unit" | paste -sd ' ')
  case $s_names in
    '') return 1 ;;
    *' '*) fail "The pattern $unit matches several units: $s_names. Correct unit under 'with' in the site." ;;
  esac
  unit=$s_names
}

# With a configuration file, etcd ignores all flags and variables.
s_add_config() {
  find_value "$1" config-file; s_config=${value%.quorate-join}
  [ -n "$s_config" ] || { printf '%s\n' "$1"; return; }
  case $s_config in /*) ;; *) find_value "$1" cwd; s_config=${value%/}/$s_config ;; esac
  printf '%s\n' "$1" | grep -E '^(owner|cwd|unread|wrapper)='
  echo "config-file=$s_config"
  if [ -r "$s_config" ]; then read_config "$s_config"; else echo "unread=$s_config is missing"; fi
}

systemd_boot_options() {
  printf '%s\n' "$s_boot"
  find_value "$s_boot" cwd
  [ "$value" != '?' ] || ! s_needs_cwd || echo "unread=quorate cannot compute the folder in which etcd starts"
}

s_needs_cwd() {
  find_value "$s_boot" data-dir
  case $value in /*) find_value "$s_boot" wal-dir / ;; esac
  case $value in /*) return 1 ;; esac
}

# A script could ignore the flag, and start the server.
systemd_version() {
  s_file=$(command -v "$s_program") && [ "$(head -c 2 "$s_file")" != '#!' ] && "$s_file" --version 2>/dev/null
}

systemd_options() {
  [ -n "$pid" ] && s_running=$(read_process "$pid") || s_running=
  [ -n "$s_running" ] || { systemd_boot_options; return; }
  find_value "$s_boot" owner
  echo "owner=$value"
  s_add_config "$s_running"
}

# A shell can be the main process.
systemd_pid() {
  s_main=$(unit_pid "$unit") || return
  [ -n "$s_main" ] || return 0
  s_children=
  read -r s_children 2>/dev/null <"/proc/$s_main/task/$s_main/children" || true
  for s_pid in $s_main $s_children; do
    read -r s_name 2>/dev/null <"/proc/$s_pid/comm" || continue
    case $s_name in etcd*) echo "$s_pid"; return ;; esac
  done
  echo "$s_main"
}

# A drop-in replaces a wrapper for one start, so quorate must know all options of a wrapper.
systemd_explain() {
  find_value "$(systemd_boot_options)" unread
  if [ -n "$value" ]; then
    echo "quorate does not understand the unit $unit: $value. Let ExecStart name the program etcd on" \
      "the host, with its options as flags, in an EnvironmentFile, or in a --config-file."
    return
  fi
  s_names="name data-dir wal-dir initial-advertise-peer-urls"
  find_value "$s_boot" wrapper
  [ -z "$value" ] || s_names=$(printf '%s\n' "$options" | cut -d = -f 1 |
    grep -vE '^(flag|cwd|owner|initial-cluster.*|discovery.*)$')
  for s_name in $s_names; do
    find_value "$options" "$s_name"; s_now=$value
    find_value "$s_boot" "$s_name"; s_next=$value
    [ "$s_now" != "$s_next" ] || continue
    echo "etcd runs with $s_name '$s_now', but the unit $unit would start it with '$s_next'." \
      "If this is intended, restart this member. Otherwise correct the settings: $(unit_command cat "$unit")"
    return
  done
  if s_needs_cwd && find_value "$s_boot" cwd / && [ "$(readlink -m "$value")" != "$(readlink -m "$cwd")" ]; then
    echo "etcd runs in $cwd, but the unit $unit would start it in $value. Set data-dir=$data in its settings."
    return
  fi
  command -v "$s_program" >/dev/null || echo "The unit $unit starts $s_program, which is missing. Install etcd."
}

# A second reading marks each variable that no file of the unit sets. Without data-dir, the folder depends on the name.
systemd_explain_folder() {
  find_value "$(systemd_boot_options)" unread
  if [ -z "$value" ]; then
    find_value "$s_boot" data-dir
    s_names='data-dir|wal-dir|config-file'
    [ -n "$value" ] || s_names="$s_names|name|arguments"
    value=$(Q_UNKNOWN=$(printf '\001') && export Q_UNKNOWN && s_read_unit |
      sed -nE "s/^unread=(.* ($s_names))\$/\1/p" | head -n 1)
  fi
  [ -z "$value" ] || echo "In $unit, $value"
}

systemd_tool() (
  [ "$1" != etcd ] || { shift; set -- "$s_program" "$@"; }
  unset -f etcdctl
  command -v "$1" >/dev/null || exit 127
  exec ${runner:+sh "$runner"} "$@"
)

# A plain stop would also stop each service with Requires= on etcd, such as Patroni with its database.
# systemd stops a service with BindsTo= in any case, so systemd_start starts it again.
systemd_stop() {
  ! s_is_idle || return 0
  list_dependents "$unit" BoundBy >>"$s_bound" || true
  stop_unit "$unit" 0 --no-block --job-mode ignore-dependencies
  s_left=$(($1 * 20))
  while s_pid=$(systemd_pid) && [ -n "$s_pid" ]; do
    [ $((s_left -= 1)) -gt 0 ] || kill -KILL "$s_pid" 2>/dev/null || true
    sleep 0.05
  done
  stop_unit "$unit" 0 --job-mode ignore-dependencies
}

# Whether the unit has stopped, and no start is pending.
s_is_idle() {
  s_facts=$(unit_facts "$unit" ActiveState,Job) || return
  find_value "$s_facts" Job 0
  [ "$value" = 0 ] && find_value "$s_facts" ActiveState || return
  [ "$value" = inactive ] || [ "$value" = failed ]
}

systemd_is_fenced() { is_fenced "$unit"; }

# Without a quorum, a graceful stop waits for the clients. On a full disk, the fence itself stops
# the unit, and the services that require it.
systemd_fence() {
  systemd_stop 1
  s_others=$(list_dependents "$unit" RequiredBy,ConsistsOf)
  fence_unit "$unit"
  ! is_masked "$unit" || [ -z "$s_others" ] || echo "$s_others" >>"$s_bound"
  systemd_stop 1
  is_fenced "$unit" || fail "quorate could not fence $unit. Free some space in /etc."
}

systemd_unfence() { ! is_fenced "$unit" || unfence_unit "$unit"; }

systemd_start() {
  systemd_unfence
  ! has_log || systemd_reset_options
  s_start
}

s_start() {
  [ "$(unit_property "$unit" NeedDaemonReload)" = no ] || reload_units
  enable_unit "$unit"
  start_unit "$unit" 0 --no-block
  [ ! -s "$s_bound" ] || while read -r s_name; do start_unit "$s_name" 0 --no-block </dev/null; done <"$s_bound"
  rm -f "$s_bound"
}

systemd_has_failed() { has_unit_failed "$unit"; }
systemd_print_end() { unit_property "$unit" Result; }

# A wrapper can choose the state at each start.
systemd_is_joiner() {
  find_value "$s_boot" initial-cluster-state
  [ "$value" = existing ] || return
  for s_name in wrapper unread; do find_value "$s_boot" "$s_name"; [ -z "$value" ] || return; done
  [ "$(unit_property "$unit" NeedDaemonReload)" = no ]
}

# Prints the files that get the log instead of the journal. Only the process shows the redirection of a wrapper.
s_list_logs() {
  find_value "$options" log-outputs
  s_seen=$newline
  {
    (IFS='[]", '; set -f; printf '%s\n' $value)
    printf '%s\n' "$s_files" | with_files sed -nE 's/^Standard(Output|Error) *= *(file|append|truncate)://p' || true
    [ -z "$pid" ] || [ ! -f "/proc/$pid/fd/2" ] || readlink "/proc/$pid/fd/2" || true
  } | while IFS= read -r s_name; do
    case $s_name in /*) ;; *) s_name=${cwd%/}/$s_name ;; esac
    case $s_seen in *"$newline$s_name$newline"*) continue ;; esac
    s_seen=$s_seen$s_name$newline
    [ ! -f "$s_name" ] || printf '%s\n' "$s_name"
  done
}

systemd_log() {
  print_last_run "$unit" 500
  s_list_logs | with_files tail -qn 50
}

systemd_records() {
  print_journal_records "$1" --unit "$unit" && s_list_logs | with_files tail -qn "$1"
}

# systemd reads drop-ins in the order of their names, from all folders. So this name follows each other one, such as
# zzz-lxc-service.conf, which the images of LXD and Incus have for all services.
s_name_drop_in() {
  printf '%s\n' "$s_files" zz | sed '1d; /quorate-[a-z]*\.conf$/d; s,.*/,,' | sort | sed -n '$s/$/-quorate-join.conf/p'
}

systemd_set_options() {
  s_dropin=$s_folder$(s_name_drop_in) s_config=$(value_in "$s_boot" config-file)
  install -d -m 755 "$s_folder"
  s_draft_options "$s_folder" "$s_config.quorate-join" "$@"
  sync "$s_variables" "$s_draft" ${s_config:+"$s_config.quorate-join"}
  mv "$s_draft" "$s_dropin"
  find "$s_folder" -name '*-quorate-join.conf' ! -samefile "$s_dropin" -delete
  sync "$s_folder"
  reload_units
  is_masked "$unit" || unit_property "$unit" DropInPaths | grep -qF "/${s_dropin##*/}" ||
    fail "systemd does not read $s_dropin. Look at: $(unit_command cat "$unit")"
}

# The last EnvironmentFile wins, unless options come from elsewhere. A full /run says nothing about the unit.
systemd_test_options() {
  case $s_unit in
    *"${newline}flag="* | *"${newline}variable="* | *"${newline}config-file="*) ;;
    *) printf '%s\n' "$s_files" | with_files grep -qs UnsetEnvironment || return 0 ;;
  esac
  s_scratch=$(mktemp -d /run/quorate-test.XXXXXX 2>/dev/null) || return 0
  if echo 2>/dev/null >"$s_scratch/room"; then (s_draft_options "$s_scratch/" "$s_scratch/config" "$@") 2>&1 || true; fi
  rm -rf "$s_scratch"
}

# s_draft_options FOLDER/ CONFIG-COPY N=V…: writes the drop-in $s_draft and its files, and tests the command that results.
# etcd refuses an option that is both a flag and a variable, and a discovery beside a list of
# members. So the drop-in repeats the command without these flags, if it has them.
s_draft_options() {
  s_draft=$1zz-quorate-join.new s_variables=$1zz-quorate-join.env s_copy=$2
  shift 2
  s_names="^($(printf '%s\n' "$@" | cut -d = -f 1 | paste -sd '|')|discovery|discovery-srv|discovery-token|discovery-endpoints)="
  s_config=$(value_in "$s_boot" config-file) s_flags=
  s_old=$(printf '%s\n' "$s_unit" | sed -n 's/^flag=//p')
  # The install of the Rust coreutils cannot replace a file from a pipe (uutils/coreutils#12407).
  rm -f "$s_variables"
  (
    umask 077
    {
      printf '%s\n' "$s_unit" | sed -n 's/^variable=//p'
      # etcd warns about an empty variable, so only one that the unit sets gets this value.
      { printf '%s\n' "$s_unit" | sed -nE 's/^(discovery(-srv|-token|-endpoints)?|config-file)=.+/\1=/p'; printf '%s\n' "$@"; } |
        awk -F = '{ name = toupper($1); gsub(/-/, "_", name); print "ETCD_" name substr($0, length($1) + 1) }'
    } >"$s_variables"
  )
  s_is_replaced=true
  if [ -n "$s_config" ]; then
    s_copy_config "$@"
    s_flags=config-file=$s_copy
  elif printf '%s\n' "$s_old" | grep -qE "$s_names" || printf '%s\n' "$s_unit" | grep -q ^variable=; then
    s_flags=$(printf '%s\n' "$s_old" | grep -vE "$s_names") || true
  else
    s_is_replaced=false
  fi
  {
    printf '%s\n' '# quorate gives this member these options for one start.' '[Service]' \
      TimeoutStartSec=infinity "EnvironmentFile=$(echo "$s_variables" | sed 's/%/%%/g')"
    if "$s_is_replaced"; then
      case $cwd in /*) echo "WorkingDirectory=$cwd" | sed 's/%/%%/g' ;; esac
      printf 'ExecStart=\nExecStart=%s' "$(command -v "$s_program")"
      printf '%s\n' "$s_flags" | sed '/^$/d; s/[\\"]/\\&/g; s/[%$]/&&/g; s/.*/ "--&"/' | tr -d '\n'
      echo
    fi
  } >"$s_draft"
  s_check_draft "$@"
}

s_check_draft() {
  s_next=$(s_read_unit "$s_draft")
  find_value "$s_next" config-file
  [ -z "$value" ] || s_next=$(read_config "$value")
  for s_option; do
    find_value "$s_next" "${s_option%%=*}"
    [ "$value" = "${s_option#*=}" ] ||
      fail "quorate cannot set ${s_option%%=*} for one start: the unit $unit would start etcd with '$value'." \
        "Write this option on one plain line in ${s_config:-its settings}, and remove it from UnsetEnvironment."
  done
}

# etcd ignores keys that it does not know. So the copy keeps the old values under other names.
s_copy_config() {
  cp -pL "$s_config" "$s_copy"
  printf '%s\n' "$@" | NAMES=$s_names awk '
    BEGIN { names = substr(ENVIRON["NAMES"], 2); sub(/=$/, "", names) }
    NR == FNR { sub(/=/, "\": \""); added[++n] = "\"" $0 "\""; next }
    /^[ \t\r]*(#|$)/ || /^---/ { print; next }
    {
      for (done = ""; match($0, "(^|[ \t{,\"\047])" names "[\"\047]?[ \t]*:"); $0 = substr($0, at + 1)) {
        at = RSTART + (substr($0, RSTART, 1) !~ /[a-z]/); done = done substr($0, 1, at - 1) "old-" substr($0, at, 1)
      }
      $0 = done $0; match($0, /^ */); indent = substr($0, 1, RLENGTH); is_flow = n && sub(/^ *[{]/, "")
      if (is_flow) print "{"
      for (i = 1; i <= n; i++) print indent added[i] (is_flow ? "," : "")
      n = 0; print
    }' - "$s_config" >"$s_copy"
}

systemd_reset_options() {
  set -- "$s_folder"*-quorate-join.conf
  [ -e "$1" ] || return 0
  rm "$@"
  sync "$s_folder"
  reload_units
  s_config=$(value_in "$s_boot" config-file)
  rm -f "${s_folder}zz-quorate-join.env" ${s_config:+"$s_config.quorate-join"}
}

# A repeated step finds a server that has stopped or does not work, so the first note stays.
systemd_note_options() {
  [ ! -e "$s_noted" ] || metrics >/dev/null 2>&1 || return 0
  (umask 077; printf '%s\n' "$options" >"$s_noted")
}
systemd_forget_options() { rm -f "$s_noted"; }

# Prints NAME=VALUE for each option that has changed since the note. A process does not show the earlier text of a
# configuration file. force-new-cluster would remove the other members.
s_list_old_options() {
  [ -s "$s_noted" ] && ! grep -q '^config-file=.' "$s_noted" && [ -z "$(value_in "$s_boot" config-file)" ] || return 0
  printf '%s\n' "$s_boot" | awk -F = '
    $1 ~ /^(flag|variable|program|wrapper|unread|owner|cwd|force-new-cluster|initial-cluster.*|discovery.*)$/ { next }
    { names[$1]; if (NR == FNR) old[$1] = substr($0, length($1) + 2); else new[$1] = substr($0, length($1) + 2) }
    END { for (name in names) if (old[name] "" != new[name] "") print name "=" old[name] }' "$s_noted" -
}

systemd_start_as_before() {
  systemd_stop 5
  set --
  while IFS= read -r s_option; do [ -z "$s_option" ] || { set -- "$@" "$s_option"; echo "${s_option%%=*}"; }; done <<END
$(s_list_old_options)
END
  [ $# = 0 ] || systemd_set_options "$@"
  s_start
}

systemd_reset_clients() { :; }
