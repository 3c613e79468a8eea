#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# The example rolling-restart, on three hosts without engines. quorate logs in as a user who is not root, and uses sudo.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts

# The application is a web server. The files `hold` and `broken` delay and spoil its start.
prepare_host() {
	on "$1" sh -e <<-'SH'
		mkdir -p /srv/app /srv/www/cgi-bin
		printf '%s\n' '#!/bin/sh' 'head -c "$CONTENT_LENGTH" >/srv/message; printf "Content-Type: text/plain\n\n"' >/srv/www/cgi-bin/hook-k3y
		cat >/srv/start <<-'END'
			#!/bin/sh -e
			rm -f /srv/www/health
			ls /srv/app/maintenance >>/srv/app/restarts
			while [ -e /srv/app/hold ]; do sleep 0.2; done
			[ -e /srv/app/broken ] || cp /etc/app.conf /srv/www/health
		END
		printf '%s\n' '[Unit]' StartLimitIntervalSec=0 '[Service]' Type=oneshot ExecStart=/srv/start \
			>/etc/systemd/system/app.service
		chmod +x /srv/start /srv/www/cgi-bin/*
		systemd-run --quiet busybox httpd -f -p 8080 -h /srv/www
	SH
}

setup_file() {
	hosts_up 3
	[[ -z $WHY_NOT ]] || return 0
	local shop=$QUORATE_LAB/shop n
	export SITE=$shop/site.yaml WEBHOOK=http://10.99.$QUORATE_LAB_NET.1:8080/cgi-bin/hook-k3y
	"$QUORATE" new site "$shop" --example rolling-restart
	echo 'port 2' >"$shop/runbooks/files/app.conf"
	sed -i 's/drain: 10s/drain: 1s/' "$SITE"
	for n in 1 2 3; do
		prepare_host "node$n"
		sed -i "s|^  app$n: .*|  node$n: { $(site_node "node$n"), groups: [app] }|" "$SITE"
	done
}
teardown_file() { lab_close; }
setup() {
	lab_need
	each 'rm -f /srv/app/* /srv/message; : >/srv/app/restarts; echo port 1 | tee /etc/app.conf >/srv/www/health'
}
teardown() { hosts_evidence; }

flags() { each 'test -e /srv/app/maintenance && echo yes || echo no'; }
restarts() { each 'wc -l </srv/app/restarts'; }
message() { on node1 cat /srv/message | jq -r .text; }

# begin ARGUMENT...: runs up to the manual step, and starts the rest in the background under the name `roll`.
begin() {
	quorate_as first run restart --yes "$@"
	exits first 5
	same '0 0 0' restarts
	quorate_start roll resume last --yes --done confirm
}

begin_and_hold_node2() {
	on node2 touch /srv/app/hold
	begin
	once roll 120 on node2 test -s /srv/app/restarts
	same 'no yes no' flags
}

signal() { kill "-$1" "$(pgrep -P "$(<"$BATS_FILE_TMPDIR/roll.pid")")"; }

resume_completes_it() {
	quorate_as again resume last --yes "$@"
	exits again 0
	same 'no no no' flags
	same 'port 2 port 2 port 2' each 'cat /srv/www/health'
	same 'Restart: ok' message
}

@test "all hosts restart in maintenance, and undo puts the old files back" {
	quorate_as plan plan restart
	exits plan 0
	says plan '\+ ?port 2'
	begin
	quorate_end roll
	exits roll 0
	says_not roll 'hook-k3y|docker|swarm'
	same '1 1 1' restarts
	same 'no no no' flags
	same 'Restart: ok' message
	quorate_as undo undo last --yes
	exits undo 0
	same 'port 1 port 1 port 1' each 'cat /etc/app.conf'
	same 'no no no' flags
}

@test "a failing health check stops the restart at that host" {
	on node2 touch /srv/app/broken
	begin --input patience=5s
	quorate_end roll
	exits roll 1
	same '1 1 0' restarts
	same 'no no no' flags
	same 'Restart: failed' message
	on node2 'rm /srv/app/broken; cp /etc/app.conf /srv/www/health'
	resume_completes_it --retry
}

@test "after Ctrl-C the running command ends, and the cleanup runs" {
	begin_and_hold_node2
	signal INT
	until_ 20 says roll 'interrupted'
	on node2 rm /srv/app/hold
	quorate_end roll
	exits roll 130
	same '1 1 0' restarts
	same 'no no no' flags
	same 'Restart: interrupted' message
	resume_completes_it
}

@test "after kill -9, resume finishes the restart and the cleanup" {
	begin_and_hold_node2
	signal KILL
	quorate_end roll
	on node2 rm /srv/app/hold
	resume_completes_it
	same '1 1 1' restarts
}

@test "a host that is dead at first refuses the run" {
	"$lab" cut node2
	quorate_as first run restart --yes
	"$lab" heal node2
	exits first 4
	says first node2
	same '0 0 0' restarts
}

@test "a host that dies during its restart keeps its flag only until it can be reached" {
	begin_and_hold_node2
	"$lab" cut node2
	quorate_end roll
	"$lab" heal node2
	exits roll 7
	says roll 'cleanup.* roll\[node2\]'
	same '1 1 0' restarts
	same 'no yes no' flags
	on node2 rm /srv/app/hold
	resume_completes_it
}

# The drill resets the hosts, so the application and its web server must start with them.
@test "the drill of the example passes" {
	local node
	for node in $(hosts); do
		on "$node" sh -e <<-'SH'
			cd /etc/systemd/system
			printf '%s\n' RemainAfterExit=yes 'ExecStop=rm -f /srv/www/health' >>app.service
			printf '%s\n' '[Service]' 'ExecStart=busybox httpd -f -p 8080 -h /srv/www' >web.service
			systemctl add-wants multi-user.target app.service web.service
		SH
	done
	"$lab" save
	{ sed 's/^site: .*/site: lab/' "$SITE"; grep '^drills:' "$("$lab" site)"; } >"${SITE%/*}/staging.yaml"
	SITE=${SITE%/*}/staging.yaml drill restart
}
