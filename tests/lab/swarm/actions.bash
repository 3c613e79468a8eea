# shellcheck shell=bash disable=SC2154
# actions.bash: runs single actions of the library, and records each successful action with its inputs. The list of actions and inputs comes from
# `quorate doc`, so the last test of actions.bats or actions-folder.bats fails until each new action or input has a test.

# The family `host` needs no engine. tests/cases/cli/host-*.case and rolling-restart.bats test its actions.
# The actions of `app` work only inside its runbooks, which the files in ../app run.
actions() {
	"$QUORATE" doc | awk '/^library: actions$/ { on = 1 } !NF { on = 0 } on && /^  [a-z]/ && !/^  (host|app)\./ { print $1 }'
}

# actions-folder.bats tests these actions. actions.bats tests all others, so a new action always belongs to one of the two files.
folder_actions() {
	printf 'swarm.%s\n' archive check_disk_space check_log copy_directory cut_log decrypt_key encrypt_key extract put_in_place \
		start_engine start_last_manager stop_engine unpack
}
other_actions() { actions | grep -vxF "$(folder_actions)"; }

# inputs_of ACTION: prints the name of each input, followed by "required" if it is required.
inputs_of() {
	"$QUORATE" doc "$1" | awk '/^inputs$/ { on = 1; next } !NF { on = 0 }
		on && /^  [a-z_]+:/ { names[++n] = substr($1, 1, length($1) - 1) }
		on && /Required/ { required[n] = " required" }
		END { for (i = 1; i <= n; i++) print names[i] required[i] }'
}

# Reads names of actions, and prints the calls that the tests must make. Each action needs one call with only its required inputs.
# Each input needs a call too. One call cannot have all inputs, because some exclude each other.
to_run() {
	local action
	while read -r action; do
		echo "$action fewest"
		inputs_of "$action" | awk -v action="$action" '{ print action, "with", $1 }'
	done | grep -vE "^($(left_to_runbooks | paste -sd '|'))( |$)" | sort
}

# These calls need a fault or a server that only their runbooks prepare. The tours run these runbooks, and so do the files reinit,
# standalone, app-stacks, postgresql-dumps and redis-start.
left_to_runbooks() {
	printf '%s\n' {ucp,dtr}.copy_volumes etcd.read_log_end postgresql.check_age redis.compare_keys swarm.block_volumes \
		swarm.{add_labels,check_unlock_key,forget_place,forward_addresses,remove_leftovers,repair_engine,restart_engine} \
		swarm.{dissolve,name_new_volumes,restore_containers,start_container} 'swarm.archive with origin' \
		'swarm.unpack with '{lose_tasks,may_be_older,replaces} \
		'swarm.force_new_cluster with '{keep_last_changes,key_file} 'swarm.leave with '{copy,lose_tasks,rejoin} \
		'swarm.remove_node with place' 'swarm.demote with rejoin' \
		'swarm.start_engine with old_address' 'swarm.unpack with '{data_path_addr,made,old_address} \
		'swarm.demote fewest' # it needs one of two optional inputs
}

# ran ACTION INPUT...: records that the action has succeeded with these inputs.
ran() {
	local action=$1 given
	shift
	given=$(printf '%s\n' "$@" | sort)
	[[ $given != "$(inputs_of "$action" | sed -n 's/ required$//p' | sort)" ]] || echo "$action fewest" >>"$BATS_FILE_TMPDIR/ran"
	for given; do echo "$action with $given"; done >>"$BATS_FILE_TMPDIR/ran"
}

# act STATUS ACTION INPUT=YAML... [--OPTION...]: runs a runbook with only this action, and checks the exit status of the run. quorate explores no
# events. The function accepts the risk for rules that a single action can break, such as the rule of an odd number of managers.
act() {
	local status=$1 action=$2 names=() with='' rule
	shift 2
	while [[ ${1-} = [a-z]*=* ]]; do
		names+=("${1%%=*}")
		with+="${1%%=*}: ${1#*=}, "
		shift
	done
	for rule in swarm.odd_voters swarm.services_at_count dtr.odd_replicas; do set -- "$@" --accept-risk $rule; done
	cat >"$BATS_TEST_TMPDIR/act.yaml" <<-END
		runbook: act
		version: 1.0.0
		title: $action
		steps:
		  - { id: act, uses: $action, with: { $with} }
	END
	quorate_as act run "$BATS_TEST_TMPDIR/act.yaml" --yes --events 0 "$@"
	exits act "$status" || { cat "$BATS_TEST_TMPDIR/act.yaml"; return 1; }
	[[ $status != 0 ]] || ran "$action" "${names[@]}"
}

managers_are() { until_ 60 same "$*" eval 'reachable_managers | xargs'; }
encrypted_keys() { grep -l ENCRYPTED "$QUORATE_LAB"/node[123]/data/swarm/certificates/swarm-node.key; }
