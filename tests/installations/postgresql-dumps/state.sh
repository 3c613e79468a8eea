# shellcheck shell=bash disable=SC2154
# shellcheck source=../postgresql/state.sh
. "$here/postgresql/state.sh"
