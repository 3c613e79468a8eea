#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The runbooks of UCP, DTR and Docker Enterprise run once, on one cluster with the stand-ins. Each test needs the cluster that the
# last one has left. The runbooks that lose the quorum of the swarm are in ucp-tour.bats.

# bats file_tags=medium
bats_require_minimum_version 1.5.0
load ../scenario
load ../repair

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --managers 1 --ssh
	"$lab" enterprise ucp
	"$lab" enterprise dtr node2 node3 node4
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
	home=$BATS_FILE_TMPDIR/home
}
teardown() { lab_evidence; }

address() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }
ping_of() { curl -sk -m 8 -o /dev/null -w '%{http_code}' "https://$(address "$1")/_ping" || true; }
ok_replicas() {
	curl -sk -m 10 -u "admin:$(<"$QUORATE_LAB/ucp/password")" "https://$(address "$1")/api/v0/meta/cluster_status" |
		jq -r '.replica_health | to_entries[] | select(.value == "OK") | .key'
}
has_replicas() { same "$1" count ok_replicas node2 && same 200 ping_of node2; }
stop_database() { docker_on "$1" stop "$(docker_on "$1" ps -qf name=dtr-rethinkdb)"; }

@test "the backups of UCP and DTR are complete" {
	until_ 60 has_replicas 3
	completes ucp/backup --input file=ucp.tar --input allow_outage=true
	tar -tf "$home/ucp.tar" | grep ucp-kv
	completes dtr/backup --input file=dtr.tar
	tar -tf "$home/dtr.tar" | grep rethink/properties/
}

@test "the backup of all layers works with one manager, after its outage was accepted" {
	mkdir "$home/all"
	quorate_as plan plan docker-enterprise/backup --input folder=all
	names plan 'docker-enterprise/backup --input folder=all --input outage=true'
	completes docker-enterprise/backup --input folder=all --input outage=true --accept-risk swarm.held_quorum
	names_not run state.swarm.
	tar -tzf "$home/all/swarm.tar.gz" swarm/docker-state.json
	tar -tf "$home/all/ucp.tar" | grep ucp-kv
	tar -tf "$home/all/dtr.tar" | grep rethink/properties/
	until_ 60 same 200 ping_of node1
	until_ 60 has_replicas 3
}

@test "a person's repair replaces a damaged replica" {
	"$lab" corrupt node4
	until_ 60 has_replicas 2
	repairs 2 dtr/repair-replicas
	has_replicas 3
}

@test "emergency-repair keeps one of three replicas" {
	stop_database node3
	stop_database node4
	completes dtr/emergency-repair --input replicas=1
	has_replicas 1
}

@test "restore-from-backup brings DTR back after the loss of its last replica" {
	local node
	for node in node{2..4}; do
		docker_on "$node" ps -aq --filter name=dtr- | xargs -r timeout 60 "$lab" docker "$node" rm -f
		docker_on "$node" volume ls -q --filter name=dtr-rethink | xargs -r timeout 60 "$lab" docker "$node" volume rm
	done
	completes dtr/restore-from-backup --input file=dtr.tar --input node=node2 --input replicas=1
	has_replicas 1
}

@test "restore-from-backup brings UCP back after its data was damaged" {
	damage_ucp node1
	until_ 60 same 500 ping_of node1
	completes ucp/restore-from-backup --input file=ucp.tar
	until_ 60 same 200 ping_of node1
}
