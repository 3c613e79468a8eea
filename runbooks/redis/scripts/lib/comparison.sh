# shellcheck shell=sh disable=SC2154
# The note with the result of the last comparison of a stopped primary. It holds as long as the data files stay the same.
# It lies in memory, because the disk can be full.

comparison_file() { echo "/run/quorate-${unit%.service}.comparison"; }
identify_files() { stat_data_files | while read -r bytes written _ rest; do printf '%s ' "$bytes $written $rest"; done || true; }

# store_comparison JSON: the first note of a comparison has the cause, so it stays.
store_comparison() {
  [ ! -e "$(comparison_file)" ] || return 0
  printf '%s\n' "$(identify_files)" "$1" >"$(comparison_file).part"
  mv "$(comparison_file).part" "$(comparison_file)"
}

report_comparison() {
  [ -s "$(comparison_file)" ] && { IFS= read -r identity; read -r comparison; } <"$(comparison_file)" || return 0
  [ "$identity" != "$(identify_files)" ] || printf '"comparison": %s,\n' "$comparison"
}
