#!/bin/sh
# Fails unless the ConfigMap NAME has the value VALUE, both in etcd and in the cache of kube-apiserver.
set -e
. ./kubectl.sh # include

for query in '' resourceVersion=0; do
  value=$(api get --raw "/api/v1/namespaces/default/configmaps/$NAME?$query" | jq -r .data.value)
  [ "$value" = "$VALUE" ] || { echo "$NAME is '$value' with the query '$query'" >&2; exit 1; }
done
