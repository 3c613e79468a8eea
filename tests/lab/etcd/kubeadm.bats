#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# runbooks/etcd under kubeadm: static pods of a real kubelet, and a real kube-apiserver. kubeadm/install describes the hosts.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../clusters

files=$BATS_TEST_DIRNAME/kubeadm
manifest=/etc/kubernetes/manifests/etcd.yaml

setup_file() {
	local said
	WHY_NOT=$("$root/tests/lab/missing" "$QUORATE")
	[[ $WHY_NOT ]] || said=$("$files/programs") || WHY_NOT=$said
	export WHY_NOT
	[[ -z $WHY_NOT ]] || return 0
	hosts_up 3 containerd ctr runc
	[[ -z $WHY_NOT ]] || return 0
	"$files/install"
	cat >>"$QUORATE_LAB/site.yaml" <<-END
		clusters:
		  control: { system: etcd, members: "\${{ site.groups.hosts }}", with: { layout: kubeadm, backups: $QUORATE_LAB/backups } }
	END
	"$lab" save
}
setup() {
	lab_need
	"$lab" reset
	rm -rf "$QUORATE_LAB/backups" # a backup of an earlier test can have more writes than the saved disks
	until_ 60 is_healthy
}
teardown() { hosts_evidence; }
teardown_file() { lab_close; }

api() { on node1 kubectl --kubeconfig /etc/kubernetes/super-admin.conf --request-timeout 10s "$@"; }
is_healthy() {
	local node
	for node in $(hosts); do on "$node" sh <"$files/drills/members.sh" || return; done
	api get --raw /readyz
}
runs() { quorate_as run run --yes "$@" && exits run 0; }
diagnosis_is() { quorate_as diagnose diagnose && exits diagnose "$1"; }

@test "a healthy control plane is ready for a recovery, without the programs of etcd on the hosts" {
	same '' each 'command -v etcd etcdctl etcdutl || true'
	diagnosis_is 0
	runs etcd/backup
	checks_live 1
	has_problem no-founder node1
	checks_live 0 --accept-risk no-founder
}

@test "diagnose reports a copy of the manifest that the kubelet can run" {
	on node2 cp "$manifest" "$manifest.bak"
	diagnosis_is 1
	says diagnose 'etcd.yaml.bak'
}

@test "a replaced member keeps a moved data folder, and survives a new manifest from kubeadm and a power cut" {
	local before
	on node3 "systemctl stop kubelet; kill -KILL \$(pidof etcd); sed -i 's|path: /var/lib/etcd\$|path: /srv/etcd|' $manifest
		mv /var/lib/etcd /srv/etcd; systemctl start kubelet"
	until_ 60 is_healthy
	before=$(on node3 "grep -v initial-cluster $manifest")
	runs etcd/replace --input node=node3
	same "$before" on node3 "grep -v initial-cluster $manifest"
	on node3 'ls /srv/etcd/member/wal /srv/etcd/member.before-*/wal && test ! -e /var/lib/etcd'

	runs etcd/replace --input node=node1
	# `kubeadm upgrade` finds etcd through the pod in the API, and writes the manifest like this phase.
	until_ 60 same Running api get pod -n kube-system etcd-cp-1 -o 'jsonpath={.status.phase}'
	on node1 kubeadm init phase etcd local --config /etc/kubernetes/kubeadm.yaml
	"$lab" kill node1 node2 node3
	"$lab" start node1 node2 node3
	until_ 60 is_healthy
}

@test "one member is lost" { drill "$files/outage.drill.yaml" --case 'one member'; }
@test "two members are lost" { drill "$files/outage.drill.yaml" --case two; }
@test "all members are lost, and a watcher notices the restore" { drill "$files/outage.drill.yaml" --case 'all members'; }
