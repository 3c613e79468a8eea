# shellcheck shell=sh disable=SC2154
# Tests the ports of other members.

# accepts_connection CA CERT KEY URL: whether the port accepts a connection, whatever it answers. Without the certificates, etcd
# would log a rejected connection.
accepts_connection() {
  seconds=$(get "$1" "$2" "$3" "$4/version" -o /dev/null -w '%{time_connect}' 2>/dev/null </dev/null) && return
  # 6, 7 and 28 are an unknown name, a failed connection and a timeout (curl(1)). After an error of TLS, the time can be 0.
  case $?:$seconds in 28:*[1-9]*) ;; 6:* | 7:* | 28:*) return 1 ;; esac
}

# reaches_client_port URL…: whether one of them accepts a connection.
reaches_client_port() {
  for other_url; do ! accepts_connection "$ca" "$cert" "$key" "$other_url" || return 0; done
  return 1
}
