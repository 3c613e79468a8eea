#!/usr/bin/env bats
# shellcheck disable=SC2154
# All managers are lost, and their addresses with them. quorate restores a backup on an empty machine with a new address.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() {
	lab_need
	export SITE=$QUORATE_LAB/restore.yaml LIMIT=1000
	net=10.99.$QUORATE_LAB_NET
}
teardown() { lab_evidence; }

new_site() {
	printf 'site: lab\nstore: "sqlite:journal.db"\nbackups: { folder: %s }\nnodes:\n' "$BATS_FILE_TMPDIR/home" >"$SITE"
}

# add_machine NAME NODE [LAST_BYTE]
add_machine() {
	local address=$net.${3:-${2#node}}
	echo "  $1: { engine: \"ssh://$address$QUORATE_LAB/$2/docker.sock\", address: $address, ssh: { config: ssh_config } }" >>"$SITE"
}

# The database is bound to a node by a label, and serves its volume and its secret in an overlay network.
create_shop() {
	local options=(-d --quiet --no-resolve-image --network back --endpoint-mode dnsrr --stop-signal SIGKILL)
	docker_on node1 network create -d overlay back
	docker_on node1 secret create password - <<<hush
	docker_on node1 node update --label-add db=true "$1"
	docker_on node1 service create "${options[@]}" --name agent --mode global lab/sleep
	docker_on node1 service create "${options[@]}" --name db --constraint node.labels.db==true --mount source=data,target=/run/data \
		--secret password lab/sleep busybox httpd -f -h /run
	until_ 60 in_task "$1" db sh -c 'echo 42 >/run/data/orders'
}
in_task() { docker_on "$1" exec "$(docker_on "$1" ps -qf "label=com.docker.swarm.service.name=$2")" busybox "${@:3}"; }
read_shop() { in_task "$1" agent timeout 6 busybox wget -qO- db/data/orders db/secrets/password | xargs; }
shop_works() { local node; for node; do until_ 60 same "42 hush" read_shop "$node"; done; }

places() {
	nodes_of "$(voice)" '"\(.Description.Hostname) \(.Spec.Role) \(.Spec.Availability) \(.Spec.Labels | keys | join(","))"' |
		sort | xargs
}

# has_forgotten ADDRESS NODE...: the files of the engines lack this address, and the machines forward nothing.
has_forgotten() {
	local node
	for node in "${@:2}"; do
		same 0 count grep -lE "\"$1[\":]" "$QUORATE_LAB/$node"/data/swarm/{state,docker-state}.json
		same 0 count "$lab" ssh "$node" 'iptables-save | grep QUORATE; ls /run/quorate-forwarding 2>/dev/null'
	done
}
is_manager() { [[ $(raft_state "$1") = "active true" ]]; }

@test "the only manager comes back with a new name, although the run is killed and the firewall is reloaded" {
	lab_up 3 --workers 2 --ssh
	docker_on node3 swarm leave
	until_ 60 docker_on node1 node rm node3
	docker_on node1 node update --label-add edge=true node1
	create_shop node2
	docker_on node1 node update --availability pause node1
	docker_on node1 service create -d --quiet --no-resolve-image --name unbound --mount source=unbound,target=/data lab/sleep
	until_ 60 same node2 containers unbound
	"$lab" service pinned 1 --constraint "node.id==$(swarm_of node2 .NodeID)" --mount source=pinned,target=/data
	docker_on node1 node update --availability active node1
	new_site
	add_machine node1 node1
	add_machine node2 node2
	quorate_as backup run swarm/backup --yes --input file=swarm.tgz --input outage=true --accept-risk swarm.held_quorum
	exits backup 0
	"$lab" kill node1
	add_machine fresh node3

	quorate_start killed repair --yes --attest node1 --approve swarm/restore
	once killed 600 is_manager node2
	slay killed all
	quorate_end killed
	"$lab" ssh node2 'iptables-save | grep -v QUORATE | iptables-restore'
	diagnoses swarm.interrupted_run
	json_of findings 'select(.finding == "swarm.interrupted_run").evidence[]?' | grep 'iptables.*node2'
	quorate_as resumed resume last --yes
	exits resumed 0
	says resumed 'forwarding.*node2.* removed'
	same "node2 worker active db node3 manager active edge" places
	shop_works node2 node3
	same node2 containers unbound
	names killed 'pinned is bound'
	same node2 containers pinned
	has_forgotten "$net.1" node2 node3

	for node in node3 node2; do
		"$lab" stop "$node"
		"$lab" kill "$node"
		"$lab" start "$node"
		shop_works node2 node3
	done
}

@test "three autolocked managers get new addresses, and a worker without a shell follows, although the backup lacks it" {
	lab_up 5 --workers 2 --autolock --ssh
	docker_on node5 swarm leave
	until_ 60 docker_on node1 node rm node5
	docker_on node1 node update --label-add zone=b --availability pause node2
	create_shop node4
	new_site
	for n in 1 2 3 4; do add_machine "node$n" "node$n"; done
	quorate_as backup run swarm/backup --yes --input file=swarm.tgz --input node=node3
	exits backup 0
	docker_on node5 swarm join --token "$(docker_on node1 swarm join-token -q worker)" "$net.1:2377"
	"$lab" kill node1 node2 node3
	"$lab" wipe node1 node2 node3
	new_site
	for n in 1 2 3; do
		move_machine "node$n" "$net.2$n"
		add_machine "node$n" "node$n" "2$n"
		sed -i "s/HostName $net.$n\$/HostName $net.2$n/" "$QUORATE_LAB/ssh_config"
	done
	"$lab" start node1 node2 node3
	add_machine node4 node4
	echo "  node5: { engine: \"tcp://$net.5:2375\", address: $net.5 }" >>"$SITE"

	quorate_as refused plan swarm/restore --input file=swarm.tgz
	exits refused 4
	says refused key_file=FILE
	old_managers=$(said refused | tr -s ' \n' ' ' | grep -oP -m 1 -- '--attest \K[\w,:.]+\w' | head -n 1)
	quorate_as restore run swarm/restore --yes --input file=swarm.tgz --input "key_file=$QUORATE_LAB/unlock-key" \
		--attest "$old_managers"
	exits restore 0
	same "node1 manager active node2 manager pause zone node3 manager active node4 worker active db node5 worker active" places
	shop_works node3 node4 node5
	has_forgotten "$net.[123]" node1 node2 node3 node4 node5
	has_no_plain_key node1 node2 node3
	same "$(<"$QUORATE_LAB/unlock-key")" docker_on node1 swarm unlock-key -q
}
