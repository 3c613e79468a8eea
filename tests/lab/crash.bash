# shellcheck shell=bash disable=SC2154
# crash.bash: kills quorate with -9 during a run on real engines, and resumes the run each time. The moments of the kills are random.
# SEED=N selects the moments, and KILLS=N sets the number of kills. With KILLS=0, the run is undisturbed, and the test prints the number of records.

# Call this in setup_file().
crash_seed() {
	export SEED=${SEED:-$((EPOCHSECONDS % 1000000))}
	echo "# SEED=$SEED" >&3
}

# roll WHAT N: prints a number from 0 to N-1 that depends only on SEED and WHAT.
roll() {
	local sum
	sum=$(md5sum <<<"$SEED $1")
	echo $((0x${sum:0:7} % $2))
}

# ---- the journal

# Prints the records of the newest run, or nothing if that run is older than this test.
journal() {
	newest | awk -v old="$(cat "$BATS_FILE_TMPDIR/older" 2>/dev/null)" 'NR == 1 && old != "" && index($0, "\"run\":\"" old "\"") { exit } { print }'
}
newest() { "$QUORATE" show last -o json --site "$QUORATE_LAB/site.yaml" 2>/dev/null | tail -n +2; }
records() { journal | wc -l; }
# journal_has N: succeeds if the newest run has at least N records. Tests call this function several times a second, so the function reads the database
# without quorate.
journal_has() {
	(($(sqlite3 -readonly "$QUORATE_LAB/journal.db" "SELECT count(*) FROM records WHERE run <> '$(cat "$BATS_FILE_TMPDIR/older" 2>/dev/null)'
		AND run = (SELECT id FROM runs ORDER BY created DESC, id DESC LIMIT 1)") >= $1))
}
run_is_over() { [[ $(journal | tail -n 1 | jq -r .type) = run.ended ]]; }

# Prints the innermost step that has started and not ended.
under_way() {
	journal | jq -rs 'reduce .[] as $e ({}; if $e.type == "step.started" then .[$e.path] = 1 elif $e.type == "step.ended" then del(.[$e.path]) else . end) |
		keys | max_by(length) // "no step"'
}

# kept NAME: checks the journal after the program called NAME has ended. The records from before the start of this program must be unchanged. All records that
# the program has printed must come after the old records, and no sequence number may be missing.
kept() {
	local before=$BATS_FILE_TMPDIR/journal now=$BATS_FILE_TMPDIR/journal.now told=$BATS_FILE_TMPDIR/told
	journal >"$now"
	cmp -n "$(stat -c %s "$before")" "$before" "$now" || { echo "$1: the journal has lost old records"; return 1; }
	# Ignore an incomplete last line, because a kill can interrupt the output.
	head -n "$(wc -l <"$BATS_FILE_TMPDIR/$1.out")" "$BATS_FILE_TMPDIR/$1.out" | grep '^{"type"' | tail -n +2 >"$told" || true
	tail -c "+$(($(stat -c %s "$before") + 1))" "$now" | cmp -n "$(stat -c %s "$told")" "$told" - || { echo "$1: the program has printed records that are not in the journal"; return 1; }
	same ok sqlite3 "$QUORATE_LAB/journal.db" 'PRAGMA integrity_check'
	same "1 $(wc -l <"$now") $(wc -l <"$now")" sqlite3 -separator ' ' "$QUORATE_LAB/journal.db" \
		"SELECT min(seq), max(seq), count(*) FROM records WHERE run = (SELECT id FROM runs ORDER BY created DESC, id DESC LIMIT 1)"
	mv "$now" "$before"
}

# ---- killing

# Prints the IDs of all descendants of a process.
offspring() {
	local pid
	for pid in $(pgrep -P "$1"); do
		echo "$pid"
		offspring "$pid"
	done
}

# slay NAME alone|all: kills the program called NAME with -9, but not the `timeout` that runs it. `all` also kills all processes that the program has started.
slay() {
	local pid
	pid=$(pgrep -P "$(cat "$BATS_FILE_TMPDIR/$1.pid")") || return 0
	# shellcheck disable=SC2046
	if [[ $2 = all ]]; then kill -9 "$pid" $(offspring "$pid"); else kill -9 "$pid"; fi 2>/dev/null || true
	until_ 10 quorate_ended "$1"
}

past() { ((${EPOCHREALTIME/./} >= $1)); }

# ride RECORDS FIRST RUNBOOK OPTION...: starts a run, and kills quorate when the journal reaches a random number of records, or shortly afterwards. Resumes
# the run after each kill, until the run ends. RECORDS is the approximate number of records of an undisturbed run. If FIRST is not empty, the first kill
# happens when the command FIRST succeeds. `exits ride STATUS` checks the exit status of the run.
ride() {
	local expected=$1 first=$2 kills points i at had=0 how name=ride0 of
	shift 2
	kills=${KILLS:-$((2 + $(roll kills 3)))}
	mapfile -t points < <(for ((i = 0; i < kills; i++)); do echo $((1 + $(roll "point $i" "$expected"))); done | sort -n)
	newest | head -n 1 | jq -r '.run // empty' >"$BATS_FILE_TMPDIR/older"
	: >"$BATS_FILE_TMPDIR/journal"
	quorate_start ride0 run "$@" -o json --yes
	for ((i = 0; i < kills; i++)); do
		name=ride$i
		if [[ $i = 0 && -n $first ]]; then
			# shellcheck disable=SC2086
			once "$name" "${LIMIT:-600}" $first
			at="once $first"
		else
			at=${points[i]}
			((at > had)) || at=$((had + 1 + $(roll "more $i" 12)))
			until_ "${LIMIT:-600}" reached_or_ended "$name" "$at"
			# Half of the kills happen immediately. The others happen up to half a second later.
			until_ 10 past $((${EPOCHREALTIME/./} + $(roll "moment $i" 2) * $(roll "delay $i" 500000)))
		fi
		how=alone
		(($(roll "how $i" 2))) || how=all
		slay "$name" "$how"
		[[ $(status_of "$name") = 137 ]] || break
		kept "$name"
		had=$(records)
		of=run
		((i == 0)) || of="resume $i"
		echo "# SEED=$SEED kill -9 of the $of ($how), wanted: $at, at record $had, during $(under_way)" >&3
		! run_is_over || break
		quorate_start "ride$((i + 1))" resume last -o json --yes
		name=ride$((i + 1))
	done
	quorate_end "$name"
	# If the last kill happened after the run's last record, the exit status is in the journal.
	if [[ $(status_of "$name") = 137 ]]; then journal | tail -n 1 | jq -r .exit >"$BATS_FILE_TMPDIR/ride.rc"; else cp "$BATS_FILE_TMPDIR/$name.rc" "$BATS_FILE_TMPDIR/ride.rc"; fi
	[[ $(status_of "$name") = 137 ]] || kept "$name"
	echo "# SEED=$SEED exit $(status_of ride), $(records) records" >&3
}
reached_or_ended() { quorate_ended "$1" || journal_has "$2"; }

# ---- exactly three kills

# planned_steps RUNBOOK OPTION...: prints the paths of the planned actions, commands and waits, up to the last action
# or command. It leaves out `fail` steps, because a successful run skips them.
planned_steps() {
	quorate_as plan plan "$@" -o json
	said plan | jq -Rr 'fromjson? | select(.type == "plan") | .lines | map(.uses //= (select(.will == "run").with // null)) |
		map(select(.will == "wait" or (.will != "skip" and .will != "each" and .uses and .uses != "host.fail"))) |
		.[:1 + (map(.uses != null) | rindex(true) // -1)][].path'
	[[ $(status_of plan) != 0 ]] || rm "$BATS_FILE_TMPDIR/plan.out"
}

# run_killed RUNBOOK OPTION...: runs a runbook, kills the program three times with -9, and resumes the run each time. SEED selects three steps of the plan,
# and a moment in each step. The function fails if the run ends before the third kill. `exits killed STATUS` checks the exit status of the run, and
# `says killed REGEX` checks the run's journal. The parts of the run are called part0 to part3.
run_killed() {
	local kills=${KILLS:-3} steps points i how reached=-1
	mapfile -t steps < <(planned_steps "$@")
	((${#steps[@]})) || { echo "the plan has no action"; return 1; }
	mapfile -t points < <(for ((i = 0; i < kills; i++)); do roll "$1 step $i" "${#steps[@]}"; done | sort -n)
	newest | head -n 1 | jq -r '.run // empty' >"$BATS_FILE_TMPDIR/older"
	: >"$BATS_FILE_TMPDIR/journal"
	local command=(run "$@")
	for ((i = 0; i < kills; i++)); do
		how=alone
		(($(roll "$1 how $i" 2))) || how=all
		: >"$BATS_FILE_TMPDIR/part$i.out"
		quorate_start "part$i" "${command[@]}" -o json --yes
		# The delay is at most 0.1, 0.4, 1.6 or 6.4 s, because some steps are short and others are long.
		reached=$("$root/tests/lab/freeze" "$BATS_FILE_TMPDIR/part$i" "$reached" "${points[i]}" \
			"$(roll "$1 delay $i" $((100 << 2 * $(roll "$1 scale $i" 4))))" "${steps[@]}" 3>&-) || { echo "the run ended before kill $((i + 1))"; return 1; }
		slay "part$i" "$how"
		exits "part$i" 137
		kept "part$i"
		echo "# SEED=$SEED $1: kill $((i + 1)) ($how) at record $(wc -l <"$BATS_FILE_TMPDIR/journal"), during $(under_way)" >&3
		command=(resume last)
	done
	quorate_as "part$kills" "${command[@]}" -o json --yes
	kept "part$kills"
	cp "$BATS_FILE_TMPDIR/part$kills.rc" "$BATS_FILE_TMPDIR/killed.rc"
	{
		jq -c 'select(.type | test("^(run.started|state.observed|step.opened)$") | not)' "$BATS_FILE_TMPDIR/journal"
		said "part$kills" | grep -v '^{' || true
	} >"$BATS_FILE_TMPDIR/killed.out"
	rm "$BATS_FILE_TMPDIR"/part?.out
}

# meanwhile COMMAND...: runs a command in the background, to simulate a person's work during a run. lab_close ends the command.
meanwhile() {
	(
		echo "$BASHPID" >"$BATS_FILE_TMPDIR/meanwhile.pid"
		"$@" || true
		rm "$BATS_FILE_TMPDIR/meanwhile.pid"
	) >"$BATS_FILE_TMPDIR/meanwhile.out" 2>&1 </dev/null 3>&- &
}

# nothing_left_for RUNBOOK: succeeds if diagnose finds no fault, and no warning that names this runbook.
nothing_left_for() {
	quorate_as diagnosis diagnose -o json
	same "" jq -Rr --arg runbook "$1" 'fromjson? | select(.type == "finding" and (.severity == "fault" or (tojson | contains($runbook)))) | .what' \
		"$BATS_FILE_TMPDIR/diagnosis.out" && exits diagnosis 0
}

# cli_shows MANAGERS [WORKERS]: succeeds if the docker client lists exactly these nodes, each node is ready, and each service runs all its tasks. Each argument
# is a sorted list of names, separated by spaces.
cli_shows() {
	local node
	same "$(for node in $1; do echo "$node Ready Reachable"; done; for node in ${2-}; do echo "$node Ready "; done)" cli_nodes "${1%% *}" &&
		same "" cli_incomplete_services "${1%% *}"
}
cli_nodes() { docker_on "$1" node ls --format '{{.Hostname}} {{.Status}} {{.ManagerStatus}}' | sed 's/Leader$/Reachable/' | sort -k3,3r -k1,1; }
cli_incomplete_services() { docker_on "$1" service ls --format '{{.Name}} {{.Replicas}}' 2>&1 | grep -vE '^[^ ]+ ([0-9]+)/\1( |$)'; }

# ---- what the runs have done, read from the engines

# events_begin NODE...: starts to record the container events of these nodes. lab_close ends the recording.
events_begin() {
	local node
	for node; do
		"$lab" docker "$node" events --since "$EPOCHSECONDS" --filter type=container --format '{{json .}}' \
			>"$BATS_FILE_TMPDIR/events.$node" 2>/dev/null </dev/null 3>&- &
		echo $! >"$BATS_FILE_TMPDIR/events-$node.pid"
	done
}

# events ACTION: prints the recorded events of this type for the containers of runs. Each line has the step, and the exit status if the event has one.
events() {
	cat "$BATS_FILE_TMPDIR"/events.node? | jq -r --arg action "$1" 'select(.Action == $action) | .Actor.Attributes |
		select(."com.quorate.run") | ."com.quorate.step" + " " + (.exitCode // "")' | sed 's/ *$//' | sort
}

# For each container that a run has created, prints the first word of the container's command. The commands come from the engines' logs.
tool_commands() {
	grep -hoE 'form[ -]data.*com\.quorate\.run' "$QUORATE_LAB"/node?/log | grep -oE '\\"Cmd\\":\[\\"[a-z-]+' | sed 's/.*"//' | sort
}

# never_started STEP: prints how many containers of the step were created but not started, because the program was killed before the start.
never_started() { comm -23 <(events create) <(events start) | grep -cx -- "$1" || true; }

requests() { "$lab" changes "$1" | grep -cE "$2" || true; }
