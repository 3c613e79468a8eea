# shellcheck shell=bash disable=SC2154,SC2034
# trip.bash: a round trip. A generated project is backed up, damaged or lost, restored, and compared with its former state.

trip() { on "$1" "python3 -B $root/tests/lab/app/trip/main.py $2 $seed $program ${*:3}"; }
pick() { local words=("${@:2}"); echo "${words[0x$(md5sum <<<"$seed $1" | cut -c 1-7) % ${#words[@]}]}"; }

use_containerd_store() {
	echo '{ "features": { "containerd-snapshotter": true } }' >"$QUORATE_LAB/$1/etc/daemon.json"
	"$lab" stop "$1"
	"$lab" start "$1"
}

# install_tools AGE STORE...: gives node1 and node2 these image stores, and restic and Compose of this age.
install_tools() {
	local node newest stores=("${@:2}")
	program=$("$root/tests/lab/compose" "$1") || skip "the $1 Compose cannot be downloaded"
	[[ $1 != newest ]] || newest=$("$root/tests/lab/restic") || skip 'the newest restic cannot be downloaded'
	for node in 1 2; do
		[[ ${stores[node - 1]} = classic ]] || use_containerd_store "node$node"
		[[ $1 != newest ]] || on "node$node" "ln -s $newest /usr/local/sbin"
	done
}

import_trip_images() {
	local change=(-c 'CMD ["sleep", "infinity"]')
	"$root/tests/lab/app/image" plain >"$QUORATE_LAB/plain.tar"
	docker_on node1 import "${change[@]}" "$QUORATE_LAB/plain.tar" trip
	docker_on node1 import "${change[@]}" -c 'VOLUME /data' "$QUORATE_LAB/plain.tar" trip:volume
	docker_on node1 import "${change[@]}" -c 'ENV VERSION=2' "$QUORATE_LAB/plain.tar" trip:next
}

# Prints what the backup has said that it lacks, and what the restore has said that it leaves different.
list_named() {
	ask_restic dump --no-lock --tag verified latest /quorate/contents | sed -n 's/^lacks\t//p'
	last_run 'select(.type == "step.ended" and (.path | test("prepare$|start$"))).outputs.kept' | sed -n 's/^[^:]*differ[^:]*://p'
}

compare_trip() {
	trip "$1" compare "$QUORATE_LAB/before.json" <<<"$2" | sed 's/^/# /' >&3
	return "${PIPESTATUS[0]}"
}

# round_trip SEED AGE STORE STORE: AGE is an argument of tests/lab/compose.
round_trip() {
	local node=node1 exclude named decisions='--discard node1'
	seed=$1
	echo "# TRIP='$*'" >&3
	install_tools "${@:2}"
	import_trip_images
	[[ $(pick repository local remote) = local ]] || serve_repository "$BATS_FILE_TMPDIR/server.pid"
	exclude=$(trip node1 create)
	use_site node1 "exclude: $exclude"
	trip node1 observe "$QUORATE_LAB/before.json"
	back_up
	if [[ $(pick fault lost damaged damaged) = lost ]]; then
		lose node1
		node=node2 decisions+=' --attest node1'
		use_site 'node1, node2' "exclude: $exclude"
		trip node2 provide
	else
		trip node1 damage
	fi
	ends 0 "run app/restore --yes $decisions" >/dev/null || follow_to 0
	named=$(list_named)
	compare_trip $node "$named"
	trip $node up
	compare_trip $node "$named"
	back_up
}
