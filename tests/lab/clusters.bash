# shellcheck shell=bash disable=SC2154
# clusters.bash: further outcomes for the tests of etcd, PostgreSQL and Redis. etcd.bash and primary.bash load this file.

# excerpt NAME FILTER: saves a part of the JSON output of NAME under the name `excerpt`.
excerpt() { json_of "$1" "$2" >"$BATS_FILE_TMPDIR/excerpt.out"; }

# refusal_names WORD...: call this after `refuses`. The messages of the failed checks have each word.
refusal_names() { excerpt refusal 'select(.type == "plan").preconditions[].message // empty' && names excerpt "$@"; }

# misses CHECK: the postcondition with this ID is false at the end of the newest run, or of a runbook in this run.
misses() { has_ids 'failed check' "$(last_run 'select(.type == "run.ended" or .type == "step.ended").checks[]?.id')" "$1"; }

# checks_live STATUS OPTION...: runs `quorate check --live` under the name `live`.
checks_live() { quorate_as live check --live -o json "${@:2}" && exits live "$1"; }

# has_row CONDITION: a row of the last check fulfils this condition of jq.
has_row() {
	json_of live "select(.type == \"readiness\") | select($1).check" | grep -q . || { echo "no row has $1"; return 1; }
}

# has_problem ID WORD...: the last check has problems with this code or with this ID of a risk, and they name each word.
has_problem() {
	excerpt live "select(.type == \"readiness\").problems[] | select(.code == \"$1\" or .risk == \"$1\") | tojson"
	said excerpt | grep -q . || { echo "the check has no problem '$1'"; return 1; }
	names excerpt "${@:2}"
}
