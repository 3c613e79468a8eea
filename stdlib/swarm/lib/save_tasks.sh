# shellcheck shell=sh
# Arguments: begin FOLDER ROOT [CONTAINER ID FILE]... | write FOLDER FILE | finish FOLDER
# Fills a folder that only root can read. It gets its name when it is complete. Secrets never leave the machine.
set -eu
umask 077
verb=$1 folder=$2 part=$2.part
shift 2
trap '[ $? = 0 ] || rm -rf -- "$part"' EXIT

# copy_mounted ROOT CONTAINER ID FILE: an engine keeps secrets and configs in a tmpfs, which can exist only in its own mount
# namespace (seen on Docker Engine 20.10.24 and 28.5.2).
copy_mounted() {
	for view in '' $(grep -ls '^dockerd' /proc/[0-9]*/comm | sed 's/comm$/root/'); do
		source=$view$1/containers/$2/mounts/secrets/$3
		if [ -f "$source" ]; then
			cat -- "$source" >"$part/$4"
			return
		fi
	done
	echo "its container has no file for $4" >&2
	return 1
}

case $verb in
begin)
	root=$1
	shift
	rm -rf -- "$part"
	mkdir -- "$part" "$part/secrets" "$part/configs"
	while [ $# -gt 0 ]; do
		copy_mounted "$root" "$1" "$2" "$3"
		shift 3
	done
	;;
write) cat >"$part/$1" ;;
finish)
	sync -f "$part" 2>/dev/null || sync
	mv -- "$part" "$folder"
	;;
esac
