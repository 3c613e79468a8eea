#!/usr/bin/env bats
# shellcheck disable=SC2154
# Backs up the swarm folder of one of three managers, and exports the swarm's objects to a file. After the loss of all managers, quorate restores the
# swarm from the backup. After the loss of the objects, quorate creates them again from the exported file.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3
	"$lab" service web 3
	docker_on node1 network create -d overlay back
	docker_on node1 config create conf "$lab"
	docker_on node1 secret create pw - <<<very-secret
	# The tasks ignore their stop signal. The test assumes that each engine then keeps its copy of the network for 20 s after the last test has
	# removed the service.
	docker_on node1 service create -d --quiet --no-resolve-image --name api --mode global --stop-signal SIGWINCH --stop-grace-period 20s \
		--network back --secret pw --config conf lab/sleep
	until_ 60 tasks_run api 3
}
teardown_file() { lab_close; }
setup() {
	lab_need
	home=$BATS_FILE_TMPDIR/home
	engine=(--input "stop_engine=$lab,stop,{node}" --input "start_engine=$lab,start,{node}")
}
teardown() { lab_evidence; }

@test "a backup archives the swarm folder of a manager that is not the leader, and this manager returns" {
	rest_depends
	quorate_as backup run swarm/backup --yes --input file=swarm.tgz --input node=node3 "${engine[@]}"
	exits backup 0
	same "node1 node2 node3" eval 'reachable_managers | xargs'
	tar -tzf "$home/swarm.tgz" | grep -qx swarm/docker-state.json
	same "-rw------- -rw-------" eval "stat -c %A '$home'/swarm.tgz '$home'/swarm.tgz.json | xargs"
}

# Sets `link` to the VXLAN interface of the network `back`, and `leak` to a command that creates it on node3, unless the stop has
# done this. The kernel can need a moment to free the VXLAN ID. The lab keeps the interface only in group 1.
prepare_leak() {
	local id number
	read -r id number < <(docker_on node1 network inspect back |
		jq -r '.[] | "\(.Id[:5]) \(.Options["com.docker.network.driver.overlay.vxlanid_list"])"')
	link=$(printf vx-%06x "$number")-$id
	leak="'$lab' ssh node3 'for _ in \$(seq 30); do
		ip link add $link type vxlan id $number dstport 4789; ip link set $link group 1 && break; sleep 1; done'"
}

@test "a backup and a restart delete the VXLAN interface that the stop has left, and no other" {
	rest_depends
	local stop=$BATS_TEST_TMPDIR/stop
	local leaking=(--input "stop_engine=sh,$stop,{node}" --input "start_engine=$lab,start,{node}")
	prepare_leak
	printf '%s\n' "'$lab' stop node3" "$leak" >"$stop"
	"$lab" ssh node3 ip link add vx-office group 1 type vxlan id 7 dstport 4790
	"$lab" ssh node3 ip link add vx-000008-inuse up group 1 type vxlan id 8 dstport 4790
	until_ 60 tasks_run api 3
	completes swarm/backup --input file=leak.tgz --input node=node3 "${leaking[@]}"
	names run "$link"
	until_ 60 tasks_run api 3
	completes swarm/restart --input nodes=node3 "${leaking[@]}"
	names run "$link"
	until_ 60 tasks_run api 3
	"$lab" ssh node3 'ip link delete vx-office && ip link delete vx-000008-inuse' # fails if one is gone
}

@test "a backup reports a task that cannot start again, and the advice of diagnose brings it back" {
	rest_depends
	local start=$BATS_TEST_TMPDIR/start advice='Delete it on (node[0-9]),[^:]*: (ip link delete vx-[-a-z0-9]+)'
	prepare_leak
	printf '%s\n' "$leak" "exec '$lab' start node3" >"$start"
	until_ 60 tasks_run api 3
	quorate_as backup run swarm/backup --yes --input file=stale.tgz --input node=node3 \
		--input "stop_engine=$lab,stop,{node}" --input "start_engine=sh,$start,{node}"
	exits backup 11
	has_ids 'failed check' "$(last_run 'select(.type == "run.ended").checks[]?.id')" result-tasks-back
	tar -tzf "$home/stale.tgz" swarm/docker-state.json
	quorate_as stale diagnose
	[[ $(said stale | tr -s ' \n' ' ') =~ $advice ]]
	"$lab" ssh "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"
	until_ 60 tasks_run api 3
}

@test "a backup stops no manager if the others would lose the quorum" {
	"$lab" stop node2
	until_ 30 eval '[[ $(reachable_managers | xargs) = "node1 node3" ]]'
	quorate_as refused run swarm/backup --yes --input file=other.tgz --input node=node3 "${engine[@]}"
	exits refused 4
	"$lab" start node2
	until_ 60 eval '[[ $(reachable_managers | xargs) = "node1 node2 node3" ]]'
}

# The network link of node2 is down, but quorate still reaches its engine over the unix socket.
@test "a backup stops no manager while another manager is cut off from the swarm" {
	local before
	sed -E "s|^  node2: .*|  node2: { engine: \"unix://$QUORATE_LAB/node2/docker.sock\", address: 10.99.$QUORATE_LAB_NET.2 }|" "$QUORATE_LAB/site.yaml" >"$QUORATE_LAB/cut.yaml"
	before=$("$lab" ssh node3 cat /run/docker.pid)
	"$lab" cut node2
	SITE=$QUORATE_LAB/cut.yaml quorate_as cut run swarm/backup --yes --input file=cut.tgz --input node=node3 "${engine[@]}"
	[[ $(status_of cut) = [14] ]]
	same "$before" "$lab" ssh node3 cat /run/docker.pid
	same "node1 node3" eval "nodes_of node1 'select(.ManagerStatus.Reachability == \"reachable\") | .Description.Hostname' | sort | xargs"
	[[ ! -e $home/cut.tgz ]]
	"$lab" heal node2
	until_ 60 eval '[[ $(reachable_managers | xargs) = "node1 node2 node3" ]]'
}

@test "an export contains the objects of the swarm, but no secret values" {
	rest_depends
	quorate_as export run swarm/export-objects --yes --input file=objects.json
	exits export 0
	grep -q '"pw"' "$home/objects.json"
	! grep -rq very-secret "$home"
}

@test "after the loss of all managers, a restore gives a swarm of three managers with the old services" {
	rest_depends
	"$lab" kill node1 node2 node3
	"$lab" wipe node1 node2 node3
	"$lab" start node3
	quorate_start restore run swarm/restore --yes --attest node1,node2 --input file=swarm.tgz "${engine[@]}"
	once restore 180 forced node3
	"$lab" start node1 node2
	quorate_end restore
	exits restore 0
	one_leader
	same "node1 node2 node3" eval 'reachable_managers | xargs'
	same "" ghosts
	same "api web" eval "docker_on node3 service ls --format '{{.Name}}' | sort | xargs"
	tasks_run web 3
}

@test "missing objects are created again from an export, after the operator has given the secret" {
	docker_on node3 service rm api web
	until_ 60 docker_on node3 network rm back
	docker_on node3 config rm conf
	docker_on node3 secret rm pw
	quorate_as without run swarm/recreate-objects --yes --input file=objects.json --input secrets="$home"
	exits without 1
	says without 'secrets.*: pw'
	mkdir -p "$home/secrets"
	echo very-secret >"$home/secrets/pw"
	quorate_as with run swarm/recreate-objects --yes --input file=objects.json --input secrets="$home/secrets"
	exits with 0
	tasks_run web 3
	tasks_run api 3
	quorate_as again run swarm/export-objects --yes --input file=again.json
	cmp "$home/objects.json" "$home/again.json"
}

@test "repair restores the backup although a worker has rebooted without a manager" {
	lab_up 4 --workers 1 --ssh
	"$lab" service web 2
	for name in lost restored; do
		"$lab" service $name 1 --constraint node.hostname==node3 --mount source=$name,target=/data
	done
	mkdir "$QUORATE_LAB/backups"
	echo 'backups: { folder: backups }' >>"$QUORATE_LAB/site.yaml"
	completes swarm/backup --input "file=$QUORATE_LAB/backups/night.tgz" --input node=node3
	"$lab" kill node1 node2 node3 node4
	replace node1 node2 node3
	"$lab" start node4
	docker_on node3 volume create restored
	sleep 1
	quorate_as repair repair --approve swarm/restore
	exits repair 0
	names repair 'new volume lost'
	names_not repair 'new volume restored'
	until_ 60 tasks_run web 2
}
