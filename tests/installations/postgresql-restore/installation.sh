# shellcheck shell=bash disable=SC2154,SC2034
# The installation of ../postgresql with its traits, and with an archive on a further machine. Each fault needs a restore.
# Source: https://www.postgresql.org/docs/15/continuous-archiving.html
#
# Six seeds in a row have each version with each backup tool. QUORATE_BACKUP_TOOL (pgbackrest or plain) replaces the seed's
# tool, unless the circumstance or the fault has a line needs_tool=TOOL. A circumstance has the hooks of a trait, and also
# `after_backup`, and `after_target` for changes that the restore must undo. QUORATE_CIRCUMSTANCES replaces the seed's.

trial_count=12

mapfile -t circumstances < <(list_names circumstances)
read -ra circumstances <<<"${QUORATE_CIRCUMSTANCES-${circumstances[(seed + seed / 6) % 6]-}}"

# These trials have their own archive. A fault with the line is_single=yes, and one circumstance, have no replica.
unmet='own-archive'
if grep -qx is_single=yes "$system/faults/$fault.sh" || [[ ${circumstances[*]} = without-replica ]]; then
	unmet+='|replicas'
	[[ ${circumstances[*]} != failover-since ]] || circumstances=()
fi
mapfile -t traits < <(for trait in "${traits[@]}"; do [[ $(read_field "$trait" needs) =~ ^($unmet)$ ]] || echo "$trait"; done)
echo "# seed $seed: QUORATE_TRAITS='${traits[*]}' QUORATE_CIRCUMSTANCES='${circumstances[*]}'" >&3
# shellcheck source=../postgresql/installation.sh
. "$here/postgresql/installation.sh"
# shellcheck source=operator.sh
. "$system/operator.sh"
# shellcheck source=own-restore.sh
. "$system/own-restore.sh"

tools=(pgbackrest plain)
needs_tool=$(cd "$system" && printf '%s.sh\n' "faults/$fault" "${circumstances[@]/#/circumstances/}" |
	xargs sed -n 's/^needs_tool=//p')
tool=${QUORATE_BACKUP_TOOL:-${tools[seed % 2]}}
[[ -z $needs_tool ]] || tool=${needs_tool%%$'\n'*}
echo "# seed $seed: QUORATE_BACKUP_TOOL=$tool" >&3
# shellcheck disable=SC1090
. "$system/$tool.sh"

machine_count=4
[[ $unmet != *replicas ]] || machine_count=2 writable=(node1) helper=node2 leaves=()
init_options+=' --wal-segsize=4'
server_settings+=('archive_mode = on' 'min_wal_size = 8MB' 'wal_keep_size = 8MB')

install_machine() {
	run_hook prepare "$1"
	! declare -F prepare_fault >/dev/null || prepare_fault "$1"
	share_ssh_key "$1"
	install_tool "$1"
	install_server "$1"
}

create_site() {
	local node
	{
		printf '%s\n' 'site: shop' nodes:
		for node in "${writable[@]}"; do echo "  $node: { ssh: deploy@$node, address: $(address "$node") }"; done
		printf '%s\n' clusters: '  postgresql:' '    system: postgresql' "    members: [$(list_writable)]" '    with:' \
			'      restore_check: select count(*) = 1000 from orders' '      restore_database: shop' "${site_settings[@]/#/      }"
	} >"$work/site.yaml"
}

list_writable() { local IFS=,; echo "${writable[*]}"; }

# ---- tools for the faults

# Sets `primary`.
age_installation() {
	run_hook after_backup
	primary=$(find_primary)
	await_writes 2
	record_state
}

# Sets `target` to the present time in another zone, and `target_time`.
choose_target() {
	sleep 1
	target=$(TZ=EAST-2 date '+%F %T+02')
	target_time=$(date -d "$target" +%s)000000
	await_writes 1
}

# wipe_server NODE: the disks of the data and of the WAL are new.
wipe_server() {
	crash_server "$1"
	on "$1" "systemctl stop $unit; find $data/pg_wal/ $data/pg_tblspc/*/ $data -mindepth 1 -delete; true"
}

# The replicas had the only primary_conninfo, so quorate asks for this login.
wipe_replicas() {
	local node
	for node in "${writable[@]}"; do [[ $node = "$primary" ]] || wipe_server "$node"; done
	echo "      login: user=$replicator" >>"$work/site.yaml"
	for_members as_postgres "umask 077; echo '*:*:*:$replicator:Rep1ica' >~/.pgpass"
}
