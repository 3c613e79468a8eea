#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# The commands of shells.yaml give the same results everywhere: on quorate's own machine and over ssh, with and without sudo, and
# with each login shell. /bin/sh is dash on node1, bash on node2, and BusyBox on node3. quorate itself runs on these hosts.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts

# prepare_host NODE SH
prepare_host() {
	on "$1" 'install /dev/stdin /usr/local/bin/quorate' <"$QUORATE"
	# Each step of the table may fail.
	sed -E 's/^( +)- id: .*/&\n\1  on_failure: continue/; s/^( +- \{)/\1 on_failure: continue,/' "$table" |
		on "$1" 'cat >/srv/table.yaml'
	on "$1" 'cat >/srv/id' <"$QUORATE_LAB/ssh/id"
	on "$1" sh -e <<-'SH'
		cd /srv
		mkdir bin "it's a \$folder!"
		for n in $(seq 0 255); do printf "\\$(printf %o "$n")"; done >bytes
		printf '%s\n' '#!/bin/sh' 'echo "$PATH"' | tee bin/a=b >bin/print-path
		printf '%s\n' '#!/bin/sh' 'printf "\\0%s" "$1" | cmp /srv/bytes' >bin/same-bytes
		cat >bin/daemon <<-'END'
			#!/bin/sh -e
			until [ -e talk ]; do sleep 0.1; done
			while [ -e talk ]; do seq 5000; seq 5000 >&2; echo >>beats; sleep 0.1; done
		END
		chmod +x bin/*
		ln -s /bin/busybox /usr/local/bin/ash
		echo "* $(ssh-keygen -y -f /etc/lab/host_key)" >known_hosts
		printf '%s\n' 'HostName 127.0.0.1' 'IdentityFile ~/id' 'UserKnownHostsFile /srv/known_hosts' >ssh_config
		for user in deploy keeper; do
			cd /home/$user
			mkdir -p .ssh .config/fish
			install -m 600 /srv/id id
			# sshd runs .ssh/rc for each login shell. The other files belong to one shell each.
			for file in .ssh/rc .bashrc .zshenv .tcshrc .config/fish/config.fish; do
				echo "/bin/sh -c 'printf \"Welcome\\nno line end\"; printf \"Warning\\nno line end\" >&2'" >$file
			done
			printf '%s\n' 'site: shells' 'nodes: { remote: { ssh: -F /srv/ssh_config self } }' >site.yaml
			chown -R $user .
		done
		echo 'sudo: { password: { from: "env:PASSWORD" } }' >>/home/keeper/site.yaml
	SH
	on "$1" "ln -sf $(command -v "$2") /bin/sh"
}

setup_file() {
	hosts_up 3 tcsh zsh fish
	[[ -z $WHY_NOT ]] || return 0
	export table=$BATS_TEST_DIRNAME/shells.yaml reference=$BATS_FILE_TMPDIR/reference
	prepare_host node1 dash
	prepare_host node2 bash
	prepare_host node3 busybox
	run_table node1 deploy localhost false >"$reference"
}
teardown_file() { lab_close; }
setup() { lab_need; }

# The daemon of the last run can write once more.
remove_work='until rm -rf /srv/work 2>/dev/null; do sleep 0.1; done'

# run_table HOST USER NODE SUDO: runs quorate on the host, and prints a line [ID, OUTCOME, STATUS, STDOUT, STDERR] for each step.
run_table() {
	on "$1" "$remove_work; rm -rf /home/$2/.local/state; install -d -m 777 /srv/work"
	on "$1" "cd /home/$2 && HOME=\$PWD PASSWORD=keeper /usr/bin/setpriv --reuid $2 --regid nogroup --clear-groups" \
		"timeout 120 quorate run /srv/table.yaml -i node=$3 -i sudo=$4 --yes -o json" </dev/null 3>&- 4>&- |
		jq -c 'select(.type == "step.ended" and .path != "table") |
			[(.path | ltrimstr("table.")), .outcome, .outputs.status, .outputs.stdout, .outputs.stderr]'
}

check_daemon() {
	on "$1" ': >/srv/work/beats'
	until_ 3 on "$1" '[ "$(wc -l </srv/work/beats)" -ge 3 ]' >/dev/null || echo 'the daemon has stopped after the run'
}

# agrees HOST NODE: runs the table without sudo, with sudo, and with sudo and a password. Prints all differences.
agrees() {
	local way faults=''
	for way in 'deploy false' 'deploy true' 'keeper true'; do
		faults+=$({
			run_table "$1" "${way% *}" "$2" "${way#* }" | diff "$reference" - | grep '^[<>]' | head -n 30 | cut -c 1-200
			check_daemon "$1"
		} 2>&1 | sed "1i \\\\n$1, user ${way% *}, become: ${way#* }" || true)
	done
	on "$1" "$remove_work"
	[[ -z $faults ]] || { echo "$faults"; return 1; }
}

# everywhere NODE: the three hosts work at the same time.
everywhere() {
	local host pid pids=() status=0
	for host in $(hosts); do
		agrees "$host" "$1" 3>&- &
		pids+=($!)
	done
	for pid in "${pids[@]}"; do wait "$pid" || status=1; done
	return "$status"
}

over_ssh_with() {
	each "usermod -s $1 deploy && usermod -s $1 keeper"
	same "$1 $1 $1" each 'getent passwd keeper | cut -d : -f 7'
	"$lab" ssh node1 -l deploy true 2>&1 | grep -q Welcome
	everywhere remote
}

@test "the results on quorate's own machine are those of the table" {
	sed -n 's/^ *#= //p' "$table" >"$BATS_TEST_TMPDIR/wanted"
	same "$(wc -l <"$BATS_TEST_TMPDIR/wanted")" count cat "$reference"
	same '' jq -nc --slurpfile wanted "$BATS_TEST_TMPDIR/wanted" --slurpfile got "$reference" '
		[$wanted, $got] | transpose[] | select([.[0], .[1][1:]] | transpose | any(.[0] != null and .[0] != .[1]))'
}

@test "on quorate's own machine" { everywhere localhost; }
@test "over ssh, with the login shell bash" { sampled 3; over_ssh_with /usr/bin/bash; }
@test "over ssh, with the login shell dash" { sampled 3; over_ssh_with /usr/bin/dash; }
@test "over ssh, with the login shell of BusyBox" { sampled 3; over_ssh_with /usr/local/bin/ash; }
@test "over ssh, with the login shell zsh" { sampled 3; over_ssh_with /usr/bin/zsh; }
@test "over ssh, with the login shell tcsh" { sampled 3; over_ssh_with /usr/bin/tcsh; }
@test "over ssh, with the login shell fish" { sampled 3; over_ssh_with /usr/bin/fish; }
