#!/usr/bin/env bats
# shellcheck disable=SC2154
# DTR has custom ports, and stores its images in the volume dtr-registry-ID. The docker client pushes an image, and pulls it after each restore.

bats_require_minimum_version 1.5.0
load ../scenario

id=00000000000a
volume=dtr-registry-$id
image=127.0.0.1:4443/admin/sleep:1 # an engine accepts any certificate from a registry at 127.0.0.1 (seen on Docker Engine 20.10.24)

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	export DOCKER_CONFIG=$BATS_FILE_TMPDIR/docker url=https://10.99.$QUORATE_LAB_NET.2:4443
	lab_up 3 --managers 1 --workers 2
	"$lab" enterprise front
	"$lab" enterprise registry node2
	"$lab" dtr node2 install --ucp-node node2 --replica-id $id --replica-http-port 8080 --replica-https-port 4443 </dev/null
	until_ 30 curl -sfk "$url/ca" -o "$QUORATE_LAB/dtr-ca.pem"
	echo "dtr: { url: \"$url\", ca: dtr-ca.pem }" >>"$QUORATE_LAB/site.yaml"
}
teardown_file() { lab_close; }
setup() { lab_need; }
teardown() { lab_evidence; }

log_in() { docker_on node2 login -u admin --password-stdin "${image%%/*}" <"$QUORATE_LAB/ucp/password"; }
ports_of() { engine_get "$1" /containers/json | jq -r '[.[] | select(.Names[0] | test("dtr-nginx")) | .Ports[].PublicPort] | unique | join(" ")'; }

# Removes the image from the engine at the end, so that each pull must download the image's layer.
can_pull() {
	until_ 30 docker_on node2 pull $image
	same pulled docker_on node2 run --rm --network none $image echo pulled
	docker_on node2 rmi $image
}

lose_database() {
	docker_on node2 ps -aq --filter name=dtr- | xargs timeout 120 "$lab" docker node2 rm -f
	docker_on node2 volume rm dtr-rethink-$id
}

@test "an image is pushed, and DTR is backed up" {
	rest_depends
	until_ 30 log_in
	docker_on node2 tag lab/sleep $image
	until_ 30 docker_on node2 push $image
	docker_on node2 rmi $image lab/sleep
	quorate_as backup run dtr/backup --input file=dtr.tar --yes
	exits backup 0
}

@test "a restore that would delete the images is refused" {
	rest_depends
	lose_database
	run ! docker_on node2 pull $image
	"$lab" mark
	quorate_as other run dtr/restore-from-backup --input file=dtr.tar --input node=node3 --yes
	exits other 4
	says other $volume
	same "" "$lab" changes
}

@test "a restore without further inputs keeps the images, the ports and the external URL" {
	rest_depends
	quorate_as restore run dtr/restore-from-backup --input file=dtr.tar --yes
	exits restore 0
	can_pull
	same "4443 8080" ports_of node2
	curl -sfk -u "admin:$(<"$QUORATE_LAB/ucp/password")" "$url/api/v0/meta/settings" | jq -e --arg url "$url" '"https://" + .dtrHost == $url'
}

@test "after the loss of the volume, the restore waits for a copy of the images, and new replicas get the same ports" {
	rest_depends
	local data=$QUORATE_LAB/node2/data
	cp -a "$data/volumes/$volume/_data/docker" "$data/copy"
	lose_database
	docker_on node2 volume rm $volume
	quorate_start copied run dtr/restore-from-backup --input file=dtr.tar --input local_images=copied --input join_on=node1,node3 --yes
	once copied 300 names copied 'docker volume create'
	docker_on node2 volume create $volume
	mv "$data/copy" "$data/volumes/$volume/_data/docker"
	quorate_end copied
	exits copied 0
	can_pull
	same "4443 8080" ports_of node3
}

@test "an unhealthy replica that has the images is not removed" {
	docker_on node2 stop dtr-rethinkdb-$id
	"$lab" mark
	quorate_as repair run dtr/repair-replicas --yes
	exits repair 4
	says repair $volume
	same "" "$lab" changes
}
