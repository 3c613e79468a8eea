# shellcheck shell=bash disable=SC2154
# repair.bash: a person who types only `quorate repair` on a terminal, and answers only with what the screen shows. Load it after
# scenario. A test file can define `decide SCREEN`, which prints another answer to a menu, a wait or a question for an input.

# entry SCREEN TEXT: prints the number of the menu's first entry with this text.
entry() { grep -oP "\[\K\d(?=\] [^[]*$2)" <<<"$1" | head -n 1 | grep .; }

# The person sits out each wait, and takes the first repair of a menu.
decide() { if [[ $1 = *'[1]'* ]]; then entry "$1" 'show the plan' || echo; else echo -; fi; }

# Reads a screen, and prints the answer. Adds a line to the file $asked for each question, with the facts that it settles.
person() {
	local screen prompt question answer facts='' shown='[Tt]ype (.+), or press Enter'
	screen=$(cat)
	prompt=${screen##*$'\n'} question=$(tail -n 2 <<<"$screen")
	screen=$(tr -s ' \n' ' ' <<<"$screen")
	if [[ $prompt = *'press Enter.' ]]; then
		decide "$screen"
		return
	elif [[ $prompt =~ name\ of\ the\ site,\ ([^,]+), ]]; then
		answer=${BASH_REMATCH[1]} facts=site
	elif [[ $prompt = *[Tt]'ype yes '* ]]; then
		answer=yes
	elif [[ $prompt = 'Type '@(1|a number|the value)* ]]; then
		answer=$(entry "$screen" 'Resume this run' || decide "$screen")
	elif [[ $prompt =~ $shown ]]; then
		answer=${BASH_REMATCH[1]% to begin} facts=lost:${answer//, / lost:}
		[[ $question != *'give up'* ]] || facts=${facts//lost:/data:}
	fi
	echo "$facts" >>"$asked"
	echo "${answer-}"
}

# repair_start NAME: like quorate_start. SITE is the site file.
repair_start() {
	local file=$BATS_FILE_TMPDIR/$1 asked=$BATS_FILE_TMPDIR/$1.asked
	mkdir -p "$BATS_TEST_TMPDIR/home"
	: >"$asked"
	rm -f "$file.rc"
	{ declare -f; declare -p lab asked ${shared-}; } >"$file.person"
	(
		cd "$BATS_TEST_TMPDIR/home" || exit
		status=0
		HOME=$PWD XDG_STATE_HOME=$PWD QUORATE_SITE=${SITE:-$QUORATE_LAB/site.yaml} \
			PERSON="shopt -s extglob; . $file.person; person" \
			"$root/tests/terminal" "echo \$\$ >$file.pid; exec $QUORATE repair" >"$file.out" 2>&1 || status=$?
		rm -f "$file.pid"
		echo "$status" >"$file.rc"
	) 3>&- &
}

questions() { wc -l <"$BATS_FILE_TMPDIR/$1.asked"; }

# Prints "RUNBOOK STATUS" for each run of the journal, the oldest first.
rounds() {
	"$QUORATE" runs --site "$QUORATE_LAB/site.yaml" -o json | jq -r 'select(.runbook) | "\(.runbook) \(.exit)"' | tac
}

# has_begun RUNBOOK STEP: succeeds if the newest run has this runbook, and has begun a step whose path matches.
has_begun() {
	newest | jq -es --arg runbook "$1" --arg step "$2" '.[0].runbook == $runbook and
		any(.type == "step.started" and (.path | test($step)))'
}

# kill_in NAME RUNBOOK STEP: needs crash.bash.
kill_in() {
	until_ 300 eval "quorate_ended $1 || has_begun $2 '$3'"
	kill -9 "$(<"$BATS_FILE_TMPDIR/$1.pid")"
	quorate_end "$1"
	exits "$1" 137
	echo "# kill -9 in $2, during $(under_way)" >&3
}

# repair_ends NAME: the repair has left no fault, and has asked for no fact twice. It may ask for the name of the site, and for
# the facts that match $true_facts, such as lost:node1 or data:node1. VERBOSE=1 prints the screens.
repair_ends() {
	quorate_end "$1"
	[[ -z ${VERBOSE-} ]] || sed 's/^/# /' "$BATS_FILE_TMPDIR"/*.out >&3
	echo "# questions of the repair: $(questions "$1")" >&3
	same '' list_repeated_facts "$1"
	same '' list_needless_facts "$1"
	exits "$1" 0
	says "$1" '^DONE '
}
list_facts() { xargs -rn 1 <"$BATS_FILE_TMPDIR/$1.asked"; }
list_repeated_facts() { list_facts "$1" | sort | uniq -d; }
list_needless_facts() { list_facts "$1" | grep -vxE "site|${true_facts:-site}" || true; }

# list_expired_waits NAME: prints the steps of this repair that have run into their time limit. `grace` gives lost machines time
# to return, so it must expire.
list_expired_waits() {
	local run home=$BATS_TEST_TMPDIR/home
	for run in $(said "$1" | tr -s ' \n' ' ' | grep -oP ' ran .*?, run \K\d+-\d+-\w+'); do
		XDG_STATE_HOME=$home "$QUORATE" show "$run" -o json --site "${SITE:-$QUORATE_LAB/site.yaml}" |
			jq -r 'select(.type == "step.ended" and .timed_out and (.path | test("(^|\\.)grace$") | not)).path' ||
			echo "$run is unread"
	done
}

# repairs MOST [RUNBOOK...]: one repair ends all faults with at most this many questions, and runs these runbooks.
repairs() {
	repair_start repair
	repair_ends repair
	(($(questions repair) <= $1)) || { echo "the repair has asked $(questions repair) questions, instead of $1"; return 1; }
	same '' list_expired_waits repair
	! said repair | grep -A 3 'keeps checking' | grep ^INCOMPLETE || return
	for runbook in "${@:2}"; do says repair "^ran +$runbook\b"; done
}
