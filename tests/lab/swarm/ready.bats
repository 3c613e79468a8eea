#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# quorate check --live on a real swarm: it changes nothing, and finds what a recovery would lack.

bats_require_minimum_version 1.5.0
load ../scenario
load ../ready

setup_file() {
	local node
	lab_claim "$QUORATE"
	lab_up 3 --autolock
	[[ -z $WHY_NOT ]] || return 0
	mkdir "$QUORATE_LAB/backups"
	{
		printf '%s\n' 'site: lab' 'store: "sqlite:journal.db"' "backups: { folder: $QUORATE_LAB/backups }" 'inputs:' \
			"  swarm/recover-quorum: &key { key_file: $QUORATE_LAB/unlock-key }" '  swarm/restore: *key' 'nodes:'
		for node in 1 2 3; do
			echo "  node$node: { engine: \"ssh://node$node$QUORATE_LAB/node$node/docker.sock\"," \
				"address: 10.99.$QUORATE_LAB_NET.$node, ssh: { config: ssh_config } }"
		done
	} >"$QUORATE_LAB/site.yaml"
	quorate_as backup run swarm/backup --yes --input file="$QUORATE_LAB/backups/swarm.tgz" --input node=node3
	exits backup 0
	until_ 60 same 3 count reachable_managers
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { put_back; lab_evidence; }

objects() {
	local node path
	for node in node1 node2 node3; do
		for path in /containers/json?all=1 /images/json /volumes /networks /services /secrets /configs; do
			engine_get "$node" "$path" | jq -c '(.Volumes? // .) | map(.Id // .ID // .Name) | sort'
		done
	done
	# The engines themselves write to their databases and logs.
	(cd "$QUORATE_LAB" &&
		find node?/data* node?/etc backups journal.db -type f ! -name '*.db' ! -name '*.wal' -exec md5sum {} + | sort)
}

check_live() { quorate_as live check --live -o json && exits live "$1"; }

# has_problem CODE REGEX: the last check has a problem with this code, and its message matches.
has_problem() { json_of live ".problems[]? | select(.code == \"$1\").message" | grep -E -- "$2"; }

@test "a healthy swarm is ready, and nothing changes" {
	local before
	before=$(objects)
	"$lab" mark
	check_live 0
	has_ids 'ready runbook' "$(json_of live 'select(.result == "ready").runbook')" swarm/recover-quorum swarm/restore
	same "" json_of live 'select(.result == "not_checked").title'
	same 0 json_of live 'select(.type == "verdict").unchecked'
	same "" "$lab" changes
	same "$before" objects
	has_valid_metrics
}

@test "an old backup is found" {
	edit "$QUORATE_LAB/backups/swarm.tgz.json" "s/\"created\": *[0-9]*/\"created\": $(((EPOCHSECONDS - 31 * 86400 - 60) * 1000))/"
	check_live 1
	has_problem fault 'swarm.tgz.* 31 '
}

@test "an unlock key that the site does not name, that is missing, or that is wrong is found" {
	edit "$QUORATE_LAB/site.yaml" 's/key_file: [^ ]*//'
	finds 'swarm/recover-quorum: \{ key_file: FILE \}'
	put_back
	edit "$QUORATE_LAB/unlock-key" 's/-1-.\{8\}/-1-AAAAAAAA/'
	check_live 1
	has_problem file 'node2.*docker swarm unlock-key'
	has_problem file 'swarm.tgz.*docker swarm unlock-key'
	rm "$QUORATE_LAB/unlock-key"
	check_live 1
	has_problem file '/unlock-key.* not exist'
}

@test "a missing way to stop an engine is found" {
	edit "$QUORATE_LAB/site.yaml" 's/key_file:/stop_engine: [no-such-stop, docker], &/'
	check_live 1
	has_problem program 'no-such-stop.*node1.*node2.*node3'
}

@test "a removed ssh key is found" {
	edit "$QUORATE_LAB/ssh/id.pub" 's/^/# /'
	check_live 1
	has_problem login 'node.*Permission denied'
}
