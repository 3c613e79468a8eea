#!/usr/bin/env bats
# shellcheck disable=SC2154
# A swarm gets three random faults, one after the other. Then tests/repair/follow repairs the swarm with `quorate repair`.
# The sequences have the seeds SEED and SEED + 1.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash
load expire

setup_file() {
	lab_claim "$QUORATE"
	crash_seed
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

address_of() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }
has_quorum() { ((${#managers[@]} > voters / 2)); }
can_lose_manager() { ((${#managers[@]} - 1 > voters / 2)); }
manage() { docker_on "${managers[0]}" "$@"; }

# take managers|workers: removes a random node from this list of intact nodes, and sets `node`.
take() {
	local -n nodes=$1
	local i
	i=$(roll "node $draw" "${#nodes[@]}")
	node=${nodes[i]}
	nodes=("${nodes[@]:0:i}" "${nodes[@]:i+1}")
}

# is_possible FAULT: succeeds if the fault can happen now, and if runbooks can repair the swarm without manual work. quorate never forces a new cluster in an
# autolocked swarm, and swarm/merge needs two swarms with a quorum.
is_possible() {
	case $1 in
	manager_lost | manager_wiped) can_lose_manager || [[ ${#managers[@]} -gt 1 && ! ${story[*]} =~ manager_locked|own_swarm ]] ;;
	manager_locked | manager_demoted) can_lose_manager ;;
	worker_lost) ((${#workers[@]})) ;;
	worker_rejoined) ((${#workers[@]})) && has_quorum ;;
	own_swarm) ((${#workers[@]})) && has_quorum && [[ ${story[*]} != *own_swarm* ]] ;;
	certificate_expired) ((${#story[@]} == 0)) ;; # `expire` needs a swarm in which every node is ready
	tasks_crowded) has_quorum ;;
	esac
}

faults=(manager_lost manager_lost manager_wiped manager_locked manager_demoted worker_lost worker_rejoined own_swarm certificate_expired tasks_crowded)
manager_lost() { take managers && "$lab" kill "$node" && lost+=("$node"); }
manager_wiped() { manager_lost && replace "$node"; }
worker_lost() { take workers && "$lab" kill "$node" && lost+=("$node"); }
certificate_expired() { take managers && expire "$node" && lost+=("$node"); }
own_swarm() { take workers && docker_on "$node" swarm leave && docker_on "$node" swarm init --advertise-addr "$(address_of "$node")"; }

manager_locked() {
	take managers
	manage swarm update --autolock
	until_ 30 grep -q ENCRYPTED "$QUORATE_LAB/$node/data/swarm/certificates/swarm-node.key"
	"$lab" stop "$node"
	"$lab" start "$node"
}

manager_demoted() {
	take managers
	manage node demote "$node"
	until_ 30 same "active false" raft_state "$node"
	workers+=("$node") voters=$((voters - 1))
}

worker_rejoined() {
	take workers
	docker_on "$node" swarm leave
	docker_on "$node" swarm join --token "$(manage swarm join-token -q worker)" --advertise-addr "$(address_of "$node")" "$(address_of "${managers[0]}"):2377"
	workers+=("$node")
}

# New tasks do not start on paused nodes (https://docs.docker.com/engine/swarm/manage-nodes).
tasks_crowded() {
	local other others=("${managers[@]:1}" "${workers[@]}")
	node=${managers[0]}
	for other in "${others[@]}"; do manage node update --availability pause "$(swarm_of "$other" .NodeID)"; done
	manage service update --quiet --force --no-resolve-image web
	for other in "${others[@]}"; do manage node update --availability active "$(swarm_of "$other" .NodeID)"; done
}

# Succeeds if the swarm has noticed all faults, and has started the lost tasks again.
is_stable() {
	has_quorum || { no_quorum "${managers[0]}"; return; }
	same "$(printf 'ready %s\n' "${managers[@]}" "${workers[@]}" | sort)" nodes_not_down && same 3 count list_tasks
}
nodes_not_down() { nodes_of "${managers[0]}" 'select(.Status.State != "down") | "\(.Status.State) \(.Description.Hostname)"' | sort; }

list_tasks() {
	local node
	for node in $(engines_up); do
		engine_get "$node" /containers/json | jq -c --arg node "$node" '.[] | {$node, service: .Labels["com.docker.swarm.service.name"], container: .Id}'
	done
}

repair_sequence() {
	local SEED=$((SEED + $1)) managers=(node1 node2 node3) workers=(node4) voters=3 lost=() story=() draw fault node status=0
	lab_up 4 --workers 1
	"$lab" service web 3 --update-parallelism 0
	echo 'inputs: { swarm/recover-quorum: { grace: 5s, replacements: 5s, autolock: "off" }, swarm/replace-manager: { replacements: 5s } }' >>"$QUORATE_LAB/site.yaml"
	for ((draw = 0; ${#story[@]} < 3; draw++)); do
		((draw < 1000))
		fault=${faults[$(roll "fault $draw" ${#faults[@]})]}
		is_possible "$fault" || continue
		# Without a quorum and without a worker, no third fault would be possible.
		[[ ${#story[@]} = 2 || $fault != manager_* || ${#workers[@]} != 0 ]] || can_lose_manager || continue
		"$fault"
		story+=("$fault")
		echo "# SEED=$SEED: $fault $node" >&3
		until_ 60 is_stable
	done

	cd "$BATS_TEST_TMPDIR" || return
	export -f list_tasks engines_up engine_get
	HOME=$PWD QUORATE=$QUORATE LIST_TASKS=list_tasks "$root/tests/repair/follow" "$QUORATE_LAB/site.yaml" "" "${lost[@]}" >commands 2>&1 || status=$?
	sed 's/^/#   /' commands >&3
	grep -v '^{"type":"state.observed"' run.json >"$BATS_FILE_TMPDIR/run.out" || true
	((status == 0))
	cli_shows "$(managing | xargs)" "$(for node in $(engines_up); do [[ $(raft_state "$node") != 'active false' ]] || echo "$node"; done)"
	until_ 30 tasks_run web 3
}

@test "sequence 1 is repaired" { sampled 2; repair_sequence 0; }
@test "sequence 2 is repaired" { sampled 2; repair_sequence 1; }
