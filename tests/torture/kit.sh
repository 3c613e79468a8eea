# kit.sh FUNCTION [ARGUMENT]: prepares and checks the scenarios of torture.c and disk.sh, in the working directory. setup_NAME creates the files that the
# program needs. judge_NAME STATUS checks the files that the program has written, and prints each error. No faults are injected during these checks. The files
# `out` and `err` contain the output of the program. The folder `undisturbed` contains the files of a run without faults.
# shellcheck shell=bash

# ---- setup ----

# Writes a site with its own actions. Each action adds a line to the file `log`. Like a cluster, the file survives the program and shows whether an action has
# happened.
own_site() {
    mkdir -p lib/mark
    printf '%s\n' 'site: torture' "nodes: { n1: ${1-{\}} }" "store: \"${STORE-sqlite:journal.db}\"" 'library: [lib]' 'hooks: { mark/put.lua: ["exec:sh"], mark/seen.lua: ["file.read:."] }' >site.yaml
    cat >lib/mark/seen.lua <<'LUA'
return probe {
  summary = "What is in the log",
  schema = { type = "map", of = { type = "boolean" } },
  run = function(ctx)
    local seen = {}
    for word in string.gmatch(ctx.text("log") or "", "[^\n]+") do seen[word] = true end
    return seen
  end,
}
LUA
    cat >lib/mark/put.lua <<'LUA'
return action {
  summary = "Put a word into the log",
  inputs  = { word = { type = "string", required = true } },
  changes = { "marks" },
  settle  = "1s",
  effect  = function(state, with) state.marks[with.word] = true end,
  done    = function(state, with) return state.marks[with.word] and {} or false end,
  run     = function(ctx, with)
    local r = ctx.exec{ argv = { "sh", "-c", "echo $0 >>log", with.word } }
    if not r.ok then return ctx.fail("no word: " .. tostring(r.message or r.stderr)) end
    return {}
  end,
}
LUA
    : >log
}

# Each step writes its own path to the log.
own_runbook() {
    cat >lib/words.yaml <<'YAML'
runbook: words
version: 1.0.0
title: Put words into a log
hooks: [ { file: mark/put.lua, allow: ["exec:sh"] }, { file: mark/seen.lua, allow: ["file.read:."] } ]
state: { marks: { probe: mark.seen } }
steps:
  - { id: one, uses: mark.put, with: { word: one } }
  - { id: two, uses: mark.put, with: { word: two }, verify: state.marks.one }
  - { id: three, command: [sh, -c, "echo three >>log; echo said"], approve: "Is three a good number?" }
  - { id: each, for_each: [a, b], uses: mark.put, with: { word: "each[${{ item }}]" } }
postconditions: [ { check: "state.marks.one and state.marks.two", message: Words are missing. } ]
YAML
}

setup_language() { :; }

setup_run() {
    own_site
    own_runbook
}

# Writes a runbook with three steps: the first runs a container, the second logs a word, and the third runs another container.
setup_engine() {
    own_site '{ engine: "unix://@SOCKET" }'
    cat >lib/boxes.yaml <<'YAML'
runbook: boxes
version: 1.0.0
title: Containers and a word
hooks: [ { file: mark/put.lua, allow: ["exec:sh"] }, { file: mark/seen.lua, allow: ["file.read:."] } ]
state: { marks: { probe: mark.seen } }
steps:
  - { id: box, uses: docker.run, with: { node: n1, image: "x:1", argv: [box] } }
  - { id: word, uses: mark.put, with: { word: word } }
  - { id: crate, uses: docker.run, with: { node: n1, image: "x:1", argv: [crate] } }
YAML
}

# A run with two finished steps, and a third step that waits for its approval.
setup_resume() {
    setup_run
    quorate run words >/dev/null 2>&1 </dev/null
    [[ $? == 5 ]]
}

setup_moved() {
    setup_run
    quorate run words --yes >/dev/null 2>&1 </dev/null
    quorate export last >run.jsonl
}

# ---- checks ----

# told FILE: prints an output without the parts that differ between runs: times, IDs, durations, and the order of the lines. Also omits the line about the lock.
# A fault can prevent quorate from acquiring the lock, and --yes then approves a run without a lock.
told() {
    sed -E '/^[0-9:]{8}  lock /d; s/[0-9]{8}-[0-9]{6}-[0-9a-f]{4}/RUN/; s/ \([0-9.]+m?s\)$//; s/[0-9]+//g' "$1" | sort
}

# Checks that apply to every command.
judge_language() {
    local status=$1
    case $status in
    [0-9] | 1[01] | 130) ;;
    # glibc ends the process if there is no memory for the thread-local data of a library that was loaded late (oom() in glibc's elf/dl-tls.c).
    127) grep -qx 'cannot allocate memory for thread-local data: ABORT' err || echo "the exit status 127 is not documented" ;;
    *) echo "the exit status $status is not documented" ;;
    esac
    if [[ $status == 0 ]]; then
        # Without enough memory, an exploration ends early, and the plan reports this.
        grep -qE 'the output after this point is lost|could not read all of it|memory of this machine' out || diff <(told undisturbed/out) <(told out) | sed -n '1s/^/the exit status is 0, but the output has changed: /p; 2,4p'
    elif ! grep -q '[a-z]' err && ! grep -qE '\(exit [0-9]+\)$' out; then
        echo "exit status $status without an error message"
    fi
}

judge_plan() {
    judge_language "$1"
    [[ $1 != 0 && ! -e plan.json ]] && return
    quorate run plan.json >out2 2>&1 </dev/null
    grep -q 'so it can only be rehearsed' out2 || echo "the written plan cannot be read: $(head -n 1 out2)"
}

# Prints the records of the last run, including those in the spool.
all_records() {
    quorate export last 2>/dev/null
    cat "$XDG_STATE_HOME"/quorate/spool/*.jsonl 2>/dev/null
}

# Each word in the log must belong to a step that is recorded as started, and no word may appear twice.
judge_words() {
    local word
    all_records >records
    while read -r word; do
        grep -F '"type":"step.started"' records | grep -qF "\"path\":\"$word\"" || echo "'$word' is in the log, but the step has no step.started record"
    done <log
    word=$(sort log | uniq -d | head -n 1)
    [[ -z $word ]] || echo "'$word' is in the log twice"
}

# The journal must be readable, and `resume` must complete the run. If quorate asks about a step with an unknown outcome, this function skips the step.
judge_run() {
    local step
    judge_language "$1"
    if ! quorate runs >out2 2>&1; then
        echo "the journal does not open: $(head -n 1 out2)"
        return
    fi
    judge_words
    [[ $1 == 0 ]] && { cmp undisturbed/log log; return; }
    if [[ -s log ]] && ! quorate show last >out2 2>&1; then
        echo "the run cannot be shown: $(head -n 1 out2)"
        return
    fi
    grep -q '"type":"run.started"' records || return # the run had not begun
    for _ in 1 2 3; do
        quorate resume last --yes >out2 2>err2 </dev/null
        case $? in
        0) break ;;
        7)
            step=$(sed -n "s/.*--skip \([^ ]*\) .*/\1/p" out2 | tail -n 1 | tr -d "'")
            quorate resume last --yes --skip "$step" --because "looked into the log" >out2 2>err2 </dev/null && break
            ;;
        3) grep -q 'has ended with exit' err2 && break ;;
        esac
    done
    judge_words
    grep -q '(exit 0)$' out2 || grep -q 'has ended with exit' err2 || echo "the run does not end: $(tail -n 1 out2) $(head -n 1 err2)"
    if grep -qE '\(exit 0\)$' out2; then
        diff <(sort undisturbed/log) <(sort log) | grep -v "^[<>] ${step:-none}\$" | sed -n 's/^[<>]/&/p'
    fi
}

judge_export() {
    judge_language "$1"
    if [[ $1 == 0 ]] && ! cmp -s out run.jsonl; then echo "the export is incomplete"; fi
    quorate runs >/dev/null || echo "the journal does not open"
}

judge_import() {
    judge_language "$1"
    [[ -e other.db ]] || return
    quorate runs --store sqlite:other.db >out2 2>&1 || echo "the journal does not open: $(head -n 1 out2)"
    quorate import run.jsonl --store sqlite:other.db >out2 2>&1 || echo "the run cannot be imported again: $(head -n 1 out2)"
    quorate export last --store sqlite:other.db | cmp - run.jsonl
}

"$@"
