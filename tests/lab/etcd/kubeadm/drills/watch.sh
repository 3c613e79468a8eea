#!/bin/sh
# Starts a client that watches the ConfigMap NAME, and creates /run/noticed when it has the value VALUE.
set -e
. ./kubectl.sh # include

systemd-run --quiet --unit watcher --setenv KUBECONFIG --setenv NAME --setenv VALUE sh -c \
  'kubectl wait -v 6 --timeout 1h "configmap/$NAME" "--for=jsonpath={.data.value}=$VALUE" && touch /run/noticed'
until journalctl --unit watcher | grep -q 'watch=true'; do sleep 0.2; done
[ ! -e /run/noticed ]
