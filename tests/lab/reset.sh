# shellcheck shell=bash disable=SC2154
# reset.sh: saved disks, and the runbooks that `quorate drill` uses to reset the lab and to switch its nodes.

# A clean shutdown lets the servers write all their data, so that they start without a recovery after each reset.
node_shut_down() {
	if ! has_hosts; then
		engine_stop "$1"
	elif machine_up "$1"; then
		host_run "$1" systemctl poweroff --no-block || true # the shutdown can end this command
		within 120 machine_down "$1" || die "$1 does not shut down"
	fi
	machine_kill "$1"
}

# for_all_nodes FUNCTION: calls the function for all nodes at the same time.
for_all_nodes() {
	local node pid pids=() status=0
	for node in $(nodes); do
		"$1" "$node" &
		pids+=($!)
	done
	for pid in "${pids[@]}"; do wait "$pid" || status=1; done
	return $status
}

disk_save() {
	mkdir -p "$home/saving/$1"
	cp -a "$home/$1"/{data,etc,tmp} "$home/saving/$1"
}

disk_restore() {
	cmd_wipe "$1"
	[[ ! -e $home/saved ]] || cp -a "$home/saved/$1"/{data,etc,tmp} "$home/$1"
}

cmd_save() {
	local all
	nodes >/dev/null
	lock
	for_all_nodes node_shut_down
	rm -rf "$home/saving"
	for_all_nodes disk_save
	rm -rf "$home/saved"
	mv "$home/saving" "$home/saved"
	mapfile -t all < <(nodes)
	cmd_start "${all[@]}"
}

# New namespaces also remove the firewall rules, addresses and bridges that the old machines have added.
cmd_reset() {
	nodes >/dev/null
	lock
	machines_destroy
	links_delete "${lab}p" "${lab}n"{1..9}
	ip neighbour flush dev "$lab"
	for_all_nodes disk_restore
	nodes_create
}

drills_write() {
	mkdir "$home/drills"
	runbook_write reset 'Reset the lab'
	runbook_write kill 'Cut the power of a node' node
	runbook_write start 'Switch a node on' node
	has_hosts || return 0
	# The lab's kernel refuses connections to a host without power, but a real host is silent.
	step_print cut node >>"$home/drills/kill.yaml"
	step_print heal node >>"$home/drills/start.yaml"
}

# runbook_write COMMAND TITLE [node]: writes a runbook that runs a command of this lab, with or without the input `node`.
runbook_write() {
	cat >"$home/drills/$1.yaml" <<-END
		title: $2
		inputs: {${3:+ node: { type: node, required: true \} }}
		steps:
		$(step_print "$1" "${3-}")
	END
}

# step_print COMMAND [node]
step_print() {
	cat <<-END
		  - command: ["$here/lab", $1${2:+, \"\${{ inputs.node \}\}\"}]
		    env: { QUORATE_LAB: $home, QUORATE_LAB_NET: "$net" }
		    repeatable: true
	END
}
