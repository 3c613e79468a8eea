# shellcheck shell=sh disable=SC2154,SC2034
# Writes the data of a running server to its disk.

# Whether a server runs that has loaded its data. Sets $info. Ends the script if the server runs, but does not answer.
has_data_in_memory() {
  if read_info; then [ "$(field loading)" = 0 ]; return; fi
  case $info in *'Connection refused'* | *'No such file'* | *'Connection reset'* | *'closed the connection'*) return 1 ;; esac
  is_running || return 1
  fail_unsaved "Redis runs, but does not answer ($info)."
}

fail_unsaved() {
  fail_with_log "$* It can have data that is only in its memory. To give up this data, use the runbook redis/kill."
}

# Redis refuses SAVE during a background save.
save_snapshot() {
  while :; do
    answer=$(limit=3600; ask save) || true
    case $answer in
    OK*) return ;;
    *'already in progress'*) sleep 1 ;;
    *) fail_unsaved "Redis has not saved its data ($answer)." ;;
    esac
  done
}

# Makes the files of a running server complete, and sets `has_log`, `data` and dbfilename as the server has them now.
complete_files() {
  if has_field aof_enabled 1; then has_log=yes; else has_log=no; save_snapshot; fi
  data=$(read_setting dir || echo "$data")
  lines="$lines${newline}dbfilename $(setting dbfilename dump.rdb)"
}
