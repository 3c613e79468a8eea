#!/usr/bin/env bats
# shellcheck disable=SC2154
# After one Ctrl-C, quorate begins no change, and starts an engine that it has stopped.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# interrupt_when NAME COMMAND...: sends one SIGINT as soon as the command succeeds, and waits for the end. The signal goes to the child of
# timeout(1), because timeout would send it twice.
interrupt_when() {
	until_ 200 "${@:2}"
	kill -INT "$(pgrep -P "$(cat "$BATS_FILE_TMPDIR/$1.pid")")"
	quorate_end "$1"
	exits "$1" 130
}

@test "an interrupted backup starts the engine before quorate ends" {
	local stop=$BATS_FILE_TMPDIR/stop
	printf '#!/bin/sh\n"%s" stop "$1" && touch "$0.done" && sleep 5\n' "$lab" >"$stop"
	chmod +x "$stop"
	quorate_start backup run swarm/backup --yes --input file=swarm.tgz --input node=node3 \
		--input "stop_engine=$stop,{node}" --input "start_engine=$lab,start,{node}"
	interrupt_when backup test -e "$stop.done"
	same active swarm_of node3 .LocalNodeState
	until_ 60 same "node1 node2 node3" eval 'reachable_managers | xargs'
}

@test "an interrupt while quorate confirms the loss of the quorum forces no new cluster, and resume does" {
	"$lab" kill node2 node3
	until_ 90 no_quorum node1
	"$lab" mark
	quorate_start run run swarm/recover-quorum --yes --attest node2,node3 --input grace=1s --input managers=1
	interrupt_when run says run '^[0-9:]{8} .* force .* 30 s' # the time for which quorate confirms the loss
	same 'force true' last_run 'select(.type == "step.ended" and .cause == "interrupted") | "\(.path) \(.again)"'
	same "" eval '"$lab" changes | sed "/volumes/d"' # the lock is a volume
	quorate_as diagnose diagnose
	says diagnose '^NEXT +quorate resume'
	quorate_as resume resume last --yes
	exits resume 0
	forced node1
}
