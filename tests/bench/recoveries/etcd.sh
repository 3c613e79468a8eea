# shellcheck shell=bash disable=SC2034,SC2154 # ../recovery shares the variables
# Two of three members are replaced by empty machines, on which etcd is installed and stopped.
#
# The end includes a wait of etcd itself: a new learner serves clients only about 7 s after it has received the database from its
# leader (seen on 3.4.23). This is the timeout of a request in etcd.

data=/var/lib/etcd/default

peer_of() { echo "http://$net.$1:2380"; }
list_members() { echo "node1=$(peer_of 1),node2=$(peer_of 2),node3=$(peer_of 3)"; }

# install_member NUMBER STATE
install_member() {
    printf 'ETCD_%s\n' "NAME=node$1" "LISTEN_PEER_URLS=$(peer_of "$1")" "INITIAL_ADVERTISE_PEER_URLS=$(peer_of "$1")" \
        "LISTEN_CLIENT_URLS=http://$net.$1:2379,http://127.0.0.1:2379" "ADVERTISE_CLIENT_URLS=http://$net.$1:2379" \
        "INITIAL_CLUSTER=$(list_members)" "INITIAL_CLUSTER_STATE=$2" | on "$1" 'cat >/etc/default/etcd'
}

set_up() {
    local node
    "$lab" up 3 --hosts
    printf '%s\n' 'site: bench' 'nodes:' >site.yaml
    for node in 1 2 3; do
        install_member "$node" new
        on "$node" 'systemctl enable --quiet --now --no-block etcd'
        echo "  node$node: { ssh: -F $QUORATE_LAB/ssh_config deploy@node$node, address: $net.$node }" >>site.yaml
    done
    echo 'clusters: { kv: { system: etcd, members: [node1, node2, node3] } }' >>site.yaml
    await is_whole
    { echo; seq -f 'put /orders/%g paid' 100; printf '\n\n'; } | on 1 'etcdctl txn'
    install_member 1 existing # as `quorate check --live` demands
}

lacks_leader() { on 1 'etcdctl endpoint status' | grep -q 'no leader'; }

cause_loss() {
    local node
    "$lab" kill node2 node3
    "$lab" wipe node2 node3
    "$lab" start node2 node3
    for node in 2 3; do install_member "$node" existing; done
    await lacks_leader
}

write_once() { curl -sf --noproxy '*' --max-time 0.5 "http://$net.1:2379/v3/kv/put" -d '{"key": "YQ==", "value": "MQ=="}'; }

# "End-2-End Example" of https://etcd.io/docs/v3.5/op-guide/recovery/, which discourages --force-new-cluster. It saves a snapshot,
# restores it for each member, and starts them. Debian's unit adds the stop, the owner of the data, and `enable`.
with_manual() {
    local node
    remote deploy 1 'etcdctl snapshot save /var/tmp/snapshot.db >&2 && cat /var/tmp/snapshot.db' >snapshot.db
    remote deploy 1 "sudo systemctl stop etcd && sudo mv $data $data.old"
    for node in 1 2 3; do
        remote deploy "$node" "cat >/var/tmp/snapshot.db &&
            sudo \$(command -v etcdutl || echo etcdctl) snapshot restore /var/tmp/snapshot.db --name node$node --data-dir $data \
                --initial-cluster $(list_members) --initial-cluster-token restored \
                --initial-advertise-peer-urls $(peer_of "$node") &&
            sudo chown -R etcd: $data" <snapshot.db
    done
    for node in 1 2 3; do remote deploy "$node" 'sudo systemctl enable --quiet --now --no-block etcd'; done
    await remote deploy 1 'etcdctl endpoint health --cluster'
}

with_quorate() {
    ! "$is_hasty" || sed -i 's/system: etcd,/& confirm: 1ms,/' site.yaml
    quorate repair --approve etcd/recover --yes
}

is_whole() { [ "$(on 1 'etcdctl endpoint health --cluster' 2>&1 | grep -c 'is healthy')" = 3 ]; }
