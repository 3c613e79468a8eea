# shellcheck shell=sh disable=SC2154,SC2034
# The logins that this server accepts.

list_stored_users() {
  options user
  ! has_option aclfile || (cd "$data" && sed -n 's/^user //p' "$(option aclfile)")
}

# Without masteruser, masterauth is the password of the user default on the primary, which clients use too.
# Prints "accepted", "refused" or "needless" for a login at this server with that password, or else nothing.
try_masterauth() (
  user='' password=$(setting masterauth)
  [ "$password" ] && [ -z "$(setting masteruser)" ] || exit 0
  case $(run_client "$(command_name ping)" 2>&1 </dev/null) in
  *WRONGPASS* | *'invalid password'*) echo refused ;;
  *'without any password'*) echo needless ;;
  *'AUTH failed'*) ;;
  PONG | MASTERDOWN*) echo accepted ;;
  esac
)
