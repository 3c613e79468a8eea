#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# 1,000 commands run on three hosts, while 125 faults hit quorate, ssh, sshd and the links. Each command must run exactly once.
# The two variants have 320 commands and 40 faults. SEED=N selects the faults. node3 runs its commands through sudo.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../crash
load receipts

commands_per_fault=8

setup_file() { lab_claim "$QUORATE"; crash_seed; }
teardown_file() { lab_close; }
setup() { fresh_hosts 3; }
teardown() {
	[[ -n ${BATS_TEST_COMPLETED-} ]] || tail -n 5 "$BATS_TEST_TMPDIR/faults" || true
	touch "$BATS_TEST_TMPDIR/stop"
	end_processes
	hosts_evidence
}

# The commands stay at most two faults ahead. So a busy machine gets as many faults as an idle one.
# Each fault, also the last one, holds back at least three commands. So each host has an ssh session that the fault can hit.
write_book() {
	cat >"$book" <<-END
		steps:
		  - id: count
		    for_each: [$(seq -s , "$commands")]
		    parallel: 3
		    on: node\${{ item % 3 + 1 }}
		    become: \${{ item % 3 == 2 }}
		    cwd: /srv/count
		    env: { N: "\${{ item }}" }
		    stdin: "out \${{ item }}"
		    shell: |
		      echo "\$N" >>numbers
		      cat
		      until [ -e "fault-\$(((N + 2) / $commands_per_fault))" ]; do sleep 0.05; done
		      [ \$((N % 2)) = 0 ] || sleep "0.0\$((N % 10))"
		      echo " of \$(hostname)"
		      echo "err \$N" >&2
	END
}

numbers() { cat "$QUORATE_LAB"/node?/data/srv/count/numbers 2>/dev/null; }
started() { (($(numbers | wc -l) >= $1)); }

# ---- the operator

# Resumes the run after each kill, without a terminal and without --yes. Writes the last status to the file `status`.
operate() {
	quorate_as run run "$book" --yes
	while [[ $(status_of run) = 137 && ! -e $BATS_TEST_TMPDIR/stop ]]; do quorate_as run resume last; done
	status_of run >"$BATS_TEST_TMPDIR/status"
}

# ---- faults. Each function takes a node and a random number, and fails if it has found nothing to hit.

kill_quorate() { kill -9 "$(quorate_pid run)"; }

kill_quorate_and_children() {
	local pid
	pid=$(quorate_pid run) || return
	# shellcheck disable=SC2046
	kill -9 "$pid" $(offspring "$pid")
}

kill_ssh() {
	local pid
	pid=$(quorate_pid run) && pid=$(offspring "$pid" | xargs) && [[ -n $pid ]] || return
	pid=$(ps -o pid=,args= -p "$pid" | grep -E '^ *[0-9]+ (/usr/bin/)?ssh ' | grep -w "$1" | awk '{ print $1 }') && [[ -n $pid ]] || return
	# shellcheck disable=SC2086
	kill -9 $pid
}

kill_sessions() { on "$1" 'pids=$(pgrep -u deploy "^sshd") && kill -9 $pids'; }

kill_sshd() {
	on "$1" "kill -9 \$(pgrep '^sshd'); sleep 0.$(($2 % 10)); systemctl reset-failed; systemctl restart lab-sshd"
}

# Most cuts are a short pause for TCP. One in four lasts until ssh gives up.
cut_link() { "$lab" cut "$1" && sleep "$(($2 % 4 ? 0 : 4)).$(($2 % 10))" && "$lab" heal "$1"; }

# The host does not learn that its client has gone. So the old session is still there when the next one begins.
kill_behind_cut() {
	"$lab" cut "$1"
	kill_quorate_and_children
	local status=$?
	"$lab" heal "$1"
	return "$status"
}

# repeat COMMAND...: repeats the command quickly until it succeeds. Fails if the run is over, or after two minutes.
repeat() {
	local deadline=$((SECONDS + 120))
	until "$@" 2>/dev/null; do
		[[ ! -e $BATS_TEST_TMPDIR/status ]] || { echo "the run has ended before: $*"; return 1; }
		((SECONDS < deadline)) || { echo "the run is stuck before: $*"; return 1; }
		sleep 0.02
	done
}

allow_commands() {
	local node
	for node in node{1..3}; do create "$node" "fault-$1"; done
}

# Three of four faults wait for new commands. The others hit while quorate recovers from the fault before.
inject_faults() {
	local kinds=(kill_quorate kill_quorate_and_children kill_ssh kill_sessions kill_sshd cut_link kill_behind_cut)
	local n fault random
	allow_commands 0
	# A host that refuses the first login of a run is simply down.
	for n in 1 2 3; do repeat has_counted "node$n" numbers; done
	for ((n = 1; n <= faults; n++)); do
		random=$(roll "moment $n" 1000)
		fault=("${kinds[$(roll "kind $n" ${#kinds[@]})]}" "node$(($(roll "node $n" 3) + 1))" "$(roll "length $n" 1000)")
		if ((random < 750)); then
			repeat started $(((n - 1) * commands_per_fault - random % commands_per_fault))
		else
			sleep "0.$((random % 4))"
		fi
		repeat "${fault[@]}"
		echo "${fault[*]}" >>"$BATS_TEST_TMPDIR/faults"
		allow_commands "$n"
	done
}

# survives_faults COUNT: FULL=1 injects three times as many.
survives_faults() {
	local faults=$(($1 * ${FULL:+3 * }1))
	local commands=$((faults * commands_per_fault))
	write_book
	remember_files
	operate 3>&- &
	inject_faults
	until_ 60 test -s "$BATS_TEST_TMPDIR/status"
	echo "# $(wc -l <"$BATS_TEST_TMPDIR/faults") faults, $(newest | grep -c '"type":"run.resumed"') resumes" >&3
	exits run 0

	diff <(seq "$commands") <(numbers | sort -n)
	newest >"$BATS_TEST_TMPDIR/journal"
	diff <(seq "$commands" | jq -c '["out \(.) of node\(. % 3 + 1)\n", "err \(.)\n"]' | sort) \
		<(jq -c 'select(.type == "step.ended" and .outcome == "ok" and .outputs.status == 0).outputs | [.stdout, .stderr]' \
			"$BATS_TEST_TMPDIR/journal" | sort)
	same '' jq -c 'select(.type | startswith("approval."))' "$BATS_TEST_TMPDIR/journal"
	nothing_is_left
}

@test "each command runs once, and each output reaches the journal" { survives_faults 45; }

@test "the same with a full disk on two hosts" {
	"$lab" disk node2 full
	"$lab" disk node3 full
	survives_faults 15
}

@test "the same without shared connections, through a wrapper that prints its own texts" {
	install -D /dev/null "$BATS_TEST_TMPDIR/bin/ssh"
	cat >"$BATS_TEST_TMPDIR/bin/ssh" <<-'END'
		#!/bin/sh
		case $1:" $* " in -G:*) exec /usr/bin/ssh "$@" ;; *' -N '*) exit 1 ;; esac
		echo 'Opening a tunnel' >&2
		/usr/bin/ssh "$@"
		status=$?
		echo 'The tunnel is closed'
		[ $status = 0 ] || echo "ERROR: ssh has ended with status $status" >&2
		exit $status
	END
	PATH=$BATS_TEST_TMPDIR/bin:$PATH survives_faults 15
}
