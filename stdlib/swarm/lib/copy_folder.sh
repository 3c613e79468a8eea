# shellcheck shell=sh
# Arguments: FROM TO [check]
# Copies a swarm folder if the engine then still has room for the next file of its Raft log. Exit status 3: no room.
# The copy gets its name when it is complete. An incomplete copy is removed, because it would keep a full disk full.
reserve=65536 # KiB
free_beside() { df -Pk -- "$(dirname -- "$1")" | awk 'NR == 2 { print $(NF - 2) }'; }
size=$(du -sk -- "$1" | cut -f1) free=$(free_beside "$2")
[ -n "$size" ] && [ -n "$free" ] || exit 1

# The files *.tmp are reserved space that has only zeros. A sparse copy needs no room for them.
sparse=
if cp --help 2>&1 | grep -q -e --sparse; then
	sparse=--sparse=always
	for file in "$1"/raft/wal*/*.tmp; do
		zeros=$(du -k -- "$file" 2>/dev/null | cut -f1)
		size=$((size - ${zeros:-0}))
	done
fi
if [ "$free" -lt $((size + reserve)) ]; then
	echo "the copy and a reserve need $(((size + reserve) / 1024 + 1)) MiB, but $((free / 1024)) MiB are free"
	exit 3
fi
[ "${3-}" != check ] || exit 0

part=$2.incomplete-$$
# The engine runs, and cp fails if a file vanishes. A manager that stops deletes its *.tmp (seen on Docker Engine 20.10.24).
for _ in 1 2 3; do
	error=$(cp -a $sparse -- "$1" "$part" 2>&1 && { sync -f "$part" 2>/dev/null || sync; } && mv -- "$part" "$2" 2>&1) && exit 0
	free=$(free_beside "$2")
	rm -rf -- "$part" || break
	[ "${free:-0}" -ge "$reserve" ] || break # do not fill the engine's disk again
done
printf '%s\n' "$error" >&2
exit 1
