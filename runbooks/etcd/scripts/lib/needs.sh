# shellcheck shell=sh disable=SC2154,SC2034
# Looks at the files and programs that the runbooks need. Each function explain_… prints a problem with its remedy, or nothing.

explain_start() {
  machine explain
  for file in cert-file key-file trusted-ca-file peer-cert-file peer-key-file peer-trusted-ca-file; do
    find_value "$boot_options" "$file"
    case $value in /*) [ -s "$value" ] || echo "etcd would not start, because $value is missing. Put this file back." ;; esac
  done
}

# quorate sets these folders aside, and etcd creates its log under another name first.
explain_folders() {
  mounted=$(grep -osF -e " $data/member " -e " $wal " /proc/self/mounts) || true
  for folder in "$data/member" "$wal"; do
    if [ -L "$folder" ] || [ "$folder" = "$data" ] || [ "${mounted#*" $folder "}" != "$mounted" ]; then
      echo "$folder is a link, a mount point or the data folder itself, so quorate cannot set it aside." \
        "Let data-dir and wal-dir name plain folders on their disks."
    fi
  done
  folder=${wal%/*}/
  has_own_log_folder && [ -d "$folder" ] && has_files "$folder" && id "$owner" >/dev/null 2>&1 || return 0
  setpriv --reuid "$owner" --regid "$(id -g "$owner")" --init-groups test ! -w "$folder" 2>/dev/null || return 0
  echo "etcd could not create a new log, because $owner cannot write to $folder. Run: sudo chown $owner $folder"
}

# read_minor TEXT: sets `value` to the X of the first version 3.X.Y, or to nothing.
read_minor() {
  value=
  case $1 in *3.[0-9]*) value=${1#*3.} && value=${value%%.*} ;; esac
}

# Sets client_minor, client_error, can_bump, and restorer: the program that restores a snapshot.
find_tools() {
  # Only etcdctl 3.3 and older have the second form.
  answer=$(etcdctl version 2>&1) && client_error= || {
    [ $? = 127 ] && client_error= || client_error=$answer
    answer=$(etcdctl --version 2>/dev/null) && client_error= || answer=
  }
  read_minor "${answer#*etcdctl version}"
  client_minor=$value client_version=${answer#*etcdctl version: } restorer='' can_bump=false
  if answer=$(machine tool etcdutl snapshot restore --help 2>&1); then
    case $answer in *initial-cluster-token*) restorer=etcdutl ;; esac
    case $answer in *bump-revision*) can_bump=true ;; esac
  elif [ $? = 127 ]; then
    # etcdctl restores up to 3.5. It has --bump-revision from 3.4.27 and 3.5.10 on:
    # https://github.com/etcd-io/etcd/tree/c34dc7ee0/CHANGELOG
    case $client_version in 3.[45].*) restorer=etcdctl ;; esac
    case $client_version in 3.4.2[7-9]* | 3.4.[3-9][0-9]* | 3.5.[1-9][0-9]*) can_bump=true ;; esac
  fi
}

# etcdctl reads only a database of its own version.
has_fitting_tool() {
  [ "$restorer" = etcdutl ] || { [ "$restorer" = etcdctl ] && [ "${client_minor:-0}" -ge "${server_minor:-0}" ]; }
}

# list_certificates [client]: prints the files with the certificates that the members or quorate need, or only those for the
# client port. A port without TLS needs none.
# shellcheck disable=SC2120 # state.sh gives the argument
list_certificates() {
  found=$newline
  for setting in client:cert-file client:trusted-ca-file peer:peer-cert-file peer:peer-client-cert-file \
    peer:peer-trusted-ca-file client:; do
    case ${1-},$setting,${url%%:*},${peer%%:*} in *,client:*,https,* | ,peer:*,https) ;; *) continue ;; esac
    if [ "$setting" = client: ]; then value=$cert; else path_option "${setting#*:}"; fi
    case $found in *"$newline$value$newline"*) continue ;; esac
    [ -z "$value" ] || { printf '%s\n' "$value"; found=$found$value$newline; }
  done
}

# Prints the expired ones. During a rotation, the first of several authorities may have expired.
list_expired() {
  list_certificates | while IFS= read -r file; do
    case $(openssl x509 -noout -text -checkend 0 -in "$file" 2>/dev/null) in
      *CA:TRUE*'will expire'*) [ "$(grep -c 'BEGIN CERTIFICATE' "$file")" != 1 ] || printf '%s\n' "$file" ;;
      *'will expire'*) printf '%s\n' "$file" ;;
    esac
  done
}
