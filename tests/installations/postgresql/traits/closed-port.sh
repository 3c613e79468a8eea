# shellcheck shell=bash disable=SC2154,SC2034
# The firewall of node3 admits only the application.
# Source: https://www.postgresql.org/docs/15/server-start.html#CLIENT-CONNECTION-PROBLEMS
kind=faulty
needs=replicas
group=access
named='(log in|connect|reach)[^.]* node3'
print_rule() { echo "INPUT -i eth0 ! -s 10.99.$QUORATE_LAB_NET.254 -p tcp --dport $port -j DROP"; }
spoil() { on node3 "iptables -I $(print_rule)"; }
remedy() { on node3 "iptables -D $(print_rule)"; }
