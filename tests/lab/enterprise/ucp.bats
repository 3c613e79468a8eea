#!/usr/bin/env bats
# shellcheck disable=SC2154
# UCP runs on three managers. The tests back up, damage and restore UCP. After that, two managers lose power permanently, and quorate recovers UCP on
# the remaining manager. The swarm has a custom port. It also has separate addresses for container traffic.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --addresses
	"$lab" enterprise ucp
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

ping_of() { curl -sk -m 8 -o /dev/null -w '%{http_code}' "https://10.99.$QUORATE_LAB_NET.${1#node}/_ping" || true; }

@test "a backup is complete, readable only by its owner, and has a manifest" {
	rest_depends
	quorate_as backup run ucp/backup --yes --input "file=$BATS_FILE_TMPDIR/ucp.tar"
	exits backup 0
	[[ $(stat -c %a "$BATS_FILE_TMPDIR/ucp.tar") = 600 ]]
	tar -tf "$BATS_FILE_TMPDIR/ucp.tar" | grep -q ucp-kv
	[[ $(jq -r .version "$BATS_FILE_TMPDIR/ucp.tar.json") = "$(version_of ucp)" ]]
}

@test "a container of UCP's tool that another user has started is left alone" {
	docker_on node1 run -d --name ucp --entrypoint /standin "$("$lab" tool ucp)" nothing || true
	quorate_as collision run ucp/backup --yes --input node=node1 --input "file=$BATS_FILE_TMPDIR/other.tar"
	docker_on node1 rm -f ucp
	exits collision 1
	says collision 'ucp'
	[[ ! -e $BATS_FILE_TMPDIR/other.tar ]]
}

@test "UCP is uninstalled and restored from the backup after its data was damaged on every manager" {
	rest_depends
	damage_ucp node1 node2 node3
	until_ 60 same 500 ping_of node1
	quorate_as restore run ucp/restore-from-backup --yes --input "file=$BATS_FILE_TMPDIR/ucp.tar"
	exits restore 0
	for node in node1 node2 node3; do until_ 60 same 200 ping_of "$node"; done
	jq -n --arg p "$(<"$QUORATE_LAB/ucp/password")" '{username: "admin", password: $p}' |
		curl -sfk -d @- "https://10.99.$QUORATE_LAB_NET.1/auth/login" | jq -e .auth_token
}

@test "UCP is recovered on the remaining manager, new machines join with the swarm's port and their addresses, and UCP is backed up again" {
	local data=10.98.$QUORATE_LAB_NET node
	"$lab" kill node2 node3
	export LIMIT=1200
	quorate_start recover run ucp/recover-without-backup --yes --attest node2,node3 --input grace=5s --input replacements=5m --input copy_aside=false \
		--input "file=$BATS_FILE_TMPDIR/left.tar" --input "data_path_addr={node2: $data.2, node3: $data.3}"
	once recover 600 test -s "$BATS_FILE_TMPDIR/left.tar"
	replace node2 node3
	"$lab" enterprise images
	quorate_end recover
	exits recover 0
	for node in node1 node2 node3; do
		until_ 60 same 200 ping_of "$node"
		same "$data.${node#node} 2400" jq -r '.DataPathAddr + " " + (.ListenAddr | sub(".*:"; ""))' "$QUORATE_LAB/$node/data/swarm/docker-state.json"
	done
	[[ -s $BATS_FILE_TMPDIR/left.tar && -s $BATS_FILE_TMPDIR/left.tar.after ]]
}
