#!/usr/bin/env bats
# shellcheck disable=SC2154
# Three of four managers lose power, and a worker leaves the swarm. One manager returns while quorate waits for the operator's answer about the lock.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 5 --workers 1
	local n
	export SITE=$QUORATE_LAB/ssh.yaml
	printf 'site: lab\nnodes:\n' >"$SITE"
	for n in 1 2 3 4 5; do
		grep '^  node3:' "$QUORATE_LAB/site.yaml" | sed "s/node3/node$n/g; s/\(10\.99\.[0-9]*\)\.3/\1.$n/g"
	done >>"$SITE"
	docker_on node1 swarm update --snapshot-interval 1
	docker_on node1 node update --label-add zone=b node5
	docker_on node1 swarm update --snapshot-interval 10000
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

@test "the probe reads the size of the leader's snapshot over ssh" {
	local leader
	quorate_as capture capture
	leader=$(nodes_of node1 'select(.ManagerStatus.Leader) | .Description.Hostname')
	says capture "snapshot_bytes: $(stat -c %s "$QUORATE_LAB/$leader"/data/swarm/raft/snap-v3-encrypted/*.snap | tail -1)\b"
}

# Starts node2 at the first question, approves the plan with its lock, and refuses the new plan.
answer() {
	{ until_ 300 grep -q 'name of the site' "$1" && "$lab" start node2 && until_ 120 no_quorum node2; } >&2
	sed -n 's/^site: *//p' "$SITE"
	until_ 300 eval "sed -n '/risks are new/,\$p' '$1' | grep -q 'to begin'" >&2
	echo no
}

@test "quorate shows the new plan with its new loss, and asks again" {
	rest_depends
	local screen=$BATS_FILE_TMPDIR/screen status=0
	"$lab" kill node2 node3 node4
	docker_on node5 swarm leave
	until_ 90 no_quorum node1
	"$lab" mark
	answer "$screen" | script -qfec "'$QUORATE' run swarm/recover-quorum --site '$SITE' --store sqlite::memory: --attest node2,node3,node4" "$screen" || status=$?
	((status == 5))
	grep -q 'lock a majority' "$screen"
	sed -n '/risks are new/,/^QUESTION/p' "$screen" | grep 'node2.*old swarm'
	same "" eval '"$lab" changes | sed "/volumes/d"' # the lock is a volume
}

@test "the second manager becomes a worker, the cleared worker is left alone, and the summary names the old disks and the copy" {
	LIMIT=900 quorate_as run run swarm/recover-quorum --yes --attest node3,node4 --input survivor=node1 --input managers=1 "${quick[@]}"
	exits run 0
	same inactive swarm_of node5 .LocalNodeState
	says run 'node5.*quorate plan swarm/reset-node'
	quorate_as reset run swarm/reset-node --yes --input nodes=node5
	exits reset 0
	same "node2 node5" eval "nodes_of node1 'select(.Spec.Role == \"worker\" and .Status.State == \"ready\") | .Description.Hostname' | sort | xargs"
	same node5 nodes_of node1 'select(.Spec.Labels.zone == "b") | .Description.Hostname'
	says run '^NEVER .*node3.*node4'
	says run 'any manager fails'
	says run '^ +kept .*node1'
}
