#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# Tests the lock on the engines. Two operators use the same real engines, each with a separate site. Each site reaches the engines through symbolic
# links to their sockets, so a test can cut off one operator from one engine. The logs of the engines show which requests they have received.

bats_require_minimum_version 1.5.0
load ../scenario

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --no-swarm
	export W=$BATS_FILE_TMPDIR
	mkdir -p "$W/lib/lab" "$W/hooks"
	# This action changes the engines by repeatedly creating and removing a volume.
	cat >"$W/hooks/touch.lua" <<-'LUA'
		return action {
		  summary = "Make a volume and remove it, again and again",
		  inputs = { nodes = { type = "list", required = true }, name = { type = "string", required = true }, rounds = { type = "integer", required = true } },
		  run = function(ctx, with)
		    for _ = 1, with.rounds do
		      for _, node in ipairs(with.nodes) do
		        local engine = ctx.docker(node)
		        if engine:get("/_ping", { timeout = 2 }).ok then
		          local made = engine:post("/volumes/create", { Name = with.name })
		          if made.ok then engine:delete("/volumes/" .. with.name) end
		        end
		      end
		      ctx.sleep(0.2)
		    end
		    return {}
		  end,
		}
	LUA
	cat >"$W/lib/lab/touch.yaml" <<-'YAML'
		runbook: lab/touch
		version: 1.0.0
		title: Touch the engines
		hooks: [ { file: touch.lua, allow: [docker.read, docker.write] } ]
		inputs:
		  name: { type: string, required: true }
		  rounds: { type: integer, default: 5 }
		steps:
		  - { id: touch, uses: hooks.touch, with: { nodes: [node1, node2, node3], name: "${{ inputs.name }}", rounds: "${{ inputs.rounds }}" } }
	YAML
	for who in alice bob; do
		mkdir -p "$W/$who"
		{
			echo "site: lab"
			echo "library: [$W/lib, $W/hooks]"
			echo "hooks: { touch.lua: [docker.read, docker.write] }"
			echo "store: \"sqlite:$W/$who/journal.db\""
			echo "nodes:"
			for i in 1 2 3; do echo "  node$i: { engine: \"unix://$W/$who/node$i\" }"; done
		} >"$W/$who/site.yaml"
	done
}
teardown_file() { lab_close; }
setup() {
	lab_need
	for who in alice bob; do reach "$who" node1 node2 node3; done
}
teardown() {
	end_processes
	lab_evidence
}

# reach WHO NODE...: lets this operator reach only these engines from now on.
reach() {
	local who=$1
	shift
	rm -f "$W/$who"/node?
	for node; do ln -s "$QUORATE_LAB/$node/docker.sock" "$W/$who/$node"; done
}
# as WHO NAME COMMAND...: runs quorate with the site of this operator. start_as runs quorate in the background.
as() { SITE=$W/$1/site.yaml quorate_as "${@:2}"; }
start_as() { SITE=$W/$1/site.yaml quorate_start "${@:2}"; }
# holder_on NODE: prints the run that holds the lock on this engine, or "-". `holders` prints the holders on all three engines.
holder_on() {
	local run
	run=$(docker_on "$1" volume inspect quorate-lock --format '{{index .Labels "quorate.run"}}' 2>/dev/null) && echo "$run" || echo -
}
holders() { for node in node1 node2 node3; do holder_on "$node"; done | xargs; }
holder_everywhere() { [[ $(holders | xargs -n1 | sort -u) != - && $(holders | xargs -n1 | sort -u | wc -l) = 1 ]]; }
# Prints the reason why the newest run of alice has lost the lock.
why_lost() { SITE=$W/alice/site.yaml last_run 'select(.type == "run.lock" and .what == "lost").text'; }
volumes_made() { "$lab" changes | grep -c 'POST .*/volumes/create' || true; }

@test "a run holds the lock on all engines and releases it at the end" {
	rest_depends
	"$lab" mark
	start_as alice one run lab/touch --input name=a --input rounds=60 # at least 12 s, so that alice's run is still running when bob begins
	until_ 20 holder_everywhere
	as bob two run lab/touch --input name=b --yes
	exits two 8
	names two "$(holder_on node1)" "$(hostname)" 'node1, node2, node3'
	names_not two 'quorate unlock' 'quorate show' # the process is alive, and bob's journal does not have the run
	quorate_end one
	exits one 0
	same "- - -" holders
	[[ $("$lab" changes | grep -c 'DELETE .*/volumes/b') = 0 ]]
	as bob three run lab/touch --input name=b
	exits three 0
}

@test "a plan asks no engine for a change" {
	"$lab" mark
	as alice plan plan lab/touch --input name=a
	exits plan 0
	same "" "$lab" changes
}

# Prints the volume of a run if the two runs took turns on an engine, as in a, b, a. The lock must prevent this order of changes.
turns() {
	for node in node1 node2 node3; do
		"$lab" changes "$node" | grep -oE 'DELETE .*/volumes/[ab]$' | uniq | sort | uniq -d
	done
}
# some NODE...: prints a random selection of these nodes
some() { for node; do ((RANDOM % 4)) && echo "$node"; done || true; }
# quiet NAME VOLUME: fails if an engine has received a request for this volume, although the run called NAME has started no step.
quiet() { grep -q ' start ' "$W/$1.out" || same "" grep -E "/volumes/$2$" <("$lab" changes); }

@test "two runs that begin at the same time never change an engine by turns, even with cut connections, and leave no lock" {
	local seed=${QUORATE_SEED:-$RANDOM} wins=0 cuts=0 i run
	echo "QUORATE_SEED=$seed"
	RANDOM=$seed
	for i in $(seq "${QUORATE_TRIALS:-12}"); do
		"$lab" mark
		reach alice node1 node2 node3
		reach bob node1 node2 node3
		if ((i % 2)); then
			# shellcheck disable=SC2046
			reach alice $(some node1 node2 node3)
			# shellcheck disable=SC2046
			reach bob $(some node1 node2 node3)
		fi
		start_as alice one run lab/touch --input name=a --input rounds=2
		((RANDOM % 3)) || sleep "0.0$((RANDOM % 10))"
		start_as bob two run lab/touch --input name=b --input rounds=2
		if ((RANDOM % 3 == 0)); then # one operator loses engines or regains them during the run
			((cuts += 1))
			sleep "0.$((RANDOM % 7))"
			# shellcheck disable=SC2046
			reach "$( ((RANDOM % 2)) && echo alice || echo bob)" $(some node1 node2 node3)
		fi
		quorate_end one
		quorate_end two
		echo "trial $i: $(status_of one) $(status_of two)"
		[[ $(status_of one) = [01578] && $(status_of two) = [01578] ]]
		((wins += ($(status_of one) == 0) + ($(status_of two) == 0))) || true
		same "" turns
		quiet one a
		quiet two b
		# An engine that was cut off at the end of a run still has the lock of this run.
		reach alice node1 node2 node3
		for run in $(holders | xargs -n1 | sort -u | grep -v '^-$'); do as alice clean unlock "$run" --yes; done
		same "- - -" holders
	done
	echo "# QUORATE_SEED=$seed: $i trials, $cuts with cut connections, $wins successful runs" >&3
	((wins > 0))
}

@test "during a network partition, only the operator with a majority may run without an approval" {
	reach alice node1
	reach bob node2 node3
	"$lab" mark
	start_as bob two run lab/touch --input name=b --input rounds=25
	until_ 20 grep -q ' 2 of 3 ' "$W/two.out"
	as alice one run lab/touch --input name=a
	exits one 5
	names one lock.minority '1 of 3' node2: node3:
	same "" grep -E '^node1' <("$lab" changes | grep -v quorate-lock | grep -v volumes/create)
	same "-" holder_on node1
	# With --yes, alice's run continues, and the journal records that approval.
	as alice three run lab/touch --input name=a --input rounds=2 --yes
	exits three 0
	as alice four show last -o json
	says four '"what":"minority".*"how":"--yes"'
	quorate_end two
	exits two 0
	same "- - -" holders
}

@test "if two minority runs were approved, a run stops when it sees the lock of the other run" {
	reach alice node1
	reach bob node2
	start_as alice one run lab/touch --input name=a --input rounds=100 --yes
	start_as bob two run lab/touch --input name=b --input rounds=100 --yes
	until_ 20 grep -q ' 1 of 3 ' "$W/one.out"
	until_ 20 grep -q ' 1 of 3 ' "$W/two.out"
	local other
	other=$(holder_on node2)
	reach alice node1 node2 node3
	quorate_end one
	why_lost | grep "node2 .*$other"
	[[ $(status_of one) = [78] ]]
	quorate_end two
}

@test "the lock of a killed run stays, and only unlock with the ID of this run removes it" {
	# The runs of the previous test may have left locks, because a run keeps its lock if an outcome is unknown.
	as alice zero unlock
	local run
	for run in $(holders | xargs -n1 | sort -u | grep -v '^-$'); do as alice clean unlock "$run" --yes; done
	same "- - -" holders
	start_as alice one run lab/touch --input name=a --input rounds=200
	until_ 20 grep -q ' start ' "$W/one.out"
	kill -9 "$(pgrep -P "$(cat "$W/one.pid")" -f 'run lab/touch')"
	quorate_end one
	run=$(holders | cut -d' ' -f1)
	same "$run $run $run" holders
	as bob two run lab/touch --input name=b --yes
	exits two 8
	names two "quorate unlock $run" 'no longer runs'
	as bob three unlock
	exits three 8
	says three "$run .*node1, node2, node3"
	as bob four unlock 20200101-000000-0000 --yes
	exits four 3
	as bob five unlock "$run"
	exits five 5
	same "$run $run $run" holders
	reach bob node1 node2
	as bob six unlock "$run" --yes
	exits six 0
	says six '^node3: '
	same "- - $run" holders
	reach bob node3
	as bob seven unlock "$run" --yes
	exits seven 0
	same "- - -" holders
}

@test "resume refuses a run that may still be active on another machine" {
	printf '#!/bin/sh\nexec unshare --pid --fork --kill-child --mount-proc "%s" "$@"\n' "$QUORATE" >"$W/elsewhere"
	chmod +x "$W/elsewhere"
	# The engine rejects a name of one letter. The action would then change nothing, and would end at the first signal.
	QUORATE=$W/elsewhere start_as alice one run lab/touch --input name=aa --input rounds=200
	until_ 20 grep -q ' start ' "$W/one.out"
	"$QUORATE" export last --store "sqlite:$W/alice/journal.db" >"$W/run.jsonl" 2>"$W/export.err"
	grep -q 'in use' "$W/export.err"
	as bob two import "$W/run.jsonl"
	exits two 0
	as bob three resume last --yes --approve resume.machines # each operator has own sockets
	exits three 8
	names three "quorate unlock $(holder_on node1)" # quorate does not offer this for a process that it can see
	holder_everywhere
	run ! quorate_ended one
	end_processes
	quorate_end one
	as bob four unlock "$(holders | cut -d' ' -f1)" --yes
	exits four 0
	same "- - -" holders
}

@test "a run whose lock was removed sends no more requests and stops" {
	"$lab" mark
	start_as alice one run lab/touch --input name=a --input rounds=200
	until_ 20 holder_everywhere
	as bob two unlock "$(holders | cut -d' ' -f1)" --yes
	exits two 8 # the run is still active, and its process runs on this machine
	for node in node1 node2; do docker_on "$node" volume rm quorate-lock >/dev/null; done
	quorate_end one
	[[ $(status_of one) = [78] ]]
	why_lost | grep 'node[12]'
	says one 'not started'
	docker_on node3 volume rm -f quorate-lock >/dev/null
	local made
	made=$(volumes_made)
	sleep 1
	same "$made" volumes_made
}
