# shellcheck shell=sh disable=SC2154
# Finds the Redis or Valkey server of this machine, also while it is down. Each key of `with` is a variable that wins.
export LC_ALL=C
: "${unit=}" "${config=}" "${port=}" "${data=}" "${user=}" "${password=}" "${tls_ca=}" "${tls_cert=}" "${tls_key=}"
answers=''

. quorate/service.sh # include
. quorate/containers.sh # include
. ./words.sh # include
. ./mask.sh # include
. ./config.sh # include
. ./machine.sh # include

# give_up REASON ADVICE: quorate does not understand this installation. A script can replace this function.
give_up() { fail "$@"; }

# The PATH of sudo can lack the folder of a server that was built from source.
find_client() {
  get_option program @program redis-server
  for client in "${program%-server}-cli" redis-cli valkey-cli /usr/local/bin/redis-cli /usr/local/bin/valkey-cli; do
    ! command -v "$client" >/dev/null || return 0
  done
  give_up "This machine has neither redis-cli nor valkey-cli." "Install one of them."
}

find_server() {
  find_installation
  read_config
  config=$main_file
  [ -r "$config" ] ||
    give_up "quorate finds no configuration file for $(server_name)." "Add one to its command line, or set 'config'."
  find_client
  get_option tls_port tls-port
  get_option plain_port port 6379
  replication_port=$plain_port
  if [ "$plain_port" = 0 ] || has_option tls-replication yes; then replication_port=${tls_port:-${port:-$plain_port}}; fi
  : "${port:=$replication_port}"
  [ "$data" ] || get_option data dir
  [ "$port" = "$tls_port" ] || [ "$port" = "$plain_port" ] || replication_port=$port
  [ "$password$user" ] || get_option password requirepass
  get_option host bind
  case " $host " in '  ' | *' 127.0.0.1 '* | *' * '* | *' 0.0.0.0 '*) host=127.0.0.1 ;; *) host=${host%% *} host=${host#-} ;; esac
  [ "$host" != '::*' ] || host=::1
  uses_tls=no
  [ "$port" != "$tls_port" ] || [ "$port" = 0 ] || uses_tls=yes
  get_option socket unixsocket
  case $socket in /* | '') ;; *) socket=$data/$socket ;; esac
  find_tls_files
}

# By default, quorate uses the files with which the server connects to its primary.
find_tls_files() {
  get_option tls_ca_dir tls-ca-cert-dir
  [ "$tls_ca" ] || get_option tls_ca tls-ca-cert-file
  [ "$tls_cert" ] || get_option tls_cert tls-client-cert-file
  [ "$tls_cert" ] || get_option tls_cert tls-cert-file
  [ "$tls_key" ] || get_option tls_key tls-client-key-file
  [ "$tls_key" ] || get_option tls_key tls-key-file
}

# Runs the client for at most $limit seconds. An error of the server goes to stdout, with the status 0.
run_client() (
  unset REDISCLI_AUTH VALKEYCLI_AUTH
  [ -z "$password" ] || export REDISCLI_AUTH="$password" VALKEYCLI_AUTH="$password"
  [ "$uses_tls" = no ] || set -- --tls ${tls_cert:+--cert "$tls_cert" --key "$tls_key"} ${tls_ca:+--cacert "$tls_ca"} \
    ${tls_ca_dir:+--cacertdir "$tls_ca_dir"} "$@"
  if [ "$port" = 0 ]; then set -- -s "$socket" "$@"; else set -- -h "$host" -p "$port" "$@"; fi
  exec timeout "${limit:-10}" "$client" ${user:+--user "$user"} "$@"
)

# command_name COMMAND: prints the name after rename-command, or nothing if the command is disabled.
command_name() { option "rename-command $1" "$1"; }
get_command_name() { get_option "$1" "rename-command $2" "$2"; }

name_endpoint() { if [ "$port" = 0 ]; then echo "$socket"; else echo "$host:$port"; fi; }
explain_timeout() { echo "no answer from $(name_endpoint) within ${limit:-10} s"; }

# ask COMMAND ARGUMENT...: prints the answer or the error. A server without a password refuses AUTH, but accepts the command.
ask() (
  get_command_name name "$1"
  [ "$name" ] || [ "$1" != replicaof ] || get_command_name name slaveof
  [ "$name" ] || { echo "ERR unknown command $1, because rename-command disables it"; exit; }
  shift
  status=0
  answer=$(run_client "$name" "$@" 2>&1 </dev/null) || status=$?
  [ "$status" != 124 ] || answer=$(explain_timeout)
  case $answer in
  *'any password'* | *[[:cntrl:]][[:cntrl:]]*)
    printf '%s\n' "$answer" | sed 's/\r$//; /AUTH.* without any password configured/d' ;;
  *) printf '%s\n' "$answer" ;;
  esac
  exit "$status"
)

# ask_at ADDRESS PORT COMMAND...: asks another member.
ask_at() (
  host=$1 port=$2 limit=3
  get_option uses_tls tls-replication no
  shift 2
  ask "$@"
)

# order COMMAND...: ends the script unless the server answers OK.
order() {
  answer=$(ask "$@") || true
  case $answer in OK*) ;; *) fail "Redis has refused the command $1: $answer" ;; esac
}

# field NAME: prints a field of $info, which is the answer to INFO. The other two are like get_option and has_option.
field() { find_last "$info" "$1:"; }
get_field() { get_last "$1" "$info" "$2:"; }
has_field() { get_field last_value "$1"; [ "$last_value" ] && [ "$last_value" = "${2-$last_value}" ]; }

read_info() { info=$(ask info) && has_field role; }

has_read_config() {
  get_field file config_file
  [ "$file" = "$config" ] || [ "$(readlink -f "$file")" = "$(readlink -f "$config")" ]
}

# read_setting NAME: prints the value in the running server. Fails if the server refuses. $answers is from ask_all.
read_setting() {
  case $answers in *"$newline@setting $1 "*) find_last "$answers" "@setting $1 "; return ;; esac
  answer=$(ask config get "$1") && [ "${answer%%"$newline"*}" = "$1" ] || return
  [ "$answer" = "$1" ] || printf '%s\n' "${answer#"$1$newline"}"
}

# setting NAME [DEFAULT]: prints the value in the running server, or else in the files. With `will_restart`, only the files count.
setting() { [ -z "${will_restart-}" ] && read_setting "$1" || option "$@"; }

# Prints the end of a sentence. A primary that saves nothing starts empty, and its replicas copy this.
advise_restart() {
  if has_option appendonly yes || [ "$(option save default)" ]; then echo 'restart Redis.'; return; fi
  echo 'restart Redis, but only while it is a replica. It saves nothing, so it starts without keys.'
}

find_log_file() {
  get_option log_file logfile
  case $log_file in /dev/*) log_file='' ;; /* | '') ;; *) log_file=$data/$log_file ;; esac
}

# After an error in its configuration, Redis logs the line, which can have a password.
fail_with_log() {
  find_log_file
  { show_server_log ${log_file:+"$log_file"} 2>&1 || true; } | mask_log >&2
  fail "$@"
}
