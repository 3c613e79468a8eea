# shellcheck shell=bash disable=SC2154,SC2034
# shop.bash: a shop in containers on the engines of the lab, and its repository. The tests and the benchmark share it.
# Only /var/tmp is private to a node and survives its power cuts, so all folders of the shop are there.

folder=/var/tmp/shop
export RESTIC_PASSWORD=the-password-of-the-lab

address_of() { echo "10.99.$QUORATE_LAB_NET.${1#node}"; }
on() { "$lab" ssh "$1" "export DOCKER_CONFIG=/run/docker-config; ${*:2}"; }
compose() { on "$1" "cd $folder && $("$root/tests/lab/compose") --progress quiet ${*:2}"; }
in_web() { on "$1" "docker exec \$(docker ps -qf 'name=^shop.web') ${*:2}"; }

import_images() {
	local name
	for name in "${@:2}"; do
		[[ -e $QUORATE_LAB/$name.tar ]] || "$root/tests/lab/app/image" "$name" >"$QUORATE_LAB/$name.tar"
		"$lab" docker "$1" import -c 'CMD ["shop", "serve"]' -c 'VOLUME /data' "$QUORATE_LAB/$name.tar" "$name" >/dev/null
	done
}

# ---- the repository

ask_restic() { restic --no-cache -r "$QUORATE_LAB/repository" "$@"; }
count_backups() { ask_restic snapshots --no-lock --json --tag verified | jq length; }

create_repository() {
	repository=$QUORATE_LAB/repository
	rm -rf "$repository"
	ask_restic init -q >/dev/null
	echo "RESTIC_PASSWORD=$RESTIC_PASSWORD" >"$QUORATE_LAB/restic.env"
}

# serve_repository PID_FILE [OPTION...]: the server listens only on the bridge of the lab.
serve_repository() {
	local address=10.99.$QUORATE_LAB_NET.254:8000
	rclone --config /dev/null serve restic --addr "$address" "${@:2}" "$QUORATE_LAB/repository" </dev/null >/dev/null 2>&1 3>&- &
	echo $! >"$1"
	curl -so /dev/null --noproxy '*' --retry 30 --retry-delay 1 --retry-connrefused "http://$address/config"
	repository=rest:http://$address/
}

# use_site MEMBERS [SETTINGS]
use_site() {
	local node
	{
		printf 'site: lab\nstore: "sqlite:journal.db"\ndrills: {}\nnodes:\n'
		for node in "$QUORATE_LAB"/node?; do
			echo "  ${node##*/}: { ssh: -F ssh_config ${node##*/}, address: $(address_of "${node##*/}") }"
		done
		echo "clusters: { shop: { system: app, members: [$1], with: { repository: '$repository',"
		echo "  credentials: { from: 'file:restic.env' }, ${2-$check} } } }"
	} >"$QUORATE_LAB/site.yaml"
}
check="restore_check: { web: \"wget -qO- 127.0.0.1/cgi-bin/audit | grep '^[1-9]'\" }"

# ---- the shop

# start_shop NODE [STORE...]: the input is merged into the Compose file.
start_shop() {
	local store needs=''
	on "$1" "mkdir -p $folder/uploads; cd $folder; echo MAIL=$(address_of "$1") >web.env; cat >compose.override.yaml"
	import_images "$1" shop "${@:2}"
	{
		echo 'volumes: { data: {}, postgres: {}, mariadb: {} }'
		echo services:
		for store in "${@:2}"; do
			echo "  $store: { image: $store, restart: always, environment: { STORE: $store }, volumes: ['$store:/data'],"
			echo '    healthcheck: { test: [CMD, shop, ping], interval: 3s, retries: 100 } }'
			needs+="$store: { condition: service_healthy }, "
		done
		echo "  web: { image: shop, restart: always, env_file: web.env, ports: ['8080:80'], depends_on: { $needs },"
		echo "    environment: { STORES: '${*:2}', API_TOKEN: the-token-of-the-shop }, volumes: ['data:/data', './uploads:/uploads'] }"
	} | on "$1" "cat >$folder/compose.yaml"
	compose "$1" up -d
	await_shop "$1"
}
start_plain_shop() { start_shop "$@" <<<'services: {}'; }

ask_shop() { curl -fsS --noproxy '*' -m 100 "http://$(address_of "$1"):8080/cgi-bin/$2" | grep -x '[0-9][0-9 ]*'; }
await_shop() {
	local deadline=$((SECONDS + 180))
	until ask_shop "$1" audit >/dev/null 2>&1; do ((SECONDS < deadline)) && sleep 0.3 || return; done
}
order() { local i; for ((i = 0; i < $2; i++)); do ask_shop "$1" order >/dev/null || return; done; }
count_orders() { ask_shop "$1" audit | cut -d ' ' -f 2; }
count_starts() { in_web "$1" "sqlite3 /data/shop.db 'select count(*) from starts'"; }

# is_whole NODE LEAST: each store has at least this many orders, and all are from one instant.
is_whole() {
	ask_shop "$1" audit | awk -v least="$2" '{ print; ok = $NF >= least && $1 - $NF <= 1
		for (i = 2; i <= NF; i++) ok *= $i <= $(i - 1) } END { exit !ok }'
}

# start_client NODE PID_FILE: writes a line "TIME ID" or "TIME failed" for each order, for at most half an hour.
start_client() {
	local deadline=$((SECONDS + 1800))
	: >"$QUORATE_LAB/orders"
	while ((SECONDS < deadline)) && [[ ! -e $QUORATE_LAB/stop ]]; do
		id=$(ask_shop "$1" order) || id=failed
		echo "$EPOCHREALTIME $id" >>"$QUORATE_LAB/orders"
		sleep 0.1
	done </dev/null >/dev/null 2>&1 3>&- &
	client=$!
	echo "$client" >"$2"
}
stop_client() { touch "$QUORATE_LAB/stop"; wait "$client"; rm "$QUORATE_LAB/stop"; }
last_order() { awk '$2 != "failed" { id = $2 } END { print id + 0 }' "$QUORATE_LAB/orders"; }

lose() { "$lab" kill "$1" && "$lab" cut "$1"; }
