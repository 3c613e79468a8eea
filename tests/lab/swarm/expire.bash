# shellcheck shell=bash disable=SC2154
# expire.bash: reads the certificates of nodes, and gives a node an expired certificate.

certificate() { echo "$QUORATE_LAB/$1/data/swarm/certificates/swarm-node.crt"; }

# serials NODE...: prints the serial numbers of the nodes' certificates. The list is sorted, because `comm` needs sorted input.
serials() { local node; for node; do openssl x509 -noout -serial -in "$(certificate "$node")"; done | sort; }

# expire NODE: gives the swarm a CA with a known key. Then replaces the node's certificate with an expired certificate from this CA.
expire() {
	local dir=$BATS_FILE_TMPDIR/ca key subject
	mkdir -p "$dir"
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=swarm-ca -days 3650 -keyout "$dir/ca.key" -out "$dir/ca.pem"
	docker_on "$(voice)" swarm ca --rotate --quiet --ca-cert "$dir/ca.pem" --ca-key "$dir/ca.key"
	"$lab" stop "$1"
	key=$(dirname "$(certificate "$1")")/swarm-node.key
	grep -v ': ' "$key" | sed '/^$/d' >"$dir/node.key" # openssl needs the key without the engine's PEM headers (swarmkit's ca/keyreadwriter.go)
	subject=$(openssl x509 -noout -subject -nameopt compat -in "$(certificate "$1")")
	openssl req -new -key "$dir/node.key" -subj "/${subject#subject=/}" -out "$dir/node.csr"
	: >"$dir/index"
	printf '%s\n' '[ca]' 'default_ca = own' '[own]' "database = $dir/index" "new_certs_dir = $dir" 'default_md = sha256' 'policy = any' \
		'rand_serial = yes' '[any]' 'organizationName = supplied' 'organizationalUnitName = supplied' 'commonName = supplied' >"$dir/ca.cnf"
	openssl ca -batch -notext -config "$dir/ca.cnf" -cert "$dir/ca.pem" -keyfile "$dir/ca.key" -startdate 20200101000000Z -enddate 20200401000000Z \
		-in "$dir/node.csr" -out "$(certificate "$1")"
	"$lab" start "$1"
}
expired() { [[ $(raft_state "$1") = 'error '*'certificate (1 - '*') not valid after'* ]]; }
