#!/bin/sh
# Completes the backup of a stack on several machines. Its head names the parts, which this machine must be able to read.
# shellcheck source-path=SCRIPTDIR/lib
set -e
. ./lib/passes.sh # include
. ./lib/stored.sh # include

list_parts() { awk -F "$tab" -v kinds="^($1)\$" '$1 == "part" && $3 ~ kinds { print $2 }' summary; }

# Prints the rows of the head for each part. Drafts and parts go into the file `parts`, each on a line that ends with its ID.
read_parts() {
  # shellcheck disable=SC2046 # names of nodes
  restic snapshots --no-lock --json $(list_parts '.*' | sed "s/^/--host=$SERIES@/") --tag "part,$marks" --tag draft 2>errors |
    sed 's/"short_id":"\([0-9a-f]*\)"/ \1\n/g' >parts
  for node in $(list_parts '.*'); do
    id=$(grep -F "\"$SERIES@$node\"" parts | awk '/"tags":[^]]*"part"/ { print $NF; exit }')
    [ "$id" ] || fail "There is no new backup, because this machine does not find the part of $node. All members must reach" \
      "the same repository. $(shorten_errors <errors)"
    restic dump --no-lock "$id" /quorate/contents >contents 2>errors </dev/null || fail_with_errors "the part of $node is damaged"
    sed -nE "/^(lacks|no_image)$tab/p; s/^size$tab.*/&$tab$node/p" contents
  done
}

write_head() {
  tags=$verdict,$marks,origin=$(cat ../origin),parts=$(list_parts '.*' | paste -sd +),data=$(list_parts data | paste -sd +)
  for attempt in 1 2 3 4 5; do
    ! locking_restic backup --host "$SERIES" --tag "$tags,$(paste -sd , ../tags)" quorate >/dev/null 2>errors || return 0
    outwait_locks exclusive "$attempt" || break
  done
  fail_with_errors "restic has failed"
}

enter_backup
MODE=direct verdict=$(cat verdict)
[ "$verdict" = doubtful ] || remember_data
cd head
IFS=$tab read -r marks waited doubt <instant
read_parts >rows
awk '!seen[$0]++' summary rows >quorate/contents
kib=$(add_sizes quorate/contents)
print_tags >../tags
await_turn
read_back
[ "$backup" ] || { write_head; read_back; }
[ "$backup" ] || fail_with_errors "the repository does not list it"
cat parts >>snapshots
forget_drafts
report_size
echo "It has a part of each of these machines: $(list_parts '.*' | paste -sd ' ' | sed 's/ /, /g')."
echo "Clients waited for up to $(format_seconds "$waited")."
report_lacks
fail_if_doubted "$doubt"
