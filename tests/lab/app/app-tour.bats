#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# Each runbook of the system app on real engines.
# bats file_tags=medium

bats_require_minimum_version 1.5.0
load ../scenario
load ../repair
load app

@test "a project is backed up, tested, started, and repaired on an empty machine" {
	on node1 ': >/run/mails; setsid busybox nc -ll -p 2525 -e /bin/sh -c "head -n 1 >>/run/mails" </dev/null >/dev/null 2>&1 &'
	serve_repository "$BATS_FILE_TMPDIR/server.pid" --append-only
	use_site node1
	start_plain_shop node1
	order node1 5
	ends 0 'check --live' 'has no backup'
	back_up
	objects=$(list_objects node1)
	ends 0 'run app/test-restore --yes' restore_check
	same "$objects" list_objects node1
	same 1 on node1 'wc -l </run/mails'
	same 1 count_starts node1
	ends 0 'check --live' app/restore
	ends 0 'run app/list' passed
	ends 0 'run app/prune --all-clusters --yes' 'no backup is old enough'

	compose node1 stop
	ends 5 'repair --yes' app/start
	follow_to 0
	is_whole node1 5

	lose node1
	ends 1 diagnose members
	use_site node2
	refuses former-member app/restore
	use_site 'node1, node2'
	ends 5 'plan app/restore'
	(($(said "$screen" | wc -l) <= 30))
	ends 5 repair app/restore
	follow_to 0
	names "$screen" "MAIL of web"
	names_not "$screen" leader position rejoin
	is_whole node2 5
	same 2 count_starts node2
	objects=$(list_objects node2)
	compose node2 up -d
	same "$objects" list_objects node2
	back_up
	keeps_secrets

	"$lab" heal node1
	"$lab" start node1
	await_shop node1
	ends 1 diagnose 'docker stop'
	stop=$(said "$screen" | xargs -d '\n' | grep -o 'docker *stop.*))')
	refuses runs app/backup
	# With its own site and journal, the old machine knows nothing of the restore.
	use_site node1
	sed -i s/journal.db/own.db/ "$QUORATE_LAB/site.yaml"
	doubts accept_new
	# The advice keeps each container, and outlasts a boot.
	objects=$(docker_on node1 ps -aq)
	on node1 "$stop"
	"$lab" kill node1
	"$lab" start node1
	same '' docker_on node1 ps -q
	same "$objects" docker_on node1 ps -aq
	use_site 'node1, node2'
	ends 0 diagnose
}

@test "a stack comes back on a machine without a swarm, with its secret and its config" {
	import_images node1 shop
	docker_on node1 swarm init --advertise-addr "$(address_of node1)"
	on node1 "mkdir -p $folder/uploads; cd $folder; echo the-token-of-the-shop | docker secret create token -; echo green >colour
		docker stack deploy --resolve-image never -c - shop" <<-END
		version: "3.8"
		secrets: { token: { external: true } }
		configs: { colour: { file: ./colour } }
		volumes: { data: {}, reports: {} }
		services:
		  reports: { image: shop, volumes: ["reports:/data"], deploy: { replicas: 0, endpoint_mode: dnsrr } }
		  web:
		    image: shop
		    secrets: [token]
		    configs: [colour]
		    volumes: ["data:/data", "$folder/uploads:/uploads"]
		    ports: [{ target: 80, published: 8080, mode: host }]
		    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.hostname == node1] } }
	END
	on node1 "docker run --rm -v shop_reports:/data shop sh -c 'echo May >/data/month'"
	await_shop node1
	order node1 5
	back_up "$folder/uploads" shop_reports
	lose node1
	use_site 'node1, node2'
	true_facts='(lost|data):node1' repairs 4 app/restore
	is_whole node2 5
	same $'the-token-of-the-shop\ngreen' in_web node2 cat /run/secrets/token /colour
	same May on node2 docker run --rm -v shop_reports:/data lab/sleep cat /data/month
	keeps_secrets
}
