# shellcheck shell=bash disable=SC2154
# repair.bash: an operator who types `quorate repair` on a terminal. Load it after scenario and crash.
# The test file defines `decide SCREEN`, which prints the answer to a menu or to a question for an input.

# Reads a screen, and prints the answer. Attests only the machines in $lost.
person() {
	local screen
	screen=$(cat)
	case ${screen##*$'\n'} in
	*'Type their names'* | *'type its name'*) [[ $screen = *'give up the data'* ]] || echo "$lost" ;;
	*'name of the site'*) sed -n 's/^site: *//p' "$QUORATE_LAB/site.yaml" ;;
	*[Tt]'ype yes to '*) echo yes ;;
	*) screen=$(tr -s ' \n' ' ' <<<"$screen") && { entry "$screen" 'Resume this run' || decide "$screen"; } ;;
	esac
}

# entry SCREEN TEXT: prints the number of the menu's entry with this text.
entry() { grep -oP "\[\K\d(?=\] [^[]*$2)" <<<"$1"; }

# repair_start NAME: like quorate_start.
repair_start() {
	local file=$BATS_FILE_TMPDIR/$1
	mkdir -p "$BATS_TEST_TMPDIR/home"
	{ declare -f; declare -p lab lost ${shared-}; } >"$file.person"
	(
		cd "$BATS_TEST_TMPDIR/home" || exit
		status=0
		HOME=$PWD XDG_STATE_HOME=$PWD QUORATE_SITE=$QUORATE_LAB/site.yaml PERSON="shopt -s extglob; . $file.person; person" \
			"$root/tests/terminal" "echo \$\$ >$file.pid; exec $QUORATE repair" >"$file.out" 2>&1 || status=$?
		rm -f "$file.pid"
		echo "$status" >"$file.rc"
	) 3>&- &
}

# Prints "RUNBOOK STATUS" for each run of the journal, the oldest first.
rounds() {
	"$QUORATE" runs --site "$QUORATE_LAB/site.yaml" -o json | jq -r 'select(.runbook) | "\(.runbook) \(.exit)"' | tac
}

# has_begun RUNBOOK STEP: succeeds if the newest run has this runbook, and has begun a step whose path matches.
has_begun() {
	newest | jq -es --arg runbook "$1" --arg step "$2" '.[0].runbook == $runbook and
		any(.type == "step.started" and (.path | test($step)))'
}

# kill_in NAME RUNBOOK STEP
kill_in() {
	until_ 300 eval "quorate_ended $1 || has_begun $2 '$3'"
	kill -9 "$(<"$BATS_FILE_TMPDIR/$1.pid")"
	quorate_end "$1"
	exits "$1" 137
	echo "# kill -9 in $2, during $(under_way)" >&3
}

# repair_ends NAME: VERBOSE=1 prints the screens.
repair_ends() {
	quorate_end "$1"
	[[ -z ${VERBOSE-} ]] || sed 's/^/# /' "$BATS_FILE_TMPDIR"/*.out >&3
	exits "$1" 0
	says "$1" '^DONE '
}
