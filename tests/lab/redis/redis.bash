# shellcheck shell=bash disable=SC2154,SC2034
# redis.bash: real servers with a password for primary.bash and writes.bash.

example=redis unit=redis-server
export REDISCLI_AUTH="it's a s3cret"

setup_file() { lab_claim "$QUORATE"; crash_seed; }
teardown_file() { lab_close; }
setup() {
	cluster_up redis-server
	until_ 10 has_offset node2
	until_ 10 has_offset node3
}
teardown() { hosts_evidence; }

# A replica has no offset before the first ping of a restarted primary (seen on Redis 7.0), and a failover then needs --discard.
has_offset() { (($(cli "$1" role | tail -n 1) > 1)); }

# The append-only file keeps the writes that no replica has received, so the old primary returns with other data.
install_server() {
	{
		printf '%s\n' 'bind * -::*' "requirepass \"$REDISCLI_AUTH\"" "masterauth \"$REDISCLI_AUTH\"" 'repl-timeout 6' \
			'repl-ping-replica-period 1' 'repl-diskless-sync-delay 0'
		if [[ $1 = node1 ]]; then echo 'appendonly yes'; else echo "replicaof $(address_of node1) 6379"; fi
	} | on "$1" "cat >>/etc/redis/redis.conf; systemctl enable --quiet --now $unit"
}
crash() { on "$1" sh -s "$unit" <"$root/tests/lab/redis/crash.sh"; }
cli() { on "$1" "REDISCLI_AUTH=\"$REDISCLI_AUTH\" redis-cli -e ${*:2}"; }
role() { cli "$1" role | xargs | sed -E 's/^master.*/primary/; s/^slave .* connected .*/replica/; s/^slave.*/alone/'; }
source_of() { cli "$1" role | sed -n 2p; }
put() { cli "$1" mset "$(seq -f "$2/%g value" 100 | xargs)" >/dev/null; }
contents() { local keys; keys=$(cli "$1" --scan) && sort <<<"$keys" | md5sum; }
refuse_client() { cli "$1" config set requirepass other; }
write() { same OK on "$1" "REDISCLI_AUTH=\"$REDISCLI_AUTH\" timeout 2 redis-cli set $2 value"; }
entries() { cli "$1" --scan; }

# tells REGEX: the last output has these names in this order, on any number of lines.
tells() { said "$screen" | tr -s ' \n' ' ' | grep -E -- "$1" >/dev/null || { said "$screen"; return 1; }; }
