# A Redis primary with replicas, without Sentinel. Change the settings and the nodes.
site: redis
library: [runbooks/]

settings:
  unit: redis-server
  port: 6379
  data: /var/lib/redis
  config: /etc/redis/redis.conf

nodes:
  cache1: { ssh: deploy@cache1.example.org, address: 10.0.0.31, groups: [redis] }
  cache2: { ssh: deploy@cache2.example.org, address: 10.0.0.32, groups: [redis] }
  cache3: { ssh: deploy@cache3.example.org, address: 10.0.0.33, groups: [redis] }

clusters:
  redis:
    kind: primary
    members: ${{ site.groups.redis }}
    inputs:
      password: { type: secret, from: "env:REDISCLI_AUTH", required: false }
    on: ${{ item }}
    env:
      LC_ALL: C
      PORT: ${{ site.settings.port }}
      REDISCLI_AUTH: ${{ inputs.password or "" }}
    # Without -e, redis-cli has the status 0 after a refused login. A server that loads its data
    # answers INFO, but with the offset 0. A replica that has restarted has the offset of its RDB
    # file, or else the offset 1, even if it has loaded keys from an append-only file.
    shell: |
      [ "$REDISCLI_AUTH" ] || unset REDISCLI_AUTH
      info=$(redis-cli -e -p "$PORT" info)
      is_empty() { [ "$(redis-cli -p "$PORT" config get "$1")" = "$1" ]; }
      can_follow=true
      if is_empty masterauth && ! is_empty requirepass; then can_follow=false; fi
      printf '%s\n' "$info" | tr -d '\r' | awk -v can_follow=$can_follow '
        { at = index($0, ":"); info[substr($0, 1, at - 1)] = substr($0, at + 1) }
        /^db[0-9]+:/ { has_keys = 1 }
        END {
          if (info["loading"] != "0") { print "Redis is loading its data" >"/dev/stderr"; exit 1 }
          offset = info[info["role"] "_repl_offset"]
          if (info["role"] == "slave" && offset + 0 <= 1) offset = has_keys ? "null" : 0
          printf "{\"role\": \"%s\", \"link\": \"%s\", \"source\": \"%s\", \"offset\": %s, ",
            info["role"], info["master_link_status"], info["master_host"], offset
          printf "\"replicas\": %d, \"can_follow\": %s}\n", info["connected_slaves"], can_follow
        }'
    parse: value
    leads: value.role == "master"
    follows: value.link == "up"
    down: stderr:match("Could not connect to Redis at .*Connection refused")
    position: value.offset
    repair: redis/failover
    rejoin: redis/rejoin
    resolve: redis/rejoin
    faults:
      - if: not value.can_follow
        message: a member has requirepass but no masterauth, so it cannot follow another member
      - if: value.role == "slave" and value.replicas > 0
        message: a replica has replicas of its own, which would prevent a failover
        repair: redis/rejoin
