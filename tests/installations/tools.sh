# shellcheck shell=bash disable=SC2154,SC2034
# tools.sh: the machines, the operator's desk and the writing client of a trial. The files of a system use these functions.

note() { echo "--- $(date +%T) $*"; }
now() { echo "${EPOCHREALTIME/./}"; } # microseconds
address() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }
on() { timeout 120 "$lab" on "$@"; }

# put NODE FILE: writes standard input to a file of the node.
put() { on "$1" "install -D -m 644 /dev/stdin $2"; }

# run_at_boot NODE NAME COMMAND: runs a command now, and at each boot before the servers start.
run_at_boot() {
	printf '%s\n' '[Unit]' DefaultDependencies=no Before=sysinit.target '[Service]' Type=oneshot "ExecStart=$3" \
		'[Install]' WantedBy=sysinit.target | put "$1" "/etc/systemd/system/$2.service"
	on "$1" "systemctl enable --now $2"
}

# within SECONDS COMMAND...: repeats a command until it succeeds. After the timeout, prints its last output and fails.
within() {
	local deadline=$((SECONDS + $1)) output
	shift
	until output=$("$@" 2>&1); do
		((SECONDS < deadline)) || { echo "$output"; return 1; }
		sleep 1
	done
}

# expect TEXT COMMAND...
expect() {
	local got
	got=$("${@:2}" 2>&1)
	[[ $got = "$1" ]] || { printf '%s: wanted\n%s\ngot\n%s\n' "${*:2}" "$1" "$got"; return 1; }
}

# on_each FUNCTION NODE...: calls the function for all nodes at the same time.
on_each() {
	local node pid pids=() failed=0
	for node in "${@:2}"; do
		"$1" "$node" &
		pids+=($!)
	done
	for pid in "${pids[@]}"; do wait "$pid" || failed=1; done
	return $failed
}

# run_hook NAME [NODE]: calls this function of each trait and circumstance that has it.
run_hook() {
	local trait kind group named needs corrected
	for trait in "${traits[@]/#/traits/}" "${circumstances[@]/#/circumstances/}"; do
		unset -f "$1"
		# shellcheck disable=SC1090
		. "$system/$trait.sh"
		declare -F "$1" >/dev/null || continue
		if [[ $1 = verify ]]; then
			verify || { echo "$trait has changed"; return 1; }
		else
			"$@"
		fi
	done
}

# run_hardening NAME [NODE]: the same for the traits of the hosts.
run_hardening() {
	local trait
	for trait in "${hardening[@]}"; do
		unset -f "$1"
		# shellcheck disable=SC1090
		. "$here/hardening/$trait.sh"
		! declare -F "$1" >/dev/null || "$@" || { echo "$trait: $* has failed"; return 1; }
	done
}

harden_machine() { run_hardening harden "$1"; }
inspect_machines() { local node; for node in $(list_running); do run_hardening inspect "$node" || return; done; }

# Uses the lab that the caller names. Otherwise reserves a network like lab_claim in ../lab/scenario.bash.
claim_network() {
	local net
	[[ -z ${QUORATE_LAB-} || -z ${QUORATE_LAB_NET-} ]] || return 0
	for ((net = 254; net >= 10; net -= 2)); do
		exec 8>"/run/lock/quorate-test-net-$net"
		flock -n 8 || continue
		export QUORATE_LAB_NET=$net QUORATE_LAB=/var/tmp/quorate-lab-$net
		return
	done
	lab=true # no lab belongs to this trial
	false
}

list_running() { printf '%s\n' "${machines[@]}" | grep -vxFf <(printf '%s\n' "${off[@]}"); }

install_machine() { run_hook prepare "$1"; install_server "$1"; }
install_machines() {
	on_each harden_machine "$@"
	on_each install_machine "$@"
}

# replace_machines NODE...: new machines with the same addresses get the same installation, but no data.
replace_machines() {
	"$lab" kill "$@"
	"$lab" wipe "$@"
	"$lab" start "$@"
	install_machines "$@"
}

has_booted() { (($(wc -l <"$QUORATE_LAB/$1/boots") > $2)) && on "$1" systemctl is-active lab-sshd; }

reboot_machine() {
	local boots
	boots=$(wc -l <"$QUORATE_LAB/$1/boots")
	on "$1" systemctl --no-block reboot || true # the shutdown can end this command
	within 180 has_booted "$1" "$boots"
}

reboot_machines() {
	local running
	mapfile -t running < <(list_running)
	on_each reboot_machine "${running[@]}"
	open_cluster
}

# ---- the operator

create_desk() {
	mkdir "$work/bin"
	printf '#!/bin/sh\nexec %s -F %s/ssh_config "$@"\n' "$(command -v ssh)" "$QUORATE_LAB" >"$work/bin/ssh"
	chmod +x "$work/bin/ssh"
}

# run_quorate NAME ARGUMENT...: sets `status`, and `screen` to the file with the output.
run_quorate() {
	screen=$records/$1.out status=0
	shift
	note "quorate $*"
	env -C "$work" PATH="$work/bin:$PATH" HOME="$work" XDG_STATE_HOME="${state_home:-$work}" NO_COLOR=1 \
		QUORATE_SITE="$work/site.yaml" DOCKER_HOST="unix://$work/none.sock" \
		timeout --foreground -k 10 900 "$QUORATE" "$@" </dev/null >"$screen" 2>&1 || status=$?
	note "status $status"
}

# ---- the client

# as_client NODE COMMAND: runs a command over the network, on a connection that quorate does not share.
as_client() {
	timeout "${client_timeout:-20}" ssh -F "$QUORATE_LAB/ssh_config" -o ConnectTimeout=1 -o ServerAliveInterval=1 \
		-o ControlMaster=auto -o ControlPersist=10 -o "ControlPath=$work/%n.ssh" "$@" 8>&- 3>&-
}

# Each line of the file `writes` has an acknowledged key, its time, its member, and the earlier key that this member lacked.
write_forever() {
	local count=0 node previous='' lacked client_timeout=4
	until [[ -e $work/stop || ! -d /proc/$$ ]]; do
		node=${writable[count++ % ${#writable[@]}]}
		if lacked=$(write_key "$node" "key-$1-$count" "$previous" 2>/dev/null </dev/null); then
			previous=key-$1-$count
			echo "$previous $(now) $node $lacked" >>"$work/writes"
		fi
		sleep "${write_pause:-1}"
	done
}

start_client() {
	rm -f "$work/stop"
	touch "$work/writes"
	write_forever "$SECONDS" 3>&- 8>&- &
	client=$!
}

stop_client() {
	[[ -n ${client-} ]] || return 0
	touch "$work/stop"
	wait "$client" || true
	client=''
}

has_writes() { (($(wc -l <"$work/writes") >= $1)); }
await_writes() { within 60 has_writes $(($(wc -l <"$work/writes") + $1)); }

client_works() {
	local node client_timeout=5
	for node in "${writable[@]}"; do
		! write_key "$node" "probe-$(now)" '' </dev/null || return 0
	done
	return 1
}
