# shellcheck shell=sh
# Finds the disks that a machine expects, but has not mounted. A folder on such a disk looks empty, although its data exists.
# The names begin with q_, so they are not for sites.

# Prints "WHEN FILE POINT" for each entry of fstab and each mount unit of the administrator. WHEN is `manual` for an entry with
# `noauto`, unless systemd mounts it all the same (systemd.mount(5)); otherwise `boot`. BusyBox has no findmnt.
# An entry that binds a folder onto itself only changes its options.
q_list_disks() {
  set --
  for q_file in /etc/fstab /etc/systemd/system/*.mount; do
    if [ -f "$q_file" ] && [ -r "$q_file" ]; then set -- "$@" "$q_file"; fi
  done
  [ $# = 0 ] || awk '
    function report(file, source, point, options) {
      if (source == point) return
      gsub(/\\040/, " ", point)
      gsub(/\/+/, "/", point)
      sub(/\/$/, "", point)
      is_manual = ("," options ",") ~ /,noauto,/ && options !~ /x-systemd\.(automount|wanted-by|required-by)/
      if (point ~ /^\//) print (is_manual ? "manual " : "boot ") file " " point
    }
    { sub(/^[ \t]+/, ""); sub(/[ \t\r]+$/, "") }
    FILENAME == "/etc/fstab" { if ($0 !~ /^#/) report(FILENAME, $1, $2, $4); next }
    sub(/^What[ \t]*=[ \t]*/, "") { sources[FILENAME] = $0 }
    sub(/^Where[ \t]*=[ \t]*/, "") { points[FILENAME] = $0 }
    sub(/^Options[ \t]*=[ \t]*/, "") { unit_options[FILENAME] = $0 }
    END { for (unit in points) report(unit, sources[unit], points[unit], unit_options[unit]) }' "$@"
}

q_resolve() { readlink -m "$1" 2>/dev/null || readlink -f "$1" || printf '%s\n' "$1"; }

# A folder that is bound onto itself is no disk. dockerd does this with its data root, unless the mount below is shared (seen on
# Docker Engine 20.10.24). The fields are those of proc_pid_mountinfo(5). The subvolumes of btrfs share their device.
q_list_mounted() {
  awk '{ parent[$1] = $2; device[$1] = $3; root[$1] = $4; point[$1] = $5 }
    match($NF, /subvolid=[0-9]+/) { device[$1] = $3 substr($NF, RSTART, RLENGTH) }
    function join(above, rest) { sub(/\/$/, "", above); return above rest }
    END {
      for (id in parent) {
        up = parent[id]
        rest = up in point ? substr(point[id], length(join(point[up], "")) + 1) : ""
        if (up != id && up in point && device[up] == device[id] && root[id] == join(root[up], rest)) continue
        path = point[id]
        gsub(/\\040/, " ", path)
        print path
      }
    }' /proc/self/mountinfo
}

# q_list_unmounted: prints the lines of q_list_disks whose disks are not mounted. It resolves only the points that the kernel does
# not list, because this waits for a dead file server.
q_list_unmounted() {
  q_mounted=$(q_list_mounted)
  q_list_disks | while read -r q_when q_file q_point; do
    printf '%s\n' "$q_mounted" | grep -qxF "$q_point" || printf '%s\n' "$q_mounted" | grep -qxF "$(q_resolve "$q_point")" ||
      printf '%s %s %s\n' "$q_when" "$q_file" "$q_point"
  done
}

# q_find_unmounted PATH: prints the lines of q_list_unmounted for the disks at or above this path, which need not exist.
# A missing disk does not matter if the path is on another one that is mounted below it.
q_find_unmounted() {
  q_list_unmounted | while read -r q_when q_file q_point; do
    case $1/ in "$q_point"/*) ;; *) case $(q_resolve "$1")/ in "$(q_resolve "$q_point")"/*) ;; *) continue ;; esac ;; esac
    q_list_mounted | BELOW=$(q_resolve "$q_point")/ ABOVE=$(q_resolve "$1")/ awk '
      index($0, ENVIRON["BELOW"]) == 1 && index(ENVIRON["ABOVE"], $0 "/") == 1 { is_found = 1 } END { exit is_found }' || continue
    printf '%s %s %s\n' "$q_when" "$q_file" "$q_point"
  done
}
