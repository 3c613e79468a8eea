# shellcheck shell=bash disable=SC2154,SC2034
# stack.bash: the shop as a stack. node1 is the manager, and has web with its files. node2 has PostgreSQL. node3 is empty.

setup() {
	lab_need
	lab_up 3 --no-swarm --ssh
	create_repository
	use_site 'node1, node2'
}

join() {
	docker_on "$1" swarm join --advertise-addr "$(address_of "$1")" --token "$(docker_on node1 swarm join-token -q worker)" \
		"$(address_of node1):2377" >/dev/null
}
form_swarm() {
	local node
	docker_on node1 swarm init --advertise-addr "$(address_of node1)" >/dev/null
	for node; do join "$node"; done
}
deploy() { on node1 "docker stack deploy --resolve-image never -c - $1" >/dev/null 2>&1; }

# start_stack [CONSTRAINT]: the input has further services.
start_stack() {
	local more
	more=$(cat)
	form_swarm node2
	import_images node1 shop
	import_images node2 postgres
	docker_on node1 node update --label-add db=true node2 >/dev/null
	on node1 "mkdir -p $folder/uploads; echo the-token-of-the-shop | docker secret create token - >/dev/null"
	deploy shop <<-END
		version: "3.8"
		secrets: { token: { external: true } }
		volumes: { data: {}, postgres: {}, more: {} }
		x-deploy: &deploy { endpoint_mode: dnsrr, restart_policy: { delay: 1s } }
		services:
		  postgres:
		    image: postgres
		    environment: { STORE: postgres }
		    secrets: [token]
		    volumes: ["postgres:/data"]
		    healthcheck: { test: [CMD, shop, ping], interval: 2s, timeout: 60s, start_period: 120s }
		    deploy: { <<: *deploy, placement: { constraints: ["${1:-node.labels.db == true}"] } }
		  web:
		    image: shop
		    environment: { STORES: postgres }
		    volumes: ["data:/data", "$folder/uploads:/uploads"]
		    ports: [{ target: 80, published: 8080, mode: host }]
		    deploy: { <<: *deploy, placement: { constraints: [node.role == manager] } }
		$more
	END
	await_shop node1
}
start_plain_stack() { start_stack "$@" </dev/null; }

# An empty machine takes the name and the address of a lost one.
renew() { "$lab" kill "$1" && "$lab" wipe "$1" && "$lab" heal "$1" && "$lab" start "$1"; }

# The site also gets the swarm.
add_engines() {
	sed -i -E "s,^  (node.): \{ ssh: .*\, address,  \1: { engine: 'ssh://\1$QUORATE_LAB/\1/docker.sock'\, \
ssh: { config: ssh_config }\, address,; s/system: app,/& needs: [swarm],/" "$QUORATE_LAB/site.yaml"
	echo "backups: { folder: $QUORATE_LAB/backups }" >>"$QUORATE_LAB/site.yaml"
	mkdir -p "$QUORATE_LAB/backups"
}

list_paused() {
	local node
	for node; do engine_get "$node" /containers/json | jq -r '.[] | select(.State == "paused").Names[0]'; done
}
read_constraints() { docker_on node1 service inspect -f '{{join .Spec.TaskTemplate.Placement.Constraints ","}}' "$1"; }
count_snapshots() { ask_restic snapshots --no-lock --json "$@" | jq length; }

# follow_advice: resumes what diagnose names, until the site is healthy.
follow_advice() {
	local line
	for _ in 1 2 3; do
		ends 0 diagnose >/dev/null || true
		line=$(said "$screen" | sed 's/ --site [^ ]*//' | grep -m 1 -oP 'quorate \Kresume \S+( --retry)?') || break
		ends 0 "$line --yes" >/dev/null || follow_to 0 || true
	done
	exits "$screen" 0
}
