#!/bin/sh
# Runs before the kubelet, after each boot of a host.
set -e

# Without a default route, the host reaches only the lab's network.
ip route flush exact 0.0.0.0/0

# The kubelet ends if it cannot set these values. /proc/sys is read-only, so plain files show the values that it wants.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
	kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
	file=$(mktemp -p /run)
	echo "${setting#*=}" >"$file"
	mount --bind -o ro "$file" "/proc/sys/${setting%=*}"
done
ln -sf null /dev/kmsg
