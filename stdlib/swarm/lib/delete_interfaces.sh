# shellcheck shell=sh
# Deletes the stale VXLAN interfaces of a stopped engine, and prints their names.
# An engine sets each interface down, moves it to the machine's namespace as vx-VNI-NETWORK, and then deletes it. It can end
# in between (destroySandbox in https://github.com/moby/moby/blob/00b2c13a1/libnetwork/drivers/overlay/ov_network.go; seen on
# Docker Engine 20.10.24 and 28.5.2). The name selects them, because `ip` of BusyBox 1.35 cannot select a type.
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
links=$(ip -o link show) || exit
status=0
for name in $(printf '%s\n' "$links" | sed -En '/[<,]UP[,>]/d; s/^[0-9]+: (vx-[0-9a-f]{6}-[0-9a-z]{5})[:@].*/\1/p'); do
	if ip link delete "$name"; then echo "$name"; else status=1; fi
done
exit "$status"
