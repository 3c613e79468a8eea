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

@test "a backup of release 0.8.0 restores" {
	rm -r "$repository"
	on node1 cp /usr/bin/busybox /run
	tar -C "$QUORATE_LAB" -xf "$root/tests/released/0.8.0/app-backup.tar.gz"
	use_site node1 'untested: [web], project: store'
	ends 0 'run app/test-restore --yes'
	ends 5 'run app/restore --yes --discard node1'
	ends 1 'resume last --done former --yes' 'project: shop'
	use_site node1 'untested: [web]'
	ends 5 'run app/restore --yes --discard node1'
	follow_to 0
	same $'order\nupload\nmedium\nKEY=1' docker_on node1 exec shop-web-1 /busybox cat /{data,uploads,media}/file /settings
	same 'compose.yaml uploads web.env' on node1 "ls $folder | xargs"
	back_up
}

@test "a site's copy of the backup of release 0.8.0 works" {
	git -C "$root" cat-file -e 2d6ff145 2>/dev/null || skip 'this clone lacks release 0.8.0'
	git -C "$root" archive 2d6ff145:runbooks app/backup.yaml app/scripts lib | tar -C "$BATS_TEST_TMPDIR" -x
	start_plain_shop node1
	order node1 2
	ends 0 "run $BATS_TEST_TMPDIR/app/backup.yaml --yes"
	ends 0 'run app/test-restore --yes'
}
