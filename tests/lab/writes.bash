# shellcheck shell=bash disable=SC2154,SC2016,SC2046,SC2034
# writes.bash: trials in which a client writes all the time. Load it after primary.bash. The test file also defines:
#   write NODE NAME    writes one entry, and succeeds only if the server has acknowledged it
#   entries NODE       prints the names of all entries
# The comment of a trial names the further functions that it needs.

acknowledged=$BATS_FILE_TMPDIR/acknowledged

# The client offers each write to all members, like clients that disagree about the primary.
write_always() {
	local round=0 node
	until [[ -e $BATS_FILE_TMPDIR/enough ]]; do
		round=$((round + 1))
		for node in node1 node2 node3; do
			! write "$node" "$round-$node" >/dev/null 2>&1 || echo "$round-$node" >>"$acknowledged"
		done
		sleep 0.1
	done
}

written_on() { grep -c -- "-$1\$" "$acknowledged" || true; }
has_written_more() { (($(written_on "$1") >= $2)); }
await_writes() { until_ 30 has_written_more "$1" $(($(written_on "$1") + 3)); }

start_client() {
	rm -f "$BATS_FILE_TMPDIR/enough"
	: >"$acknowledged"
	meanwhile write_always
	await_writes node1
}

# Call this when the faults are complete. Notes the writes that each running member has.
begin_repair() {
	local node
	before_repair=$(wc -l <"$acknowledged")
	for node in $(hosts); do entries "$node" >"$BATS_FILE_TMPDIR/held-$node" 2>/dev/null || true; done
	named=
}

# runs STATUS ARGUMENT...: plans and runs. If the run can begin, adds the members whose loss the plan names to `named`.
runs() {
	if (($1 != 4 && $1 != 5)); then
		type_in "quorate plan $example/${*:2} -o json"
		named+=" $(said "$screen" | grep -oE '(only on|any data on) (node[0-9](, | and )?)+' | grep -oE 'node[0-9]' | xargs)"
	fi
	type_in "quorate run $example/${*:2}"
	exits "$screen" "$1"
}

# judge PRIMARY: since the repair began, only this member has acknowledged writes. The plans have named each member that has
# acknowledged or held a lost write. Sets `lost` to the number of these writes.
judge() {
	local node missing
	await_writes "$1"
	touch "$BATS_FILE_TMPDIR/enough"
	until_ 10 test ! -e "$BATS_FILE_TMPDIR/meanwhile.pid"
	same "$1" eval "tail -n +$((before_repair + 1)) $acknowledged | sed 's/.*-//' | sort -u"
	missing=$(entries "$1" | grep -vxFf - "$acknowledged" || true)
	lost=$(grep -c . <<<"$missing" || true)
	echo "# $(wc -l <"$acknowledged") acknowledged writes, $lost lost. Named:$named" >&3
	for node in $(hosts); do
		if ((lost == 0)) || [[ $named = *$node* ]]; then continue; fi
		if grep -q -- "-$node\$" <<<"$missing" || grep -qxF "$missing" "$BATS_FILE_TMPDIR/held-$node"; then
			echo "the plan did not name the loss of $node"
			return 1
		fi
	done
	kept=$(contents "$1")
}

rejoin_all() {
	local node
	for node in "$@"; do
		type_in "quorate plan $example/rejoin --input node=$node"
		runs 0 rejoin --input "node=$node" $(suggested | grep -oE -- '--discard \S+')
	done
}

# node2 was promoted by mistake, and has been made a replica again. Needs: promote_by_hand NODE, demote_by_hand NODE
histories_diverge() {
	start_client
	"$lab" sever node1 node2
	promote_by_hand node2
	await_writes node2
	await_writes node1
	demote_by_hand node2
	crash node1
	until_ 20 same 'down alone alone' roles
	"$lab" heal node1 node2
	begin_repair
	diagnoses "$example.no_leader"
	runs 4 failover
	runs 5 failover --input new=node2
	says "$screen" 'discard (node1,)?node3'
	runs 5 failover --input new=node3
	runs 0 failover --input new=node3 --discard node2
	rejoin_all node1 node2
	judge node3
	((lost))
	works node3
	is_healthy
}

# Only node2 has the last writes, and crashes with the primary. node3 must not be promoted without a decision.
# ARGUMENTS: for the failover after node2 has started again. `without_wal` keeps a failover from moving these writes to node3.
newest_replica_crashes_too() {
	start_client
	"$lab" sever node1 node3
	await_writes node1
	until_ 20 same alone role node3
	crash node1
	crash node2
	"$lab" heal node1 node3
	begin_repair
	runs 5 failover --input new=node3 "${without_wal[@]}"
	says "$screen" 'discard node1,node2'
	on node2 "systemctl reset-failed; systemctl start $unit"
	until_ 30 same 'down alone alone' roles
	until_ 30 eval 'entries node2 | grep -q -- -node1'
	runs 0 failover "$@"
	judge node2
	works node2 node3
}

# promotion_is_late STATUS: the first failover ends with this status. Needs: hang_promotion NODE, release_promotion NODE
promotion_is_late() {
	start_client
	on node1 "systemctl stop $unit"
	until_ 20 same 'down alone alone' roles
	begin_repair
	hang_promotion node3
	runs "$1" failover --input new=node3
	(($1 != 7)) || type_in "$(said "$screen" | grep -oE 'quorate unlock .*') --yes"
	type_in "quorate run $example/failover --input new=node2"
	exits "$screen" 4
	names "$screen" "$example.unconfirmed_promotion"
	same 'down alone alone' roles
	release_promotion node3
	until_ 30 same 'down alone primary' roles
	rejoin_all node2 node1
	judge node3
	works node3
}

# node2 has all writes, and comes first in the site. Needs: delay NODE
replica_is_delayed() {
	delay node2
	start_client
	on node1 "systemctl stop $unit"
	until_ 20 same 'down alone alone' roles
	begin_repair
	runs 0 failover
	judge node3
	((lost == 0))
}

# The primary returns without its data, before the replicas notice it. Needs: start_empty NODE
# WORD ARGUMENT...: diagnose must name the word. The arguments are for the failover after the empty primary was stopped again.
primary_returns_empty() {
	start_client
	on node1 "systemctl stop $unit"
	"$lab" sever node1 node2
	"$lab" sever node1 node3
	start_empty node1
	until_ 20 same 'primary alone alone' roles
	type_in 'quorate diagnose'
	names "$screen" "$1"
	runs 5 rejoin --input node=node2
	on node1 "systemctl stop $unit"
	"$lab" heal node1 node2 node3
	begin_repair
	runs 0 failover --input new=node3 "${@:2}"
	rejoin_all node1
	judge node3
	same 100 eval 'entries node3 | grep -c ^first/'
	works node3
}
