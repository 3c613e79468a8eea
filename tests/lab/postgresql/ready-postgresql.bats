#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# quorate check --live on real PostgreSQL servers: it changes nothing, and finds what a failover would lack.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load postgresql
load ../ready

# The folder `data` has each file that a host has changed. The servers write to their data and logs, and sudo to its time stamps.
files() {
	find "$QUORATE_LAB"/node?/data -regex '.*/data/var/\(log\|lib/postgresql\|lib/sudo\|lib/systemd\)' -prune \
		-o ! -type d -printf '%p %s %T@\n' | sort
	each 'find /tmp /dev/shm /run -xdev -iname "*quorate*"'
}
logins() { each 'journalctl --no-pager | grep -c "Accepted publickey" || true'; }

@test "a healthy cluster is ready after one login for each host, and nothing changes" {
	local before data_before counts
	before=$(files) data_before=$(contents node1) counts=$(logins)
	is_ready
	same "$(for n in $counts; do echo $((n + 1)); done | xargs)" logins
	says live 'node1 is lost +postgresql/failover promotes node2 or node3 +ready'
	says live 'postgresql/rejoin +ready'
	says live 'then postgresql/rejoin'
	says live 'logins, journal and lock +ready'
	same "$before" files
	led_by node1
	all_have "$data_before"
	[[ ! -e $QUORATE_LAB/journal.db ]]
	has_valid_metrics
}

@test "a removed ssh key is found" {
	on node3 ': >/etc/lab/id.pub'
	finds 'cannot log in to node3: .*Permission denied'
}

@test "lost sudo rights are found, also if the reading does not need them" {
	on node3 'echo "deploy ALL=(postgres) NOPASSWD: ALL" >/etc/sudoers.d/deploy'
	finds 'cannot become root on node3'
	on node3 'cat >>/etc/sudoers.d/deploy' <<<"$(said live | grep 'ALL=')"
	is_ready
}

@test "a wrong address is found, and stops a drill" {
	edit "$QUORATE_SITE" "s/address: $(address_of node3)/address: $(address_of node9)/"
	finds "$(address_of node9) does not lead to node3"
	says live "address: $(address_of node3)\$"
	quorate_as drill drill postgresql/switchover --yes
	put_back
	exits drill 4
	says drill 'node3: its address .* may lead to another machine'
}

@test "a missing program is found on a replica that is not the first choice" {
	on node3 'rm /usr/bin/timeout'
	finds 'the program timeout is missing on node3$'
}

@test "a broken script is found" {
	copy_system
	echo 'if true; then' >>"$QUORATE_LAB/runbooks/postgresql/scripts/promote.sh"
	finds 'promote.sh:[0-9]+: syntax error'
}

@test "a missing secret is found" {
	echo 'inputs: { token: { type: secret, from: "file:token" } }
steps: [{ on: node1, command: [cat], stdin: "${{ inputs.token }}" }]' >"$QUORATE_LAB/notify.yaml"
	echo a-long-token >"$QUORATE_LAB/token"
	is_ready
	rm "$QUORATE_LAB/token"
	finds "the input 'token' is missing. file:token"
	rm "$QUORATE_LAB/notify.yaml"
}

@test "a host that hangs delays the check only once" {
	local began=$SECONDS
	on node3 'echo "sleep 600" >/etc/ssh/sshrc'
	finds 'cannot log in to node3: .*timeout'
	((SECONDS - began < 60))
}
