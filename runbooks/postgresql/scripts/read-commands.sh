#!/bin/sh
# Prints as JSON what archive_command and restore_command of this running member use: programs, hosts and folders.
# stdlib/postgresql/risks_archive.lua judges them. A command can contain a secret, so its text stays on the host.
# The input has the addresses of the members that do not answer. The script contacts none of them.
set -e
. ./lib/session.sh # include
export PGDATABASE=postgres LC_ALL=C

read -r lost || true

# report KIND NAME ADDRESSES STATE [ERROR]: one thing that the command in `setting` uses.
report() {
  printf '%s\t%s\t%s\t%s\t%s\t%s\n' "$setting" "$1" "$2" "$3" "$4" "$(printf '%s\n' "${5-}" | tr '\t\r' '  ' | tail -n 1)"
}
resolve() { { echo "$1"; timeout 3 getent ahosts "$1" || true; } | awk '!seen[$1]++ { print $1 }' | xargs; }
is_lost() { for address in $1; do case " $lost " in *" $address "*) return 0 ;; esac; done; return 1; }

# inspect_ssh HOST [OPTION…]. The test runs no command on the host, because a key can force one. It stores no host key.
inspect_ssh() {
  host=$1
  shift
  about=$(ssh -G "$@" "$host" 2>/dev/null </dev/null) || { report host "${host#*@}" '' untested; return; }
  addresses=$(resolve "$(printf '%s\n' "$about" | sed -n 's/^hostname //p')")
  if printf '%s\n' "$about" | grep -q '^connecttimeout [0-9]'; then report limit ssh '' ok; fi
  if is_lost "$addresses"; then report host "${host#*@}" "$addresses" lost; return; fi
  if printf '%s\n' "$about" | grep -qE '^stricthostkeychecking (accept-new|false|no|off)$'; then
    set -- -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "$@"
  fi
  # shellcheck disable=SC2016 # the shell below ssh expands it
  said=$(SHELL=/bin/sh timeout 15 ssh -nN -o BatchMode=yes -o ConnectTimeout=10 -o UpdateHostKeys=no -o ControlPath=none \
    -o ClearAllForwardings=yes -o PermitLocalCommand=yes -o 'LocalCommand=echo quorate-login; kill $PPID' \
    "$@" "$host" 2>&1) || true
  case $said in
  *quorate-login*) report host "${host#*@}" "$addresses" ok ;;
  *) report host "${host#*@}" "$addresses" failed "${said:-ssh gets no answer}" ;;
  esac
}

# inspect_login ARGUMENT…: the arguments of ssh. Its options come before the host, and some have a value (ssh(1)).
inspect_login() {
  options=0 has_value=false
  for word; do
    if $has_value; then has_value=false; else
      case $word in -*[BbcDEeFIiJLlmOoPpQRSWw]) has_value=true ;; -*) ;; *) break ;; esac
    fi
    options=$((options + 1))
  done
  count=$#
  for kept; do [ $((options -= 1)) -lt 0 ] || set -- "$@" "$kept"; done
  shift "$count"
  inspect_ssh "$word" "$@"
}

# inspect_copy ARGUMENT…: the arguments of scp or rsync. Their options can choose another key or port, which ssh would not use.
inspect_copy() {
  is_plain=true
  for word; do
    case $word in
    --rsh* | -[eiFJPo]* | -[!-]*[eiFJPo]) is_plain=false ;;
    -* | /*) ;;
    *::* | rsync://*) report host "$(printf '%s\n' "${word#rsync://}" | sed 's/[:/].*//; s/.*@//')" '' untested ;;
    *:*)
      host=${word%%:*}
      if $is_plain; then inspect_ssh "$host"; else report host "${host#*@}" "$(resolve "${host#*@}")" untested; fi ;;
    esac
  done
}

# A folder of a lost NFS server hangs, so the table of mounts comes first.
inspect_folder() {
  server=$(awk -v folder="$1/" 'index(folder, $2 == "/" ? $2 : $2 "/") == 1 && length($2) >= best {
    best = length($2); source = $3 ~ /^(nfs|cifs|fuse.sshfs)/ ? $1 : "" } END { print source }' /proc/self/mounts |
    sed 's,^//,,; s,[:/].*,,; s/.*@//')
  addresses=${server:+$(resolve "$server")}
  if is_lost "$addresses"; then state=lost; elif timeout 5 test -w "$1"; then state=ok; else state=failed; fi
  report folder "$1" "$addresses" "$state"
}

# repo-ls only reads. With the stanza's folder, it also tests the settings and the login of the repository.
inspect_pgbackrest() {
  stanza=$(printf '%s\n' "$*" | sed -nE 's/.*--stanza[= ]([-_a-zA-Z0-9]+).*/\1/p')
  config=$(printf '%s\n' "$*" | sed -nE 's,.*--config[= ]([-_./a-zA-Z0-9]+).*,\1,p')
  host=$(sed -nE 's/^ *repo[0-9]*-host *= *([^ ]+).*/\1/p' "${config:-/etc/pgbackrest.conf}" /etc/pgbackrest/pgbackrest.conf \
    /etc/pgbackrest/conf.d/*.conf 2>/dev/null | head -n 1)
  addresses=${host:+$(resolve "$host")}
  if is_lost "$addresses"; then state=lost
  elif [ -z "$stanza" ]; then state=untested
  elif timeout 20 "$1" ${config:+"--config=$config"} repo-ls "archive/$stanza" 2>/dev/null </dev/null | grep -q '^archive\.info'
  then state=ok
  else state=failed; fi
  report repository "$stanza" "$addresses" "$state"
}

# inspect_call WORD…: one simple command of the shell.
inspect_call() {
  while case ${1-} in *=* | '!' | exec | if | then | else | fi) ;; *) false ;; esac; do shift; done
  if [ "${1-}" = timeout ] && [ $# -gt 2 ]; then report limit timeout '' ok; shift 2; fi
  [ $# -gt 0 ] || return 0
  case $1 in
  *[!-+_./a-zA-Z0-9[]* | -*) report program 'a shell expression' '' ok; return ;;
  esac
  if ! PATH=${server_path:-$PATH} command -v "$1" >/dev/null; then report program "$1" '' failed; return; fi
  report program "$1" '' ok
  case ${1##*/} in
  ssh) shift; inspect_login "$@"; return ;;
  sudo) return ;;
  scp | rsync) inspect_copy "$@" ;;
  pgbackrest) inspect_pgbackrest "$@" ;;
  esac
  for word; do
    word=${word#>}
    case $word in *' '*) ;; /*/%f*) inspect_folder "${word%%/%f*}" ;; esac
  done
}

# inspect_command TEXT. xargs knows the quotes of the shell, and runs nothing.
inspect_command() {
  words=$(printf '%s\n' "$1 ;" | sed -E 's/[0-9]*>&[0-9]//g; s/[;&|]+/ ; /g' | xargs printf '%s\n' 2>/dev/null) ||
    { report program 'a shell expression' '' ok; return; }
  if printf '%s\n' "$1" | grep -qE '\|\| *(exit +1|false) *$'; then report guard status '' ok; fi
  set --
  printf '%s\n' "$words" | while IFS= read -r next; do
    if [ "$next" != ';' ]; then set -- "$@" "$next"; continue; fi
    inspect_call "$@"
    set --
  done
}

archive=$(query -c "select current_setting('archive_command') where current_setting('archive_mode') <> 'off'")
restore=$(query -c 'show restore_command')
if [ "$archive$restore" ]; then
  read -r postmaster <"$PGDATA/postmaster.pid"
  server_path=$(tr '\0' '\n' <"/proc/$postmaster/environ" | sed -n 's/^PATH=//p')
fi
uses=$(
  setting=archive_command; [ -z "$archive" ] || inspect_command "$archive" &
  setting=restore_command; [ -z "$restore" ] || inspect_command "$restore"
  wait $!
)

query -v uses="$uses" -v addresses="$(hostname -I 2>/dev/null || true)" <<'SQL'
select json_strip_nulls(json_build_object(
  'addresses', string_to_array(btrim(:'addresses'), ' '),
  'has_library', current_setting('archive_mode') <> 'off' and coalesce(current_setting('archive_library', true), '') <> '',
  'uses', array(select json_build_object('setting', field[1], 'kind', field[2], 'name', field[3],
      'addresses', string_to_array(field[4], ' '), 'state', field[5], 'error', nullif(btrim(field[6]), ''))
    from unnest(string_to_array(:'uses', E'\n')) with ordinality as found (line, number), string_to_array(line, E'\t') as field
    order by field[1], number)))
SQL
