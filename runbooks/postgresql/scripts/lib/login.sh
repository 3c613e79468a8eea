# shellcheck shell=sh disable=SC2154
# The replication login at the primary. The functions read `primary`, `login` and PGPASSWORD, and `primary_name` if it is set.
. quorate/service.sh # include
. ./english.sh # include

# Takes the address from PRIMARY, and the output of read-login.sh from the input.
accept_login() {
  primary=$PRIMARY primary_name=${PRIMARY_NAME-}
  read -r login || true
  IFS= read -r PGPASSWORD || true
  export PGPASSWORD PGCONNECT_TIMEOUT=10 LC_ALL=C
}

# The server's own replication client looks for the database "replication" in ~/.pgpass.
# A future primary is still a replica, so the role that the login asks for must not count.
# ask_primary COMMAND [OPTION…]
ask_primary() { "$BIN/psql" -XAtw -d "$login $primary replication=true dbname=replication target_session_attrs=any" -c "$@"; }

name_role() (
  role=" user=postgres $login" role=${role##* user=}
  printf '%s\n' "${role%% *}"
)

# print_rule HOST: prints the line for pg_hba.conf. It has the type and the method of this member's own rule for a replica.
print_rule() {
  case $1 in *:*) network=$1/128 ;; *) network=$1/32 ;; esac
  { cat "$("$BIN/postgres" -C hba_file -D "$CONFIG" --data-directory="$PGDATA")" || true; } 2>/dev/null |
    ROLE=$(name_role) awk -v network="$network" 'BEGIN { type = "host"; method = "scram-sha-256" }
      { sub(/#.*/, ""); own = $5 ~ /[.:]/ ? $6 : $5 }
      $1 ~ /^host/ && $2 ~ /(^|,)replication(,|$)/ && $4 !~ /^(127\.0\.0\.1|::1)(\/|$)/ && own != "" && own != "reject" {
        type = $1; method = own; exit }
      END { print type, "replication", ENVIRON["ROLE"], network, method }'
}

# explain_login ERROR: prints the error of psql with its remedy. It is one line, because a failed step shows its last line.
# The risk `logins` gives the same remedies, but reads only running members.
explain_login() {
  error=$(shorten_login_error "$1")
  target=${primary_name:-the primary}
  printf 'This member cannot log in at %s (%s). ' "$target" "$error"
  case $error in
  *pg_hba.conf*'host "'*)
    error=${error#*host \"}
    echo "On $target, add this rule to pg_hba.conf, above any reject, and reload: $(print_rule "${error%%\"*}")" ;;
  *password*)
    printf '%s %s\n' "Put this into its ~postgres/.pgpass, with the mode 600: *:*:*:$(name_role):PASSWORD." \
      "If the password is lost, set a new one on $target with psql: \\password $(name_role)" ;;
  *certificate* | *SSL*) echo "Give it the certificates and keys that the login names, and check those of $target." ;;
  *refused*) echo "On $target, set listen_addresses = '*' and restart, or open the port ${primary##*=}." ;;
  *timeout* | *route*) echo "Open the port ${primary##*=} of $target in the firewall." ;;
  *) echo "Read the server's log on $target." ;;
  esac
}

# Sets `said` to the answer.
require_login() { said=$(ask_primary IDENTIFY_SYSTEM 2>&1) || { explain_login "$said" >&2; exit 1; }; }
