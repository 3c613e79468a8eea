# shellcheck shell=sh disable=SC2154,SC2034
# Lets etcd work on a copy of the data, without a network. The folder $work has all its files. It needs database.sh.

# start_private DATA-FOLDER OPTION…: sets `server` to the job. It ends by itself after 15 minutes.
start_private() {
  option unsupported-arch
  printf '%s\n' 'cd "${0%/*}" && echo $$ >pid' \
    "exec timeout 900 unshare --net env -i PATH=\"\$PATH\" ${value:+ETCD_UNSUPPORTED_ARCH=$value} \"\$@\"" >"$work/run"
  rm -f "$work/pid" "$work"/*:0
  (
    runner=$work/run
    machine tool etcd --name "$name" --listen-peer-urls unix://peer:0 --listen-client-urls unix://client:0 \
      --advertise-client-urls unix://client:0 --data-dir "$@"
  ) >"$work/log" 2>&1 </dev/null &
  server=$!
}

# await_private COMMAND…: waits until the command succeeds. Fails if the server ends before.
await_private() {
  until "$@" >/dev/null 2>&1; do
    kill -0 "$server" 2>/dev/null ||
      { grep -E 'panic|fatal| C \| |unshare' "$work/log" | head -n 2 | cut -c 1-400 >&2; return 1; }
    sleep 0.1
  done
}

stop_private() {
  [ -z "${server-}" ] || { kill "$(cat "$work/pid")" && wait "$server"; } 2>/dev/null || true
  server=
}

# Ends a server that a killed script has left, and empties the folder.
reset_work() {
  old=$(cat "$work/pid" 2>/dev/null) || true
  [ -z "$old" ] || [ "$(readlink "/proc/$old/cwd")" != "$(readlink -f "$work")" ] || { kill "$old"; sleep 1; }
  rm -rf "$work"
  mkdir -m 700 "$work"
  trap 'stop_private; rm -rf "$work"' EXIT
  trap 'exit 1' HUP INT TERM
}

# LOG_END is the output of the action etcd.read_log_end.
read -r log_file log_size log_index log_torn_at log_frames entry_mark <<END
${LOG_END-}
END

# Whether the log has got an entry since that action. Elections add only other records. A torn entry stays until etcd starts.
has_later_entries() {
  for newest in "$wal"/*.wal; do :; done
  [ "$newest" = "$wal/$log_file" ] || return 0
  [ "$(stat -c %Y "$newest")" != "$log_torn_at" ] || return 1
  od -An -v -tx1 -w8 -j "$log_size" "$newest" 2>/dev/null | tr -d ' ' |
    sed -n "/^0*\$/q; /^$entry_mark/{p;q;}" | grep -q .
}

# copy_log FOLDER: copies the log up to LOG_END, and marks all its entries as committed.
copy_log() {
  for original in "$wal"/*.wal; do
    cp --sparse=always "$original" "$1" || return
    [ "${original##*/}" != "$log_file" ] || break
  done
  [ -e "$1/$log_file" ] || { echo "The file $wal/$log_file is gone." >&2; return 1; }
  truncate -s "$log_size" "$1/$log_file" && echo "$log_frames" | base64 -d >>"$1/$log_file"
}

has_replayed() {
  for replayed in "$work"/copy/member/snap/*.snap; do :; done
  index=${replayed##*-}
  [ -s "$replayed" ] && [ $((0x${index%.snap})) -gt "$log_index" ]
}

# copy_database DATABASE: copies it with the .snap files from which etcd can start. etcd takes the newest one, and fails if the
# database is older, as after a power cut (etcd-io/etcd#12237). From an older one, it replays more of the log.
copy_database() {
  cp "$1" "$work/copy/member/snap/db" && applied=$(read_index "$1") || return
  for original in "${db%/*}"/*-*.snap; do
    [ -s "$original" ] || continue
    index=${original##*-} && index=${index%.snap}
    # A member that has received a database from its leader keeps it under this name until it has replaced its own.
    if [ $((0x$index)) -gt "$applied" ]; then
      [ -s "${db%/*}/$index.snap.db" ] || continue
      cp "${db%/*}/$index.snap.db" "$work/copy/member/snap" || return
    fi
    cp "$original" "$work/copy/member/snap" || return
  done
}

# replay_log [DATABASE]: applies the log up to LOG_END to a copy of the database, $work/copy/member/snap/db. Without a database,
# the log must have all writes of the cluster. The file $replayed then has the v2 store. --force-new-cluster would drop the last
# entries, and panics on a log with learners (etcd-io/etcd#12285).
replay_log() {
  rm -rf "$work/copy"
  mkdir -m 700 "$work/copy" && mkdir -p "$work/copy/member/snap" "$work/copy/member/wal" &&
    { [ $# = 0 ] || copy_database "$1"; } && copy_log "$work/copy/member/wal" || return
  # etcd 3.6.0 to 3.6.7 call this flag deprecated, but etcd keeps it (etcd-io/etcd#21162).
  start_private "$work/copy" --snapshot-count 1
  await_private has_replayed || return
  sleep 0.5
  stop_private
  has_replayed
}

# Replays onto the member's database. If this fails and HAS_WHOLE_LOG is set, it builds a new one. Only the tool checks all pages.
replay_member() {
  [ -s "$db" ] && revision_of "$db" >/dev/null && replay_log "$db" && return
  [ -n "${HAS_WHOLE_LOG-}" ] || return 1
  echo "The database is damaged or missing. quorate builds a new one from the log."
  stop_private
  replay_log
}

# print_v2_keys SNAP-FILE: prints a line for each key and folder: its path, and the form that sets it.
print_v2_keys() {
  text='"([^"\\]|\\.)*"'
  grep -aoE "\"Path\":\"/1/${text#\"},[^/]*\"ExpireTime\":$text,\"Value\":$text,\"Children\":." "$1" | awk '
    function hex(digits,   i, sum) {
      for (i = 1; i <= 4; i++) sum = sum * 16 + index("0123456789abcdef", substr(digits, i, 1)) - 1
      return sum
    }
    # Prints the JSON text that begins at `at` in the encoding of URLs.
    function convert(   c, n) {
      for (; (c = substr($0, at, 1)) != "\""; at++) {
        n = code[c]
        if (c == "\\") { c = substr($0, ++at, 1); n = c in escape ? escape[c] : code[c] } else c = ""
        if (c == "u") { n = hex(substr($0, at + 1, 4)); at += 4 }
        if (c == "u" && n > 2047) printf "%%%02X%%%02X%%%02X", 224 + int(n / 4096), 128 + int(n / 64) % 64, 128 + n % 64
        else printf n == 47 ? "/" : "%%%02X", n
      }
    }
    BEGIN {
      for (i = 1; i < 256; i++) code[sprintf("%c", i)] = i
      escape["b"] = 8; escape["t"] = 9; escape["n"] = 10; escape["f"] = 12; escape["r"] = 13
    }
    {
      at = 11; convert()
      match($0, /"ExpireTime":"[^"]*/); expires = substr($0, RSTART + 14, RLENGTH - 14); at = RSTART + RLENGTH + 11
      if (/[{]$/) printf " dir=true"; else { printf " value="; convert() }
      print " " (expires ~ /^0001/ ? "" : expires)
    }' | while read -r path form expires; do
    left=${expires:+$(($(date -d "$expires" +%s) - $(date +%s)))}
    printf '%s\n' "$path $form${left:+&ttl=$((left > 0 ? left : 1))}"
  done
}

# export_v2_keys FILE: writes the keys of the replayed copy.
export_v2_keys() {
  (umask 077; print_v2_keys "$replayed" >"$1")
  [ "$(wc -l <"$1")" = "$(grep -aoF '"Path":"/1/' "$replayed" | wc -l)" ] || fail "quorate cannot read all v2 keys in $replayed."
}

ask_private() (cd "$work" && exec curl -qgsSf -m 10 --noproxy '*' --unix-socket client:0 "$@")

# import_v2_keys FILE DATA-FOLDER: only for etcd 3.5 and older. Later versions have no v2 store.
import_v2_keys() {
  start_private "$2" --enable-v2
  await_private ask_private 'http://localhost/v2/keys/?quorum=true' || fail "This etcd cannot serve the v2 keys."
  while read -r path form; do
    printf %s "$form" | ask_private -X PUT --data-binary @- "http://localhost/v2/keys/${path#/}" >/dev/null
  done <"$1"
  stop_private
  echo "The new cluster has the $(wc -l <"$1") keys and folders of the v2 store."
}
