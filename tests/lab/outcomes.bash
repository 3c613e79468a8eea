# shellcheck shell=bash disable=SC2154
# outcomes.bash: what a lab test may expect from quorate besides its exit status: IDs, and names on the screen.
# Only the quick cases in tests/cases compare sentences. scenario.bash loads this file.

# names NAME WORD...: the output of NAME has each word, also across a line break. A word is the name of a machine, file, setting
# or runbook, a number, an option, or a text from another program.
names() {
	local word text
	text=$(said "$1" | tr -s ' \n' ' ')
	for word in "${@:2}"; do [[ $text = *"$word"* ]] || { echo "$1 does not name '$word'"; return 1; }; done
}

names_not() {
	local word text
	text=$(said "$1" | tr -s ' \n' ' ')
	for word in "${@:2}"; do [[ $text != *"$word"* ]] || { echo "$1 names '$word'"; return 1; }; done
}

# json_of NAME FILTER: applies a jq filter to each record of a command with `-o json`.
json_of() { said "$1" | jq -Rr "fromjson? | objects | $2"; }

# has_ids KIND PRESENT ID...: each ID is a line of PRESENT. !ID is none of them.
has_ids() {
	local id
	for id in "${@:3}"; do
		if grep -qxF -- "${id#!}" <<<"$2"; then [[ $id != !* ]]; else [[ $id = !* ]]; fi ||
			{ echo "wanted the $1 '$id', and got: ${2//$'\n'/ }"; return 1; }
	done
}

# diagnoses FINDING...: runs `quorate diagnose` under the name `findings`. It must have each finding, and none that follows a !.
diagnoses() {
	quorate_as findings diagnose -o json
	json_of findings 'select(.type == "verdict")' | grep -q . || { echo 'diagnose has no verdict'; return 1; }
	has_ids finding "$(json_of findings 'select(.type == "finding").finding')" "$@"
}

# refuses CHECK RUNBOOK OPTION...: plans the runbook under the name `refusal`. The precondition with this ID must refuse it.
refuses() {
	quorate_as refusal plan "${@:2}" -o json
	exits refusal 4 || return
	has_ids 'failed check' "$(json_of refusal 'select(.type == "plan").preconditions[] | select(.held != true).id')" "$1"
}

# plan_id NAME: prints the value of --approve that the output of NAME offers for its plan.
plan_id() { said "$1" | grep -m 1 -oP -- '--approve \K\S+@[0-9a-f]+'; }

# last_run FILTER: applies a jq filter to each record of the newest run.
last_run() { "$QUORATE" show last -o json --site "${SITE:-$QUORATE_LAB/site.yaml}" | jq -r "$1"; }

# step_ended PATH OUTCOME: the last end of this step in the newest run has this outcome, such as ok or failed.
step_ended() { same "$2" tail -n 1 < <(last_run "select(.type == \"step.ended\" and .path == \"$1\").outcome"); }
