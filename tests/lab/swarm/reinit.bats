#!/usr/bin/env bats
# shellcheck disable=SC2154
# The only manager has left its swarm, and has created a new one. The worker still runs the application.

bats_require_minimum_version 1.5.0
load ../scenario
load ../journey
load ../crash

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

open_shop() {
	lab_up "$@" --ssh
	deploy_stack node2
	new_desk
	cp "$QUORATE_LAB"/{site.yaml,ssh_config} "$desk"
	export SITE=$desk/site.yaml
}

start_anew() {
	docker_on node1 swarm leave --force
	docker_on node1 swarm init --advertise-addr "$(address_of node1)"
}

create_service() { docker_on node1 service create -d -q --no-resolve-image --stop-signal SIGKILL --name "$@"; }

# Prints the settings of a service, without IDs and defaults.
settings_of() {
	engine_get node1 "/services/$1" | jq -S '.Spec | {Labels, Mode, EndpointSpec, TaskTemplate} |
		del(.TaskTemplate.Networks[].Target, .TaskTemplate.Placement.Constraints, (.. | objects | .SecretID, .ConfigID)) |
		[paths(scalars) as $path | "\($path | join(".")) \(getpath($path))"] | sort'
}

@test "the printed commands restore the backup, also on a worker that has joined the new swarm" {
	open_shop 3 --workers 2
	mkdir "$desk/backups"
	echo 'backups: { folder: backups }' >>"$SITE"
	backup=(swarm/backup --input "file=$desk/backups/night.tgz" --input outage=true --accept-risk swarm.held_quorum)
	completes "${backup[@]}"
	docker_on node1 secret create later - <<<newer
	create_service late --secret later --constraint node.hostname==node2 lab/sleep
	until_ 60 same node2 containers late
	database=$(task_on node2 db)
	start_anew
	docker_on node1 secret create fresh - <<<new
	docker_on node3 swarm leave
	docker_on node3 swarm join --token "$(docker_on node1 swarm join-token -q worker)" "$(address_of node1):2377"
	refuses not-replaced "${backup[@]}"
	diagnoses swarm.replaced '!swarm.other_swarm'

	type_in 'quorate repair'
	exits "$screen" 5
	names "$screen" swarm/restore fresh late
	type_in "quorate repair --approve $(plan_id "$screen")"
	follow_to_the_end
	recovered 1
	same "$database" task_on node2 db
	same newer cat "$QUORATE_LAB"/node2/data/swarm.quorate-tasks-*/secrets/later
	ls "$QUORATE_LAB"/node1/data/swarm.quorate-*/raft
}

@test "a new swarm with a service hides no backup, and the nightly job keeps the old file" {
	open_shop 2 --workers 1
	mkdir "$desk/backups"
	echo 'backups: { folder: backups }' >>"$SITE"
	backup=(swarm/backup --input "file=$desk/backups/night.tgz" --input outage=true --accept-risk swarm.held_quorum)
	completes "${backup[@]}"
	completes "${backup[@]}"
	same 1 count find "$desk/backups" -name '*.tgz'
	cp "$desk/backups/night.tgz" "$desk/old.tgz"
	start_anew
	create_service panel lab/sleep
	completes "${backup[@]}"
	kept=$(echo "$desk"/backups/night.of-*.tgz)
	cmp "$kept" "$desk/old.tgz"
	names run "$kept"
	diagnoses swarm.replaced '!swarm.other_swarm'
	docker_on node1 swarm leave --force
	type_in 'quorate diagnose'
	names "$screen" "file=backups/${kept##*/}"
	quorate_as wrong run swarm/restore --input "file=$desk/backups/night.tgz" --yes
	exits wrong 11

	type_in 'quorate repair'
	exits "$screen" 5
	names "$screen" swarm/restore 'services: panel' "${kept##*/}"
	type_in "quorate repair --approve $(plan_id "$screen")"
	exits "$screen" 0
	recovered 1
	diagnoses '!swarm.replaced'
}

@test "without a running task, only a backup of these machines with missing services is a fault" {
	lab_up 2 --workers 1 --ssh
	new_desk
	cp "$QUORATE_LAB"/{site.yaml,ssh_config} "$desk"
	export SITE=$desk/site.yaml
	mkdir "$desk/backups"
	echo 'backups: { folder: backups }' >>"$SITE"
	create_service shop lab/sleep
	completes swarm/backup --input "file=$desk/backups/night.tgz" --input outage=true --accept-risk swarm.held_quorum
	docker_on node2 swarm leave
	start_anew
	docker_on node2 swarm join --token "$(docker_on node1 swarm join-token -q worker)" "$(address_of node1):2377"
	create_service panel --constraint node.hostname==node2 lab/sleep
	until_ 60 tasks_run panel 1
	diagnoses swarm.replaced
	exits findings 1
	"$lab" stop node2
	quorate_as repair repair --yes --approve swarm/start
	exits repair 5
	quorate_as shown repair --yes --input "file=$desk/backups/night.tgz" --approve swarm/restore@show
	names shown 'services: panel'
	until_ 60 same node2 containers panel
	manifest=$(<"$desk/backups/night.tgz.json")
	jq '.address = "10.1.1.1" | .engine_id = "other"' <<<"$manifest" >"$desk/backups/night.tgz.json"
	diagnoses '!swarm.replaced'
	refuses no-quorum swarm/restore --input "file=$desk/backups/night.tgz"
	echo "$manifest" >"$desk/backups/night.tgz.json"
	create_service shop lab/sleep
	diagnoses '!swarm.replaced'
}

@test "without a backup, the saved folder is enough to deploy the application again" {
	open_shop 2 --workers 1
	head -c 3000 /dev/urandom >"$desk/key"
	docker_on node1 secret create key "$desk/key"
	docker_on node1 config create settings - <<<'colour=blue'
	create_service rich --constraint "node.id==$(swarm_of node2 .NodeID)" --network name=shop_back,alias=wealthy \
		--secret source=key,target=/etc/key,uid=7,mode=0400 --config source=settings,target=/etc/app.conf \
		--label 'route=Host(`a b`)' --env $'TEXT=it\'s "two"\nlines' --env "LONG=$(printf %09000d 1)" --endpoint-mode dnsrr \
		--publish mode=host,published=8080,target=80 --mount type=tmpfs,target=/cache,tmpfs-size=1m --cap-add NET_ADMIN \
		--mount type=bind,source=/run/sshd,target=/host,readonly --health-cmd 'echo ok' --health-interval 1500ms \
		--restart-condition on-failure --restart-max-attempts 4 --reserve-memory 8M --ulimit nofile=100:200 --user 7 \
		--log-driver json-file --log-opt max-size=1m --host gate:10.0.0.9 --placement-pref spread=node.labels.zone lab/sleep
	until_ 60 same node2 containers rich
	wanted=$(settings_of rich)
	start_anew

	type_in 'quorate diagnose'
	names "$screen" swarm/restore swarm/reset-node shop_db
	type_in 'quorate run swarm/reset-node --input nodes=node2 --input copy=false'
	exits "$screen" 11
	diagnoses swarm.saved_tasks
	exits findings 1
	create_service panel lab/sleep
	diagnoses swarm.saved_tasks
	exits findings 1
	docker_on node1 service rm panel
	saved=$(echo "$QUORATE_LAB"/node2/data/swarm.quorate-tasks-*)
	names "$screen" "$saved"
	same "" find "$saved" -perm /077
	same 0 count grep -a very-secret "$desk"/journal.db*

	cp -a "$saved" "$desk/saved"
	cat "$saved/README"
	"$lab" ssh node1 "$(grep '^  docker ' "$saved/README")"
	type_in "$(grep -oP '^  \Kquorate .*' "$saved/README" | sed 's/ plan / run /')"
	exits "$screen" 0
	names_not "$screen" 'secret key exists'
	quorate_as again run swarm/recreate-objects --input "file=$desk/saved/objects.json" \
		--input "secrets=$desk/saved/secrets" --yes
	names again 'secret key exists'
	diff <(echo "$wanted") <(settings_of rich)
	docker_on node2 exec "$(docker_on node2 ps -qf name=rich)" cat /etc/key /etc/app.conf |
		cmp - <(cat "$desk/key" - <<<'colour=blue')
	docker_on node1 service scale -d shop_web=3
	recovered 1
	diagnoses swarm.saved_tasks
	exits findings 0
}

@test "tasks that cannot be saved keep running, and a restore from a plain archive survives a kill" {
	open_shop 2 --workers 1
	"$lab" stop node1
	tar -C "$QUORATE_LAB/node1/data" -czf "$desk/plain.tgz" swarm
	"$lab" start node1
	until_ 60 stack_works
	database=$(task_on node2 db)
	start_anew
	data=$QUORATE_LAB/node2/data
	"$lab" ssh node2 "mount --rbind $data $data && mount -o remount,bind,ro $data"
	quorate_as run run swarm/reset-node --input nodes=node2 --yes --store "sqlite:$desk/other.db"
	exits run 1
	names run Read-only save_tasks=false
	"$lab" ssh node2 "mount -o remount,bind,rw $data"

	quorate_start killed run swarm/restore --input "file=$desk/plain.tgz" --yes \
		--input "engine=$(engine_get node1 /version | jq -r .Version)"
	once killed 120 says killed 'dissolve .*was copied'
	slay killed all
	quorate_end killed
	quorate_as resumed resume last --yes
	exits resumed 0
	recovered 1
	same "$database" task_on node2 db
}

@test "a restore stops if a worker whose tasks it has promised to save becomes silent" {
	open_shop 2 --workers 1
	completes swarm/backup --input "file=$desk/night.tgz" --input outage=true --accept-risk swarm.held_quorum
	create_service late --constraint node.hostname==node2 lab/sleep
	until_ 60 same node2 containers late
	start_anew
	rm -f "$BATS_FILE_TMPDIR/run.out"
	quorate_start run run swarm/restore --input "file=$desk/night.tgz" --yes
	until grep -qs ' start  *unpack' "$BATS_FILE_TMPDIR/run.out" || quorate_ended run; do sleep 0.02; done
	# The program is the child of `timeout`.
	pid=$(pgrep -P "$(<"$BATS_FILE_TMPDIR/run.pid")")
	kill -STOP "$pid"
	"$lab" cut node2
	kill -CONT "$pid"
	quorate_end run
	exits run 1
	names run save_tasks=false
	same node2 containers late
}

@test "the operator can do without the saved tasks" {
	open_shop 2 --workers 1
	completes swarm/backup --input "file=$desk/night.tgz" --input outage=true --accept-risk swarm.held_quorum
	create_service late --constraint node.hostname==node2 lab/sleep
	until_ 60 same node2 containers late
	start_anew
	quorate_as plan plan swarm/restore --input "file=$desk/night.tgz" --input save_tasks=false
	names plan 'LOSES the definitions'
	completes swarm/restore --input "file=$desk/night.tgz" --input save_tasks=false
	start_anew
	quorate_as plan plan swarm/reset-node --input nodes=node2 --input save_tasks=false
	names plan LOSES shop_db
	completes swarm/reset-node --input nodes=node2 --input save_tasks=false
	same "" find "$QUORATE_LAB/node2/data" -maxdepth 1 -name 'swarm.quorate-tasks-*'
}
