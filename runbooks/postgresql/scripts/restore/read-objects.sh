#!/bin/sh
# Prints as JSON the databases, unlogged tables, subscriptions and logical slots of this running member. It changes nothing.
set -e
. ./../lib/session.sh # include
. ./../lib/objects.sh # include

export PGCONNECT_TIMEOUT=5
add_objects query
[ -z "${HAS_DUMPS-}" ] || add_rows query 1000
finish 0
