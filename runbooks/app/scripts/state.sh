#!/bin/sh
# Prints the rows for app.parse_member. The templates omit the environment and the options of mounts, which can have passwords.
# shellcheck disable=SC2086 # lists of IDs
set -e
. ./lib/machine.sh # include
. ./lib/pause.sh # include
. quorate/disks.sh # include

# The answer of a member is JSON, and a path can have any bytes.
answer() { printf '{"rows": "%s"}\n' "$(base64 -w 0)"; }
refuse() { print_row unread "$1" "$2" | answer; fail "$1"; }
label() { printf '(index .Config.Labels "com.docker.%s")' "$1"; }

# Compose 1 writes relative paths.
list_files() {
  printf '{{range split %s ","}}{{if .}}\nneeds\t{{if ne (printf "%%.1s" .) "/"}}{{$folder}}/{{end}}{{.}}{{end}}{{end}}' \
    "$(label "compose.project.$1")"
}

print_containers() {
  ids=$(list_containers) || return
  [ -z "$ids" ] || docker container inspect $ids -f "container$tab"'{"Id": {{json .ID}}, "Name": {{json .Name}}, '\
'"Mounts": {{json .Mounts}}, {{with .State}}"State": {"Status": {{json .Status}}, "ExitCode": {{.ExitCode}}, '\
'{{with .Health}}"Health": {"Status": {{json .Status}}, "FailingStreak": {{.FailingStreak}}}, {{end}}'\
'"FinishedAt": {{json .FinishedAt}}, "OOMKilled": {{.OOMKilled}}}, {{end}}'\
'{{with .HostConfig}}"HostConfig": {"RestartPolicy": {{json .RestartPolicy}}, '\
'"NetworkMode": {{json .NetworkMode}}}, {{end}}'\
'"Config": {"Labels": { {{range $key, $value := .Config.Labels}}{{if eq (printf "%.11s" $key) "com.docker."}}'\
'{{json $key}}: {{json $value}}, {{end}}{{end}}"": ""}}}'"{{range .Mounts}}
{{if .Name}}uses$tab{{.Name}}{{else}}needs$tab{{.Source}}{{end}}{{if and .RW \$.State.Pid (not .Name)}}
writes$tab{{\$.ID}}$tab{{\$.State.Pid}}$tab{{.Destination}}{{end}}{{end}}\
{{\$folder := $(label compose.project.working_dir)}}{{with \$folder}}
needs$tab{{.}}
needs$tab{{.}}/.env{{end}}$(list_files config_files)$(list_files environment_file)"
}

print_services() {
  [ "$is_manager" = true ] || return 0
  docker node ls --format "node$tab{{.ID}}$tab{{.Hostname}}" || return
  ids=$(docker service ls -q -f "label=com.docker.stack.namespace=$APP") || return
  [ "$ids" ] || return 0
  docker service inspect $ids -f "{{\$name := .Spec.Name}}service$tab{{\$name}}$tab{{json .Spec.Mode}}$tab\
{{with .Spec.TaskTemplate.RestartPolicy}}{{.Condition}}{{end}}$tab{{.ID}}{{range .Spec.TaskTemplate.ContainerSpec.Mounts}}
mount$tab{{\$name}}$tab{{.Type}}$tab{{.Source}}$tab{{.Target}}$tab{{.ReadOnly}}
{{if eq (print .Type) \"volume\"}}uses{{else}}needs{{end}}$tab{{.Source}}{{end}}" || return
  docker service ps --no-resolve --no-trunc $ids \
    --format "task$tab{{.Node}}$tab{{.Error}}$tab{{.Name}}$tab{{.DesiredState}}$tab{{index (split .CurrentState \" \") 0}}"
}

list_rows() { printf '%s\n' "$rows" | sed -n "s/^$1$tab\\(.\\)/\\1/p" | sort -u; }

# Prints a row for each container of another application that mounts the volume, and whether it can write there now.
print_borrowers() {
  docker ps -aq -f "volume=$1" | xargs -r docker container inspect -f "{{if and (ne $(label compose.project) \"$APP\") \
(ne $(label stack.namespace) \"$APP\")}}{{range .Mounts}}{{if eq .Name \"$1\"}}lent$tab$1$tab{{and .RW \$.State.Running}}
{{end}}{{end}}{{end}}"
}

print_volumes() {
  present=$(docker volume ls -q) || return
  own=$(docker volume ls -q -f "label=com.docker.compose.project=$APP" &&
    docker volume ls -q -f "label=com.docker.stack.namespace=$APP") || return
  for name in $own; do
    print_row own "$name"
    list_rows uses | grep -qxF "$name" || print_borrowers "$name" || return
  done
  printf '%s\n' "$present" | grep -xF -e "$(list_rows uses)" -e "$own" | xargs -r docker volume inspect -f \
    "volume$tab{{.Name}}$tab{{.Driver}}$tab{{.Mountpoint}}$tab{{index .Options \"type\"}}$tab{{index .Options \"device\"}}
needs$tab{{or (index .Options \"device\") .Mountpoint}}"
}

print_path() {
  if facts=$(stat -L -c "%F$tab%m" "$1" 2>&1); then
    facts=$facts$tab$(read_identity "$1")$tab$(stat -L -c %d:%i "$1")${node_id:+$tab$(stat -f -c %T "$1")}
  else
    case $facts in *'No such file'*) facts=missing ;; *) facts=unreadable ;; esac
  fi
  print_row path "$1" "$(realpath -m "$1")" "$facts"
  [ -z "$node_id" ] || [ -z "$(find -H "$1" -maxdepth 0 -type d -empty 2>/dev/null)" ] || print_row hollow "$(realpath -m "$1")"
}

# Prints the folder that each running container really has at a writable bind mount. A deleted folder has no links.
# A mount point in mountinfo has no symbolic link, which would lead out of the container's root (proc(5)).
print_seen() {
  list_rows writes | while IFS=$tab read -r id pid target; do
    cut -d ' ' -f 5 "/proc/$pid/mountinfo" | sed 's/\\040/ /g' | grep -qxF "$target" || continue
    seen=$(stat -c '%h %d:%i' "/proc/$pid/root$target") || continue
    [ "${seen% *}" = 0 ] || print_row sees "$id" "$target" "${seen#* }"
  done 2>/dev/null
}

read_engine() { rows=$(print_containers && print_services) && rows="$rows
$(print_volumes)"; }

list_known() { printf '%s\n' "$known" | sed -n "s/^$1$tab//p" | cut -f "${2:-1}"; }

# Prints the services of the last backup that its Compose files no longer have as a key. Only app.record reads them exactly.
print_removed() {
  files=$(list_known compose)
  [ "$files" ] && texts=$(printf '%s\n' "$files" | xargs -d '\n' cat 2>/dev/null) || return 0
  for service in $(list_known runs); do
    printf '%s\n' "$texts" | grep -qE "^([^#]*[[:space:]{,\"'])?${service}[\"' ]*:" || print_row removed "$service"
  done
}

# The setting `project` can have a typo.
print_other_projects() {
  [ -z "$(list_rows container)" ] || return 0
  docker ps -a --format '{{.Label "com.docker.compose.project"}}
{{.Label "com.docker.stack.namespace"}}' | sort -u | sed -n "s/^./project$tab&/p"
}

# The last row shows that the answer is complete.
print_all() {
  printf '%s\n' "$rows" "$known"
  { list_rows needs; list_known data 3; list_known known; echo "$root"; } | grep '^/' | sort -u | while IFS= read -r path; do
    print_path "$path"
  done
  q_list_unmounted | while read -r _ _ point; do
    print_row unmounted "$point"
    q_list_mounted | grep -F "$point/" | sed "s/^/disk$tab/"
  done
  [ ! -e "$home/switch" ] || print_row restoring "$(cat "$home/switch/manager" 2>/dev/null)"
  # Containers that run on half-exchanged data are not the application.
  if [ -e "$home/switch/rows" ] && [ ! -e "$home/switch/created" ]; then print_row exchanging; fi
  print_row swarm "$swarm_state" "$managers" "$(sed -n 's/^btime //p' /proc/stat)"
  print_other_projects
  print_removed
  print_seen
  if is_pause_overdue; then
    sed "s/^/overdue$tab/" "$home/backup/paused"
  elif [ -e "$home/backup/paused" ]; then
    print_row pausing
  fi
  print_row engine "$root" "$is_manager" "$node_id"
}

command -v docker >/dev/null || refuse "Docker is not installed" "Install Docker and restic."
IFS='|' read -r is_manager node_id swarm_state managers root <<END || true
$(docker info -f '{{with .Swarm}}{{.ControlAvailable}}|{{.NodeID}}|{{.LocalNodeState}}|'\
'{{range .RemoteManagers}}{{.NodeID}} {{end}}{{end}}|{{.DockerRootDir}}' 2>/dev/null)
END
[ "$root" ] || refuse "Docker does not answer" "Run systemctl start docker. If this fails, read journalctl -u docker."
use_root "$root"
# A container can vanish between two requests.
read_engine 2>/dev/null || read_engine 2>/dev/null || read_engine
known=$([ ! -e "$home/known" ] || cat "$home/known")
print_all | answer
