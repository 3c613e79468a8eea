#!/usr/bin/env bats
# Runs the program with its journal in an etcd cluster that requires TLS, client certificates, users and roles.

load cluster

certificate() { # NAME SUBJECT-ALT-NAME [SUBJECT]
	openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1.key" -out "$1.csr" -subj "${3:-/O=quorate test}" 2>/dev/null
	openssl x509 -req -in "$1.csr" -CA ca.pem -CAkey ca.key -CAcreateserial -days 2 -out "$1.pem" -extfile <(echo "subjectAltName=$2") 2>/dev/null
}

setup_file() {
	reason=$(etcd_why_not) && skip "$reason"
	cd "$BATS_FILE_TMPDIR" || return
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ca.key -out ca.pem -days 2 -subj /CN=test-ca 2>/dev/null
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout other.key -out other-ca.pem -days 2 -subj /CN=other-ca 2>/dev/null
	certificate server IP:127.0.0.1
	certificate client DNS:operator
	etcd_new tls --bcrypt-cost=4 --cert-file "$PWD/server.pem" --key-file "$PWD/server.key" --client-cert-auth --trusted-ca-file "$PWD/ca.pem"
	etcd_start tls 0 1 2
	ctl=(--cacert "$PWD/ca.pem" --cert "$PWD/client.pem" --key "$PWD/client.key")
	etcd_ready tls "${ctl[@]}"
	etcdctl --endpoints "$(etcd_hosts tls)" "${ctl[@]}" user add root:rootpass
	etcdctl --endpoints "$(etcd_hosts tls)" "${ctl[@]}" user add ann:annpass99
	etcdctl --endpoints "$(etcd_hosts tls)" "${ctl[@]}" role add journal
	etcdctl --endpoints "$(etcd_hosts tls)" "${ctl[@]}" role grant-permission journal --prefix=true readwrite quorate/
	etcdctl --endpoints "$(etcd_hosts tls)" "${ctl[@]}" user grant-role ann journal
	etcdctl --endpoints "$(etcd_hosts tls)" "${ctl[@]}" auth enable
}

teardown_file() { etcd_kill tls 0 1 2; }

setup() {
	cd "$BATS_TEST_TMPDIR" || return
	export XDG_STATE_HOME=$BATS_TEST_TMPDIR/state PASS=annpass99
	cat >book.yaml <<-'Y'
		runbook: book
		version: 1.0.0
		title: One step
		steps: [ { id: one, command: [sh, -c, "echo one >> trace"] } ]
	Y
	site
}

# site [SED]: writes a site whose store is this etcd cluster. The sed script changes the site file.
site() {
	sed "${1-}" >site.yaml <<-Y
		site: tls
		nodes: { n1: {} }
		store:
		  url: etcd://$(etcd_hosts tls)
		  ca: $BATS_FILE_TMPDIR/ca.pem
		  cert: $BATS_FILE_TMPDIR/client.pem
		  key: $BATS_FILE_TMPDIR/client.key
		  username: ann
		  password: { from: "env:PASS" }
	Y
}

q() { timeout --kill-after=5 120 "$QUORATE" "$@"; }

# refused STATUS PATTERN: a run must end with this status and message before it starts a step, and must not print a password.
refused() {
	local status=0
	q run book.yaml --yes >out.txt 2>&1 || status=$?
	cat out.txt
	[ "$status" = "$1" ]
	grep "$2" out.txt
	[ ! -e trace ]
	! grep -e rootpass -e annpass99 -e wrongpass out.txt
}

@test "a run is recorded and read with a client certificate and a password" {
	q run book.yaml --yes
	q runs | grep ' ok '
	q show last | grep 'the run is complete'
	q export last >run.jsonl
	! grep -r annpass99 .
}

@test "a run can be read after all members have restarted and forgotten their tokens" {
	q run book.yaml --yes
	for i in 0 1 2; do etcd_kill tls $i; etcd_start tls $i; done # the members keep tokens only in memory (server/auth/simple_token.go in etcd)
	ctl=(--cacert "$BATS_FILE_TMPDIR/ca.pem" --cert "$BATS_FILE_TMPDIR/client.pem" --key "$BATS_FILE_TMPDIR/client.key" --user root:rootpass)
	etcd_ready tls "${ctl[@]}"
	q show last | grep 'the run is complete'
}

@test "a wrong password is refused" {
	PASS=wrongpass refused 9 'authentication failed, invalid user ID or password'
}

@test "a missing password is reported with its place in the site" {
	PASS='' refused 9 'quorate did not find the password of ann at '
}

@test "etcd requires a login" {
	site '/username\|password/d'
	refused 9 'it needs a login: set `username` and `password` for the store'
}

@test "a server certificate from an unknown authority is refused" {
	site 's/ca.pem/other-ca.pem/'
	refused 9 'certificate'
}

@test "a missing client certificate is refused" {
	site '/cert:\|key:/d'
	refused 9 'no member has answered successfully'
}

@test "missing permissions for keys are reported with the needed role" {
	site 's|url: .*|&/elsewhere|'
	refused 9 'permission denied'
	grep 'needs a role with readwrite on the keys that begin with elsewhere/' out.txt
}

@test "a password is never sent over an unencrypted connection" {
	site '/ca:\|cert:\|key:/d; s|127.0.0.1|0.0.0.0|g' # the members stay the same, but quorate does not treat 0.0.0.0 as a loopback address
	refused 9 'the password would be sent unencrypted'
}
