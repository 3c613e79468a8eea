# shellcheck shell=bash disable=SC2154,SC2034,SC2016,SC2317
# The layout of the packages for Red Hat. The settings are in the data folder, and so in the backup.
# Source: https://www.postgresql.org/download/linux/redhat/
kind=supported
group=storage
settings() {
	unit=postgresql-$version data=/var/lib/pgsql/$version/data config=/var/lib/pgsql/$version/data
	create_instance() {
		printf '%s\n' '[Service]' User=postgres "Environment=PGDATA=$data/" "ExecStart=$bin/postgres -D \${PGDATA}" \
			"ExecStartPost=/bin/sh -c 'until $bin/pg_isready -qp $port; do sleep 0.2; done'" \
			'ExecReload=/bin/kill -HUP $MAINPID' KillMode=mixed KillSignal=SIGINT '[Install]' WantedBy=multi-user.target |
			put "$1" "/usr/lib/systemd/system/$unit.service"
		on "$1" "install -d -o postgres -g postgres -m 700 /var/lib/pgsql ${data%/*} $data && systemctl enable --quiet $unit"
		as_postgres "$1" "$bin/initdb -D $data --no-sync --auth-local=peer --auth-host=scram-sha-256 $init_options >/dev/null"
		add_lines "$1" postgresql.conf 'logging_collector = on' "port = $port"
	}
}
