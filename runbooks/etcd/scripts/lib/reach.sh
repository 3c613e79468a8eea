# shellcheck shell=sh disable=SC2154
# Tests the ports of other members.

# accepts_connection CA CERT KEY URL: whether the port accepts a connection, whatever it answers. Without the certificates, etcd
# would log a rejected connection.
accepts_connection() {
  seconds=$(get "$1" "$2" "$3" "$4/version" -o /dev/null -w '%{time_connect}' 2>/dev/null </dev/null) || true
  case $seconds in *[1-9]*) ;; *) return 1 ;; esac
}

# reaches_client_port URL…: whether one of them accepts a connection.
reaches_client_port() {
  for other_url; do ! accepts_connection "$ca" "$cert" "$key" "$other_url" || return 0; done
  return 1
}
