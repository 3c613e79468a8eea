# shellcheck shell=sh
# Finds the disks that a machine expects, but has not mounted. A folder on such a disk looks empty, although its data exists.
# The names begin with q_, so they are not for sites.

# Prints "WHEN FILE POINT" for each entry of fstab and each mount unit of the administrator. WHEN is `manual` for an entry with
# `noauto`, unless systemd mounts it all the same (systemd.mount(5)); otherwise `boot`. BusyBox has no findmnt.
q_list_disks() {
  set --
  for q_file in /etc/fstab /etc/systemd/system/*.mount; do
    if [ -f "$q_file" ] && [ -r "$q_file" ]; then set -- "$@" "$q_file"; fi
  done
  [ $# = 0 ] || awk '
    function report(file, point, options) {
      gsub(/\/+/, "/", point)
      sub(/\/$/, "", point)
      is_manual = ("," options ",") ~ /,noauto,/ && options !~ /x-systemd\.(automount|wanted-by|required-by)/
      if (point ~ /^\//) print (is_manual ? "manual " : "boot ") file " " point
    }
    { sub(/^[ \t]+/, ""); sub(/[ \t\r]+$/, "") }
    FILENAME == "/etc/fstab" { if ($0 !~ /^#/) { point = $2; gsub(/\\040/, " ", point); report(FILENAME, point, $4) }; next }
    sub(/^Where[ \t]*=[ \t]*/, "") { points[FILENAME] = $0 }
    sub(/^Options[ \t]*=[ \t]*/, "") { unit_options[FILENAME] = $0 }
    END { for (unit in points) report(unit, points[unit], unit_options[unit]) }' "$@"
}

# q_list_unmounted: prints the lines of q_list_disks whose disks are not mounted. The table of the kernel comes first, because
# `mountpoint` waits for a dead file server.
q_list_unmounted() {
  q_list_disks | while read -r q_when q_file q_point; do
    cut -d " " -f 2 /proc/self/mounts | grep -qxF "$q_point" || mountpoint -q "$q_point" 2>/dev/null ||
      printf '%s %s %s\n' "$q_when" "$q_file" "$q_point"
  done
}

q_resolve() { readlink -m "$1" 2>/dev/null || readlink -f "$1" || printf '%s\n' "$1"; }

# q_find_unmounted PATH: prints the lines of q_list_unmounted for the disks at or above this path, which need not exist.
q_find_unmounted() {
  q_list_unmounted | while read -r q_when q_file q_point; do
    case $1/ in "$q_point"/*) ;; *) case $(q_resolve "$1")/ in "$(q_resolve "$q_point")"/*) ;; *) continue ;; esac ;; esac
    printf '%s %s %s\n' "$q_when" "$q_file" "$q_point"
  done
}
