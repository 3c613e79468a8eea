# shellcheck shell=bash disable=SC2154
# scenario.bash: functions for all tests with real engines. The functions read the state of a swarm from the engines, never from quorate.

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
lab=$root/tests/lab/lab
: "${QUORATE:=$root/build/quorate}"
# shellcheck source=tests/lab/outcomes.bash
. "$root/tests/lab/outcomes.bash"

# By default, a run waits at least 30 s for the lost managers before it forces a new cluster.
# shellcheck disable=SC2034
quick=(--input grace=5s)

# ---- a lab for each test file, which is always removed at the end

# lab_claim [PROGRAM]: call this in setup_file(). This function reserves a free network and a folder for the file's lab. So test files can run at the same time,
# even in different clones. The network with the next number is free for a second lab. The networks 0 to 9 are for labs that are started manually.
lab_claim() {
	local net lock
	WHY_NOT=$("$root/tests/lab/missing" "${1-}")
	export WHY_NOT
	[[ -z $WHY_NOT ]] || return 0
	for ((net = 254; net >= 10; net -= 2)); do
		exec {lock}>"/run/lock/quorate-test-net-$net"
		! flock -n "$lock" || break
		exec {lock}>&-
	done
	((net >= 10)) || { WHY_NOT='other tests use all networks of the lab'; echo "$WHY_NOT"; return 1; }
	export QUORATE_LAB_NET=$net QUORATE_LAB=/var/tmp/quorate-lab-$net
	# Killed tests cannot clean up. This process waits for the end of the tests and removes the lab. Only this process holds the network's lock.
	# It also ends their commands, because a drill would otherwise break the next lab with this network.
	# shellcheck disable=SC2016
	setsid bash -c 'while kill -0 "$1"; do sleep 1; done
		grep -lsxzF "QUORATE_LAB_OWNER=$3" /proc/[0-9]*/environ | cut -d / -f 3 | xargs -r kill -9
		exec "$2" down' guard "$$" "$lab" "$$-$net" </dev/null >/dev/null 2>&1 3>&- 4>&- &
	export guard=$! QUORATE_LAB_OWNER=$$-$net
	exec {lock}>&-
}

# lab_up UP-ARGUMENT...: removes the old lab, if there is one, and creates a new one.
lab_up() {
	[[ -z $WHY_NOT ]] || return 0
	end_processes
	note_runs
	"$lab" up "$@" >"$BATS_FILE_TMPDIR/up" 2>&1 || { cat "$BATS_FILE_TMPDIR/up"; return 1; }
}

# Ends processes that a failed test has left behind.
end_processes() {
	local pid
	while read -r pid; do kill "$pid" 2>/dev/null || true; done < <(cat "$BATS_FILE_TMPDIR"/*.pid 2>/dev/null)
	rm -f "$BATS_FILE_TMPDIR"/*.pid
}

# Call this before a journal is deleted. tests/lab/run reads these comments, and fails if a shipped runbook is in none.
note_runs() { "$root/tests/lab/runs" finished "$QUORATE_LAB" | sed 's/^/# Finished: /' >&3; }

# Call this in teardown_file().
lab_close() {
	[[ -z ${WHY_NOT:-} ]] || return 0
	end_processes
	note_runs
	"$lab" down || return
	kill "$guard" 2>/dev/null || true
}

# Call this in setup(). This function skips the test if the lab cannot run here, or if the test depends on a failed test.
lab_need() {
	[[ -z ${WHY_NOT-} ]] || skip "$WHY_NOT"
	[[ ! -e $BATS_FILE_TMPDIR/broken ]] || skip "'$(<"$BATS_FILE_TMPDIR/broken")' failed before"
	rm -f "$BATS_FILE_TMPDIR"/*.{rc,out}
}

# Call this first in a test that later tests depend on. If this test fails, the later ones are skipped.
rest_depends() { essential=yes; }

# Call this in teardown(). If the test has failed, this function prints the state of the engines and the outputs of quorate.
lab_evidence() {
	[[ -z ${BATS_TEST_COMPLETED-} && -z ${BATS_TEST_SKIPPED-} ]] || return 0
	echo "--- answers of the engines"
	"$lab" ls || true
	local voice
	voice=$(voice)
	[[ -z $voice ]] || { docker_on "$voice" node ls && docker_on "$voice" service ls; } 2>&1 || true
	[[ -z $voice ]] || nodes_of "$voice" 'select(.Status.State != "ready") | "\(.ID) \(.UpdatedAt) \(.Status.Message)"' || true
	[[ -z $voice ]] || docker_on "$voice" service ls -q | xargs -r timeout 30 "$lab" docker "$voice" service ps --no-trunc \
		--format '{{.Name}} {{.Node}} {{.DesiredState}} {{.CurrentState}} {{.Error}}' | head -n 40 || true
	echo "leaders: $(leaders | xargs)"
	echo "--- changing requests"
	"$lab" changes || true
	quorate_evidence
}

quorate_evidence() {
	local file
	[[ -z ${essential-} ]] || echo "$BATS_TEST_DESCRIPTION" >"$BATS_FILE_TMPDIR/broken"
	for file in "$BATS_FILE_TMPDIR"/*.out; do
		[[ -e $file ]] || continue
		echo "--- $(basename "$file" .out): exit $(cat "${file%.out}.rc" 2>/dev/null || echo unknown)"
		tail -n 120 "$file"
	done
}

# ---- time

# until_ SECONDS COMMAND...: repeats a command until it succeeds. After the timeout, prints the command's last output and fails. SECONDS is the
# timeout for an idle machine. The function waits three times as long, because the machine can be busy. If SECONDS is 60 or more, the pauses between the
# attempts are longer, because each attempt starts about a dozen processes, and the engines need the processors.
# For the same reason, each wait has such pauses after its first two seconds.
until_() {
	local since=$SECONDS deadline=$((SECONDS + 3 * $1)) pause=0.3 said
	(($1 < 60)) || pause=1
	shift
	until said=$("$@" 2>&1); do
		((SECONDS < deadline)) || { echo "this did not succeed in time: $*"; echo "$said"; return 1; }
		((SECONDS - since <= 2)) || pause=1
		sleep "$pause"
	done
}

# same WANTED COMMAND...: succeeds if the command prints exactly this text.
same() {
	local got wanted=$1
	shift
	got=$("$@") || true
	[[ $got = "$wanted" ]] || { printf '%s: wanted\n%s\ngot\n%s\n' "$*" "$wanted" "$got"; return 1; }
}

# ---- quorate

# quorate_as NAME ARGUMENT...: runs quorate on the lab's site, without a terminal, in a folder of its own. The output goes to NAME.out, the exit status to
# NAME.rc.
quorate_as() {
	local name=$1 status=0
	shift
	mkdir -p "$BATS_FILE_TMPDIR/home"
	(
		echo "$BASHPID" >"$BATS_FILE_TMPDIR/$name.pid"
		cd "$BATS_FILE_TMPDIR/home"
		HOME=$PWD XDG_STATE_HOME=$PWD NO_COLOR=1 LC_ALL=C.UTF-8 \
			exec timeout --kill-after=10 "${LIMIT:-600}" "$QUORATE" "$@" --site "${SITE:-$QUORATE_LAB/site.yaml}"
	) >"$BATS_FILE_TMPDIR/$name.out" 2>&1 </dev/null || status=$?
	rm -f "$BATS_FILE_TMPDIR/$name.pid"
	echo "$status" >"$BATS_FILE_TMPDIR/$name.rc"
}

# quorate_start NAME ARGUMENT...: runs quorate_as in the background. quorate_end NAME waits until quorate has ended.
quorate_start() {
	rm -f "$BATS_FILE_TMPDIR/$1.rc"
	quorate_as "$@" 3>&- &
}
quorate_ended() { [[ -s $BATS_FILE_TMPDIR/$1.rc ]]; }
quorate_end() { until_ "${LIMIT:-600}" quorate_ended "$1"; }

status_of() { cat "$BATS_FILE_TMPDIR/$1.rc"; }
said() { cat "$BATS_FILE_TMPDIR/$1.out"; }

# exits NAME STATUS: fails if the command called NAME has ended with another status. lab_evidence prints the command's output.
exits() {
	[[ $(status_of "$1") != 1 || $2 = 1 ]] || restart_if_asked "$1" || return
	[[ $(status_of "$1") = "$2" ]] || { echo "$1: wanted exit $2, got $(status_of "$1")"; return 1; }
}

# says NAME REGEX: fails if no line of the output of NAME matches. The match ignores case.
says() { said "$1" | grep -qiE -- "$2" || { echo "$1: no line has '$2'"; return 1; }; }
says_not() { ! said "$1" | grep -iE -- "$2"; }

# sampled N: for variants of one proof, such as the same table with each login shell. SEED selects every Nth, and FULL=1 all.
sampled() {
	[[ ${FULL-} ]] || (((BATS_TEST_NUMBER + ${SEED:-0}) % $1 == 0)) || skip "SEED selects another variant. FULL=1 runs all"
}

# drill ARGUMENT...: runs `quorate drill` under the name `drill`. Fails and prints the output, unless a case has passed and
# none has failed. The drill gets CRASHES crashes, which SEED selects. They double its time, so the default is 0 without FULL=1.
drill() {
	local count=${CRASHES:-${FULL:+3}} crashes=()
	((${count:-0} == 0)) || crashes=(--crashes "$count" --seed "${SEED:-$((EPOCHSECONDS % 1000000))}")
	LIMIT=${LIMIT:-3000} quorate_as drill drill --yes "${crashes[@]}" "$@"
	said drill | sed -En '/works after|the run took/s/^/# /p' >&3
	exits drill 0 && says drill '(^|[^0-9])[1-9][0-9]* passed' && return
	echo "--- quorate drill ${crashes[*]} $*"
	said drill
	rm "$BATS_FILE_TMPDIR/drill.out"
	return 1
}

# completes RUNBOOK OPTION...: runs the runbook to its end, under the name `run`.
completes() {
	quorate_as run run "$@" --yes
	restart_if_asked run
	rejoin_gossip run
	exits run 0
}

# rejoin_gossip NAME: follows the advice if a force of the run NAME has left its engine outside the gossip, which happens on a
# busy machine. It restarts the engine with the printed runbook. If the run has stopped for this, NAME gets the status
# of its resume.
rejoin_gossip() {
	local text node run
	text=$(said "$1" | tr -s ' \n' ' ')
	[[ $(status_of "$1") != 0 && $text = *'has left the gossip'* ]] || return 0
	node=$(grep -m 1 -oP 'quorate (plan|run) swarm/restart --input \S*nodes=\W*\Knode\d' <<<"$text" | head -n 1)
	run=$(grep -oP 'quorate resume \K\d\S+' <<<"$text" | tail -n 1)
	echo "# the engine of $node has left the gossip, and is restarted" >&3
	quorate_as restart run swarm/restart --input "nodes=$node" --yes
	exits restart 0 || return
	[[ $(status_of "$1") != 11 ]] || { echo 0 >"$BATS_FILE_TMPDIR/$1.rc"; return; }
	quorate_as resumed resume "$run" --retry --yes
	status_of resumed >"$BATS_FILE_TMPDIR/$1.rc"
}

# restart_if_asked NAME: follows the advice if the run NAME has stopped because an engine has kept a network (kept-network.bats).
# An engine can do this if it leaves just after a demotion or a join. NAME gets the output and the status of the resumed run.
restart_if_asked() {
	local node last=$1 restarted=''
	while node=$(find_engine_to_restart "$last"); do
		exits "$last" 1
		[[ $restarted != *"$node"* ]] || { echo "the restart of $node has not helped"; return 1; }
		echo "# the engine of $node has kept a network, and is restarted" >&3
		"$lab" stop "$node"
		"$lab" start "$node"
		last=resumed restarted+=$node
		quorate_as resumed resume last --retry --yes
		said resumed >>"$BATS_FILE_TMPDIR/$1.out"
		status_of resumed >"$BATS_FILE_TMPDIR/$1.rc"
	done
}

find_engine_to_restart() { said "$1" | grep -m 1 -oP 'Restart the engine of \Knode\d(?=, and repeat this step)'; }

# ---- the state of the swarm, read from the engines

docker_on() { timeout 25 "$lab" docker "$@"; }

# The functions below use the engine's API without the docker client, because tests call them very often, while the engines need the processors.
engine_get() { curl -sf -m 25 --unix-socket "$QUORATE_LAB/$1/docker.sock" "http://engine$2"; }

# swarm_of NODE FILTER: applies a jq filter to the part of an engine's /info that is about the swarm.
swarm_of() { engine_get "$1" /info | jq -r ".Swarm | $2"; }

# nodes_of NODE FILTER: applies a jq filter to each node record that the manager NODE reports.
nodes_of() { engine_get "$1" /nodes | jq -r ".[] | $2"; }

engines_up() {
	local socket
	for socket in "$QUORATE_LAB"/node?/docker.sock; do
		[[ ! -S $socket ]] || ! curl -s -m 5 --unix-socket "$socket" -o /dev/null http://engine/nothing || basename "$(dirname "$socket")"
	done
}

# Prints the engine's swarm state, whether the engine is a manager, and its error. For a healthy manager, the output is "active true".
raft_state() { swarm_of "$1" '"\(.LocalNodeState) \(.ControlAvailable) \(.Error)" | rtrimstr(" ")'; }

managing() {
	local node
	for node in $(engines_up); do [[ $(raft_state "$node") != *\ true* ]] || echo "$node"; done
}

# Prints the ID of each leader that a manager reports. If all managers agree, the output is a single line. For a manager that reports no leader, prints
# "none:NODE". Workers report no leader (GET /nodes answers 503, seen on Docker Engine 20.10.24), but must know the same managers (see managers_known).
leaders() {
	local node
	for node in $(managing); do
		nodes_of "$node" 'select(.ManagerStatus.Leader) | .ID' | grep . || echo "none:$node"
	done | sort -u
}

# Prints which managers each engine knows, workers included. If all engines belong to the same swarm, the output is a single line.
managers_known() {
	local node
	for node in $(engines_up); do
		swarm_of "$node" '[.RemoteManagers[]?.NodeID] | sort | join(" ")'
	done | sort -u
}

one_leader() {
	local leader known
	leader=$(leaders)
	[[ -n $leader && $leader != *$'\n'* && $leader != none:* ]] || { printf 'leaders:\n%s\n' "$leader"; return 1; }
	known=$(managers_known)
	[[ $known != *$'\n'* && " $known " = *" $leader "* ]] || { printf 'leader %s, but engines know these managers:\n%s\n' "$leader" "$known"; return 1; }
}

# Prints the first node that is a manager. The functions below read the state of the swarm from this manager.
voice() { managing | head -n 1; }

# Prints the names of all reachable managers, including the leader.
reachable_managers() {
	nodes_of "$(voice)" 'select(.ManagerStatus.Reachability == "reachable") | .Description.Hostname' | sort
}

# Prints the IDs of the node records that belong to no running engine.
ghosts() {
	local node
	comm -23 <(nodes_of "$(voice)" .ID | sort) <(for node in $(engines_up); do swarm_of "$node" .NodeID; done | grep . | sort)
}

# Prints the node records whose role and Raft membership do not match, and the records of unreachable managers.
half_managers() {
	nodes_of "$(voice)" '"\(.Description.Hostname) \(.Spec.Role) \(.ManagerStatus.Reachability // "-")"' | grep -vE ' (manager reachable|worker -)$' || true
}

# tasks_on_ready_nodes SERVICE: prints the node of each running task, if that node is ready. The answer comes from a manager.
tasks_on_ready_nodes() {
	local voice
	voice=$(voice)
	jq -nr --slurpfile nodes <(engine_get "$voice" /nodes) --slurpfile tasks <(engine_get "$voice" "/tasks?filters=%7B%22service%22%3A%5B%22$1%22%5D%7D") '
		($nodes[0] | map(select(.Status.State == "ready") | { (.ID): .Description.Hostname }) | add) as $ready |
		$tasks[0][] | select(.DesiredState == "running" and .Status.State == "running") | $ready[.NodeID] // empty' | sort
}

# containers SERVICE: prints the node of each running container of the service. The answer comes from the engines themselves.
containers() {
	local node
	for node in $(engines_up); do
		engine_get "$node" /containers/json | jq -r --arg node "$node" --arg name "$1" '.[] | select(.Labels["com.docker.swarm.service.name"] == $name) | $node'
	done
}

count() { "$@" | grep -c . || true; }
tasks_run() { same "$2" count tasks_on_ready_nodes "$1" && same "$2" count containers "$1"; }

# ---- faults, and the progress of a run

no_quorum() { [[ $(raft_state "$1") = *'does not have a leader'* ]]; }
asked() { "$lab" changes "$1" | grep -qE "$2"; }

# forced NODE: succeeds when a new cluster was forced on this engine, and the engine reports itself as the only manager.
forced() { asked "$1" ' POST .*/swarm/init' && [[ $(swarm_of "$1" .Managers) = 1 ]]; }

# once NAME SECONDS COMMAND...: repeats a command until it succeeds. Fails if the run NAME ends first, or after the timeout.
once() {
	local name=$1 deadline=$((SECONDS + $2))
	shift 2
	until "$@" >/dev/null 2>&1; do
		! quorate_ended "$name" || { echo "the run ended before this became true: $*"; return 1; }
		((SECONDS < deadline)) || { echo "this did not succeed in time: $*"; return 1; }
		sleep 0.2
	done
}

# damage_ucp NODE...: damages the data of ucp-kv on these nodes. If the data is damaged on every manager, the stand-in for UCP still runs, but cannot recover
# automatically.
damage_ucp() {
	local node
	for node; do
		echo '####' >"$QUORATE_LAB/$node/data/volumes/ucp-kv/_data/members.json"
		docker_on "$node" restart ucp-kv
	done
}

# version_of ucp|dtr: prints the version that `lab enterprise` installs.
version_of() { "$lab" tool "$1" | sed 's/.*://'; }

replace() { "$lab" wipe "$@" && "$lab" start "$@"; }

# move_machine NODE ADDRESS: replaces the address of a machine that is off. An engine of the lab listens on the node's old
# address, so it can start only with ip_nonlocal_bind (ip(7)).
move_machine() {
	local ns=qlab$QUORATE_LAB_NET-$1
	ip netns exec "$ns" sysctl -qw net.ipv4.ip_nonlocal_bind=1
	ip -n "$ns" address flush dev eth0 scope global
	ip -n "$ns" address add "$2/24" dev eth0
	ip -n "$ns" route add default via "10.99.$QUORATE_LAB_NET.254"
	echo "$2 $(<"$QUORATE_LAB/ssh/host_$1.pub")" >>"$QUORATE_LAB/ssh/known_hosts"
}

# has_no_plain_key MANAGER...: fails if a disk has a private key of the swarm without encryption. The mounts of a node are not
# visible here, so this function sees the disk.
has_no_plain_key() {
	local node
	for node; do
		grep -qs 'BEGIN ENCRYPTED' "$QUORATE_LAB/$node"/data/swarm/certificates/swarm-node.key || return
		same "" eval 'grep -rls "BEGIN PRIVATE KEY" "$QUORATE_LAB/$node"/data{/swarm*/certificates,.*} || true' || return
	done
}
