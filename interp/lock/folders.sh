# shellcheck shell=sh
# folders.sh: the lock's links and the memory's files on one machine. The build removes the indentation and the comment lines.
#
# The arguments are a request, the name of a file for `load` and `store`, and these folders:
#   disk      survives a reboot, but can be full, or private to each user (pam_namespace(8))
#   run       is in memory, and usually shared. Some systems let only root write there
#   spare     is in memory. quorate writes there only if it has found no other shared folder
#   lasting   exists only if an administrator has made it
# quorate writes to each folder that accepts it, and reads all. So one shared folder is enough. Release 0.4.0 reads the first two.
# Every user may write to these folders, so this script follows no link.
#
# LABELS is the target of this run's links, and HELD the last answer after "held:". TOKEN names this run, or the holder to remove.
# RECENT is set if any machine has confirmed this run's lock a few seconds ago.
# Status 1: no link of this request exists. 2: one may exist. 3: only root or the owner may remove the link.
# shellcheck disable=SC2153 # quorate sets the variables

answer() { printf '\nquorate-lock answer: %s\n' "$1"; exit 0; }

# pam_namespace mounts over the folder. The folders in memory are mount points anyway.
is_mounted_over() {
    mounts=$(grep -c " ${1%/*} " /proc/self/mounts 2>/dev/null)
    if [ "$1" = "$disk" ]; then [ "${mounts:-0}" -gt 0 ]; else [ "${mounts:-0}" -gt 1 ]; fi
}

# The configuration also shows what other users see. Those who are exempt, such as root, share their folder with no operator.
is_private() {
    for file in /etc/security/namespace.conf /etc/security/namespace.d /etc/security/namespace.d/*.conf /etc/security; do
        if [ -e "$file" ] && [ ! -r "$file" ] && [ "$1" != "$lasting" ] && is_mounted_over "$1"; then return 0; fi
        [ -f "$file" ] && [ -r "$file" ] || continue
        while read -r listed _ || [ -n "$listed" ]; do
            listed=${listed#\"} && listed=${listed%\"} && listed=${listed%/}
            [ "$listed" != /var/lock ] || listed=/run/lock
            case $listed in /?*) case $1 in "$listed"/*) return 0 ;; esac ;; esac
        done <"$file"
    done
    return 1
}

make_folder() {
    [ -d "$1" ] || { [ "$1" != "$lasting" ] && (umask 0; mkdir "$1"); } || [ -d "$1" ] || return
    [ ! -L "$1" ] || { echo "$1 is a symbolic link" >&2; false; }
}

# write_all FUNCTION: calls it for each folder, and lists in $written where it has succeeded. Fails if that is nowhere.
write_all() {
    written='' is_shared=''
    for folder in "$disk" "$run" "$lasting" "$spare"; do
        if [ "$folder" = "$spare" ] && { [ -n "$is_shared" ] || [ -z "$written" ]; }; then break; fi
        make_folder "$folder" && "$1" "$folder" || continue
        written="$written $folder "
        is_private "$folder" || is_shared=yes
    done
    [ -n "$written" ]
}

# ---- the lock ----

# Sets $found to the target of the folder's link, or to nothing.
look() {
    found=''
    if [ -L "$1/holder" ]; then found=$(readlink "$1/holder") || [ ! -L "$1/holder" ]
    elif [ -e "$1/holder" ]; then found=unknown
    elif [ -d "$1" ] && [ ! -x "$1" ]; then echo "the user may not read $1" >&2; false
    fi
}

# Sets $other to the labels of another holder, and lists in $own the folders with this run's link. A private folder can have the
# link of a run that a colleague has unlocked, so the shared folders come first.
look_all() {
    other='' own=''
    for place in "$lasting" "$run" "$spare" "$disk"; do
        look "$place" || return
        if [ -n "$found" ] && [ "$found" = "$LABELS" ]; then own="$own $place "; else other=${other:-$found}; fi
    done
}

lists() { case $1 in *" $2 "*) ;; *) false ;; esac; }

# remove TEXT: removes each link whose target has this text.
remove() {
    kept=''
    for place in "$disk" "$run" "$lasting" "$spare"; do
        look "$place" || return
        case $found in *"$1"*) why=$(rm -f "$place/holder" 2>&1) || kept="$kept $place/holder" error=$why ;; esac
    done
    [ -n "$kept" ] || return 0
    case $error in *'not permitted'* | *'Permission denied'*) ;; *) echo "$error" >&2; return 1 ;; esac
    echo "the link belongs to another user. To remove it, run there: sudo rm$kept" >&2
    return 3
}

withdraw() { remove "$LABELS" || exit 2; answer "$other"; }

# Of two runs that begin together, the first link decides. The other link can disappear again before this run has read it.
add_link() {
    lists "$own" "$1" && return
    for _ in 1 2 3 4 5; do
        why=$(ln -sn "$LABELS" "$1/holder" 2>&1) && return
        look "$1" || return
        [ "$found" != "$LABELS" ] || return 0
        other=$found
        [ -z "$other" ] || withdraw
        case $why in *'File exists') ;; *) break ;; esac
    done
    echo "$why" >&2
    false
}

# Two runs can get different folders. Each reads all folders afterwards, so at least one sees the other and withdraws.
hold() {
    write_all add_link || exit 1
    look_all || { remove "$LABELS" && exit 1; exit 2; }
    [ -z "$other" ] || withdraw
    printf '\nquorate-lock held: %s\n' "$boot $written"
    [ -n "$is_shared" ] || echo 'quorate-lock is private'
    answer "$LABELS"
}

# A reboot empties the folders in memory, so the run creates these links again. A link in a private folder does not prove that
# the run still has the lock, because a colleague's `unlock` cannot remove it.
restore() {
    other='' name=released is_proven=$RECENT
    for place in "$disk" "$lasting" "$run" "$spare"; do
        if lists "$own" "$place" && ! is_private "$place"; then is_proven=yes; fi
    done
    if [ -z "$is_proven" ] || load | grep -qF -e "$TOKEN"; then withdraw; fi
    hold
}

# In the same boot, one missing link ends the lock.
watch() {
    [ "${HELD%% *}" = "$boot" ] || restore
    for place in "$disk" "$lasting" "$run" "$spare"; do
        if ! lists "$HELD" "$place" || lists "$own" "$place"; then continue; fi
        if [ "$place" = "$run" ] && [ ! -d "$run" ]; then restore; fi
        withdraw
    done
    answer "$LABELS"
}

lock() {
    [ "$request" != remove ] || remove "$TOKEN" || exit
    look_all || exit 1
    [ -z "$other" ] || [ -z "$own" ] || withdraw
    [ -z "$other" ] || answer "$other"
    boot=unknown
    [ ! -r /proc/sys/kernel/random/boot_id ] || read -r boot </proc/sys/kernel/random/boot_id
    [ "$request" != create ] || hold
    [ -n "$own" ] || answer ''
    watch
}

# ---- the memory ----

# Prints at most 64 KiB of each copy.
load() {
    for folder in "$disk" "$run" "$lasting" "$spare"; do
        for copy in "$folder/$name" "$folder/$name"@*; do
            [ -f "$copy" ] && [ ! -L "$copy" ] || continue
            if is_private "$folder"; then printf '\nquorate-memory private: '; else printf '\nquorate-memory shared: '; fi
            dd if="$copy" bs=1024 count=64 2>/dev/null || { echo "the user may not read $copy" >&2; exit 1; }
        done
    done
}

# In a folder with the sticky bit, only the owner may replace a file. Another user then keeps an own copy.
# dd only syncs the file, and fails on systems without conv=fsync. The folders in memory do not need it.
store_in() {
    new=$1/new.$$
    [ ! -d "$1/$name" ] || return
    if [ -e "$new" ] || [ -L "$new" ]; then rm -f "$new" || return; fi
    if (set -C; printf '%s\n' "$content" >"$new"); then
        [ "$1" = "$run" ] || [ "$1" = "$spare" ] || dd if=/dev/null of="$new" conv=notrunc,fsync 2>/dev/null
        mv -f "$new" "$1/$name" 2>/dev/null && return
        copy=$1/$name@$(id -u)
        [ ! -d "$copy" ] && mv -f "$new" "$copy" && return
    fi
    rm -f "$new"
    false
}

store() {
    IFS= read -r content # one line of JSON
    umask 022
    write_all store_in || { echo "quorate cannot write $disk/$name" >&2; exit 1; }
}

# ---- for `check --live` ----

can_share() { ! is_private "$1" && if [ -d "$1" ]; then [ -w "$1" ]; else [ "$1" != "$lasting" ] && [ -w "${1%/*}" ]; fi; }

# logind then empties the spare folder of a user (RemoveIPC in logind.conf(5)).
removes_at_logout() {
    busctl get-property org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager RemoveIPC 2>&1 |
        grep -qx 'b true'
}

inspect() {
    if ! is_private "$disk" || can_share "$lasting"; then echo lasting
    elif can_share "$run"; then echo until-reboot
    elif ! can_share "$spare"; then echo private
    elif removes_at_logout; then echo until-logout
    else echo until-reboot
    fi
}

request=$1 name=$2 disk=$3 run=$4 spare=$5 lasting=$6
case $request in
load | store | inspect) "$request" ;;
*) lock ;;
esac
