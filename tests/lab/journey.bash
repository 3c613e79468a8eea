# shellcheck shell=bash disable=SC2154
# journey.bash: an operator who types only the commands that quorate prints, and a stack that shows whether the swarm really
# works.

desk=$BATS_FILE_TMPDIR/desk

address_of() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }

# ---- the stack

# deploy_stack NODE: deploys a global service, a replicated service with a secret, and a service that is pinned to its volume on
# NODE. The services use DNS instead of virtual addresses, because the kernel of a test machine can lack IPVS.
deploy_stack() {
	local file=$BATS_FILE_TMPDIR/stack.yaml
	echo very-secret >"$BATS_FILE_TMPDIR/password"
	cat >"$file" <<-'END'
		version: "3.8"
		x-task: &task { image: lab/sleep, networks: [back], stop_signal: SIGKILL }
		networks: { back: { driver: overlay } }
		secrets: { password: { file: ./password } }
		volumes: { data: {} }
		services:
		  agent: { <<: *task, deploy: { mode: global, endpoint_mode: dnsrr } }
		  web:
		    <<: *task
		    command: [busybox, httpd, -f, -h, /run/secrets]
		    secrets: [password]
		    deploy: { replicas: 3, endpoint_mode: dnsrr }
		  db:
		    <<: *task
		    command: [busybox, httpd, -f, -h, /data]
		    volumes: ["data:/data"]
		    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.labels.db == true] } }
	END
	docker_on node1 node update --label-add db=true "$1"
	docker_on node1 stack deploy --resolve-image never -c "$file" shop
	until_ 60 tasks_run shop_db 1
	in_task "$1" db sh -c 'echo 42 orders >/data/orders'
	until_ 60 stack_works
}

task_on() { docker_on "$1" ps -qf "label=com.docker.swarm.service.name=shop_$2"; }
in_task() { docker_on "$1" exec "$(task_on "$1" "$2")" busybox "${@:3}"; }

# Every machine must reach the volume's data, the secret and every other machine through the overlay network.
stack_works() {
	local node addresses=()
	tasks_run shop_web 3 && tasks_run shop_db 1 && tasks_run shop_agent "$(count engines_up)" || return
	for node in $(engines_up); do
		addresses+=("$(docker_on "$node" inspect -f '{{.NetworkSettings.Networks.shop_back.IPAddress}}' "$(task_on "$node" agent)")")
	done
	same "" eval 'printf "%s\n" "${addresses[@]}" | sort | uniq -d' || return
	for node in $(engines_up); do
		# shellcheck disable=SC2016
		same $'42 orders\nvery-secret' in_task "$node" agent sh -c \
			'for a; do busybox ping -c 1 -W 3 "$a" >/dev/null || exit; done
			busybox timeout 10 busybox wget -qO- db/orders web/password' sh "${addresses[@]}" || return
	done
}

# recovered MANAGERS: checks the result of a journey on the engines.
recovered() {
	one_leader
	same "$1" count reachable_managers
	same "" ghosts
	same "" half_managers
	until_ 30 stack_works
}

# ---- the operator

# Creates an empty working directory. The operator's ssh knows the keys of the lab.
new_desk() {
	rm -rf "$desk" "$BATS_FILE_TMPDIR"/command-*
	mkdir -p "$desk/bin"
	printf '#!/bin/sh\nexec %s -F %s "$@"\n' "$(command -v ssh)" "$QUORATE_LAB/ssh_config" >"$desk/bin/ssh"
	chmod +x "$desk/bin/ssh"
	ln -s "$QUORATE" "$desk/bin/quorate"
	typed=0
}

# Runs each command of the last screen that has the form "on NODE, run: ip … VERB …".
run_on_machines() {
	local command node
	said "$screen" | tr -s ' \n' ' ' | grep -oE "on node[0-9], run: ip (address|route) $1 [^)]*\)" | sort -u >"$desk/commands"
	[[ -s $desk/commands ]] || return
	while IFS= read -r command; do
		node=${command#on } node=${node%%,*}
		echo "# on $node: ${command#*run: }" >&3
		nsenter --net="/run/netns/qlab$QUORATE_LAB_NET-$node" sh -c "${command#*run: }"
	done <"$desk/commands"
}

# type_in COMMAND: runs a command line in a shell. Sets `screen` to the name of its output, and `began` to its start time.
# The test has no terminal, so it adds --yes to each run. --yes never attests a machine. Like an operator, the test fills in the
# name of the key file. It also adds and removes old addresses when a run asks for it.
type_in() {
	local line=${1/key_file=FILE/key_file=$QUORATE_LAB/unlock-key} status=0 pid has_added=
	[[ $line != 'quorate run '* ]] || line+=' --yes'
	typed=$((typed + 1)) began=$EPOCHSECONDS
	printf -v screen 'command-%02d' "$typed"
	echo "# $line" >&3
	(cd "$desk" && HOME=$desk XDG_STATE_HOME=$desk NO_COLOR=1 PATH=$desk/bin:$PATH timeout --kill-after=10 900 bash -c "$line") \
		>"$BATS_FILE_TMPDIR/$screen.out" 2>&1 </dev/null 3>&- &
	pid=$!
	while [[ $line = *' swarm/'* || $line = *' repair'* || $line = *' resume '* ]] && sleep 0.5 && kill -0 "$pid" 2>/dev/null; do
		[[ $has_added || $(<"$BATS_FILE_TMPDIR/$screen.out") != *run:* ]] || ! run_on_machines add || has_added=yes
	done
	wait "$pid" || status=$?
	[[ ! $has_added ]] || run_on_machines del
	echo "$status" >"$BATS_FILE_TMPDIR/$screen.rc"
}

# Prints the commands that the last screen suggests. The log of a run, which has a time on each line, does not count.
# Neither do the steps of a plan, the end that it expects, or the hint at more details. The commands of warnings come last.
suggested() {
	said "$screen" | sed -E '/^[0-9:]{8}  /d; /^( {2,3}1 [a-z]|  Expected at the end)/,/^$/d; /^more /d' |
		awk '/^[A-Z]/ { is_warning = /^WARNING/ } is_warning { last = last $0 "\n"; next } { print } END { printf "%s", last }' |
		sed -e ':more' -e '/\\$/ { N; s/\\\n */ /; b more' -e '}' |
		grep -oP 'quorate (diagnose|plan|run|new site --update) [^()]*$|^ {5}\Kquorate diagnose$' |
		grep -vE '^quorate diagnose again|--site$' | tr -s ' ' || true
}

# follow [REGEX]: types the first suggested command, until a run or a diagnosis ends with status 0. If several commands are
# suggested, the operator prefers one that matches REGEX. Only a finding (1) and remaining work (11) may come between. The
# operator types a command that is suggested for afterwards at the end. Sets `quorum_after` to the seconds from the start of a run
# until it has forced a new cluster.
follow() {
	local line forced_at node later='' next=''
	while :; do
		line=${next:-$({ suggested | grep -E -- "${1:-.}" || suggested; } | head -n 1)} next=''
		later=$(said "$screen" | sed -nE 's/^Afterwards, [^:]*: (quorate .*)/\1/p' | grep . || echo "$later")
		[[ $line ]] || { echo "$screen suggests no command"; return 1; }
		((typed < 16)) || { echo "too many commands"; return 1; }
		type_in "$line"
		forced_at=$(said "$screen" | awk '$2 == "ok" && ($3 == "force" || $3 == "autolocked.rebuild") { print $1 }')
		# shellcheck disable=SC2034
		[[ ! $forced_at ]] || quorum_after=$((($(date -ud "$forced_at" +%s) - began + 86400) % 86400))
		while node=$(find_engine_to_restart "$screen") && ((typed < 16)); do
			"$lab" stop "$node" && "$lab" start "$node"
			type_in 'quorate resume last --retry --yes'
		done
		case $(cut -d' ' -f2 <<<"$line"):$(status_of "$screen") in
		run:0 | diagnose:0) [[ $later ]] || return 0; next=$later later='' ;;
		new:0 | plan:0 | diagnose:1 | run:11) ;;
		*) echo "'$line' ended with status $(status_of "$screen")"; return 1 ;;
		esac
	done
}

# Diagnoses and repairs until no fault is left. A run can succeed while another fault remains.
follow_to_the_end() {
	while type_in 'quorate diagnose' && [[ $(status_of "$screen") != 0 ]]; do follow "$@" || return; done
}
