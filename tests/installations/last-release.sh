# shellcheck shell=bash disable=SC2154
# last-release.sh: a healthy site that works with the last release must keep working.

# Prints the program of the last release, which it builds once.
build_last_release() {
	local root=$here/../.. commit folder
	commit=$(tail -n 1 "$here/../released/commits" | cut -d ' ' -f 2) folder=$root/build/released/$commit
	git -C "$root" cat-file -e "$commit^{commit}" && mkdir -p "$folder" || return
	(
		flock 9
		[[ -x $folder/build/quorate ]] || { git -C "$root" archive "$commit" | tar -C "$folder" -x && make -sC "$folder" -j 2; }
	) 9<"$folder" >&2 && echo "$folder/build/quorate"
}

# A trait names its correction with a line corrected='PATTERN', which UPGRADING.md must match.
is_corrected() {
	local trait pattern
	for trait in "${traits[@]}"; do
		pattern=$(read_field "$trait" corrected)
		[[ -z $pattern ]] || ! has_text "$pattern" "$here/../../interp/packaging/UPGRADING.md" || return 0
	done
	return 1
}

keeps_status() { (($1 != 0)) || is_corrected || has_status 0; }

# The last release gets its own journal, because it cannot read a newer one.
compare_with_last_release() {
	local old command words name earlier
	if ! old=${QUORATE_LAST_RELEASE:-$(build_last_release)}; then
		echo "ok $((++verdicts)) - seed $seed: the last release # SKIP this clone cannot build it" >&3
		return
	fi
	for command in diagnose "check --live ${accepted[*]}" "${nightly[@]}"; do
		read -ra words <<<"$command"
		name=nightly-$((++nights))
		QUORATE=$old state_home=$work/last-release run_quorate "$name-last-release" "${words[@]}"
		earlier=$status
		state_home=$work/nightly run_quorate "$name" "${words[@]}"
		verdict "${words[*]:0:2} ends with 0 if the last release does ($earlier)" keeps_status "$earlier"
	done
}
