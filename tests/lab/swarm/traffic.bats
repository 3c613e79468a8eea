#!/usr/bin/env bats
# shellcheck disable=SC2154
# All tasks can run while their traffic gets lost, after a reload of the firewall or on a path with a small MTU.

bats_require_minimum_version 1.5.0
load ../scenario

create_web() {
	docker_on node1 network create -d overlay back
	docker_on node1 service create -d --no-resolve-image --name web --mode global --network back --endpoint-mode dnsrr \
		--stop-signal KILL lab/sleep
}

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --ssh
	create_web
	docker_on node1 service create -d --no-resolve-image --name front --publish 8080:80 --stop-signal KILL lab/sleep
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() {
	[[ -z ${VERBOSE-} || -z ${BATS_TEST_COMPLETED-} ]] || tail -n +1 "$BATS_FILE_TMPDIR"/*.out >&3
	lab_evidence
}

count_tasks() { docker_on node1 service ps -f desired-state=running --format '{{.CurrentState}}' "$@" | grep -c ^Running; }
in_task() { docker_on "$1" exec "$(docker_on "$1" ps -qf name=web)" busybox "${@:2}"; }
reaches_machine() { in_task "$1" sh -c "echo | busybox timeout 4 busybox nc 10.99.$QUORATE_LAB_NET.$2 22" | grep -q SSH; }
reload_firewall() { "$lab" ssh "$1" 'printf "*filter\n:FORWARD DROP\nCOMMIT\n*nat\nCOMMIT\n" | iptables-restore'; }
is_healthy() { quorate_as healthy diagnose && exits healthy 0; }

# deploy_shop NETWORK: each task of the stack serves busybox as a large page.
deploy_shop() {
	docker_on node1 stack deploy --resolve-image never -c /dev/stdin shop <<-END
		version: "3.8"
		networks: { back: $1 }
		services:
		  pages: { image: lab/sleep, networks: [back], command: [busybox, httpd, -f, -h, /bin], stop_signal: SIGKILL,
		           deploy: { mode: global, endpoint_mode: dnsrr } }
	END
}
page_task() { docker_on "$1" ps -qf name=shop_pages; }
loads_page() {
	local address
	address=$(docker_on node2 inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$(page_task node2)") &&
		docker_on node1 exec "$(page_task node1)" busybox timeout 5 busybox wget -qO /dev/null "$address/busybox"
}
is_ingress_unused() { ! for node in node1 node2 node3; do docker_on $node ps -qf network=ingress; done | grep .; }
is_ingress_peer() { docker_on node1 network inspect -f '{{.Peers}}' ingress | grep -F "$QUORATE_LAB_NET.${1#node}}"; }
lacks_ingress() { ! docker_on "$1" network ls | grep ingress; }

# approve NAME [OPTION...]: runs `repair` with the approval that the run NAME has printed.
approve() { quorate_as approved repair --approve "$(said "$1" | grep -om 1 'swarm/restart@[0-9a-z]*')" "${@:2}"; }

@test "a healthy swarm has no fault, and quorate has read its rules" {
	rest_depends
	until_ 60 same 4 count_tasks web front
	is_healthy
	says_not healthy 'iptables|firewall|MTU'
}

@test "a node that forwards no packets is a fault until the printed command has run" {
	"$lab" ssh node2 sysctl -qw net.ipv4.ip_forward=0
	quorate_as repair repair --yes
	exits repair 1
	"$lab" ssh node2 "$(said repair | tr -s ' \n' ' ' | grep -oP 'Run on node2: \K.*?=1')"
	is_healthy
}

@test "after a reload of the firewall, an approved repair restarts the engines, and the tasks connect again" {
	rest_depends
	reload_firewall node1
	"$lab" ssh node2 iptables -F
	run ! reaches_machine node1 3
	run ! reaches_machine node2 3
	quorate_as asked repair --yes
	exits asked 5
	names asked 'iptables on node1 and node2'
	approve asked
	exits approved 0
	same 4 count_tasks web front
	reaches_machine node1 3
	reaches_machine node2 3
}

@test "repair waits for the tasks after a restart by hand, and names no passing fault" {
	"$lab" ssh node3 'systemctl stop docker.socket docker && systemctl start docker'
	until_ 30 engine_get node3 /version
	quorate_as waited repair
	exits waited 0
	says_not waited '^FAULT'
	same 4 count_tasks web front
}

@test "repair kills and restarts an engine that hangs" {
	"$lab" ssh node3 'kill -STOP "$(pidof dockerd)"'
	quorate_as hung repair
	exits hung 5
	approve hung
	exits approved 0
	same 4 count_tasks web front
}

@test "a closed port of the overlay traffic is found in the ingress network, too" {
	"$lab" ssh node3 iptables -I INPUT -p udp --dport 4789 -j DROP
	quorate_as split diagnose -o json
	"$lab" ssh node3 iptables -D INPUT 1
	json_of split 'select(.finding == "swarm.overlay_split").evidence[]' | grep 'node3.* back and ingress'
}

@test "a small MTU is measured, and the advice repairs a stack, a service and the ingress network" {
	local node
	deploy_shop '{ driver: overlay }'
	until_ 60 loads_page
	# With segmentation offload, a virtual link carries several segments of TCP as one packet, whatever the MTU is.
	for node in node1 node2 node3; do
		"$lab" ssh $node ip link set eth0 gso_max_segs 1
		"$lab" ssh $node iptables -t raw -I PREROUTING -p udp --dport 4789 -m length --length 1401:65535 -j DROP
	done
	run ! loads_page
	quorate_as small repair
	exits small 1
	names small com.docker.network.driver.mtu=1400 'back and shop_back' --ingress

	deploy_shop '{ driver: overlay, name: shop_small, driver_opts: { com.docker.network.driver.mtu: "1400" } }'
	docker_on node1 network create -d overlay --opt com.docker.network.driver.mtu=1400 small
	docker_on node1 service update -d --network-add small --network-rm back web
	docker_on node1 service update -d --publish-rm 80 front
	until_ 60 is_ingress_unused
	echo y | docker_on node1 network rm ingress
	for node in node1 node2 node3; do
		until_ 5 lacks_ingress $node && continue
		quorate_as restart run swarm/restart --input nodes=$node --yes
		exits restart 0
		lacks_ingress $node
	done
	docker_on node1 network create -d overlay --ingress --opt com.docker.network.driver.mtu=1400 ingress
	docker_on node1 service update -d --publish-add 8080:80 front
	until_ 90 loads_page
	for node in node2 node3; do
		until_ 20 is_ingress_peer $node && continue
		echo "# $node has not joined the new ingress network, and is restarted" >&3
		until_ 90 eval "! is_healthy && says healthy 'swarm/restart.*$node'"
		quorate_as restart run swarm/restart --input nodes=$node --yes
		exits restart 0
	done
	until_ 90 is_healthy
	says_not healthy 'large packets|traffic'
}

@test "the only manager of an autolocked swarm restarts only with the right key" {
	lab_up 2 --workers 1 --ssh --autolock
	create_web
	until_ 60 same 2 count_tasks web
	docker_on node1 swarm unlock-key -q >"$BATS_TEST_TMPDIR/key"
	docker_on node1 swarm unlock-key -q --rotate >"$BATS_TEST_TMPDIR/new-key"
	reload_firewall node1
	refuses key-available swarm/restart
	quorate_as wrong run swarm/restart --yes --input "key_file=$BATS_TEST_TMPDIR/key"
	exits wrong 4
	names wrong "$BATS_TEST_TMPDIR/key" 'unlock-key -q'
	run ! reaches_machine node1 2
	quorate_as asked repair --input "key_file=$BATS_TEST_TMPDIR/new-key"
	names asked 'HAS NO QUORUM'
	approve asked --input "key_file=$BATS_TEST_TMPDIR/new-key"
	exits approved 0
	reaches_machine node1 2
}
