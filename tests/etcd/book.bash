# book.bash: a runbook that pauses in its second step, so that a test can change etcd during a run.
# shellcheck shell=bash

# Each step writes its name to `trace`. Step `two` first writes "begun" and waits for the file `go`.
write_book() {
	cat >book.yaml <<-'Y'
		runbook: book
		version: 1.0.0
		title: Three steps
		steps:
		  - { id: one, command: [sh, -c, "echo one >> trace"] }
		  - { id: two, command: [sh, -c, "echo begun >> trace; until [ -e go ]; do sleep 0.05; done; echo two >> trace"] }
		  - { id: three, command: [sh, -c, "echo three >> trace"] }
	Y
}

q() { timeout --kill-after=5 120 "$QUORATE" "$@"; }
begun() { grep -q begun trace; }

# run_book [OPTION...]: starts the runbook in the background, and waits until step `two` has started. The exit status goes to the file `status`.
run_book() {
	(
		status=0
		q run book.yaml --yes "$@" >out.txt 2>err.txt || status=$?
		echo "$status" >status
	) 3>&- 4>&- &
	runner=$!
	until_ok 30 begun
}

wait_for_run() { wait "$runner"; }
