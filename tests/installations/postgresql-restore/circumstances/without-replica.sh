# shellcheck shell=bash disable=SC2154,SC2034
# The server has no replica.
# Source: https://pgbackrest.org/user-guide.html#quickstart
# installation.sh reads the name of this file, because the traits depend on it.
