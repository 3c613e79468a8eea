# shellcheck shell=bash disable=SC2154,SC2034
# node3 replays each commit with a delay.
# Source: https://www.postgresql.org/docs/15/runtime-config-replication.html#GUC-RECOVERY-MIN-APPLY-DELAY
kind=supported
needs=replicas
group=topology
settings() { delayed=node3; }
customize() { [[ $1 != node3 ]] || as_postgres node3 "echo \"recovery_min_apply_delay = '2s'\" >>$data/postgresql.auto.conf"; }
verify() { expect 2s ask node3 'show recovery_min_apply_delay'; }
