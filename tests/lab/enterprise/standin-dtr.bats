#!/usr/bin/env bats
# shellcheck disable=SC2154
# Tests that the stand-in for DTR follows the documented rules of DTR. The tests use the docker client and curl, but not quorate.

bats_require_minimum_version 1.5.0
load ../scenario

# shellcheck disable=SC2034 # for lab_evidence
setup_file() {
	lab_claim
	[[ -z $WHY_NOT ]] || return 0
	lab_up 5 --managers 1
	"$lab" enterprise front
	"$lab" enterprise dtr node2 node3 node4
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

replica() { printf '%012x' "${1#node}"; }
at() { echo "https://10.99.$QUORATE_LAB_NET.${1#node}"; }
ping_of() { curl -sk -m 5 -o /dev/null -w '%{http_code}' "$(at "$1")/_ping" || true; }

# Prints the containers on each node, and the log and status of each database. This output helps to debug a replica that does not answer.
network_of() {
	local n
	for n in 2 3 4 5; do
		docker_on "node$n" ps -a --format "node$n {{.Names}} {{.Status}}" | grep -E 'nginx|rethinkdb' || true
		docker_on "node$n" ps -aq --filter name=dtr-rethinkdb | xargs -r timeout 25 "$lab" docker "node$n" logs --tail 3 || true
		curl -s -m 3 "http://10.99.$QUORATE_LAB_NET.$n:29015/status" | jq -c 'del(.Settings)' || true
	done
} 2>&1

# pings CODE NODE...: waits until every node answers with this HTTP status. 000 means no answer.
pings() {
	local code=$1 node
	shift
	for node; do until_ 20 same "$code" ping_of "$node" || { network_of; return 1; }; done
}

admin() { curl -sk -m 10 -u "admin:$(<"$QUORATE_LAB/ucp/password")" "$@"; }
health() { admin "$(at "$1")/api/v0/meta/cluster_status" | jq -r '.replica_health | to_entries[] | "\(.key) \(.value)"'; }
members() { health "$1" | cut -d' ' -f1 | xargs; }
repositories() { admin "$(at "$1")/api/v0/repositories" | jq -r '.repositories[] | "\(.namespace)/\(.name)"' | xargs; }

# refused REGEX NODE COMMAND...: runs DTR's tool, which must fail with status 1 and print one fatal line that matches REGEX.
refused() {
	local what=$1
	shift
	run -1 "$lab" dtr "$@" </dev/null
	[[ $(grep -cE '^time="[^"]*" level=fatal msg=".*"$' <<<"$output") = 1 ]]
	grep level=fatal <<<"$output" | grep -qE -- "$what" || { echo "$output"; return 1; }
}

comes_back() { "$lab" start "$@" && "$lab" settle "$@"; }
left_on() { docker_on "$1" ps -a --format '{{.Names}}' | grep dtr-; docker_on "$1" volume ls -q | grep dtr-; }
fault() { "$lab" fault node5 "$@"; }

@test "a replica has nine containers with names, labels, volumes and a network" {
	local i
	i=$(replica node2)
	same "api garant jobrunner nginx notary-server notary-signer registry rethinkdb scanningstore" \
		eval "docker_on node2 ps --filter name=$i --format '{{.Names}}' | sed 's/^dtr-//; s/-$i\$//' | sort | xargs"
	same "ca notary postgres registry rethink" eval "docker_on node2 volume ls -q | sed -n 's/^dtr-\\(.*\\)-$i\$/\\1/p' | sort | xargs"
	same "2.6.4 $i docker/dtr-rethink:2.6.4" docker_on node2 inspect -f \
		'{{index .Config.Labels "com.docker.dtr.version"}} {{index .Config.Labels "com.docker.dtr.replica"}} {{.Config.Image}}' "dtr-rethinkdb-$i"
	same "overlay true" docker_on node1 network inspect -f '{{.Driver}} {{.Attachable}}' dtr-ol
	until_ 30 same healthy docker_on node2 inspect -f '{{.State.Health.Status}}' "dtr-nginx-$i"
}

@test "three replicas are healthy, and only an administrator of UCP gets details" {
	pings 200 node2 node3 node4
	same '{"Error":"","Healthy":true}' curl -sk "$(at node2)/_ping"
	until_ 10 same "$(printf '%s OK\n' "$(replica node2)" "$(replica node3)" "$(replica node4)")" health node3
	same 401 curl -sk -o /dev/null -w '%{http_code}' "$(at node2)/api/v0/meta/cluster_status"
	same 401 curl -sk -o /dev/null -w '%{http_code}' -u admin:wrong "$(at node2)/api/v0/meta/cluster_status"
	curl -sk "$(at node2)/ca" >"$BATS_TEST_TMPDIR/ca.pem"
	same 200 curl -s --cacert "$BATS_TEST_TMPDIR/ca.pem" -o /dev/null -w '%{http_code}' "$(at node2)/_ping"
}

@test "the tool refuses invalid commands and options" {
	refused 'flag provided but not defined: -force' node5 remove --force
	refused 'unknown command' node5 repair
	refused 'invalid username or password' node5 destroy --ucp-password wrong --replica-id "$(replica node2)"
	refused 'certificate' node5 destroy --ucp-ca "$(curl -sk "$(at node2)/ca")" --replica-id "$(replica node2)"
	refused 'unable to read the answer' node5 remove --existing-replica-id "$(replica node2)"
	refused 'hosts replica .* already' node5 join --existing-replica-id "$(replica node2)" --ucp-node node3
	refused 'DTR is installed already' node5 install --ucp-node node5
	refused 'use docker destroy|cannot be removed' node5 remove --existing-replica-id "$(replica node2)" --replica-ids "$(replica node2)"
	refused 'destroy all replicas first' node5 restore --dtr-use-default-storage
	refused 'not available here' node5 upgrade
	DTR_VERSION=2.7.6 refused 'use the image of the same version' node5 backup --existing-replica-id "$(replica node2)"
	members=$(members node2)
	same "$(replica node2) $(replica node3) $(replica node4)" echo "$members"
}

@test "the command images prints one image on each line" {
	same 10 eval '"$lab" dtr node5 images | grep -c "^docker/dtr.*:2.6.4$"'
}

@test "one of three replicas can be lost and replaced, and the data is kept" {
	rest_depends
	admin -d '{"name":"web"}' "$(at node2)/api/v0/repositories/ops"
	"$lab" kill node4
	until_ 20 same "$(replica node4) Replica" eval "health node2 | grep -v OK | cut -d' ' -f1,2"
	pings 200 node2 node3
	"$lab" dtr node5 remove --existing-replica-id "$(replica node2)" --replica-ids "$(replica node4)"
	same "$(replica node2) $(replica node3)" members node3
	"$lab" dtr node5 join --existing-replica-id "$(replica node2)" --ucp-node node5 --replica-id "$(replica node5)"
	same "$(replica node2) $(replica node3) $(replica node5)" members node5
	pings 200 node2 node3 node5
	same ops/web repositories node5
}

@test "a removed replica that returns still counts the others, but they do not count it" {
	comes_back node4
	pings 503 node4
	pings 200 node2 node3 node5
	refused 'hosts replica .* already' node5 join --existing-replica-id "$(replica node2)" --ucp-node node4
	"$lab" dtr node5 destroy --replica-id "$(replica node4)"
	same "" left_on node4
}

@test "a backup goes to standard output as a tar archive, and its log to standard error" {
	rest_depends
	"$lab" dtr node5 backup --existing-replica-id "$(replica node2)" >"$BATS_FILE_TMPDIR/backup.tar" 2>"$BATS_TEST_TMPDIR/log"
	grep -q 'level=info msg="Backup is complete"' "$BATS_TEST_TMPDIR/log"
	same dtr-backup-v2.6.4/ eval 'tar -tf "$BATS_FILE_TMPDIR/backup.tar" | head -n 1'
	tar -tf "$BATS_FILE_TMPDIR/backup.tar" | grep -qx dtr-backup-v2.6.4/rethink/layers/
	same ops/web eval 'tar -xOf "$BATS_FILE_TMPDIR/backup.tar" dtr-backup-v2.6.4/rethink/repositories/0 | jq -r "\"\(.namespace)/\(.name)\""'
}

@test "the size of a backup includes the replica's filler file" {
	echo 300M >"$QUORATE_LAB/node2/data/volumes/dtr-rethink-$(replica node2)/_data/filler"
	same yes eval '(( $("$lab" dtr node5 backup --existing-replica-id "$(replica node2)" 2>/dev/null | wc -c) > 300 << 20 )) && echo yes'
	rm "$QUORATE_LAB/node2/data/volumes/dtr-rethink-$(replica node2)/_data/filler"
}

@test "injected faults are stored in a volume of the engine that runs the tool" {
	fault backup fail-before
	refused 'fault injected' node5 backup --existing-replica-id "$(replica node2)"
	fault backup corrupt
	"$lab" dtr node5 backup --existing-replica-id "$(replica node2)" >"$BATS_TEST_TMPDIR/part.tar"
	run ! tar -tf "$BATS_TEST_TMPDIR/part.tar"
	fault backup
	fault join hang
	run -124 timeout 8 "$lab" dtr node5 join --existing-replica-id "$(replica node2)" --ucp-node node4
	until_ 10 same 0 eval "docker_on node5 ps --format '{{.Image}}' | grep -cx docker/dtr:2.6.4"
	same "" left_on node4
	fault join
}

@test "without two of three replicas, DTR refuses all changes" {
	rest_depends
	"$lab" kill node3 node5
	pings 503 node2
	same 500 eval 'admin -o /dev/null -w "%{http_code}" "$(at node2)/api/v0/meta/cluster_status"'
	refused 'is not healthy' node4 remove --existing-replica-id "$(replica node2)" --replica-ids "$(replica node3)"
	refused 'is not healthy' node4 join --existing-replica-id "$(replica node2)" --ucp-node node4
	refused 'is not healthy' node4 backup --existing-replica-id "$(replica node2)"
	same "" left_on node4
}

@test "an emergency repair asks first, and keeps the data in a cluster of one replica" {
	rest_depends
	refused 'unable to read the answer' node4 emergency-repair --existing-replica-id "$(replica node2)"
	pings 503 node2
	"$lab" dtr node4 emergency-repair --existing-replica-id "$(replica node2)" --yes
	pings 200 node2
	same "$(replica node2)" members node2
	same ops/web repositories node2
}

@test "two old members that return form a second cluster" {
	comes_back node3 node5
	pings 200 node3 node5
	same "$(replica node2)" members node2
	same "$(replica node2) $(replica node3) $(replica node5)" members node3
}

@test "a repair checks the survivor before it changes other replicas, and prunes them only on request" {
	"$lab" corrupt node2
	pings 503 node2
	refused 'corrupt' node4 emergency-repair --existing-replica-id "$(replica node2)" --yes --prune
	pings 200 node3 node5
	"$lab" dtr node4 emergency-repair --existing-replica-id "$(replica node3)" --yes --prune
	same "$(replica node3)" members node3
	same "" left_on node2
	same "" left_on node5
}

@test "destroying a replica does not remove it from the membership" {
	rest_depends
	"$lab" dtr node4 join --existing-replica-id "$(replica node3)" --ucp-node node5 --replica-id "$(replica node5)"
	"$lab" dtr node4 destroy --replica-id "$(replica node5)"
	same "" left_on node5
	pings 503 node3
	"$lab" dtr node4 destroy --replica-id "$(replica node3)"
	same "" left_on node3
}

@test "a restore needs the same version, a complete backup and a storage, and restores the data" {
	local backup=$BATS_FILE_TMPDIR/backup.tar
	run -1 "$lab" dtr node4 restore --ucp-node node2 <"$backup"
	DTR_VERSION=2.7.6 run -1 "$lab" dtr node4 restore --dtr-use-default-storage --ucp-node node2 <"$backup"
	head -c 3000 "$backup" >"$BATS_TEST_TMPDIR/part.tar"
	run -1 "$lab" dtr node4 restore --dtr-use-default-storage --ucp-node node2 <"$BATS_TEST_TMPDIR/part.tar"
	same "" left_on node2
	"$lab" dtr node4 restore --dtr-use-default-storage --ucp-node node2 --replica-id 0123456789ab <"$backup"
	pings 200 node2
	same 0123456789ab members node2
	same ops/web repositories node2
}

@test "a replica survives restarts of its engine" {
	"$lab" stop node2
	comes_back node2
	pings 200 node2
	"$lab" kill node2
	comes_back node2
	pings 200 node2
}
