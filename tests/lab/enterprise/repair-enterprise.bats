#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2034
# One `quorate repair` recovers Swarm, UCP and DTR. Two of three managers are lost, and two of three databases of DTR.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash
load ../repair

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
teardown() { lab_evidence; }
setup() {
	lab_need
	lab_up 6 --managers 3 --workers 3
	"$lab" enterprise ucp
	"$lab" enterprise dtr node4 node5 node6
	echo 'inputs: { swarm/recover-quorum: { grace: 5s, replacements: 5m } }' >>"$QUORATE_LAB/site.yaml"
	true_facts='lost:node[23]' shared=backup backup=
}

lose_machines() {
	"$lab" kill node2 node3
	for n in 5 6; do docker_on "node$n" rm -f "dtr-rethinkdb-00000000000$n"; done
	until_ 60 no_quorum node1
	"$lab" mark
	meanwhile replace_managers
}

replace_managers() { until_ 300 forced node1 && replace node2 node3 && "$lab" enterprise images; }

# The operator waits only for a UCP that has its data.
decide() {
	case $1 in
	*"value of 'file'"*) echo "$backup" ;;
	*'[1]'*) entry "$1" '(swarm/recover-quorum|ucp/restore-from-backup|dtr/emergency-repair)' ;;
	*'WAIT DTR'*) ;;
	*WAIT*) [[ $backup && $1 = *'no quorum'* ]] || echo - ;;
	esac
}

healthy_replicas() {
	curl -sk -m 10 -u "admin:$(<"$QUORATE_LAB/ucp/password")" "https://10.99.$QUORATE_LAB_NET.4/api/v0/meta/cluster_status" |
		jq '[.replica_health[] | select(. == "OK")] | length'
}

is_recovered() {
	local node
	same "$(printf '%s 0\n' "$@")" rounds
	one_leader
	cli_shows 'node1 node2 node3' 'node4 node5 node6'
	for node in 1 2 3; do curl -skf -m 5 "https://10.99.$QUORATE_LAB_NET.$node/_ping"; done
	same 3 healthy_replicas
}

@test "one repair recovers all three layers, and lets UCP recover by itself" {
	lose_machines
	repair_start first
	repair_ends first
	is_recovered swarm/recover-quorum dtr/emergency-repair
}

@test "after kill -9 in each layer, the next repair continues, here with a restore of UCP" {
	backup=$BATS_TEST_TMPDIR/ucp.tar
	# The stand-in restores the server certificate of the backup's node, and the site's URL names node1.
	quorate_as backup run ucp/backup --yes --input node=node1 --input "file=$backup"
	exits backup 0
	damage_ucp node1 node2 node3
	lose_machines
	repair_start 1
	kill_in 1 swarm/recover-quorum force
	repair_start 2
	kill_in 2 ucp/restore-from-backup restore
	repair_start 3
	kill_in 3 dtr/emergency-repair repair
	repair_start 4
	repair_ends 4
	last_run .type | grep -x run.resumed
	is_recovered ucp/backup swarm/recover-quorum ucp/restore-from-backup dtr/emergency-repair
}
