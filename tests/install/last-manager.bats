#!/usr/bin/env bats
# shellcheck disable=SC2154
# The last manager of a swarm has only busybox, an ssh server and the Docker engine. The operator copies the portable file to this manager,
# and recovers the swarm.
# The lost managers are node2 (TLS) and node4 (TCP). The worker node3 needs ssh, so quorate cannot reach it from the last manager.

load install

setup_file() {
	lab_claim "$portable"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --workers 3
	docker_on node1 node promote node2 node4
	until_ 60 same 3 count reachable_managers
	"$lab" service web 2 --constraint node.hostname==node1
	"$lab" kill node2 node4
	"$root/tests/install/bare-machine" node1
	until_ 60 no_quorum node1 || { tail "$QUORATE_LAB"/node1/{console,log}; false; }
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

on_manager() { timeout 900 "$lab" ssh node1 "$@"; }
copy() { scp -rF "$QUORATE_LAB/ssh_config" "$@" node1:; }

@test "the machine has no tools, and the normal program does not start there" {
	same none on_manager 'which bash ssh curl gcc apt-get docker || echo none'
	copy "$QUORATE"
	run -127 on_manager ./quorate --version
}

@test "after scp, the portable file finds the managers and says that ssh is missing" {
	rest_depends
	copy "$portable"
	run -0 on_manager ./quorate new site found --from unix:///run/docker.sock
	[[ $output = *'1 of 3 engines answer'* && $output = *'needs the program ssh'* ]]
	on_manager 'cd found && ../quorate test'
	run -1 on_manager 'cd found && ../quorate diagnose'
	[[ $output = *swarm/recover-quorum* ]]
}

@test "the portable file recovers the swarm, and joins two new managers" {
	rest_depends
	copy "$QUORATE_LAB"/{site.yaml,tls,ssh_config}
	{
		code=0
		on_manager ./quorate run swarm/recover-quorum --yes --attest node2,node4 --input replacements=5m "${quick[@]}" || code=$?
		echo $code >"$BATS_FILE_TMPDIR/run.rc"
	} >"$BATS_FILE_TMPDIR/run.out" 2>&1 3>&- &
	once run 400 forced node1
	replace node2 node4
	quorate_end run
	exits run 0
	on_manager "ls -d $QUORATE_LAB/node1/data/swarm.quorate-*/raft"
}

@test "the engines report three managers, one leader and all tasks" {
	until_ 60 one_leader
	same "node1 node2 node4" eval 'reachable_managers | xargs'
	same "" ghosts
	until_ 60 tasks_run web 2
}
