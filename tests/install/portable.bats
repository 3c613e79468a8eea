#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# Tests the portable file on machines without libraries, and the errors of the normal program on these machines.

load install

setup() { cd "$BATS_TEST_TMPDIR" || return; }

# Turns the working folder into a root folder with the portable file and a runbook. The runbook requests a URL.
new_root() {
	need_namespaces
	mkdir -p etc tmp dev stdlib/web/actions
	cp "$portable" quorate
	touch dev/null
	echo 'site: empty' >site.yaml
	echo 'nodes: { node1: {} }' >>site.yaml
	cat >stdlib/web/actions/get.lua <<-'END'
		return action { summary = "Request a URL", inputs = { url = { type = "string" } }, changes = list {}, on_unknown = "again", effect = function() end,
		  run = function(ctx, with)
		    local answer = ctx.http { url = with.url }
		    if not answer.ok then ctx.fail(answer.failure .. ": " .. answer.message) end
		  end }
	END
	echo '{ runbook: get, version: 1.0.0, title: Get, steps: [{ id: get, uses: web.get, with: { url: "https://engine.test:4433/" } }] }' >get.yaml
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=engine.test -keyout key.pem -out cert.pem 2>/dev/null
	echo '127.0.0.1 engine.test' >zone
	echo 'nameserver 127.0.0.1' >etc/resolv.conf
}

# Runs the runbook in the root folder. A private network has a name server and a TLS server. The file `opened` lists the files that quorate tried to open.
request() {
	timeout 300 unshare --net --pid --kill-child --mount-proc bash -ec '
		ip link set lo up
		dnsmasq --no-daemon -C /dev/null --no-resolv --no-hosts -H "$PWD/zone" --local=/test/ --bind-interfaces -a 127.0.0.1 >/dev/null 2>&1 &
		openssl s_server -quiet -www -accept 127.0.0.1:4433 -cert cert.pem -key key.pem >/dev/null 2>&1 &
		until (($(ss -Hlntu | wc -l) == 3)); do ((SECONDS < 60)); sleep 0.5; done
		strace -f -e trace=openat,chroot -o trace env -u USER -u SUDO_USER chroot . /quorate run get.yaml --site site.yaml --library . --store sqlite:journal.db --yes
		sed "1,/chroot(/d" trace >opened'
}

# check_archive PROGRAM FILE: succeeds if the program can read the archive to its end.
check_archive() {
	cat >archive.yaml <<-END
		{ runbook: archive, version: 1.0.0, title: Read, state: { backup: { probe: docker.archive, with: { file: $2 } } },
		  preconditions: [{ check: state.backup.readable, message: "\${{ state.backup.why }}" }], steps: [{ id: end, command: [./quorate, --version] }] }
	END
	chroot . "$1" plan archive.yaml --site site.yaml
}

@test "the file is static, and has at most 16 MiB" {
	size=$(stat -c %s "$portable")
	echo "# Figure: the portable file has $size bytes" >&3
	((size <= 16 * 1024 * 1024))
	run -0 readelf -ld "$portable"
	[[ $output != *@(INTERP|NEEDED)* ]]
}

@test "in empty Debian 12 and 13 systems, a rehearsal has the same output as with the normal program" {
	for version in 12 13; do
		new_debian $version
		cp "$portable" "$shared"
		in_debian grep -q "^$version\." /etc/debian_version
		run -0 in_debian env LC_ALL=C.UTF-8 /mnt/quorate "${rehearsal[@]}"
		same "$output" "$QUORATE" "${rehearsal[@]}"
	done
}

@test "a certificate is only accepted with a CA file, at the paths of Debian, RHEL, SUSE and Alpine" {
	new_root
	run -1 request
	[[ $output = *'tls: '* ]]
	for file in ssl/certs/ca-certificates.crt pki/tls/certs/ca-bundle.crt ssl/ca-bundle.pem ssl/cert.pem; do
		install -D cert.pem "etc/$file"
		request
		rm "etc/$file"
	done
}

@test "host names and users are found without the shared libraries that the machine's settings name" {
	new_root
	install -D cert.pem etc/ssl/cert.pem
	printf '%s\n' 'hosts: myhostname resolve files dns' 'passwd: sss files' >etc/nsswitch.conf
	printf '%s\n' 'openssl_conf = a' '[a]' 'providers = b' '[b]' 'fips = c' '[c]' 'activate = 1' | install -D /dev/stdin usr/lib/ssl/openssl.cnf
	echo 'night-shift:x:0:0::/:/bin/sh' >etc/passwd
	request
	run -1 grep -F .so opened
	: >zone
	echo '127.0.0.1 engine.test' >etc/hosts
	request
	grep -q night-shift <(./quorate export last --site site.yaml --store sqlite:journal.db)
}

@test "archives are checked without libraries, also with names that are not ASCII" {
	new_root
	git init -q content
	seq 10000 >content/größe
	commit_all content
	git -C content archive -o ../good.zip HEAD
	tar --format=pax -czf good.tar.gz content/größe
	head -c 5000 good.tar.gz >cut.tar.gz
	check_archive /quorate good.zip
	check_archive /quorate good.tar.gz
	run -4 check_archive /quorate cut.tar.gz
}

@test "without libcurl and libarchive, the first line of the normal program's error names the package" {
	new_root
	cp "$QUORATE" normal
	LD_LIBRARY_PATH=/lib/$(uname -m)-linux-gnu ldd normal | grep -oE '/\S+' | xargs cp -L --parents -t .
	echo '{ site: one, nodes: { node1: { engine: "unix:///none.sock" } } }' >one.yaml
	for words in {diagnose,unlock,'plan swarm/recover-quorum'}' --site one.yaml' 'new site - --from unix:///none.sock'; do
		# shellcheck disable=SC2086 # several words
		run -9 chroot . /normal $words
		[[ ${lines[0]} = *'install the package libcurl4'* ]]
	done
	tar -cf good.tar zone
	run -4 check_archive /normal good.tar
	[[ ${lines[0]} = *libarchive13* ]]
	same 'libcurl4 libarchive13 libssl3 libsodium23' xargs < <(chroot . /normal --version | grep -oP 'install the package \K\w+')
	chroot . /normal "${rehearsal[@]}"
}

instructions() {
	valgrind --tool=callgrind --callgrind-out-file=counts "$1" check swarm/recover-quorum >/dev/null 2>&1 && sed -n 's/^summary: //p' counts
}

@test "check needs at most 2 % more instructions than with the normal program" {
	normal=$(instructions "$QUORATE")
	static=$(instructions "$portable")
	echo "# Figure: check swarm/recover-quorum needs $static instructions with the portable file, and $normal with the normal program" >&3
	((static > 0 && static * 100 <= normal * 102))
}
