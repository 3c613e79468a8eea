#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# Applications whose backup or restore meets an obstacle.

bats_require_minimum_version 1.5.0
load ../scenario
load app
load ../crash

@test "an empty volume never becomes the newest backup, and missing containers need no restore" {
	start_plain_shop node1
	order node1 5
	back_up
	on node1 "mv $folder/uploads $folder/moved"
	doubts "$folder/uploads"
	names_not "$screen" "Move this data"
	on node1 "mv $folder/moved $folder/uploads"
	compose node1 down
	ends 1 'repair --yes' 'compose up' "$folder"
	refuses data-is-lost app/restore
	doubts
	refuses backup app/restore --input "backup=$(find_newest doubtful)"
	same 5 ask_restic dump --tag doubtful latest "$folder/uploads/5"
	compose node1 down -v
	compose node1 up -d
	doubts shop_data exclude accept_new app/restore
	ends 5 'repair --yes' shop_data
	follow_to 0
	is_whole node1 5
	compose node1 down -v
	compose node1 up -d
	ends 0 'run app/backup --yes --input accept_new=true'
	# An engine without a swarm is no lost swarm.
	engine="engine: 'ssh://node1$QUORATE_LAB/node1/docker.sock', ssh: { config: ssh_config }"
	sed -i "/^  node2/d; s|ssh: -F ssh_config node1|$engine|" "$QUORATE_LAB/site.yaml"
	ends 0 diagnose
	names_not "$screen" Swarm backups
	same 2 count_backups
}

@test "a restore whose application does not work goes back, and its retry keeps the former data" {
	# Production has this excluded folder, and the side copy an empty one.
	start_shop node1 <<-'END'
		services:
		  guard:
		    image: lab/sleep
		    environment: { PASSWORD: the-token-of-the-shop }
		    volumes: ["./flags:/flags", "./uploads:/uploads:ro"]
		    stop_signal: SIGKILL
		    command: [sh, -c, 'test -e /flags/strict -a ! -e /uploads/7 && echo too old, $$PASSWORD && exit 3; sleep infinity']
	END
	use_site node1 'exclude: [./flags, ./uploads/cache]'
	on node1 "cd $folder; touch flags/strict; mkdir uploads/cache; echo kept >uploads/cache/file"
	order node1 5
	back_up "$folder/flags"
	order node1 2
	containers=$(docker_on node1 ps --format '{{.ID}} {{.Names}}')
	ends 1 'run app/restore --yes --discard node1' 'too old'
	names_not "$screen" perhaps
	same '7 7' ask_shop node1 audit
	same "$containers" docker_on node1 ps -a --format '{{.ID}} {{.Names}}'
	same always docker_on node1 inspect -f '{{.HostConfig.RestartPolicy.Name}}' shop-web-1
	on node1 "rm $folder/flags/strict"
	ends 0 'resume last --retry --yes' shop_data.before-
	same '5 5' ask_shop node1 audit
	same $'7\nkept' on node1 "cd $folder; cat uploads.quorate-before-*/7 uploads/cache/file"
	on node1 "touch $folder/flags/strict; docker restart shop-guard-1"
	ends 1 diagnose guard 'too old'
	keeps_secrets
}

@test "volumes with options, links, odd names and a second network reach a machine on which others are in the way" {
	on node1 "mkdir -p /var/tmp/{disk,'real [a] \$b',media} $folder; ln -s /var/tmp/real* $folder/linked; echo one >$folder/one.conf"
	start_shop node1 <<-'END'
		networks: { back: { ipam: { config: [{ subnet: 172.30.7.0/24 }] } } }
		volumes:
		  bound: { driver_opts: { type: none, o: bind, device: /var/tmp/disk } }
		services:
		  web:
		    networks: { default: {}, back: { ipv4_address: 172.30.7.7 } }
		    volumes: ["bound:/bound", "./linked:/linked", "/anonymous", "./one.conf:/one.conf", "/var/tmp/media:/media",
		      "/etc:/host-etc"]
		  beside: { image: lab/sleep, network_mode: "service:web", volumes_from: [web] }
		  updater: { image: lab/sleep, volumes: ["/run/docker.sock:/var/run/docker.sock"] }
	END
	in_web node1 "sh -c 'for f in bound linked anonymous; do echo \$f >/\$f/file; done; chown 999 /bound'"
	order node1 5
	doubts /etc exclude
	use_site node1 'exclude: [/etc, /var/tmp/media]'
	back_up /var/tmp/disk
	ends 0 'run app/test-restore --yes' updater
	lose node1
	use_site 'node1, node2' 'exclude: [/etc, /var/tmp/media]'
	on node2 'docker run -d --name other -p 8080:80 -v /var/tmp/disk/inner:/inner lab/sleep
		echo "/dev/lost /var/tmp/shop ext4 nofail" >>/etc/fstab'
	ends 1 'run app/restore --yes --attest node1 --discard node1' 'port 8080' 'other also mounts' /var/tmp/media /etc/fstab
	on node2 'docker rm -f other; mkdir /var/tmp/media; sed -i /lost/d /etc/fstab'
	ends 5 'resume last --retry --yes' 'has files in /var/tmp/disk' '--done restore.doubt'
	ends 0 'resume last --done restore.doubt --yes'
	is_whole node2 5
	same $'bound\nlinked\nanonymous\none' docker_on node2 exec shop-beside-1 cat /{bound,linked,anonymous}/file /one.conf
	same 999 in_web node2 stat -c %u /bound
	in_web node2 ip address | grep -F 172.30.7.7
	back_up
}

@test "a folder that is a mount point is exchanged, and a file of credentials from Windows works" {
	on node1 "mkdir -p $folder/uploads; mount -t tmpfs -o size=20m tmpfs $folder/uploads"
	"$lab" stop node1
	"$lab" start node1
	printf '\xef\xbb\xbfexport RESTIC_PASSWORD="%s" \r\n# a comment\r\n' "$RESTIC_PASSWORD" >"$QUORATE_LAB/restic.env"
	start_plain_shop node1
	order node1 2
	back_up
	first=$(ask_restic snapshots --json | jq -r '.[0].short_id')
	order node1 2
	back_up
	refuses backup app/restore --input backup=00000000
	ends 0 "run app/restore --yes --discard node1 --input backup=$first"
	same '2 2' ask_shop node1 audit
	same 4 on node1 "mountpoint -q $folder/uploads && cat $folder/uploads/.quorate-before-*/4"
	echo RESTIC_PASSWORD=wrong >"$QUORATE_LAB/restic.env"
	ends 4 'run app/backup --yes' 'wrong password'
	ends 1 'check --live'
}

@test "a stack keeps its anonymous volume on the way back, and its finished job does not run again" {
	import_images node1 shop
	docker_on node1 swarm init --advertise-addr "$(address_of node1)"
	on node1 "mkdir -p $folder/{uploads,flags}; docker stack deploy --resolve-image never -c - shop" <<-END
		version: "3.8"
		services:
		  seed:
		    image: lab/sleep
		    command: [sh, -c, "echo ran >>/flags/seed"]
		    volumes: ["$folder/flags:/flags"]
		    deploy: { endpoint_mode: dnsrr, restart_policy: { condition: none } }
		  web:
		    image: shop
		    volumes: ["$folder/uploads:/uploads", "$folder/flags:/flags"]
		    ports: [{ target: 80, published: 8080, mode: host }]
		    deploy: { endpoint_mode: dnsrr }
	END
	use_site node1 "exclude: [$folder/flags], restore_check: { web: test ! -e /flags/broken }"
	await_shop node1
	order node1 2
	back_up
	order node1 2
	on node1 "touch $folder/flags/broken"
	ends 1 'run app/restore --yes --discard node1' restore_check
	same '4 4' ask_shop node1 audit
	on node1 "rm $folder/flags/broken"
	ends 0 'run app/restore --yes --discard node1'
	until_ 30 same '2 2' ask_shop node1 audit
	same ran on node1 cat "$folder/flags/seed"
}

@test "a removed service and a restore that was given up do not spoil the next restore" {
	start_shop node1 <<<'services: { spare: { image: lab/sleep } }'
	order node1 2
	back_up
	on node1 'docker rm -f shop-spare-1; docker run -d --name child -l com.docker.compose.project=shop lab/sleep'
	back_up 'spare has no container' 'the container child'
	order node1 2
	on node1 "echo '# later' >>$folder/compose.yaml"
	quorate_start first run app/restore --yes --discard node1
	once first 600 says first 'start +restore.switch.start'
	slay first all
	ends 0 "unlock $(last_run '.run // empty' | head -n 1) --yes"
	ends 4 'run app/backup --yes'
	ends 0 'run app/restore --yes --discard node1'
	same '2 2' ask_shop node1 audit
	same '' on node1 "grep later $folder/compose.yaml"
	same $'4\n# later' on node1 "cd $folder; cat uploads.quorate-before-*/4; tail -n 1 compose.yaml.quorate-before-*"
	same true docker_on node1 inspect -f '{{.State.Running}}' child
}

@test "the drills pass, and restic alone returns a file, a volume and the definitions" {
	start_plain_shop node1
	order node1 2
	drill app/restore app/start
	same 2 ask_restic dump --tag verified latest "$folder/uploads/2"
	ask_restic restore --tag verified latest --include shop_data --target "$BATS_TEST_TMPDIR/volume"
	same 2 sqlite3 "$(find "$BATS_TEST_TMPDIR/volume" -name shop.db)" 'select count(*) from orders'
	same /shop-web-1 eval "ask_restic dump --tag verified latest /quorate/record.json | jq -r '.containers[].Name'"
}

@test "a restore notices the writes of a container that has come and gone during a break of its exchange" {
	use_site node1 'untested: [db]'
	on node1 "mkdir -p $folder; cat >$folder/compose.yaml" <<-'END'
		volumes: { index: {}, rows: {} }
		services:
		  db:
		    image: lab/sleep
		    stop_signal: SIGKILL
		    volumes: ["index:/index", "rows:/rows"]
		    command: [sh, -c, "test -s /rows/file || { cd /index; echo 00 >new; mv new file; }; exec sleep 9999"]
	END
	on node1 "docker run --rm -v shop_index:/index -v shop_rows:/rows lab/sleep sh -c 'echo 42 | tee /index/file /rows/file'"
	compose node1 up -d
	back_up
	on node1 'install /dev/stdin /usr/local/sbin/mv' <<-'END'
		#!/bin/sh
		case $* in "-n -t "*/shop_rows/_data" "*) [ -e /var/tmp/held ] || { touch /var/tmp/held; sleep 600; } ;; esac
		exec /usr/bin/mv "$@"
	END
	quorate_start first run app/restore --yes --discard node1
	once first 600 on node1 test -e /var/tmp/held
	slay first all
	quorate_end first
	"$lab" kill node1
	"$lab" start node1
	compose node1 up -d
	until_ 30 same 00 cat "$QUORATE_LAB/node1/data/volumes/shop_index/_data/file"
	compose node1 down
	ends 1 'resume last --yes' 'has changed during a break'
	ends 0 'resume last --yes --retry'
	same $'42\n42' docker_on node1 exec shop-db-1 cat /index/file /rows/file
}
