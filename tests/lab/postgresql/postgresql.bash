# shellcheck shell=bash disable=SC2154,SC2034
# postgresql.bash: real servers for primary.bash. node2 uses a slot, and node3 uses none. Only the replicas know the password.
#
# QUORATE_LAB_PRODUCTS=postgresql-17 selects a server of postgresql-packages. The default is the machine's own server.

version=$(find /usr/lib/postgresql -mindepth 1 -maxdepth 1 -printf '%f\n' 2>/dev/null | sort -n | tail -n 1)
[[ ${QUORATE_LAB_PRODUCTS-} != postgresql-* ]] || export POSTGRESQL_VERSION=${QUORATE_LAB_PRODUCTS#postgresql-}
version=${POSTGRESQL_VERSION:-$version}
example=postgresql bin=/usr/lib/postgresql/$version/bin

# instance NAME PORT: the functions below act on this instance.
instance() {
	name=$1 port=$2 unit=postgresql@$version-$1
	data=/var/lib/postgresql/$version/$1 config=/etc/postgresql/$version/$1
}
instance main 5432

setup_file() { postgresql_up; }
teardown_file() { lab_close; }
setup() { postgresql_reset; }
teardown() {
	[[ ${BATS_TEST_COMPLETED-}${BATS_TEST_SKIPPED-} ]] ||
		for node in $(hosts); do on "$node" 'tail /var/log/postgresql/*' || true; done
	hosts_evidence
}

# Starts a lab with one healthy cluster, and saves its disks.
postgresql_up() {
	local programs
	export QUORATE_LAB_PRODUCTS=docker
	hosts_up 3 pg_createcluster
	[[ -z $WHY_NOT ]] || return 0
	crash_seed
	if [[ ! -d $bin ]]; then
		programs=$("$root/tests/lab/postgresql-packages" server "$version") ||
			{ "$lab" down; export WHY_NOT="PostgreSQL $version cannot be downloaded"; return; }
		each "ln -s ${programs%/bin} ${bin%/bin}"
	fi
	install_cluster
	cp "$QUORATE_LAB/site.yaml" "$QUORATE_LAB/hosts.yaml"
	"$lab" save
}

postgresql_reset() {
	lab_need
	end_processes
	note_runs
	"$lab" reset
	rm -rf "$QUORATE_LAB"/{journal,second}.db* "$QUORATE_LAB/runbooks"
	write_site 'postgresql: { system: postgresql, members: "${{ site.groups.hosts }}", confirm: 1s }'
	new_desk
	until_ 30 led_by node1
}

# write_site CLUSTER...
write_site() {
	export QUORATE_SITE=$QUORATE_LAB/site.yaml
	{ cat "$QUORATE_LAB/hosts.yaml"; echo clusters:; printf '  %s\n' "$@"; } >"$QUORATE_SITE"
}

# Gives the site its own copy of the system, which a test can change.
copy_system() {
	mkdir "$QUORATE_LAB/runbooks"
	cp -r "$root/runbooks/postgresql" "$QUORATE_LAB/runbooks"
	echo 'library: [runbooks]' >>"$QUORATE_SITE"
}

install_cluster() {
	local node
	for node in $(hosts); do install_server "$node"; done
	until_ 30 led_by node1
	put node1 first
	until_ 10 all_have "$(contents node1)"
}

install_server() {
	local slot=
	[[ $1 != node2 ]] || slot='--create-slot --slot=second'
	on "$1" sh -e <<-SH
		cd /
		pg_createcluster --port $port $version $name -- --no-sync --wal-segsize=1 >/dev/null
		printf '%s\n' "listen_addresses = '*'" 'wal_log_hints = on' 'wal_keep_size = 64MB' 'shared_buffers = 16MB' 'jit = off' \
			'wal_receiver_timeout = 6s' 'wal_retrieve_retry_interval = 1s' >$config/conf.d/lab.conf
		# The programs of conda-forge look for the socket in /tmp.
		[ $version -ge 15 ] || echo "unix_socket_directories = '/var/run/postgresql, /tmp'" >>$config/conf.d/lab.conf
		printf 'host %s replicator samenet scram-sha-256\n' replication postgres >>$config/pg_hba.conf
		if [ $1 != node1 ]; then
			rm -r $data
			runuser -u postgres -- $bin/pg_basebackup -D $data -R -N -c fast $slot \
				-d "host=$(address_of node1) port=$port user=replicator password=s3cret application_name=$1"
		else
			runuser -u postgres -- $bin/pg_checksums --disable --no-sync $data >/dev/null 2>&1 || true
		fi
		systemctl enable --quiet postgresql
		systemctl daemon-reload
		systemctl start $unit
	SH
	[[ $1 != node1 ]] || sql node1 "
		create table entries (name text primary key);
		create user replicator replication password 's3cret';
		grant execute on function pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text),
			pg_read_binary_file(text, bigint, bigint, boolean) to replicator;"
}
sql() { on "$1" "cd /; runuser -u postgres -- $bin/psql -p $port -XAtq -v ON_ERROR_STOP=1" <<<"$2"; }
role() {
	sql "$1" "select case when not pg_is_in_recovery() then 'primary'
		when exists (select from pg_stat_wal_receiver where status = 'streaming') then 'replica' else 'alone' end"
}
source_of() { sql "$1" 'select sender_host from pg_stat_wal_receiver'; }
put() { sql "$1" "insert into entries select '$2/' || generate_series(1, 100)"; }
contents() { sql "$1" "select count(*), md5(string_agg(name, ' ' order by name)) from entries"; }
refuse_client() { on "$1" "sed -i '1i local all all reject' $config/pg_hba.conf; systemctl reload $unit"; }
configure() { sql "$1" "alter system set $2; select from pg_reload_conf()"; }
slots() { sql "$1" "select slot_name, active from pg_replication_slots"; }
copies() { on "$1" "ls -d $data.* 2>/dev/null | sed 's/.*main.//; s/^before-.*/before/'"; }
write() { on "$1" "cd /; timeout 2 runuser -u postgres -- $bin/psql -Xqc \"insert into entries values ('$2')\""; }
entries() { sql "$1" 'select name from entries'; }
as_postgres() { on "$1" "cd /; runuser -u postgres -- $2 </dev/null"; }

# A replica connects again after wal_receiver_timeout, so the server also rejects replicas until its next start or reload.
stop_sending() {
	on node1 "sed -i '1i host replication all all reject' $config/pg_hba.conf"
	sql node1 'select from pg_reload_conf()'
	on node1 "kill -STOP $(sql node1 "select string_agg(pid::text, ' ') from pg_stat_replication") && sed -i 1d $config/pg_hba.conf"
}
await_loss() { until_ 60 same 'down alone alone' roles; }

# await_fault WORD...: diagnose must soon report a fault, and name each word.
await_fault() { until_ 60 reports_fault "$@"; }
reports_fault() { type_in 'quorate diagnose' && exits "$screen" 1 && names "$screen" "$@"; }

# Promotes node3 without the last commits of node1, so that node1 needs a rewind.
fail_over_with_loss() {
	lose_primary process
	type_in 'quorate run postgresql/failover --input patience=0s'
	exits "$screen" 0
}

# Lets the user shop log in from this machine. systemd would ignore a reload while the unit still starts.
admit_shop() {
	local node
	for node in $(hosts); do
		on "$node" "echo 'host postgres shop samenet scram-sha-256' >>$config/pg_hba.conf"
		sql "$node" 'select from pg_reload_conf()'
	done
}
