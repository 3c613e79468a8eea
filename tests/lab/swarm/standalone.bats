#!/usr/bin/env bats
# shellcheck disable=SC2154
# What the start of an engine does not bring back: standalone containers, and an engine with wrong settings.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	lab_up 2 --workers 1 --ssh
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

start() { docker_on node2 run -d --name "$@" lab/sleep; }
running() { docker_on node2 ps --format '{{.Names}}' | sort | xargs; }
has_given_up() { docker_on node2 inspect -f '{{.State.Status}} {{.State.Error}}' "$1" | grep '^exited .*network'; }
engine_process() { "$lab" ssh node2 pidof dockerd; }

# bats test_tags=medium
@test "repair starts a container that has missed its network, unless another one has its volume" {
	docker_on node1 network create -d overlay --attachable edge
	for name in proxy twin; do start $name --restart always --network edge -v shared:/data; done
	start old-db --restart always --network edge -v data:/data
	start retired --restart unless-stopped --network edge
	docker_on node2 kill retired
	"$lab" kill node1 node2
	"$lab" start node2
	for name in proxy twin old-db; do until_ 90 has_given_up $name; done
	start new-db -v data:/data
	"$lab" start node1
	until_ 60 same $'ready\nready' nodes_of node1 .Status.State
	quorate_as repair repair --yes
	exits repair 1
	names repair old-db new-db
	names_not repair retired
	same 'new-db proxy twin' running
	docker_on node2 rm -f twin
	docker_on node2 update --restart no old-db
	diagnoses '!swarm.container_failed'
}

@test "an engine with wrong settings keeps running, and a restart names the containers that do not return" {
	start by-hand
	before=$(engine_process)
	settings=('{ "log-opts": { "max-size": "10m" }, }')
	[[ $(<"$QUORATE_LAB/node2/engine") = 20.* ]] || settings+=('{ "log-opt": 1, "nonsense": 1 }' '{ "hosts": ["unix:///run/x"] }')
	for text in "${settings[@]}"; do
		echo "$text" >"$QUORATE_LAB/node2/etc/daemon.json"
		diagnoses swarm.next_start
		quorate_as run run swarm/restart --input nodes=node2 --yes
		exits run 4
		names run daemon.json
	done
	same "$before" engine_process
	echo '{ "log-opts": { "max-size": "10m" } }' >"$QUORATE_LAB/node2/etc/daemon.json"
	quorate_as plan plan swarm/restart --input nodes=node2
	names plan 'themselves: by-hand and new-db.' 'daemon.json has changed'
	names_not plan state.swarm fail:
	completes swarm/restart --input nodes=node2
	quorate_as plan plan swarm/restart --input nodes=node2
	names_not plan 'has changed'
}

@test "a run ends with 11 if a container with a restart policy stays down" {
	docker_on node2 run -d --name job --restart on-failure lab/sleep
	docker_on node2 run -d --name once --restart on-failure lab/sleep sh -c '[ ! -e /ran ] || exit 0; echo >/ran
		trap "exit 0" TERM; sleep infinity & wait'
	quorate_as run run swarm/restart --input nodes=node2 --yes
	exits run 11
	names run 'docker start once'
	same 'job proxy' running
}

@test "a restart that fails shows the fatal line of the engine" {
	echo '{ "storage-driver": "nonsense" }' >"$QUORATE_LAB/node2/etc/daemon.json"
	quorate_as run run swarm/restart --input nodes=node2 --yes
	exits run 1
	names run 'failed to start daemon'
}

@test "a standalone container has its overlay network again after a reset and after a force" {
	reaches() { docker_on "$1" exec "$2" busybox ping -c 1 -W 2 "$3"; }
	lab_up 3 --ssh
	docker_on node1 network create -d overlay --attachable --subnet 10.7.0.0/24 edge
	start fixed --network edge --ip 10.7.0.99
	docker_on node1 run -d --name cache --restart always --network edge --network-alias store lab/sleep
	start front --restart always --network edge --network-alias www
	docker_on node2 network create --attachable shop
	docker_on node2 network create --internal backend
	start db --restart always --network shop --network-alias orders
	docker_on node2 network connect shop front
	for name in one two three; do start $name --restart always --network backend --stop-signal SIGKILL; done
	docker_on node1 run -d --name linked --restart always --network edge --link cache:upstream lab/sleep
	completes swarm/reset-node --input nodes=node2
	until_ 30 reaches node2 front store
	reaches node2 front orders
	until_ 30 reaches node1 cache www
	until_ 30 reaches node1 cache 10.7.0.99
	docker_on node2 rm -f one # so the others get new addresses
	completes swarm/restart --input nodes=node2
	id=$(docker_on node2 inspect -f '{{.Id}}' front)
	grep -q '"IPAMOperational":true' "$QUORATE_LAB/node2/data/containers/$id/config.v2.json" # its address is not fixed

	"$lab" kill node2 node3
	replace node2 node3
	until_ 60 no_quorum node1
	completes swarm/recover-quorum
	start late --network edge
	until_ 30 reaches node2 late store
	reaches node1 linked upstream
}

@test "a run starts only what its stop has interrupted, and a container after the one that it needs" {
	lab_up 3 --workers 2 --ssh
	on_last() { docker_on node3 run -d --name "$1" "${@:2}"; }
	on_last job --restart on-failure -v out:/out lab/sleep sh -c 'until [ -e /out/go ]; do sleep 0.1; done; echo sent >>/out/log'
	on_last retired --restart unless-stopped lab/sleep
	on_last server --restart on-failure lab/sleep
	on_last agent --restart on-failure --network container:server lab/sleep
	out=$QUORATE_LAB/node3/data/volumes/out/_data
	quorate_start run run swarm/restart --input nodes=node2,node3 --yes
	until_ 60 grep -qs ' start .*node2' "$BATS_FILE_TMPDIR/run.out"
	touch "$out/go"
	docker_on node3 stop retired
	quorate_end run
	exits run 0
	same sent cat "$out/log"
	same $'agent\nserver' docker_on node3 ps --format '{{.Names}}'
}

@test "a container that a leave by hand has left without a network is named" {
	docker_on node1 network create -d overlay --attachable edge
	start front --network edge
	start on-host --network host
	start beside --network container:on-host
	docker_on node2 swarm leave
	quorate_as run run swarm/reset-node --input nodes=node2 --yes
	exits run 11
	names run 'docker network connect edge front'
	diagnoses swarm.container_detached
	docker_on node2 network connect edge front
	diagnoses '!swarm.container_detached'
}

@test "an autolocked recovery waits for an engine that its containers delay" {
	lab_up 3 --autolock --ssh
	docker_on node1 network create -d overlay --attachable edge
	for name in c{1..7}; do start "$name" --restart always --network edge --stop-signal SIGKILL; done
	"$lab" kill node1 node3
	until_ 60 no_quorum node2
	completes swarm/recover-quorum --attest node1,node3 --input managers=1 --input grace=0s --input replacements=1s \
		--input key_file="$QUORATE_LAB/unlock-key"
	same 'c1 c2 c3 c4 c5 c6 c7' running
}

@test "a force leaves the container of a paused survivor connected, and names it" {
	lab_up 2 --ssh
	docker_on node1 network create -d overlay --attachable edge
	start front --restart always --network edge
	docker_on node1 node update --availability pause node2
	"$lab" kill node1
	until_ 60 no_quorum node2
	quorate_as run run swarm/recover-quorum --yes --attest node1 --input managers=1 --input grace=0s --input replacements=1s
	exits run 11
	names run 'availability pause' 'docker network connect edge front'
	same edge docker_on node2 ps --format '{{.Networks}}'
	"$lab" stop node2
	"$lab" start node2
	until_ 90 has_given_up front
	quorate_as repair repair --yes
	exits repair 1
	names repair 'availability pause'
}
