#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# Kills and power cuts in the backup and the restore of a stack on several machines, and generated stacks.
# SEED selects the moments and the stacks. KILLS and TRIPS are their numbers.

bats_require_minimum_version 1.5.0
load ../scenario
load app
load stack
load ../crash

is_paused() { [[ $(list_paused node1 node2) ]]; }
has_begun() { said "$screen" | grep '"step.started"' | grep -qE "\.$1(\[[^\"]*)?\""; }
choose() { local words=("${@:2}"); echo "${words[($(roll "$1" 99) + round) % ${#words[@]}]}"; }

# disturb HOW STEP COMMAND: HOW is `kill` for quorate, or the node that loses its power.
disturb() {
	local delay
	printf -v screen 'command-%02d' $((++typed))
	printf -v delay '0.%03d' "$(roll "delay $typed" 1000)"
	echo "# SEED=$SEED $3: $1 $delay s after $2" >&3
	# shellcheck disable=SC2086 # a list of words
	quorate_start "$screen" $3 -o json
	if [[ $2 = pause ]]; then once "$screen" 600 is_paused; else once "$screen" 600 has_begun "$2"; fi
	sleep "$delay"
	if [[ $1 = kill ]]; then slay "$screen" all; else "$lab" kill "$1" && "$lab" start "$1"; fi
	quorate_end "$screen"
}

# The side copy compares the counts of all stores.
one_instant="restore_check: { web: \"wget -qO- 127.0.0.1/cgi-bin/audit | awk '{ ok = \$1 >= \$2 && \$2 >= \$3 && \$1 - \$3 <= 1 }
  END { exit !ok }'\" }, max_pause: 20s"

@test "after a kill or a power cut in a backup, no machine stays paused, and each backup is from one instant" {
	crash_seed
	serve_repository "$BATS_FILE_TMPDIR/server.pid"
	use_site 'node1, node2' "$one_instant"
	start_plain_stack
	for ((round = 0; round < ${KILLS:-3}; round++)); do
		how=${HOW:-$(choose how kill node1 node2)}
		# A power cut in an order leaves the counts different for good.
		[[ $how != kill ]] || start_client node1 "$BATS_FILE_TMPDIR/client.pid"
		disturb "$how" "$(choose step pause copy pause store head)" 'run app/backup --yes'
		until_ 60 same '' list_paused node1 node2
		await_shop node1
		ends 0 'resume last --retry --yes' >/dev/null || back_up
		[[ $how != kill ]] || stop_client
		ends 0 'run app/test-restore --yes'
	done
	ends 0 diagnose
}

@test "after a kill or a power cut in a restore, the printed commands end with the restored or the untouched data" {
	crash_seed
	serve_repository "$BATS_FILE_TMPDIR/server.pid"
	use_site 'node1, node2'
	start_plain_stack
	order node1 3
	back_up
	for ((round = 0; round < ${KILLS:-3}; round++)); do
		order node1 2
		before=$(ask_shop node1 audit)
		disturb "${HOW:-$(choose how kill node1 node2)}" "$(choose step prepare stage stop exchange others start finish)" \
			'run app/restore --yes --discard node1,node2'
		follow_advice
		await_shop node1
		[[ $(last_run 'select(.type == "run.ended").exit' | tail -n 1) != 0 ]] || before='3 3 3'
		same "$before" ask_shop node1 audit
	done
}

@test "a repair whose worker loses its power after the removal of the services continues with resume" {
	serve_repository "$BATS_FILE_TMPDIR/server.pid"
	use_site 'node1, node2'
	start_plain_stack 'node.hostname == node2'
	order node1 3
	back_up
	lose node2
	use_site 'node1, node2, node3'
	until_ 90 ends 1 diagnose 'shop_postgres of node2'
	quorate_start cut repair --approve app/restore --attest node2 --discard node1,node2
	once cut 600 same '' docker_on node1 service ls -q
	slay cut all
	"$lab" kill node3
	"$lab" start node3
	quorate_end cut
	ends 0 'resume last --yes'
	same '3 3 3' ask_shop node1 audit
}

@test "the pauses of six machines overlap, whatever --parallel is" {
	lab_up 6 --no-swarm --ssh
	create_repository
	use_site "$(echo node{1..6} | sed 's/ /, /g')" ''
	form_swarm node{2..6}
	deploy shop <<-'END'
		version: "3.8"
		volumes: { data: {} }
		services: { store: { image: lab/sleep, volumes: ["data:/data"], deploy: { mode: global, endpoint_mode: dnsrr } } }
	END
	until_ 120 same 6/6 docker_on node1 service ls --format '{{.Replicas}}'
	for parallel in 1 4; do
		began=$(date +%s)
		ends 0 "run app/backup --yes --parallel $parallel"
		said "$screen" | grep -o 'Clients waited.*' | sed "s/^/# --parallel $parallel: /" >&3
		events=$(for node in node{1..6}; do
			docker_on "$node" events --since "$began" --until 0s -f event=pause -f event=unpause --format '{{.TimeNano}} {{.Action}}'
		done | sort -n | cut -d ' ' -f 2 | uniq -c | xargs)
		same '6 pause 6 unpause' echo "$events"
	done
}

# ---- round trips

pick() { local words=("${@:2}"); echo "${words[0x$(md5sum <<<"$seed $1" | cut -c 1-7) % ${#words[@]}]}"; }
trees() { on "$1" "python3 -B $root/tests/lab/app/trip/tasks.py $2 $seed"; }
observe() { local node; for node in node{1..3}; do trees "$node" observe; done | sort; }
count_tasks() { each_node docker ps -qf label=com.docker.stack.namespace=shop | wc -l; }

# Prints a service, and adds its number of tasks to `tasks`.
generate_service() {
	local node mount place
	node=$(pick "node $1" node{1..3})
	case $(pick "mount $1" volume volume bind none) in
	volume) mount="'data_$1:/data'" ;;
	bind) mount="'/var/tmp/$1:/data'" && each_node "mkdir -p /var/tmp/$1" ;;
	esac
	case $(pick "place $1" label host id free global) in
	label) place="placement: { constraints: [node.labels.$1 == true] }"
		docker_on node1 node update --label-add "$1=true" "$node" ;;
	host) place="placement: { constraints: [node.hostname == $node] }" ;;
	id) place="placement: { constraints: [node.id == $(docker_on "$node" info -f '{{.Swarm.NodeID}}')] }" ;;
	free) place='replicas: 1' ;;
	global) place='mode: global' tasks=$((tasks + 2)) ;;
	esac >/dev/null
	tasks=$((tasks + 1))
	echo "  $1: { image: lab/sleep, volumes: [${mount-}], secrets: [token], deploy: { endpoint_mode: dnsrr, $place } }"
}
each_node() { local node; for node in node{1..3}; do on "$node" "$@"; done; }

@test "generated stacks come back on up to three machines" {
	for ((round = 1; round <= ${TRIPS:-2}; round++)); do
		((round == 1)) || setup
		seed=${SEED:-1}-$round tasks=0
		use_site 'node1, node2, node3' ''
		form_swarm node2 node3
		echo "$seed" | on node1 'docker secret create token -'
		{
			echo 'version: "3.8"'
			echo 'secrets: { token: { external: true } }'
			echo 'volumes: { data_a: {}, data_b: {}, data_c: {}, data_d: {} }'
			echo services:
			for name in a b c d; do generate_service "$name"; done
		} >"$BATS_TEST_TMPDIR/stack.yaml"
		sed "s/^/# $seed /" "$BATS_TEST_TMPDIR/stack.yaml" | tail -n 4 >&3
		deploy shop <"$BATS_TEST_TMPDIR/stack.yaml"
		until_ 40 same "$tasks" count_tasks || { docker_on node1 stack ps --no-trunc shop; docker_on node1 node ls; false; }
		for node in node{1..3}; do trees "$node" fill; done
		before=$(observe)
		back_up
		for node in node{1..3}; do trees "$node" damage; done
		lost=$(pick lost none node2 node3)
		[[ $lost = none ]] || renew "$lost"
		ends 0 'run app/restore --yes --discard node1,node2,node3' >/dev/null || follow_to 0
		until_ 60 same "$tasks" count_tasks
		diff <(echo "$before") <(observe)
		back_up
	done
}
