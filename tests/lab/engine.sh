# shellcheck shell=bash disable=SC2154
# engine.sh: the engines on the machines, their image, and their swarm.

image=lab/sleep

socket() { echo "$home/$1/docker.sock"; }
engine() { local node=$1; shift; timeout 30 docker -H "unix://$(socket "$node")" "$@"; }

# engines_find LIST: fills the array `engines` with the version and the folder of each major version in LIST. An empty LIST means the machine's own engine.
engines_find() {
	local major majors found
	engines=()
	IFS=, read -ra majors <<<"$1"
	for major in "${majors[@]:-}"; do
		found=$("$here/engines" find ${major:+"$major"}) || exit 1
		engines+=("$found")
	done
}

engine_version() { cut -d' ' -f1 "$home/$1/engine"; }
engine_folder() { cut -d' ' -f2 "$home/$1/engine"; }

# Prints the options of a node's engine as one string. A single string is enough, because no path in the options has a space.
engine_options() {
	local tcp=''
	case $1 in
	node1 | node3) ;;                        # quorate reaches node1 over the unix socket, and node3 over ssh
	node2) tcp="-H tcp://$(address "$1"):2376 --tlsverify --tlscacert $home/tls/ca.pem
		--tlscert $home/tls/server.pem --tlskey $home/tls/server-key.pem" ;;
	*) tcp="-H tcp://$(address "$1"):2375 --tls=false" ;;
	esac
	# In debug mode, the engine logs every API call (seen on Docker Engine 20.10.24 and 28.5.2). `lab changes` reads these calls from the log.
	echo "--debug --data-root $home/$1/data --cgroup-parent /$lab/$1 --exec-opt native.cgroupdriver=cgroupfs
		--label quorate.disposable=lab -H unix://$(socket "$1") -H unix:///run/docker.sock $tcp"
}

engine_pid() {
	local pid name
	for pid in $(machine_pids "$1"); do
		read -r name 2>/dev/null <"/proc/$pid/comm" || continue
		[[ $name != dockerd ]] || echo "$pid"
	done
}

engine_gone() { [[ -z $(engine_pid "$1") ]]; }

# engine_get NODE PATH: prints the answer of the engine's API.
engine_get() { [[ -S $(socket "$1") ]] && curl -sf -m 5 --unix-socket "$(socket "$1")" "http://engine$2"; }
engine_answers() { engine_get "$1" /version; }

engine_start() { ! engine_gone "$1" || kill -USR1 "$(machine_init "$1")"; }

engine_stop() {
	engine_gone "$1" || kill -TERM "$(engine_pid "$1")"
	within 60 engine_gone "$1" || die "the engine of $1 does not stop"
}

# engines_await NODE...: waits until every engine answers.
engines_await() {
	local node
	for node; do
		within 90 engine_answers "$node" || { tail -n 5 "$home/$node/"{console,log} >&2; die "the engine of $node does not answer"; }
	done
}

engine_power() {
	if ! machine_up "$1"; then echo down
	elif engine_gone "$1"; then echo stopped
	else echo up
	fi
}

# Prints the swarm state and the role that the node's engine reports, followed by the engine's error if there is one.
engine_view() {
	local view
	view=$(engine_get "$1" /info | jq -r '.Swarm | .LocalNodeState
		+ (if .ControlAvailable then " manager" elif .NodeID != "" then " worker" else "" end)
		+ (if (.Error // "") != "" then ": " + .Error else "" end)') || true
	echo "${view:--}"
}

# ---- the image: one static binary, because the engines reach no registry

image_create() (
	root=$home/image
	mkdir -p "$root/bin" "$root/tmp"
	cp "$(command -v busybox)" "$root/bin/busybox"
	for applet in sh sleep cat echo ls; do ln -s busybox "$root/bin/$applet"; done
	tar -C "$root" -cf "$home/image.tar" .
	rm -rf "$root"
)

image_load() {
	! engine_get "$1" /images/$image/json >/dev/null || return 0
	# Without a handler, a PID 1 ignores TERM (pid_namespaces(7)). `docker stop` would then wait ten seconds before
	# it kills the container (https://docs.docker.com/reference/cli/docker/container/stop/).
	engine "$1" import -c 'CMD ["sh", "-c", "trap exit TERM; sleep infinity & wait"]' "$home/image.tar" $image >/dev/null
	# The drills of Swarm use the image `busybox`.
	curl -sf -m 30 -X POST --unix-socket "$(socket "$1")" "http://engine/images/$image/tag?repo=busybox"
}

# images_load NODE...: loads the image into every engine that does not have it.
images_load() {
	local node loads=()
	for node; do
		image_load "$node" &
		loads+=($!)
	done
	for node in "${loads[@]}"; do wait "$node" || die "an engine does not take the image"; done
}

# ---- the swarm

# data_address NODE: prints the node's address in the second network of `up --addresses`.
data_address() { echo "10.98.$net.${1#node}"; }

swarm_create() {
	local managers=$1 workers=$2 autolock=$3 own=$4 port=2377 n role='' token data=() first=()
	if [[ $own = yes ]]; then
		port=2400 first=(--data-path-port 5789 --data-path-addr "$(data_address node1)")
		for n in $(nodes); do ip -n "$(netns "$n")" address add "$(data_address "$n")/24" dev eth0; done
	fi
	engine node1 swarm init --advertise-addr "$(address node1)" --listen-addr "$(address node1):$port" --autolock="$autolock" "${first[@]}" >/dev/null
	[[ $autolock = false ]] || engine node1 swarm unlock-key -q >"$home/unlock-key"
	for ((n = 2; n <= managers + workers; n++)); do
		if ((n == 2 || n == managers + 1)); then
			if ((n <= managers)); then role=manager; else role=worker; fi
			token=$(engine node1 swarm join-token -q $role)
		fi
		# The nodes join one after the other, because each new manager changes the membership of the swarm. Each change needs
		# a majority of the managers (https://docs.docker.com/engine/swarm/raft/).
		[[ $own = no ]] || data=(--data-path-addr "$(data_address "node$n")")
		engine "node$n" swarm join --token "$token" --advertise-addr "$(address "node$n")" \
			--listen-addr "$(address "node$n"):$port" "${data[@]}" "$(address node1):$port" >/dev/null
	done
	within 60 swarm_ready "$managers" $((managers + workers)) || die "the swarm is not ready: $(engine node1 node ls)"
}

swarm_ready() {
	engine node1 node ls --format '{{.Status}} {{.ManagerStatus}}' |
		awk -v managers="$1" -v all="$2" '/^Ready/ { r++ } /Leader|Reachable/ { m++ } END { exit !(r == all && m == managers) }'
}
