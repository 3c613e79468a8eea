#!/usr/bin/env bats
# shellcheck disable=SC2154
# Tests the judgement of services on real engines. `diagnose` must name the cause of each fault, and must not report a fault for
# a finished service or during a healthy rolling update.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 2 --workers 1
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# service NAME SCRIPT OPTION...: creates a service without waiting for its tasks.
service() {
	local name=$1 script=$2
	shift 2
	docker_on node1 service create -d --no-resolve-image --name "$name" --stop-grace-period 1s --entrypoint sh "$@" \
		"$("$lab" image)" -c "$script" >/dev/null
}

has_tasks() { (($(docker_on node1 service ps --no-trunc --format '{{.CurrentState}} {{.Error}}' "$1" | grep -c "$3") >= $2)); }
update_of() { docker_on node1 service inspect "$1" --format '{{if .UpdateStatus}}{{.UpdateStatus.State}}{{end}}'; }

# findings_text [ID]: prints each finding of the last diagnosis in one line, or only those with this ID.
findings_text() {
	json_of findings "select(.type == \"finding\" and (.finding | test(\"${1-}\"))) | [.what, .evidence[]?, .advice] | join(\" \")"
}

# explains ID REGEX
explains() { findings_text "$1" | grep -E -- "$2" || { echo "no finding $1 has '$2'"; return 1; }; }
no_finding_has() { ! findings_text | grep -E -- "$1"; }

@test "services and jobs that have finished their work are no fault" {
	service seed 'echo done' --mode replicated-job
	service everywhere 'echo done' --mode global-job
	service init 'echo done' --restart-condition none
	until_ 60 has_tasks seed 1 '^Complete'
	until_ 60 has_tasks everywhere 2 '^Complete'
	until_ 60 has_tasks init 1 '^Complete'
	diagnoses '!swarm.tasks_missing'
	exits findings 0
	no_finding_has 'seed|everywhere|init [01]/'
}

@test "no look at a healthy rolling update finds a fault" {
	local order looks=0
	service web 'sleep 9999' --replicas 2 --replicas-max-per-node 1 --update-delay 2s --update-monitor 1s
	until_ 60 tasks_run web 2
	for order in stop-first start-first; do
		[[ $order = stop-first ]] || docker_on node1 service update -d --replicas-max-per-node 0 web >/dev/null
		docker_on node1 service update -d --no-resolve-image --update-order "$order" --env-add "ORDER=$order" web >/dev/null
		until_ 30 same updating update_of web
		while [[ $(update_of web) = updating ]]; do
			diagnoses '!swarm.tasks_missing'
			exits findings 0
			! explains swarm.services_changing 'updated: web' >/dev/null || looks=$((looks + 1))
		done
		same completed update_of web
	done
	((looks >= 2))
}

@test "diagnose names the cause of each fault" {
	docker_on node1 network create -d overlay --subnet 10.77.0.0/29 small >/dev/null
	service loop 'sleep 2; exit 3' --restart-delay 1s
	service agent 'sleep 9999' --mode global --mount type=bind,source=/no/such/path,target=/x
	service migrate 'exit 4' --mode replicated-job --restart-condition none
	service full 'sleep 9999' --replicas 6 --network small
	docker_on node1 service update -d --no-resolve-image --update-order stop-first --update-monitor 30s \
		--image 127.0.0.1:1/shop/typo:1 web >/dev/null
	until_ 90 same paused update_of web
	until_ 90 has_tasks loop 3 '^Failed'
	until_ 60 has_tasks agent 2 '^Rejected'
	until_ 60 has_tasks migrate 1 '^Failed'
	until_ 60 has_tasks full 1 '^New'
	diagnoses swarm.tasks_missing
	exits findings 1
	explains swarm.tasks_missing 'crash loop.* loop [01]/1 .*non-zero exit \(3\)'
	explains swarm.tasks_missing 'agent 0/2 .* /no/such/path .*node1 and node2'
	explains swarm.tasks_missing 'job.* migrate 0/1 .*non-zero exit \(4\)'
	explains swarm.tasks_missing 'full: .* small .*10\.77\.0\.0/29'
	explains swarm.tasks_missing 'web: .*node[12].*/shop/typo:1.* web: .*paused'
	no_finding_has 'seed|everywhere|init [01]/'
}

@test "no runbook restarts these services" {
	"$lab" mark
	quorate_as repair run swarm/repair-services --yes --input patience=1s
	exits repair 11
	quorate_as rebalance run swarm/rebalance --yes
	exits rebalance 4
	[[ $("$lab" changes) != */services/* ]]
}

@test "the advice for the paused update works" {
	docker_on node1 service rm loop agent migrate full
	docker_on node1 service rollback -d web >/dev/null
	until_ 90 same rollback_completed update_of web
	until_ 60 tasks_run web 2
	diagnoses swarm.services_changing
	exits findings 0
	explains swarm.services_changing 'rolled back.* web 2/2'
}

@test "a container that cannot start is named with its error, and without a log" {
	service stranger 'sleep 9999' --user stranger --restart-delay 1s
	until_ 60 has_tasks stranger 3 '^Failed'
	diagnoses swarm.tasks_missing
	exits findings 1
	explains swarm.tasks_missing 'stranger: .*unable to find user stranger'
	no_finding_has 'service logs|crash loop'
	docker_on node1 service rm stranger
}

@test "a paused node is named, and the printed command ends the fault" {
	local words
	docker_on node1 node update --availability pause node2
	service pinned 'sleep 9999' --constraint node.hostname==node2
	service helper 'sleep 9999' --constraint node.hostname==node2 --mode global
	until_ 30 has_tasks pinned 1 'no suitable node'
	diagnoses swarm.tasks_missing
	exits findings 1
	explains swarm.tasks_missing 'pinned: .*node2 is paused'
	explains swarm.tasks_missing 'helper: .*node2 is paused'
	read -ra words < <(findings_text | grep -oE 'node update --availability active [a-z0-9]+')
	docker_on node1 "${words[@]}"
	until_ 60 tasks_run pinned 1
	until_ 60 tasks_run helper 1
	docker_on node1 service rm pinned helper
}

@test "the advice for a bridge network that exists after a power cut works" {
	docker_on node1 network create --scope swarm -d bridge edge >/dev/null
	service gateway 'sleep 9999' --network edge --constraint node.hostname==node2 --restart-delay 1s
	until_ 60 tasks_run gateway 1
	"$lab" kill node2
	"$lab" start node2
	until_ 90 has_tasks gateway 2 'network .* exists'
	diagnoses swarm.tasks_missing
	exits findings 1
	explains swarm.tasks_missing 'gateway: .* edge .*node2'
	explains swarm.tasks_missing 'docker service update --network-add NETWORK --network-rm edge gateway'
	docker_on node1 network create --scope swarm -d bridge edge2 >/dev/null
	docker_on node1 service update -d --no-resolve-image --network-add edge2 --network-rm edge gateway >/dev/null
	until_ 60 tasks_run gateway 1
}

@test "a rollback succeeds only if the old version stays up" {
	local name status
	for name in kept converted; do
		service "$name" 'sleep 15; test -e /data/converted && exit 1; exec sleep 9999' --restart-delay 1s \
			--mount "source=$name,target=/data" --constraint node.hostname==node1
		until_ 60 tasks_run "$name" 1
		docker_on node1 service update -d --no-resolve-image --args "-c 'touch /data/$name; exit 1'" "$name" >/dev/null
		until_ 60 has_tasks "$name" 3 '^Failed'
		quorate_as "$name" run swarm/repair-services --yes --input "roll_back=$name" --input patience=1s
		[[ $name = kept ]] && status=0 || status=11
		exits "$name" "$status"
	done
}
