# shellcheck shell=bash disable=SC2154,SC2034
# The operator's machine fails during the restore. QUORATE_KILLS replaces the seed of the moments.
# Source: https://man7.org/linux/man-pages/man7/signal.7.html
settings() { kills='1 2 3'; }
