#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2034
# A swarm of one machine. While its engine is stopped, no other engine lists the manager or holds the lock.
# The file runs on Docker Engine 26.1.5, because 20.10.24 and 28.5.2 start although a record of the log is torn.

bats_require_minimum_version 1.5.0
load ../scenario
load ../crash
load log

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 1 --ssh
	"$lab" service web 2
	docker_on node1 secret create kept "$BATS_TEST_FILENAME"
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
	data=$QUORATE_LAB/node1/data
	backup=(swarm/backup --input outage=true --accept-risk swarm.held_quorum)
}
teardown() { lab_evidence; }

is_healthy() {
	until_ 60 tasks_run web 2
	same kept docker_on node1 secret ls --format '{{.Name}}'
}

# bats test_tags=medium
@test "a backup follows its plan, and the tasks run again" {
	completes "${backup[@]}" --input file=swarm.tgz
	names_not run state.swarm.
	tar -tzf "$BATS_FILE_TMPDIR/home/swarm.tgz" swarm/docker-state.json
	is_healthy
}

@test "a backup that was killed while the engine is stopped can be resumed" {
	quorate_start killed run "${backup[@]}" --input file=resumed.tgz --yes
	once killed 120 says killed 'start +archive'
	slay killed all
	quorate_as resumed resume last --yes
	exits resumed 0
	names_not resumed state.swarm.
	tar -tzf "$BATS_FILE_TMPDIR/home/resumed.tgz" swarm/docker-state.json
	is_healthy
}

@test "repair-log cuts off a torn record" {
	power_cut
	tear_log
	completes swarm/repair-log
	is_healthy
}

@test "restore brings the swarm back to an empty machine" {
	"$lab" kill node1
	replace node1
	quorate_as plan plan swarm/restore --input file=swarm.tgz -o json
	has_ids action "$(json_of plan 'select(.type == "plan").lines[] | select(.will == "run").uses')" \
		swarm.start_engine '!swarm.force_new_cluster'
	completes swarm/restore --input file=swarm.tgz
	is_healthy
}

@test "restore replaces a new swarm without services" {
	docker_on node1 swarm leave --force
	docker_on node1 swarm init --advertise-addr "10.99.$QUORATE_LAB_NET.1"
	completes swarm/restore --input file=resumed.tgz
	is_healthy
}

@test "without the key, a backup with autolock needs further accepted risks, and waits until a person has unlocked the manager" {
	docker_on node1 swarm update --autolock=true
	docker_on node1 swarm unlock-key -q >"$QUORATE_LAB/unlock-key"
	until_ 30 grep -q ENCRYPTED "$data/swarm/certificates/swarm-node.key"
	quorate_as refused run "${backup[@]}" --input file=locked.tgz --yes
	exits refused 4
	names refused swarm.quorum_at_end 'quorate plan swarm/backup'
	quorate_start locked run "${backup[@]}" --input file=locked.tgz --yes \
		--accept-risk swarm.quorum_at_end --accept-risk swarm.services_at_count
	once locked 120 says locked ' back +.*docker swarm unlock'
	docker_on node1 swarm unlock <"$QUORATE_LAB/unlock-key"
	quorate_end locked
	exits locked 0
	is_healthy
}

@test "a wrong unlock key stops no engine" {
	local task
	task=$(docker_on node1 ps -q)
	printf 'SWMKEY-1-%043d\n' 0 >"$QUORATE_LAB/wrong-key"
	quorate_as refused run "${backup[@]}" --input file=wrong.tgz --input "key_file=$QUORATE_LAB/wrong-key" --yes
	exits refused 4
	names refused wrong-key
	same "$task" docker_on node1 ps -q
}

@test "with the key, a backup unlocks the manager, and the journal does not have the key" {
	until_ 30 docker_on node1 network create -d overlay --attachable front
	until_ 30 eval 'docker_on node1 network inspect front | grep vxlanid_list'
	docker_on node1 run -d --name proxy --restart always --network front lab/sleep
	completes "${backup[@]}" --input file=unlocked.tgz --input "key_file=$QUORATE_LAB/unlock-key"
	same true docker_on node1 inspect -f '{{.State.Running}}' proxy
	docker_on node1 rm -f proxy
	names_not run state.swarm. 'docker swarm unlock`' SWMKEY
	tar -tzf "$BATS_FILE_TMPDIR/home/unlocked.tgz" swarm/docker-state.json
	is_healthy
	run -1 grep -raF -f "$QUORATE_LAB/unlock-key" "$QUORATE_LAB"/journal.db*
}

@test "with the key, a backup that is interrupted before or during the start unlocks the manager" {
	local step
	for step in archive start; do
		quorate_start "$step" run "${backup[@]}" --input file=stopped.tgz --input "key_file=$QUORATE_LAB/unlock-key" --yes
		once "$step" 120 says "$step" "start +$step"
		sleep 0.5 # a step that has changed nothing would count as not begun
		kill -INT "$(pgrep -P "$(<"$BATS_FILE_TMPDIR/$step.pid")")"
		quorate_end "$step"
		exits "$step" 130
		is_healthy
		quorate_as resumed resume last --yes
		exits resumed 0
	done
}

@test "with the key, a resume unlocks the manager that has started after a kill" {
	quorate_start killed run "${backup[@]}" --input file=late.tgz --input "key_file=$QUORATE_LAB/unlock-key" --yes
	once killed 120 says killed 'ok +archive'
	slay killed all
	until_ 120 same locked swarm_of node1 .LocalNodeState
	quorate_as resumed resume last --yes
	exits resumed 0
	tar -tzf "$BATS_FILE_TMPDIR/home/late.tgz" swarm/docker-state.json
	is_healthy
}
