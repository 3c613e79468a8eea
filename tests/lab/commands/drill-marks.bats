#!/usr/bin/env bats
# shellcheck disable=SC2154
# A drill refuses each machine without the mark of its site.

load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	lab_up 1
	mkdir -p "$QUORATE_LAB/own"
	echo "steps: [{ command: [touch, $QUORATE_LAB/touched] }]" >"$QUORATE_LAB/own/touch.yaml"
	echo "cases: [{ name: one, verify: [{ command: [rm, $QUORATE_LAB/touched] }] }]" >"$QUORATE_LAB/own/touch.drill.yaml"
}
teardown_file() { lab_close; }
setup() { lab_need; }

# refused NAME NODE-KEYS REGEX
refused() {
	echo "{ site: $1, nodes: { node1: { $2 } }, drills: { reset: own/touch.yaml } }" >"$QUORATE_LAB/other.yaml"
	SITE=$QUORATE_LAB/other.yaml quorate_as refused drill --yes "$QUORATE_LAB/own/touch.yaml"
	exits refused 4
	says refused "$3"
	names refused '[not-disposable]'
	[ ! -e "$QUORATE_LAB/touched" ]
}

@test "an engine with the label of another site is refused" {
	refused shop "engine: 'unix://$QUORATE_LAB/node1/docker.sock'" quorate.disposable=shop
}

@test "a host is refused if its file names another site, or is missing" {
	local keys="ssh: -F $QUORATE_LAB/ssh_config root@node1"
	refused shop "$keys" "'lab'.*'shop'"
	"$lab" ssh node1 mv /etc/quorate/disposable /etc/quorate/away
	refused lab "$keys" 'node1: .*/etc/quorate/disposable'
}

@test "no further case begins while a host stays silent" {
	"$lab" ssh node1 'echo lab >/etc/quorate/disposable'
	echo "{ site: lab, nodes: { node1: { ssh: -F $QUORATE_LAB/ssh_config root@node1 } }, drills: {} }" >"$QUORATE_LAB/other.yaml"
	cat >"$QUORATE_LAB/own/touch.drill.yaml" <<-END
		cases:
		  - { name: one, verify: [{ shell: "rm $QUORATE_LAB/touched && QUORATE_LAB=$QUORATE_LAB $lab kill node1" }] }
		  - { name: two, verify: [{ command: ["true"] }] }
	END
	SITE=$QUORATE_LAB/other.yaml quorate_as silent drill --yes "$QUORATE_LAB/own/touch.yaml"
	exits silent 1
	says silent ' 1 passed'
	names silent node1: '[not-disposable]' 'not answer'
	[ ! -e "$QUORATE_LAB/touched" ]
}
