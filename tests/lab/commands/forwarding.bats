#!/usr/bin/env bats
# shellcheck disable=SC2154
# sshd forbids forwarding, so quorate reaches the engine through `docker system dial-stdio`.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 1
	sed -i 's/^/restrict /' "$QUORATE_LAB/ssh/id.pub"
	export SITE=$QUORATE_LAB/ssh.yaml
	printf '%s\n' 'site: lab' 'nodes:' "  node1: { engine: 'ssh://node1$QUORATE_LAB/node1/docker.sock', ssh: { config: ssh_config } }" >"$SITE"
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

@test "diagnose sees the swarm" {
	quorate_as capture capture
	exits capture 0
	says capture "$(swarm_of node1 .NodeID)"
	grep -q 'refused streamlocal' "$QUORATE_LAB/node1/sshd.log"
}

@test "a file passes through the input and the output of a container" {
	local work=$BATS_TEST_TMPDIR
	mkdir -p "$work/stdlib/trial/actions"
	head -c 5000000 /dev/urandom >"$work/in"
	docker_on node1 create -i --name cat "$("$lab" image)" cat
	cat >"$work/stdlib/trial/actions/pass.lua" <<-END
		return action { run = function(ctx)
		  local r = ctx.docker("node1"):attach("cat", { start = true, stdin = "$work/in", stdout = "$work/out" })
		  if not r.ok then ctx.fail(r.message) end
		end }
	END
	echo 'steps: [{ uses: trial.pass }]' >"$work/pass.yaml"
	quorate_as pass run "$work/pass.yaml" --library "$work" --yes
	exits pass 0
	cmp "$work/in" "$work/out"
}
