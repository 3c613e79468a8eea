# shellcheck shell=bash disable=SC2154
# app.bash: each test begins with two empty engines, an empty repository, and a site whose member is node1.

# shellcheck source=tests/lab/app/shop.bash
. "$root/tests/lab/app/shop.bash"

setup_file() {
	local program
	for program in restic rclone mariadb; do
		command -v "$program" >/dev/null || { export WHY_NOT="$program is missing (make deps-lab installs it)"; return; }
	done
	"$root/tests/lab/compose" >/dev/null || { export WHY_NOT='Compose 2 cannot be downloaded'; return; }
	lab_claim "$QUORATE"
}
setup() {
	lab_need
	lab_up 2 --no-swarm --ssh
	create_repository
	use_site node1
}
teardown() { [[ ${BATS_TEST_COMPLETED-}${BATS_TEST_SKIPPED-} && -z ${VERBOSE-} ]] || quorate_evidence | sed 's/^/# /' >&3; }
teardown_file() { lab_close; }

# ends STATUS COMMAND [WORD...]: types a command of quorate, whose screen must have these words.
ends() {
	printf -v screen 'command-%02d' $((++typed))
	# shellcheck disable=SC2086 # a list of words
	quorate_as "$screen" $2
	exits "$screen" "$1" && names "$screen" "${@:3}"
}
back_up() { ends 0 'run app/backup --yes' "$@"; }
find_newest() { ask_restic snapshots --no-lock --json --tag "$1" | jq -r '.[-1].short_id'; }

# doubts [WORD...]: the backup fails, and saves a doubtful snapshot.
doubts() {
	local backups
	backups=$(count_backups)
	ends 11 'run app/backup --yes' "$@"
	names "$screen" "backup=$(find_newest doubtful)"
	same "$backups" count_backups
}

# Prints the first command that gives a decision, without the program and the site.
find_next() {
	said "$screen" | sed -e ':more' -e '/\\$/ { N; s/\\\n */ /; b more' -e '}' |
		grep -m 1 -oP 'quorate \K(repair|resume|run) .*--(approve|done|attest|discard) .*' | sed 's/ --site [^ ]*//' | grep .
}
find_manual_step() { said "$screen" | grep -m 1 -oP -- '--done \S+' | sed 's/.*/resume last & --yes/'; }

# follow_to STATUS: types the printed commands while quorate asks for a decision.
follow_to() {
	local line
	for _ in 1 2 3 4; do
		[[ $(status_of "$screen") = 5 ]] && line=$(find_next || find_manual_step) && [[ $line ]] || break
		ends "$1" "$line" >/dev/null || true
	done
	exits "$screen" "$1"
}

# wrap_restic: the input runs before each call of restic on node1. The last pass of a backup has run= in its arguments.
wrap_restic() {
	{ echo '#!/bin/sh'; cat; echo 'exec /usr/bin/restic "$@"'; } | on node1 'install /dev/stdin /usr/local/sbin/restic'
}

use_lab_ssh() {
	mkdir -p "$QUORATE_LAB/bin"
	printf '#!/bin/sh\nexec /usr/bin/ssh -F %s/ssh_config "$@"\n' "$QUORATE_LAB" | install /dev/stdin "$QUORATE_LAB/bin/ssh"
	ln -sf "$QUORATE" "$QUORATE_LAB/bin/quorate"
	PATH=$QUORATE_LAB/bin:$PATH
}

list_objects() { on "$1" 'docker ps -aq; docker volume ls -q; docker network ls -q; docker images -aq' | sort; }
keeps_secrets() {
	run -1 grep -raE "$RESTIC_PASSWORD|the-token-of-the-shop" "$QUORATE_LAB"/journal.db* "$BATS_FILE_TMPDIR"/*.out
}
