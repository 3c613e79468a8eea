#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2034,SC2016
# One `quorate repair` recovers etcd, PostgreSQL and an application that needs both. The primary's host is lost, and the
# application has stopped. When no runbook is left, the operator provides an empty machine.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../etcd/etcd
load ../primary
load ../postgresql/postgresql
load ../repair

setup_file() { lab_claim "$QUORATE"; }
setup() {
	local node
	lab_need
	hosts_up 3 pg_createcluster etcd etcdctl
	lab_need
	ETCD_PROGRAMS='' true_facts=lost:node1 shared='ETCD_PROGRAMS version name port config data'
	for node in $(hosts); do configure_etcd "$node"; done
	each 'systemctl enable --quiet --now --no-block etcd'
	install_cluster
	install_shop
	until_ 10 all_have "$(contents node1)"
	power_off node1
	on node3 systemctl stop shop
	until_ 20 same 'down alone alone' roles
}

configure_etcd() {
	etcd_install "$1" "ETCD_INITIAL_CLUSTER=node1=$(peer_of node1),node2=$(peer_of node2),node3=$(peer_of node3)"
}

# The application starts only if it can write to both systems.
install_shop() {
	local servers
	servers=$(address_of node3),$(address_of node2),$(address_of node1)
	sql node1 'grant insert on entries to replicator'
	on node3 install /dev/stdin /usr/local/bin/shop <<-END
		#!/bin/sh -e
		etcdctl put shop/\$INVOCATION_ID started
		psql -c "insert into entries values ('shop/\$INVOCATION_ID')" \
			'host=$servers dbname=postgres user=replicator password=s3cret target_session_attrs=read-write connect_timeout=3'
	END
	printf '%s\n' '[Service]' ExecStartPre=/usr/local/bin/shop 'ExecStart=/bin/sleep infinity' |
		on node3 'cat >/etc/systemd/system/shop.service'
	until_ 30 ctl node3 endpoint health --cluster
	on node3 systemctl start shop
	mkdir -p "$QUORATE_LAB/runbooks"
	cat >"$QUORATE_LAB/runbooks/start-shop.yaml" <<-'END'
		title: Start the shop
		steps: [{ on: node3, become: true, command: [systemctl, start, shop], repeatable: true }]
	END
	cat >>"$QUORATE_LAB/site.yaml" <<-'END'
		library: [runbooks]
		clusters:
		  app:
		    needs: [registry, orders]
		    kind: primary
		    members: [node3]
		    on: ${{ item }}
		    command: [systemctl, show, --value, -p, ActiveState, shop]
		    leads: stdout:match("^active")
		    follows: "false"
		    down: stdout:match("inactive") or stdout:match("failed")
		    repair: start-shop
		  registry: { system: etcd, members: [node1, node2, node3] }
		  orders: { system: postgresql, members: [node1, node2, node3] }
	END
}

provide_machine() {
	mkdir "$BATS_TEST_TMPDIR/provided" && "$lab" wipe node1 && power_on node1 && configure_etcd node1 || return
	on node1 "cd /; pg_createcluster --port $port $version $name -- --no-sync >/dev/null; rm -r $data/*; systemctl daemon-reload"
	on node2 "tar -C $config -c pg_hba.conf conf.d" | on node1 "tar -C $config -x"
}

decide() {
	[[ $1 = *'Look again'* ]] || { echo -; return; }
	entry "$1" 'show the plan' || { provide_machine >&2 && entry "$1" 'Look again'; }
}

is_recovered() {
	same $'postgresql/failover 0\nstart-shop 0' head -n 2 < <(rounds)
	# The first look after the start of node1 can still miss it for one of the clusters.
	same $'etcd/replace 0\npostgresql/rejoin 0' sort < <(rounds | tail -n +3)
	same active on node3 systemctl is-active shop
	agree node1 node2 node3
	same 2 count ctl node1 get shop/ --prefix --keys-only --consistency s
	led_by node2 || led_by node3
	same 102 count entries node1
	all_have "$(contents node1)"
}

@test "a repair ends the outages, then restores the redundancy, and continues after each kill -9" {
	quorate_as forecast repair --dry-run
	says forecast '^ROUND 1 +postgresql/failover'
	says forecast '^ROUND 2 +start-shop'
	repair_start 1
	kill_in 1 postgresql/failover .
	repair_start 2
	kill_in 2 etcd/replace .
	repair_start 3
	repair_ends 3
	is_recovered
}
