# shellcheck shell=bash disable=SC2154,SC2034
# Each replica has a slot. A slot that stays behind without a user would fill a disk.
# Source: https://www.postgresql.org/docs/15/warm-standby.html#STREAMING-REPLICATION-SLOTS
kind=supported
needs=replicas
settings() {
	local node
	for node in node2 node3; do copy_options[$node]+=" --create-slot --slot=slot_$node"; done
}
has_no_idle_slot() { expect '' ask "$1" "select slot_name from pg_replication_slots where plugin is null and not active"; }
verify() {
	local node
	for node in $(list_replicas | grep -vx node1); do
		[[ $node != "${replaced-}" ]] || continue
		expect "slot_$node" ask "$node" 'select slot_name from pg_stat_wal_receiver' || return
	done
	for_members has_no_idle_slot
}
