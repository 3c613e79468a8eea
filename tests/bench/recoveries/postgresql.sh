# shellcheck shell=bash disable=SC2034,SC2154 # ../recovery shares the variables
# The machine of the primary is off, and two replicas run.

silent_node=1 writable=$net.1
bin=$(dirname "$(printf '%s\n' /usr/lib/postgresql/*/bin/pg_ctl | sort -V | tail -n 1)")
# shellcheck source=tests/bench/postgresql.bash
. "$here/postgresql.bash"

set_up() { create_cluster; }

cause_loss() {
    "$lab" kill node1
    "$lab" cut node1
    writable=$net.2,$net.3
}

write_once() {
    timeout 0.5 "$bin/psql" -Xqw -c 'insert into orders values (1)' \
        -d "host=$writable user=shop dbname=postgres sslmode=disable target_session_attrs=read-write"
}

ask() { remote deploy "$1" "sudo -u postgres $bin/psql -XAtq -v ON_ERROR_STOP=1" <<<"$2"; }

# https://www.postgresql.org/docs/15/warm-standby-failover.html
with_manual() {
    local position="select pg_last_wal_receive_lsn() - '0/0'" new=2 other=3
    (($(ask 2 "$position") >= $(ask 3 "$position"))) || new=3 other=2
    ask "$new" 'select pg_promote()'
    ask "$other" "alter system set primary_conninfo = 'host=$net.$new user=replicator password=bench'; select pg_reload_conf()"
}

with_quorate() {
    ! "$is_hasty" || echo '    confirm: 1ms' >>site.yaml
    quorate repair --attest node1 --approve postgresql/failover --yes || [ $? = 1 ] # node1 stays a fault
}

count_replicas() { sql "$1" "select count(*) from pg_stat_replication where state = 'streaming'"; }
is_whole() { (($(count_replicas 2) + $(count_replicas 3) == 1)); }
