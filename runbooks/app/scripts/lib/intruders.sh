# shellcheck shell=sh disable=SC2154
# After a power cut, a unit of the machine can start containers on half-exchanged data. They can write into the restored files,
# which the fetched backup shares, so no comparison would notice it. The file `starts` has the containers before the exchange.

list_starts() {
  ids=$(docker ps -aq -f "label=com.docker.compose.project=$APP" -f label=com.docker.compose.oneoff=False &&
    docker ps -aq -f "label=com.docker.stack.namespace=$APP") || return
  printf %s "$ids" | xargs -r docker container inspect -f '{{.Id}} {{.State.StartedAt}} {{.State.Running}}'
}

refuse_intruders() {
  present=$(list_starts) || exit
  if printf %s "$present" | grep -qvxFf "$switch/starts"; then
    echo "A container of $APP has started during the exchange, and can have changed the restored data" >&2
    exit 1
  fi
}
