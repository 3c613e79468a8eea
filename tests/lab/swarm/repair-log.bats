#!/usr/bin/env bats
# shellcheck disable=SC2154
# A power cut leaves an incomplete last record in the Raft log of the last manager. Engine 26 cannot read this log. SEED=N selects
# the moments of the kills.

bats_require_minimum_version 1.5.0
load ../scenario
load ../journey
load log
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	crash_seed
}
teardown_file() { lab_close; }
setup() {
	lab_need
	new_desk
	commands=(--input "stop_engine=$lab,stop,{node}" --input "start_engine=$lab,start,{node}")
	data=$QUORATE_LAB/node1/data
}
teardown() { lab_evidence; }

# Runs the command for the copy that the last screen prints.
copy_as_advised() {
	# shellcheck disable=SC2016
	"$lab" ssh node1 "$(said "$screen" | tr -s ' \n' ' ' | grep -oP '`\Kcp -a [^`]*')"
	diff -r "$data/swarm/raft" "$data/swarm.saved/raft"
}

# damaged_swarm UP-ARGUMENT...: each test needs a new swarm, because tasks that end in three power cuts look like a restart loop.
damaged_swarm() {
	lab_up "$@"
	"$lab" service web 2
	docker_on node1 secret create kept "$BATS_TEST_FILENAME"
	power_cut
	tear_log
}

is_back() { one_leader && tasks_run web 2 && same kept docker_on node1 secret ls --format '{{.Name}}'; }

# replace_tool NAME SCRIPT: for commands with PATH=$tools. The site reaches node1 through a socket, so its scripts inherit PATH.
replace_tool() {
	mkdir -p "$desk/tools"
	printf '#!/bin/sh\n%s\n' "$2" >"$desk/tools/$1"
	chmod +x "$desk/tools/$1"
	tools=$desk/tools:$PATH
}

# starts_of PATH: prints how often the newest run has started this step.
starts_of() { count last_run "select(.type == \"step.started\" and .path == \"$1\").path"; }

is_stopped() { [[ $(engines_up) != *node1* ]]; }

# The stop command of this run leaves time for a signal.
start_until_stopped() {
	quorate_start run run swarm/repair-log --yes --input "stop_engine=sh,-c,$lab stop {node}; sleep 4" "${commands[@]:2}"
	once run 60 is_stopped
}

# kill_in_cut COMMAND: kills quorate after COMMAND, which replaces the command that cuts the file.
kill_in_cut() {
	replace_tool dd "$1; touch $desk/reached; sleep 60"
	PATH=$tools quorate_start run run swarm/repair-log --yes "${commands[@]}"
	once run 60 test -e "$desk/reached"
	slay run all
}

@test "the printed commands bring back the only manager with its services, its secret and its overlay network" {
	lab_up 2 --workers 1
	deploy_stack node2
	power_cut
	tear_log
	type_in "quorate new site --from ssh://root@$(address_of node1)"
	type_in 'quorate diagnose'
	exits "$screen" 1
	copy_as_advised
	follow
	recovered 1
	same shop_password docker_on node1 secret ls --format '{{.Name}}'
	same "" docker_on node1 config ls -q
	diff -r "$data"/swarm.quorate-*/raft "$data/swarm.saved/raft"
}

@test "if the copy finds no space, the engine is not stopped, and the run can be repeated" {
	damaged_swarm 1
	local before
	before=$(cksum "$(log_file)")
	# shellcheck disable=SC2016
	replace_tool cp 'mkdir "$4"; echo "cp: No space left on device" >&2; exit 1'
	PATH=$tools quorate_as full run swarm/repair-log --yes "${commands[@]}"
	exits full 1
	says full 'No space left'
	step_ended copy failed
	same 0 starts_of repair.stop
	same "$before" cksum "$(log_file)"
	same "" find "$data" -maxdepth 1 -name 'swarm.*'
	quorate_as again resume last --retry --yes
	exits again 0
	is_back
}

@test "the repair survives kill -9" {
	damaged_swarm 1
	KILLS=${KILLS:-3} ride 30 "" swarm/repair-log "${commands[@]}"
	exits ride 0
	is_back
}

@test "after Ctrl-C, the engine runs again, and resume completes the repair" {
	damaged_swarm 1
	start_until_stopped
	kill -INT "$(pgrep -P "$(cat "$BATS_FILE_TMPDIR/run.pid")")"
	quorate_end run
	has_log_error
	quorate_as again resume last --yes
	exits again 0
	is_back
}

@test "after kill -9 during the stop, the timer starts the engine, and resume completes the repair" {
	damaged_swarm 1
	start_until_stopped
	slay run alone
	until_ 60 has_log_error
	quorate_as again resume last --yes
	exits again 0
	is_back
}

@test "after kill -9 just before the cut, the timer starts the engine, and the cut waits for another stop" {
	damaged_swarm 1
	kill_in_cut true
	until_ 60 has_log_error
	quorate_as late resume last --yes
	exits late 1
	says late 'quorate resume .*--retry'
	quorate_as again resume last --retry --yes
	exits again 0
	is_back
}

@test "after kill -9 just after the cut, the timer starts the engine, and resume does not stop it again" {
	damaged_swarm 1
	kill_in_cut "$(command -v dd) \"\$@\""
	until_ 60 one_leader
	quorate_as again resume last --yes
	exits again 0
	same 1 starts_of repair.stop
	is_back
}

@test "a damaged header in the middle of the log is not cut, and the engine is not stopped" {
	lab_up 1
	power_cut
	printf '\x7f' | dd of="$(log_file)" bs=1 seek=$((record + 3)) conv=notrunc
	local before
	before=$(cksum "$(log_file)")
	"$lab" start node1
	until_ 30 has_log_error
	quorate_as run run swarm/repair-log --yes "${commands[@]}"
	exits run 1
	step_ended check failed
	names run 'in the middle'
	same 0 starts_of repair.stop
	same "$before" cksum "$(log_file)"
}

@test "if the other managers are lost, the repair leads to the recovery of the quorum" {
	lab_up 3
	"$lab" service web 2
	docker_on node1 secret create kept "$BATS_TEST_FILENAME"
	power_cut node2 node3
	tear_log
	quorate_as run run swarm/repair-log --yes "${commands[@]}"
	exits run 11
	says run 'quorate (plan|run) swarm/recover-quorum'
	quorate_as recover run swarm/recover-quorum --yes --attest node2,node3 --input managers=1 "${quick[@]}"
	until_ 60 is_back
}

@test "in an autolocked swarm, the repair leads to the unlock" {
	lab_up 1 --autolock
	"$lab" service web 2
	docker_on node1 secret create kept "$BATS_TEST_FILENAME"
	docker_on node1 swarm unlock-key -q >"$desk/key"
	power_cut
	truncate -s $((record + 30000)) "$(log_file)"
	"$lab" start node1
	run ! docker_on node1 swarm unlock <"$desk/key"
	has_log_error
	quorate_as run run swarm/repair-log --yes "${commands[@]}"
	exits run 11
	says run 'quorate (plan|run) swarm/unlock'
	quorate_as unlock run swarm/unlock --yes --input "key_file=$desk/key"
	until_ 60 is_back
}
