# shellcheck shell=bash disable=SC2154,SC2034
# Debian's packages, with a primary on node1 and two replicas from `pg_basebackup -R`. Nothing prepares a rewind.
# Source: https://www.cybertec-postgresql.com/en/setting-up-postgresql-streaming-replication/
#
# The traits change these variables in `settings`. They can also define `customize NODE`, which runs before the first start of
# a member, and a line `needs_version=own`. QUORATE_POSTGRESQL replaces the seed's version.

trial_count=24
must_end=yes
has_fences=yes
write_pause=0.5 patience=45
nightly=('run postgresql/test-restore --yes')
machine_count=3 writable=(node1 node2 node3)
helper=node4           # a trait that needs another machine raises machine_count
leaves=(node2 node3)   # the replicas from which no member copies
declare -A upstream=([node2]=node1 [node3]=node1) copy_options=()

# The seeds N and N + 12 share traits, and get different versions.
choose_version() {
	local trait
	client_bin=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
	version=$(basename "${client_bin%/bin}")
	for trait in "${traits[@]}"; do
		[[ $(read_field "$trait" needs_version) != own ]] || return 0
	done
	local versions=("$version" 17 14)
	version=${QUORATE_POSTGRESQL:-${versions[(seed + seed / set_size) % 3]}}
}

choose_version
bin=/usr/lib/postgresql/$version/bin programs=$bin
if [[ ! -d $bin ]] && ! programs=$("$here/../lab/postgresql-packages" server "$version"); then
	echo "1..0 # SKIP PostgreSQL $version cannot be downloaded" >&3
	rm -r "$work"
	exit
fi
echo "# seed $seed: QUORATE_POSTGRESQL=$version" >&3

unit=postgresql@$version-main data=/var/lib/postgresql/$version/main config=/etc/postgresql/$version/main port=5432
replicator=replicator password_option=password=Rep1ica init_options=''
server_settings=("listen_addresses = '*'" 'wal_keep_size = 32MB' 'temp_buffers = 9MB')
# Debian's programs look for the socket in the first folder, and those of conda-forge in the second.
((version >= 15)) || server_settings+=("unix_socket_directories = '/var/run/postgresql, /tmp'")

# ---- tools for the traits and the faults

as_postgres() { on "$1" 'cd / && runuser -u postgres -- sh -e' <<<"$2"; }

# administer NODE SQL [DATABASE]: runs SQL as the superuser, through the local socket.
administer() { on "$1" "cd / && runuser -u postgres -- $bin/psql -XAtq -v ON_ERROR_STOP=1 -p $port -d ${3:-postgres}" <<<"$2"; }

# add_lines NODE FILE LINE...: appends to a file in the folder of the settings.
add_lines() { printf '%s\n' "${@:3}" | on "$1" "cat >>$config/$2"; }

# apply_printed NODE FILE PATTERN: appends the lines to copy that `check --live` has printed, as an operator would.
apply_printed() {
	local lines
	mapfile -t lines < <(sed 's/^ *//' "$records/check.out" | grep -E "^($3)" | sort -u)
	((${#lines[@]})) || { echo "check --live has printed no line like '$3'"; return 1; }
	add_lines "$1" "$2" "${lines[@]}"
}

list_members() { list_running | grep -vx "$helper"; }

# for_members COMMAND [ARGUMENT...]: runs `COMMAND NODE ARGUMENT...` for each member whose machine runs.
for_members() {
	local node
	for node in $(list_members); do "$1" "$node" "${@:2}" || return; done
}

is_running() { on "$1" "$bin/pg_isready -q -p $port"; }
reload_server() { ! is_running "$1" || administer "$1" 'select from pg_reload_conf()'; }
restart_server() { on "$1" "systemctl restart $unit"; }

# add_volume NODE PATH MIB: initdb and pg_basebackup refuse a folder with lost+found.
add_volume() {
	"$lab" volume "$@"
	on "$1" "rmdir $2/lost+found"
}

is_member() { [[ $1 != "$helper" ]]; }

# The user postgres of each machine can log in at the others, with one key.
share_ssh_key() {
	local folder=/var/lib/postgresql/.ssh
	flock "$work" sh -c "[ -e $work/key ] || ssh-keygen -q -t ed25519 -N '' -f $work/key"
	on "$1" "install -d -o postgres -m 700 $folder && install -o postgres -m 600 /dev/stdin $folder/id_ed25519" <"$work/key"
	# Without PAM, sshd refuses a locked account (sshd(8)).
	on "$1" "usermod -p '*' postgres && cat >>/etc/lab/id.pub" <"$work/key.pub"
	put "$1" $folder/known_hosts <"$QUORATE_LAB/ssh/known_hosts"
}

# Stops all processes of the server first, so that none of them can react to the end of another.
crash_server() {
	on "$1" "main=\$(head -n 1 $data/postmaster.pid) && kill -STOP \$main || exit
		children=\$(pgrep -P \$main); kill -STOP \$children; kill -KILL \$main \$children; true"
}

# ---- the installation

create_instance() {
	local place=''
	[[ $data = /var/lib/postgresql/* ]] || place="--datadir $data"
	on "$1" "cd / && pg_createcluster --port $port $place $version main -- --no-sync $init_options >/dev/null &&
		systemctl enable --quiet postgresql"
}

install_programs() { [[ $programs = "$bin" ]] || on "$1" "ln -s ${programs%/bin} ${bin%/bin}"; }

# A replacement keeps the package's empty instance, which is stopped.
install_server() {
	is_member "$1" || return 0
	install_programs "$1"
	create_instance "$1"
	add_lines "$1" postgresql.conf "${server_settings[@]}"
	add_lines "$1" pg_hba.conf "host replication $replicator $(address node0)/24 scram-sha-256" \
		"host shop shop $(address node0)/24 md5"
	on "$1" systemctl daemon-reload
	[[ $1 != node1 && ! -e $work/site.yaml ]] || run_hook customize "$1"
}

create_replica() {
	local login
	login="host=$(address "${upstream[$1]}") port=$port user=$replicator $password_option application_name=$1"
	as_postgres "$1" "find $data/pg_wal/ $data -mindepth 1 -delete
		$bin/pg_basebackup -D $data -R --no-sync --checkpoint=fast ${copy_options[$1]-} -d '$login'"
	run_hook customize "$1"
	on "$1" "systemctl start $unit"
}

# The client logs in for each write, and SCRAM would double its processor time.
create_cluster() {
	local strategy='strategy file_copy'
	((version >= 15)) || strategy=''
	on node1 "systemctl start $unit"
	[[ $replicator = postgres ]] || administer node1 "create user $replicator replication"
	administer node1 "alter user $replicator password 'Rep1ica';
		set password_encryption = md5;
		create user shop password 'Cl1ent' in role pg_monitor;
		create database shop owner shop $strategy;"
	# The checkpoint of one copy could remove WAL that the other one needs.
	administer node1 "select from pg_create_physical_replication_slot('copies', true)"
	! declare -F create_archive >/dev/null || create_archive
	if ((${#leaves[@]} == 2)); then
		on_each create_replica node2 node3
	elif ((${#leaves[@]} == 1)); then
		create_replica node2
		create_replica node3
	fi
	administer node1 'set role shop; create table keys (key text primary key)' shop
}

create_data() {
	ask node1 "create table orders ${orders_options-} as select generate_series(1, 1000) as id; ${more_data-}"
	within 30 cluster_works
	administer node1 "select from pg_drop_replication_slot('copies')"
	[[ ${server_settings[*]} != *'archive_mode = on'* ]] || take_backup
}

# The backup has no WAL, so its restore needs each file of the archive.
take_backup() {
	as_postgres node1 "$bin/pg_basebackup -p $port -D /var/tmp/backup -Ft -X none --checkpoint=fast --no-sync"
	mkdir "$work/backup"
	on node1 'tar -C /var/tmp/backup -c . && rm -r /var/tmp/backup' | tar -C "$work/backup" -x
}

create_site() {
	local node
	{
		printf '%s\n' 'site: shop' nodes:
		for node in "${writable[@]}"; do echo "  $node: { ssh: deploy@$node, address: $(address "$node") }"; done
		printf '%s\n' clusters: '  postgresql: { system: postgresql, members: [node1, node2, node3] }'
	} >"$work/site.yaml"
}

open_cluster() { :; }

describe_cluster() {
	local node
	for node in $(list_running); do
		echo "--- $node"
		on "$node" "ls -l $data $data/..; cat $data/postgresql.auto.conf
			tail -n 40 /var/log/postgresql/*$version-main.log $data/log/*; journalctl -u $unit -o cat -n 40"
	done
}
