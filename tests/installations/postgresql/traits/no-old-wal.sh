# shellcheck shell=bash disable=SC2154,SC2034
# The servers keep no old WAL, which is the default. With an archiver, even a reboot could leave a replica behind.
# Source: https://www.postgresql.org/docs/15/runtime-config-replication.html#GUC-WAL-KEEP-SIZE
kind=supported
needs=own-archive
group=helper
settings() { server_settings+=('wal_keep_size = 0'); }
