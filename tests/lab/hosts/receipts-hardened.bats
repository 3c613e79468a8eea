#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# Receipts on hosts whose logind, /proc or tools differ from those of a plain Debian.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../crash
load receipts

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() { fresh_hosts 1; }
teardown() { hosts_evidence; }

# set_logind LINE...
set_logind() {
	printf '%s\n' '[Login]' "$@" | on node1 'cat >>/etc/systemd/logind.conf && systemctl restart systemd-logind'
}

begin() {
	quorate_start first run "$book" --yes
	once first 60 has_counted node1 starts
}

break_connection() { kill -9 "$(pgrep -P "$(quorate_pid first)" -x ssh)"; }

# The command ends while its user is logged out. logind then removes the user's files from /dev/shm.
keeps_output_after_logout() {
	export TOKEN=token-s3cret
	set_logind RemoveIPC=yes UserStopDelaySec=0
	cat >"$book" <<-'END'
		inputs: { token: { type: secret, from: "env:TOKEN" } }
		steps:
		  - id: work
		    on: node1
		    cwd: /srv/count
		    env: { T: "${{ inputs.token }}" }
		    shell: touch /dev/shm/mark; echo start >>starts; until [ -e go ]; do sleep 0.1; done; echo "id-17 $T"
	END
	remember_files
	begin
	slay first all
	create node1 go
	until_ 30 on node1 test ! -e /dev/shm/mark
	same '' eval 'grep -rla s3cret "$(disk node1)"'
	quorate_as second resume last
	exits second 0
	same 'id-17 ***' output_of work
	same 1 counted node1 starts
	nothing_is_left
}

@test "RemoveIPC does not remove the output of a step with secrets" { keeps_output_after_logout; }

@test "RemoveIPC does not remove the receipts of a host with a full disk" {
	"$lab" disk node1 full
	keeps_output_after_logout
}

@test "outputs do not fill /run/lock" {
	cat >"$book" <<-'END'
		steps:
		  - on: node1
		    secret: true
		    shell: yes | head -c 4000000; yes | head -c 4000000 >&2; du -sk /run/lock 2>/dev/null | cut -f 1 >/srv/count/used
		  - { on: node1, shell: head -c 2500000 /dev/zero >/run/lock/other }
		  - { on: node1, secret: true, shell: "ls /run/lock/*/*.1 /tmp/*/*.1 >/srv/count/places || :" }
	END
	on node1 mount -t tmpfs -o size=5m,mode=1777 tmpfs /run/lock
	quorate_as first run "$book" --yes
	exits first 0
	local used
	used=$(<"$(disk node1)/srv/count/used")
	((used > 1000 && used < 1300))
	same 1 count grep ^/tmp/ "$(disk node1)/srv/count/places"
}

@test "a command sees the groups and the start-up files that the one before it has changed" {
	on node1 'groupadd late; usermod -s /bin/bash deploy; rm -f ~deploy/.bashrc'
	cat >"$book" <<-'END'
		steps:
		  - on: node1
		    steps:
		      - shell: sudo usermod -aG late deploy; echo export LATE=yes >~/.bashrc
		      - { id: file, shell: echo "$LATE" }
		      - { id: before, become: deploy, shell: id -nG | grep -cw late; sudo gpasswd -d deploy late >&2 }
		      - { id: after, become: deploy, shell: "id -nG | grep -cw late || :" }
	END
	quorate_as first run "$book" --yes
	exits first 0
	same 'yes 1 0' eval 'for step in file before after; do output_of "step-1.$step"; done | xargs'
}

@test "a command that logind has killed has an unknown outcome, whatever its status" {
	set_logind KillUserProcesses=yes
	local handler
	for handler in - 'exit 0'; do
		cat >"$book" <<-END
			steps:
			  - on: node1
			    cwd: /srv/count
			    shell: trap '$handler' TERM HUP; echo start >>starts; while :; do sleep 0.1 || :; done
			    retry: { attempts: 3, delay: 100ms }
		END
		begin
		break_connection
		quorate_end first
		exits first 7
		says first KillUserProcesses
		same 1 counted node1 starts
		quorate_as skip resume last --skip step-1 --because test
		on node1 rm /srv/count/starts
	done
}

@test "a process that quorate can neither see nor signal has not ended" {
	on node1 mount -o remount,hidepid=2 /proc
	cat >"$book" <<-'END'
		steps:
		  - on: node1
		    cwd: /srv/count
		    timeout: 3s
		    repeatable: true
		    shell: sudo sh -c 'trap "" TERM; echo start >>starts; until [ -e go ]; do sleep 0.1; done'; echo end
	END
	quorate_as first run "$book" --yes
	exits first 7
	last_run 'select(.type == "step.acted").running' | grep -x true
	quorate_as second resume last --yes
	exits second 7
	same 1 counted node1 starts
	create node1 go
	quorate_as third resume last --yes
	exits third 0
	same 2 counted node1 starts
}

@test "a command in another PID namespace has not ended" {
	on node1 'sed -i "s|^|command=\"exec sh /srv/forced\" |" /etc/lab/id.pub; cat >/srv/forced' <<-'SH'
		[ -e /srv/count/starts ] || exec sh -c "$SSH_ORIGINAL_COMMAND"
		# A new /proc would show the boot ID of the lab's machine.
		cat /proc/sys/kernel/random/boot_id >/srv/count/boot
		exec sudo unshare -pf --mount-proc sh -c 'mount --bind /srv/count/boot /proc/sys/kernel/random/boot_id &&
			exec setpriv --reuid deploy sh -c "$0"' "$SSH_ORIGINAL_COMMAND"
	SH
	cat >"$book" <<-'END'
		steps:
		  - { on: node1, cwd: /srv/count, repeatable: true, shell: "echo start >>starts; until [ -e go ]; do sleep 0.1; done" }
	END
	begin
	slay first all
	LIMIT=60 quorate_as second resume last --yes
	exits second 7
	says second 'PID namespace'
	create node1 go
	until_ 10 same '' processes
	quorate_as third resume last --yes
	exits third 0
	same 1 counted node1 starts
}

@test "a command outlives its connection with the tools of uutils and of BusyBox" {
	command -v coreutils >/dev/null || skip 'coreutils is missing (make deps-lab installs it)'
	local tools
	cat >"$book" <<-'END'
		steps:
		  - id: work
		    on: node1
		    cwd: /srv/count
		    shell: echo start >>starts; until [ -e go ]; do sleep 0.1; done; for i in 1 2 3; do echo $i; sleep 0.3; done
	END
	for tools in coreutils busybox; do
		on node1 "rm -f /srv/count/*; for name in tee cat dd df id stat sleep mkdir rm; do" \
			"ln -sf \$(command -v $tools) /usr/bin/\$name; done"
		begin
		slay first all
		until_ 10 eval '! on node1 pgrep -u deploy sshd'
		create node1 go
		quorate_as second resume last
		exits second 0
		same $'1\n2\n3' output_of work
		same 1 counted node1 starts
	done
}
