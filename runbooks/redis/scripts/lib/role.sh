# shellcheck shell=sh disable=SC2154
# Stores the role of a member in its configuration. A role is "ADDRESS PORT" for a replica, and empty for the primary.
#
# CONFIG REWRITE would leave a replicaof in an included file. It also needs a file that Redis may write.

# Prints the files that have a replicaof, in the order in which Redis reads them. Without one, prints the main file.
list_role_files() {
  has_option @role || { echo "$config"; return; }
  options @role | {
    listed=$newline
    while IFS= read -r file; do
      case $listed in *"$newline$file$newline"*) ;; *) printf '%s\n' "$file"; listed=$listed$file$newline ;; esac
    done
  }
}

# A pattern of `include` does not match a hidden file (glob(7)).
hidden_name() { echo "${1%/*}/.${1##*/}.$2"; }

# Prints why the role cannot be stored, or nothing. The argument names this machine.
explain_role_obstacle() {
  reason=$(explain_role_at_start "$1") || true
  [ -z "$reason" ] || { printf '%s\n' "$reason"; return; }
  while read -r file; do
    [ ! -L "$file" ] || file=$(readlink -f "$file")
    if [ ! -w "$file" ] || [ ! -w "${file%/*}/" ]; then
      echo "quorate cannot store the role of $1, because root cannot replace $file. Make it writable there."
      return
    elif [ "$(count_free_kib "${file%/*}/" %f)" -le $(($(wc -c <"$file") / 400 + 8)) ]; then
      explain_full_disk "$1" "$file"
      return
    fi
  done <<END
$(list_role_files)
END
}

# count_free_kib FOLDER %a|%f: the free space for users, or for root.
count_free_kib() { echo $(($(stat -f -c "$2 * %S" "$1") / 1024)); }

explain_full_disk() { echo "The disk of $1 is full. Free space there. To see how much is used: df -h $(stat -c %m "$2")"; }

keep_config_file() {
  copy_name=$(date +%Y%m%d-%H%M%S)
  is_included=$(options include | while read -r pattern; do
    # shellcheck disable=SC2254 # a pattern
    case $1.before-$copy_name in $pattern) echo yes ;; esac
  done)
  [ "$is_included" ] || { keep_file "$1" "$copy_name"; return; }
  cp -pL "$1" "$(hidden_name "$1" "before-$copy_name")" && hidden_name "$1" "before-$copy_name"
}

# put_role LINE: copies a file, in which this line, or nothing, takes the place of each replicaof.
put_role() {
  LINE=$1 awk 'function put() { if (ENVIRON["LINE"] != "" && !done++) print ENVIRON["LINE"] }
    tolower($1) ~ /^(replicaof|slaveof)$/ { put(); next } { print } END { put() }'
}

# prepare_role ROLE: writes the new files beside the old ones. So commit_role needs no free space.
prepare_role() {
  new_role=$1 role_files=''
  [ "$(stored_role)" != "$new_role" ] || return 0
  obstacle=$(explain_role_obstacle 'this machine')
  [ -z "$obstacle" ] || fail "$obstacle"
  role_files=$(list_role_files)
  while read -r file; do
    line=''
    [ "$file" != "${role_files##*"$newline"}" ] || line=${new_role:+replicaof $new_role}
    draft_file "$file" put_role "$line"
    copy=$(keep_config_file "$file")
    echo "The old $file stays as $copy"
    ! grep -qiE '^#.*(ansible|puppet|chef|salt|do not edit)' "$file" ||
      echo "A tool manages $file. Before it runs again, give it the new role: ${new_role:+replicaof }${new_role:-no replicaof}"
  done <<END
$role_files
END
}

commit_role() {
  while read -r file; do
    [ -z "$file" ] || commit_file "$file"
  done <<END
$role_files
END
  read_config
  [ "$(stored_role)" = "$new_role" ] || fail "After a restart, Redis would have another role. Correct replicaof in $config."
}

store_role() { prepare_role "$1"; commit_role; }

# Prints the role of the running server, from $info.
running_role() { has_field role master || echo "$(field master_host) $(field master_port)"; }
