#!/bin/sh
# Checks that the finished side copy can still replace production. During a break, it can vanish or lose its timeline.
set -e
. ./lib/promotion.sh # include

check_finished_copy
[ "$number" -gt "$HIGHEST_TIMELINE" ] && ! is_timeline_taken "$number" ||
  fail "Another server has begun the timeline $number since quorate made the side copy. Start this runbook again"
