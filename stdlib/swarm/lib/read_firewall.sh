# shellcheck shell=sh
# Arguments: BRIDGE BACKEND
# Prints the rules that can concern the engine and its bridge, after a line `variant` for each variant of the backend.
# Other facts are lines KEY VALUE. A line `unknown REASON` ends the output. Only a complete output has the line `end`.
export LC_ALL=C
PATH=$PATH:/usr/sbin:/sbin
bridge=$1 backend=$2

give_up() {
	echo "unknown $1"
	exit 0
}

[ "$(id -u)" = 0 ] || give_up 'the shell is not root'

# A rootless engine and an engine in a container have their rules in another network namespace.
engine='' own_namespace=$(readlink /proc/self/ns/net)
for process in $(grep -lsx dockerd /proc/[0-9]*/comm | sed 's,/comm$,,'); do
	if [ "$(readlink "$process/ns/net")" = "$own_namespace" ]; then engine=$process; fi
done
[ -n "$engine" ] || give_up 'no dockerd runs in the network namespace of the shell'

# The API does not report the setting `iptables`.
options=$(tr '\0' '\n' <"$engine/cmdline") || give_up 'the engine has ended'
config=$(printf '%s\n' "$options" | tr '=' '\n' | sed -n '/^--config-file$/ { n; p; }')
config=$engine/root/${config:-etc/docker/daemon.json}
settings=''
if [ -e "$config" ]; then settings=$(tr -d ' \t\r\n' <"$config") || give_up 'the settings of the engine are unreadable'; fi
if printf '%s\n' "$options" "$settings" | grep -qiE '^--iptables=(false|f|0)$|"iptables":false'; then
	give_up 'the engine has iptables=false'
fi

# iptables-nft-save succeeds although it omits a table with rules that it cannot translate.
print_rules() {
	rules=$("$@" 2>/dev/null) || return
	case $rules in *'is incompatible'*) return 1 ;; esac
	echo variant
	printf '%s\n' "$rules" | grep -E '^(\*|:|-N |-A )' |
		grep -F -e '*' -e DOCKER -e " $bridge " -e ' FORWARD ' -e 'ROUTING '
	return 0
}
list_tables() { echo '*filter' && iptables -w 5 -S && echo '*nat' && iptables -w 5 -t nat -S; }

# The engine can use another variant than the shell, for example in a snap.
print_iptables() {
	print_rules iptables-save || print_rules list_tables || give_up 'iptables is missing, or cannot list the rules'
	case $(iptables --version 2>/dev/null) in
	*nf_tables*)
		if grep -qs . /proc/net/ip_tables_names; then
			print_rules iptables-legacy-save || echo 'doubt iptables-legacy has tables that quorate cannot list'
		fi
		;;
	*) print_rules iptables-nft-save ;;
	esac
}

# The rules get the layout of iptables-save.
print_nftables() {
	tables=$(nft list tables ip 2>/dev/null) || give_up 'nft is missing, or cannot list the rules'
	rules=''
	if printf '%s\n' "$tables" | grep -qx 'table ip docker-bridges'; then
		rules=$(nft --stateless list table ip docker-bridges) || give_up 'nft cannot list the rules'
	fi
	printf 'variant\n*bridges\n'
	printf '%s\n' "$rules" | awk '$1 == "}" { chain = "" } chain { $1 = $1; print "-A", chain, $0 } $1 == "chain" { chain = $2 }'
}

"print_$backend"

# A site can also switch the forwarding on for single interfaces.
if ! grep -qsx 1 /proc/sys/net/ipv4/ip_forward "/proc/sys/net/ipv4/conf/$bridge/forwarding" &&
	grep -qsx 0 /proc/sys/net/ipv4/ip_forward; then
	echo "unforwarded $(grep -lsE \
		'^[[:space:]]*-?net[./]ipv4[./](ip_forward|conf[./]all[./]forwarding)[[:space:]]*=[[:space:]]*0' \
		/etc/sysctl.conf /etc/sysctl.d/*.conf /etc/ufw/sysctl.conf | head -n 1)"
fi
if [ -e /proc/net/ip_vs ]; then echo 'ipvs yes'; fi
ss -lntup 2>/dev/null | awk '{ sub(/.*:/, "", $5) }
	/"dockerd"/ { print "listens " $5 "/" $1 } /"docker-proxy"/ { print "proxies " $5 "/" $1 }'
echo end
