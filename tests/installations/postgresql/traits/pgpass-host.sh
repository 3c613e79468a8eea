# shellcheck shell=bash disable=SC2154,SC2034
# Only the replicas have a ~/.pgpass, and its line names the present source.
# Source: https://www.postgresql.org/docs/15/libpq-pgpass.html
kind=faulty
needs=replicas
group='login access'
named='password.*\.pgpass|\.pgpass.*password'
settings() { password_option=''; }
write_pgpass() { as_postgres "$1" "umask 077; echo '$2:$port:*:$replicator:Rep1ica' >~/.pgpass"; }
prepare() { [[ -z ${upstream[$1]-} ]] || write_pgpass "$1" "$(address "${upstream[$1]}")"; }
remedy() { for_members write_pgpass '*'; }
