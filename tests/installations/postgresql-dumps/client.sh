# shellcheck shell=bash disable=SC2154
# shellcheck source=../postgresql/client.sh
. "$here/postgresql/client.sh"
