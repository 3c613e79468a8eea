#!/bin/sh
# Prints the severe lines of the member's last ten minutes as JSON. With the input "yes", also those about lost connections.
# The second line of the input has the client URLs of the other members. A line is added if none of them accepts a connection.
# shellcheck disable=SC2034,SC2154 # the included files share variables
. ./lib/member.sh # include
. ./lib/severe.sh # include
. ./lib/reach.sh # include

read -r SHOWS_PEERS || true
read -r other_urls || true
since=${pid:+$(($(date +%s) - 600))}
# The gateway of etcd calls its own client port with the server's certificate, again and again if this is not allowed for
# clients (etcd-io/etcd#16590).
if [ -n "$server_cert" ] && openssl x509 -noout -purpose -in "$server_cert" 2>/dev/null | grep -q '^SSL client : No'; then
  gateway_addresses="127.0.0.1 ::1 $(hostname -I 2>/dev/null || true) $(list_addresses "$url" | paste -sd ' ')"
fi
# Only the kernel reports that it has killed a pod, or a server outside a cgroup of version 2.
answer=$({
  machine records 5000 || echo "$unread_mark"
  print_journal_records 200 --dmesg --priority err 2>/dev/null | grep -F '(etcd)' || true
} | select_severe "$since") || exit
set -f
# shellcheck disable=SC2086 # words
if [ "$other_urls" ] && ! reaches_client_port $other_urls; then
  answer=${answer%']}'}
  case $answer in *'}') answer="$answer, " ;; esac
  answer="$answer{\"command\": \"curl\", \"text\": \"the client port of each other member is closed for this machine. If your \
clients fail, open it in the firewalls\"}]}"
fi
printf '%s\n' "$answer"
