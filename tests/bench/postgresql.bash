# shellcheck shell=bash disable=SC2154
# Three PostgreSQL members on lab hosts, for the benchmarks. The caller sets $lab, $net and $bin, and defines `on`.

version=$(basename "${bin%/bin}")
unit=postgresql@$version-main data=/var/lib/postgresql/$version/main config=/etc/postgresql/$version/main

as_postgres() { on "$1" 'runuser -u postgres -- sh -e' <<<"$2"; }
sql() { on "$1" "runuser -u postgres -- $bin/psql -XAtq -v ON_ERROR_STOP=1" <<<"$2"; }

# await_replicas PRIMARY
await_replicas() {
    for _ in $(seq 120); do
        [ "$(sql "$1" "select count(*) from pg_stat_replication where state = 'streaming'")" != 2 ] || return 0
        sleep 0.5
    done
    echo "node$1 does not have two replicas"
    exit 2
}

install_member() {
    on "$1" "pg_createcluster $version main -- --no-sync >/dev/null && systemctl enable -q postgresql"
    printf '%s\n' "listen_addresses = '*'" 'wal_log_hints = on' 'wal_keep_size = 64MB' | on "$1" "cat >$config/conf.d/bench.conf"
    printf 'host %s\n' "replication,postgres replicator $net.0/24 scram-sha-256" "replication,repmgr repmgr $net.0/24 trust" \
        "postgres shop $net.254/32 trust" | on "$1" "cat >>$config/pg_hba.conf"
    [ "$1" = 1 ] || as_postgres "$1" "rm -r $data; PGPASSWORD=bench $bin/pg_basebackup -D $data -R -N -c fast \
        -d 'host=$net.1 user=replicator application_name=node$1'"
    on "$1" "systemctl daemon-reload; systemctl start $unit"
    [ "$1" != 1 ] || sql 1 "create user replicator replication password 'bench'; create user shop;
        create table orders (id int); grant all on orders to shop"
}

# Starts the lab with node1 as the primary, and writes site.yaml. The settings of the cluster are its last lines.
create_cluster() {
    local node
    "$lab" up 3 --hosts >/dev/null
    printf '%s\n' 'site: bench' 'nodes:' >site.yaml
    for node in 1 2 3; do
        install_member "$node"
        echo "  node$node: { ssh: -F $QUORATE_LAB/ssh_config deploy@node$node, address: $net.$node }" >>site.yaml
    done
    printf '%s\n' 'clusters:' '  orders:' '    system: postgresql' '    members: [node1, node2, node3]' >>site.yaml
    await_replicas 1
}
