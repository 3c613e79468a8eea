#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# The lock on the members of a cluster, over ssh. The operators `ann` and `bob` have different journals, ssh users, and names for
# the site, the cluster and the nodes. Bob has no sudo. A member is the file /srv/db/role, and node1 has none, so it is down.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts

link=/var/tmp/quorate-lock/holder

# write_site OPERATOR USER
write_site() {
	local n
	{
		printf 'site: %s\nstore: "sqlite:%s.db"\nnodes:\n' "$1" "$1"
		for n in 1 2 3; do echo "  $1$n: { $(site_node "node$n" "$2"), groups: [db] }"; done
		cat <<-END
			clusters:
			  of_$1:
			    kind: primary
			    members: \${{ site.groups.db }}
			    on: \${{ item }}
			    command: [cat, /srv/db/role]
			    leads: stdout:match("^leader")
			    follows: stdout:match("^follower")
			    down: stderr:match("No such file")
			    position: tonumber(stdout:match("%d+"))
			    confirm: 1s
		END
	} >"$QUORATE_LAB/$1.yaml"
	# The work on node2 notices a second run, and lasts as long as the file `hold` exists.
	cat >"$QUORATE_LAB/$1-fence.yaml" <<-END
		steps:
		  - id: work
		    on: ${1}2
		    repeatable: true
		    shell: |
		      exec 9</srv/db
		      flock -n 9 || echo overlap >>/srv/db/log
		      echo work >>/srv/db/log
		      while [ -e /srv/db/hold ]; do sleep 0.1; done
		  - { id: fence, on: ${1}2, fences: ${1}1, shell: echo fence >>/srv/db/log }
	END
}

setup_file() {
	hosts_up 3
	[[ -z $WHY_NOT ]] || return 0
	write_site ann deploy
	write_site bob guest
}
teardown_file() { lab_close; }
setup() {
	lab_need
	end_processes
	"$lab" heal node1 node2 node3
	"$lab" start node1 node2 node3
	rm -rf "$QUORATE_LAB"/*.db*
	each 'umount -q /var/tmp; rm -rf /srv/db /var/tmp/quorate-lock /run/lock/quorate-lock
		mkdir -m 777 /srv/db; install -m 666 /dev/null /srv/db/log; echo alone 7 >/srv/db/role; chmod 666 /srv/db/role'
	on node1 rm /srv/db/role
}
teardown() { hosts_evidence; }

# by OPERATOR NAME ARGUMENT...
by() { SITE=$QUORATE_LAB/$1.yaml quorate_as "${@:2}"; }
fence() { by "$1" "$2" run "$QUORATE_LAB/$1-fence.yaml" --yes "${@:3}"; }
log() { on node2 cat /srv/db/log | xargs; }
locked() { each "test -L $link -o -L /run/lock/quorate-lock/holder && echo yes || echo no"; }
has_lost_lock() { SITE=$QUORATE_LAB/ann.yaml last_run 'select(.type == "run.lock").what' | grep -x lost; }
holder() { on node2 readlink $link | jq -r '."quorate.run"'; }

# Starts the run `first` of Ann, and waits until it is in its first step.
hold_run() {
	on node2 touch /srv/db/hold
	SITE=$QUORATE_LAB/ann.yaml quorate_start first run "$QUORATE_LAB/ann-fence.yaml" --yes
	once first 90 same work log
}
finish_run() {
	on node2 rm /srv/db/hold
	quorate_end first
	exits first "$1"
}
kill_run() {
	kill -KILL "$(pgrep -P "$(<"$BATS_FILE_TMPDIR/first.pid")")"
	quorate_end first
	on node2 'rm /srv/db/hold; flock /srv/db true'
}

@test "the second operator is refused until the first run has ended" {
	hold_run
	same 'yes yes yes' locked
	fence bob second
	exits second 8
	says second "$(holder) .*bob1, bob2, bob3"
	names_not second 'quorate show' # Bob's journal does not have the run
	by bob look unlock
	exits look 8
	by bob alive unlock "$(holder)" --yes
	exits alive 8
	finish_run 0
	names first '3 of 3'
	same 'no no no' locked
	fence bob later
	exits later 0
	same 'work fence work fence' log
}

@test "of eight runs that start together, only one works at a time" {
	local round n who statuses
	for round in 1 2 3; do
		on node2 ': >/srv/db/log; touch /srv/db/hold'
		for n in 1 2 3 4 5 6 7 8; do
			who=bob
			((n % 2)) || who=ann
			SITE=$QUORATE_LAB/$who.yaml quorate_start "r$n" run "$QUORATE_LAB/$who-fence.yaml" --yes \
				--store "sqlite:$QUORATE_LAB/$round-$n.db"
		done
		until_ 60 bash -c '(($(cat "$0"/r?.rc | wc -l) >= 7))' "$BATS_FILE_TMPDIR"
		on node2 rm /srv/db/hold
		for n in 1 2 3 4 5 6 7 8; do quorate_end "r$n"; done
		statuses=$(sort "$BATS_FILE_TMPDIR"/r?.rc | xargs)
		same '0 8 8 8 8 8 8 8' echo "$statuses"
		same 'work fence' log
		same 'no no no' locked
	done
}

@test "two operators who promote different members get one leader" {
	local who
	printf 'steps: [{ on: %s, promotes: %s, shell: echo leader 8 >/srv/db/role }]\n' ann2 ann2 >"$QUORATE_LAB/ann-promote.yaml"
	printf 'steps: [{ on: %s, promotes: %s, shell: echo leader 8 >/srv/db/role }]\n' bob3 bob3 >"$QUORATE_LAB/bob-promote.yaml"
	for who in ann bob; do
		SITE=$QUORATE_LAB/$who.yaml quorate_start $who run "$QUORATE_LAB/$who-promote.yaml" --yes --attest ${who}1
	done
	quorate_end ann
	quorate_end bob
	same 1 grep -c . <(each 'cat /srv/db/role 2>/dev/null || true' | grep -o leader)
	same 'no no no' locked
}

@test "after kill -9 and a power cut, the lock stays until resume" {
	hold_run
	kill_run
	"$lab" kill node1 node2 node3
	"$lab" start node1 node2 node3
	fence bob second
	exits second 8
	names second "quorate unlock $(holder)" 'no longer runs'
	by ann again resume last --yes
	exits again 0
	same 'work fence' log # the command had ended before the power cut, and its receipt shows this
	same 'no no no' locked
}

@test "unlock removes the lock of another ssh user, and the lock in the journal" {
	hold_run
	kill_run
	local run
	run=$(holder)
	by bob wrong unlock other --yes
	exits wrong 3
	by bob unasked unlock "$run"
	exits unasked 5
	same 'yes yes yes' locked
	"$lab" cut node3
	by bob theirs unlock "$run" --yes
	exits theirs 0
	says theirs '^bob3: '
	"$lab" heal node3
	same 'no no yes' locked
	by ann own unlock "$run" --yes
	exits own 0
	by ann look unlock
	exits look 0
	same 'no no no' locked
}

@test "a run that has lost the lock begins no other step" {
	hold_run
	on node1 rm $link
	on node3 rm $link
	until_ 60 has_lost_lock
	finish_run 8
	same work log
	same 'no no no' locked
}

@test "a suspended run checks the lock before its next step" {
	local pid
	hold_run
	pid=$(pgrep -P "$(<"$BATS_FILE_TMPDIR/first.pid")")
	kill -STOP "$pid"
	each "rm -f $link /srv/db/hold"
	sleep 16 # the next check of the lock is due, and begins in the same turn as the end of the step
	kill -CONT "$pid"
	quorate_end first
	exits first 8
	same work log
}

@test "a minority needs approval, and the lock follows a member that returns" {
	"$lab" kill node1
	on node3 systemctl kill -s STOP lab-sshd
	by ann unasked run "$QUORATE_LAB/ann-fence.yaml"
	exits unasked 5
	names unasked lock.minority '1 of 3'
	hold_run
	"$lab" start node1
	until_ 20 same 'yes yes no' locked # a run adds members only until it has a majority
	on node3 systemctl kill -s CONT lab-sshd
	finish_run 0
	same 'no no no' locked
}

@test "a member that is cut off keeps its link, which the next run removes" {
	hold_run
	local run
	run=$(holder)
	"$lab" cut node1
	finish_run 0
	says first "ann1.*quorate unlock $run"
	"$lab" heal node1
	fence bob later
	exits later 0
	names later "$run"
	same 'no no no' locked
}

@test "members whose disks are full or read-only still have the lock" {
	on node1 mount -t tmpfs -o ro tmpfs /var/tmp
	on node2 mount -t tmpfs -o nr_inodes=1 tmpfs /var/tmp
	on node3 'mount -t tmpfs -o size=4k tmpfs /var/tmp; head -c 4096 /dev/zero >/var/tmp/full'
	hold_run
	same 'yes yes yes' each 'test -L /run/lock/quorate-lock/holder && echo yes'
	each 'umount /var/tmp'
	fence bob second
	exits second 8
	finish_run 0
	same 'no no no' locked
}

# Writes the site of Carl, who has Ann's names, but an own journal and the ssh user without sudo.
write_carl() { sed 's/ann\.db/carl.db/; s/deploy@/guest@/' "$QUORATE_LAB/ann.yaml" >"$QUORATE_LAB/carl.yaml"; }
# promote OPERATOR NAME MEMBER COMMAND
promote() {
	printf 'steps: [{ on: %s, promotes: %s, shell: "%s" }]\n' "$3" "$3" "$4" >"$QUORATE_LAB/promote.yaml"
	by "$1" "$2" run "$QUORATE_LAB/promote.yaml" --yes --attest ann1
}

@test "another ssh user reads and replaces the memory, also on a full disk" {
	write_carl
	on node2 'mount -t tmpfs -o size=4k tmpfs /var/tmp; head -c 4096 /dev/zero >/var/tmp/full'
	promote ann first ann2 false
	exits first 1
	on node2 grep -q promotion /run/lock/quorate-lock/memory.of_ann
	"$lab" kill node3
	"$lab" start node3
	each 'rm -f /run/lock/quorate-lock/memory.of_ann'
	promote carl second ann3 'echo leader 8 >/srv/db/role'
	exits second 4
	names second of_ann.unconfirmed_promotion
	promote carl third ann2 'echo leader 8 >/srv/db/role'
	exits third 0
	same true on node3 jq .ann2.promotion.ended /var/tmp/quorate-lock/memory.of_ann
}

@test "a machine that is off behind a jump host can be attested" {
	sed "/^  ann1:/s/deploy@/-J deploy@node3 &/; s/ann\.db/carl.db/" "$QUORATE_LAB/ann.yaml" >"$QUORATE_LAB/carl.yaml"
	by carl alive diagnose
	names alive '/srv/db/role: No such file'
	"$lab" cut node1
	promote carl off ann2 'echo leader 8 >/srv/db/role'
	exits off 0
	export SITE=$QUORATE_LAB/carl.yaml
	diagnoses of_ann.member_down '!of_ann.member_unknown'
	names findings '(ssh: ' "$(last_run 'select(.type == "run.started").run')" # the run that has attested ann1
	on node3 ip neigh flush all # the jump host now finds no route, which the lab's LogLevel ERROR would hide
	diagnoses of_ann.member_down '!of_ann.member_unknown'
	names findings 'channel 0: open failed'
}

@test "a runbook without a cluster key leaves the members alone" {
	echo 'steps: [{ on: ann2, command: ["true"] }]' >"$QUORATE_LAB/plain.yaml"
	by ann plain run "$QUORATE_LAB/plain.yaml" --yes
	exits plain 0
	same '' each 'find /var/tmp /run/lock -maxdepth 1 -name quorate-lock'
}
