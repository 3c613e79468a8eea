#!/bin/sh
# Restores a cluster of one member, and starts it. The source is the file SNAPSHOT in the data
# folder, or else the member's own database, and its log up to LOG_END. With WITHOUT_LOG, it is
# only the database. With HAS_WHOLE_LOG, the log alone can replace a damaged database.
. ./lib/member.sh # include
. ./lib/database.sh # include
. ./lib/replay.sh # include

restored=$data/restored-$RUN work=$data/replay-$RUN
if [ ! -e "$restored.done" ]; then
  # The log has all writes. A graceful stop would only wait for the clients.
  machine stop 0
  reset_work
  file=$data/$SNAPSHOT v2_keys=$data/$SNAPSHOT.v2
  if [ -z "$SNAPSHOT" ]; then
    set -- --skip-hash-check
    file=$work/copy/member/snap/db v2_keys=$work/v2
    if [ -z "${WITHOUT_LOG-}" ] && has_log; then
      if [ -z "$log_file" ] || has_later_entries; then
        fail "The log has entries that this run has not read, so the member may have had a leader again. It is stopped now," \
          "and the data is unchanged. Begin again with: quorate diagnose"
      fi
      replay_member ||
        fail "etcd could not replay its log, and the data is unchanged. Check the free memory and disk space, and resume the" \
          "run. If the files are damaged, run etcd/recover with --input started=true and another survivor, or etcd/restore." \
          "The last choice is --input replay=false. Its plan counts the lost writes."
      export_v2_keys "$v2_keys"
      echo "quorate has replayed the log up to its last entry, $log_index."
    else
      file=$db
      echo "The new cluster has only the writes in the database, and none from the log."
      for replayed in "$data"/member/snap/*.snap; do :; done
      [ ! -s "$replayed" ] || ! unshare --net true 2>/dev/null || export_v2_keys "$v2_keys"
    fi
  fi
  revision=$(revision_of "$file")
  echo "The new cluster has the keys of the revision $revision."
  # Clients miss changes if the revision goes back. The clock gives a revision above those of all
  # earlier restores, also if the backup is older than these.
  if can_bump; then
    bump=$(($(date +%s) * 100000 - revision))
    set -- "$@" --bump-revision $((bump > 0 ? bump : 1000000000)) --mark-compacted
  else
    echo "This etcd cannot raise the revision. Restart all clients, or they can miss changes."
  fi
  rm -rf "$restored" "$work/copy/member/wal"
  # The new token keeps the old members out.
  log=$(snapshot restore "$file" --data-dir "$restored" "$@" --name "$name" \
    --initial-advertise-peer-urls "$peer_urls" --initial-cluster-token "quorate-$RUN" \
    --initial-cluster "$(echo "$peer_urls" | tr , '\n' | name=$name awk '{ print ENVIRON["name"] "=" $0 }' | paste -sd ,)" \
    2>&1) || fail "$log"
  rm -rf "$work/copy"
  [ ! -s "$v2_keys" ] || import_v2_keys "$v2_keys" "$restored"
  make_data_folder
  give_to_server "$restored"
  if has_own_log_folder; then
    rm -rf "$wal.restored-$RUN"
    mv "$restored/member/wal" "$wal.restored-$RUN"
    find "$wal.restored-$RUN" -exec sync {} +
  fi
  find "$restored" -exec sync {} +
  : >"$restored.done"
fi
if [ -e "$restored/member" ]; then
  machine stop 0
  # Between the two renames, the member has no data, and must form no cluster. A drop-in costs two reloads of systemd.
  if machine is_joiner; then move_aside; else set_aside; fi
  mv -T "$restored/member" "$data/member"
  rmdir "$restored"
fi
[ ! -e "$wal.restored-$RUN" ] || mv -T "$wal.restored-$RUN" "$wal"
sync "$data" "${wal%/*}/"
list_set_aside
machine start
await_member "Repair the cause. Then continue with: quorate resume $RUN --retry"
