#!/usr/bin/env bats
# shellcheck disable=SC2154
# Each test installs quorate in a minimal Debian system. The installed program must recover a real swarm.

load install

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

as_operator() { in_debian setpriv --reuid 1000 --regid 1000 --clear-groups env -C /home/operator HOME=/home/operator "$@"; }

# A user with an empty home folder recovers a swarm that has lost one of its two managers. quorate reaches the survivor with TLS.
recovers() {
	lab_up 2
	"$lab" kill node1
	cp -r "$QUORATE_LAB/tls" "$shared"
	grep -v '^store:' "$QUORATE_LAB/site.yaml" >"$shared/site.yaml"
	chmod -R a+rX "$shared"
	in_debian install -d -o 1000 -g 1000 /home/operator
	same "" as_operator ls -A
	until_ 60 no_quorum node2
	as_operator quorate run swarm/recover-quorum --site /mnt/site.yaml --attest node1 --yes --input autolock=off "${quick[@]}"
	one_leader
	same "" ghosts
	as_operator quorate show last --site /mnt/site.yaml
	"$lab" down
}

from_package() {
	new_debian "$1"
	cp "$package" "$shared"
	in_debian sh -ec 'cd /mnt; apt-get -qq update; apt -qq install -y --no-install-recommends ./quorate.deb' >/dev/null
	run -0 in_debian quorate --version
	[[ $output != *'cannot load'* ]]
	recovers
	in_debian dpkg --purge quorate
	same "" in_debian find /usr -name '*quorate*'
}

# -O0 saves time. builds.bats tests the optimizers.
from_git() {
	new_debian "$1"
	copy_sources "$shared/origin"
	in_debian sh -ec 'apt-get -qq update; apt-get -qq install -y --no-install-recommends git make >/dev/null
		git clone -q file:///mnt/origin /root/quorate; cd /root/quorate; make deps; make install CFLAGS=-O0; rm -r /root/quorate'
	in_debian quorate --version | grep -Ex "  commit +$(git -C "$shared/origin" rev-parse --short=12 HEAD)"
	recovers
}

@test "Debian 12: the package recovers a swarm" { from_package 12; }
@test "Debian 13: the package recovers a swarm" { from_package 13; }
@test "Debian 12: a build from a git URL recovers a swarm" { from_git 12; }
@test "Debian 13: a build from a git URL recovers a swarm" { from_git 13; }
