# shellcheck shell=sh
# calls.sh: the requests that start no command. It follows node.sh in such a request.
# shellcheck disable=SC2154 # quorate and node.sh set the variables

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

# Arguments: the beginning of the names of the folders.
q_remove() {
    for q_base in /var/tmp /tmp /run/lock /dev/shm /run; do
        for q_path in "$q_base/$1"*; do
            if q_is_own "$q_path"; then rm -rf "$q_path"; fi
        done
    done
}

# ---- an earlier command ----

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
