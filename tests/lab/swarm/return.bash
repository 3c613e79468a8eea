# shellcheck shell=bash disable=SC2154
# return.bash: the operator has attested that two managers can never start again. But both managers return during the run, with their old state.
# The two managers are a majority of the old swarm, so they can elect a second leader (seen on Docker Engine 20.10.24). The result would be two
# swarms with the same ID. The run may succeed only if there is a single leader. Otherwise, the run must stop and report the reason.

power_cut() {
	lab_up 4 --workers 1
	"$lab" service web 4
	"$lab" kill node2 node3
	"$lab" mark
	until_ 60 no_quorum node1
	quorate_start run run swarm/recover-quorum --yes --attest node2,node3 "${quick[@]}"
}

# The run must either succeed and leave a swarm that stays healthy, or fail and name the problem.
well_or_loud() {
	quorate_end run
	echo "# exit $(status_of run); leaders: $(leaders | xargs)" >&3
	case $(status_of run) in
	0)
		one_leader
		same "" ghosts
		same "" half_managers
		same 3 count reachable_managers
		# The old managers would elect a second leader within 5 s (seen on Docker Engine 20.10.24).
		sleep 10
		one_leader
		tasks_run web 4
		;;
	1 | 6 | 7 | 11)
		if [[ $(leaders | grep -vc '^none:') -gt 1 ]]; then
			says run 'swarm/merge|two (swarms|groups|leaders)'
		else
			says run 'leader|manager|quorum'
		fi
		;;
	*) false ;;
	esac
}

# Succeeds when the new cluster reports both lost managers as down.
noticed() { [[ $(nodes_of node1 'select(.Status.State == "down") | .Description.Hostname' | grep -c '^node[23]') = 2 ]]; }
