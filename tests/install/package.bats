#!/usr/bin/env bats
# shellcheck disable=SC2154
# Tests the files of the Debian package and the pre-commit hooks with the programs that read these files.

load install

setup_file() { dpkg-deb -x "$package" "$BATS_FILE_TMPDIR"; }
setup() {
	share=$BATS_FILE_TMPDIR/usr/share PATH=$BATS_FILE_TMPDIR/usr/bin:$PATH
	cd "$BATS_TEST_TMPDIR" || return
}

@test "lintian finds no errors and no warnings" { lintian --fail-on error,warning "$package"; }

@test "the manual page of each command has every line of its help" {
	commands=$(quorate --help | sed -nE 's/^  ([a-z]+) .*/\1/p')
	[[ $commands = repair* ]]
	for command in $commands; do
		MANWIDTH=1000 man -M "$share/man" quorate "$command" | tr -s ' \n' ' ' >page
		while read -r line; do
			[[ $(<page) = *"${line#usage: }"* ]] || { echo "the page of $command lacks: $line"; false; }
		done < <(quorate "$command" --help | tr -s ' ')
	done
	man -M "$share/man" quorate | grep -E '^ +130 +quorate was interrupted'
}

@test "each link of the pages leads to a file of the package" {
	cd "$share/doc/quorate"
	checked=0
	while read -r page; do
		while read -r link; do
			[[ -e $(dirname "$page")/$link ]] || { echo "$page links to the missing file $link"; false; }
			checked=$((checked + 1))
		done < <(awk '/^```/ { code = !code } !code' "$page" | sed 's/`[^`]*`//g' | grep -oP '\]\(\K(?!https?:)[^)#]+')
	done < <(find . -name '*.md')
	((checked > 100))
	grep -F '(`tests/README.md` in the sources)' README.md
}

@test "the schemas describe runbooks, tests and sites" {
	grep -q '"preconditions"' <(jq . "$share/quorate/runbook.schema.json")
	grep -q '"cases"' <(jq . "$share/quorate/test.schema.json")
	grep -q '"nodes"' <(jq . "$share/quorate/site.schema.json")
	grep -q '"leads"' <(jq . "$share/quorate/system.schema.json")
}

# completes SHELL SETUP: types incomplete commands into a shell on a terminal.
completes() {
	same $'diagnose\nplan swarm/recover-quorum\nrun x --attest\ncheck -o sarif' \
		timeout 300 zsh -f "$root/tests/install/press-tab.zsh" "$1" "$2" diagn 'plan swarm/recov' 'run x --att' 'check -o sa'
}

@test "bash finds the completions" { completes 'bash --norc' "XDG_DATA_DIRS=$share; . /usr/share/bash-completion/bash_completion"; }
@test "zsh finds the completions" { completes 'zsh -f' "fpath+=$share/zsh/vendor-completions; autoload compinit; compinit -u -D"; }
@test "zsh also loads the completions with source" { completes 'zsh -f' 'autoload compinit; compinit -u -D; source <(quorate completion zsh)'; }

@test "fish finds the completions" {
	XDG_DATA_DIRS=$share fish -c 'for line in diagn "plan swarm/recov" "run x --att" "check -o sa"; complete -C "quorate $line"; end' >offers
	same $'diagnose\nswarm/recover-quorum\n--attest\nsarif' cut -f 1 offers
}

@test "pre-commit accepts a new repository, and refuses a broken runbook" {
	git init -q hooks
	cp "$root/.pre-commit-hooks.yaml" hooks
	commit_all hooks
	quorate new site shop
	mkdir shop/runbooks/queue
	echo '{ kind: primary, command: [cat, role], leads: status == 0, follows: status == 1 }' >shop/runbooks/queue/system.yaml
	commit_all shop
	cd shop
	run -0 pre-commit try-repo ../hooks --all-files
	same 2 grep -c 'Passed$' <<<"$output"
	sed -i s/repeatable/repaetable/ runbooks/restart-service.yaml
	run -1 pre-commit try-repo ../hooks --all-files
	same 2 grep -c 'Failed$' <<<"$output"
}
