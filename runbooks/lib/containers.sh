# shellcheck shell=sh
# Functions that find a server in a container on this host. A script gets them with this line:
#   . quorate/containers.sh # include
# A host often has an unused unit beside the container, because the package also has the client. So a stopped unit without
# data proves nothing. Sites use these names, so they stay. The variables begin with q_.

# find_container PROGRAMS [IMAGES]: prints "STATE ENGINE NAME" for one container of the server, and fails if it finds none.
# The arguments are extended regular expressions for whole names, such as 'redis-server|valkey-server' and 'redis|valkey'.
# STATE is running or stopped. ENGINE is docker, podman, kubernetes or unknown. Only root can see a stopped container.
# It asks no daemon, because a daemon can hang, and a request starts a stopped Docker through its socket.
find_container() { q_find_running_container "$1" || q_find_stopped_container "$1" "${2:-$1}"; }

# explain_container SERVER STATE ENGINE NAME: prints the reason why the member is unobserved.
explain_container() {
  case $2:$3 in
  stopped:*) echo "The stopped container $4 can have the data of $1." ;;
  *:docker | *:podman) echo "$1 runs in the container $4." ;;
  *) echo "$1 runs in a container (process $4)." ;;
  esac
}

# advise_container STATE ENGINE NAME
advise_container() {
  q_advice='quorate does not repair containers, so use their own tools.'
  [ "$1" = running ] || q_advice="quorate does not repair containers. Read its log, and start it: sudo $2 start $3."
  echo "$q_advice If you mean the server of the host, set 'unit' under 'with' of the cluster."
}

# This host can be a guest with its own namespaces, so each process is compared with this script. A process in a deeper
# namespace has more IDs (NSpid in proc_pid_status(5)). A service of another systemd belongs to a guest of this host.
q_find_running_container() {
  q_files=$(grep -lsxE "$1" /proc/[0-9]*/comm) || [ "$q_files" ] || return
  q_read_process self || return
  q_own_depth=$q_depth q_own_engine=$q_engine
  for q_file in $q_files; do
    q_pid=${q_file#/proc/} q_pid=${q_pid%/comm}
    q_read_process "$q_pid" 2>/dev/null || continue
    [ "$q_depth" -gt "$q_own_depth" ] || [ "$q_engine" != "$q_own_engine" ] || continue
    case $(readlink "/proc/$q_pid/cwd" 2>/dev/null) in *quorate-side-*) continue ;; esac # quorate confines it
    case $q_engine:$q_group in
    unknown:*/system.slice/*.service) continue ;;
    docker:* | podman:*) q_group=${q_group%/container}; printf 'running %s %.12s\n' "$q_engine" "${q_group##*[-/]}" ;;
    *) echo "running $q_engine $q_pid" ;;
    esac
    return 0
  done
  return 1
}

# q_read_process PID: sets q_depth, q_engine and q_group.
q_read_process() {
  q_ids='' q_group='' q_engine=unknown
  while read -r q_key q_ids && [ "$q_key" != NSpid: ]; do :; done <"/proc/$1/status" || return
  while IFS=: read -r _ _ q_path; do
    case $q_path in
    *kubepods*) q_engine=kubernetes ;;
    */docker-*.scope | */docker/*) q_engine=docker ;;
    */libpod-*) q_engine=podman ;;
    *) [ "$q_engine" = unknown ] && [ "$q_path" != / ] || continue ;;
    esac
    q_group=$q_path
  done <"/proc/$1/cgroup" || return
  case $q_group in *.scope | *.scope/container) q_group=${q_group%.scope*} ;; esac
  # shellcheck disable=SC2086 # one word for each namespace
  set -- $q_ids
  q_depth=$#
}

# Docker has one record for each container (seen on 28.5.2). Podman's list has the image, but not the command
# (containers.go of https://github.com/containers/storage). A container that ran a client of the image is not a server.
q_find_stopped_container() {
  q_root=/var/lib/docker
  [ ! -r /etc/docker/daemon.json ] || q_root=$(sed -n 's/.*"data-root" *: *"\([^"]*\)".*/\1/p' /etc/docker/daemon.json)
  q_programs=$1 q_images=$2
  set --
  for q_file in "${q_root:-/var/lib/docker}"/containers/*/config.v2.json \
    /var/snap/docker/common/var-lib-docker/containers/*/config.v2.json \
    /var/lib/containers/storage/*-containers/containers.json; do
    [ ! -r "$q_file" ] || set -- "$@" "$q_file"
  done
  [ $# != 0 ] && q_match_container_records "$q_programs" "$q_images" "$@"
}

# q_match_container_records PROGRAMS IMAGES FILE…
q_match_container_records() {
  q_programs=$1 q_images=$2
  shift 2
  Q_PROGRAMS=$q_programs Q_IMAGES=$q_images awk '
    function after(text, start,   rest) {
      if (!match(text, start)) return ""
      rest = substr(text, RSTART + RLENGTH)
      return substr(rest, 1, index(rest, "\"") - 1)
    }
    function is_image(name) { return name ~ "(^|/)(" ENVIRON["Q_IMAGES"] ")([:@][^/]*)?$" }
    function is_program(word) { return word ~ "(^|exec |; |&& )([^ ]*/)?(" ENVIRON["Q_PROGRAMS"] ")( |$)" }
    function report(engine, name) { print "stopped", engine, name; is_found = 1; exit }
    FILENAME ~ /config\.v2\.json$/ {
      name = after($0, "\"Name\":\"/"); first = after($0, "\"Args\":\\[\"")
      if (name ~ /^k8s_/) next
      if (first == "-c") first = after($0, "\"Args\":\\[\"-c\",\"")
      if (is_program(after($0, "\"Path\":\"")) || is_program(first)) report("docker", name)
      if (is_image(after(substr($0, index($0, "\"Config\":")), "\"Image\":\"")) && first ~ /^-|=|\.(sh|conf)$/ &&
        after($0, "\"Path\":\"") ~ /entrypoint/) report("docker", name)
      next
    }
    {
      gsub(/\\/, "")
      for (count = split($0, record, /[{]"id":/); count > 1; count--)
        if (is_image(after(record[count], "\"image-name\":\""))) report("podman", after(record[count], "\"names\":\\[\""))
    }
    END { exit !is_found }' "$@"
}
