#!/usr/bin/env bats
# shellcheck disable=SC2154
# UCP runs on three managers and keeps its quorum. Each test breaks one manager, and ucp/replace-manager replaces this manager.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	crash_seed
	lab_up 3
	"$lab" enterprise ucp
	for node in node1 node2 node3; do docker_on node1 node update --label-add "rack=$node" "$node"; done
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

ping_of() { curl -sk -m 8 -o /dev/null -w '%{http_code}' "https://10.99.$QUORATE_LAB_NET.${1#node}/_ping" || true; }
node_ids() { nodes_of node1 .ID | sort; }

# was_replaced NODE OLD-ID: checks that the node has a new ID and its old label. The members of both databases must be exactly the swarm's managers. UCP's
# tool must not have run.
was_replaced() {
	local node volume
	cli_shows "node1 node2 node3" ""
	[[ $(swarm_of "$1" .NodeID) != "$2" ]]
	same "$1" docker_on node1 node inspect "$1" --format '{{.Spec.Labels.rack}}'
	for node in node1 node2 node3; do until_ 10 same 200 ping_of "$node"; done
	for volume in ucp-kv ucp-auth-store-data; do
		same "$(node_ids)" jq -r '.Members | keys[]' "$QUORATE_LAB/$1/data/volumes/$volume/_data/members.json"
	done
	same "" tool_commands
	nothing_left_for ucp/replace-manager
}

@test "diagnose suggests the runbook for a damaged ucp-kv on the swarm's leader, and the runbook replaces this manager" {
	rest_depends
	local old leader
	read -r old leader < <(nodes_of node1 'select(.ManagerStatus.Leader) | "\(.ID) \(.Description.Hostname)"')
	damage_ucp "$leader"
	until_ 60 same 500 ping_of "$leader"
	quorate_as diagnose diagnose
	exits diagnose 1
	says diagnose '^NEXT +quorate plan ucp/replace-manager'
	says_not diagnose 'restore-from-backup'
	quorate_as run run ucp/replace-manager --yes --input grace=20s
	exits run 0
	says run "$leader: .*ucp.quorate-"
	jq -e .Members "$QUORATE_LAB/$leader"/data/ucp.quorate-*/ucp-auth-store-data/_data/members.json
	# A note names each fact that differs from the prediction. No plan can know which manager wins the swarm's election.
	same "" last_run 'select(.type == "note" and .kind == null).text | select(contains("state.ucp"))'
	was_replaced "$leader" "$old"
}

@test "a damaged manager is replaced although the program is killed three times" {
	rest_depends
	local old
	old=$(swarm_of node3 .NodeID)
	damage_ucp node3
	until_ 60 same 500 ping_of node3
	# Without ucp-proxy, the stand-in cannot remove the damaged database from the demoted manager. So the runbook must delete the database.
	docker_on node3 pause ucp-proxy
	run_killed ucp/replace-manager --input grace=5s
	exits killed 0
	was_replaced node3 "$old"
}

@test "a lost manager needs an attestation, and the run continues when its new machine is there" {
	local old
	old=$(swarm_of node2 .NodeID)
	"$lab" kill node2
	until_ 60 same down docker_on node1 node inspect node2 --format '{{.Status.State}}'
	quorate_as unattested run ucp/replace-manager --yes
	exits unattested 5
	same manager docker_on node1 node inspect node2 --format '{{.Spec.Role}}'
	quorate_as run run ucp/replace-manager --yes --attest node2 --input grace=1s --input replacements=5s
	exits run 1
	says run 'resume .*--retry'
	replace node2
	"$lab" enterprise images
	quorate_as resume resume last --retry --yes
	exits resume 0
	was_replaced node2 "$old"
}
