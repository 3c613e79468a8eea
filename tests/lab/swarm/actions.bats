#!/usr/bin/env bats
# shellcheck disable=SC2154
# Runs every action of the library in a runbook of its own, with only its required inputs, and with each other input. The tests
# read the results from the engines. actions-folder.bats tests the actions that `folder_actions` lists. The last test fails if
# any other action or one of its inputs is missing from this file.

bats_require_minimum_version 1.5.0
load ../scenario
load actions
load expire

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 5 --workers 2
	"$lab" service web 3
	docker_on node1 import -c 'CMD ["echo", "hello"]' "$QUORATE_LAB/image.tar" lab/hello
}
teardown_file() { lab_close; }
setup() {
	lab_need
	work=$BATS_FILE_TMPDIR
	root=$QUORATE_LAB/node3/data
	key="'000000000004'"
	dtr=(image=docker/dtr:2.6.4 on=node5)
	extra=(options='{ debug: true }' args='[--debug=false]')
}
teardown() { lab_evidence; }

id_of() { swarm_of "$1" .NodeID; }
record_of() { docker_on node1 node inspect "$1" --format '{{.Spec.Role}} {{.Spec.Availability}} {{.Spec.Labels}}'; }
hosts() { nodes_of node1 .Description.Hostname | sort | xargs; }
is_down() { [[ $(nodes_of node1 "select(.ID == \"$1\") | .Status.State") = down ]]; }
ping_of() { curl -sk -m 8 -o /dev/null -w '%{http_code}' "https://10.99.$QUORATE_LAB_NET.${1#node}/_ping" || true; }
addresses_of() { jq -r '"\(.ListenAddr) \(.DataPathAddr)"' "$QUORATE_LAB/$1/data/swarm/docker-state.json"; }

# tool_got NODE COMMAND [WORDS]: checks that the last call of this command of UCP's or DTR's tool on the node ended with these words. The default is the
# words of $extra. The container is gone after the call, so the function reads the request from the engine's log.
tool_got() {
	local words=${3:---debug --debug=false} got
	got=$(grep -oE 'form[ -]data.*com\.quorate\.run' "$("$lab" log "$1")" | tr -d '\\"' | grep -oE "Cmd:\[$2,[^]]*" | tail -n 1 | tr , ' ')
	[[ $got = *" $words" ]] || { echo "$1: wanted '$words' at the end of the command $2, got '$got'"; return 1; }
}

# ---- docker

# Prints the exit status of each container of the image lab/hello that has ended on node1 since $since.
ended() {
	docker_on node1 events --since "$since" --until "$(($(date +%s) + 1))" --filter event=die --filter image=lab/hello \
		--format '{{.Actor.Attributes.exitCode}}'
}

@test "docker.run runs the command of the image, or a command of the runbook with files and folders" {
	local since
	since=$(date +%s)
	act 0 docker.run node=node1 image=lab/hello
	same 0 ended
	mkdir -p "$work/in"
	echo bound >"$work/in/text"
	echo read >"$work/stdin"
	act 0 docker.run node=node1 image=lab/hello name=named argv='[sh, -c, "cat - /in/text; sleep 1"]' "binds=['$work/in:/in:ro']" "stdin=$work/stdin" "stdout=$work/stdout"
	same $'read\nbound' cat "$work/stdout"
	same "" docker_on node1 ps -aq --filter ancestor=lab/hello
}

@test "docker.run reports a failed command, a used name and a missing image" {
	act 1 docker.run node=node1 image=lab/hello argv='[sh, -c, "echo broken >&2; exit 3"]'
	names act '3: broken'
	same "" docker_on node1 ps -aq --filter ancestor=lab/hello
	docker_on node1 create --name taken lab/hello
	act 1 docker.run node=node1 image=lab/hello name=taken
	names act 'docker rm -f taken'
	same taken docker_on node1 ps -a --filter ancestor=lab/hello --format '{{.Names}}'
	docker_on node1 rm taken
	act 1 docker.run node=node2 image=lab/hello
	names act lab/hello 'docker load -i'
	same "" docker_on node2 image ls -q lab/hello
}

@test "docker.run writes all of a long output to a file" {
	local write='[sh, -c, "busybox yes | busybox head -c 3000000"]'
	act 0 docker.run node=node1 image=lab/hello "argv=$write" "stdout=$work/all"
	same 3000000 stat -c %s "$work/all"
}

@test "docker.load loads an image from a file" {
	docker_on node1 save -o "$work/hello.tar" lab/hello
	act 1 docker.load node=node4 "file=$work/hello.tar" image=lab/other
	names act lab/hello:latest 'docker save -o FILE lab/other'
	docker_on node4 image rm lab/hello
	act 0 docker.load node=node4 "file=$work/hello.tar" image=lab/hello
	docker_on node4 image inspect lab/hello
	act 1 docker.load node=node4 "file=$work/stdin" image=lab/hello
}

@test "docker.remove removes a running container only by force, and keeps its named volume" {
	docker_on node1 create --name idle lab/hello
	act 0 docker.remove node=node1 container=idle
	act 0 docker.remove node=node1 container=idle
	docker_on node1 run -d --name busy -v kept:/kept lab/sleep
	act 1 docker.remove node=node1 container=busy
	says act 'force: true'
	same busy docker_on node1 ps --filter name=busy --format '{{.Names}}'
	act 0 docker.remove node=node1 container=busy force=true
	same "" docker_on node1 ps -aq --filter name=busy --filter name=idle
	same kept docker_on node1 volume ls -q --filter name=kept
}

# ---- swarm: services and objects

@test "swarm.scale and swarm.force_update work" {
	local before
	act 0 swarm.scale service=web replicas=4
	until_ 60 tasks_run web 4
	before=$(docker_on node1 service ps -q web --filter desired-state=running | sort)
	act 0 swarm.force_update service=web
	same "" comm -12 <(echo "$before") <(docker_on node1 service ps -q web --filter desired-state=running | sort)
	act 0 swarm.force_update service=web wait=true patience=5m
	same completed docker_on node1 service inspect web --format '{{.UpdateStatus.State}}'
	same 2 docker_on node1 service inspect web --format '{{.Spec.TaskTemplate.ForceUpdate}}'
	tasks_run web 4
}

@test "swarm.roll_back takes back only the update that it names" {
	local began
	docker_on node1 service create -d --quiet --no-resolve-image --name job --env VERSION=1 lab/sleep
	until_ 60 tasks_run job 1
	docker_on node1 service update -d --no-resolve-image --env-add VERSION=2 job
	until_ 60 same completed docker_on node1 service inspect job --format '{{.UpdateStatus.State}}'
	began=$(engine_get node1 /services/job | jq -r .UpdateStatus.StartedAt)
	act 1 swarm.roll_back service=job update=earlier
	names act 'another update'
	act 0 swarm.roll_back service=job "update='$began'"
	same '[VERSION=1]' docker_on node1 service inspect job --format '{{.Spec.TaskTemplate.ContainerSpec.Env}}'
	docker_on node1 service rm job
}

@test "swarm.export and swarm.recreate restore all missing objects, or one service with its secret" {
	local file=$work/objects.json
	mkdir -p "$work/secrets"
	echo very-secret >"$work/secrets/pw"
	docker_on node1 secret create pw "$work/secrets/pw"
	docker_on node1 service create -d --quiet --no-resolve-image --name api --secret pw lab/sleep
	act 0 swarm.export "file=$file"
	jq -e '.services.api and .services.web and .secrets.pw' "$file"
	docker_on node1 service rm web
	act 0 swarm.recreate "file=$file"
	until_ 60 tasks_run web 4
	docker_on node1 service rm api
	until_ 30 docker_on node1 secret rm pw
	act 0 swarm.recreate "file=$file" only='[api]' replace=true "secrets=$work/secrets"
	until_ 60 tasks_run api 1
	docker_on node1 service scale -d api=2
	act 0 swarm.recreate "file=$file" only='[api]' replace=true
	same 1 docker_on node1 service inspect api --format '{{.Spec.Mode.Replicated.Replicas}}'
}

# ---- swarm: nodes

@test "swarm.set_availability, swarm.promote and swarm.demote work" {
	local id
	id=$(id_of node4)
	act 0 swarm.set_availability "node_id=$id" availability=drain
	same "worker drain map[]" record_of "$id"
	act 0 swarm.set_availability "node_id=$id" node=node4 availability=active
	act 0 swarm.promote "node_id=$id"
	act 0 swarm.demote node=node4
	act 0 swarm.promote "node_id=$id"
	same "node1 node2 node3 node4" eval 'reachable_managers | xargs'
	act 0 swarm.demote "node_id=$id"
	same "node1 node2 node3" eval 'reachable_managers | xargs'
	same "worker active map[]" record_of "$id"
}

@test "swarm.leave, swarm.remove_node, swarm.join and merge.compare work" {
	local id address=10.99.$QUORATE_LAB_NET.5
	rest_depends
	id=$(id_of node5)
	act 0 swarm.leave node=node5
	same inactive swarm_of node5 .LocalNodeState
	act 0 swarm.remove_node "node_id=$id"
	same "node1 node2 node3 node4" hosts
	act 0 swarm.join node=node5 --attest node5
	same "node1 node2 node3 node5" eval 'reachable_managers | xargs'
	id=$(id_of node5)
	act 1 swarm.leave node=node5 node_id=another
	act 0 swarm.leave node=node5 "node_id=$id"
	same "node1 node2 node3" eval 'reachable_managers | xargs'
	# The inputs via and replaced_by are for a site with two swarms.
	docker_on node5 swarm init --advertise-addr "$address"
	"$lab" mark
	act 1 merge.compare keep=node1 other=node2
	names act 'same leader'
	act 0 merge.compare keep=node1 other=node5
	same "" eval '"$lab" changes | grep -E "/(swarm|nodes|services)"'
	act 5 swarm.remove_node "node_id=$id" may_return=true via=node1
	same "node1 node2 node3 node4 node5" hosts
	act 0 swarm.remove_node "node_id=$id" name=node5 left=true may_return=true via=node1
	same "node1 node2 node3 node4" hosts
	act 0 swarm.leave node=node5 "node_id=$(id_of node5)" replaced_by=node1 via=node5 locked=false
	same inactive swarm_of node5 .LocalNodeState
	act 0 swarm.join node=node5 role=worker labels='{ zone: b }' availability=pause left=true old_addresses=true via=node1 \
		"advertise_addr=$address" "listen_addr='$address:2400'" "data_path_addr=$address"
	same "$address:2400 $address" addresses_of node5
	same "worker pause map[zone:b]" record_of "$(id_of node5)"
	docker_on node1 node update --availability active node5
}

# ---- swarm: certificates and keys

key_requests() { grep -h /swarm/unlockkey "$QUORATE_LAB"/node?/log; }

lock_node3() {
	"$lab" stop node3
	managers_are node1 node2
	"$lab" start node3
	until_ 30 same locked swarm_of node3 .LocalNodeState
}

@test "swarm.renew_certificates gives every node a new certificate" {
	local before
	before=$(serials node{1..5})
	act 0 swarm.renew_certificates
	same 5 count comm -13 <(echo "$before") <(serials node{1..5})
	until_ 30 one_leader
}

@test "swarm.unlock uses the key of another manager, or the key from a file" {
	local requests
	rest_depends
	docker_on node1 swarm update --autolock=true >/dev/null
	until_ 30 same 3 count encrypted_keys
	docker_on node1 swarm unlock-key -q >"$work/unlock-key"
	lock_node3
	act 0 swarm.unlock node=node3
	managers_are node1 node2 node3
	lock_node3
	requests=$(count key_requests)
	((requests > 0))
	act 0 swarm.unlock node=node3 "key_file=$work/unlock-key"
	managers_are node1 node2 node3
	same "$requests" count key_requests
	# swarm.force_new_cluster refuses an autolocked swarm.
	docker_on node1 swarm update --autolock=false
	until_ 30 same 0 count encrypted_keys
}

# ---- UCP

ucp_left() { docker_on "$1" ps -a --format '{{.Names}}' | grep '^ucp-'; docker_on "$1" volume ls -q | grep '^ucp-'; true; }
ucp_works() { local node; for node in node1 node2 node3; do until_ 60 same 200 ping_of "$node"; done; }

@test "ucp.backup, ucp.uninstall and ucp.restore work" {
	local ucp=(node=node1 image=docker/ucp:3.1.4) id
	rest_depends
	"$lab" enterprise ucp
	id=$(docker_on node1 service inspect ucp-agent --format '{{index .Spec.Labels "com.docker.ucp.InstanceID"}}')
	act 0 ucp.backup "${ucp[@]}" "file=$work/ucp.tar"
	act 0 ucp.backup "${ucp[@]}" "file=$work/again.tar" "id='$id'" "${extra[@]}"
	tool_got node1 backup
	tar -tf "$work/ucp.tar" | grep -q ucp-kv
	tar -tf "$work/again.tar" | grep -q ucp-kv
	act 0 ucp.uninstall "${ucp[@]}"
	same "" ucp_left node2
	act 0 ucp.restore "${ucp[@]}" "file=$work/ucp.tar"
	ucp_works
	id=$(docker_on node1 service inspect ucp-agent --format '{{index .Spec.Labels "com.docker.ucp.InstanceID"}}')
	act 0 ucp.uninstall "${ucp[@]}" "id='$id'" only_ready=true "${extra[@]}"
	tool_got node1 uninstall-ucp
	same "" ucp_left node2
	act 0 ucp.restore "${ucp[@]}" "file=$work/again.tar" version="'3.1.4'" "host_address=10.99.$QUORATE_LAB_NET.1" "${extra[@]}"
	tool_got node1 restore
	ucp_works
}

# ---- DTR

# dtr_asks NODE PATH FILTER [PORT]: sends a request to DTR as its administrator, and applies a jq filter to the answer.
dtr_asks() { curl -sk -m 10 -u "admin:$(<"$QUORATE_LAB/ucp/password")" "https://10.99.$QUORATE_LAB_NET.${1#node}:${4:-443}/api/v0/$2" | jq -r "$3"; }
replicas() { dtr_asks node4 meta/cluster_status '.replica_health | to_entries[] | select(.value == "OK") | .key' | sort | xargs; }
replicas_on() { docker_on "$1" ps -a --filter name=dtr-rethinkdb --format '{{.Names}}' | sed 's/.*-//'; }

@test "dtr.backup and dtr.reconfigure work" {
	rest_depends
	"$lab" enterprise dtr node4
	act 0 dtr.backup "existing_replica=$key" "file=$work/dtr.tar"
	act 0 dtr.backup "existing_replica=$key" "file=$work/again.tar" offline=true "${dtr[@]}" "${extra[@]}"
	tool_got node5 backup
	tar -tf "$work/dtr.tar" | grep -q '^dtr-backup-v2.6.4/rethink/'
	tar -tf "$work/again.tar" | grep -q '^dtr-backup-v2.6.4/rethink/'
	act 0 dtr.reconfigure "existing_replica=$key" settings='{ replica-http-port: 8080 }'
	same 0.0.0.0:8080 eval 'docker_on node4 port dtr-nginx-000000000004 80 | head -n 1'
	act 0 dtr.reconfigure "existing_replica=$key" settings='{ replica-http-port: 80 }' "${dtr[@]}" args='[--debug]'
	tool_got node5 reconfigure '--replica-http-port 80 --debug'
	same 0.0.0.0:80 eval 'docker_on node4 port dtr-nginx-000000000004 80 | head -n 1'
}

@test "dtr.join and dtr.remove work" {
	local new
	act 0 dtr.join "existing_replica=$key" node=node5
	new=$(replicas_on node5)
	same 2 eval 'replicas | wc -w'
	act 0 dtr.remove "existing_replica=$key" "replicas=['$new']"
	same 000000000004 replicas
	act 0 dtr.join "existing_replica=$key" node=node5 replica="'000000000005'" http_port=8080 https_port=8443 "${dtr[@]}" "${extra[@]}"
	tool_got node5 join
	same "000000000004 000000000005" replicas
	same 0.0.0.0:8443 eval 'docker_on node5 port dtr-nginx-000000000005 443 | head -n 1'
	echo layer >"$QUORATE_LAB/node5/data/volumes/dtr-registry-000000000005/_data/layer"
	act 1 dtr.remove "existing_replica=$key" "replicas=['000000000005']" protect_images=true
	names act dtr-registry-000000000005 dtr/repair-replicas
	same "000000000004 000000000005" replicas
	act 0 dtr.remove "existing_replica=$key" "replicas=['000000000005']" nodes='[node5]' protect_images=false \
		"${dtr[@]}" "${extra[@]}"
	tool_got node5 remove
	same 000000000004 replicas
	same "" replicas_on node5
}

@test "dtr.emergency_repair works" {
	rest_depends
	local risk=(--accept-risk dtr.held_quorum)
	act 0 dtr.emergency_repair "replica=$key" "${risk[@]}"
	act 0 dtr.emergency_repair "replica=$key" overlay_subnet=10.77.0.0/24 prune=true "${dtr[@]}" "${extra[@]}" "${risk[@]}"
	tool_got node5 emergency-repair
	same 000000000004 replicas
}

@test "dtr.destroy and dtr.restore work" {
	local last=(--accept-risk dtr.last_copy --accept-risk dtr.held_quorum --accept-risk dtr.quorum_at_end) new
	act 0 dtr.destroy "replica=$key" "${last[@]}"
	same "" replicas_on node4
	act 0 dtr.restore "file=$work/dtr.tar" node=node4
	new=$(replicas_on node4)
	same "$new" replicas
	act 0 dtr.destroy "replica='$new'" keep_images=false "${dtr[@]}" "${extra[@]}" "${last[@]}"
	tool_got node5 destroy
	same "" docker_on node4 volume ls -q --filter "name=dtr-registry-$new"
	same "" replicas_on node4
	act 0 dtr.restore "file=$work/dtr.tar" node=node4 replica="'00000000000a'" version="'2.6.4'" storage=images external_url=three.lab http_port=8080 https_port=8443 \
		"${dtr[@]}" "${extra[@]}"
	tool_got node5 restore
	same 00000000000a replicas_on node4
	same three.lab dtr_asks node4 meta/settings .dtrHost 8443
	same volume:images dtr_asks node4 meta/settings .storageBackend 8443
}

# ---- UCP: a former manager

ucp_volumes() { docker_on "$1" volume ls -q | grep '^ucp-' | sort; }

@test "ucp.delete_databases deletes only the databases, and only on a machine that has left the swarm" {
	local id before
	rest_depends
	id=$(id_of node3)
	before=$(ucp_volumes node3)
	act 1 ucp.delete_databases node=node3
	says act 'node3: .*not confirm'
	# Without ucp-proxy, the stand-in cannot remove the databases from the demoted manager.
	docker_on node3 pause ucp-proxy
	docker_on node1 node demote "$id"
	managers_are node1 node2
	until_ 60 same false swarm_of node3 .ControlAvailable
	until_ 30 docker_on node3 swarm leave
	until_ 30 docker_on node1 node rm --force "$id"
	# If the proxy continued, it would pass on the stand-in's waiting request, and the stand-in would then delete all volumes.
	docker_on node3 rm --force ucp-proxy
	until_ 60 same 200 ping_of node1
	until_ 60 same 200 ping_of node2
	same "$before" ucp_volumes node3
	act 0 ucp.delete_databases node=node3
	same $'ucp-auth-store-data\nucp-kv' comm -3 <(echo "$before") <(ucp_volumes node3)
	until_ 30 docker_on node3 swarm join --token "$(docker_on node1 swarm join-token -q manager)" "10.99.$QUORATE_LAB_NET.1:2377"
	managers_are node1 node2 node3
}

# ---- swarm: the action that removes managers

@test "swarm.force_new_cluster works" {
	local address=10.99.$QUORATE_LAB_NET.1
	local all=("advertise_addr=$address" "listen_addr='$address:2377'" "data_path_addr=$address" autolock=off)
	"$lab" kill node2 node3
	until_ 60 no_quorum node1
	act 0 swarm.force_new_cluster node=node1 --attest node2,node3
	same node1 reachable_managers
	act 1 swarm.force_new_cluster node=node1 "${all[@]}" --attest node2,node3
	names act 'node1 names a leader'
	replace node2
	until_ 30 docker_on node2 swarm join --token "$(docker_on node1 swarm join-token -q manager)" "10.99.$QUORATE_LAB_NET.1:2377"
	until_ 30 same "node1 node2" eval 'reachable_managers | xargs'
	"$lab" kill node2
	until_ 60 no_quorum node1
	act 0 swarm.force_new_cluster node=node1 "${all[@]}" --attest node2,node3
	same node1 reachable_managers
	same "$address:2377 $address" addresses_of node1
}

@test "swarm.leave works without a leader, and swarm.clear_directory deletes old state" {
	replace node3
	until_ 30 docker_on node3 swarm join --token "$(docker_on node1 swarm join-token -q manager)" "10.99.$QUORATE_LAB_NET.1:2377"
	managers_are node1 node3
	# A new manager first gets a snapshot that does not list it. Without the rest of the log, it never calls an election, and
	# keeps its leader (seen on Docker Engine 20.10.24). A change of two managers needs the whole log on both.
	until_ 30 docker_on node1 node update --label-add joined node1
	until_ 30 docker_on node1 node update --label-rm joined node1
	cp -a "$root/swarm" "$work/old-swarm"
	"$lab" sever node1 node3
	until_ 60 no_quorum node1
	until_ 60 no_quorum node3
	act 0 swarm.leave node=node3 survivor=node1
	same inactive swarm_of node3 .LocalNodeState
	"$lab" heal node1 node3
	docker_on node1 swarm init --force-new-cluster --advertise-addr "10.99.$QUORATE_LAB_NET.1"
	until_ 60 same node1 reachable_managers
	cp -a "$work/old-swarm/." "$root/swarm"
	act 0 swarm.clear_directory node=node3
	same "" ls -A "$root/swarm"
}

@test "each action was tested with only its required inputs, and with each input" {
	same "$(other_actions | to_run)" sort -u "$BATS_FILE_TMPDIR/ran"
}
