# shellcheck shell=bash disable=SC2034,SC2154
# install.bash: functions for the tests of the installation.

bats_require_minimum_version 1.5.0
load ../lab/scenario

portable=$root/build/portable/quorate
package=$root/build/quorate.deb
rehearsal=(rehearse swarm/recover-quorum --world swarm/worlds/lost-quorum.yaml --attest 'node2,node3' --yes)
unset MAKEFLAGS MAKELEVEL

need_namespaces() { unshare --mount --net --pid --fork true 2>/dev/null || skip "this test needs root and namespaces"; }

# new_debian VERSION: chooses a new minimal system for in_debian. The folder $shared is /mnt in that system.
new_debian() {
	need_namespaces
	debian=$1 shared=$BATS_TEST_TMPDIR/debian$1/shared
	mkdir -p "$shared"
}
in_debian() { "$root/tests/install/debian" exec "$debian" "${shared%/*}" "$@"; }

commit_all() { git -C "$1" add -A && git -C "$1" -c user.name=test -c user.email=test@example.org commit -qm test; }

# copy_sources DIR: creates a git repository with the sources, including changes that are not committed.
copy_sources() {
	git init -q "$1"
	tar -C "$root" -c --exclude=./build --exclude=./.git . | tar -C "$1" -x --no-same-owner
	commit_all "$1"
}
