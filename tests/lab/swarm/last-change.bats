#!/usr/bin/env bats
# shellcheck disable=SC2154
# A forced cluster keeps the entries at the end of the survivor's Raft log, which Docker would drop.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() {
	lab_need
	recover=(swarm/recover-quorum --input managers=1 --input replacements=1s)
	raft=$QUORATE_LAB/node3/data/swarm/raft
}
teardown() { lab_evidence; }

cut_power() { sleep 3 && "$lab" kill node1 node2 node3; }

# Each `sync` on node3 leaves a line in a file, and takes long enough for a kill.
slow_sync() {
	printf '#!/bin/sh\necho "$*" >>%s/synced; sleep 3\n' "$QUORATE_LAB" |
		"$lab" ssh node3 'cat >/usr/local/sbin/sync; chmod +x /usr/local/sbin/sync'
}

# Writes the first bytes of a record of 4 KiB after the last record of a file.
tear() {
	local end
	end=$(perl -e 'while (read(STDIN, $h, 8) and $n = unpack("V", $h)) { seek(STDIN, $n + -$n % 8, 1) } print tell(STDIN) - 8' <"$1")
	printf '\0\020\0\0\0\0\0\0\010\002\020torn' | dd of="$1" bs=1 seek="$end" conv=notrunc status=none
}

@test "the last secret survives in a log with two files and a torn record, and with kill -9 around the edit" {
	local i files
	lab_up 3 --ssh
	for ((i = 0; i < 100; i++)); do
		head -c 490000 /dev/urandom | docker_on node1 config create large - >/dev/null
		docker_on node1 config rm large >/dev/null
	done
	"$lab" mark
	echo x | docker_on node1 secret create last -
	cut_power
	files=("$raft"/wal*/*.wal)
	same 2 echo "${#files[@]}"
	tear "${files[1]}"
	"$lab" start node3
	slow_sync
	quorate_as plan plan "${recover[@]}" --attest node1,node2
	says plan 'Keeps 1 entry'
	quorate_start copying run "${recover[@]}" --attest node1,node2 --yes
	once copying 200 grep -q edited "$QUORATE_LAB/synced"
	slay copying all
	quorate_start replacing resume last --yes
	once replacing 300 grep -q wal-v3 "$QUORATE_LAB/synced"
	slay replacing all
	quorate_start forcing resume last --yes
	once forcing 300 asked node3 ' POST .*/swarm/init'
	slay forcing all
	quorate_as resumed resume last --yes
	exits resumed 0
	[[ ! -e $raft/quorate ]]
	"$lab" kill node3
	"$lab" start node3
	until_ 60 docker_on node3 secret inspect last
}

@test "the last update of a service survives a second power cut just after the edit" {
	lab_up 3 --ssh
	"$lab" service web 0
	sleep 5
	docker_on node1 service update -d --no-resolve-image --label-add release=2 web
	cut_power
	"$lab" start node3
	slow_sync
	quorate_start cut run "${recover[@]}" --attest node1,node2 --yes
	once cut 200 grep -q wal-v3 "$QUORATE_LAB/synced"
	slay cut all
	"$lab" kill node3
	"$lab" start node3
	quorate_as resumed resume last --yes
	exits resumed 0
	same 2 docker_on node3 service inspect -f '{{.Spec.Labels.release}}' web
}

@test "the last rotation of the unlock key survives" {
	lab_up 3 --ssh --autolock
	sleep 5
	docker_on node1 swarm unlock-key --rotate -q >"$QUORATE_LAB/present"
	cut_power
	"$lab" start node3
	quorate_as run run "${recover[@]}" --attest node1,node2 --input key_file="$QUORATE_LAB/present" --yes
	exits run 0
	says run 'Keeps 1 entry'
	"$lab" kill node3
	"$lab" start node3
	docker_on node3 swarm unlock <"$QUORATE_LAB/present"
}

@test "a rotation that no client has seen stops the run until the operator has the key" {
	lab_up 3 --ssh --autolock
	"$lab" kill node2 node3
	run ! timeout 3 "$lab" docker node1 swarm unlock-key --rotate
	until_ 90 no_quorum node1
	quorate_as run run "${recover[@]}" --attest node2,node3 --input key_file="$QUORATE_LAB/unlock-key" --yes
	exits run 1
	says run 'NOT its unlock key'
	docker_on node1 swarm unlock-key --rotate -q >"$QUORATE_LAB/unlock-key"
	quorate_as resumed resume last --retry --yes
	exits resumed 0
	"$lab" kill node1
	"$lab" start node1
	docker_on node1 swarm unlock <"$QUORATE_LAB/unlock-key"
}

@test "a leader that stayed up remains a manager, although its log ends with its demotion" {
	lab_up 3 --ssh
	"$lab" cut node2 node3
	run ! timeout 3 "$lab" docker node1 node demote node1
	"$lab" kill node2 node3
	replace node2 node3
	"$lab" heal node2 node3
	until_ 90 no_quorum node1
	quorate_as without plan swarm/recover-quorum --input keep_last_changes=false
	says without 'LOSES [0-9]+ entr'
	quorate_as run run swarm/recover-quorum --input grace=1s --yes
	exits run 0
	says run 'its demotion had begun'
	same $'manager\nmanager\nmanager' nodes_of node1 .Spec.Role
}
