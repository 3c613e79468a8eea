# host-kit.sh: functions for the sessions host-*.case.
# shellcheck shell=bash

# steps STEP…: runs a runbook with these steps, and prints the stable parts of their output and errors.
steps() {
    printf '%s\n' 'site: s' 'nodes: { n: {} }' 'store: "sqlite:j.db"' >site.yaml
    printf '%s\n' 'runbook: t' 'version: 1.0.0' 'title: T' 'inputs: { token: { type: secret, from: "env:TOKEN" } }' 'steps:' >t.yaml
    printf '  - %s\n' "$@" >>t.yaml
    TOKEN=s3cret-t0ken quorate run t.yaml --yes >out 2>&1
    local status=$?
    grep -E '^.{10}(\||FAILED|unknown)| error: | cannot be read| is a folder' out | tidy
    return $status
}

tidy() {
    sed -E "s/^[0-9:]{8}  //; s/ +\([0-9.]+m?s\)$//; s/  +/ /g; s/quorate-[0-9]{8}-[-0-9a-f]{20}/TAG/g; s|$PWD/||g; s/127.0.0.1:[0-9]+/SERVER/g"
}
