# shellcheck shell=bash disable=SC2154
# host.sh: nodes without engines. Each node boots this machine's systemd, with the unit files of the installed packages.

has_hosts() { [[ -e $home/.hosts ]]; }

hosts_up() {
	local count=$1 n all
	: >"$home/.hosts"
	for ((n = 1; n <= count; n++)); do
		machine_create "node$n"
		machine_boot "node$n"
	done
	mapfile -t all < <(nodes)
	hosts_await "${all[@]}"
	{
		printf 'site: lab\nstore: "sqlite:journal.db"\nnodes:\n'
		for n in "${all[@]}"; do echo "  $n: { ssh: -F ssh_config deploy@$n, address: $(address "$n") }"; done
	} >"$home/site.yaml"
	cmd_ls
	printf '\nsite: %s\nnext: lab on node1 systemctl status; lab down\n' "$home/site.yaml"
}

# host_run NODE COMMAND...: runs a command as root on the node. This needs no network, so it also works on a node that is cut off.
host_run() {
	local pid
	pid=$(machine_init "$1")
	[[ -n $pid ]] || die "$1 has no power"
	shift
	nsenter --target "$pid" --all --root --wd env -i HOME=/root PATH=/usr/local/bin:/usr/bin:/usr/sbin:/bin:/sbin "$@"
}

# Before PID 1 is systemd, the node still sees the files of this machine.
host_ready() {
	[[ $(cat "/proc/$(machine_init "$1")/comm") = systemd ]] && (host_run "$1" systemctl is-active --quiet lab-sshd)
}

# Waits for sshd only. Some servers start only when their peers are up.
hosts_await() {
	local node
	for node; do within 60 host_ready "$node" || die "$node did not boot: $(tail -n 5 "$home/$node/console")"; done
}

host_row() {
	local units='no power'
	! host_ready "$1" 2>/dev/null ||
		units=$(host_run "$1" systemctl list-units --type=service --state=running --plain --no-legend | cut -d ' ' -f 1 | xargs)
	ls_row "$1" "$(address "$1")" - "$2" - "$units"
}
