#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system postgresql on real servers: several instances on a host, other layouts, and other managers.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

footprint() { each "cat $data/postmaster.pid $data/postgresql.auto.conf; systemctl cat $unit" | md5sum; }

@test "a failover of one cluster leaves the other one on the same hosts alone" {
	instance second 5433
	install_cluster
	type_in 'quorate diagnose'
	exits "$screen" 1
	names "$screen" 'several instances'
	write_site 'orders: { system: postgresql, members: "${{ site.groups.hosts }}", with: { port: 5432 } }' \
		'billing: { system: postgresql, members: "${{ site.groups.hosts }}", with: { port: 5433 } }'
	is_healthy
	local before
	before=$(instance main 5432; footprint)

	lose_primary_now
	repair failover
	[[ ${proposed[*]} = *'--cluster billing'* ]]
	repair rejoin
	works node2
	is_healthy

	instance main 5432
	same "$before" footprint
	kept=$(contents node1)
	works node1
}

# As in the packages for Red Hat, the settings are in the data folder, and the unit names this folder.
use_own_unit() {
	on "$1" sh -e <<-SH
		systemctl stop $unit
		cat $config/conf.d/lab.conf >$data/postgresql.conf
		mv $config/pg_hba.conf $config/pg_ident.conf $data
		rm -r /etc/postgresql/*
		printf '%s\n' '[Service]' Type=notify User=postgres Environment=PGDATA=$data KillMode=mixed KillSignal=SIGINT \
			'ExecStart=$bin/postgres -D \${PGDATA}' '[Install]' WantedBy=multi-user.target >/etc/systemd/system/database.service
		systemctl enable --quiet --now database
	SH
}

@test "a unit of the site is found, also after its data folder and settings are lost" {
	for node in $(hosts); do use_own_unit "$node"; done
	unit=database
	until_ 30 led_by node1
	is_healthy
	lose_primary_now
	repair failover
	run ! on node1 systemctl start database
	on node1 "rm -r $data"
	repair rejoin
	works node2
	is_healthy
}

@test "a password with special characters reaches the old primary, and no output" {
	sql node1 "alter user replicator password 'pa ''s\\s@w0rd'"
	configure node2 "primary_conninfo = 'postgresql://replicator:pa%20%27s%5Cs%40w0rd@$(address_of node1)/?application_name=node2'"
	configure node3 "primary_conninfo = \$\$host=$(address_of node1) user=replicator password='pa \\'s\\\\s@w0rd'\$\$"
	until_ 30 led_by node1
	kept=$(contents node1)
	for node in node2 node3; do
		type_in "quorate run postgresql/switchover --input new=$node"
		exits "$screen" 0
		works "$node"
	done
	run ! grep -ra w0rd "$BATS_FILE_TMPDIR"/*.out "$QUORATE_LAB"/journal.db*
}

install_managers() {
	local packages
	[[ ! ${POSTGRESQL_VERSION-} ]] || skip "Debian's repmgr is built for the machine's own server"
	packages=$("$root/tests/lab/postgresql-packages" managers) || skip 'Patroni and repmgr cannot be downloaded'
	each "for file in $packages/*.deb; do dpkg-deb --fsys-tarfile \$file | tar -C / -x --keep-directory-symlink; done"
}

# is_left_to MANAGER: diagnose names the manager, and a failover changes nothing.
is_left_to() {
	type_in 'quorate diagnose'
	says "$screen" "$1"
	says_not "$screen" 'postgresql/(failover|rejoin)'
	refused managed 'down alone alone' --input new=node2 --attest node1
	names "$screen" "$1"
}

@test "under repmgrd, no member is promoted, also when the primary's host is dead" {
	install_managers
	sql node1 'create user repmgr superuser'
	for node in $(hosts); do
		configure "$node" 'shared_preload_libraries = repmgr'
		on "$node" "echo 'host postgres repmgr samenet trust' >>$config/pg_hba.conf; systemctl restart $unit"
		printf '%s\n' "node_id=${node#node}" "node_name=$node" "data_directory='$data'" failover=automatic reconnect_attempts=600 \
			"conninfo='host=$(address_of "$node") user=repmgr dbname=postgres connect_timeout=2'" replication_user=replicator \
			"promote_command='repmgr standby promote'" "follow_command='repmgr standby follow'" |
			on "$node" 'cat >/etc/repmgr.conf'
	done
	until_ 30 led_by node1
	on node1 "cd /; runuser -u postgres -- $bin/repmgr primary register"
	for node in node2 node3; do until_ 10 on "$node" "cd /; runuser -u postgres -- $bin/repmgr standby register --wait-sync"; done
	type_in 'quorate diagnose'
	says_not "$screen" repmgrd
	each "systemd-run --quiet --uid=postgres --unit=repmgr-daemon $bin/repmgrd --daemonize=false"
	power_off node1
	until_ 20 same 'down alone alone' roles
	is_left_to repmgrd
}

@test "under Patroni, no member is promoted, also when Patroni is stopped and the primary is down" {
	install_managers
	local store
	store=$(address_of node3):2379
	on node3 "systemd-run --quiet --unit=store etcd --enable-v2 --data-dir /tmp/store --listen-client-urls http://$store \
		--advertise-client-urls http://$store"
	for node in $(hosts); do
		on "$node" 'cat >/etc/patroni.yaml' <<-END
			scope: lab
			name: $node
			etcd: { host: "$store" }
			restapi: { listen: "$(address_of "$node"):8008", connect_address: "$(address_of "$node"):8008" }
			bootstrap: { dcs: { loop_wait: 2, postgresql: { use_slots: false } } }
			postgresql:
			  { listen: "*:5432", connect_address: "$(address_of "$node"):5432", data_dir: $data, config_dir: $config,
			    bin_dir: $bin, use_unix_socket: true, pgpass: /tmp/pgpass,
			    authentication: { superuser: { username: postgres }, replication: { username: replicator, password: s3cret } } }
		END
		on "$node" 'systemd-run --quiet --uid=postgres --unit=manager -p KillSignal=SIGKILL patroni /etc/patroni.yaml'
		until_ 30 on "$node" "test -e $config/postgresql.base.conf"
	done
	refuses manager postgresql/switchover
	refusal_names Patroni
	each 'systemctl stop manager'
	each "systemctl start $unit"
	until_ 30 led_by node1
	lose_primary_now
	is_left_to Patroni
}

# The kubelet puts each pod into a control group below kubepods.
@test "a server in a pod is left to Kubernetes" {
	each "systemctl stop $unit; mv /etc/postgresql /etc/pod"
	on node2 "systemd-run --quiet --uid=postgres --slice=kubepods $bin/postgres -D $data --config-file=/dev/null \
		--hba-file=/etc/pod/$version/main/pg_hba.conf --ident-file=/dev/null"
	until_ 20 same 'down alone down' roles
	type_in 'quorate diagnose'
	exits "$screen" 1
	says "$screen" Kubernetes
}
