# shellcheck shell=bash disable=SC2154,SC2034
# The newest pgBackRest that Debian has. Since 2.55, a restore checks the backup against the timelines of the archive.
# Source: https://pgbackrest.org/release.html
needs_tool=pgbackrest
settings() { pgbackrest_release=newest; }
