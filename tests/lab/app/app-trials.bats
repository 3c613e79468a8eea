#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# Real databases under a writing client, and kills and power cuts in each runbook.
# SEED selects their moments, and KILLS their number.

bats_require_minimum_version 1.5.0
load ../scenario
load app
load ../crash

is_paused() { [[ $(engine_get node1 '/containers/json' | jq -r '.[].State') = *paused* ]]; }
has_begun() { said "$screen" | grep '"step.started"' | grep -q "\.$1\""; }

# disturb HOW STEP COMMAND: kills quorate, or cuts the power of node1, within a second after the step has begun.
disturb() {
	local delay
	printf -v screen 'command-%02d' $((++typed))
	printf -v delay '0.%03d' "$(roll "delay $typed" 1000)"
	echo "# SEED=$SEED $3: $1 $delay s after $2" >&3
	# shellcheck disable=SC2086 # a list of words
	quorate_start "$screen" $3 -o json
	if [[ $2 = pause ]]; then once "$screen" 600 is_paused; else once "$screen" 600 has_begun "$2"; fi
	sleep "$delay"
	if [[ $1 = kill ]]; then slay "$screen" all; else "$lab" kill node1 && "$lab" start node1; fi
	quorate_end "$screen"
}

# choose NAME WORD...: the rounds take the words in turn. HOW=kill or HOW=power gives each round this fault.
choose() { local words=("${@:2}"); echo "${words[($(roll "$1" 99) + round) % ${#words[@]}]}"; }

@test "PostgreSQL, MariaDB, SQLite and uploads come back from one instant, from a remote repository" {
	serve_repository "$BATS_FILE_TMPDIR/server.pid"
	use_site 'node1, node2' "$check, restore_on: node2"
	start_plain_shop node1 postgres mariadb
	start_client node1 "$BATS_FILE_TMPDIR/client.pid"
	back_up
	acknowledged=$(last_order)
	back_up
	stop_client
	((acknowledged > 0))
	same '' grep failed "$QUORATE_LAB/orders"
	objects=$(list_objects node2)
	ends 0 'run app/test-restore --yes' postgres mariadb
	same "$objects" list_objects node2
	lose node1
	ends 0 'repair --approve app/restore --attest node1 --discard node1'
	is_whole node2 "$acknowledged"
	order node2 1
}

@test "a snapshot whose pause was cut short is no backup, and a timer ends the pause of a killed script" {
	start_plain_shop node1
	order node1 2
	use_site node1 'max_pause: 20s'
	# This restic holds the last pass back until the test lets it go.
	on node1 'install /dev/stdin /usr/local/sbin/restic' <<-'END'
		#!/bin/sh
		case $* in backup*run=*) echo $$ >/run/held; while [ -e /run/held ]; do sleep 0.1; done ;; esac
		exec /usr/bin/restic "$@"
	END
	quorate_start early run app/backup --yes
	once early 300 on node1 test -s /run/held
	on node1 'docker unpause shop-web-1; rm /run/held'
	quorate_end early
	exits early 1
	quorate_start killed run app/backup --yes
	once killed 300 on node1 test -s /run/held
	slay killed all
	on node1 'kill -9 $(ps -o ppid= $(ps -o ppid= $(cat /run/held))); rm /run/held /usr/local/sbin/restic'
	is_paused
	is_whole node1 2
	same 0 count_backups
	back_up
	same 'doubtful verified' eval "ask_restic snapshots --json | jq -r '.[].tags[]' | grep -v = | xargs"
}

@test "after a kill or a power cut in a backup or a test, the shop runs, and the next run from cron works" {
	crash_seed
	if (($(roll remote 2))); then serve_repository "$BATS_FILE_TMPDIR/server.pid"; use_site node1; fi
	start_plain_shop node1
	for ((round = 0; round < ${KILLS:-2}; round++)); do
		how=${HOW:-$(choose how kill power)}
		order node1 1
		disturb "$how" "$(choose backup record copy pause)" 'run app/backup --yes'
		until_ 60 is_whole node1 $((round + 1))
		back_up
		disturb "$how" "$(choose test fetch try tidy)" 'run app/test-restore --yes'
		until_ 60 is_whole node1 $((round + 1))
		ends 0 'run app/test-restore --yes'
		same shop-web-1 docker_on node1 ps -a --format '{{.Names}}'
	done
	ends 0 diagnose
	ask_restic check --no-lock --read-data
}

@test "after a kill or a power cut in a restore, the printed commands end with the restored or the untouched data" {
	crash_seed
	start_plain_shop node1
	order node1 3
	back_up
	order node1 2
	for ((round = 0; round < ${KILLS:-2}; round++)); do
		how=${HOW:-$(choose how kill power)}
		disturb "$how" "$(choose restore fetch try prepare stage stop exchange start finish)" \
			'run app/restore --yes --discard node1'
		for _ in 1 2 3; do
			if names "$screen" 'restart Docker' >/dev/null; then "$lab" stop node1 && "$lab" start node1; fi
			ends 0 diagnose >/dev/null || true
			line=$(said "$screen" | sed 's/ --site [^ ]*//' | grep -m 1 -oP 'quorate \Kresume \S+( --retry)?') || break
			ends 0 "$line --yes" >/dev/null || follow_to 0 || true
		done
		exits "$screen" 0
		await_shop node1
		if [[ $(last_run 'select(.type == "run.ended").exit' | tail -n 1) != 0 ]]; then
			same '5 5' ask_shop node1 audit
			continue
		fi
		same '3 3' ask_shop node1 audit
		order node1 2
		same $((++restores)) count on node1 "ls $folder/uploads.quorate-before-*/5"
	done
}
