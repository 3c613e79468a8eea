#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# host.reboot and the password for sudo. quorate logs in as a user whose sudo needs a password. SEED=N selects the random kills.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../crash
load receipts

# The tests search for the word `s3cret`, which no quoting changes.
export PASSWORD='it'\''s a "s3cret" \n $x!' TOKEN=token-s3cret

setup_file() { lab_claim "$QUORATE"; crash_seed; }
teardown_file() { lab_close; }
teardown() { hosts_evidence; }

setup() {
	local node
	fresh_hosts 3
	for node in $(hosts); do on "$node" chpasswd <<<"keeper:$PASSWORD"; done
	write_site keeper env:PASSWORD
	cat >"$book" <<-'END'
		steps:
		  - id: roll
		    for_each: [node1, node2, node3]
		    steps:
		      - { id: reboot, uses: host.reboot, on: "${{ item }}", become: true, timeout: 2m }
		      - id: after
		        on: ${{ item }}
		        become: true
		        shell: echo "$(id -un) $(cat /proc/sys/kernel/random/boot_id)" >>/srv/count/after
	END
}

# write_site USER SOURCE
write_site() {
	local node
	{
		printf '%s\n' 'site: lab' 'store: "sqlite:journal.db"' "sudo: { password: { from: \"$2\" } }" nodes:
		for node in $(hosts); do echo "  $node: { $(site_node "$node" "$1") }"; done
	} >"$QUORATE_LAB/site.yaml"
}

# rebooted_once NAME: each host has rebooted once, and the next step has run once, as root, after the reboot.
rebooted_once() {
	local node
	quorate_end "$1"
	exits "$1" 0
	sleep 2 # for a second reboot to show
	same '2 2 2' boots
	for node in $(hosts); do same "root $(tail -n 1 "$QUORATE_LAB/$node/boots")" on "$node" cat /srv/count/after; done
	no_secret_is_stored
}

no_secret_is_stored() {
	same '' eval 'grep -rla s3cret "$QUORATE_LAB" "$BATS_FILE_TMPDIR"/{home,*.out}'
}

# hold_shutdown NODE: the next shutdown waits for the file `go`, while sshd still accepts logins with the old boot ID.
hold_shutdown() {
	on "$1" systemd-run --quiet --remain-after-exit -p After=lab-sshd.service \
		"-p 'ExecStop=sh -c \"echo yes >/srv/count/stopping; until test -e /srv/count/go; do sleep 0.1; done\"' true"
}

# ---- the lab itself

@test "a reboot of a lab host ends its processes, empties its memory, and cannot reach this machine" {
	local ours
	ours=$(</proc/sys/kernel/random/boot_id)
	same '' eval 'on node1 setpriv --dump | grep sys_boot'
	(((0x$(on node1 'sed -n "s/^CapBnd:\s*//p" /proc/1/status') >> 22 & 1) == 0)) # CAP_SYS_BOOT in linux/capability.h
	on node1 'touch /run/old /dev/shm/old /tmp/old /var/tmp/old; setsid sleep 600 >/dev/null 2>&1 &' 3>&-
	on node1 shutdown -r now
	until_ 20 same '2 1 1' boots
	"$lab" start node1
	same /var/tmp/old on node1 'ls /run/old /dev/shm/old /tmp/old /var/tmp/old 2>/dev/null; pgrep sleep'
	same "$(tail -n 1 "$QUORATE_LAB/node1/boots")" on node1 cat /proc/sys/kernel/random/boot_id
	same 5 count sort -u "$QUORATE_LAB"/node?/boots - <<<"$ours"
}

# ---- reboots

@test "a rolling reboot waits for the new boot ID, also while the old system still answers" {
	hold_shutdown node2
	remember_files
	quorate_start first run "$book" --yes
	once first 120 has_counted node2 stopping
	sleep 8
	"$lab" ssh node2 -l keeper true
	same '2 1 1' boots
	same 0 counted node2 after
	create node2 go
	rebooted_once first
	nothing_is_left
}

@test "kill -9 during each shutdown, and resume after the reboot, before the host goes down, and while it is silent" {
	local node
	for node in $(hosts); do hold_shutdown "$node"; done
	quorate_start first run "$book" --yes
	once first 120 has_counted node1 stopping
	slay first all
	create node1 go
	until_ 20 same '2 1 1' boots
	"$lab" start node1
	quorate_start second resume last

	once second 120 has_counted node2 stopping
	slay second all
	quorate_start third resume last
	sleep 4
	create node2 go

	once third 120 has_counted node3 stopping
	slay third alone
	"$lab" cut node3
	create node3 go
	quorate_start fourth resume last
	sleep 12
	"$lab" heal node3
	rebooted_once fourth
}

@test "a rolling reboot with many kills" {
	run_with_kills
	rebooted_once first
}

@test "a host that does not come back stops the run, and is not rebooted again" {
	sed -i 's/timeout: 2m/timeout: 15s/' "$book"
	hold_shutdown node1
	quorate_start first run "$book" --yes
	once first 120 has_counted node1 stopping
	"$lab" kill node1
	quorate_end first
	exits first 7
	same '1 1 1' boots
	"$lab" start node1
	quorate_as second resume last
	rebooted_once second
}

@test "the recipe of the cookbook survives a crash during a reboot, and stops while the other host is broken" {
	local node
	sed -n '/^# runbooks.reboot.yaml$/,/^```/{/^```/d; s/on: db1/on: node3/; p}' "$ROOT/runbooks/COOKBOOK.md" >"$book"
	sed -i 's/message: .*/message: planted-refusal/' "$book"
	sed -i '/node[12]:/s/ }$/, groups: [web] }/' "$QUORATE_LAB/site.yaml"
	for node in $(hosts); do
		printf '%s\n' '#!/bin/sh' 'if [ "$1" = health ]; then test ! -e /srv/count/broken; else echo "$1" >>/srv/count/calls; fi' |
			on "$node" 'install /dev/stdin /usr/local/bin/shopctl'
	done
	hold_shutdown node1
	quorate_start first run "$book" --yes
	once first 120 has_counted node1 stopping
	slay first alone
	"$lab" cut node1
	create node1 go
	hold_shutdown node2
	quorate_start second resume last
	sleep 12
	"$lab" heal node1
	once second 120 has_counted node2 stopping
	create node2 go
	quorate_end second
	exits second 0
	same '2 2 1' boots
	for node in node1 node2; do same 'drain undrain' on "$node" 'xargs </srv/count/calls'; done

	create node2 broken
	quorate_as third run "$book" --yes
	names third planted-refusal
	same '2 2 1' boots
	same 'drain undrain' on node1 'xargs </srv/count/calls'
}

# ---- the password

@test "a wrong password is tried once on one host, and nothing reboots" {
	# The plan checks each user and each program at the same time.
	echo '  - { on: node1, become: guest, command: [uptime] }' >>"$book"
	PASSWORD=wrong-s3cret LIMIT=60 quorate_as first run "$book" --yes
	exits first 4
	says first 'not accepted'
	same '1 1 1' boots
	same 1 count eval "each 'journalctl -t sudo | grep -o \"authentication.failure\" || true' | grep -o failure"
	same '' each 'journalctl -t sudo | grep "[2-9] incorrect password" || true'
	no_secret_is_stored
}

@test "a password without a source, and a user who may not reboot" {
	write_site keeper env:MISSING_PASSWORD
	LIMIT=60 quorate_as first run "$book" --yes
	exits first 4
	says first MISSING_PASSWORD
	write_site keeper env:PASSWORD
	sed -i '/uses:/s/become: true/become: false/' "$book"
	LIMIT=60 quorate_as first run "$book" --yes
	exits first 1
	same '1 1 1' boots
}

@test "the password is read once, and never reaches the input of a command" {
	printf '%s\n' '#!/bin/sh' "echo read >>$QUORATE_LAB/reads" 'printenv PASSWORD' | install /dev/stdin "$QUORATE_LAB/password"
	write_site keeper "command:$QUORATE_LAB/password"
	# sudo asks each time on node1, never on node2, and only the first time on node3.
	on node2 'echo "keeper ALL=(ALL) NOPASSWD: ALL" >/etc/sudoers.d/keeper'
	on node3 'echo "Defaults timestamp_type=global, lecture=always" >/etc/sudoers.d/keeper'
	cat >"$book" <<-'END'
		steps:
		  - for_each: [node1, node2, node3]
		    parallel: 3
		    on: ${{ item }}
		    become: true
		    cwd: /srv/count
		    steps:
		      - shell: cat >>input
		      - { shell: cat >>input, stdin: "one\ntwo\n" }
		      - { shell: 'printf "[sudo] password for keeper: " >&2; sleep 1; cat >>input', stdin: three }
		      - { shell: 'env >/srv/count/env-$(id -un); cat', become: guest }
	END
	quorate_as first run "$book" --yes
	exits first 0
	same 'one two threeone two threeone two three' each 'cat /srv/count/input'
	same read cat "$QUORATE_LAB/reads"
	no_secret_is_stored
}

@test "the password of a node replaces that of the site" {
	on node2 chpasswd <<<"keeper:$TOKEN"
	sed -i '/node2:/s/ }$/, sudo: { password: { from: "env:TOKEN" } } }/' "$QUORATE_LAB/site.yaml"
	echo 'steps: [{ for_each: [node1, node2], on: "${{ item }}", become: true, command: [id, -un] }]' >"$book"
	quorate_as first run "$book" --yes
	exits first 0
	same 2 count eval "said first | grep ' root$'"
}

# ---- secrets

trace=(strace -f -qq -y -s 100000 -e signal=none -e 'trace=execve,write,writev,pwrite64,pwritev')

@test "no secret is in an argument list or on a disk, not even for a moment" {
	local node sshd
	cat >"$book" <<-'END'
		inputs: { token: { type: secret, from: "env:TOKEN" } }
		steps:
		  - for_each: [node1, node2, node3, localhost]
		    on: ${{ item }}
		    become: ${{ item == "node1" or item == "node3" }}
		    steps:
		      - { shell: 'echo "env $KEY"; echo "$KEY" >&2; sleep 1', env: { KEY: "${{ inputs.token }}" } }
		      - { shell: cat; sleep 1, stdin: "stdin ${{ inputs.token }}" }
		      - { command: [wc, -c], stdin: "${{ string.rep('long ', 30000) }}${{ inputs.token }}" }
		  - { uses: host.reboot, on: node1, become: true }
	END
	# On many systems /tmp is on a disk. bash writes long here-documents to it. node3 cannot write to its memory.
	each 'install -d -m 1777 /srv/tmp; mount --bind /srv/tmp /tmp'
	on node2 'ln -sf bash /bin/sh'
	on node3 'mount -o remount,ro /dev/shm; for f in /run /run/lock; do mount --rbind $f $f; mount -o remount,bind,ro $f; done'
	for node in $(hosts); do
		sshd=$(pid_in "$node" system.slice/lab-sshd.service)
		"${trace[@]}" -o "$BATS_TEST_TMPDIR/$node.trace" -p "$sshd" 3>&- &
		echo $! >"$BATS_FILE_TMPDIR/trace-$node.pid"
		until_ 10 grep -q 'TracerPid:.[1-9]' "/proc/$sshd/status"
	done
	printf '%s\n' '#!/bin/sh' "exec ${trace[*]} -o $BATS_TEST_TMPDIR/local.trace $QUORATE \"\$@\"" |
		install /dev/stdin "$BATS_TEST_TMPDIR/quorate"
	QUORATE=$BATS_TEST_TMPDIR/quorate quorate_as first run "$book" --yes
	end_processes
	exits first 0
	same '2 1 1' boots
	same 4 count eval "said first | grep ' 150012$'"

	same 4 count grep -l 'write.*token-s3cret' "$BATS_TEST_TMPDIR"/*.trace
	same '' eval 'grep s3cret "$BATS_TEST_TMPDIR"/*.trace |
		grep -vE "^[^ ]+ +p?write[v64]*\([0-9]+<(pipe:|socket:|/dev/|/run/)" | cut -c 1-300'
	no_secret_is_stored
}
