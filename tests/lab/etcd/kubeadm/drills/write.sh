#!/bin/sh
# Gives the ConfigMap NAME the value VALUE, and prints its resource version.
set -e
. ./kubectl.sh # include

api create configmap "$NAME" --from-literal "value=$VALUE" --dry-run=client -o json |
  api apply --server-side --validate=false -f - -o 'jsonpath={.metadata.resourceVersion}'
