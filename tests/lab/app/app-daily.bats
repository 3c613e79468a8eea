#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# All applications of a machine: new site, the jobs of cron, and one repair.

bats_require_minimum_version 1.5.0
load ../scenario
load app

projects=(blog my-wiki app 2fa redis)

# start_project NAME [VOLUMES]
start_project() {
	on node1 "mkdir -p /var/tmp/$1; cat >/var/tmp/$1/compose.yaml" <<-END
		services: { web: { image: tool, init: true, restart: always, command: sleep 9999, volumes: [${2-"'data:/notes'"}] } }
		volumes: { data: {} }
	END
	folder=/var/tmp/$1 compose node1 up -d
	(($# > 1)) || on node1 "docker exec $1-web-1 sh -c 'echo $1 >/notes/text'"
}
start_projects() {
	local name
	import_images node1 shop
	docker_on node1 import "$QUORATE_LAB/shop.tar" tool >/dev/null # without a VOLUME
	for name; do start_project "$name"; done
}
read_notes() { local name; for name in "${@:2}"; do on "$1" "docker exec $name-web-1 cat /notes/text"; done | xargs; }

# Prints the steps of `new site` as a script, with the edits of a person. The input is its output.
follow_steps() {
	echo "set -e; cd $1; export XDG_STATE_HOME=\$PWD/state"
	echo "sed -i 's,^  repository: .*,  repository: $repository,' site.yaml; sed -i \"s/''/'$RESTIC_PASSWORD'/\" restic.env"
	sed -nE "s,REPOSITORY,$repository,; s/^     (0 [0-9] \* \* . )?//p"
}

@test "new site finds each project, its steps work, and one repair brings all back" {
	use_lab_ssh
	start_projects "${projects[@]}"
	start_project stateless ''
	on node1 'docker run -d --name loose -v loose:/x tool sleep 9999'
	rm -r "$repository"
	export SITE=$BATS_TEST_TMPDIR/home/site.yaml
	quorate new site "${SITE%/*}" --from "ssh://root@$(address_of node1)$QUORATE_LAB/node1/docker.sock" >"$BATS_TEST_TMPDIR/steps"
	tr -s ' \n' ' ' <"$BATS_TEST_TMPDIR/steps" | grep -q 'no backup has it: loose.*no cluster: stateless'
	ends 0 diagnose repository
	follow_steps "${SITE%/*}" <"$BATS_TEST_TMPDIR/steps" >"$BATS_TEST_TMPDIR/script"
	sh "$BATS_TEST_TMPDIR/script" </dev/null >"$BATS_TEST_TMPDIR/said" 2>&1
	same '  my_wiki ok' eval "tail -n 5 $BATS_TEST_TMPDIR/said | grep my_wiki | sed 's/i  */i /'" # cron has printed nothing
	same 5 count_backups # the prune has deleted the first ones of the day
	git -C "${SITE%/*}" check-ignore -q restic.env

	start_project later
	ends 0 'check --live' 'later on node1' loose
	ends 0 'new site --update' 'added later'
	ends 0 'new site --update' 'no new application'
	ends 0 'run app/backup --cluster later --yes --quiet'
	same '' said "$screen"

	lose node1
	sed -i "s/^nodes:/&\n  node2: { ssh: root@$(address_of node2), address: $(address_of node2), groups: [apps] }/" "$SITE"
	ends 2 'repair --yes --discard node1' --cluster
	ends 5 repair
	ends 0 "$(find_next)"
	same "${projects[*]} later" read_notes node2 "${projects[@]}" later
}

@test "a machine backs itself up without ssh, and another one replaces it" {
	start_projects blog notes
	rm -r "$repository"
	for node in node1 node2; do on "$node" 'install -D /dev/stdin /var/tmp/bin/quorate' <"$QUORATE"; done
	inside() { on "$1" "export PATH=/var/tmp/bin:\$PATH XDG_STATE_HOME=/var/tmp/state; ${*:2}"; }
	inside node1 "quorate new site /var/tmp/home --from unix://$QUORATE_LAB/node1/docker.sock" >"$BATS_TEST_TMPDIR/steps"
	follow_steps /var/tmp/home <"$BATS_TEST_TMPDIR/steps" | inside node1 'cat >/var/tmp/script; sh /var/tmp/script </dev/null'
	same 2 count_backups
	on node1 'tar -C /var/tmp -c --exclude state home' | on node2 'tar -C /var/tmp -x'
	run -4 inside node2 'cd /var/tmp/home; quorate run app/backup --all-clusters --yes'
	same 2 count_backups

	lose node1
	on node2 "sed -i 's/^nodes:/&\n  node2: { local: true, address: $(address_of node2), groups: [apps] }/' /var/tmp/home/site.yaml"
	run -5 inside node2 'cd /var/tmp/home; quorate repair'
	[[ $(xargs -d '\n' <<<"$output" | tr -s ' ') = *'this machine is called node2'* ]]
	[[ $output = *node1:untried* ]]
	inside node2 'cd /var/tmp/home; quorate repair --approve app/restore --attest node1:untried --discard node1'
	same 'blog notes' read_notes node2 blog notes
}

@test "the discard of a whole machine needs its loss" {
	start_projects blog notes
	sed -i '/^clusters:/,$d' "$QUORATE_LAB/site.yaml"
	echo "clusters: { blog: &app { system: app, members: [node1], with: { repository: '$repository',
	  credentials: { from: 'file:restic.env' } } }, notes: *app }" | tr -d '\t' >>"$QUORATE_LAB/site.yaml"
	ends 0 'run app/backup --all-clusters --yes'
	on node1 'docker exec blog-web-1 sh -c "echo newer >/notes/text"; docker rm -f notes-web-1; docker volume rm notes_data'
	folder=/var/tmp/notes compose node1 up -d
	on node1 'docker exec notes-web-1 sh -c "echo newer >/notes/text"'
	quorate_as alive repair --approve app/restore --attest node1 --discard node1
	same 'newer newer' read_notes node1 blog notes
}

@test "cron hears once of a new lack, and a wrong project lists the right ones" {
	start_plain_shop node1
	ends 0 'run app/backup --yes --quiet'
	same '' said "$screen"
	in_web node1 'dd if=/dev/zero of=/large bs=1M count=25'
	ends 0 'run app/backup --yes --quiet' 'outside its mounts'
	in_web node1 'dd if=/dev/zero of=/large bs=1M count=30'
	ends 0 'run app/backup --yes --quiet'
	same '' said "$screen"
	ends 0 'run app/list' 'the 30 MB that web' nothing 'not tested'
	use_site node1 'project: shpo'
	ends 1 diagnose 'the machine has shop'
}
