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
	recover=(swarm/recover-quorum --input managers=1 --input replacements=1s --input grace=1s)
	raft=$QUORATE_LAB/node3/data/swarm/raft
}
teardown() { lab_evidence; }

cut_power() { sleep 3 && "$lab" kill node1 node2 node3; }

says_across_lines() { said "$1" | tr -s ' |\n' ' ' | grep -qE -- "$2" || { echo "$1: the output lacks '$2'"; return 1; }; }

# The value of the secrets must not be on a screen or in the journal, also not in base64.
value=never-show-this
hides_value() { ! grep -raE "$value|$(printf %s "$value" | base64)" "$BATS_FILE_TMPDIR"/*.out "$QUORATE_LAB"/journal.db*; }

create_newer() { printf %s "$value" | docker_on node2 secret create newer - || docker_on node2 secret inspect newer; }

# fail_removal KIND [OPTION...]: a leader that has lost the others still writes one command to its log, and this command fails.
fail_removal() {
	local kind
	"$lab" service web 0
	printf %s "$value" | docker_on node1 secret create web -
	printf %s "$value" | docker_on node1 config create web -
	docker_on node1 network create -d overlay web
	sleep 2
	"$lab" kill node2
	run ! timeout 20 "$lab" docker node1 "$1" rm web
	until_ 90 no_quorum node1
	quorate_as run run "${recover[@]}" --attest node2 --yes "${@:2}"
	exits run 0
	says_across_lines run "DROPS[^:]*: remove $1 web"
	for kind in service secret config network; do docker_on node1 "$kind" inspect web >/dev/null; done
	hides_value
}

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
	says_across_lines plan ' 1 [^:]*: create secret last'
	run ! says_across_lines plan '(LOSES|DROPS)[^:]*: create secret last'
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
	says run ' 1 [^:]*: update swarm settings'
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
	step_ended key failed
	names run 'docker swarm unlock-key --rotate'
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
	says without 'LOSES [0-9]+ '
	quorate_as run run swarm/recover-quorum --input grace=1s --yes
	exits run 0
	says run 'node1: .*demotion'
	same $'manager\nmanager\nmanager' nodes_of node1 .Spec.Role
}

@test "a failed removal of a service removes nothing" {
	sampled 2
	lab_up 2 --ssh
	fail_removal service
}

@test "a failed removal of a secret removes nothing in an autolocked swarm" {
	sampled 2
	lab_up 2 --ssh --autolock
	fail_removal secret --input key_file="$QUORATE_LAB/unlock-key"
}

@test "a failed removal of a network removes nothing in an autolocked swarm" {
	sampled 2
	lab_up 2 --ssh --autolock
	fail_removal network --input key_file="$QUORATE_LAB/unlock-key"
}

@test "a failed removal of a config removes nothing" {
	sampled 2
	lab_up 2 --ssh
	fail_removal config
}

@test "of two locked survivors the newer one wins, and the plan for the other names the secret that it lacks" {
	local key=(--input key_file="$QUORATE_LAB/unlock-key" --attest "node3,node4,node5")
	lab_up 5 --ssh --autolock
	"$lab" stop node1
	until_ 90 create_newer
	sleep 3
	"$lab" kill node1 node2 node3 node4 node5
	"$lab" start node1 node2
	quorate_as older plan "${recover[@]}" "${key[@]}" --input survivor=node1
	says_across_lines older 'LOSES [0-9]+ [^:]*node2: create secret newer'
	quorate_as run run "${recover[@]}" "${key[@]}" --yes
	exits run 0
	docker_on node2 secret inspect newer
	hides_value
}

@test "the newest log is on a stopped engine, which repair starts before it forces" {
	lab_up 5 --ssh
	"$lab" stop node1
	until_ 90 create_newer
	sleep 3
	"$lab" kill node1 node3 node4 node5
	"$lab" stop node2
	"$lab" start node1
	diagnoses swarm.newest_log_blocked
	json_of findings 'select(.finding == "swarm.newest_log_blocked") | "\(.what) \(.evidence)"' |
		grep 'node2.*create secret newer'
	quorate_as run repair --approve swarm/start --approve "${recover[@]}" --attest node3,node4,node5
	exits run 0
	docker_on node2 secret inspect newer
}
