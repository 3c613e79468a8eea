# shellcheck shell=bash disable=SC2154
# log.bash: tears the Raft log of node1, whose data folder is in `data`.

log_file() { printf '%s\n' "$data"/swarm/raft/wal-v3-encrypted/*.wal | tail -n 1; }
has_log_error() { [[ $(raft_state node1) = error*'max entry size limit exceeded'* ]]; }

# Prints the offset of the last record of the log that has more than 100,000 bytes.
large_record() {
	local file offset=0 length found
	file=$(log_file)
	while length=$(($(od -An -tu4 -j "$offset" -N 4 "$file"))) && ((length)); do
		((length < 100000)) || found=$offset
		offset=$((offset + 8 + (length + 7) / 8 * 8))
	done
	echo "$found"
}

# power_cut [NODE...]: node1 loses its power while it writes a large config, and the other nodes lose theirs, too.
power_cut() {
	head -c 200000 /dev/urandom | docker_on node1 config create "last-$RANDOM" -
	"$lab" kill node1 "$@"
	record=$(large_record)
}

# The file ends at a block boundary inside the record.
tear_log() {
	truncate -s $(((record / 4096 + 8) * 4096)) "$(log_file)"
	"$lab" start node1
	until_ 30 has_log_error
}
