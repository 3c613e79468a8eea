#!/usr/bin/env bats
# shellcheck disable=SC2154
# quorate restores a backup without a manifest. The target machine and the backed-up manager have different addresses.
# The operator corrects the address and continues the run.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --workers 1
	docker_on node1 config create conf "$lab"
	"$lab" stop node3
	tar -C "$QUORATE_LAB/node3/data" -czf "$BATS_FILE_TMPDIR/swarm.tgz" swarm
	"$lab" kill node1 node2 node3 node4
	"$lab" wipe node1 node2 node4
	"$lab" start node1 node2 node4
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# write_site N: writes a site without node3, in which node1 has the address of node N.
write_site() {
	export SITE=$QUORATE_LAB/restore.yaml
	printf 'site: lab\nstore: "sqlite:journal.db"\nnodes:\n' >"$SITE"
	local pair
	for pair in "1 $1" "2 2" "4 4"; do
		echo "  node${pair% *}: { engine: \"unix://$QUORATE_LAB/node${pair% *}/docker.sock\", address: 10.99.$QUORATE_LAB_NET.${pair#* } }"
	done >>"$SITE"
}

@test "the run stops before it forces a new cluster, and names the right address" {
	rest_depends
	write_site 1
	LIMIT=400 quorate_as wrong run swarm/restore --yes --input "file=$BATS_FILE_TMPDIR/swarm.tgz" --input node=node1 --input "address=10.99.$QUORATE_LAB_NET.1" \
		--input "engine=$(docker_on node1 version --format '{{.Server.Version}}')" --input join=node2,node4 --input replacements=1s \
		--input "stop_engine=$lab,stop,{node}" --input "start_engine=$lab,start,{node}" \
		--attest "10.99.$QUORATE_LAB_NET.3:untried"
	exits wrong 1
	step_ended address failed
	last_run 'select(.path == "address")' | grep -wF "10.99.$QUORATE_LAB_NET.3"
	! forced node1 || false
}

@test "after the machine has got the right address, the run continues" {
	local old=10.99.$QUORATE_LAB_NET.1
	"$lab" cut node3
	nsenter --net="/run/netns/qlab$QUORATE_LAB_NET-node1" ip address add "10.99.$QUORATE_LAB_NET.3/24" dev eth0
	"$lab" stop node1
	"$lab" start node1
	write_site 3
	quorate_as moved resume last --retry --yes --attest "$old,$old"
	exits moved 5 # the site now has another address for node1
	LIMIT=600 quorate_as right resume last --retry --yes --attest "$old,$old" --approve "$(plan_id moved)"
	exits right 0
	one_leader
	same "node1 node2 node4" eval 'reachable_managers | xargs'
	same conf docker_on node2 config ls --format '{{.Name}}'
}
