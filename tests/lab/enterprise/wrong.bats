#!/usr/bin/env bats
# shellcheck disable=SC2154
# quorate must refuse wrong requests before it changes anything, and name the next step. The tests use UCP on three managers and one replica of
# DTR. Both products are healthy at first, and then fail one after the other. A refused run must not ask any engine for a change, and no password may
# appear anywhere.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 4 --managers 3 --workers 1
	"$lab" enterprise ucp --version 3.2.5
	"$lab" enterprise dtr node4
	"$lab" mark
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

# wrong NAME STATUS REGEX QUORATE-ARGUMENT...: runs quorate, which must end with this status and print a line that matches REGEX. quorate must not ask
# any engine for a change.
wrong() {
	local name=$1 status=$2 what=$3
	shift 3
	"$lab" mark
	quorate_as "$name" "$@"
	exits "$name" "$status" || return
	said "$name" | paste -sd ' ' | grep -qiE -- "$what" || { echo "$name: the output does not have '$what'"; return 1; }
	same "" "$lab" changes
}

# unmet CHECK RUNBOOK OPTION...: this precondition must refuse the plan, and no engine may get a request for a change.
unmet() {
	"$lab" mark
	refuses "$@" || return
	same "" "$lab" changes
}

# credentials_are STATE: DTR's backup is refused, because the credentials have this state.
credentials_are() {
	unmet credentials dtr/backup --input file=x.tar || return
	same "$1" json_of refusal 'select(.type == "plan").before.dtr.credentials'
}

# site SED-SCRIPT: applies the sed script to a copy of the lab's site, and prints the path of the copy.
site() {
	sed "$1" "$QUORATE_LAB/site.yaml" >"$QUORATE_LAB/other.yaml"
	echo "$QUORATE_LAB/other.yaml"
}

@test "healthy products can be backed up" {
	rest_depends
	quorate_as ucp run ucp/backup --yes --input file=ucp.tar
	exits ucp 0
	quorate_as dtr run dtr/backup --yes --input file=dtr.tar
	exits dtr 0
}

@test "healthy products are not repaired" {
	unmet no-quorum swarm/recover-quorum
	unmet replica-faulty-or-missing dtr/repair-replicas --input replicas=1
	wrong emergency 4 'quorate plan dtr/repair-replicas' run dtr/emergency-repair --input replicas=1 --yes
	wrong dtr_restore 4 'quorate plan dtr/repair-replicas' run dtr/restore-from-backup --input file=dtr.tar --yes
	says dtr_restore 'quorate run dtr/restore-from-backup .*though_repairable=true .*--accept-risk .*dtr.last_copy'
	unmet ucp-faulty ucp/restore-from-backup --input file=ucp.tar
	unmet ucp-quorum-lost ucp/recover-without-backup --input file=x.tar
	unmet fault-found docker-enterprise/recover
	unmet no-quorum swarm/restore --input file=dtr.tar
}

@test "files that are not complete backups of the right product are refused" {
	local home=$BATS_FILE_TMPDIR/home
	unmet backup-found ucp/restore-from-backup --input file=nowhere.tar
	head -c 3000 "$home/ucp.tar" >"$home/short.tar"
	head -c 3000 "$home/dtr.tar" >"$home/cut.tar"
	unmet backup-readable ucp/restore-from-backup --input file=short.tar
	unmet backup-kind ucp/restore-from-backup --input file=dtr.tar
	unmet backup-kind dtr/restore-from-backup --input file=ucp.tar
	printf '\205\001\014\003secret' >"$home/ucp.tar.gpg"
	wrong encrypted 4 'gpg --decrypt' run ucp/restore-from-backup --input file=ucp.tar.gpg --yes
	unmet same-version dtr/restore-from-backup --input file=dtr.tar --input image=docker/dtr:2.7.6 --input though_repairable=true
}

@test "images of another version, and images that a node does not have, are refused" {
	unmet image-present ucp/backup --input file=x.tar --input image=mirantis/ucp:3.2.5
	unmet same-version ucp/backup --input file=x.tar --input image=docker/ucp:3.1.4
	unmet same-version dtr/backup --input file=x.tar --input image=docker/dtr:2.7.6
}

@test "wrong or missing credentials and untrusted certificates are refused before any change" {
	unset WRONG
	SITE=$(site 's#file:ucp/password#env:WRONG#') wrong missing 4 env:WRONG run dtr/backup --input file=x.tar --yes
	WRONG=mistyped SITE=$(site 's#file:ucp/password#env:WRONG#') credentials_are refused
	SITE=$(site 's/username: admin/username: nobody/') credentials_are refused
	SITE=$(site '/^ucp:/s#, ca: ucp/ca.pem##') credentials_are untrusted
	SITE=$(site '/^ucp:/s#ca: ucp/ca.pem#ca: tls/ca.pem#') credentials_are untrusted
}

@test "wrong inputs are refused before any request" {
	wrong type 3 'many.*\[wrong-type\]' run dtr/repair-replicas --input replicas=many --yes
	wrong unknown 3 'replica.*\[unknown-input\]' run dtr/repair-replicas --input replica=3 --yes
	wrong node 3 'node77.*\[unknown-node\]' run dtr/repair-replicas --input replicas=1 --input join_on=node77 --yes
	unmet odd-replicas dtr/repair-replicas --input replicas=2 --input join_on=node2
	wrong runbook 3 '\[unknown-runbook\].*dtr/repair-replicas' run dtr/repair-replica --yes
}

# Prints each form in which a secret could leak: plain, in base64 at any position, and quoted for URLs, JSON and the shell.
forms_of() {
	local s=$1 i
	printf '%s\n' "$s"
	for i in 0 1 2; do
		printf '%*s%s' "$i" '' "$s" | base64 -w0 | cut -c "$((i ? i + 2 : 1))-$(((${#s} + i) * 4 / 3 - 3))"
	done
	jq -rn --arg s "$s" '$s | @uri, @json, @sh'
	printf '%q\n' "$s"
}

@test "the password appears in no command line, container, journal, plan or report, in any form" {
	local secret form seen=$BATS_FILE_TMPDIR/seen
	secret=$(<"$QUORATE_LAB/ucp/password")
	"$lab" fault node4 backup slow=4
	quorate_start slow run dtr/backup --input file=again.tar --yes -v
	until quorate_ended slow; do
		cat /proc/[0-9]*/cmdline 2>/dev/null | tr '\0' '\n' | grep -vF "$BATS_TEST_DESCRIPTION" >>"$seen.ps" || true
		docker_on node4 ps -aq | xargs -r timeout 20 "$lab" docker node4 inspect --format '{{.Path}} {{.Args}} {{.Config.Cmd}} {{.Config.Entrypoint}}' >>"$seen.argv" 2>/dev/null || true
	done
	exits slow 0
	"$lab" fault node4 backup
	grep -q backup "$seen.argv"
	quorate_as shown show last -o json
	quorate_as plan plan dtr/backup --input file=z.tar --out saved.plan -o json
	exits plan 0
	while IFS= read -r form; do
		[[ ${#form} -ge 6 ]] || continue
		if grep -rlF -- "$form" "$BATS_FILE_TMPDIR" "$QUORATE_LAB"/journal.db*; then echo "as: $form"; return 1; fi
	done < <(forms_of "$secret")
	# Check that the search above can find a password.
	printf 'x%sx' "$(jq -rn --arg s "$secret" '$s | @uri')" >"$seen.control"
	forms_of "$secret" | while IFS= read -r form; do ! grep -qF -- "$form" "$seen.control" || echo found; done | grep -q found
	rm "$seen.control"
}

@test "after the loss of the replica, repairs that could lose more data are refused" {
	"$lab" kill node4
	unmet dtr-installed dtr/repair-replicas --input replicas=1 --input join_on=node3
	json_of refusal 'select(.type == "plan").preconditions[] | select(.id == "dtr-installed").message' | grep node4
	unmet dtr-installed dtr/emergency-repair --input replicas=1
	unmet dtr-installed dtr/backup --input file=x.tar
	unmet backup-readable dtr/restore-from-backup --input file=cut.tar --input node=node3 --input replicas=1
}

@test "after the loss of the quorum, UCP and DTR are not changed, and older plans are refused" {
	quorate_as plan plan ucp/backup --input file=x.tar --out old.plan
	exits plan 0
	"$lab" kill node2 node3
	until_ 60 no_quorum node1
	wrong stale 6 'quorum' run old.plan --yes
	wrong ucp 4 'swarm/recover-quorum' run ucp/backup --input file=x.tar --yes
	wrong swarm 4 'swarm/recover-quorum' run swarm/backup --input file=x.tar.gz --yes
	wrong all 4 'quorate plan docker-enterprise/recover --site' run docker-enterprise/backup --input folder=. --yes
	wrong rebalance 4 'swarm/recover-quorum' run swarm/rebalance --yes
	unmet swarm-quorum ucp/restore-from-backup --input file=ucp.tar
	wrong unattested 5 'attest node2,node3' run swarm/recover-quorum --yes
	unmet odd-input swarm/recover-quorum --input managers=2 --attest node2,node3
}
