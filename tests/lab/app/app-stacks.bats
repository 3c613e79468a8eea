#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# A stack with data on several machines.

bats_require_minimum_version 1.5.0
load ../scenario
load app
load stack

# bats test_tags=medium
@test "a stack of two machines returns to one instant, with a new name for its lost worker" {
	serve_repository "$BATS_FILE_TMPDIR/server.pid"
	use_site 'node1, node2'
	start_plain_stack 'node.hostname == node2'
	ends 0 diagnose
	start_client node1 "$BATS_FILE_TMPDIR/client.pid"
	until_ 60 eval '(($(last_order) > 0))'
	acknowledged=$(last_order)
	back_up 'node1, node2'
	stop_client
	same '' grep failed "$QUORATE_LAB/orders"
	ends 0 'run app/test-restore --yes' postgres web
	order node1 3
	newest=$(count_orders node1)
	lose node2
	use_site 'node1, node2, node3'
	until_ 90 ends 1 diagnose 'shop_postgres of node2'
	doubts node2
	ends 5 'repair --approve app/restore --attest node2 --discard node2' node1
	ends 0 'repair --approve app/restore --attest node2 --discard node1,node2' 'goes to node3' 'node.hostname==node3'
	[[ $(said "$screen") != *'must now use'* ]]
	same 'map[]' docker_on node1 node inspect -f '{{.Spec.Labels}}' node2
	is_whole node1 "$acknowledged"
	on node1 "test -e $folder/uploads.quorate-before-*/$newest"
	order node1 1
	back_up 'node1, node3'
	keeps_secrets

	# The lost worker returns, with its old data.
	"$lab" heal node2
	"$lab" start node2
	until_ 60 same Ready docker_on node1 node ls -f name=node2 --format '{{.Status}}'
	ends 0 diagnose
	back_up
}

@test "data that a backup cannot copy is named, and a task without data can run anywhere" {
	on node1 "mkdir -p $QUORATE_LAB/shared"
	start_stack <<-END
		  mailer: { image: lab/sleep, deploy: { <<: *deploy, placement: { constraints: [node.hostname == node3] } } }
	END
	join node3
	until_ 60 eval 'docker_on node3 ps -q | grep .'
	order node1 1
	ends 0 diagnose
	back_up 'the image of shop_mailer' 'it runs outside'
	ends 0 'run app/test-restore --yes' 'mailer'
	ends 0 'run app/list' passed 'node1 and node2'
	use_site node1
	ends 0 diagnose
	doubts 'shop_postgres on node2' exclude
	use_site node2
	ends 4 'run app/backup --yes' 'Add a manager'

	use_site 'node1, node2, node3'
	for service in mailer postgres; do
		docker_on node1 service update -d --mount-add "type=bind,source=$QUORATE_LAB/shared,target=/shared" "shop_$service"
	done
	for node in node2 node3; do until_ 90 eval "docker_on $node ps -q -f volume=/shared | grep ."; done
	await_shop node1
	doubts 'same folder'
	use_site 'node1, node2, node3' "$check, exclude: [$QUORATE_LAB/shared]"
	back_up

	import_images node3 postgres
	docker_on node1 service update -d --constraint-rm 'node.labels.db == true' --constraint-add node.hostname==node3 shop_postgres
	until_ 90 ends 1 diagnose 'has moved to node3'
	doubts 'has moved'
}

@test "a failed restore goes back on all machines, and holds each service whose data is lost" {
	start_plain_stack
	import_images node2 shop
	deploy blog <<-'END'
		version: "3.8"
		volumes: { posts: {} }
		services:
		  posts:
		    image: shop
		    command: [sh, -c, "echo started >>/data/starts; exec sleep 9999"]
		    init: true
		    volumes: ["posts:/data"]
		    deploy: { endpoint_mode: dnsrr, restart_policy: { delay: 1s }, placement: { constraints: [node.labels.db == true] } }
	END
	until_ 60 on node2 "test -s $QUORATE_LAB/node2/data/volumes/blog_posts/_data/starts"
	use_both() {
		use_site 'node1, node2' "$1"
		sed -i '$s/ }$/,/' "$QUORATE_LAB/site.yaml"
		echo "  blog: { system: app, members: [node1, node2], with: { repository: '$repository'," \
			"credentials: { from: 'file:restic.env' } } } }" >>"$QUORATE_LAB/site.yaml"
	}
	use_both "$check"
	order node1 2
	ends 0 'run app/backup --all-clusters --yes'
	order node1 2
	renew node2
	until_ 90 same Down docker_on node1 node ls -f name=node2 --format '{{.Status}}'

	# Only production has a second network.
	use_both 'restore_check: { web: test ! -e /sys/class/net/eth1 }'
	ends 1 'run app/restore --cluster shop --yes --discard node1' 'shop_postgres stays held'
	same 4 count on node1 "ls $folder/uploads"
	same '' docker_on node2 ps -q
	use_both "$check"
	ends 0 'run app/restore --cluster shop --yes --discard node1' 'does not get the label db'
	same '2 2 2' ask_shop node1 audit
	same '' docker_on node2 ps -qf name=blog
	ends 0 'run app/restore --cluster blog --yes'
	same 2 count on node2 "cat $QUORATE_LAB/node2/data/volumes/blog_posts/_data/starts"
	ends 0 diagnose
}

@test "after the loss of all machines, one repair brings back the swarm and the stack, and nothing starts empty" {
	serve_repository "$BATS_FILE_TMPDIR/server.pid"
	start_stack 'node.hostname == node2' <<-'END'
		  guard:
		    image: lab/sleep
		    command: [sh, -c, "test -e /more/used || echo empty >>/flags/empty; touch /more/used; exec sleep 9999"]
		    init: true
		    volumes: ["more:/more", "/var/tmp/flags:/flags"]
		    deploy: { <<: *deploy, placement: { constraints: [node.role == manager] } }
	END
	on node1 'mkdir /var/tmp/flags'
	until_ 60 on node1 'test -s /var/tmp/flags/empty'
	use_site 'node1, node2' "$check, exclude: [/var/tmp/flags]"
	sed -i /node3/d "$QUORATE_LAB/site.yaml"
	add_engines
	order node1 3
	back_up
	ends 0 "run swarm/backup --yes --input file=$QUORATE_LAB/backups/swarm.tar.gz --input outage=true
		--accept-risk swarm.held_quorum"
	[[ $(jq '.volumes | length' "$QUORATE_LAB/backups/swarm.tar.gz.json") = 3 ]]
	await_shop node1
	until_ 180 ends 0 diagnose # after the engine's restart, web has failed until it reached its database
	ends 0 'check --live' 'node2 is lost'
	[[ $(said "$screen") != *'not covered'* ]]
	renew node1
	renew node2
	rm -r "$QUORATE_LAB"/journal.db*
	on node1 'mkdir /var/tmp/flags'
	ends 0 'repair --yes --approve swarm/restore --approve app/restore --approve swarm/clean-nodes' blocked
	same '3 3 3' ask_shop node1 audit
	same '' on node1 ls /var/tmp/flags
	back_up
}

@test "after the loss of all machines, the manager gets a new address, and its worker keeps its name" {
	serve_repository "$BATS_FILE_TMPDIR/server.pid"
	start_plain_stack
	add_engines
	order node1 3
	back_up
	ends 0 "run swarm/backup --yes --input file=$QUORATE_LAB/backups/swarm.tar.gz --input outage=true
		--accept-risk swarm.held_quorum"
	lose node1
	renew node2
	sed -i '/^  node1:/d; s/^  node3:/  node1:/' "$QUORATE_LAB/site.yaml"
	repair='repair --yes --approve swarm/restore --approve app/restore --approve swarm/clean-nodes'
	ends 0 "$repair --attest $(address_of node1):untried" 'the former node1'
	[[ $(said "$screen") != *'differs from the plan'* ]]
	same '3 3 3' ask_shop node3 audit
}

@test "a backup of a stack from release 0.9.0 restores" {
	rm -r "$repository"
	tar -C "$QUORATE_LAB" -xf "$root/tests/released/0.9.0/stack-backup.tar.gz"
	for node in node1 node2; do on "$node" cp /usr/bin/busybox /run; done
	docker_on node1 swarm init --advertise-addr "$(address_of node1)"
	use_site 'node1, node2' 'restore_check: {}'
	ends 5 'run app/restore --yes'
	follow_to 0
	for node in node1 node2; do same "$node" cat "$QUORATE_LAB/$node/data/volumes/shop_data/_data/file"; done
}

@test "a prune deletes the parts with their head, and a backup without a part is named" {
	start_plain_stack
	order node1 1
	back_up
	back_up
	ends 0 'run app/test-restore --yes'
	ask_restic backup -q --stdin --host lab-shop@node2 --tag part,at=1,run=r1,pause=1 <<<headless
	ask_restic backup -q --stdin --host lab-other@node2 --tag part,at=1,run=r1,pause=1 <<<stranger
	ends 0 'run app/prune --yes --input daily=1 --input weekly=0 --input monthly=0'
	same 3 count_snapshots --tag part
	same 0 count_snapshots --tag draft
	ends 0 'run app/test-restore --yes'
	ask_restic forget -q "$(ask_restic snapshots --json --host lab-shop@node2 | jq -r '.[0].id')"
	ends 0 'run app/list' 'THE PART OF node2'
	ends 4 'run app/restore --yes --discard node1,node2' 'part of node2'
}

@test "a restore keeps tmpfs, replicas and tasks outside the members, and the backup names an idle volume" {
	form_swarm node2 node3
	on node2 'docker volume create ledger'
	deploy shop <<-'END'
		version: "3.8"
		volumes: { data: {}, ledger: { external: true } }
		x-second: &second { endpoint_mode: dnsrr, placement: { constraints: [node.hostname == node2] } }
		services:
		  store: { image: lab/sleep, volumes: ["data:/data", { type: tmpfs, target: /dev/shm }], deploy: *second }
		  twin: { image: lab/sleep, volumes: [/data], deploy: { <<: *second, replicas: 2 } }
		  batch: { image: lab/sleep, volumes: ["ledger:/data"], deploy: { <<: *second, replicas: 0 } }
		  proxy: { image: lab/sleep, deploy: { mode: global, endpoint_mode: dnsrr } }
	END
	list_replicas() { docker_on node1 service ls --format '{{.Replicas}}' | xargs; }
	until_ 60 same '0/0 3/3 1/1 2/2' list_replicas
	use_site 'node1, node2' ''
	back_up 'its data in ledger'
	ends 0 'run app/restore --yes --discard node1,node2' 'shop_proxy ran on node3' 'shop_twin gets new anonymous volumes'
	until_ 30 same '0/0 3/3 1/1 2/2' list_replicas
	same 2 count on node2 "docker ps -qf name=twin | xargs docker inspect -f '{{range .Mounts}}{{.Name}}{{end}}' | sort -u"
}

@test "each restored task gets its own data: excluded, shared, with a template or with node.ip" {
	form_swarm node2 node3
	shared=$QUORATE_LAB/shared/db
	on node1 "rm -rf $shared; mkdir -p $shared"
	docker_on node1 node update --availability pause node3 >/dev/null
	deploy shop <<-END
		version: "3.8"
		volumes: { media: {}, own: { name: "own-{{.Service.ID}}" }, near: {} }
		x-worker: &worker { endpoint_mode: dnsrr, placement: { constraints: [node.role == worker] } }
		services:
		  media: { image: lab/sleep, volumes: ["media:/data"], deploy: *worker }
		  own: { image: lab/sleep, volumes: ["own:/data"], deploy: *worker }
		  db: { image: lab/sleep, volumes: ["$shared:/data"], deploy: *worker }
		  near:
		    image: lab/sleep
		    volumes: ["near:/data"]
		    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.ip == $(address_of node2)] } }
	END
	inside() { on "$1" "docker exec \$(docker ps -qf name=shop_$2) sh -c '$3'"; }
	for service in media own db near; do until_ 60 inside node2 "$service" 'echo saved >/data/file'; done
	use_site 'node1, node2, node3' 'exclude: [media]'
	back_up
	docker_on node1 node update --availability active node3 >/dev/null
	docker_on node1 service update -d --no-resolve-image --constraint-add node.hostname==node3 shop_db >/dev/null
	until_ 60 inside node3 db true
	back_up
	inside node3 db 'echo later >/data/file'
	ends 0 'run app/restore --yes --discard node1,node2,node3'
	for service in media own near; do same saved inside node2 "$service" 'cat /data/file'; done
	same saved inside node3 db 'cat /data/file'
	same later on node1 "cat $shared.quorate-before-*/file"
	[[ $(read_constraints shop_media) = *node.id==* && $(read_constraints shop_near) != *node.ip* ]]
}

@test "a restore names each task with another volume or image than in the backup" {
	form_swarm node2 node3
	for node in node1 node2 node3; do docker_on "$node" tag lab/sleep api; done
	deploy shop <<-'END'
		version: "3.8"
		volumes: { own: { name: "own-{{.Service.ID}}" } }
		services:
		  api: { image: api, deploy: { mode: global, endpoint_mode: dnsrr } }
		  own:
		    image: lab/sleep
		    volumes: ["own:/data"]
		    deploy: { mode: global, endpoint_mode: dnsrr, placement: { constraints: [node.hostname != node3] } }
	END
	until_ 60 same '3/3 2/2' eval "docker_on node1 service ls --format '{{.Replicas}}' | xargs"
	use_site 'node1, node2' ''
	back_up
	on node2 'docker commit -c "ENV RELEASE=bad" $(docker create api) api'
	ends 11 'run app/restore --yes --discard node1,node2' 'api on node2 runs another image' 'own on node1 uses the volume own-'
	[[ $(said "$screen") != *'api on node1 runs'* ]]
}

@test "a restore asks before it loses something outside the members, and keeps nested shared folders" {
	form_swarm node2 node3
	shared=$QUORATE_LAB/shared/app
	on node1 "rm -rf $shared; mkdir -p $shared/uploads; echo saved >$shared/uploads/file; echo a | docker secret create old -"
	on node3 'docker commit -c "VOLUME /data" $(docker create lab/sleep) queue'
	docker_on node1 node update --label-add media=true node3 >/dev/null
	deploy shop <<-END
		version: "3.8"
		volumes: { media: {} }
		secrets: { old: { external: true } }
		x-third: &third { endpoint_mode: dnsrr, placement: { constraints: [node.hostname == node3] } }
		services:
		  web:
		    image: lab/sleep
		    volumes: ["$shared:/app"]
		    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.hostname == node1] } }
		  files:
		    image: lab/sleep
		    volumes: ["$shared/uploads:/uploads"]
		    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.hostname == node2] } }
		  media:
		    image: lab/sleep
		    volumes: ["media:/data"]
		    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.labels.media == true] } }
		  queue: { image: queue, deploy: *third }
		  api: { image: lab/sleep, secrets: [old], deploy: *third }
	END
	list_replicas() { docker_on node1 service ls --format '{{.Replicas}}' | sort -u; }
	until_ 60 same 1/1 list_replicas
	docker_on node1 node update --label-add media=true node2 >/dev/null
	use_site 'node1, node2' 'exclude: [media]'
	back_up 'anonymous volume'
	on node1 "echo later >$shared/uploads/file"
	on node1 'docker service update -d --no-resolve-image --secret-rm old shop_api; docker secret rm old'
	ends 5 'run app/restore --yes --discard node1,node2' 'If shop_queue has anonymous volumes on node3' 'removes shop_api'
	[[ $(said "$screen") != *@(If shop_media|shop_media RUNS)* ]]
	ends 0 'resume last --done restore.doubt --yes'
	same saved on node2 "cat $shared/uploads/file"
	until_ 60 same node3 docker_on node1 service ps -f desired-state=running --format '{{.Node}}' shop_media
	[[ $(read_constraints shop_media) = *node.id==* ]]
}

@test "a restore asks if a replaced worker has returned, and runs the service with its data" {
	use_site 'node1, node2'
	start_plain_stack
	back_up
	order node1 1
	# The name node2 now means an empty machine, while the former one works.
	sed -i "s/node2: { ssh: -F ssh_config node2, address: [0-9.]*/node2: { ssh: -F ssh_config node3, address: $(address_of node3)/" \
		"$QUORATE_LAB/site.yaml"
	ends 5 'run app/restore --yes --discard node1' "shop_postgres RUNS on node2 ($(address_of node2))" 'stays there'
	is_whole node1 1
}

@test "new site finds the members of a stack" {
	start_plain_stack
	use_lab_ssh
	export SITE=$BATS_TEST_TMPDIR/home/site.yaml
	run -0 quorate new site "${SITE%/*}" --from "ssh://root@$(address_of node1)"
	[[ $output = *'shop on node1 and node2'* ]]
	grep -q 'needs: .swarm' "$SITE"
	until_ 120 ends 0 diagnose # web has failed until its database ran
	ends 0 'new site --update' 'no new application'
}

@test "a global service waits for its data without the old record, and the restore keeps the files in its placeholder" {
	form_swarm node2
	docker_on node2 run --rm -v shop_db:/data lab/sleep sh -c 'echo 42 >/data/file'
	deploy shop <<-END
		version: "3.8"
		volumes: { db: {} }
		services:
		  db:
		    image: lab/sleep
		    stop_signal: SIGKILL
		    volumes: ["db:/data"]
		    deploy: { mode: global, endpoint_mode: dnsrr, placement: { constraints: [node.hostname == node2] } }
	END
	until_ 60 tasks_run shop_db 1
	use_site 'node1, node2' 'untested: [db]'
	sed -i /node3/d "$QUORATE_LAB/site.yaml"
	add_engines
	back_up
	renew node2
	docker_on node1 node rm --force node2
	ends 11 'run swarm/reset-node --input nodes=node2 --yes' blocked
	until_ 60 eval 'docker_on node1 service ps --no-trunc shop_db | grep quorate-blocks'
	on node2 'echo rescued >$(docker volume inspect -f "{{.Mountpoint}}" shop_db)/file'
	ends 5 'run app/restore --yes'
	follow_to 0
	names "$screen" 'The volume shop_db.found-'
	same $'42\nrescued' on node2 "cat $QUORATE_LAB/node2/data/volumes/shop_db{,.found-*}/_data/file"
}
