#!/bin/sh
# Stores the result of a comparison for state.sh. The input is one line of JSON.
set -e
. ./lib/server.sh # include
. ./lib/comparison.sh # include
find_server

store_comparison "$(cat)"
