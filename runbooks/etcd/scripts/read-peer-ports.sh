#!/bin/sh
# Reads lines "NAME URL", and prints as JSON for each name whether its peer port accepts a connection from this machine.
# shellcheck disable=SC2154 # the included files set variables
. ./lib/member.sh # include
. ./lib/reach.sh # include

answers=$(while read -r other other_url; do
  {
    accepts_connection "$peer_ca" "$peer_cert" "$peer_key" "$other_url" && is_open=true || is_open=false
    echo "$(quote "$other"): $is_open"
  } &
done; wait)
echo "{$(printf '%s\n' "$answers" | paste -sd ,)}"
