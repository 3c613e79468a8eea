# shellcheck shell=bash disable=SC2154,SC2034
# ALTER SYSTEM has changed only the primary, because settings are not replicated.
# Source: https://www.postgresql.org/docs/15/sql-altersystem.html
kind=faulty
needs=replicas
named='node[23].*idle_in_transaction_session_timeout'
set_timeout() { ! is_running "$1" || administer "$1" "alter system set idle_in_transaction_session_timeout = '5min'"; }
spoil() { set_timeout node1 && reload_server node1; }
remedy() { for_members apply_printed postgresql.conf 'idle_in_transaction_session_timeout = ' && for_members reload_server; }
