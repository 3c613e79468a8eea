#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# sudo, the members' lock and their memory on hosts with the traits of tests/installations/hardening. Each operator is named
# after the ssh user, and has an own journal. A member is the file /srv/db/role.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts

export PASSWORD='a made-up phrase'

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
teardown() { hosts_evidence; }

setup() {
	local user
	lab_need
	hosts_up 2
	lab_need
	book=$QUORATE_LAB/book.yaml
	each 'install -d -m 777 /srv/db; echo alone 7 >/srv/db/role; chmod 666 /srv/db/role'
	for user in deploy keeper guest; do write_site $user; done
}

write_site() {
	cat >"$QUORATE_LAB/$1.yaml" <<-END
		site: lab
		store: "sqlite:$1.db"
		nodes: { node1: { $(site_node node1 "$1") }, node2: { $(site_node node2 "$1") } }
		clusters:
		  db:
		    kind: primary
		    members: [node1, node2]
		    on: \${{ item }}
		    command: [cat, /srv/db/role]
		    leads: stdout:match("^leader")
		    follows: stdout:match("^follower")
		    down: status ~= 0
		    position: "7"
		    confirm: 1s
	END
}

add_traits() {
	local trait node
	for trait; do
		# shellcheck disable=SC1090
		. "$BATS_TEST_DIRNAME/../../installations/hardening/$trait.sh"
		for node in $(hosts); do harden "$node"; done
	done
}

# by OPERATOR NAME ARGUMENT...
by() { SITE=$QUORATE_LAB/$1.yaml quorate_as "${@:2}"; }

# unknown_members OPERATOR: prints the members whose role quorate cannot read.
unknown_members() {
	by "$1" world capture -o json
	said world | sed -n '/^{/,/^}/p' | jq -r '.state.db.unknown | join(" ")'
}

# ---- sudo

use_password() {
	add_traits sudo-password
	echo '    become: true' >>"$QUORATE_LAB/deploy.yaml"
	cat >"$book" <<-'END'
		steps:
		  - for_each: [node1, node2]
		    parallel: 2
		    on: ${{ item }}
		    steps:
		      - { become: true, copy: { content: a, dest: /srv/db/a } }
		      - { become: guest, command: [id, -un] }
	END
}
name_password() { echo "sudo: { password: { from: $1 } }" >>"$QUORATE_LAB/deploy.yaml"; }
sudo_has_ended() { [[ -z $(each 'pgrep -x sudo || true') ]]; }

# Prints the failures on all hosts. sudo can record one until it ends.
failures() {
	until_ 20 sudo_has_ended
	each 'faillock --user deploy | grep -o " V$" || true' | wc -w
}

@test "without a password, no authentication fails" {
	use_password
	SITE=$QUORATE_LAB/deploy.yaml diagnoses db.no_leader
	json_of findings 'select(.finding == "db.no_leader").what' | grep sudo
	name_password '[env:MISSING, prompt]'
	by deploy check check --live
	says check 'db +now +not checked'
	by deploy run run "$book" --yes
	exits run 4
	says run MISSING
	same 0 failures
}

@test "without a password, no authentication fails in a sudo that counts -n" {
	use_password
	# This option gives later versions the behaviour of 1.9.9 (sudoers(5)).
	each 'echo "Defaults noninteractive_auth" >/etc/sudoers.d/count
		printf "%s\n" "#!/bin/sh" "[ \$1 = -V ] && exec echo Sudo version 1.9.9" "exec /usr/bin/sudo \"\$@\"" |
			install /dev/stdin /usr/local/bin/sudo'
	by deploy run run "$book" --yes
	exits run 4
	says run 'password is required'
	same 0 failures
	run ! ssh -F "$QUORATE_LAB/ssh_config" deploy@node1 sudo -n true
	same 1 failures
}

@test "a wrong password fails once for all hosts, and the right one then works" {
	use_password
	name_password env:PASSWORD
	PASSWORD=wrong-phrase by deploy wrong run "$book" --yes
	exits wrong 4
	says wrong 'not accepted'
	same 1 failures
	by deploy right run "$book" --yes
	exits right 0
	same 0 failures
}

@test "a wrong password fails once if sudo does not ask again, or answers after the timeout" {
	use_password
	each 'echo "Defaults passwd_tries=1" >/etc/sudoers.d/tries
		sed -i "1i auth optional pam_faildelay.so delay=6000000" /etc/pam.d/sudo'
	echo '    timeout: 3s' >>"$QUORATE_LAB/deploy.yaml"
	name_password env:PASSWORD
	PASSWORD=wrong-phrase by deploy wrong run "$book" --yes
	exits wrong 4
	same 1 failures
}

@test "with sudo-rs, a wrong password fails once for all hosts, and the right one then works" {
	use_password
	add_traits userlands/rust
	by deploy plain run "$book" --yes
	exits plain 4
	same 0 failures
	name_password env:PASSWORD
	PASSWORD=wrong-phrase by deploy wrong diagnose
	names wrong locked # the reason why quorate does not send the password again
	same 1 failures
	by deploy right run "$book" --yes
	exits right 0
	same 0 failures
}

@test "after an unknown failure of sudo, the advice lets the other hosts work" {
	use_password
	name_password env:PASSWORD
	on node1 'sed -i "/^@include common-auth/a auth required pam_missing.so" /etc/pam.d/sudo'
	on node2 'sed -i "1i auth optional pam_exec.so /bin/sleep 2" /etc/pam.d/sudo; echo leader >/srv/db/role'
	by deploy look diagnose
	says look 'node2 .*\(sudo .*node1'
	sed -i 's/node1: { /&sudo: { password: { from: "env:UNSET" } }, /' "$QUORATE_LAB/deploy.yaml"
	same node1 unknown_members deploy
}

@test "a sudo that fails after the right password does not disable the other hosts" {
	use_password
	name_password env:PASSWORD
	on node1 'sed -i "1i account requisite pam_deny.so" /etc/pam.d/sudo'
	on node2 'sed -i "1i auth optional pam_exec.so /bin/sleep 2" /etc/pam.d/sudo; echo leader >/srv/db/role'
	by deploy look diagnose
	says look 'node1 .*\(sudo .*node1'
	says_not look node2
}

@test "a command with a password outlives quorate, and a prompt that quorate leaves does not count" {
	use_password
	name_password env:PASSWORD
	echo 'steps: [{ on: node1, become: true, shell: "touch /srv/db/begun; sleep 3; echo end >>/srv/db/log" }]' >"$book"
	SITE=$QUORATE_LAB/deploy.yaml quorate_start first run "$book" --yes
	until_ 60 on node1 test -e /srv/db/begun
	kill_run
	by deploy again resume last --yes
	exits again 0
	same end on node1 cat /srv/db/log
	each 'sed -i "1i auth optional pam_exec.so /bin/sleep 3" /etc/pam.d/sudo'
	SITE=$QUORATE_LAB/deploy.yaml quorate_start first diagnose
	until_ 60 on node1 pgrep -x sleep
	kill_run
	same 0 failures
}

@test "a refused sudo inside the cluster's command is not a stopped member" {
	sed -i 's/command: \[cat,/command: [sudo, -n, cat,/' "$QUORATE_LAB/keeper.yaml"
	same 'node1 node2' unknown_members keeper
}

@test "quorate warns if sudo records a secret, and only then" {
	cat >"$book" <<-'END'
		inputs: { token: { type: secret, from: "env:PASSWORD" } }
		steps:
		  - for_each: [node1, node2]
		    steps: [{ on: "${{ item }}", become: guest, shell: 'test -n "$T"', env: { T: "${{ inputs.token }}" } }]
	END
	on node1 'echo "Defaults use_pty, log_output" >/etc/sudoers.d/log'
	on node2 'echo "Defaults log_input" >/etc/sudoers.d/log'
	by deploy plan plan "$book"
	names plan 'sudo on node2' log_input
	by deploy check check --live "$book"
	names check 'warning: sudo on node2' log_input
	# Only the run knows this secret.
	cat >"$book" <<-'END'
		steps:
		  - { id: key, secret: true, command: [cat, /proc/sys/kernel/random/uuid] }
		  - { on: node2, become: true, command: [wc, -c], stdin: "${{ steps.key.outputs.stdout }}" }
	END
	by deploy run run "$book" --yes
	exits run 0
	same 1 count eval 'said run | grep log_input'
	echo 'steps: [{ on: node2, become: true, command: [id] }]' >"$book"
	by deploy plain run "$book" --yes
	says_not plain log_input
}

@test "with BusyBox and Dropbear, requests above the server's window need no further login" {
	add_traits userlands/busybox
	{ seq -f 'x=%061g' 320; echo 'echo ran >>/srv/db/count'; } >"$QUORATE_LAB/long.sh"
	echo "steps: [{ on: node1, for_each: [$(seq -s , 20)], script: long.sh }]" >"$book"
	by deploy run run "$book" --yes
	exits run 0
	same 20 count on node1 cat /srv/db/count
	same 1 on node1 'journalctl -u lab-sshd | grep -c "auth succeeded"'
}

# ---- the lock and the memory

# promote OPERATOR NAME MEMBER COMMAND
promote() {
	printf 'steps: [{ on: %s, promotes: %s, shell: "%s" }]\n' "$3" "$3" "$4" >"$QUORATE_LAB/$2-book.yaml"
	by "$1" "$2" run "$QUORATE_LAB/$2-book.yaml" --yes
}

# Starts the run `first` of an operator, which lasts until finish_run.
hold_run() {
	on node2 touch /srv/db/hold
	promote "$1" first node2 'touch /srv/db/begun; while [ -e /srv/db/hold ]; do sleep 0.2; done; false' 3>&- &
	until_ 90 on node2 test -e /srv/db/begun
	id=$(said first | grep -oE -m 1 '[0-9]{8}-[0-9]{6}-[0-9a-f]+')
}

finish_run() {
	on node2 rm /srv/db/hold
	quorate_end first
}

kill_run() {
	kill -KILL "$(pgrep -P "$(<"$BATS_FILE_TMPDIR/first.pid")")"
	quorate_end first
	on node2 rm -f /srv/db/hold
}

shows_lock() { by "$1" look unlock; same 1 count eval "said look | grep '$id .* node1, node2'"; }
has_lost_lock() { SITE=$QUORATE_LAB/deploy.yaml last_run 'select(.type == "run.lock").what' | grep -x lost; }
links() { each 'find /var/tmp/tmp-inst /var/*/quorate-lock /run/lock /dev/shm -name holder 2>/dev/null || true'; }

@test "with private folders, the lock and the memory reach another login, also after a reboot during the run" {
	add_traits private-tmp
	hold_run deploy
	promote guest second node2 false
	exits second 8
	"$lab" kill node1
	"$lab" start node1
	until_ 60 shows_lock guest
	finish_run
	exits first 1
	same '' links
	promote guest third node1 true
	exits third 4
	names third db.unconfirmed_promotion
	by deploy check check --live
	says check '/var/tmp .*node1.*node2'
}

@test "with private folders, a suspended run does not take its lock back after a reboot" {
	local pid
	add_traits private-tmp
	hold_run deploy
	pid=$(pgrep -P "$(<"$BATS_FILE_TMPDIR/first.pid")")
	kill -STOP "$pid"
	"$lab" kill node1 node2
	"$lab" start node1 node2
	sleep 16
	kill -CONT "$pid"
	until_ 60 has_lost_lock
	finish_run
	same '' each 'find /run/lock -name holder'
}

@test "with private folders, the folder that check --live names keeps both over a reboot" {
	add_traits private-tmp
	by deploy check check --live
	each "$(said check | tr -s ' \n' ' ' | grep -o 'sudo install -d -m 777 [^ ]*')"
	hold_run deploy
	kill_run
	"$lab" kill node1 node2
	"$lab" start node1 node2
	promote guest second node2 false
	exits second 8
	by guest unlock unlock "$id" --yes
	exits unlock 0
	promote guest third node1 true
	exits third 4
	names third db.unconfirmed_promotion
	# The first operator still sees the private links. The old journal would have its own lock.
	rm -r "$QUORATE_LAB"/deploy.db*
	promote deploy fourth node2 'echo leader >/srv/db/role'
	names fourth "$id"
	same '' links
}

@test "the lock uses the last shared folder, and asks if the users share none" {
	add_traits private-tmp
	each 'chmod 755 /run/lock; chmod 600 /etc/security/namespace.conf'
	by deploy check check --live
	names check /var/tmp logout
	hold_run deploy
	shows_lock guest
	each 'rm /dev/shm/quorate-lock/holder' # as an unlock from another machine does
	until_ 30 has_lost_lock
	finish_run
	each 'echo "/dev/shm none tmpfs root" >>/etc/security/namespace.conf'
	by deploy unasked run "$QUORATE_LAB/first-book.yaml"
	exits unasked 5
	names unasked 'sudo install -d'
	same '' links
	by deploy check check --live
	exits check 1
	says check 'sudo install -d'
}

@test "with the sticky bit, unlock uses sudo or names it, and each login can store the memory" {
	add_traits sticky-folders
	each 'chown root /var/tmp/quorate-lock /run/lock/quorate-lock'
	hold_run keeper
	kill_run
	by guest denied unlock "$id" --yes
	exits denied 1
	says denied 'sudo rm /var/tmp/quorate-lock/holder /run/lock/quorate-lock/holder'
	by deploy allowed unlock "$id" --yes
	exits allowed 0
	same '' links
	promote guest second node1 true
	names second db.unconfirmed_promotion
	promote guest third node2 'echo leader >/srv/db/role'
	on node2 'echo alone >/srv/db/role'
	promote deploy fourth node1 'echo leader >/srv/db/role'
	names_not fourth db.unconfirmed_promotion
	says fourth '^[0-9:]* +ok '
}
