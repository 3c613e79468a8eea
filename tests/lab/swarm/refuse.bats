#!/usr/bin/env bats
# shellcheck disable=SC2154
# quorate must refuse to force a new cluster while the swarm has its quorum. quorate must name the reason and the next step in one line, and ask no engine for a
# change.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --workers 1
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# refused NAME: the command must have ended with status 4 and asked for no change. It must name the reason and the next step. The next
# step is another runbook, or the repair of a network link.
refused() {
	exits "$1" 4
	same "" "$lab" changes
	says "$1" 'The swarm has its quorum'
	said "$1" | grep -iE -A 3 'quorum|^NEXT' |
		grep -oE '(swarm|ucp|dtr)/[a-z-]+|repair the network between .*' | grep -v '^swarm/recover-quorum$' ||
		{ echo "$1: no line names the reason and the next step"; return 1; }
}

# not_needed NAME: like `refused`, but for a healthy swarm. There is no next step, so the line must report that there is nothing to recover.
not_needed() {
	exits "$1" 4
	same "" "$lab" changes
	says "$1" 'has its quorum \(3 of 3 managers .*nothing to recover'
}

@test "a plan for a healthy swarm is refused" {
	quorate_as plan plan swarm/recover-quorum -v "${quick[@]}"
	not_needed plan
}

@test "a run on a healthy swarm is refused" {
	quorate_as run run swarm/recover-quorum --yes "${quick[@]}"
	not_needed run
}

@test "a run is refused if only the nearest manager is cut off and the others have their quorum" {
	"$lab" cut node1
	until_ 60 no_quorum node1
	quorate_as run run swarm/recover-quorum --yes --attest node1,node2,node3 "${quick[@]}"
	"$lab" heal node1
	refused run
	until_ 60 one_leader
}

@test "a plan is refused right after the loss of the leader if the others keep the quorum" {
	"$lab" kill "$(docker_on node1 node ls --format '{{.Hostname}} {{.ManagerStatus}}' | awk '$2 == "Leader" { print $1 }')"
	quorate_as plan plan swarm/recover-quorum -v "${quick[@]}"
	refused plan
}

@test "a run is refused if the quorum is held, even with attestations" {
	quorate_as run run swarm/recover-quorum --yes --attest node1,node2,node3 "${quick[@]}"
	refused run
}
