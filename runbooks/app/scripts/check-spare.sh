#!/bin/sh
# A machine without containers cannot start the application at a boot.
set -e
. ./lib/machine.sh # include

containers=$(list_containers)
[ -z "$containers" ] || fail "This machine has got containers of $APP since the plan. Run diagnose"
