# shellcheck shell=sh disable=SC2034,SC2154
# Finds the member on this machine, and its settings. Each key of `with` is a variable, or unset.
#
# A layout L says how the machine runs etcd. It has these functions:
#   L_find                whether the machine has this layout
#   L_options             prints the options of the process $pid, or else of the next start, as name=value, and owner=USER
#   L_boot_options        prints those of the next start
#   L_explain             prints why quorate cannot start this member as it runs now, or nothing
#   L_explain_folder      prints why the data can be in another folder than the options say, or nothing
#   L_version             prints a text with the version of the next start, if it is known
#   L_pid                 prints the ID of the server's process, if it runs
#   L_tool PROGRAM ARG…   runs etcd, etcdctl or etcdutl, through the script $runner if that is set.
#                         The status 127 means that the program is missing
#   L_stop SECONDS        stops the server, and kills it after this time
#   L_fence               stops the server, also for later boots. L_is_fenced, L_unfence
#   L_start               lifts a fence and starts the server. Does not wait for a quorum
#   L_has_failed, L_log   whether the last start has failed for good; prints the end of its log
#   L_records COUNT       prints the end of each of its logs with the times, for severe.sh
#   L_print_end           prints how the stopped server has ended: exit-code (its own error), oom-kill, another cause, or
#                         success (on request, or it was not started since the boot)
#   L_is_joiner           whether its own settings certainly keep it from forming a cluster without data
#   L_set_options N=V…    sets options for a start without data. L_reset_options ends this
#   L_test_options N=V…   prints why L_set_options would have no effect, or nothing. Changes nothing
#   L_note_options        notes the options of the running server, until the next boot or L_forget_options
#   L_start_as_before     stops the server, and starts it once with the noted options, if it can. Prints those that differ
#   L_reset_clients       restarts the local clients that have a cache of the old data
set -e
export LC_ALL=C
# From 3.6 on, etcdctl warns about ETCDCTL_API. Since 3.4, its default is right. All versions warn about an empty variable.
unset http_proxy https_proxy HTTP_PROXY HTTPS_PROXY ETCDCTL_API ETCDCTL_WRITE_OUT ETCDCTL_COMMAND_TIMEOUT runner
. quorate/control.sh # include

. ./managers.sh # include
layouts="kubeadm systemd" named_by_site=$unit$manifest
[ -z "$unit" ] || [ -n "$manifest" ] || layouts="systemd kubeadm"
. ./kubeadm.sh # include
. ./systemd.sh # include

machine() { operation=$1; shift; "${layout}_$operation" "$@"; }

# A run reads the state often, so the common paths of these files start few processes.
newline='
'

# find_value LINES NAME [DEFAULT]: sets `value` to the last value of NAME that is not empty.
find_value() {
  value=${3-} old_ifs=$IFS IFS=$newline old_flags=$-
  set -f
  for line in $1; do
    case $line in "$2"=?*) value=${line#*=} ;; esac
  done
  IFS=$old_ifs
  case $old_flags in *f*) ;; *) set +f ;; esac
}
value_in() { find_value "$@"; printf '%s\n' "$value"; }
# with_files COMMAND…: adds each line of the input as an argument. Without a line, it runs nothing.
with_files() {
  has_arguments=false
  while IFS= read -r line; do [ -z "$line" ] || { has_arguments=true; set -- "$@" "$line"; }; done
  ! "$has_arguments" || "$@"
}
# The spellings of Go's flags, and of YAML.
is_true() { case $1 in 1 | [tTyY] | true | True | TRUE | yes | Yes | YES | on | On | ON) ;; *) return 1 ;; esac; }

for candidate in ${layout:-$layouts} ''; do
  if [ -z "$candidate" ]; then
    refuse_pods
    [ -n "$named_by_site" ] || refuse_container
    fail "quorate finds no etcd (layouts: ${layout:-$layouts}). $(describe_servers)" \
      "Install etcd, or name its unit or manifest under 'with' in the site."
  fi
  ! "${candidate}_find" || break
done
layout=$candidate
pid=$(machine pid) || fail "quorate cannot ask systemd for the state of etcd"
options=$(machine options)

# option NAME [DEFAULT]: sets `value`. Of several URLs, the first counts.
option() { find_value "$options" "$@"; value=${value%%,*}; }
path_option() { option "$@"; case $value in '' | /*) value=${value%/} ;; *) value=${cwd%/}/${value%/} ;; esac; }
user=${user:-root}
option name default; name=$value
option owner root; owner=$value
option cwd /; cwd=$value
path_option data-dir "$name.etcd"; data=${data_dir:-$value}
path_option wal-dir "$data/member/wal"; wal=$value
db=$data/member/snap/db
find_value "$options" initial-advertise-peer-urls
# A member that has joined needs no such option. `etcdctl member add` prints its URLs in initial-cluster.
[ -n "$value" ] || value=$(value_in "$options" initial-cluster | tr , '\n' |
  name=$name awk 'index($0, ENVIRON["name"] "=") == 1 { sub(/^[^=]*=/, ""); print }' | paste -sd ,)
peer_urls=${value:-http://localhost:2380}
peer=${peer_urls%%,*}
path_option peer-trusted-ca-file; peer_ca=$value
path_option peer-cert-file; path_option peer-client-cert-file "$value"; peer_cert=$value
path_option peer-key-file; path_option peer-client-key-file "$value"; peer_key=$value

# list_addresses URL: prints the addresses of its host.
list_addresses() {
  set -- "${1#*://}"
  getent ahosts "$(echo "${1%:*}" | tr -d '[]')" | awk '!seen[$1]++ { print $1 }'
}

# A founder is in the member list with its URL from initial-cluster. etcd accepts a name there for
# an address in the other option, and the reverse.
find_value "$options" initial-cluster
case ,$value, in
  *",$name=$peer,"*) ;;
  *",$name=${peer%%:*}://"*)
    value=,$value && value=${value#*",$name="} && value=${value%%,*}
    if [ "${value##*:}" = "${peer_urls##*:}" ] && list_addresses "$value" | grep -qxF "$(list_addresses "$peer")"; then
      peer=$value peer_urls=$value
    fi ;;
esac

# On its own machine, the advertised name can lead to 127.0.1.1, and an address behind NAT to nothing.
find_value "$options" listen-peer-urls http://localhost:2380
case ,$value, in *",$peer,"*) value=$peer ;; esac
value=${value%%,*}
# The peer port accepts a certificate only from an address in it, which 127.0.0.1 often is not.
case $value in https://0.0.0.0:* | 'https://[::]:'*)
  host=$(hostname -I 2>/dev/null | tr ' ' '\n' | grep -xF "$(list_addresses "$peer")" | head -n 1)
  case $host in '') ;; *:*) value="https://[$host]:${value##*:}" ;; *) value=https://$host:${value##*:} ;; esac
esac
peer_route=${peer#*://}:${value#*://}

# The certificate certainly names the advertised host. Without TLS, the local address is safer.
option listen-client-urls http://localhost:2379
url=$value
case $url in https:*)
  find_value "$options" advertise-client-urls "$url"
  url=${value%%,*} host=${peer#*://}
  # Some guides advertise the URLs of all members.
  case ,$value in *",https://${host%:*}:"*) value=,$value && url=https://${host%:*}:${value#*,https://"${host%:*}":} ;; esac
esac
url=${client_url:-${url%%,*}}

# A peer certificate allows the use as a client, so it serves if both ports have one authority.
path_option cert-file; server_cert=$value
path_option trusted-ca-file; ca=${ca:-${value:-$server_cert}}
if [ -z "$cert" ] && [ -n "$value" ]; then
  if [ -n "$peer_cert" ] && cmp -s "$value" "$peer_ca"; then
    cert=$peer_cert key=$peer_key
  else
    path_option client-cert-file "$server_cert"; cert=$value
    path_option key-file; path_option client-key-file "$value"; key=$value
  fi
fi

# With auto-tls, a server signs its own certificate, and etcd itself verifies none.
option auto-tls
[ -n "$server_cert" ] || ! is_true "$value" || ca=none
option peer-auto-tls
[ -n "$peer_cert" ] || ! is_true "$value" || peer_ca=none

etcdctl() (
  export ETCDCTL_ENDPOINTS="$url"
  case $url,$ca in
    https:*,none) export ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true ETCDCTL_INSECURE_TRANSPORT=false ;;
    https:*)
      unset ETCDCTL_CACERT ETCDCTL_CERT ETCDCTL_KEY
      [ -z "$ca" ] || export ETCDCTL_CACERT="$ca"
      [ -z "$cert" ] || export ETCDCTL_CERT="$cert" ETCDCTL_KEY="$key" ;;
  esac
  [ -z "$password" ] || export ETCDCTL_USER="$user" ETCDCTL_PASSWORD="$password"
  machine tool etcdctl "$@"
)

# find_member PEER-URL LIST: prints this member's line of `etcdctl member list`.
find_member() { echo "$2" | PEER=$1 awk -F ', ' 'index("," $4 ",", "," ENVIRON["PEER"] ",")' | grep .; }

# snapshot status|restore ARG…: works on files. etcd 3.4 has no etcdutl.
snapshot() {
  machine tool etcdutl snapshot "$@" && return
  [ $? = 127 ] && machine tool etcdctl snapshot "$@"
}
# Also checks the pages of the file. etcdctl 3.5 recommends etcdutl at each call, so only a failed
# call shows its messages.
revision_of() {
  answer=$(snapshot status -w json "$1" 2>&1) || { echo "$answer" >&2; return 1; }
  case $answer in *'"revision":'[0-9]*) answer=${answer##*'"revision":'} ;; *) return 1 ;; esac
  echo "${answer%%[!0-9]*}"
}
can_bump() { snapshot restore --help 2>&1 | grep -q bump-revision; }

# get CA CERT KEY URL [OPTION…]. The paths /metrics and /members need neither a quorum nor a login.
# With TLS, the peer port breaks each answer in HTTP/2 (seen on 3.5.30).
get() (
  authority=$1 certificate=$2 secret=$3
  shift 3
  [ "$authority" != none ] || { authority= && set -- -k "$@"; }
  exec curl -qgsSf --http1.1 -m 2 --noproxy "*" ${authority:+--cacert "$authority"} \
    ${certificate:+--cert "$certificate" --key "$secret"} "$@"
)
get_as_peer() { get "$peer_ca" "$peer_cert" "$peer_key" --connect-to "$peer_route" "$@"; }
# get_as_client PATH [OPTION…]
get_as_client() {
  option listen-client-http-urls "$url"
  value=$value$1
  shift
  get "$ca" "$cert" "$key" "$value" "$@"
}
metrics() { get_as_client /metrics; }

# metrics_and_members: asks both ports with one curl. The line "peer port" shows that the first request has succeeded.
metrics_and_members() {
  case $peer_ca in none) set -- -k ;; *) set -- ${peer_ca:+--cacert "$peer_ca"} ;; esac
  get_as_client /metrics --fail-early --next -gf --http1.1 -m 2 --noproxy '*' "$@" \
    ${peer_cert:+--cert "$peer_cert" --key "$peer_key"} --connect-to "$peer_route" -w '\npeer port\n' "$peer/members"
}

has_log() { set -- "$wal"/*.wal; [ -e "$1" ]; }
has_own_log_folder() { [ "$wal" != "$data/member/wal" ]; }

# Prints the nearest folder of this path that exists.
find_folder() { until [ -d "$1" ]; do set -- "$(dirname "$1")"; done; echo "$1"; }
free_mib() {
  [ -d "$1" ] || set -- "$(find_folder "$1")"
  echo $(($(stat -f -c '%a * %S' "$1/") / 1048576))
}

# give_to_server PATH…: a user of DynamicUser= has no name while the unit is stopped.
give_to_server() {
  if id "$owner" >/dev/null 2>&1; then
    chown -R "$(id -u "$owner"):$(id -g "$owner")" "$@"
  else
    chown -R --reference "$(find_folder "$data")/" "$@"
  fi
}

make_data_folder() {
  if [ ! -d "$data" ]; then
    set -- "$(stat -c %u:%g "$(find_folder "$data")/")"
    (umask 022; mkdir -p "${data%/*}/")
    mkdir -m 700 "$data"
    chown "$1" "$data"
  fi
  # A new disk belongs to root. etcd creates the folder of its log itself, in the folder above.
  for folder in "$data" "${wal%/*}"; do
    [ "$folder" != "$data/member" ] && id "$owner" >/dev/null 2>&1 || continue
    (umask 022; mkdir -p "$folder/")
    [ "$(stat -c %u "$folder/")" != 0 ] || { [ "$folder" != "$data" ] && has_files "$folder"; } || chown "$owner" "$folder/"
  done
}
has_files() { [ -n "$(find "$1/" -mindepth 1 -maxdepth 1 ! -name lost+found)" ]; }

# Keeps the data as member.before-RUN. An empty member with the state `new` can form a cluster of
# its own, so the state comes first.
set_aside() {
  machine set_options initial-cluster-state=existing "$@"
  move_aside
}

move_aside() {
  make_data_folder
  for folder in "$data/member" "$wal"; do
    [ -e "$folder" ] || continue
    mv -T --backup=numbered "$folder" "$folder.before-$RUN"
    sync "${folder%/*}/"
  done
  machine reset_clients
}

# Prints the size and the path of the data that this run has set aside, with a tab between them, for etcd.describe_copies.
list_set_aside() {
  for folder in "$data/member.before-$RUN" "$data/member.before-$RUN".~*~ "$wal.before-$RUN" "$wal.before-$RUN".~*~; do
    [ ! -d "$folder" ] || du -sh "$folder"
  done
}

# The lines of the server's log with these levels, in the formats of zap, of etcd 3.4 and of Go.
errors='"level":"(error|fatal|panic)"| [CE] \| |^(panic|fatal error):|^(flag|invalid value)'
# Under systemd, the lines of etcd 3.4 have no level.
warnings='"level":"warn".*"error":|could not connect|rejected connection|cluster ID mismatch|permanently removed'
# shorten BYTES: the cut can split a character, and JSON needs whole ones.
shorten() {
  awk -v bytes="$1" '{
    sub(/,"stacktrace":.*/, ""); sub(/"ts":"[^"]*","caller":"[^"]*",/, "")
    line = substr($0, 1, bytes); gsub(/[^\001-\177]/, "?", line); print line
  }'
}

# list_errors COUNT: prints the last errors of the server, or else its last lines.
list_errors() {
  log=$(machine log 2>&1) || true
  { echo "$log" | grep -E "$errors" || echo "$log"; } | tail -n "$1" | shorten 400
}

# Prints the last errors and warnings of the server, and then its last line.
list_complaints() {
  { machine log 2>/dev/null || true; } | PATTERN="$errors|$warnings" awk '
    $0 ~ ENVIRON["PATTERN"] { found[++count] = $0 }
    $0 != "" { last = $0 }
    END { for (i = count > 12 ? count - 11 : 1; i <= count; i++) print found[i]; print last }' | shorten 700
}

show_errors() {
  echo "The log of etcd on $(uname -n) ends with:"
  list_errors 4
}

# Waits until the member answers clients, which it does only with a quorum. A member that receives
# data has as much time as it needs.
await_member() {
  idle=0 size=
  # An open port holds the request until etcd is ready, so only the first moments need short pauses.
  for _ in 1 2 3; do sleep 0.1; ! metrics >/dev/null 2>&1 || return 0; done
  until metrics >/dev/null 2>&1; do
    ! machine has_failed || { show_errors >&2; fail "etcd has stopped. $1"; }
    before=$size size=$(du -sk "$data/member" 2>/dev/null) || true
    [ "$size" = "$before" ] && [ "$idle" != 0 ] || idle=$(date +%s) said=$idle
    waited=$(($(date +%s) - idle))
    [ "$waited" -lt 120 ] || { show_errors >&2; fail "etcd has not answered at $url for 2 minutes. $1"; }
    [ $((idle + waited - said)) -lt 20 ] ||
      { said=$((idle + waited)); echo "etcd does not answer yet. It is reading its data, or has no contact with a leader."; }
    sleep 0.3
  done
}
