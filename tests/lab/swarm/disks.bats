#!/usr/bin/env bats
# shellcheck disable=SC2154
# An engine starts without its data, on the mount point of a missing disk or in a second data root.

bats_require_minimum_version 1.5.0
load ../scenario
load ../journey

setup_file() {
	lab_claim "$QUORATE"
	[[ -z $WHY_NOT ]] || return 0
	lab_up 3 --ssh
	deploy_stack node2
}
teardown_file() { lab_close; }
setup() {
	lab_need
	rest_depends
}
teardown() {
	[[ -z ${VERBOSE-} || -z ${BATS_TEST_COMPLETED-} ]] || tail -n +1 "$BATS_FILE_TMPDIR"/*.out >&3
	lab_evidence
}

data_of() { echo "$QUORATE_LAB/$1/data"; }
node_ids() { for node in node1 node2 node3; do swarm_of "$node" .NodeID; done; }
is_forced() { "$lab" changes | grep /swarm/init; }

# boot_without_disk NODE...: after a power cut, the engines start on an empty folder. Their data is in data.disk.
boot_without_disk() {
	local node
	"$lab" kill "$@"
	for node; do mv "$(data_of "$node")"{,.disk} && mkdir "$(data_of "$node")"; done
	"$lab" start "$@"
}

# add_to_fstab OPTIONS NODE...
add_to_fstab() {
	local node
	for node in "${@:2}"; do
		"$lab" ssh "$node" "echo '$(data_of "$node").disk $(data_of "$node") none bind,$1 0 0' >/etc/fstab"
	done
}

# A node's mounts end with its power, so the tests put the data back for good. One node reboots at a time, because the overlay
# can stay broken after a power cut of two managers (seen with Docker Engine 28.5.2).
put_disk_back() {
	local node
	for node; do
		"$lab" kill "$node"
		rm -r "$(data_of "$node")" && mv "$(data_of "$node")"{.disk,}
		"$lab" start "$node"
		until_ 90 docker_on "$node" node ls
	done
	until_ 90 recovered 3
}

mount_as_printed() { "$lab" ssh "$1" "$(said repair | tr -s ' \n' ' ' | grep -oP "$1 \(\Kmount [^)]+" | head -n 1)"; }

@test "a disk with noauto, a disk elsewhere and the folder of a removed snap are no fault" {
	"$lab" ssh node3 "printf '%s\n' '/dev/old $(data_of node3) ext4 noauto' '/dev/usb /mnt/usb ext4 nofail' >/etc/fstab
		mkdir -p /opt/docker && cp -a $(data_of node3)/swarm /opt/docker"
	diagnoses '!swarm.data_elsewhere'
	exits findings 0
	completes swarm/reset-node --input nodes=node3
	"$lab" ssh node3 'rm -r /etc/fstab /opt/docker'
	recovered 3
}

@test "after the mount of two missing disks, a restart brings the quorum and the database back" {
	ids=$(node_ids)
	boot_without_disk node2 node3
	add_to_fstab nofail node2 node3
	until_ 60 no_quorum node1
	"$lab" mark
	quorate_as forced run swarm/recover-quorum --yes
	exits forced 5
	names forced '--attest node2,node3' 'not mounted'
	quorate_as repair repair --yes
	exits repair 5
	mount_as_printed node2
	mount_as_printed node3
	quorate_as repair repair --yes
	exits repair 0
	run ! is_forced
	same "$ids" node_ids
	recovered 3
	put_disk_back node2 node3
}

@test "a manager with a mount unit is not replaced, and swarm/restart loads its state" {
	ids=$(node_ids)
	boot_without_disk node3
	"$lab" ssh node3 "printf '[Mount]\nWhere=%s\n' $(data_of node3) >/etc/systemd/system/data.mount"
	until_ 60 diagnoses swarm.data_elsewhere swarm.manager_unavailable '!swarm.stale_record'
	names findings data.mount
	refuses can-reset swarm/reset-node --input nodes=node3
	add_to_fstab nofail node3 # these nodes have no systemd
	"$lab" ssh node3 "mount --bind $(data_of node3){.disk,}"
	diagnoses swarm.engine_stopped '!swarm.stale_record' '!swarm.data_elsewhere'
	completes swarm/restart --input nodes=node3
	same "$ids" node_ids
	recovered 3
	put_disk_back node3
}

@test "a Raft log in another data root needs an attestation" {
	boot_without_disk node2 node3
	for node in node2 node3; do "$lab" ssh $node "mkdir /opt/docker && mount --bind $(data_of $node).disk /opt/docker"; done
	until_ 60 no_quorum node1
	diagnoses swarm.data_elsewhere
	names findings /opt/docker
	quorate_as forced run swarm/recover-quorum --yes
	exits forced 5
	put_disk_back node2 node3
}

@test "disks that return after a force do not revive the old swarm, and the database gets its data back" {
	boot_without_disk node2 node3
	add_to_fstab nofail node2 node3
	until_ 60 no_quorum node1
	quorate_as forced run swarm/recover-quorum --attest node2,node3 --input grace=1s --input replacements=1s --yes
	exits forced 11
	same inactive swarm_of node2 .LocalNodeState
	for node in node2 node3; do "$lab" ssh $node mount "$(data_of $node)"; done
	diagnoses swarm.old_state
	refuses can-restart swarm/restart --input nodes=node2
	quorate_as repair repair --approve swarm/reset-node
	exits repair 0
	recovered 3
	ls "$(data_of node2).disk"/swarm.quorate-*/raft/wal*/*.wal
}

@test "the only manager keeps the lock of the run while it restarts on its disk" {
	lab_up 1 --ssh
	"$lab" service web 1
	boot_without_disk node1
	add_to_fstab nofail node1
	quorate_as repair repair --yes
	exits repair 1
	names_not repair 'need a new swarm' swarm/restore
	mount_as_printed node1
	quorate_as repair repair --yes
	exits repair 0
	until_ 30 tasks_run web 1
	same "" docker_on node1 volume ls -q
}

@test "no restore ends a new swarm while the old one is intact in another data root" {
	mkdir "$QUORATE_LAB/backups"
	echo 'backups: { folder: backups }' >>"$QUORATE_LAB/site.yaml"
	file=$QUORATE_LAB/backups/night.tgz
	completes swarm/backup --input "file=$file" --input outage=true --accept-risk swarm.held_quorum
	"$lab" kill node1
	mv "$(data_of node1)"{.disk,.old} && rm -r "$(data_of node1)"
	"$lab" start node1
	"$lab" ssh node1 ": >/etc/fstab && mkdir /opt/docker && mount --bind $(data_of node1).old /opt/docker"
	docker_on node1 swarm init --advertise-addr "$(address_of node1)"
	diagnoses swarm.replaced
	names findings /opt/docker
	quorate_as run run swarm/restore --input "file=$file" --yes
	exits run 4
	names run /opt/docker
}

@test "after a new swarm on the mount point, the advice leads to the old swarm on the disk" {
	lab_up 2 --workers 1 --ssh
	"$lab" service web 2
	boot_without_disk node1
	add_to_fstab nofail node1
	docker_on node1 swarm init --advertise-addr "$(address_of node1)"
	"$lab" ssh node1 mount "$(data_of node1)"
	quorate_as repair repair --yes
	exits repair 1
	names repair 'stop Docker on node1'
	"$lab" ssh node1 "systemctl stop docker.socket docker; test $(data_of node1) -ef $(data_of node1).disk ||
		mount $(data_of node1); systemctl start docker"
	until_ 90 tasks_run web 2
}
