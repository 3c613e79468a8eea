# shellcheck shell=sh
# Arguments: [ROOT [validate]]
# Prints facts about an engine that may not run, as lines KEY VALUE. A fact that cannot be read has no line.
root=${1-}
PATH=$PATH:/usr/sbin:/sbin

# Each start logs "Starting up". In newer engines, the last error is a line without a level. A panic in swarmkit's use of
# bbolt comes from tasks.db, its only such database (seen on Docker Engine 20.10.24 and 28.5.2). A locked engine panics at
# its unlock, and systemd then starts it again. A panic of logrus has its text in the line before.
[ "${2-}" = validate ] || journalctl -q -u docker -n 3000 -o cat 2>/dev/null | awk '
	/^Starting [Dd]ocker/ { fatal = "" }
	/msg"?[=:]"Starting up"/ { earlier = bolt && swarm; fatal = ""; stacks = bolt = swarm = panic = raft = 0 }
	/^(panic|fatal error): / && !panic { if ($0 !~ /logrus/ || fatal == "") fatal = $0; panic = 1 }
	panic && stacks == 1 && /etcd.*\/raft[.\/]/ { raft = 1 }
	panic && /^goroutine / { stacks++ }
	panic && stacks == 1 && /bolt[.\/]/ { bolt = 1 }
	panic && stacks == 1 && /swarmkit\/(v2\/)?(agent|node)\./ { swarm = 1 }
	/level"?[=:]"?(fatal|panic)/ { fatal = $0 }
	/^(failed to|unable to|invalid |unknown flag|mkdir |chmod |Error starting|Dependency failed)/ { fatal = $0 }
	END { if (fatal != "") print "fatal " substr(fatal, 1, 500); if (bolt && swarm) print "tasks_panic yes" }
	END { if (earlier) print "earlier_tasks_panic yes"; if (raft) print "raft_panic yes" }'

if grep -qsx dockerd /proc/[0-9]*/comm; then echo 'process yes'; fi

unit=$(systemctl show -p LoadState -p ExecStart -p Environment -p EnvironmentFiles -p FragmentPath -p DropInPaths \
	-p ExecMainExitTimestamp -p MainPID docker 2>/dev/null)
property() { printf '%s\n' "$unit" | sed -n "s/^$1=//p"; }
echo "unit $(property LoadState)"
words=$({
	property ExecStart
	property Environment
	property EnvironmentFiles | while read -r file _; do grep -sv '^ *#' "$file"; done
} | tr -s "\"'= \t" '\n')
option() { printf '%s\n' "$words" | awk -v name="^($1)\$" 'before ~ name { value = $0 } { before = $0 } END { print value }'; }
config=$(option --config-file)
: "${config:=/etc/docker/daemon.json}"
setting() { tr -d '\n' 2>/dev/null <"$config" | sed -nE "s/.*\"($1)\"[[:space:]]*:[[:space:]]*(\"([^\"]*)\"|([a-z]+)).*/\3\4/p"; }
if [ "$(setting live-restore)" = true ]; then echo "live_restore $config"; fi
backend=$(option --firewall-backend) place='the unit docker'
if [ -z "$backend" ]; then backend=$(setting firewall-backend) place=$config; fi
case $backend,$(setting iptables)$(option --iptables),$(setting swarm-nftables)$(option swarm-nftables) in
*,false,* | *,true) ;;
nftables,*) echo "nftables $place" ;;
esac

# The log keeps the error of the last start, also after a person has corrected its cause.
ended=$(property ExecMainExitTimestamp | cut -d ' ' -f 2,3)
ended=${ended:+$(date -d "$ended" +%s 2>/dev/null)}
# A running engine has not read what has changed since its start. /proc/PID/stat has this time, in ticks after the boot.
started=$(awk -v now="$(date +%s)" -v ticks="$(getconf CLK_TCK || echo 100)" 'NR == 1 { up = $1 }
	NR == 2 && $2 == "(dockerd)" { printf "%.0f", now - up + $22 / ticks + 1 }' \
	/proc/uptime "/proc/$(property MainPID)/stat" 2>/dev/null)
if [ -e "$config" ]; then files=$config; else files=${config%/*}; fi
for file in $files $(property FragmentPath) $(property DropInPaths) $(property EnvironmentFiles | cut -d ' ' -f 1); do
	changed=$(stat -Lc %Z "$file" 2>/dev/null || echo 0)
	if [ -n "$ended" ] && [ "$changed" -gt "$ended" ]; then echo "changed $file"; fi
	if [ -n "$started" ] && [ -f "$file" ] && [ "$changed" -gt "$started" ]; then echo "untried $file"; fi
done

[ "$(id -u)" = 0 ] || exit 0

# Prints the command of the unit, with its variables. Its files override Environment= (systemd.exec(5)).
unit_command() {
	for word in $(property ExecStart | sed -n 's/.*argv\[\]=\([^;]*\);.*/\1/p'); do
		case $word in
		\$*)
			{
				property Environment | xargs -r printf '%s\n'
				property EnvironmentFiles | while read -r file _; do cat "$file"; done
			} | sed -n "s/^ *$(printf %s "$word" | tr -cd 'A-Za-z0-9_')=//p" | tail -n 1 | tr -d "\"'"
			;;
		*) printf '%s\n' "$word" ;;
		esac
	done
}

# With --validate, dockerd only checks its settings (https://github.com/moby/moby/pull/42393). It needs the options of the unit,
# because a setting must not be in both places. These have lost their quotes. So they count only if they are valid by themselves,
# or if dockerd does not know one.
validate() (
	if [ -z "$(property ExecStart)" ] && pgrep -f '^[^ ]*dockerd .*--config-file' >/dev/null; then
		echo 'unread yes'
		return
	fi
	set -f
	# shellcheck disable=SC2046 # a list of words
	set -- $(unit_command)
	program=${1-}
	enter="nsenter --mount --root --target=$(property MainPID)" # the unit can have its own mounts
	if [ "${program##*/}" = dockerd ] && ! $enter "$program" --version >/dev/null; then enter=; fi
	if [ "${program##*/}" != dockerd ] || ! $enter "$program" --help | grep -q -e --validate; then
		[ ! -e "$config" ] || echo "unvalidated $config"
		return
	fi
	shift
	[ -e "$config" ] || config=/dev/null
	check() { $enter "$program" --validate "$@" 2>&1; }
	error=$(check "$@" --config-file "$config") && return
	if ! alone=$(check "$@" --config-file /dev/null) && [ "${alone#*unknown flag}" = "$alone" ]; then
		error=$(check --config-file "$config") && return
	fi
	echo "invalid $(printf '%s\n' "$error" | grep -v 'level=warning' | head -n 1 | cut -c 1-500)"
)
if [ "${2-}" = validate ]; then validate 2>/dev/null; fi

: "${root:=$(option '--data-root|--graph|-g')}"
: "${root:=$(setting 'data-root|graph')}"
if [ -n "$(property ExecStart)" ]; then : "${root:=/var/lib/docker}"; fi
case $root in /*) echo "root $root" ;; *) exit 0 ;; esac
cd "$root/swarm" 2>/dev/null && [ -e docker-state.json ] || exit 0

dockerd --version 2>/dev/null | sed -n 's/^Docker \(version [^,]*\).*/\1/p'
echo "certificate $(tr -d '\n' <certificates/swarm-node.crt)"
for file in raft/wal*/*.wal; do :; done
if [ -s "$file" ]; then echo 'raft_log yes'; fi
if grep -qs ENCRYPTED certificates/swarm-node.key; then echo 'locked yes'; fi
if [ -r state.json ]; then echo "peers $(head -c 65536 state.json | LC_ALL=C tr -d '\n' | LC_ALL=C tr -c ' -~' '?')"; fi
if [ -s worker/tasks.db ]; then echo "tasks_magic $(od -An -tx4 -j 16 -N 4 worker/tasks.db | tr -d ' ')"; fi
df -Pk . | awk 'NR == 2 { print "free_kib " $(NF - 2) }'
