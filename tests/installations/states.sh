# shellcheck shell=bash disable=SC2154
# states.sh: compares all that a system stores, before the fault and after the repair. The system's file state.sh prints it.
# Each line is "SCOPE<TAB>PATTERN<TAB>TEXT". A screen excuses a difference if it matches the pattern. The scope is `own` for
# what each member has for itself, and `shared` for what the clients must find on any primary.

has_state() { declare -F dump_state >/dev/null; }
list_dumped() { list_running | grep -xFf <(printf '%s\n' "${writable[@]}"); }

record_member() { dump_state "$1" | LC_ALL=C sort >"$work/$1.state" && grep -q '^shared' "$work/$1.state"; }
record_state() {
	has_state || return 0
	local node
	for node in $(list_dumped); do within 20 record_member "$node"; done
	cp "$work/${primary:-node1}.state" "$work/primary.state"
}

list_wanted_state() { { grep '^shared' "$work/primary.state"; grep '^own' "$work/$1.state"; } | LC_ALL=C sort; }

list_unnamed_differences() {
	local now sign pattern text
	now=$(dump_state "$1") || { echo "$1 gives no dump"; return; }
	LC_ALL=C sort <<<"$now" | diff <(list_wanted_state "$1") - | grep '^[<>]' | while IFS=$'\t' read -r sign pattern text; do
		has_text "(^|[^-_[:alnum:]])($pattern)([^-_[:alnum:]]|\$)" "$records"/{check,repair}*.out || echo "$1 ${sign%% *} $text"
	done
}

has_same_state() {
	local node
	! for node in $(list_dumped); do list_unnamed_differences "$node"; done | grep .
}
