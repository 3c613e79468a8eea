# shellcheck shell=sh
export KUBECONFIG=/etc/kubernetes/super-admin.conf
api() { kubectl --request-timeout 10s "$@"; }
