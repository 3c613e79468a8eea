#!/usr/bin/env bats
# shellcheck disable=SC2154
# Renews the certificates of all nodes, and lets a manager whose certificate has expired join again.

bats_require_minimum_version 1.5.0
load scenario

setup_file() { lab_claim "$QUORATE"; }
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

certificate() { echo "$QUORATE_LAB/$1/data/swarm/certificates/swarm-node.crt"; }

# Prints the serial numbers of the certificates of all nodes.
serials() { local n; for n in 1 2 3 4; do openssl x509 -noout -serial -in "$(certificate "node$n")"; done; }

# expire NODE: gives the swarm a CA whose key is known, and replaces the node's certificate by an expired one of this CA.
expire() {
	local dir=$BATS_FILE_TMPDIR/ca key subject
	mkdir -p "$dir"
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=swarm-ca -days 3650 -keyout "$dir/ca.key" -out "$dir/ca.pem"
	docker_on node1 swarm ca --rotate --quiet --ca-cert "$dir/ca.pem" --ca-key "$dir/ca.key"
	"$lab" stop "$1"
	key=$(dirname "$(certificate "$1")")/swarm-node.key
	grep -v ': ' "$key" | sed '/^$/d' >"$dir/node.key" # openssl does not read the engine's own headers
	subject=$(openssl x509 -noout -subject -nameopt compat -in "$(certificate "$1")")
	openssl req -new -key "$dir/node.key" -subj "/${subject#subject=/}" -out "$dir/node.csr"
	: >"$dir/index"
	printf '%s\n' '[ca]' 'default_ca = own' '[own]' "database = $dir/index" "new_certs_dir = $dir" 'default_md = sha256' 'policy = any' \
		'rand_serial = yes' '[any]' 'organizationName = supplied' 'organizationalUnitName = supplied' 'commonName = supplied' >"$dir/ca.cnf"
	openssl ca -batch -notext -config "$dir/ca.cnf" -cert "$dir/ca.pem" -keyfile "$dir/ca.key" -startdate 20200101000000Z -enddate 20200401000000Z \
		-in "$dir/node.csr" -out "$(certificate "$1")"
	"$lab" start "$1"
}
expired() { [[ $(raft_state "$1") = 'error '*'not valid after'* ]]; }

@test "every node gets a new certificate, and the tasks keep running" {
	local before after
	rest_depends
	lab_up 4 --workers 1
	"$lab" service web 4
	until_ 60 tasks_run web 4
	before=$(serials)
	tasks=$(engine_get node1 /tasks | jq -r '.[].ID' | sort)
	quorate_as renew run swarm/renew-certificates --yes
	exits renew 0
	after=$(serials)
	same "" comm -12 <(sort <<<"$before") <(sort <<<"$after")
	same "$tasks" bash -c 'curl -s --unix-socket "$1/node1/docker.sock" http://engine/tasks | jq -r ".[].ID" | sort' - "$QUORATE_LAB"
	one_leader
}

@test "a manager whose certificate has expired joins again" {
	expire node3 >"$BATS_FILE_TMPDIR/expire" 2>&1
	until_ 30 expired node3
	quorate_as diagnose diagnose
	exits diagnose 1
	says diagnose 'quorate plan swarm/renew-certificates'
	quorate_as again run swarm/renew-certificates --yes
	exits again 0
	until_ 30 one_leader
	same $'node1\nnode2\nnode3' reachable_managers
	same "" ghosts
	openssl x509 -noout -checkend 0 -in "$(certificate node3)"
}
