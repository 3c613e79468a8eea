# shellcheck shell=sh
# node.sh: starts, follows and ends commands on a machine. quorate sends this text through stdin, followed by variables and one
# call (script.h). The build removes the indentation and the comment lines. It needs only POSIX tools and `test -O`.
#
# The names begin with q_, because an assignment would change a variable of this name in the command's environment.
#   q_id       the ID of the session. It marks the lines for quorate among the output
#   q_folder   the folder of the receipts. Empty: the command has no receipt
#   q_output   the folder for the output. Empty: the output is only streamed
#   q_since    the boot ID from the time when the folder was made
#   q_group    the process group of the command. 0: not known
#   q_inner    further process groups of the command, each as GROUP:TIME with the start time of its leader
# The files of a receipt:
#   ID           the claim. Line 1 has the process group and its start time. Line 2 has the exit status, or a word
#   ID.void      forbids a start
#   ID.stop      quorate has signalled the command. It has the list q_inner
#   ID.1, ID.2   stdout and stderr
#   init-TIME    a command has started in the PID namespace whose first process has this start time
#   tee-option   tee knows --output-error, so q_keep needs no process for a second attempt
# shellcheck disable=SC2154,SC3067 # quorate sets the variables. dash, bash, BusyBox, ksh and the BSD shells have `test -O`

q_say() { printf '\036%s %s\n' "$q_id" "$*"; }

# Linux, macOS, FreeBSD 13 and later, other BSDs. The boot time is the last choice, because it moves when the clock is set.
q_read_boot() {
    read -r q_boot </proc/sys/kernel/random/boot_id && return
    q_boot=$(sysctl -n kern.bootsessionuuid)
    [ -n "$q_boot" ] || q_boot=$(sysctl -b kern.boot_id | od -An -tx1 | tr -d ' \n')
    [ -n "$q_boot" ] || q_boot=$(sysctl -n kern.boottime | tr -cd 0-9)
}

q_is_own() { [ -d "$1" ] && [ ! -L "$1" ] && [ -O "$1" ]; }

# Arguments: a process. Its start time distinguishes it from a later process with the same ID (field 22 in proc_pid_stat(5)).
q_read_birth() {
    q_stat=
    read -r q_stat <"/proc/$1/stat"
    # shellcheck disable=SC2086 # splits the fields
    set -- ${q_stat##*) }
    q_birth=${20}
}

# Arguments: GROUP:TIME. Only the kernel's ESRCH proves the end, because hidepid in proc(5) hides other users and setuid programs.
# But a group of zombies has ended, too. They stay for ever in a container without an init process.
q_group_is_alive() {
    set -- "${1%:*}" "${1#*:}"
    q_read_birth "$1"
    [ -z "$q_birth" ] || [ "$q_birth" = "${2:-$q_birth}" ] || return
    case $(LC_ALL=C; kill -0 "-$1" 2>&1) in *[Nn]'o such process'*) return 1 ;; esac
    [ -r /proc/1/stat ] || return 0
    grep -q ") [^ZX] [0-9]* $1 " /proc/[0-9]*/stat || ! grep -q ") [ZX] [0-9]* $1 " /proc/[0-9]*/stat
}

q_is_alive() {
    [ "$q_group" != 0 ] || return 0
    for q_each in "$q_group:$q_born" $q_inner; do
        if q_group_is_alive "$q_each"; then return 0; fi
    done
    false
}

# Prints the new entries for q_inner: the groups that the command has made in its own session, as timeout(1) does. A daemon has
# another session.
q_find_inner_groups() {
    cat /proc/[0-9]*/stat | sed -n 's/ (.*) / /p' | awk -v own="$q_group" -v known=" $q_inner" '
        { parent[$1] = $3; group[$1] = $4; session[$1] = $5; born[$1] = $21 }
        END {
            for (p in group)
                for (a = p; a in group && session[a] == session[p]; a = parent[a])
                    if (group[a] == own && group[p] != own && group[p] > 1 && !index(known, " " group[p] ":")) {
                        known = known " " group[p] ":"
                        printf " %s:%s", group[p], born[group[p]]
                    }
        }'
}

# Counts the time in q_tenths. POSIX requires only whole seconds.
q_nap() {
    if [ "${q_tenths:=0}" -lt 50 ] && sleep 0.1; then q_tenths=$((q_tenths + 1)); else sleep 1; q_tenths=$((q_tenths + 10)); fi
}

# ---- the folder of a run ----

# logind empties /dev/shm of an ordinary user after the last logout (RemoveIPC in logind.conf(5)). For such a user, sets q_lasting
# to another folder in memory. /tmp is the second choice, because each login can have its own (pam_namespace(8)).
q_find_lasting_memory() {
    q_lasting=
    [ -d /run/systemd/users ] && [ "$(id -u)" -ge 500 ] || return
    for q_lasting in /run/lock /tmp; do
        if [ -w "$q_lasting" ] && [ "$(stat -f -c %T "$q_lasting")" = tmpfs ] && q_has_room "$q_lasting" 4096; then return; fi
    done
    q_lasting=
}

# Arguments: the name of the folder. Prefers a disk, because its receipts survive a reboot.
q_open() {
    q_read_boot
    q_say boot "$q_boot"
    q_find_lasting_memory
    for q_base in $q_lasting /dev/shm /run; do
        [ "$q_base" = "$q_lasting" ] || { [ -w "$q_base" ] && grep -q " $q_base tmpfs " /proc/mounts; } || continue
        q_say memory "$q_base/$1"
        break
    done
    for q_least in 10240 0; do
        for q_base in /var/tmp /tmp $q_lasting /dev/shm /run; do
            [ "$q_base" = "$q_lasting" ] || q_has_room "$q_base" "$q_least" || continue
            mkdir -m 700 "$q_base/$1" || continue
            if echo >"$q_base/$1/tried"; then
                tee --output-error=warn </dev/null && true >"$q_base/$1/tee-option"
                q_say folder "$q_base/$1"
                return
            fi
            rm -rf "${q_base:?}/$1"
        done
    done
    q_say folder
}

# Arguments: a folder, and KiB.
q_has_room() {
    [ "$2" != 0 ] || return 0
    df -Pk "$1" | { read -r _; read -r _ _ _ q_free _; [ "$q_free" -ge "$2" ]; }
}

# Arguments: the beginning of the names of the folders.
q_remove() {
    for q_base in /var/tmp /tmp /run/lock /dev/shm /run; do
        for q_path in "$q_base/$1"*; do
            if q_is_own "$q_path"; then rm -rf "$q_path"; fi
        done
    done
}

# ---- starting ----

# Arguments: the command. The subshell outlives the shell of the session. The traps let the shells outlive a signal to the group.
# A new process inherits an ignored signal, so it is safe from its first instant. q_run gives the command the defaults again.
q_start() {
    trap : HUP INT TERM
    if kill -0 "-$$"; then q_group=$$; elif ! kill -0 "-$q_group"; then q_group=0; fi
    if [ -z "$q_is_changing" ]; then
        q_say started "$q_group"
        q_run "$@"
        return
    fi
    (
        trap '' HUP INT TERM
        q_say started "$q_group"
        [ -z "$q_folder" ] || q_claim || exit
        { q_run "$@" 4>&1 >&3 3>&- | q_keep 2 >&4; } 3>&1 | q_keep 1
    )
}

# A start writes the claim and then looks for ID.void. q_follow and q_stop do both in the other order. So one of them always
# notices the other.
q_claim() {
    q_read_boot
    if [ "$q_boot" != "$q_since" ] || ! q_is_own "$q_folder"; then q_say stale; return 1; fi
    q_prepare_output
    # /run/lock has only 5 MiB on Debian 12, and other programs need it. So q_keep stores less there, too.
    case " $q_folder $q_output" in *' /run/lock/'*) q_has_room /run/lock 3072 || { q_say stale; return 1; } ;; esac
    q_read_birth 1
    [ -z "$q_birth" ] || [ -e "$q_folder/init-$q_birth" ] || true >"$q_folder/init-$q_birth"
    q_read_birth "$q_group"
    set -C
    if ! echo "$q_group $q_birth" >"$q_folder/$q_id"; then q_say stale; return 1; fi
    set +C
    if [ -e "$q_folder/$q_id.void" ]; then echo unstarted >>"$q_folder/$q_id"; return 1; fi
}

# q_stored has the earlier outputs that the journal has. `true` replaces `:`, whose failed redirection would end the shell.
q_prepare_output() {
    for q_path in $q_stored; do
        if q_is_own "${q_path%/*}"; then true >"$q_path.1"; true >"$q_path.2"; fi
    done
    [ -z "$q_output" ] || [ -e "$q_output" ] || mkdir -m 700 "$q_output"
    q_is_own "$q_output" && true >"$q_output/$q_id.1" && true >"$q_output/$q_id.2" || q_output=
}

# Copies a stream to the session and to the receipt, as far as each of them accepts it. This continues in the background as long
# as a daemon has the stream, so that the daemon can write and the session can end. GNU tee would end with its last good output.
# Without --output-error, the tee of uutils restores SIGPIPE (seen in 0.0.17). Other programs refuse this option before they read.
q_keep() {
    {
        trap '' PIPE XFSZ
        case $1$q_output in 1/run/lock/*) q_blocks=2050 ;; 2/run/lock/*) q_blocks=256 ;; esac
        ulimit -f "$q_blocks"
        command -v tee >/dev/null || exec cat
        export LC_ALL=C
        set -- -a ${q_output:+"$q_output/$q_id.$1"} /dev/null
        [ -z "$q_folder" ] || [ ! -e "$q_folder/tee-option" ] || exec tee --output-error=warn "$@"
        tee --output-error=warn "$@" || [ $? -gt 128 ] || exec tee "$@"
    } <&5 3>&- 4>&- 5<&- &
} 5<&0

# Descriptor 4 is the command's stderr. The marks go through the streams of the command, so they follow its last output.
q_run() {
    trap : INT
    trap q_has_hup=1 HUP
    trap q_has_term=1 TERM
    if [ -n "$q_has_input" ]; then { q_input 4>&- & } | (q_exec "$@"); else (q_exec "$@"); fi
    q_status=$?
    [ -z "$q_is_changing" ] || q_record_status || return
    q_say end "$q_status"
    q_say end >&4
}

# Fails if logind has ended the session. It sends TERM and then HUP to all processes (SendSIGHUP in systemd.kill(5)), so the
# status is not the command's own, even if it is 0. One signal can also be the command's `kill 0`. The session then gets its
# status, but the receipt keeps only a 0.
q_record_status() {
    if [ -n "$q_folder" ] && [ -e "$q_folder/$q_id.stop" ]; then
        q_status=stopped
        echo stopped >>"$q_folder/$q_id"
        return 0
    fi
    [ -z "$q_has_hup$q_has_term" ] && [ "$q_status" -le 128 ] || q_nap
    case $q_has_hup$q_has_term:$q_status in
    1:0 | :*) q_state=$q_status ;;
    *) q_state=killed ;;
    esac
    [ -z "$q_folder" ] || echo "$q_state" >>"$q_folder/$q_id"
    [ "$q_has_hup$q_has_term" != 11 ]
}

q_refuse() { q_say refused "$1"; exit 127; }

# `command -v` would also find the commands and functions of the shell.
q_is_in_path() {
    q_rest=$PATH:
    while [ -n "$q_rest" ]; do
        q_path=${q_rest%%:*} q_rest=${q_rest#*:}
        if [ -f "${q_path:-.}/$q_program" ] && [ -x "${q_path:-.}/$q_program" ]; then return; fi
    done
    false
}

# A script needs sh, also if its PATH has only its own programs.
q_exec() {
    PATH=$q_search
    [ -z "$q_cwd" ] || CDPATH='' cd -- "$q_cwd" >/dev/null || q_refuse cwd
    q_export
    case $q_program in
    */*) [ -f "$q_program" ] || q_refuse missing; [ -x "$q_program" ] || q_refuse denied ;;
    sh) q_is_in_path || [ "$1" != sh ] || { shift; set -- /bin/sh "$@"; } ;;
    *) q_is_in_path || q_refuse path ;;
    esac
    [ -n "$q_has_script" ] || exec "$@" 2>&4 4>&-
    trap : HUP INT TERM
    if [ -n "$q_needs_file" ]; then q_exec_file "$@"; return; fi
    # The interpreter reads the script from descriptor 9, and keeps its standard input.
    { { q_script 4>&- 8<&- & } | exec "$@" 9<&0 <&8 8<&- 2>&4 4>&-; } 8<&0
}

# Prints the new folder. Prefers a file system without noexec. A script has no secrets, but only its user can read it.
q_store_script() {
    PATH=/usr/bin:/bin:$q_search
    for q_test in -x -r; do
        for q_base in /dev/shm /tmp /var/tmp /run; do
            q_path=$q_base/quorate-script-$q_id
            mkdir -m 700 "$q_path" || continue
            q_script >"$q_path/script" && chmod 700 "$q_path/script" &&
                test "$q_test" "$q_path/script" && echo "$q_path" && return
            rm -rf "$q_path"
        done
    done
    false
}

# Replaces the last argument by a temporary file with the script.
q_exec_file() {
    q_path=$(q_store_script) ||
        { echo "the script reads its own name, so it needs a file, but /tmp has no room" >&4; return 126; }
    q_rest=$#
    for q_each; do
        shift
        [ $((q_rest -= 1)) != 0 ] || q_each=$q_path/script
        set -- "$@" "$q_each"
    done
    (exec "$@" 2>&4 4>&-)
    q_status=$?
    PATH=/usr/bin:/bin:$q_search rm -rf "$q_path"
    return "$q_status"
}

# ---- an earlier command ----

q_read_claim() {
    q_state=
    { read -r q_group q_born; read -r q_state || q_state=; } <"$q_folder/$q_id"
    read -r q_inner <"$q_folder/$q_id.stop"
}

# Whether a command of this folder may be in another PID namespace, where this shell sees no process.
q_may_be_elsewhere() {
    q_read_birth 1
    for q_path in "$q_folder"/init-*; do
        if [ -e "$q_path" ] && [ "$q_path" != "$q_folder/init-$q_birth" ]; then return 0; fi
    done
    false
}

# Sets q_state, which stays empty while the command runs. Without a claim, only the same boot proves that the command has not
# started, because a power cut can lose the claim.
q_look() {
    q_state=
    if ! q_is_own "$q_folder"; then
        q_state=lost
        [ ! -e "$q_folder" ] || [ "$q_boot" != "$q_since" ] || q_state=foreign
        return
    fi
    true >>"$q_folder/$q_id.void"
    if [ ! -s "$q_folder/$q_id" ]; then
        q_state=gone
        [ -z "$q_boot" ] || [ "$q_boot" != "$q_since" ] || [ ! -e "$q_folder/$q_id.void" ] || q_state=unstarted
        return
    fi
    q_read_claim
    case $q_state in '' | killed) ;; *) return ;; esac
    if [ "$q_boot" = "$q_since" ] && q_is_alive; then q_state=; return; fi
    q_read_claim
    [ -n "$q_state" ] || [ "$q_boot" != "$q_since" ] || ! q_may_be_elsewhere || q_state=unseen
    [ -n "$q_state" ] || [ ! -e "$q_folder/$q_id.stop" ] || q_state=stopped
    q_state=${q_state:-gone}
}

q_send() { cat <&5 && cat <&6 >&4 || exit; }

# Sends the output from its beginning, until the command has ended.
q_follow() {
    q_read_boot
    [ "$q_boot" = "$q_since" ] || q_say rebooted
    q_look
    q_say following
    exec 5</dev/null 6</dev/null
    if q_is_own "$q_output" && [ -f "$q_output/$q_id.1" ] && [ -f "$q_output/$q_id.2" ]; then
        exec 5<"$q_output/$q_id.1" 6<"$q_output/$q_id.2"
    fi
    while [ -z "$q_state" ]; do q_send; q_nap; q_look; done
    q_send
    # q_keep can be behind the status. quorate closes the session as soon as it has both marks.
    case $q_state in [0-9]*) sleep 1; q_send ;; esac
    q_say state "$q_state"
}

# Arguments: the signal, and how long to wait for the end of the group, in tenths of a second.
q_stop() {
    if [ -n "$q_folder" ]; then
        q_read_boot
        q_look
        case $q_state in
        '') true >>"$q_folder/$q_id.stop" ;;
        stopped) q_state= ;;
        lost) [ "$q_group" = 0 ] || q_state= ;;
        esac
        [ -z "$q_state" ] && [ "$q_boot" = "$q_since" ] || { q_say state "${q_state:-stopped}"; return; }
    fi
    # `kill -1` would reach all processes, and `kill -0` this group.
    if [ "$q_group" -gt 1 ] && q_is_alive; then
        q_found=
        if q_group_is_alive "$q_group:$q_born"; then q_found=$(q_find_inner_groups); fi
        [ -z "$q_folder" ] || printf %s "$q_found" >>"$q_folder/$q_id.stop"
        q_inner=$q_inner$q_found
        for q_each in $q_inner "$q_group:$q_born"; do
            if q_group_is_alive "$q_each"; then kill "-$1" "-${q_each%:*}"; kill -CONT "-${q_each%:*}"; fi
        done
    fi
    while q_is_alive; do
        [ "${q_tenths:-0}" -lt "$2" ] || return
        q_nap
    done
    q_say state stopped
}

q_search=$PATH
PATH=/usr/bin:/bin:/sbin:$PATH
IFS=' '
q_folder='' q_output='' q_cwd='' q_stored='' q_born='' q_tenths='' q_is_changing='' q_has_input='' q_has_script=''
q_inner='' q_has_hup='' q_has_term=''
exec 4>&2 2>/dev/null
