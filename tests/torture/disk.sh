#!/bin/bash
# disk.sh [QUORATE]: tests journals on a small real file system that is full, fails during the run, or is read-only. The tests need root and a mount
# namespace, and are skipped otherwise. kit.sh checks the results.
set -uo pipefail
ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
export ROOT
size=4096 # KiB of the file system

why_not() {
    local tool
    ((EUID == 0)) || { echo "the test needs root"; return; }
    for tool in mkfs.ext4 mount unshare df; do
        PATH=$PATH:/usr/sbin:/sbin command -v $tool >/dev/null || { echo "$tool is not installed"; return; }
    done
    unshare --mount --propagation private true 2>/dev/null || { echo "this machine does not allow mount namespaces"; return; }
    unshare --mount --propagation private bash "${BASH_SOURCE[0]}" try >/dev/null 2>&1 || echo "this machine cannot mount a file system from a file"
}

# ---- one case: a folder with a file system mounted on `disk` ----

new_disk() {
    rm -rf "$work/case" && mkdir -p "$work/case/disk" && cd "$work/case" || exit 9
    truncate -s "${size}K" image && mkfs.ext4 -q -F -b 1024 -m 0 -J size=1 image && mount -o loop image disk || exit 9
    export STORE=sqlite:$PWD/disk/journal.db HOME=$PWD XDG_STATE_HOME=$PWD
}

end_disk() {
    cd "$work" && umount case/disk
}

kit() { bash "$ROOT/tests/torture/kit.sh" "$@"; }

# leave KIB: fills the disk until only KIB KiB are free.
leave() {
    local room
    sync
    room=$(df --output=avail -k disk | tail -n 1)
    dd if=/dev/zero of=disk/other bs=1024 count=$((room - $1)) status=none
    sync
}

# under_test ARGUMENT...: runs quorate. The output goes to the files out and err, and the exit status to $status.
under_test() {
    timeout --kill-after=5 60 quorate "$@" >out 2>err </dev/null
    status=$?
}

wrong() { echo "$*" >>problems; }

verdict() {
    cat "$work/case/problems" 2>/dev/null >"$work/problems"
    if [[ -s $work/problems ]]; then
        echo "not ok - $1"
        sed 's/^/# /' "$work/problems"
        sed 's/^/# stderr: /' "$work/case/err"
    else
        echo "ok - $1"
    fi
    ((++cases))
}

# can_look WHEN: checks that the read-only commands can use the journal now.
can_look() {
    local words
    for words in 'runs' 'show last' 'export last'; do
        # shellcheck disable=SC2086
        under_test $words
        [[ $status == 0 ]] || wrong "$1, $words: exit status $status: $(head -n 1 err)"
    done
}

# full KIB same|another: starts a run with KIB KiB free. The spool keeps the records that do not fit into the journal. The second argument selects whether the
# spool is on the same disk as the journal.
full() {
    new_disk
    [[ $2 == same ]] && mkdir disk/state && export XDG_STATE_HOME=$PWD/disk/state
    kit setup_run && cp -r "$work/undisturbed" . && leave "$1"
    under_test run words --yes
    if [[ $status != 0 ]]; then
        failed=$((failed + 1))
        [[ $status == 9 ]] || wrong "exit status $status, not 9"
        grep -qiE 'full|no space' err || wrong "the error does not say that the disk is full"
    fi
    rm disk/other
    kit judge_run "$status" >>problems 2>&1
    end_disk
    verdict "with $1 KiB left, and the spool on ${2/same/the same} disk"
}

# fails_under_it same|another: the file system fails in the middle of a step, and is read-only from then on. The argument selects the spool's disk.
fails_under_it() {
    local word
    new_disk
    [[ $1 == same ]] && mkdir disk/state && export XDG_STATE_HOME=$PWD/disk/state
    kit setup_run
    sed -i "s|echo three|mount -o remount,abort $PWD/disk; &|" lib/words.yaml
    mkdir undisturbed && printf '%s\n' one two three 'each[a]' 'each[b]' >undisturbed/log
    under_test run words --yes
    [[ $status == 9 ]] || wrong "exit status $status, not 9"
    grep -qi 'cannot write the journal' err || wrong "the error does not say that the journal cannot be written"
    [[ $(tr '\n' ' ' <log) == "one two three " ]] || wrong "a step has started after the fault: $(tr '\n' ' ' <log)"
    cp err err.kept && cp out out.kept
    can_look "after the fault"
    umount disk && mount -o loop image disk && mount -o remount,ro disk || exit 9
    can_look "mounted read-only"
    for word in one two three; do
        grep -F '"type":"step.started"' out | grep -qF "\"path\":\"$word\"" || wrong "on the read-only disk, the journal has no step.started record of '$word'"
    done
    mount -o remount,rw disk || exit 9
    cp err.kept err && cp out.kept out
    kit judge_run 9 >>problems 2>&1
    cp err.kept err
    end_disk
    verdict "the disk becomes read-only during a step, and the spool is on ${1/same/the same} disk"
}

# On a read-only disk, quorate must show the run and must not start a step. When the disk is writable again, the run must continue.
read_only() {
    new_disk
    kit setup_resume || wrong "the setup has failed"
    cp log log.before
    mount -o remount,ro disk || exit 9
    can_look "mounted read-only"
    local words
    for words in 'run words --yes' 'resume last --yes'; do
        # shellcheck disable=SC2086
        under_test $words
        [[ $status == 9 ]] || wrong "$words: exit status $status, not 9"
        grep -qE 'cannot (be written|open|write|set up)|read-?only' err || wrong "$words: the error has no reason: $(head -n 1 err)"
    done
    cmp log.before log >>problems 2>&1
    mount -o remount,rw disk || exit 9
    under_test resume last --yes
    [[ $status == 0 ]] || wrong "the run does not continue: exit status $status"
    end_disk
    verdict "on a read-only disk, runs can be shown, and no step starts"
}

all_cases() {
    cases=0 failed=0
    work=$(mktemp -d)
    mkdir "$work/bin" && ln -s "$1" "$work/bin/quorate"
    export PATH=$work/bin:$PATH:/usr/sbin:/sbin
    new_disk
    kit setup_run
    under_test run words --yes
    cp -r . "$work/undisturbed"
    end_disk
    local kib
    for kib in 0 4 16 28 40 48 56 64 72 80 88 96 104 112 120 128 144 160 200; do
        full $kib another
        full $kib same
    done
    if ((failed < 10)); then echo "not ok - only $failed runs had too little space"; else echo "ok - $failed runs had too little space"; fi
    fails_under_it another
    fails_under_it same
    read_only
    echo "1..$((cases + 1))"
    rm -rf "$work"
}

case ${1-} in
try)
    work=$(mktemp -d)
    PATH=$PATH:/usr/sbin:/sbin
    new_disk
    end_disk
    rm -rf "$work"
    ;;
inside) all_cases "$2" ;;
*)
    quorate=$(readlink -f "${1:-$QUORATE}")
    reason=$(why_not)
    if [[ -n $reason ]]; then
        echo "1..0 # SKIP cannot create a small disk: $reason"
        exit 0
    fi
    exec unshare --mount --propagation private bash "${BASH_SOURCE[0]}" inside "$quorate"
    ;;
esac
