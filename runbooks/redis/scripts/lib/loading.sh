# shellcheck shell=sh disable=SC2154
# Waits while the side server loads its files. The script defines report_obstacle for a problem of the machine, refuse_file for
# one of the data, and sets `has_neighbor` if Redis runs.
. ./side.sh # include

# A report of a crash or of a damaged file can have keys and values.
print_side_error() {
  grep -aE '^[0-9]+:[A-Z] [^#*]* # |^(mount|unshare|setpriv|env):|^Reading the configuration' side.log |
    grep -avE 'oO0Oo| version=|WARNING|Configuration loaded|Server initialized|argv\[|key .*found' | head -n 2 |
    sed "s/^[^#]* # //; s/ key '.*/ key/" | cut -c 1-160 | tr -c '\n -~' '?' | paste -sd ' ' -
}

explain_end() {
  status=0
  wait "$side_pid" || status=$?
  [ "$status" != 137 ] || report_obstacle "The side server was killed, probably for lack of memory. Free memory."
  grep -aq 'Server initialized' side.log && ! grep -aq "Can't load module" side.log ||
    report_obstacle "The side server does not start: $(print_side_error). Correct this, or the modules in $config."
  refuse_file "$(print_side_version) cannot load the file ($(print_side_error))."
}

print_side_version() { "$(option @program redis-server)" --version | sed -E 's/ (server )?v=([0-9.]+).*/ \2/'; }

# await_side TEST: waits until this function is true for $info, and shows the progress.
await_side() {
  next_report=$(($(date +%s) + 10))
  until info=$(ask_side info); "$1"; do
    kill -0 "$side_pid" 2>/dev/null || explain_end
    [ -z "$has_neighbor" ] || [ "$(count_spare_memory)" -gt 0 ] ||
      report_obstacle "The side server needs more memory than the running Redis leaves. Free memory."
    if [ "$(date +%s)" -ge "$next_report" ]; then
      next_report=$((next_report + 10)) percent=$(field loading_loaded_perc)
      echo "The side server ${percent:+has loaded $percent of the file, and }is still working." >&2
    fi
    sleep 0.1
  done
}
has_loaded() { [ "$(field loading)" = 0 ]; }
