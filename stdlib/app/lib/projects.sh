#!/bin/sh
# Prints the rows for app.propose_clusters: the containers of this machine with their mounts, and what a backup needs there.
# shellcheck disable=SC2016 # templates
tab=$(printf '\t')
command -v docker >/dev/null || { echo 'engine'; exit 0; }

label() { printf '%s{{index %s "com.docker.%s"}}' "$tab" "$1" "$2"; }
print_containers() {
  ids=$(docker ps -aq) || return
  template="container$tab{{.Name}}$tab{{.State.Status}}"
  for key in compose.project compose.oneoff compose.project.working_dir stack.namespace; do
    template=$template$(label .Config.Labels "$key")
  done
  rows=$(echo "$ids" | xargs -r docker container inspect -f "$template"'{{range .Mounts}}
'"mount$tab{{\$.Name}}$tab{{.Type}}$tab{{.RW}}$tab{{.Source}}{{end}}") && printf '%s\n' "$rows"
}

# A container can vanish between two requests.
print_containers 2>/dev/null || print_containers || exit
docker volume ls --format "volume$tab"'{{.Label "com.docker.compose.project"}}{{.Label "com.docker.stack.namespace"}}' || exit
case ${DOCKER_HOST-} in '' | unix:///run/docker.sock | unix:///var/run/docker.sock) ;; *) echo "needs${tab}socket" ;; esac
sudo=$([ "$(id -u)" = 0 ] || echo 'sudo -n')
[ -z "$sudo" ] || echo "needs${tab}become"
$sudo true 2>/dev/null || { echo "needs${tab}sudo"; sudo=''; }
$sudo sh -c 'command -v restic' >/dev/null || echo "needs${tab}restic"
docker info -f "engine$tab{{.Swarm.Nodes}}$tab{{.Swarm.ControlAvailable}}{{range .Swarm.RemoteManagers}}$tab{{.NodeID}}{{end}}"
