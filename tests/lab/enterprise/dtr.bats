#!/usr/bin/env bats
# shellcheck disable=SC2154
# Runs each runbook for DTR on a real swarm, with stand-ins for DTR's images. The tests check the results with curl and the docker client.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 5 --managers 1 --workers 4
	"$lab" enterprise front
	"$lab" enterprise dtr node2 node3 node4
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

address() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }
ping_is() { [[ $(curl -sk -m 5 -o /dev/null -w '%{http_code}' "https://$(address "$1")/_ping") = "$2" ]]; }

# ok_replicas NODE: prints the IDs of the replicas that DTR on this node reports as OK.
ok_replicas() {
	curl -sk -m 10 -u "admin:$(<"$QUORATE_LAB/ucp/password")" "https://$(address "$1")/api/v0/meta/cluster_status" |
		jq -r '.replica_health | to_entries[] | select(.value == "OK") | .key' | sort
}
replicas_are() { same "$2" count ok_replicas "$1"; }

# databases NODE: prints the IDs of the replicas that have a database container on this node.
databases() { docker_on "$1" ps -a --filter name=dtr-rethinkdb --format '{{.Names}}' | sed 's/.*-//'; }
# Prints the nodes or replicas for which the run `unattested` has required an attestation.
missing() { said unattested | sed -n 's/.*--attest //p'; }
refused() {
	exits "$1" 4
	same "" "$lab" changes
}

@test "a backup of healthy replicas is complete, and readable only by its owner" {
	rest_depends
	until_ 60 replicas_are node2 3
	quorate_as backup run dtr/backup --input file=dtr.tar --yes
	exits backup 0
	tar -tf "$BATS_FILE_TMPDIR/home/dtr.tar" | grep -q "^dtr-backup-v$(version_of dtr)[^/]*/rethink/properties/"
	[[ $(stat -c %a "$BATS_FILE_TMPDIR/home/dtr.tar") = 600 ]]
}

# peak_of NAME: waits for the end of the run and prints quorate's peak memory in KiB.
peak_of() {
	local peak=0 now
	until quorate_ended "$1"; do
		now=$(awk '/^VmHWM/ { print $2 }' "/proc/$(pgrep -P "$(<"$BATS_FILE_TMPDIR/$1.pid")" 2>/dev/null)/status" 2>/dev/null) || now=0
		((${now:-0} <= peak)) || peak=$now
		sleep 0.5
	done
	echo "$peak"
}

# BACKUP_MIB sets the size of the backup. The default is four times the memory limit. A backup of 2 GB can take more than ten minutes while other labs run.
@test "a large backup needs less than 64 MiB of memory, and an incomplete backup does not replace it" {
	local file=$BATS_FILE_TMPDIR/home/big.tar folder=$QUORATE_LAB/node2/data/volumes/dtr-rethink-000000000002/_data size=${BACKUP_MIB:-256} before
	echo "${size}M" >"$folder/filler"
	quorate_start big run dtr/backup --input file=big.tar --yes
	peak=$(peak_of big)
	exits big 0
	((peak > 0 && peak < 65536)) || { echo "$peak KiB"; false; }
	(($(stat -c %s "$file") > size * 1000000))
	rm "$folder/filler"
	before=$(stat -c '%i %s %y' "$file")
	"$lab" fault node2 backup corrupt
	quorate_as cut run dtr/backup --input file=big.tar --yes
	exits cut 1
	names cut big.tar.part- 'its end'
	same "$before" stat -c '%i %s %y' "$file"
	"$lab" fault node2 backup
	rm -f "$file"*
}

@test "one lost replica is removed, and a new replica joins" {
	rest_depends
	"$lab" kill node4
	refuses dtr-quorum-lost dtr/emergency-repair --attest node4
	quorate_as repair run dtr/repair-replicas --input join_on=node5 --yes
	exits repair 0
	replicas_are node2 3
	ping_is node5 200
	[[ -n $(databases node5) ]]
	[[ $(ok_replicas node2) != *000000000004* ]]
}

@test "if the emergency repair of the best replica fails, the next replica is used" {
	rest_depends
	"$lab" kill node5
	docker_on node3 stop dtr-rethinkdb-000000000003
	"$lab" fault node2 emergency-repair fail-before
	"$lab" mark
	quorate_as repair run dtr/repair-replicas --yes
	refused repair
	says repair 'dtr/emergency-repair'
	quorate_as unattested run dtr/emergency-repair --input replicas=1 --yes
	exits unattested 5
	same "" "$lab" changes
	# Two machines are down, and quorate cannot find out which machine had the replica. So the attestation names the replica's ID.
	quorate_as emergency run dtr/emergency-repair --input replicas=1 --yes --attest "$(missing)"
	exits emergency 0
	step_ended 'alone.repair[node2].replica' failed
	same 000000000003 ok_replicas node3
	ping_is node3 200
	same "" databases node2
	"$lab" fault node2 emergency-repair
}

@test "the repaired cluster gets new replicas" {
	rest_depends
	"$lab" wipe node4
	"$lab" start node4
	"$lab" enterprise images
	join=$(docker_on node1 swarm join-token -q worker)
	docker_on node4 swarm join --token "$join" --advertise-addr "$(address node4)" "$(address node1)"
	quorate_as grow run dtr/repair-replicas --input replicas=3 --input join_on=node2,node4 --yes
	exits grow 0
	replicas_are node3 3
	ping_is node4 200
}

@test "after the loss of all replicas, only a complete backup of the same version is restored" {
	rest_depends
	local node home=$BATS_FILE_TMPDIR/home
	for node in node2 node3 node4; do
		docker_on "$node" ps -aq --filter name=dtr- | xargs -r timeout 60 "$lab" docker "$node" rm -f >/dev/null
		docker_on "$node" volume ls -q --filter name=dtr-rethink | xargs -r timeout 60 "$lab" docker "$node" volume rm >/dev/null
	done
	"$lab" mark
	quorate_as emergency run dtr/emergency-repair --yes
	refused emergency
	says emergency 'dtr/restore-from-backup'
	head -c 4096 "$home/dtr.tar" >"$home/cut.tar"
	refuses backup-readable dtr/restore-from-backup --input file=cut.tar
	refuses same-version dtr/restore-from-backup --input file=dtr.tar --input image=docker/dtr:2.7.6
	quorate_as restore run dtr/restore-from-backup --input file=dtr.tar --input join_on=node3,node4 --yes
	exits restore 0
	replicas_are node2 3
	ping_is node4 200
}

@test "a wrong password is refused before any change, and appears nowhere" {
	local wrong='Wr0ng-pass word' where
	sed "s#file:ucp/password#env:WRONG#" "$QUORATE_LAB/site.yaml" >"$QUORATE_LAB/wrong.yaml"
	"$lab" kill node4
	"$lab" mark
	WRONG=$wrong SITE=$QUORATE_LAB/wrong.yaml quorate_as wrong run dtr/repair-replicas --input replicas=1 --yes
	refused wrong
	WRONG=$wrong SITE=$QUORATE_LAB/wrong.yaml refuses credentials dtr/repair-replicas --input replicas=1
	for where in "$wrong" "$(printf %s "$wrong" | base64)" "$(jq -rn --arg s "$wrong" '$s | @uri')" "$(<"$QUORATE_LAB/ucp/password")"; do
		if grep -rF -- "$where" "$BATS_FILE_TMPDIR" "$QUORATE_LAB/journal.db"*; then return 1; fi
	done
}
