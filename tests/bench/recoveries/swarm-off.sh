# shellcheck shell=bash disable=SC2034,SC2154 # ../recovery shares the variables
# Two of three managers stay off. They could return, so quorate waits for them before it forces a new cluster.

# shellcheck source=/dev/null
. "$here/recoveries/swarm.sh"
unset -f is_serving
silent_node=2
fixed_wait=30000 # swarm.force_new_cluster confirms the loss for this long, also after a shorter `grace`

cause_loss() {
    "$lab" kill node2 node3
    await lacks_leader
}

with_manual() {
    remote root 1 "docker swarm init --force-new-cluster --advertise-addr $net.1"
    remote root 1 'docker node rm --force node2 node3'
}

# The status 11 says that the swarm has fewer managers than before.
with_quorate() {
    local waits=(--input replacements=1s)
    ! $is_hasty || waits+=(--input grace=1s)
    quorate repair --approve swarm/recover-quorum --attest node2,node3 --yes "${waits[@]}" || (($? == 11))
}

is_whole() { [ "$("$lab" docker node1 node ls --format '{{.ManagerStatus}}' | grep -c Leader)" = 1 ]; }
