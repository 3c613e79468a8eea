# shellcheck shell=sh disable=SC2154,SC2034
# Compares the keys of members through their peer ports, as etcd's own check for corruption does.
# This needs no login, and no client port of another machine. It needs db_bytes, the size of the database.

# ask_hashes URL…: asks these members one after the other, for read_hashes.
ask_hashes() {
  members=$*
  for member; do shift; set -- "$@" "$member/members/hashkv"; done
  get_as_peer -m $((3 + db_bytes / 20000000)) -X GET -d "{\"revision\":$wanted}" -w '\nend\n' "$@" 2>/dev/null |
    awk -v members="$members" '
      function read(name) {
        return match($0, "\"" name "\":-?[0-9]+") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : 0
      }
      BEGIN { split(members, member, " ") }
      $0 == "end" { asked++ }
      /"header"/ { print member[asked + 1], read("revision"), read("compact_revision"), read("hash") }'
}

# A hash of a small database takes less time than the start of curl.
is_database_small() { [ "$db_bytes" -lt 16000000 ]; }

# read_hashes REVISION URL…: prints "URL present-revision compacted-revision hash" for each answer.
# The revision 0 stands for each member's own.
read_hashes() {
  wanted=$1
  shift
  if is_database_small; then ask_hashes "$@"; else for member; do ask_hashes "$member" & done; wait; fi
}

# survey_hashes REVISION URL…: sets `hashes`, and what their lines have in common. Fails if a member gave no hash.
survey_hashes() {
  hashes=$(read_hashes "$@")
  shift
  answers=0 lowest='' highest=0 first_compaction='' first_hash='' has_one_compaction=true has_one_hash=true
  while read -r member present compaction hash && [ -n "$member" ]; do
    answers=$((answers + 1))
    [ "$member" != "$1" ] || leader_revision=$present
    [ "${lowest:=$present}" -le "$present" ] || lowest=$present
    [ "$highest" -ge "$present" ] || highest=$present
    [ "${first_compaction:=$compaction}" = "$compaction" ] || has_one_compaction=false
    [ "${first_hash:=$hash}" = "$hash" ] || has_one_hash=false
  done <<END
$hashes
END
  [ "$answers" = $# ]
}

# compare_at_common URL…: the second round of compare_hashes.
compare_at_common() {
  if ! survey_hashes "$common" "$@"; then
    verdict=unknown
  elif [ "$leader_revision" -lt "$earlier_highest" ]; then
    verdict=different
  elif ! "$has_one_compaction"; then
    verdict=unknown
  elif ! "$has_one_hash"; then
    verdict=different
  elif [ "$lowest" -lt "$earlier_leader_revision" ]; then
    verdict=behind
  else
    verdict=equal
  fi
}

# compare_hashes URL…: the first URL is that of the leader. Sets `hashes`, and `verdict`:
#   equal       the members have the same keys, up to the leader's revision at the start
#   behind      they have the same keys up to the revision of a member that lacks newer ones
#   different   their keys differ
#   unknown     a member gave no hash, or a compaction came in between
compare_hashes() {
  verdict=unknown
  survey_hashes 0 "$@" || return 0
  if [ "$lowest" = "$highest" ] && "$has_one_compaction" && "$has_one_hash"; then verdict=equal; return; fi
  common=$lowest earlier_highest=$highest earlier_leader_revision=$leader_revision
  ! is_database_small || compare_at_common "$@"
  # A follower can lag, or apply a write before its leader, but only for a moment.
  [ "$verdict" = equal ] || { sleep 0.2; compare_at_common "$@"; }
}
