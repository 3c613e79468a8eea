#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# What a backup lacks, and what a restore leaves different, is named.

bats_require_minimum_version 1.5.0
load ../scenario
load app

@test "an image that Docker cannot save is named, fails the test, and must be on the new machine" {
	start_plain_shop node1
	order node1 2
	on node1 'install /dev/stdin /usr/local/sbin/docker' <<-'END'
		#!/bin/sh
		/usr/bin/docker "$@" || exit
		[ "$1" != save ] || tar --delete -f "$3" "$(tar -xOf "$3" manifest.json | jq -r '.[0].Layers[0]')"
	END
	back_up 'image shop'
	ends 11 'run app/test-restore --yes' 'image shop'
	lose node1
	use_site 'node1, node2'
	ends 1 'run app/restore --yes --attest node1 --discard node1' 'docker pull shop'
	same '' docker_on node2 volume ls -q
	import_images node2 shop
	ends 5 'resume last --retry --yes' ANOTHER
	follow_to 0
	is_whole node2 2
}

@test "a shared folder that lacks files needs a decision before the stop, and an empty one gets the backup" {
	on node1 'mkdir /var/tmp/media; touch /var/tmp/media/{1,2,3}'
	start_shop node1 <<<'services: { web: { volumes: ["/var/tmp/media:/media:ro"] } }'
	order node1 2
	back_up
	on node1 'rm /var/tmp/media/{1,2}'
	ends 5 'run app/restore --yes --discard node1' '/var/tmp/media lacks 2'
	is_whole node1 2
	follow_to 0
	same 3 in_web node1 ls /media
	on node1 'rm /var/tmp/media/3; mkdir /var/tmp/media/lost+found'
	ends 0 'run app/restore --yes --discard node1'
	same $'1\n2\n3\nlost+found' in_web node1 ls /media
}

@test "a renamed project is refused, and a moved one needs a decision" {
	start_plain_shop node1
	order node1 2
	back_up
	use_site node1 'project: store'
	refuses same-name app/restore
	use_site node1
	compose node1 down
	on node1 "mkdir /var/tmp/new; mv $folder /var/tmp/new"
	folder=/var/tmp/new/shop compose node1 up -d
	ends 5 'run app/restore --yes --discard node1' /var/tmp/new/shop
	follow_to 0
	is_whole node1 2
}

@test "a file of Compose that quorate cannot find is named, and a link that restic damages" {
	on node1 "mkdir -p $folder /var/tmp/keys; echo KEY=1 >/var/tmp/keys/web.env"
	compose() { on "$1" "cd $folder && KEYS=/var/tmp/keys $("$root/tests/lab/compose") --progress quiet ${*:2}"; }
	start_shop node1 <<<'services: { web: { env_file: ["${KEYS}/web.env"] } }'
	order node1 2
	on node1 "cd $folder/uploads; ln -s \$(printf 'gr\374n') latin; ln -s grün modern"
	back_up '${KEYS}/web.env' uploads/latin
	names_not "$screen" modern
	on node1 "echo 'services: [' >$folder/compose.override.yaml"
	back_up compose.override.yaml
}

@test "a restore leaves a volume that another application has taken over, and a Compose file on a read-only disk" {
	on node1 "mkdir -p /var/tmp/store; echo 'services: {}' >/var/tmp/store/more.yaml; mount -o bind,ro /var/tmp/store{,}"
	start_plain_shop node1
	order node1 2
	compose node1 -f compose.yaml -f /var/tmp/store/more.yaml up -d --force-recreate
	await_shop node1
	docker_on node1 volume create --label com.docker.compose.project=shop shop_books
	docker_on node1 run --name books -v shop_books:/books shop sh -c 'echo old >/books/file'
	back_up shop_books
	docker_on node1 run --rm -v shop_books:/books shop sh -c 'echo new >/books/file'
	ends 0 'run app/restore --yes --discard node1' shop_books
	same new docker_on node1 run --rm -v shop_books:/books shop cat /books/file
}

@test "a restore leaves a volume that was taken over after the backup, and the shared folder of one without a container" {
	local own=(--label com.docker.compose.project=shop)
	start_plain_shop node1
	order node1 2
	on node1 'mkdir /var/tmp/media; echo old >/var/tmp/media/file'
	docker_on node1 volume create "${own[@]}" -o type=none -o o=bind -o device=/var/tmp/media shop_media
	for name in books tools spool; do
		docker_on node1 volume create "${own[@]}" "shop_$name"
		docker_on node1 run --rm -v "shop_$name:/v" shop sh -c 'echo old >/v/file'
	done
	docker_on node1 run -d -v shop_spool:/v --entrypoint sleep shop 9999
	back_up 'shop_spool (in use by another application'
	on node1 'echo new >/var/tmp/media/file'
	docker_on node1 run --name books -v shop_books:/b -v shop_spool:/s shop sh -c 'echo new | tee /b/file >/s/file'
	docker_on node1 run --rm -v shop_tools:/t shop sh -c 'echo new >/t/file'
	ends 0 'run app/restore --yes --discard node1' shop_books /var/tmp/media
	for pair in media=new books=new spool=new tools=old; do
		same "${pair#*=}" docker_on node1 run --rm -v "shop_${pair%=*}:/v" shop cat /v/file
	done
}

@test "a restore names the service and the Compose file that are newer than the backup" {
	start_plain_shop node1
	order node1 2
	back_up
	on node1 "echo 'services: { billing: { image: shop, command: sleep 9999, init: true } }' >$folder/more.yaml"
	compose node1 -f compose.yaml -f more.yaml up -d
	ends 0 'run app/restore --yes --discard node1' 'no service billing' "Compose has read $folder/more.yaml"
	ends 0 'run app/restore --yes --discard node1'
	names_not "$screen" 'no service' 'Compose has read'
}

@test "a stopped project whose network was pruned comes back after a question" {
	start_plain_shop node1
	order node1 2
	compose node1 stop
	docker_on node1 network prune -f
	back_up 'settings of the network shop_default'
	ends 5 'run app/restore --yes --discard node1' 'created it with the defaults'
	follow_to 0
	compose node1 up -d
	await_shop node1
	same 2 count_orders node1
}

@test "copied files stay in the backup when the Compose file is newer than the container" {
	start_shop node1 <<-'END'
		services: { web: { configs: [{ source: colour, target: /etc/shop/colour }] } }
		configs: { colour: { content: green } }
	END
	order node1 2
	back_up
	on node1 "sed -i s,/etc/shop/colour,/etc/colour, $folder/compose.override.yaml"
	back_up '/etc/colour of web'
	ends 0 'run app/restore --yes --discard node1'
	same green in_web node1 cat /etc/shop/colour
}

@test "a mounted secret and a former config are no copied files, and one in an excluded volume is" {
	start_shop node1 <<-'END'
		services:
		  web: { configs: [{ source: colour, target: /cache/colour }], volumes: ['cache:/cache'] }
		  tool: { image: shop, command: sleep 9999, init: true, healthcheck: { disable: true },
		          configs: [{ source: colour, target: /etc/passwd }] }
		  check: { image: shop, command: [sh, -c, 'sleep 2; touch /tmp/up; sleep 9999'], init: true,
		           secrets: [{ source: token, target: /var/run/secrets/token }],
		           healthcheck: { test: 'test -e /tmp/up || kill 1', interval: 4s } }
		configs: { colour: { content: 'root:x:0:0:green:/:/bin/sh' } }
		secrets: { token: { file: web.env } }
		volumes: { cache: {} }
	END
	use_site node1 'exclude: [cache]'
	back_up
	on node1 "sed -i 's,configs: .*/etc/passwd }],read_only: true,' $folder/compose.override.yaml"
	compose node1 up -d
	back_up
	names_not "$screen" token
	compose node1 down -v
	ends 0 'run app/restore --yes --discard node1'
	in_web node1 grep green /cache/colour
}

@test "the .env above the project is saved, and a link to a shared file can get a new target" {
	on node1 'mkdir -p /var/tmp/keys/{1,2}; cd /var/tmp/keys; echo A=1 >1/env; echo A=2 >2/env; ln -s 1 current'
	start_shop node1 <<<'services: { web: { env_file: [/var/tmp/keys/current/env] } }'
	order node1 2
	on node1 'echo COMPOSE_FILE=shop/compose.yaml:shop/compose.override.yaml >/var/tmp/.env'
	back_up
	on node1 'rm /var/tmp/.env; ln -sfn 2 /var/tmp/keys/current'
	ends 0 'run app/restore --yes --discard node1' 'keeps its new target'
	on node1 'grep COMPOSE_FILE /var/tmp/.env && grep A=2 /var/tmp/keys/current/env'
}

@test "a container that names a replaced one gets its volumes, and its lack of a network is named" {
	start_shop node1 <<-'END'
		services:
		  vpn: { image: lab/sleep, init: true, volumes: ['html:/html'] }
		  reader: { image: shop, command: sleep 9999, init: true, volumes_from: [vpn], network_mode: 'service:vpn' }
		volumes: { html: {} }
	END
	order node1 1
	on node1 'docker exec shop-reader-1 touch /html/page'
	compose node1 up -d --force-recreate --no-deps vpn
	back_up
	ends 0 'run app/restore --yes --discard node1' '--force-recreate reader'
	on node1 'docker exec shop-reader-1 ls /html/page'
}

@test "a backup of release 0.8.0 restores" {
	rm -r "$repository"
	on node1 cp /usr/bin/busybox /run
	tar -C "$QUORATE_LAB" -xf "$root/tests/released/0.8.0/app-backup.tar.gz"
	use_site node1 'untested: [web], project: store'
	ends 0 'run app/test-restore --yes'
	ends 5 'run app/restore --yes --discard node1'
	ends 1 "$(find_next)" 'project: shop'
	use_site node1 'untested: [web]'
	ends 5 'run app/restore --yes --discard node1'
	follow_to 0
	same $'order\nupload\nmedium\nKEY=1' docker_on node1 exec shop-web-1 /busybox cat /{data,uploads,media}/file /settings
	same 'compose.yaml uploads web.env' on node1 "ls $folder | xargs"
	back_up
}

@test "a backup of release 0.9.0 restores" {
	rm -r "$repository"
	on node1 cp /usr/bin/busybox /run
	tar -C "$QUORATE_LAB" -xf "$root/tests/released/0.9.0/app-backup.tar.gz"
	use_site node1 'untested: [web]'
	ends 5 'run app/restore --yes --discard node1'
	follow_to 0
	same $'order\nupload\nmedium\nKEY=1' docker_on node1 exec shop-web-1 /busybox cat /{data,uploads,media}/file /settings
}

@test "a site's copy of the backup of release 0.8.0 works" {
	git -C "$root" cat-file -e 2d6ff145 2>/dev/null || skip 'this clone lacks release 0.8.0'
	git -C "$root" archive 2d6ff145:runbooks app/backup.yaml app/scripts lib | tar -C "$BATS_TEST_TMPDIR" -x
	start_plain_shop node1
	order node1 2
	ends 0 "run $BATS_TEST_TMPDIR/app/backup.yaml --yes"
	ends 0 'run app/test-restore --yes'
}
