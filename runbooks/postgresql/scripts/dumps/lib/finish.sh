# shellcheck shell=sh disable=SC2034,SC2154
# Turns a side copy with dumps into what the promotion of a replayed one leaves, for restore/finish-copy.sh.

# The dumps could write all files of the copy, and the exchange follows links.
refuse_foreign_links() {
  list_parts | while IFS= read -r part; do find "$part" -type l; done | while IFS= read -r link; do
    case ${link#"$data"/} in pg_wal | pg_tblspc/*) cut -f 1 "$side/folders" | grep -qxF "$(readlink "$link")" && continue ;; esac
    fail "A dump has created the link $link, so quorate does not use this side copy"
  done
}

# A new database would begin on timeline 1, and give its WAL files the names of those in the member's archive. A boot guard
# also needs a later timeline. The server has written without fsync, so only a copy that still runs is whole.
end_load() {
  [ "$(cat "$side/fetched")" = "$LOADS" ] || fail "Another run has replaced the side copy. Start this runbook again"
  [ ! -e "$side/is-ended" ] || return 0
  is_side_running || fail "The server of the side copy has ended, perhaps with a reboot. Start this runbook again"
  stop_side
  refuse_foreign_links
  rm -f "$data"/*.conf "$data"/*.signal "$data"/quorate-*
  cp -p "$side"/settings/*.conf "$data"
  choose_timeline
  rm -f "$data"/pg_wal/*.history
  timeline=$(printf %08X "$number")
  "$BIN/pg_resetwal" -l "${timeline}0000000000000001" "$data" >/dev/null
  printf '1\t%s\tquorate has loaded dumps\n' "$(lsn "$POSITION")" >"$data/pg_wal/$timeline.history"
  list_parts | while IFS= read -r part; do sync -f "$part"; done
  touch "$side/is-ended"
}
