# shellcheck shell=bash disable=SC2154,SC2034
# The replay of node3 was paused for a dump, and not resumed.
# Source: https://www.postgresql.org/docs/15/functions-admin.html#FUNCTIONS-RECOVERY-CONTROL
kind=faulty
needs=replicas
group=restart
named='paused its replay.*node3'
spoil() { administer node3 'select from pg_wal_replay_pause()'; }
remedy() { ! is_running node3 || administer node3 'select pg_wal_replay_resume() where pg_is_in_recovery()'; }
