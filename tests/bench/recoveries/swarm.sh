# shellcheck shell=bash disable=SC2034,SC2154 # ../recovery shares the variables
# Two of three managers of an established swarm are replaced by empty machines. The swarm also has a worker.

ask_engine() { curl -sf --max-time 0.5 --unix-socket "$QUORATE_LAB/node1/docker.sock" "http://engine$1" "${@:2}"; }

set_up() {
    "$lab" up 4 --workers 1 --ssh
    "$lab" service web 4
    sleep 60 # `least_uptime` in stdlib/swarm/lib/wiped.lua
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

# It asks the engines, because the manager also counts the tasks of the lost machines.
is_serving() {
    local node
    for node in 1 2 3 4; do
        curl -sf --max-time 0.5 --unix-socket "$QUORATE_LAB/node$node/docker.sock" http://engine/containers/json
    done | grep -o '"com.docker.swarm.task.name":"web\.[0-9]*' | sort -u | wc -l | grep -qx 4
}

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
