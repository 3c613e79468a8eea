#!/usr/bin/env bats
# shellcheck disable=SC2154
# Without a site file, quorate and the docker client must reach the same real engine. The client itself creates the contexts.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	lab_up 3 --no-swarm
}
teardown_file() { lab_close; }
teardown() { lab_evidence; }

setup() {
	lab_need
	cd "$BATS_TEST_TMPDIR" || return
	unset QUORATE_SITE DOCKER_HOST DOCKER_CONTEXT
	export DOCKER_CONFIG=$PWD/docker XDG_STATE_HOME=$PWD/state
	node2=10.99.$QUORATE_LAB_NET.2:2376 tls=$QUORATE_LAB/tls image=only$BATS_TEST_NUMBER
	socket=$(sed -nE 's,.*"unix://([^"]*)".*,\1,p' "$("$lab" site)")
	# The current context prevents commands from using the machine's own engine by default.
	docker context create first --docker "host=unix://$socket"
	docker context use first
	cat >book.yaml <<-'Y'
		runbook: book
		version: 1.0.0
		title: Run a container and read its output
		inputs: { image: { type: image, required: true }, script: { type: string, default: echo hello } }
		steps:
		  - { id: write, uses: docker.run, with: { node: local, image: "${{ inputs.image }}", argv: [sh, -c, "${{ inputs.script }}"] } }
		  - { id: read, command: [echo, "${{ #steps.write.outputs.stdout }} bytes"] }
	Y
}

# reaches NODE: quorate must run an image that only this node has.
reaches() {
	docker_on "$1" tag "$("$lab" image)" "$image"
	"$QUORATE" run book.yaml --yes -i "image=$image"
}

@test "the current context selects the engine" { reaches node1; }

@test "DOCKER_CONTEXT selects a context with TLS" {
	docker context create tls --docker "host=tcp://$node2,ca=$tls/ca.pem,cert=$tls/cert.pem,key=$tls/key.pem"
	DOCKER_CONTEXT=tls reaches node2
	docker --context tls image rm "$image"
}

@test "a context can use ssh" {
	mkdir bin
	printf '#!/bin/sh\nexec %s -F %s "$@"\n' "$(command -v ssh)" "$QUORATE_LAB/ssh_config" >bin/ssh
	chmod +x bin/ssh
	"$lab" ssh node3 test -S /var/run/docker.sock
	docker context create remote --docker host=ssh://root@node3
	PATH=$PWD/bin:$PATH DOCKER_CONTEXT=remote reaches node3
}

@test "DOCKER_HOST needs no scheme, and uses the certificates in DOCKER_CERT_PATH" {
	docker_on node2 tag "$("$lab" image)" "$image"
	export DOCKER_HOST=$node2 DOCKER_TLS_VERIFY=1 DOCKER_CERT_PATH=$tls
	"$QUORATE" run book.yaml --yes -i "image=$image"
	docker image rm "$image"
}

@test "DOCKER_HOST can have a relative path with a space" {
	ln -s "${socket/node1/node2}" 'my engine.sock'
	export DOCKER_HOST='unix://./my engine.sock'
	reaches node2
	docker image rm "$image"
}

@test "each spelling of an image name runs the image" {
	reaches node1
	for name in "$image:latest" "library/$image" "docker.io/$image" "index.docker.io/library/$image:latest"; do
		"$QUORATE" run book.yaml --yes -i "image=$name"
	done
}

@test "a shortened output is reported, and a step that reads it fails" {
	run -1 "$QUORATE" run book.yaml --yes -i "image=$("$lab" image)" -i 'script=busybox head -c 3000000 /dev/zero | busybox tr "\0" x'
	grep -q 'xxx \[.*\]$' <<<"$output"
	grep 'ok  *write' <<<"$output"
	grep 'FAILED  *read .*stdout.* 1 MiB' <<<"$output"
}
