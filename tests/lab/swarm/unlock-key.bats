#!/usr/bin/env bats
# shellcheck disable=SC2154
# Recovers and restores an autolocked swarm with its unlock key. quorate reaches node3 over ssh.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	crash_seed
}
teardown_file() { lab_close; }
setup() {
	lab_need
	key=(--input key_file="$QUORATE_LAB/unlock-key")
	alone=(--attest 'node1,node2' --input managers=1 --input replacements=1s)
}
teardown() { lab_evidence; }

# The line of the log with which quorate begins to confirm the loss of the quorum.
before_force='autolocked.rebuild .* 30 s'

key_file() { echo "$QUORATE_LAB/node3/data/swarm/certificates/swarm-node.key"; }
is_decrypted() { [[ -L $(key_file) ]]; }
is_locked() { [[ $(swarm_of node3 .LocalNodeState) = locked ]]; }

# lose_quorum: builds a new swarm with a secret. Afterwards, only node3 runs, and it is locked.
lose_quorum() {
	lab_up 3 --autolock
	echo one | docker_on node1 secret create kept -
	sleep 2
	"$lab" kill node1 node2 node3
	"$lab" start node3
}

# The key is encrypted on the disk, and neither the memory nor quorate's output or journal has a key.
key_is_safe() {
	has_no_plain_key node3
	! is_decrypted || return
	same "" "$lab" ssh node3 "find /run '$QUORATE_LAB/node3' -maxdepth 1 -name '*quorate-key*'; grep quorate-key /proc/mounts || true"
	! grep -rlaF -e "$(<"$QUORATE_LAB/unlock-key")" -e 'BEGIN PRIVATE' "$BATS_FILE_TMPDIR" "$QUORATE_LAB"/journal.db*
}

# The swarm has its secret, and the old unlock key opens it after a restart.
is_recovered() {
	key_is_safe
	same "$(<"$QUORATE_LAB/unlock-key")" docker_on node3 swarm unlock-key -q
	"$lab" stop node3
	"$lab" start node3
	is_locked
	docker_on node3 swarm unlock <"$QUORATE_LAB/unlock-key"
	until_ 30 docker_on node3 secret inspect kept
}

@test "a wrong key and an unknown format are refused before any change" {
	rest_depends
	lose_quorum
	echo SWMKEY-1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA >"$QUORATE_LAB/wrong"
	quorate_as wrong run swarm/recover-quorum --yes "${alone[@]}" --input key_file="$QUORATE_LAB/wrong"
	exits wrong 4
	names wrong "$QUORATE_LAB/wrong" 'unlock-key -q'
	sed -i 's/^kek-version/raft-dek-pending: AAAA\n&/' "$(key_file)"
	quorate_as format run swarm/recover-quorum --yes "${alone[@]}" "${key[@]}"
	sed -i '/^raft-dek-pending/d' "$(key_file)"
	exits format 4
	says format 'rotation'
	same "$QUORATE_LAB/node3/data/swarm" echo "$QUORATE_LAB"/node3/data/swarm*
	is_locked
}

@test "after a failure, the manager is locked again" {
	quorate_as failed run swarm/recover-quorum --yes "${alone[@]}" "${key[@]}" --input 'data_path_addr={node3: missing0}'
	exits failed 1
	step_ended autolocked.decrypt ok
	key_is_safe
	is_locked
}

@test "after Ctrl-C, the manager is locked again, and resume recovers the swarm" {
	quorate_start stopped run swarm/recover-quorum --yes "${alone[@]}" "${key[@]}"
	once stopped 120 says stopped "$before_force"
	is_decrypted
	has_no_plain_key node3
	kill -INT "$(pgrep -P "$(<"$BATS_FILE_TMPDIR/stopped.pid")")"
	quorate_end stopped
	exits stopped 130
	key_is_safe
	is_locked
	quorate_as resumed resume last --yes
	exits resumed 0
	is_recovered
}

# The steps around the force are short, so each kill comes at a random time after one of five lines of the log.
@test "the recovery survives kill -9 at five random points" {
	local i=0 point command=(run swarm/recover-quorum "${alone[@]}" "${key[@]}") how=(alone all)
	lose_quorum
	for point in 'restarting the engine:9000' 'start +autolocked.decrypt:9000' "not confirmed|$before_force:9000" \
		' forcing$:600' 'cleanup begins|start +calm:300'; do
		quorate_start "part$((++i))" "${command[@]}" --yes -v
		once "part$i" 300 says "part$i" "${point%:*}"
		until_ 20 past $((${EPOCHREALTIME/./} + 1000 * $(roll "delay $i" "${point##*:}")))
		slay "part$i" "${how[$(roll "how $i" 2)]}"
		echo "# SEED=$SEED kill -9 during $(under_way)" >&3
		has_no_plain_key node3
		until_ 60 engine_get node3 /version # the timer starts a stopped engine
		command=(resume last)
	done
	quorate_as last resume last --yes
	exits last 0
	is_recovered
}

@test "the recovery survives a power cut of the manager while its key is decrypted" {
	lose_quorum
	quorate_start cut run swarm/recover-quorum --yes "${alone[@]}" "${key[@]}"
	once cut 120 says cut "$before_force"
	slay cut all
	"$lab" kill node3
	has_no_plain_key node3
	"$lab" start node3
	is_locked
	quorate_as resumed resume last --yes
	exits resumed 1
	says resumed 'quorate resume .* --retry'
	key_is_safe
	quorate_as retried resume last --retry --yes
	exits retried 0
	is_recovered
}

@test "the backup of one of three managers is restored with the unlock key" {
	local file=(--input file="$QUORATE_LAB/swarm.tgz")
	lab_up 3 --autolock
	echo one | docker_on node1 secret create kept -
	quorate_as backup run swarm/backup --yes "${file[@]}" --input node=node3
	exits backup 0
	"$lab" kill node1 node2 node3
	replace node3
	echo SWMKEY-1-AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA >"$QUORATE_LAB/wrong"
	quorate_as wrong run swarm/restore --yes "${file[@]}" "${alone[@]}" --input key_file="$QUORATE_LAB/wrong"
	exits wrong 4
	names wrong "$QUORATE_LAB/wrong" "$QUORATE_LAB/swarm.tgz" 'unlock-key -q'
	quorate_as restore run swarm/restore --yes "${file[@]}" "${alone[@]}" "${key[@]}"
	exits restore 0
	is_recovered
}
