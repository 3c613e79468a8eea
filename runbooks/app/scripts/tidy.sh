#!/bin/sh
set -e
. ./lib/leftovers.sh # include

find_folders
owns_work || exit 0
enter_work
remove_leftovers
