#!/bin/sh
# Takes the working folder of PURPOSE for this run, and removes what an earlier run has left there.
# shellcheck source-path=SCRIPTDIR/lib
set -e
. ./lib/leftovers.sh # include

claim_work
