# shellcheck shell=bash disable=SC2034,SC2154 # ../recovery shares the variables
# The machine of the primary is off, and two replicas remain. They have noticed the loss before the measurement begins.

silent_node=1 writable=1
export REDISCLI_AUTH=s3cret

# ask NUMBER COMMAND...: as a client. `send` is the same command over ssh.
ask() { timeout 0.5 redis-cli -e -h "$net.$1" "${@:2}"; }
send() { remote deploy "$1" "REDISCLI_AUTH=$REDISCLI_AUTH redis-cli -e ${*:2}"; }
has_link() { [[ $(ask "$1" info replication) = *"master_link_status:$2"* ]]; }

set_up() {
    local node
    "$lab" up 3 --hosts
    printf '%s\n' 'site: bench' 'nodes:' >site.yaml
    for node in 1 2 3; do
        {
            printf '%s\n' 'bind * -::*' "requirepass $REDISCLI_AUTH" "masterauth $REDISCLI_AUTH" 'appendonly yes' \
                'repl-diskless-sync-delay 0'
            [ "$node" = 1 ] || echo "replicaof $net.1 6379"
        } | on "$node" 'cat >>/etc/redis/redis.conf; systemctl enable --quiet --now redis-server'
        echo "  node$node: { ssh: -F $QUORATE_LAB/ssh_config deploy@node$node, address: $net.$node }" >>site.yaml
    done
    printf '%s\n' 'clusters:' '  cache:' '    system: redis' '    members: [node1, node2, node3]' >>site.yaml
    for node in 2 3; do await has_link "$node" up; done
}

has_copies() { [ "$(printf '%s\n' 'set before loss' 'wait 2 200' | ask 1 | tail -n 1)" = 2 ]; }

cause_loss() {
    await has_copies
    "$lab" kill node1
    "$lab" cut node1
    writable='2 3'
    await has_link 2 down
    await has_link 3 down
}

write_once() {
    local node
    for node in $writable; do ! ask "$node" set order 1 || return 0; done
    return 1
}

read_offset() { send "$1" info replication | sed -n 's/^slave_repl_offset:\([0-9]*\).*/\1/p'; }

# https://redis.io/docs/latest/commands/replicaof/. CONFIG REWRITE lets the new roles outlast a restart.
with_manual() {
    local new=2 other=3
    [ "$(read_offset 2)" -ge "$(read_offset 3)" ] || new=3 other=2
    send "$new" replicaof no one
    send "$new" config rewrite
    send "$other" replicaof "$net.$new" 6379
    send "$other" config rewrite
    await has_link "$other" up
}

with_quorate() {
    ! "$is_hasty" || echo '    confirm: 1ms' >>site.yaml
    quorate repair --attest node1 --approve redis/failover --yes || [ $? = 1 ] # node1 stays a fault
}

is_whole() { { has_link 2 up || has_link 3 up; } && [ "$(ask 2 get before)$(ask 3 get before)" = lossloss ]; }
