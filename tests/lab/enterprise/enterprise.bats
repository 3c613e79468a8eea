#!/usr/bin/env bats
# shellcheck disable=SC2154
# The swarm, UCP and DTR are down at the same time, and one runbook recovers them in this order. The tests check the results with curl and the docker client.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 8 --managers 3 --workers 5
	"$lab" enterprise ucp
	"$lab" enterprise dtr node4 node5 node6
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

address() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }
ping_is() { [[ $(curl -sk -m 5 -o /dev/null -w '%{http_code}' "https://$(address "$1")/_ping") = "$2" ]]; }
ok_replicas() {
	curl -sk -m 10 -u "admin:$(<"$QUORATE_LAB/ucp/password")" "https://$(address "$1")/api/v0/meta/cluster_status" |
		jq -r '.replica_health | to_entries[] | select(.value == "OK") | .key' | sort
}
signs_in() {
	jq -n --arg p "$(<"$QUORATE_LAB/ucp/password")" '{username: "admin", password: $p}' |
		curl -sf --cacert "$QUORATE_LAB/ucp-ca.pem" -d @- "https://$(address "$1")/auth/login" | jq -e .auth_token
}

not_ready() { docker_on node1 node ls --format '{{.Hostname}} {{.Status}}' | awk '$2 != "Ready" { print $1 }'; }

@test "a healthy cluster is not changed" {
	rest_depends
	quorate_as well diagnose
	exits well 0
	"$lab" mark
	quorate_as recover run docker-enterprise/recover --yes
	exits recover 4
	same "" "$lab" changes
}

@test "after the loss of managers and replicas, the plan begins with the swarm and changes nothing" {
	rest_depends
	"$lab" kill node2 node3 node6
	docker_on node5 stop dtr-rethinkdb-000000000005
	until_ 60 no_quorum node1
	"$lab" mark
	quorate_as diagnose diagnose
	exits diagnose 1
	says diagnose 'ELSE .*swarm/recover-quorum'
	quorate_as plan plan docker-enterprise/recover --attest node2,node3,node6 -o json
	exits plan 0
	same true json_of plan 'select(.type == "plan").explored.safe'
	same "" "$lab" changes
	quorate_as unattested run docker-enterprise/recover --yes
	exits unattested 5
	same "" "$lab" changes
}

@test "the run recovers the swarm, then UCP, then DTR" {
	export LIMIT=900
	quorate_start recover run docker-enterprise/recover -v --input grace=5s --input heal=60s --input ucp_file=ucp.tar \
		--input join_on=node7,node5 --input replicas=3 --attest node2,node3,node6 --yes
	once recover 300 forced node1
	replace node2 node3
	"$lab" enterprise images
	quorate_end recover
	exits recover 0
	one_leader
	same $'node1\nnode2\nnode3' reachable_managers
	same node6 not_ready    # the runbook does not change the record of this lost worker
	same "" half_managers
	until_ 60 ping_is node1 200
	signs_in node1
	same 3 count ok_replicas node4
	ping_is node7 200
	# quorate must not repair a layer before the layer below is healthy
	said recover | awk '/ ok +swarm_well /{ s = NR } / ok +ucp_well /{ u = NR } / start +dtr_emergency /{ d = NR } END { exit !(s && s < u && u < d) }'
}
