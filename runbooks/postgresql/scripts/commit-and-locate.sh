#!/bin/sh
# Checks that this primary can commit a write, and prints the position of its WAL afterwards.
set -- -c "select 'The WAL ends at ' || pg_catalog.pg_current_wal_flush_lsn()"
. ./commit.sh # include
