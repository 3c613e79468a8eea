# shellcheck shell=sh
# Arguments: ROOT [others]. It needs the functions of common/lib/disks.sh.
# Prints where the data of an engine with this data root can be, as lines KEY VALUE. Only a complete output has the line `end`.
root=$1
q_find_unmounted "$root/swarm" | sed -n 's/^boot /disk /p'

# The defaults of the packages and of the snap, the settings with their old copies, and the usual places on a data disk.
list_roots() {
	printf '%s\n' /var/lib/docker /var/snap/docker/common/var-lib-docker /data/docker /home/docker /opt/docker /srv/docker
	cat /etc/docker/daemon.json* /var/snap/docker/current/config/daemon.json 2>/dev/null |
		grep -oE '"(data-root|graph)"[[:space:]]*:[[:space:]]*"/[^"]*' | sed 's/.*"//'
	awk '$3 ~ /^(ext[34]|xfs|btrfs|zfs)$/ && $2 != "/" { print $2; print $2 "/docker" }' /proc/self/mounts
}

# Whether the engine has been in a swarm in ROOT, and later than in this other root. Only a member gets the network
# docker_gwbridge. A failed join also changes the swarm folder (seen on Docker Engine 20.10.24 and 28.5.2).
is_older() {
	grep -q docker_gwbridge "$root/network/files/local-kv.db" && [ -d "$root/swarm" ] &&
		newer=$(find "$1/swarm" -type f -newer "$root/swarm") && [ -z "$newer" ]
}

# With userns-remap, the engine uses a subfolder UID.GID (https://docs.docker.com/engine/security/userns-remap/).
[ "${2-}" != others ] || list_roots | sort -u | while IFS= read -r usual; do
	for other in "$usual" "$usual"/[0-9]*.[0-9]*; do
		[ -s "$other/swarm/certificates/swarm-node.crt" ] || continue
		# shellcheck disable=SC3013 # dash, bash and BusyBox have `test -ef`
		if [ "$other" -ef "$root" ]; then continue; fi
		printf 'root %s\n' "$(q_resolve "$other")"
		if is_older "$other" 2>/dev/null; then echo 'older yes'; fi
		if cmp -s "$other/engine-id" "$root/engine-id"; then echo 'copy yes'; fi
		echo "certificate $(tr -d '\n' <"$other/swarm/certificates/swarm-node.crt")"
		echo "peers $(head -c 65536 "$other/swarm/state.json" 2>/dev/null | LC_ALL=C tr -cd ' -~')"
		for file in "$other"/swarm/raft/wal*/*.wal; do :; done
		if [ -s "$file" ]; then echo 'raft_log yes'; fi
	done
done
echo end
