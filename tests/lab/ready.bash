# shellcheck shell=bash disable=SC2154
# ready.bash: functions for the tests of quorate check --live. Load it after scenario.bash.

# edit FILE SCRIPT: changes a file of this machine with sed, until put_back.
edit() {
	edited=$1
	cp -p "$1" "$BATS_FILE_TMPDIR/original"
	sed "$2" "$BATS_FILE_TMPDIR/original" >"$1"
	! cmp -s "$1" "$BATS_FILE_TMPDIR/original"
}

put_back() {
	[[ -z ${edited-} ]] || cp -p "$BATS_FILE_TMPDIR/original" "$edited"
	edited=
}

is_ready() { COLUMNS=500 quorate_as live check --live && exits live 0; }

# finds REGEX: the check must report this problem.
finds() { COLUMNS=500 quorate_as live check --live && exits live 1 && says live "$1" && says_not live "not checked: .*$1"; }

has_valid_metrics() {
	quorate_as metrics check --live -o prometheus
	says metrics '^quorate_check_problems\{site="[a-z]*"\} 0$' && said metrics | promtool check metrics
}
