#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The runbooks for PgBouncer, as the page of the system prints them. PgBouncer runs on node2, and a client writes through it.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

acknowledged=$BATS_FILE_TMPDIR/acknowledged errors=$BATS_FILE_TMPDIR/errors

setup() {
	command -v pgbouncer >/dev/null || skip 'pgbouncer is missing (make deps-lab installs it)'
	postgresql_reset
	copy_runbooks
	write_site 'postgresql: { system: postgresql, members: "${{ site.groups.hosts }}", confirm: 1s, repair: pgbouncer/failover }'
	echo 'library: [runbooks]' >>"$QUORATE_SITE"
	install_pgbouncer
	truncate -s 0 "$acknowledged" "$errors"
	rm -f "$BATS_FILE_TMPDIR/enough"
	meanwhile write_always
	await_writes
}

copy_runbooks() {
	local file
	mkdir -p "$QUORATE_LAB/runbooks/pgbouncer"
	for file in move failover switchover; do
		sed -n "/^# local.pgbouncer.$file.yaml\$/,/^\`\`\`/p" "$root/runbooks/postgresql/README.md" |
			sed '$d; s/on: proxy/on: node2/' >"$QUORATE_LAB/runbooks/pgbouncer/$file.yaml"
	done
}

install_pgbouncer() {
	sql node1 "create user shop password 'Cl1ent'; grant all on entries to shop"
	admit_shop
	on node2 sh -e <<-SH
		cd /etc/pgbouncer
		chown postgres .
		printf '"%s" "%s"\n' shop Cl1ent postgres Adm1n >userlist.txt
		printf '%s\n' 'listen_addr = *' 'auth_type = scram-sha-256' 'admin_users = postgres' 'pool_mode = transaction' \
			'%include /etc/pgbouncer/primary.ini' >>pgbouncer.ini
		runuser -u postgres -- sh -c 'umask 077; echo "*:6432:pgbouncer:postgres:Adm1n" >>~/.pgpass
			printf "[databases]\n* = host=$(address_of node1)\n" >primary.ini'
		systemctl start pgbouncer
	SH
}

write_always() {
	local round=0
	until [[ -e $BATS_FILE_TMPDIR/enough ]]; do
		round=$((round + 1))
		! PGPASSWORD=Cl1ent timeout 100 psql -Xqw -h "$(address_of node2)" -p 6432 -U shop postgres \
			-c "insert into entries values ('$round')" 2>>"$errors" || echo "$round" >>"$acknowledged"
		sleep 0.1
	done
}

has_writes() { (($(wc -l <"$acknowledged") >= $1)); }
await_writes() { until_ 30 has_writes $(($(wc -l <"$acknowledged") + 3)); }

# keeps_writes PRIMARY
keeps_writes() {
	await_writes
	touch "$BATS_FILE_TMPDIR/enough"
	until_ 10 test ! -e "$BATS_FILE_TMPDIR/meanwhile.pid"
	led_by "$1"
	same '' eval "entries $1 | grep -vxFf - $acknowledged"
}

@test "no query fails in a switchover" {
	type_in 'quorate run pgbouncer/switchover'
	exits "$screen" 0
	keeps_writes node2
	same '' cat "$errors"
}

@test "the clients continue on the old primary after a switchover that has failed" {
	cp -r "$root/runbooks/postgresql" "$QUORATE_LAB/runbooks"
	sed -i 's/-c checkpoint/-c mistake/' "$QUORATE_LAB"/runbooks/postgresql/{*.yaml,scripts/*.sh}
	type_in 'quorate run pgbouncer/switchover'
	exits "$screen" 1
	keeps_writes node1
	same '' cat "$errors"
}

@test "repair moves the clients after a crash" {
	crash node1
	type_in 'quorate repair --yes --approve pgbouncer/failover --approve postgresql/rejoin'
	exits "$screen" 0
	keeps_writes "$(for node in node2 node3; do [[ $(role $node) != primary ]] || echo $node; done)"
}
