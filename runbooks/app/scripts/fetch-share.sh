#!/bin/sh
# Fetches what this machine of a stack needs for a restore: its own part, and all images.
set -e
. ./lib/fetch.sh # include

claim_work
fetch_backup
