#!/usr/bin/env bats
# shellcheck disable=SC2154
# The routing mesh and the virtual addresses of a swarm, before and after repairs. This file runs in ./guest.
# The emulation is slow, so the swarm has only two machines. Each test also works alone.

bats_require_minimum_version 1.5.0
load ../lab/scenario

setup_file() {
	local node
	export QUORATE_LAB=/scratch/lab QUORATE_LAB_NET=1 LIMIT=1800
	lab_up 2 --ssh
	# An engine sets this policy if it has to enable ip_forward, as on most machines. The guest has enabled it already.
	for node in node1 node2; do iptables_on "$node" -P FORWARD DROP; done
	docker_on node1 network create -d overlay back
	docker_on node1 service create -d --no-resolve-image --name web --mode global --network back --stop-signal KILL \
		--hostname '{{.Node.Hostname}}' -p 8080:80 -p 8081:80 -p 5353:53/udp -p mode=host,published=8090,target=80 \
		lab/sleep busybox httpd -f -h /etc
	# A port has no rules while its service has no task.
	docker_on node1 service create -d --no-resolve-image --name idle --replicas 0 -p 8082:80 lab/sleep
}
setup() {
	lab_need
	rest_depends
	until_ 60 mesh_works
}
teardown() { lab_evidence; }

iptables_on() { nsenter --net="/run/netns/qlab$QUORATE_LAB_NET-$1" iptables -w "${@:2}"; }
explains() { said "$1" | tr -s ' \n' ' ' | grep -qF -- "$2" || { echo "$1 does not say: $2"; return 1; }; }
roles() { nodes_of node1 '"\(.Description.Hostname) \(.Spec.Role) \(.Status.State)"' | sort; }

# ask NODE PORT: each task answers with the name of its node. The load balancer takes the tasks in turn.
ask() { curl -sSf -m 5 "http://10.99.$QUORATE_LAB_NET.${1#node}:$2/hostname"; }
ask_twice() { { ask "$@" && ask "$@"; } | sort; }

# ask_vip_twice NODE: asks the virtual address of web in the network back, from the task on this node.
ask_vip_twice() {
	local network address task
	network=$(engine_get node1 /networks/back | jq -r .Id)
	address=$(engine_get node1 /services/web | jq -r --arg id "$network" '.Endpoint.VirtualIPs[] | select(.NetworkID == $id).Addr')
	task=$(engine_get "$1" /containers/json | jq -r '.[0].Id')
	docker_on "$1" exec "$task" busybox timeout 10 busybox wget -qO- "${address%/*}/hostname" "${address%/*}/hostname" | sort
}

mesh_works() {
	local node
	for node in node1 node2; do
		same $'node1\nnode2' ask_twice "$node" 8080 && same "$node" ask "$node" 8090 || return
	done
	for node in node1 node2; do same $'node1\nnode2' ask_vip_twice "$node" || return; done
}

# Prints the arguments of the last command below NEXT. An earlier one is for a person who repairs by hand.
next_command() {
	said "$1" | sed -n '/^NEXT/,$p' | sed -z 's/\\\n//g' | grep -oP 'quorate \Krepair.*' | tail -n 1
}

# An engine that leaves can keep a network, so that its join fails. The screen then prints the command for its restart.
restart_if_printed() {
	local words
	read -ra words < <(said "$1" | grep -m 1 -oP 'To restart it: quorate \K.*?(?=  |$)') || return
	echo "# quorate ${words[*]}" >&3
	quorate_as "$1-restart" run "${words[@]:1}" --yes
	exits "$1-restart" 0
}

# follow NAME: types the command that the screen NAME has printed, and those of the next screens, until no decision is left.
follow() {
	local screen=$1 round words
	for round in 1 2 3 4 5; do
		read -ra words < <(next_command "$screen")
		screen=$1-$round
		echo "# quorate ${words[*]}" >&3
		quorate_as "$screen" "${words[@]}"
		[[ $(status_of "$screen") = 5 ]] || restart_if_printed "$screen" || break
	done
	exits "$screen" 0
	says "$screen" '^DONE +No fault is left'
}

@test "a healthy mesh has no fault, and quorate has read its rules" {
	quorate_as healthy repair
	exits healthy 0
	explains healthy 'There is nothing to repair'
	says_not healthy 'iptables|firewall|published port|routing mesh|MTU'
}

@test "repair recovers a lost quorum, the manager that has left joins again, and each port and VIP answers" {
	docker_on node2 swarm leave --force
	until_ 60 no_quorum node1
	run ! ask node2 8080
	quorate_as lost repair "${quick[@]}"
	exits lost 5
	follow lost
	one_leader
	# A swarm with two managers tolerates no failure either, so quorate joins the machine as a worker.
	same $'node1 manager ready\nnode2 worker ready' roles
	until_ 60 mesh_works
}

@test "repair makes the ports of a node answer after a flush of its rules" {
	iptables_on node2 -F
	iptables_on node2 -t nat -F
	# dockerd still accepts the connection, so the request ends with a timeout. Since 29.8, docker-proxy carries it.
	if ((${QUORATE_LAB_ENGINE:-0} < 29)); then run -28 ask node2 8080; else ask node2 8080; fi
	ask node1 8080
	quorate_as flushed repair
	explains flushed "Docker's rules are missing in iptables on node2"
	exits flushed 5
	follow flushed
	ask node2 8080
	until_ 60 mesh_works
}

@test "diagnose names the only port that has lost its rule" {
	local rule
	read -ra rule < <(iptables_on node1 -S | grep -e '--dport 8081 -j ACCEPT')
	iptables_on node1 -D "${rule[@]:1}"
	run -28 ask node1 8081
	ask node1 8080
	quorate_as dead diagnose
	exits dead 1
	explains dead 'Published ports do not work on node1'
	explains dead 'for 8081/tcp of web'
	says_not dead '8080/tcp|5353/udp|8082/tcp'
	iptables_on node1 -I "${rule[@]:1}"
	ask node1 8081
}
