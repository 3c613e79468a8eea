# shellcheck shell=sh
# Arguments: PATH... It needs the functions of common/lib/disks.sh.
# Prints a line for each path: its number, its state, and its time of birth in seconds, or 0 if that is not known. The states are:
#   unmounted  a disk at or above it is missing      missing  it does not exist
#   other      no folder, or on a file server        unknown  unreadable
#   empty      it has only folders, or lost+found    full     it has a file
examine() {
	if q_find_unmounted "$1" | grep -q "^boot "; then echo unmounted && return; fi
	[ -e "$1" ] || { echo missing && return; }
	[ -d "$1" ] || { echo other && return; }
	case $(stat -f -c %T "$1") in
	nfs* | cifs | smb* | ceph | fuse | fuseblk | gfs* | ocfs2 | lustre | gpfs) echo other && return ;;
	esac
	entry=$(find "$1/" -name lost+found -prune -o ! -type d -print -quit) || { echo unknown && return; }
	if [ -n "$entry" ]; then echo full; else echo empty; fi
}

number=0
for path; do
	number=$((number + 1))
	echo "$number $(examine "$path") $(stat -L -c %W "$path" 2>/dev/null | grep -x '[0-9]*' || echo 0)"
done
