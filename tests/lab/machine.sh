# shellcheck shell=bash disable=SC2154
# machine.sh: nodes as namespaces, network links and processes. engine.sh adds the engines and the swarm.

netns() { echo "$lab-$1"; }
veth() { echo "${lab}n${1#node}"; }
address() { echo "10.99.$net.${1#node}"; }

# nodes [NODE...]: prints the given nodes, which must exist, or all nodes.
nodes() {
	local node
	[[ -e $home/.lab ]] || die "no lab in $home; 'lab up N' makes one"
	# shellcheck disable=SC2046 # names of nodes are single words
	(($#)) || set -- $(cd "$home" && echo node[1-9])
	for node; do
		[[ $node = node[1-9] && -d $home/$node ]] || die "no node '$node'"
		echo "$node"
	done
}

# Reports conditions that would otherwise cause unclear errors later.
machine_preflight() {
	local tool owner
	for tool in dockerd docker ip iptables sshd ssh openssl busybox nsenter unshare flock curl jq; do
		command -v $tool >/dev/null || die "$tool is missing; apt-get install \$(lab deps)"
	done
	[[ $net =~ ^(0|[1-9][0-9]{0,2})$ && $net -le 255 ]] || die "QUORATE_LAB_NET: '$net' is not a number from 0 to 255"
	# The path of a unix socket has at most 107 bytes (unix(7)), and the lab writes the folder's path into YAML and ssh_config without quotes.
	[[ $home =~ ^/[A-Za-z0-9._/-]{1,80}$ ]] || die "QUORATE_LAB: '$home' is not a short, plain, absolute path"
	[[ -e $home/.lab || -z $(ls -A "$home" 2>/dev/null) ]] || die "$home is not empty and not a lab's"
	owner=$(cat "/sys/class/net/$lab/ifalias" 2>/dev/null || true)
	[[ -z $owner || $owner = "$home" ]] || die "10.99.$net.0/24 belongs to the lab in $owner; choose a QUORATE_LAB_NET"
}

# ---- network

net_create() {
	ip link add "$lab" type bridge
	ip link set "$lab" alias "$home"
	ip address add "10.99.$net.254/24" dev "$lab"
	ip link set "$lab" up
}

# The routes stay, so that a late client sends no packet along the default route. The route of the bridge has a lower metric.
net_destroy() {
	local second
	for second in 97 98 99; do ip route replace unreachable "10.$second.$net.0/24" metric 4096; done
	links_delete "$lab" "${lab}p" "${lab}n"{1..9}
}

# The kernel deletes a link together with its namespace, but only some time later
# (cleanup_net in the kernel's net/core/net_namespace.c).
links_delete() {
	local link
	for link; do
		[[ ! -e /sys/class/net/$link ]] || ip link delete "$link" 2>/dev/null || true
	done
}

link_up() { [[ $(cat "/sys/class/net/$(veth "$1")/operstate" 2>/dev/null) = up ]]; }

# ---- machines

machine_create() {
	local ns link
	ns=$(netns "$1") link=$(veth "$1")
	ip -batch - <<-END
		netns add $ns
		link add $link type veth peer name eth0 netns $ns
		link set $link master $lab up
	END
	ip -n "$ns" -batch - <<-END
		address add $(address "$1")/24 dev eth0
		link set lo up
		link set eth0 up
		route add default via 10.99.$net.254
	END
}

machine_boot() (
	cd /
	# The machine must not keep the caller's descriptors open, such as the lock or the output of a test.
	for fd in /proc/self/fd/*; do
		fd=${fd##*/}
		((fd <= 2 || fd == 255)) || eval "exec $fd>&-"
	done
	power=()
	if has_hosts; then
		power=("$here/host-power" "$home/$1")
		init=(--ipc "$here/host-init" "$1" "$home/$1" "$lab/$1" "$host_limits")
	else
		init=("$here/init" "$1" "$home/$1" "$(engine_folder "$1")" "$(engine_options "$1")")
	fi
	# `ip netns exec` does not work here, because it mounts a new /sys (netns_switch in iproute2's lib/namespace.c). The new /sys lacks the control
	# groups that an engine needs.
	setsid nsenter --net="/run/netns/$(netns "$1")" "${power[@]}" \
		unshare --mount --uts --pid --fork --kill-child --mount-proc "${init[@]}" </dev/null >>"$home/$1/console" 2>&1 &
)

# Prints the IDs of the machine's processes, like `ip netns pids`. This function and the next four start no programs,
# because tests call them very often.
machine_pids() {
	local process
	for process in /proc/[0-9]*; do
		[[ ! $process/ns/net -ef /run/netns/$lab-$1 ]] || echo "${process#/proc/}"
	done
}
machine_up() { [[ -n $(machine_init "$1") ]]; }
machine_down() { [[ -z $(machine_pids "$1") ]]; }

# is_init NODE PID
is_init() {
	local status=''
	[[ /proc/$2/ns/net -ef /run/netns/$lab-$1 ]] || return
	read -rd '' status 2>/dev/null <"/proc/$2/status" || true
	[[ $status =~ NSpid:[[:space:]]+[0-9]+[[:space:]]+1$'\n' ]]
}

# Prints the host's process ID for the machine's PID 1. The last answer is tried first, because the search reads all processes.
machine_init() {
	local pid=''
	read -r pid 2>/dev/null <"$home/$1/init" || true
	if is_init "$1" "$pid"; then echo "$pid"; return; fi
	for pid in $(machine_pids "$1"); do
		is_init "$1" "$pid" || continue
		echo "$pid"
		echo "$pid" 2>/dev/null >"$home/$1/init" || true
	done
}

# When PID 1 ends, the kernel kills all other processes of the machine, including those in containers (pid_namespaces(7)). `unshare`, the parent of PID 1,
# ends after the last of these processes.
machine_kill() {
	local state
	! has_hosts || host_cancel_reboot "$1"
	machine_init "$1" | xargs -r kill -9 2>/dev/null || true
	# With version 1 of control groups, a paused container ignores SIGKILL until its group is thawed (seen with Docker Engine 20.10.24).
	find "/sys/fs/cgroup/freezer/$lab/$1" -name freezer.state 2>/dev/null | while read -r state; do echo THAWED 2>/dev/null >"$state" || true; done || true
	# If `up` was killed while it started a machine, this machine can have processes but no PID 1.
	within 10 machine_down "$1" || machine_pids "$1" | xargs -r kill -9 2>/dev/null || true
	within 10 machine_down "$1" || die "$1 still has processes: $(machine_pids "$1")"
	cgroups_remove "$lab/$1"
}

machines_destroy() {
	local n
	for ((n = 1; n <= max; n++)); do
		[[ -e /run/netns/$lab-node$n ]] || continue
		machine_kill "node$n"
		ip netns delete "$lab-node$n"
	done
	cgroups_remove "$lab"
}

# A control group stays after its processes were killed. Version 1 of control groups can have a tree for each controller. Both facts are from cgroups(7).
cgroups_remove() {
	local root
	for root in /sys/fs/cgroup /sys/fs/cgroup/*; do
		[[ -d $root/$1 ]] || continue
		within 5 cgroup_remove "$root/$1" || die "$root/$1 is not empty"
	done
}

cgroup_remove() { find "$1" -depth -type d -exec rmdir {} +; [[ ! -d $1 ]]; }
