# shellcheck shell=bash disable=SC2154,SC2034
# The installation of ../postgresql without an archive. The only backups are the dumps of a job from jobs.sh.
# Source: https://www.postgresql.org/docs/15/backup-dump.html
#
# Seven seeds in a row have each job. QUORATE_DUMP_JOB replaces the seed's.

trial_count=14

jobs=(autopostgresqlbackup pg_backupcluster plain custom tar directory cluster)
job=${QUORATE_DUMP_JOB:-${jobs[seed % 7]}}
unmet='^$'
! grep -qx is_single=yes "$system/faults/$fault.sh" || unmet='^(slots|synchronous|boot-guard)$'
[[ $job != *backup* ]] || unmet+='|^(red-hat|own-port)$' # Debian's tools expect Debian's instance
mapfile -t traits < <(printf '%s\n' "${traits[@]}" | grep -vE "$unmet")
echo "# seed $seed: QUORATE_TRAITS='${traits[*]}' QUORATE_DUMP_JOB=$job" >&3
# shellcheck source=../postgresql/installation.sh
. "$here/postgresql/installation.sh"
# shellcheck source=jobs.sh
. "$system/jobs.sh"

nightly=() # the last release lacks the key `dumps`
[[ $unmet != *slots* ]] || machine_count=1 writable=(node1) leaves=()

list_writable() { local IFS=,; echo "${writable[*]}"; }

create_site() {
	local node
	{
		printf '%s\n' 'site: shop' nodes:
		for node in "${writable[@]}"; do echo "  $node: { ssh: deploy@$node, address: $(address "$node") }"; done
		printf '%s\n' clusters: '  postgresql:' '    system: postgresql' "    members: [$(list_writable)]" '    with:' \
			'      restore_check: select count(*) = 1000 from orders' '      restore_database: shop' "      dumps: $dump_folder"
	} >"$work/site.yaml"
}

compare_with_last_release() { :; }

use_site() {
	install_job
	take_dumps
}

# ---- tools for the faults

# The night before the fault. The restore may lose the later writes.
pass_night() {
	primary=node1 loss_from=$(now) loss_named='all commits since the dump'
	take_dumps
	record_state
	run_quorate test-before run postgresql/test-restore --yes
	verdict 'the dumps pass their test' has_status 0
	await_writes 2
}

# restore_with ARGUMENT...: runs a restore to its end.
restore_with() {
	run_quorate repair-restore "$@" --yes
	follow_screens repair-restore
	verdict 'the printed commands finish the restore' has_status 0
	loss_until=$(date -d "$(sed -nE 's/^([0-9:]{8}) +start +promote .*/\1/p' "$records"/repair*.out | tail -n 1) 1 second" +%s)000000
}

repair_by_restore() {
	local words
	run_quorate repair-offer repair --yes
	read -ra words < <(print_offer) || true
	verdict 'repair offers the restore' has_text 'approve postgresql/restore' "$screen"
	restore_with "${words[@]}"
}
