# shellcheck shell=sh
# Arguments: ROOT FORWARD_SCRIPT OWN_NAME
# Prints the Raft logs on a machine, and the files of interrupted runs, as lines KEY VALUE.
cd "$1" || exit 1
has_log() { for file in "$1"/raft/wal*/*.wal; do [ -s "$file" ] && return; done; }
if has_log swarm; then echo 'raft_log yes'; fi
if [ -d swarm/raft/quorate ]; then echo 'edit yes'; fi
if [ -L swarm/certificates/swarm-node.key ] && [ -e "$1.quorate-key" ]; then echo 'key_link yes'; fi
sh -c "$2" quorate read "$3"
for folder in swarm.quorate-*; do
	case $folder in
	*.part | *.incomplete-*) echo "partial $folder" ;;
	*)
		if [ -e "$folder.unused" ]; then echo "unpacked $folder"; elif has_log "$folder"; then echo "copy $folder"; fi
		;;
	esac
done
exit 0
