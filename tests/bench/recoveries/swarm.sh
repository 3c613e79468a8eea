# shellcheck shell=bash disable=SC2034,SC2154 # ../recovery shares the variables
# Two of three managers are replaced by empty machines.

fixed_wait=30000 # `steady` in stdlib/swarm/functions/leadership.lua

ask_engine() { curl -sf --max-time 0.5 --unix-socket "$QUORATE_LAB/node1/docker.sock" "http://engine$1" "${@:2}"; }

set_up() {
    "$lab" up 3 --ssh
    "$lab" service web 2
    cp "$("$lab" site)" "$QUORATE_LAB/ssh_config" .
}

lacks_leader() { [[ $("$lab" docker node1 node ls 2>&1) == *'does not have a leader'* ]]; }

cause_loss() {
    "$lab" kill node2 node3
    "$lab" wipe node2 node3
    "$lab" start node2 node3
    await lacks_leader
}

write_once() { ask_engine /configs/create --json "{\"Name\": \"write-${EPOCHREALTIME/./}\", \"Data\": \"MQ==\"}"; }

# https://docs.docker.com/engine/swarm/admin_guide/#recover-from-losing-the-quorum
with_manual() {
    local node token
    remote root 1 "docker swarm init --force-new-cluster --advertise-addr $net.1"
    token=$(remote root 1 'docker swarm join-token -q manager')
    remote root 1 'docker node rm --force node2 node3'
    for node in 2 3; do remote root "$node" "docker swarm join --token $token $net.1:2377"; done
}

with_quorate() { quorate repair --approve swarm/recover-quorum --yes; }

is_whole() { [ "$("$lab" docker node1 node ls --format '{{.ManagerStatus}}' | grep -c 'Leader\|Reachable')" = 3 ]; }
