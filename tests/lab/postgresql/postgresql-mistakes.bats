#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# Mistakes in a copy of the system postgresql. `quorate test` cannot see them, and a drill finds each.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql

# plant FILE SED-SCRIPT: changes a file of the system, and checks that all its tests still pass.
plant() {
	local copy=$QUORATE_LAB/runbooks/postgresql
	copy_system
	sed -i "$2" "$copy/$1"
	run ! cmp -s "$copy/$1" "$root/runbooks/postgresql/$1"
	# About two minutes of processor time. Beside the other jobs of the lab, this can take more than ten minutes.
	LIMIT=1800 quorate_as tests test "$copy" --min-coverage 100
	exits tests 0
}

# is_found TEXT ARGUMENT...: the drill fails, and shows this text.
is_found() {
	LIMIT=900 quorate_as drill drill --yes "${@:2}"
	exits drill 1
	says drill "$1"
}

@test "a wrong option in a script" {
	sampled 5
	plant scripts/copy.sh 's/--checkpoint=fast/--checkpoint=quick/'
	is_found 'invalid checkpoint argument' postgresql/rejoin --case copied
}

@test "a wrong leads, which is right while the cluster is healthy" {
	sampled 5
	plant system.yaml 's/^leads: .*/leads: value.started and not value.streaming/'
	is_healthy
	is_found 'resolve|two leaders' postgresql/failover --case crashes
}

@test "a wrong down" {
	sampled 5
	plant system.yaml 's/^down: .*/down: status == 2/'
	is_found "to 'down'" postgresql/failover --case crashes
}

@test "a wrong user" {
	sampled 5
	plant restart.yaml 's/become: true/become: postgres/'
	is_found 'Failed to stop' postgresql/restart
}

@test "a repeatable step that is not safe to repeat" {
	sampled 5
	plant scripts/start-server.sh 's|^unfence_service|rm "$(fence_file "$UNIT")"; &|'
	is_found 'cannot remove' postgresql/rejoin --case stopped --crashes 1
	says drill '^ok .*a stopped replica returns'
	says drill '^FAILED .*with crashes'
}
