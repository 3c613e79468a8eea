#!/bin/sh
# shellcheck disable=SC2154 # the functions of lib set these variables
# Prints as JSON what a backup or a restore must know about this member.
set -e
. ./lib/server.sh # include
. ./lib/side.sh # include
. ./lib/json.sh # include
find_server

# The server compresses a snapshot, so its present files give the better estimate, if it keeps them up to date.
estimate_snapshot() {
  measure_data_files
  in_memory=$(field used_memory_dataset) in_files=$((2 * file_bytes))
  if [ "$(field aof_enabled)" = 0 ] && [ -z "$(setting save)" ] || [ "$in_files" -lt 1000 ]; then in_files=$in_memory; fi
  echo $((in_files < in_memory ? in_files : in_memory))
}

# is_rejected rdb|aof FILE: a check that is missing or too slow proves nothing.
is_rejected() {
  program=$(option @program redis-server) status=0
  timeout 20 "${program%-server}-check-$1" "$2" >/dev/null 2>&1 </dev/null || status=$?
  [ "$status" = 1 ]
}

# The check also rejects a torn end of an append-only file, which the server accepts. So its log must agree.
has_refused_log() {
  find_log_file
  if [ -f "$log_file" ]; then tail -n 12 "$log_file"; else print_server_journal 20; fi | grep -aqE ' # .*(AOF|append.only|RDB)'
}

# Prints the file that the server reads at its start, if this file is damaged.
find_damaged_file() {
  log=$(option appendfilename appendonly.aof) snapshot=$data/$(option dbfilename dump.rdb)
  if [ "$(option appendonly)" != yes ]; then
    if [ -f "$snapshot" ] && is_rejected rdb "$snapshot"; then echo "$snapshot"; fi
    return
  fi
  file=$data/$(option appenddirname appendonlydir)/$log.manifest
  [ -f "$file" ] || file=$data/$log
  if [ -f "$file" ] && has_refused_log && is_rejected aof "$file"; then echo "$file"; fi
}

echo "{"
report prefix "$(side_prefix)"
report obstacle "$(explain_isolation)"
if read_info; then echo "\"snapshot_bytes\": $(estimate_snapshot),"; else report damaged "$(find_damaged_file)"; fi
if [ "$(option appendonly)" = yes ]; then echo '"has_log": true,'; fi
echo "\"spare_memory\": $(count_spare_memory)}"
