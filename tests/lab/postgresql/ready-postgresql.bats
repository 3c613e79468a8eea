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
settings() { each "cat $data/postmaster.pid $data/postgresql.auto.conf"; }
logins() { each 'journalctl --no-pager | grep -c "Accepted publickey" || true'; }

@test "a healthy cluster is ready after one login for each host, and nothing changes" {
	local before data_before counts
	before=$(files; settings) data_before=$(contents node1) counts=$(logins)
	checks_live 0
	same "$(for n in $counts; do echo $((n + 1)); done | xargs)" logins
	has_row '.check == "leader-lost" and .runbook == "postgresql/failover" and .result == "ready"'
	has_row '.check == "leader-lost" and .promotes == ["node2", "node3"]'
	has_row '.runbook == "postgresql/rejoin" and .result == "ready"'
	has_row 'any(.then[]?; . == "postgresql/rejoin")'
	has_row '.check == "site" and .result == "ready"'
	same "$before" eval 'files; settings'
	led_by node1
	all_have "$data_before"
	[[ ! -e $QUORATE_LAB/journal.db ]]
	has_valid_metrics
}

@test "a removed ssh key is found" {
	on node3 ': >/etc/lab/id.pub'
	checks_live 1
	has_problem login node3 'Permission denied'
}

@test "lost sudo rights are found, also if the reading does not need them" {
	on node3 'echo "deploy ALL=(postgres) NOPASSWD: ALL" >/etc/sudoers.d/deploy'
	checks_live 1
	has_problem sudo node3 '(root)'
	on node3 'cat >>/etc/sudoers.d/deploy' <<<"$(json_of excerpt '.remedies[]?.line' | sort -u)"
	checks_live 0
}

@test "a wrong address is found, and stops a drill" {
	edit "$QUORATE_SITE" "s/address: $(address_of node3)/address: $(address_of node9)/"
	checks_live 1
	has_problem address node3 "$(address_of node9)" "\"address: $(address_of node3)\""
	quorate_as drill drill postgresql/switchover --yes
	put_back
	exits drill 4
	names drill '[wrong-address]' node3
}

@test "a missing program is found on a replica that is not the first choice, and so is a missing pg_rewind" {
	on node3 'rm /usr/bin/timeout'
	checks_live 1
	has_problem program timeout node3
	names_not excerpt node1 node2
	each "rm $bin/pg_rewind"
	checks_live 1
	excerpt live 'select(.type == "readiness").problems[].message'
	names excerpt pg_rewind
}

@test "a broken script is found" {
	copy_system
	echo 'if true; then' >>"$QUORATE_LAB/runbooks/postgresql/scripts/promote.sh"
	checks_live 1
	has_problem script promote.sh:
}

@test "a missing secret is found" {
	echo 'inputs: { token: { type: secret, from: "file:token" } }
steps: [{ on: node1, command: [cat], stdin: "${{ inputs.token }}" }]' >"$QUORATE_LAB/notify.yaml"
	echo a-long-token >"$QUORATE_LAB/token"
	checks_live 0
	rm "$QUORATE_LAB/token"
	checks_live 1
	has_problem secret file:token
	rm "$QUORATE_LAB/notify.yaml"
}

@test "a host that hangs delays the check only once" {
	local began=$SECONDS
	on node3 'echo "sleep 600" >/etc/ssh/sshrc'
	checks_live 1
	has_problem login node3
	((SECONDS - began < 60))
}
