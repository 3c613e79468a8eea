#!/usr/bin/env bats
# shellcheck disable=SC2154
# Runs the actions that copy, replace or repair the swarm folder of a manager, in the same way as actions.bats. The last test
# fails if an action of `folder_actions` or one of its inputs is missing from this file.

bats_require_minimum_version 1.5.0
load ../scenario
load actions

setup_file() {
	lab_claim "$QUORATE"
	lab_up 3
}
teardown_file() { lab_close; }
setup() {
	lab_need
	work=$BATS_FILE_TMPDIR
	root=$QUORATE_LAB/node3/data
	key=$root/swarm/certificates/swarm-node.key
}
teardown() { lab_evidence; }

# ---- copies and backups

@test "swarm.check_disk_space and swarm.copy_directory work" {
	act 0 swarm.check_disk_space node=node3 "root=$root" "file=$work/swarm.tgz"
	act 0 swarm.copy_directory node=node3 "root=$root"
	cmp "$root/swarm/docker-state.json" "$root"/swarm.quorate-*/docker-state.json
	act 0 swarm.copy_directory node=node3 "root=$root" "to=$root/copy"
	cmp "$root/swarm/docker-state.json" "$root/copy/docker-state.json"
}

@test "swarm.copy_directory prints its advice only if the copy fails" {
	act 1 swarm.copy_directory node=node3 "root=$root" "to=$root/missing/advised" advice=Choose-another-folder
	says act Choose-another-folder
	says_not act copy_aside
	[[ ! -e $root/missing ]]
	act 0 swarm.copy_directory node=node3 "root=$root" "to=$root/advised" advice=Choose-another-folder
	says_not act Choose-another-folder
	diff -r "$root/swarm/certificates" "$root/advised/certificates"
}

# A run that ends while an engine is stopped cannot release its lock on this engine. The output names the run for
# `quorate unlock`.
unlock_later() { left=$(said act | sed -n 's/.*quorate unlock \([0-9][^ ]*\).*/\1/p' | tail -n 1); }
unlock_now() {
	quorate_as unlock unlock "$left" --yes
	exits unlock 0
}

@test "swarm.stop_engine, swarm.archive, swarm.extract and swarm.start_engine work" {
	local about
	rest_depends
	about=("root=$root" "engine='$(docker_on node3 version --format '{{.Server.Version}}')'"
		"address=10.99.$QUORATE_LAB_NET.3")
	act 0 swarm.stop_engine node=node3
	unlock_later
	same "node1 node2" eval 'engines_up | xargs'
	act 0 swarm.archive node=node3 "file=$work/swarm.tgz" "${about[@]}"
	tar -tzf "$work/swarm.tgz" | grep -qx swarm/docker-state.json
	act 0 swarm.extract node=node3 "file=$work/swarm.tgz" "root=$root"
	cmp "$root/swarm/docker-state.json" "$root/copy/docker-state.json"
	cat >"$work/restore.yaml" <<-END # the unpacked folder belongs to its run
		steps:
		  - { uses: swarm.unpack, with: { node: node3, file: "$work/swarm.tgz", root: "$root" } }
		  - { uses: swarm.put_in_place, with: { node: node3, root: "$root" } }
	END
	completes "$work/restore.yaml" --events 0
	ran swarm.unpack node file root
	ran swarm.put_in_place node root
	cmp "$root/swarm/docker-state.json" "$root/copy/docker-state.json"
	act 0 swarm.start_engine node=node3
	managers_are node1 node2 node3
	unlock_now
	act 0 swarm.stop_engine node=node3 "command=['$lab', stop, '{node}']" "start_command=['$lab', start, '{node}']" \
		only_manager=false
	unlock_later
	same "node1 node2" eval 'engines_up | xargs'
	act 0 swarm.archive node=node3 "file=$work/other.tgz" "${about[@]}" cluster_id=abc autolock=true
	same "abc true" jq -r '"\(.cluster_id) \(.autolock)"' "$work/other.tgz.json"
	act 0 swarm.start_engine node=node3 "command=['$lab', start, '{node}']" "root=$root" locked=false restored=false \
		managers=3 'machines={}' "retry_stop_command=['$lab', stop, '{node}']"
	managers_are node1 node2 node3
	unlock_now
}

@test "swarm.unpack needs an attestation for a manager that only the backup knows" {
	local lost=10.99.$QUORATE_LAB_NET.9 with=(node=node3 "file=$work/swarm.tgz" "root=$root" former=old3)
	with+=("machines={ lost: { role: manager, former: old9, alias: $lost, addr: $lost } }")
	act 5 swarm.unpack "${with[@]}"
	names act old9 "$lost"
	act 0 swarm.unpack "${with[@]}" --attest "$lost:untried"
}

# ---- an autolocked swarm

@test "swarm.unpack unpacks the backup of an autolocked manager only if the unlock key fits" {
	local with=(node=node3 "file=$work/locked.tar" "root=$root")
	rest_depends
	docker_on node1 swarm update --autolock=true >/dev/null
	until_ 30 same 3 count encrypted_keys
	docker_on node1 swarm unlock-key -q >"$work/unlock-key"
	echo SWMKEY-1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA >"$work/wrong-key"
	mkdir "$work/backup"
	cp -a "$root/swarm" "$work/backup"
	tar -C "$work/backup" -cf "$work/locked.tar" swarm
	rm -rf "$root"/swarm.quorate-*
	act 4 swarm.unpack "${with[@]}" "key_file=$work/wrong-key"
	names act "$work/wrong-key" 'docker swarm unlock-key -q'
	same "$root/swarm" echo "$root"/swarm*
	act 0 swarm.unpack "${with[@]}" "key_file=$work/unlock-key"
	diff -r "$work/backup/swarm" "$root"/swarm.quorate-*/
}

# Prints the files and mounts that swarm.decrypt_key has created on node3.
key_traces() {
	"$lab" ssh node3 "find /run '$QUORATE_LAB/node3' -maxdepth 1 -name '*quorate-key*'; grep quorate-key /proc/mounts; echo end"
}

@test "swarm.decrypt_key starts a locked manager without a plain key on its disk, and swarm.encrypt_key locks it again" {
	local with=(node=node3 "root=$root" stop_command='[systemctl, stop, docker.socket, docker]'
		start_command='[systemctl, start, docker]')
	# With a leader, the engine would encrypt its key again by itself.
	"$lab" kill node1 node2 node3
	"$lab" start node3
	until_ 30 same locked swarm_of node3 .LocalNodeState
	cp "$key" "$work/encrypted.key"
	act 4 swarm.decrypt_key "${with[@]}" "key_file=$work/wrong-key"
	names act "$work/wrong-key" node3 'docker swarm unlock-key -q'
	same end key_traces
	act 0 swarm.decrypt_key "${with[@]}" "key_file=$work/unlock-key"
	same true swarm_of node3 .ControlAvailable
	"$lab" ssh node3 "grep -q 'BEGIN PRIVATE KEY' '$key'"
	has_no_plain_key node3
	act 0 swarm.encrypt_key "${with[@]}"
	same locked swarm_of node3 .LocalNodeState
	[[ ! -L $key ]]
	cmp "$key" "$work/encrypted.key"
	same end key_traces
}

# ---- the Raft log of the only manager

log_file() { printf '%s\n' "$root"/swarm/raft/wal-v3-encrypted/*.wal | tail -n 1; }

# Stops node1, and ends its log inside a large record. Sets `offset` to the start of this record, and `error` to the words of
# Docker Engine 26.1.5 for this damage. Engines 20.10.24 and 28.5.2 report no error, because they cut the log when they start.
tear_log() {
	local length padding size
	head -c 200000 /dev/urandom | docker_on node1 config create torn -
	"$lab" stop node1
	offset=0
	while length=$(($(od -An -tu4 -j "$offset" -N 4 "$(log_file)"))) && ((length < 100000)); do
		((length > 0))
		offset=$((offset + 8 + (length + 7) / 8 * 8))
	done
	padding=$((-length & 7)) size=$((offset + 30000))
	truncate -s "$size" "$(log_file)"
	error="wal: max entry size limit exceeded, recBytes: $length, fileSize($size) - offset($offset) - padBytes($padding)"
}

@test "swarm.check_log and swarm.cut_log accept only the torn record, and swarm.start_last_manager brings the swarm back" {
	local root=$QUORATE_LAB/node1/data offset error version with start saved
	rest_depends
	lab_up 1 --ssh
	version=$(docker_on node1 version --format '{{.Server.Version}}')
	echo secret | docker_on node1 secret create kept -
	tear_log
	with=(node=node1 "root=$root") start=(node=node1 command='[systemctl, start, docker]')
	if [[ $version = 26.* ]]; then
		act 0 swarm.start_last_manager "${start[@]}" repaired=false "error='$error'"
		[[ $(raft_state node1) = error*"$error"* ]]
		"$lab" stop node1
	fi
	cp -a "$root/swarm" "$root/saved"
	saved=$(log_file | sed 's,/swarm/raft/,/saved/raft/,')
	act 1 swarm.check_log "${with[@]}" "error='${error/offset($offset)/offset($((offset + 8)))}'"
	names act "offset $((offset + 8)) of $(log_file)"
	act 0 swarm.check_log "${with[@]}" "error='$error'"
	act 1 swarm.cut_log "${with[@]}" "error='$error'" "copy=$root/missing"
	names act "$root/missing/raft/wal-v3-encrypted"
	cmp "$saved" "$(log_file)"
	act 0 swarm.cut_log "${with[@]}" "error='$error'" "copy=$root/saved"
	cmp <(head -c "$offset" "$saved") "$(log_file)"
	same $((offset + 30000)) stat -c %s "$saved"
	act 0 swarm.start_last_manager "${start[@]}" repaired=true "error='$error'"
	until_ 30 one_leader
	same kept docker_on node1 secret ls --format '{{.Name}}'
	same "" docker_on node1 config ls -q
}

@test "swarm.start_last_manager runs no command for a running engine, and starts an autolocked manager" {
	local with=(node=node1 repaired=true error=none)
	act 0 swarm.start_last_manager "${with[@]}" "command=[touch, '$work/started-{node}']"
	[[ ! -e $work/started-node1 ]]
	docker_on node1 swarm update --autolock=true >/dev/null
	until_ 30 same 1 count encrypted_keys
	docker_on node1 swarm unlock-key -q >"$work/unlock-key"
	"$lab" stop node1
	act 0 swarm.start_last_manager "${with[@]}" "command=['$lab', start, '{node}']" locked=true
	same locked swarm_of node1 .LocalNodeState
	docker_on node1 swarm unlock <"$work/unlock-key"
	until_ 30 same kept docker_on node1 secret ls --format '{{.Name}}'
}

@test "swarm.stop_engine checks the unlock key, and swarm.start_engine can leave the unlock to a later step" {
	local risks=(--accept-risk swarm.held_quorum --accept-risk swarm.quorum_at_end)
	rest_depends
	act 4 swarm.stop_engine node=node1 "key_file=$work/wrong-key" "${risks[@]}"
	names act "$work/wrong-key"
	cat >"$work/restart.yaml" <<-END
		steps:
		  - { uses: swarm.stop_engine, with: { node: node1, key_file: "$work/unlock-key" } }
		  - { uses: swarm.start_engine, with: { node: node1, locked: true, unlock: false } }
	END
	completes "$work/restart.yaml" --events 0 "${risks[@]}"
	names_not run 'docker swarm unlock'
	same locked swarm_of node1 .LocalNodeState
	ran swarm.stop_engine node key_file
	ran swarm.start_engine node locked unlock
}

@test "each action was tested with only its required inputs, and with each input" {
	same "$(folder_actions | to_run)" sort -u "$BATS_FILE_TMPDIR/ran"
}
