# shellcheck shell=bash disable=SC2154,SC2034
# A DELETE lacks its WHERE. The operator first looks at the side copy, and then lets it replace production.
follows_screens=yes
cause_fault() {
	local words
	pass_night
	ask node1 'delete from orders'
	run_quorate repair-look run postgresql/restore --yes
	verdict 'without --discard, the run pauses' has_status 5
	verdict 'production is untouched' expect 0 ask node1 'select count(*) from orders'
	read -ra words < <(sed -nE 's/.*quorate (resume .*--discard .*)/\1/p' "$screen")
	restore_with "${words[@]}"
}
