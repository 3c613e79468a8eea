#!/usr/bin/env bats
# shellcheck disable=SC2154
# A backup stops the engine of one of three managers, and a restore stops the only engine that is left. The tests kill quorate with -9 at random moments, and
# do not resume the run. A timer must start the engine again. SEED=N selects the moments. With KILLS=N, the tests kill N backups and N restores.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	crash_seed
	export KILLS=${KILLS:-4}
	lab_up 3
}
teardown_file() { lab_close; }
setup() {
	lab_need
	# `here` stops and starts the engine from this machine, with the lab's commands. `there` stops and starts the engine on the
	# node, over ssh. The start command of `there` does nothing if the engine answers.
	here=(--input "stop_engine=$lab,stop,{node}" --input "start_engine=$lab,start,{node}")
	# shellcheck disable=SC2016
	there=(--input 'stop_engine=sh,-c,kill $(cat /run/docker.pid)' --input 'start_engine=sh,-c,if kill -0 $(cat /run/docker.pid); then curl -sf -m 5 --unix-socket /run/docker.sock http://engine/_ping; else kill -USR1 1; fi')
}
teardown() { lab_evidence; }

step_began() { journal | jq -rs --arg step "$1" 'any(.[]; .type == "step.started" and (.path | startswith($step)))' | grep -qx true; }

# killed NAME STEP...: starts a run with `begin`, and chooses one of the steps. Kills quorate up to four seconds after this step has started.
killed() {
	local name=$1 steps step how=alone delay
	shift
	mapfile -t steps < <(printf '%s\n' "$@")
	step=${steps[$(roll "$name step" ${#steps[@]})]}
	delay=$(roll "$name delay" 4000000)
	(($(roll "$name how" 2))) || how=all
	newest | head -n 1 | jq -r '.run // empty' >"$BATS_FILE_TMPDIR/older"
	begin "$name"
	once "$name" 180 step_began "$step"
	until_ 10 past $((${EPOCHREALTIME/./} + delay))
	slay "$name" "$how"
	echo "# SEED=$SEED $name: kill -9 ($how) ${delay}us after the start of $step, during $(under_way), exit $(status_of "$name")" >&3
}

# Removes the lock of a killed run, because these tests never resume the run.
unlock() {
	local node
	for node in $(engines_up); do docker_on "$node" volume rm -f quorate-lock >/dev/null; done
}

# Succeeds when no timer of the newest run can start the engine. A timer that has fired repeats a failed start command, so its
# process must have ended, too. This machine also sees the processes of the nodes.
timers_over() {
	local run look='ls -d /run/quorate-timer-*/armed /run/quorate-timer-*/renew.* 2>/dev/null | grep -F "$1" || true'
	run=$(newest | head -n 1 | jq -r .run)
	same "" sh -c "$look" sh "$run" && same "" "$lab" ssh node3 "sh -c '$look' sh ''" && ! pgrep -f "quorate-timer-$run"
}
three_managers() { same "node1 node2 node3" eval 'reachable_managers | xargs'; }
# Checks the managers again after 5 s, in case one of them becomes unreachable again.
three_managers_stay() { three_managers && sleep 5 && three_managers; }

@test "after a killed backup, three managers run, and there is no incomplete archive" {
	local i way
	for ((i = 0; i < KILLS; i++)); do
		if ((i % 2)); then way=("${here[@]}"); else way=("${there[@]}"); fi
		begin() { quorate_start "$1" run swarm/backup --yes -o json --input file=swarm.tgz --input node=node3 "${way[@]}"; }
		killed "backup$i" "stop" archive start
		until_ 150 timers_over
		until_ 120 three_managers_stay
		[[ ! -e $BATS_FILE_TMPDIR/home/swarm.tgz ]] || tar -tzf "$BATS_FILE_TMPDIR/home/swarm.tgz" >/dev/null
		unlock
	done
}

@test "an undisturbed backup then succeeds" {
	rest_depends
	quorate_as backup run swarm/backup --yes --input file=swarm.tgz --input node=node3 "${there[@]}"
	exits backup 0
	three_managers
	same "" "$lab" ssh node3 'ls /run/quorate-timer-*/armed 2>/dev/null || true'
}

# Succeeds if node3 is in no swarm, as before the restore. Also succeeds if node3 is the manager from the backup and its swarm folder has a state file.
whole() {
	local state
	state=$(raft_state node3) || return 1
	case $state in
	'inactive false') ;;
	active\ true* | pending\ true*) "$lab" ssh node3 test -e "$QUORATE_LAB/node3/data/swarm/docker-state.json" ;;
	*) echo "node3: $state"; return 1 ;;
	esac
}

@test "after a killed restore, the engine runs with a complete swarm folder or outside any swarm" {
	local i way
	"$lab" kill node1 node2
	for ((i = 0; i < KILLS; i++)); do
		if ((i % 2)); then way=("${here[@]}"); else way=("${there[@]}"); fi
		# A start command of the last killed run can still be running, and can start the machine again before it is wiped.
		until_ 30 eval '"$lab" kill node3 && "$lab" wipe node3'
		"$lab" start node3
		begin() { quorate_start "$1" run swarm/restore --yes -o json --attest node1,node2 --input managers=1 --input file=swarm.tgz "${way[@]}"; }
		killed "restore$i" unpack "stop" extract start
		until_ 150 timers_over
		until_ 60 whole
		unlock
	done
}

@test "an undisturbed restore then succeeds" {
	"$lab" kill node3
	"$lab" wipe node3
	"$lab" start node3
	quorate_as restore run swarm/restore --yes --attest node1,node2 --input managers=1 --input file=swarm.tgz "${there[@]}"
	exits restore 0
	one_leader
}
