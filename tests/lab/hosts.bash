# shellcheck shell=bash disable=SC2154
# hosts.bash: functions for tests with real servers on hosts without engines. Load it after scenario.bash.
#
# Each host runs systemd, logind and sshd with PAM, on a private copy of this machine's files. No server is enabled at first,
# and the servers' data folders are empty. The user `deploy` may use sudo, `keeper` needs the password `keeper` for it, and `guest`
# may not. `lab kill`, `start`, `wipe`, `cut`, `part`, `sever`, `heal` and `disk` cause and repair faults.

# hosts_up COUNT [PROGRAM...]: call this in setup_file(), and return if WHY_NOT is set afterwards.
# The tests are skipped if a PROGRAM is missing.
hosts_up() {
	local program
	for program in /lib/systemd/systemd dbus-daemon sudo "${@:2}"; do
		command -v "$program" >/dev/null || { export WHY_NOT="$program is missing (make deps-lab installs it)"; return; }
	done
	[[ -n ${guard-} ]] || lab_claim "$QUORATE"
	lab_up "$1" --hosts
}

# hosts_restore INSTALL...: gives the test the hosts and the site that the command INSTALL creates, and an empty journal. Only the
# first test of a file waits for the installation. The others get the saved disks.
hosts_restore() {
	local kept=$QUORATE_LAB/saved entry
	lab_need
	if [[ ! -e $kept/site.yaml ]]; then
		"$@"
		lab_need
		"$lab" save
		find "$QUORATE_LAB" -mindepth 1 -maxdepth 1 >"$kept/entries"
		cp "$QUORATE_LAB/site.yaml" "$kept"
	else
		end_processes
		note_runs
		"$lab" reset
		for entry in "$QUORATE_LAB"/*; do grep -qxF "$entry" "$kept/entries" || rm -r "$entry"; done
		cp "$kept/site.yaml" "$QUORATE_LAB"
	fi
	export QUORATE_SITE=$QUORATE_LAB/site.yaml
}

hosts() { (cd "$QUORATE_LAB" && printf '%s\n' node[1-9]); }
address_of() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }

# on NODE COMMAND...: runs a shell command as root, also on a host that is cut off. As with ssh, the words are joined with spaces.
on() { "$lab" on "$@"; }

# each COMMAND: runs a shell command on all hosts, and prints the outputs in one line.
each() {
	local node
	for node in $(hosts); do on "$node" "$*"; done | xargs
}

# boots: prints how often each host has started.
boots() {
	local node
	for node in $(hosts); do wc -l <"$QUORATE_LAB/$node/boots"; done | xargs
}

# site_node NODE [USER]: prints the keys that tell a site how to reach the host.
site_node() { echo "ssh: -F $QUORATE_LAB/ssh_config ${2:-deploy}@$1, address: $(address_of "$1")"; }

# Call this in teardown(). If the test has failed, this function prints the end of each host's log and the outputs of quorate.
hosts_evidence() {
	[[ -z ${BATS_TEST_COMPLETED-} && -z ${BATS_TEST_SKIPPED-} ]] || return 0
	local node
	"$lab" ls || true
	for node in $(hosts); do
		echo "--- log of $node"
		on "$node" journalctl --no-pager | grep -viE '(sshd|sudo|logind)\[|session|user[@ -]|systemd\[[0-9]{2}' |
			tail -n 20 || true
	done
	quorate_evidence
}
