# kit.sh: functions for the sessions in this folder. The functions run a site with one hook, and print only the stable parts of the output.
# shellcheck shell=bash

site() { # GRANTED: the permissions that the site grants to h.lua
    mkdir -p lib
    printf '%s\n' 'site: x' 'nodes: { n1: { engine: "unix:///nowhere.sock" } }' 'library: [lib]' "hooks: { h.lua: [$1] }" >site.yaml
}

book() { # ALLOW FORM: the permissions that the runbook requests, and the keys of its only step
    printf '%s\n' 'runbook: r' 'version: 1.0.0' 'title: R' "hooks: [ { file: h.lua, allow: [$1] } ]" 'steps:' "  - { id: a, $2 }" >lib/r.yaml
}

go() {
    rm -rf j.db* # otherwise the run would name the earlier ones
    quorate run r --yes --store sqlite:j.db --color never >out 2>&1
    local status=$?
    grep -E 'FAILED|unknown|\||error|note|= |refused|^ *:' out | sed -E 's/^[0-9:]{8}  //; s/ +\([0-9.]+m?s\)$//; s/  +/ /g'
    return $status
}

# act ALLOW GRANTED BODY: runs a hook that is an action. BODY is the body of its `run` function.
act() {
    site "$2"
    book "$1" 'uses: hooks.h'
    printf '%s\n' 'return action {' '  summary = "h", changes = list{}, effect = function(state) end,' '  run = function(ctx, with)' "$3" '  end,' '}' >lib/h.lua
    go
}

# free BODY: runs an action that has no permissions.
free() {
    act '' '' "$1"
}

# pure BODY: runs a runbook with an expression that calls a hook. The hook is a `func` with this body.
pure() {
    site ''
    book '' 'command: [echo, "${{ hooks.h(1) }}"]'
    printf '%s\n' 'return func(function(n)' "$1" 'end)' >lib/h.lua
    go
}

# whole TEXT: like `pure`, but TEXT is the whole file of the hook.
whole() {
    site ''
    book '' 'command: [echo, "${{ hooks.h(1) }}"]'
    printf '%s\n' "$1" >lib/h.lua
    go
}

# yaml TEXT: runs `quorate check` on a runbook with this text.
yaml() {
    printf '%s\n' "$1" >r.yaml
    quorate check r.yaml
}
