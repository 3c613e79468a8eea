#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# One command meets one fault. quorate takes the result from the receipt, or says that the outcome is unknown. It never starts
# the command a second time. SEED=N selects the random kills.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../crash
load receipts

setup_file() { lab_claim "$QUORATE"; crash_seed; }
teardown_file() { lab_close; }
setup() { fresh_hosts 2; }
teardown() { hosts_evidence; }

# write_book [KEY...]: the step `work` counts its start, waits for the file `go`, and prints bytes that are not UTF-8.
# The step `use` gets its output. The keys are added to `work`.
write_book() {
	cat >"$book" <<-END
		steps:
		  - { id: first, on: node1, command: ["true"] }
		  - { id: pause, shell: 'touch paused; while [ -e $QUORATE_LAB/pause ]; do sleep 0.1; done' }
		  - id: work
		    on: node1
		    cwd: /srv/count
		    shell: echo start >>starts; echo begun; until [ -e go ]; do sleep 0.1; done; printf 'a\377\000b'; echo end >>ends
		$(printf '    %s\n' "$@")
		  - { id: use, on: node2, shell: cat >/srv/count/output, stdin: "\${{ steps.work.outputs.stdout }}" }
	END
	rm -f "$BATS_FILE_TMPDIR/home/paused"
}

begin() {
	quorate_start first run "$book" --yes
	once first 60 has_counted node1 starts
}

# The run waits between its first and its second command on node1, until the test removes the file `pause`.
begin_and_pause() {
	touch "$QUORATE_LAB/pause"
	quorate_start first run "$book" --yes
	once first 60 test -e "$BATS_FILE_TMPDIR/home/paused"
}

# ran_once NAME: the quorate called NAME succeeds, and has_result holds.
ran_once() {
	quorate_end "$1"
	exits "$1" 0
	has_result
}

# The command has run once, and the next step has got its exact output.
has_result() {
	same '1 1' echo "$(counted node1 starts)" "$(counted node1 ends)"
	printf 'begun\na\377\000b' | cmp - "$(disk node2)/srv/count/output"
}

# stays_unknown STARTS: without a terminal, `resume` can only stop. STARTS is the number of starts that the disk shows.
stays_unknown() {
	create node1 go
	quorate_as again resume last --yes
	exits again 7
	same "$1" counted node1 starts
}

power_cycle() { "$lab" kill node1 && "$lab" start node1; }

# ---- the command continues

@test "resume waits for a repeatable command that still runs" {
	write_book 'repeatable: true' 'become: true'
	remember_files
	begin
	until_ 10 says first '\| +work +begun'
	slay first all
	quorate_start second resume last
	sleep 3
	create node1 go
	ran_once second
	nothing_is_left
}

@test "another machine takes the result of an exported run" {
	local other=$BATS_TEST_TMPDIR/other
	fresh_hosts 3
	write_book
	remember_files
	begin
	slay first all
	create node1 go
	until_ 10 has_counted node1 ends
	mkdir "$other"
	"$QUORATE" export last --site "$QUORATE_LAB/site.yaml" >"$other/run"
	rm -r "$QUORATE_LAB"/journal.db* "${BATS_FILE_TMPDIR:?}/home"
	cp "$QUORATE_LAB"/{site.yaml,ssh_config} "$other"
	# The third host is the other machine. It has another name, boot ID, /tmp and state folder.
	cp "$QUORATE" "$other/quorate"
	cp "$book" "$QUORATE_LAB"/ssh/{id,known_hosts} "$other"
	sed -i "s|$QUORATE_LAB/ssh/|/srv/other/|" "$other/ssh_config"
	tar -C "$BATS_TEST_TMPDIR" -c other | on node3 tar -C /srv -x
	on node3 'cd /srv/other && export XDG_STATE_HOME=$PWD/state && ./quorate import run &&
		./quorate resume last --approve resume.folder' </dev/null
	has_result
	same '' eval 'new_files | grep -v ^node3'
}

@test "a command on quorate's own machine outlives kill -9" {
	cat >"$book" <<-END
		steps:
		  - id: work
		    cwd: $BATS_TEST_TMPDIR
		    shell: echo start >>starts; for i in \$(seq 600); do [ -e go ] || sleep 0.1; done; echo result
	END
	quorate_start first run "$book" --yes
	once first 60 test -s "$BATS_TEST_TMPDIR/starts"
	slay first alone
	quorate_start second resume last
	sleep 2
	touch "$BATS_TEST_TMPDIR/go"
	quorate_end second
	exits second 0
	same start cat "$BATS_TEST_TMPDIR/starts"
	same result output_of work
}

@test "during a cut link, no retry, rescue or cleanup begins" {
	local mark="{ on: node2, shell: echo yes >>/srv/count/NAME }"
	write_book 'retry: { attempts: 3, delay: 1s }' "rescue: [${mark/NAME/rescues}]" "always: [${mark/NAME/cleanups}]"
	begin
	"$lab" cut node1
	sleep 30
	same 0 counted node2 cleanups
	create node1 go
	until_ 10 has_counted node1 ends
	"$lab" heal node1
	ran_once first
	same '0 1' echo "$(counted node2 rescues)" "$(counted node2 cleanups)"
	same 1 count eval "said first | grep -E '\| .* begun'"
}

@test "a command that begins while sshd is down waits for it" {
	write_book
	create node1 go
	begin_and_pause
	on node1 'kill -9 $(pgrep ^sshd)'
	rm "$QUORATE_LAB/pause"
	sleep 3
	on node1 systemctl restart lab-sshd
	ran_once first
}

# The first session on node1 that gets 100,000 bytes breaks there.
break_long_input() {
	force_command <<-'SH'
		[ ! -e /srv/count/broken ] || exec sh -c "$SSH_ORIGINAL_COMMAND"
		sshd=$PPID
		pass_some() {
			[ "$(dd bs=1 count=100000 2>&1 >&3 | sed -n 's/ bytes.*//p')" = 100000 ] || return
			echo yes >/srv/count/broken
			kill -9 $sshd
		}
		exec sh -c "$SSH_ORIGINAL_COMMAND" < <(pass_some 3>&1 2>/dev/null)
	SH
}

@test "a command does not start with a part of its input" {
	break_long_input
	cat >"$book" <<-'END'
		steps:
		  - { on: node1, shell: wc -c >>/srv/count/sizes, stdin: "${{ string.rep('line\\n', 60000) }}" }
	END
	quorate_as first run "$book" --yes
	has_counted node1 broken
	exits first 0
	same 300000 cat "$(disk node1)/srv/count/sizes"
}

@test "a copy continues after a broken connection, and keeps one backup" {
	break_long_input
	seq 100000 >"$QUORATE_LAB/new"
	on node1 'echo old >/srv/count/file; chown deploy: /srv/count/file'
	echo 'steps: [{ on: node1, copy: { src: new, dest: /srv/count/file } }]' >"$book"
	quorate_as first run "$book" --yes
	has_counted node1 broken
	exits first 0
	cmp "$QUORATE_LAB/new" "$(disk node1)/srv/count/file"
	same old on node1 'find /srv/count -type f ! -name file ! -name broken -exec cat {} +'
}

@test "many kills repeat no copy, no attempt and no cleanup" {
	on node1 'cd /srv/count; for n in 1 2 3; do mkdir $n; echo old >$n/file; done; chown -R deploy: .'
	cat >"$book" <<-'END'
		steps:
		  - for_each: [1, 2, 3]
		    on: node1
		    cwd: /srv/count/${{ item }}
		    steps:
		      - copy: { content: "new\n", dest: "/srv/count/${{ item }}/file" }
		      - { shell: 'echo try >>log; [ "$(wc -l <log)" -ge 2 ]', retry: { attempts: 5, delay: 100ms } }
		      - { shell: echo poll >>log; wc -l <log, until: "outputs.value >= 5", every: 100ms, repeatable: false }
		      - shell: echo fail >>log; exit 1
		        rescue: [{ on: node1, shell: echo rescue >>log, cwd: "/srv/count/${{ item }}" }]
		    always: [{ shell: echo cleanup >>log }]
	END
	remember_files
	run_with_kills
	exits first 0
	local n
	for n in 1 2 3; do
		same 'try try poll poll poll fail rescue cleanup' on node1 "xargs </srv/count/$n/log"
		same 'new old' on node1 "cd /srv/count/$n; cat file \$(find . -type f ! -name file ! -name log) | xargs"
	done
	nothing_is_left
}

# ---- power cuts

@test "a power cut during a command gives an unknown outcome" {
	write_book
	begin
	power_cycle
	quorate_end first
	exits first 7
	stays_unknown 1
}

@test "a power cut that loses the last writes gives an unknown outcome" {
	write_book
	begin_and_pause
	cp -a "$(disk node1)" "$BATS_TEST_TMPDIR/old-disk"
	rm "$QUORATE_LAB/pause"
	once first 60 has_counted node1 starts
	slay first all
	"$lab" kill node1
	rm -r "$(disk node1)"
	cp -a "$BATS_TEST_TMPDIR/old-disk" "$(disk node1)"
	"$lab" start node1
	stays_unknown 0
}

@test "a power cut of a host with a full disk gives an unknown outcome" {
	"$lab" disk node1 full
	write_book
	begin
	slay first all
	power_cycle
	stays_unknown 1
}

@test "receipts that a cleaner has removed give an unknown outcome" {
	"$lab" disk node1 small
	write_book
	begin
	slay first all
	on node1 'find /tmp /var/tmp /home/deploy /dev/shm /run/lock -mindepth 1 -delete'
	stays_unknown 1
}

# ---- quorate ends the command

# write_stubborn_book KEY: the command and its child ignore TERM. The command counts the signal.
write_stubborn_book() {
	cat >"$book" <<-END
		steps:
		  - for_each: [node1, node2]
		    parallel: 2
		    on: \${{ item }}
		    become: \${{ item == "node2" }}
		    cwd: /srv/count
		    $1
		    shell: |
		      (trap '' TERM; exec sleep 601) >/dev/null 2>&1 &
		      trap 'echo term >>signals' TERM
		      echo start >>starts
		      until [ -e go ]; do sleep 0.1 || :; done
	END
}

# Call this directly after quorate has ended.
both_were_ended() {
	same '' each 'pgrep -a -x -f "sleep 601" || true' # quorate's own script can sleep for another second
	same 'start term start term' each 'cat /srv/count/starts /srv/count/signals'
	until_ 5 same '' processes
}

@test "a timeout leaves no process" {
	write_stubborn_book 'timeout: 5s'
	quorate_as first run "$book" --yes
	both_were_ended
	exits first 7
}

@test "the timeout also ends a command that resume has found running" {
	write_stubborn_book 'timeout: 10s'
	begin
	once first 60 has_counted node2 starts
	slay first all
	quorate_as second resume last
	both_were_ended
	exits second 7
}

@test "a second Ctrl-C leaves no process, and resume does not repeat the command" {
	write_stubborn_book 'timeout: 5m'
	begin
	once first 60 has_counted node2 starts
	kill -INT "$(quorate_pid first)"
	until_ 10 says first interrupted
	sleep 1
	same 0 counted node1 signals
	kill -INT "$(quorate_pid first)"
	quorate_end first
	both_were_ended
	exits first 130
	stays_unknown 1
}

# ---- forced commands

# force_command: the key of the lab can only run the bash script from stdin on node1.
force_command() {
	on node1 'cat >/srv/forced; sed -i "s|^|restrict,command=\"exec bash /srv/forced\" |" /etc/lab/id.pub'
}

@test "a forced command that passes the command on" {
	force_command <<<'echo This session is recorded; eval "$SSH_ORIGINAL_COMMAND"'
	write_book
	begin
	slay first all
	create node1 go
	quorate_as second resume last
	ran_once second
}

@test "a forced command that ignores the command runs once for a step" {
	force_command <<<'echo start >>/srv/count/starts; echo Only backups are allowed >&2; exit 1'
	echo 'steps: [{ on: node1, shell: restart }]' >"$book"
	LIMIT=60 quorate_as first run "$book" --yes
	exits first 1
	says first 'Only backups are allowed'
	same 1 counted node1 starts
}

# ---- disks

@test "a host that cannot write anywhere runs commands without receipts, and quorate says so" {
	"$lab" disk node1 read-only
	write_book 'become: true'
	create node1 go
	quorate_as first run "$book" --yes
	ran_once first
	says first 'node1.*receipt'

	on node1 'rm /srv/count/*'
	begin
	slay first all
	stays_unknown 1
}

@test "a disk that fills up between two commands" {
	"$lab" disk node1 small
	write_book
	begin_and_pause
	"$lab" disk node1 full
	create node1 go
	rm "$QUORATE_LAB/pause"
	ran_once first
}

@test "a disk that fills up during a command" {
	"$lab" disk node1 small
	write_book
	begin
	"$lab" disk node1 full
	create node1 go
	ran_once first
}

# Prints what node1 has stored on its disk and in its memory.
kilobytes() {
	{ du -sk "$(disk node1)" --exclude log && on node1 du -sk /tmp /dev/shm /run/lock; } | awk '{ sum += $1 } END { print sum }'
}

@test "a long output does not fill the disk, and is removed when the journal has it" {
	cat >"$book" <<-'END'
		steps:
		  - on: node1
		    cwd: /srv/count
		    steps:
		      - shell: head -c 300000000 /dev/zero; echo yes >written; until [ -e go ]; do sleep 0.1; done
		      - shell: echo yes >next; until [ -e end ]; do sleep 0.1; done
	END
	local before
	before=$(kilobytes)
	quorate_start first run "$book" --yes
	once first 120 has_counted node1 written
	(($(kilobytes) - before < 100000))
	create node1 go
	once first 60 has_counted node1 next
	until_ 3 eval '(($(kilobytes) - before < 500))'
	create node1 end
	quorate_end first
	exits first 0
}

@test "a reading leaves nothing, and neither does a failed run" {
	cat >"$book" <<-'END'
		state: { word: { on: node1, shell: "echo read" } }
		steps: [{ on: node1, shell: exit 3 }, { if: state.word.ok, command: ["true"] }]
	END
	remember_files
	quorate_as plan plan "$book"
	exits plan 0
	nothing_is_left
	quorate_as first run "$book" --yes
	exits first 1
	nothing_is_left
}
