# shellcheck shell=sh
# Functions that change the files of a server. quorate/service.sh includes them.
# Sites use these names, so they stay. The variables begin with q_.

# keep_file FILE NAME: copies the file to FILE.before-NAME, and prints this path. A repeated step keeps the first copy.
keep_file() {
  q_file=$1.before-${2:?keep_file needs a name}
  if [ ! -e "$q_file" ]; then
    cp -pL "$1" "$q_file.part" && sync "$q_file.part" && mv "$q_file.part" "$q_file" || return
  fi
  echo "$q_file"
}

# spare_kib FOLDER: prints the KiB that a copy may take on the disk of this folder. A fifth of the disk stays free for the server.
# A hundredth of the free space always fits, because it cannot help the server, and can hold the only copy of a write.
spare_kib() {
  q_blocks=$(stat -f -c '%a %b %S' "$1") || return
  echo "$q_blocks" | awk '{ spare = $1 - $2 / 5; if (spare < $1 / 100) spare = $1 / 100; printf "%.0f\n", spare * $3 / 1024 }'
}

# has_room FOLDER KIB: whether a copy of this size fits.
has_room() { q_spare=$(spare_kib "$1") && [ "$q_spare" -ge "$2" ]; }

# print_room FOLDER: prints "FREE_KIB TOTAL_KIB FREE_INODES TOTAL_INODES IS_READ_ONLY" for the file system of this folder.
# The last word is true or false. The free space omits the reserve of root. Without a limit, as on Btrfs, both inodes are 0.
print_room() { q_room=$(print_rooms "$1/") && [ "$q_room" ] && echo "${q_room%" $1/"}"; }

# print_rooms FOLDER…: like print_room, with one program for all folders. Each line ends with its folder. A folder that cannot
# be read has no line.
print_rooms() {
  stat -f -c '%a %b %S %d %c %n' "$@" | while read -r q_free q_total q_block q_free_inodes q_inodes q_folder; do
    q_is_read_only=false
    [ -w "$q_folder" ] || ! (q_is_mounted_read_only "$q_folder") || q_is_read_only=true
    printf '%s\n' "$((q_free * q_block / 1024)) $((q_total * q_block / 1024)) $q_free_inodes $q_inodes $q_is_read_only $q_folder"
  done
}

# A later mount hides an earlier one on the same or a deeper path (proc_pid_mounts(5)).
q_is_mounted_read_only() {
  cd -P "$1" 2>/dev/null || return
  q_options=''
  while read -r _ q_point _ q_found _; do
    case $PWD/ in "${q_point%/}"/*) q_options=$q_found ;; esac
  done </proc/self/mounts
  [ "${q_options%%,*}" = ro ]
}

# replace_file FILE COMMAND…: replaces the file by the output of the command, which reads the old text.
# The command gets whole lines, so it can append one. The new file ends with a line end, and keeps the owner, the mode, the
# ACL and the security label. A symbolic link stays. After a failure or a crash, the file has the whole old or new text.
replace_file() { draft_file "$@" && commit_file "$1"; }

# draft_file FILE COMMAND…: the first half of replace_file. The second half needs no free space.
draft_file() {
  q_find_draft "$1" || return
  shift
  { [ ! -e "$q_draft" ] && [ ! -L "$q_draft" ] || rm -f "$q_draft"; } &&
    (umask 077 && cp --preserve=all "$q_source" "$q_draft") && q_end_line "$q_draft" &&
    q_text=$("$@" <"$q_draft" && echo .) && q_print_lines "${q_text%.}" >"$q_draft" && sync "$q_draft" && return
  rm -f "$q_draft"
  return 1
}

# commit_file FILE: puts the draft in the place of the file.
commit_file() { q_find_draft "$1" && mv -f "$q_draft" "$q_source" && sync "${q_source%/*}/"; }

# q_find_draft FILE: sets q_source and q_draft. A pattern in an `include` of the server does not match a hidden file (glob(7)).
q_find_draft() {
  case $1 in /*) q_source=$1 ;; *) q_source=$PWD/$1 ;; esac
  [ ! -L "$q_source" ] || q_source=$(readlink -f "$q_source") || return
  q_draft=${q_source%/*}/.${q_source##*/}.quorate
}
q_print_lines() {
  case $1 in '' | *'
') printf %s "$1" ;; *) printf '%s\n' "$1" ;; esac
}
q_end_line() { [ -z "$(tail -c 1 "$1")" ] || echo >>"$1"; }

# label_like MODEL PATH…: gives the paths, and all files below them, the SELinux label of the model.
# mv keeps the label of the old place. restorecon would not do, because it knows no label that a site has set with chcon.
label_like() {
  q_label=$(stat -L -c %C "$1" 2>/dev/null) || return 0
  case $q_label in *:*:*) shift ;; *) return 0 ;; esac
  find "$@" ! -type l -exec chcon "$q_label" {} + || [ ! -e /sys/fs/selinux/enforce ]
}
