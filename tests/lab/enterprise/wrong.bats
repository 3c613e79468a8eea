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
	wrong quorum 4 'has its quorum.*nothing to recover' run swarm/recover-quorum --yes
	wrong repair 4 'nothing to repair' run dtr/repair-replicas --input replicas=1 --yes
	wrong emergency 4 'quorate plan dtr/repair-replicas' run dtr/emergency-repair --input replicas=1 --yes
	wrong dtr_restore 4 'quorate plan dtr/repair-replicas' run dtr/restore-from-backup --input file=dtr.tar --yes
	says dtr_restore 'anyway: quorate run dtr/restore-from-backup .*though_repairable=true .*--accept-risk .*dtr.last_copy'
	wrong ucp_restore 4 'UCP is healthy .*though_healthy=true' run ucp/restore-from-backup --input file=ucp.tar --yes
	wrong without 4 'UCP has its quorum.* there is nothing to replace' run ucp/recover-without-backup --input file=x.tar --yes
	wrong recover 4 'nothing to recover' run docker-enterprise/recover --yes
	wrong swarm_restore 4 'swarm' run swarm/restore --input file=dtr.tar --yes
}

@test "files that are not complete backups of the right product are refused" {
	local home=$BATS_FILE_TMPDIR/home
	wrong none 4 'no backup at nowhere.tar .* ucp/recover-without-backup' run ucp/restore-from-backup --input file=nowhere.tar --yes
	head -c 3000 "$home/ucp.tar" >"$home/short.tar"
	head -c 3000 "$home/dtr.tar" >"$home/cut.tar"
	wrong cut 4 'cannot be read to its end' run ucp/restore-from-backup --input file=short.tar --yes
	wrong other 4 'does not recognize .* as a backup of UCP' run ucp/restore-from-backup --input file=dtr.tar --yes
	wrong dtr 4 'not a backup of DTR' run dtr/restore-from-backup --input file=ucp.tar --yes
	printf '\205\001\014\003secret' >"$home/ucp.tar.gpg"
	wrong encrypted 4 'gpg --decrypt' run ucp/restore-from-backup --input file=ucp.tar.gpg --yes
	wrong version 4 'only the version of the backup' run dtr/restore-from-backup --input file=dtr.tar --input image=docker/dtr:2.7.6 \
		--input though_repairable=true --accept-risk dtr.held_quorum --accept-risk dtr.last_copy --yes
}

@test "images of another version, and images that a node does not have, are refused" {
	wrong lacks 4 'does not have the image mirantis/ucp:3.2.5' run ucp/backup --input file=x.tar --input image=mirantis/ucp:3.2.5 --yes
	wrong version 4 'is another version' run ucp/backup --input file=x.tar --input image=docker/ucp:3.1.4 --yes
	wrong dtr 4 'is another version' run dtr/backup --input file=x.tar --input image=docker/dtr:2.7.6 --yes
	[[ ! -e $BATS_FILE_TMPDIR/home/x.tar ]]
}

@test "wrong or missing credentials and untrusted certificates are refused before any change" {
	unset WRONG
	SITE=$(site 's#file:ucp/password#env:WRONG#') wrong missing 4 'env:WRONG: it is not set' run dtr/backup --input file=x.tar --yes
	WRONG=mistyped SITE=$(site 's#file:ucp/password#env:WRONG#') wrong mistyped 4 'refuses .* Set the name and the password' run dtr/backup --input file=x.tar --yes
	SITE=$(site 's/username: admin/username: nobody/') wrong user 4 "refuses the site's credentials" run dtr/backup --input file=x.tar --yes
	SITE=$(site '/^ucp:/s#, ca: ucp/ca.pem##') wrong untrusted 4 'certificate|trust|ca' run dtr/backup --input file=x.tar --yes
	SITE=$(site '/^ucp:/s#ca: ucp/ca.pem#ca: tls/ca.pem#') wrong stranger 4 'certificate|trust|ca' run dtr/backup --input file=x.tar --yes
}

@test "wrong inputs are refused before any request" {
	wrong type 3 'many' run dtr/repair-replicas --input replicas=many --yes
	wrong unknown 3 'replica' run dtr/repair-replicas --input replica=3 --yes
	wrong node 3 'node77' run dtr/repair-replicas --input replicas=1 --input join_on=node77 --yes
	wrong even 4 'odd number' run dtr/repair-replicas --input replicas=2 --input join_on=node2 --yes
	wrong runbook 3 'dtr/repair-replicas' run dtr/repair-replica --yes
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
	wrong repair 4 'node4 does not answer and may have' run dtr/repair-replicas --input replicas=1 --input join_on=node3 --yes
	wrong emergency 4 'node4 does not answer and may have' run dtr/emergency-repair --input replicas=1 --yes
	wrong backup 4 'No replica' run dtr/backup --input file=x.tar --yes
	wrong cut 4 'could not read cut.tar to its end' run dtr/restore-from-backup --input file=cut.tar --input node=node3 --input replicas=1 --yes
}

@test "after the loss of the quorum, UCP and DTR are not changed, and older plans are refused" {
	quorate_as plan plan ucp/backup --input file=x.tar --out old.plan
	exits plan 0
	"$lab" kill node2 node3
	until_ 60 no_quorum node1
	wrong stale 6 'quorum' run old.plan --yes
	wrong ucp 4 'swarm/recover-quorum' run ucp/backup --input file=x.tar --yes
	wrong swarm 4 'Use swarm/recover-quorum' run swarm/backup --input file=x.tar.gz --yes
	wrong all 4 'quorate plan docker-enterprise/recover --site' run docker-enterprise/backup --input folder=. --yes
	wrong rebalance 4 'Use swarm/recover-quorum' run swarm/rebalance --yes
	wrong restore 4 'only when the swarm has its quorum.*Use swarm/recover-quorum' run ucp/restore-from-backup --input file=ucp.tar --yes
	wrong unattested 5 'attest node2,node3' run swarm/recover-quorum --yes
	wrong even 4 'odd number' run swarm/recover-quorum --input managers=2 --attest node2,node3 --yes
}
