# shellcheck shell=bash disable=SC2154,SC2016,SC2034
# lost-site.bash: a site with a stack loses machines, and empty ones replace them. The operator follows the manual.

# pick VARIABLE VALUE...
pick() { printf -v "$1" %s "${@:2 + RANDOM % ($# - 1):1}"; }
list_nodes() { seq -f node%g "$1" "$2"; }
is_lost() { [[ " ${lost[*]} " = *" $1 "* ]]; }

# choose_journey SEED: half of the journeys lose all managers. Each loses the machine of the database.
choose_journey() {
	local node share
	RANDOM=$((16#$(md5sum <<<$(($1 + 4)) | cut -c 1-7))) # so CI, with the seed 1, loses three managers and their addresses
	pick managers 1 3 3 3 5
	pick workers 0 1 2
	((managers < 5 || workers < 2)) || workers=1
	((managers + workers > 1)) || workers=1 # a swarm needs a second machine to move to another address
	mapfile -t all < <(list_nodes 1 $((managers + workers)))
	pick database "${all[@]}"
	pick files "${all[@]}"
	pick source "${all[@]:0:managers}"
	pick share all all managers some some
	pick addresses old new new
	pick names old new
	lost=()
	for node in "${all[@]}"; do
		if [[ $share = all || $node = "$database" ]] || { [[ $share = managers ]] && ((${node#node} <= managers)); } ||
			((RANDOM % 3 == 0)); then lost+=("$node"); fi
	done
	echo "# journey $1: $managers managers and $workers workers; the database on $database, the files on $files," \
		"the backup from $source; ${lost[*]} lost; $addresses addresses, $names host names" >&3
}

# A service that starts without its data leaves a file on the disk of its machine.
deploy_shop() {
	docker_on node1 node update --label-add db=true "$database"
	docker_on "$database" run --rm -v shop_db:/data lab/sleep sh -c 'echo 42 orders >/data/file'
	docker_on "$files" run --rm -v shop_files:/data lab/sleep sh -c 'echo 7 uploads >/data/file'
	on node1 'echo hush | docker secret create password -; docker stack deploy --resolve-image never -c - shop' <<-END
		version: "3.8"
		x-task: &task { image: lab/sleep, networks: [back], stop_signal: SIGKILL }
		x-serve: &serve [sh, -c, "test -s /data/file || echo >/data/started-empty; exec busybox httpd -f -h /data"]
		networks: { back: { driver: overlay } }
		secrets: { password: { external: true } }
		volumes: { db: {}, files: {} }
		services:
		  agent: { <<: *task, deploy: { mode: global, endpoint_mode: dnsrr } }
		  web:
		    <<: *task
		    command: [busybox, httpd, -f, -h, /run/secrets]
		    secrets: [password]
		    deploy: { replicas: 2, endpoint_mode: dnsrr }
		  db:
		    <<: *task
		    command: *serve
		    volumes: ["db:/data"]
		    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.labels.db == true] } }
		  files:
		    <<: *task
		    command: *serve
		    volumes: ["files:/data"]
		    deploy: { endpoint_mode: dnsrr, placement: { constraints: [node.hostname == $files] } }
	END
	until_ 60 shop_works
}

shop_works() {
	local node
	for node in "${all[@]}"; do
		same $'42 orders\n7 uploads\nhush' docker_on "$node" exec "$(docker_on "$node" ps -qf name=shop_agent)" \
			busybox timeout 10 busybox wget -qO- db/file files/file web/password || return
	done
}

protect_site() {
	local desk=$QUORATE_LAB/desk outage=''
	use_lab_ssh
	export SITE=$desk/site.yaml
	XDG_STATE_HOME=$desk quorate new site "$desk" --from "ssh://root@$(address_of node1)/run/docker.sock"
	sed -i "s|^  repository: .*|  repository: $repository|" "$SITE"
	cp "$QUORATE_LAB/restic.env" "$desk"
	back_up
	[[ $(docker_on "$source" node inspect -f '{{.ManagerStatus.Leader}}' self) = false ]] ||
		source=node$((${source#node} % managers + 1)) # the leader makes no backup
	((managers > 1)) || outage='--input outage=true --accept-risk swarm.held_quorum'
	ends 0 "run swarm/backup --yes --input file=$desk/backups/swarm.tar.gz --input node=$source $outage"
	until_ 60 shop_works
}

# As in the manual, each node keeps its name in the site file, and gets the login and the address of its new machine.
replace_machines() {
	local node new
	"$lab" kill "${lost[@]}"
	"$lab" wipe "${lost[@]}"
	for node in "${lost[@]}"; do
		[[ $names = old ]] || echo "new${node#node}" >"$QUORATE_LAB/$node/hostname"
		[[ $addresses = new ]] || continue
		new=10.99.$QUORATE_LAB_NET.$((${node#node} + 20))
		move_machine "$node" "$new"
		sed -i "s/$(address_of "$node")\b/$new/g" "$SITE"
	done
	"$lab" start "${lost[@]}"
}

list_leftovers() {
	local node
	for node in "${all[@]}"; do docker_on "$node" volume ls --format '{{.Name}} {{.Labels}}' | grep quorate || true; done
	docker_on "$(voice)" config ls --format '{{.Name}}'
}

lose_site() {
	rm -rf "$BATS_FILE_TMPDIR/home" "$BATS_TEST_TMPDIR/home" "$BATS_FILE_TMPDIR"/*.out
	lab_up "${#all[@]}" --workers "$workers" --ssh
	create_repository
	deploy_shop
	protect_site
	replace_machines
}

play_journey() {
	choose_journey "$1"
	lose_site
	true_facts="data:.*|lost:(node|10\.99\.$QUORATE_LAB_NET\.)[$(printf %s "${lost[@]#node}")]"
	repairs 5 app/restore
	same '' find "$QUORATE_LAB"/node?/data/volumes -name started-empty
	until_ 30 shop_works
	one_leader
	same "$managers" count reachable_managers
	same '' ghosts
	same '' list_leftovers
	ends 0 diagnose
	back_up
}
