# shellcheck shell=bash disable=SC2154,SC2034
# node3 copies from node2.
# Source: https://www.postgresql.org/docs/15/warm-standby.html#CASCADING-REPLICATION
kind=supported
needs=replicas
group=topology
settings() { upstream[node3]=node2 leaves=(node3); }
