#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016,SC2034
# The system runbooks/redis with installations that it must leave alone.

bats_require_minimum_version 1.5.0
load ../scenario
load ../hosts
load ../journey
load ../crash
load ../primary
load redis

@test "a port that no unit has does not select the only server" {
	sed -i 's/^    # with:.*/    with: { port: 6380 }/' "$QUORATE_SITE"
	crash node2
	type_in 'quorate diagnose'
	names "$screen" 'port 6380'
	says_not "$screen" redis/rejoin
}

# is_left_to MANAGER ROLES
is_left_to() {
	type_in 'quorate diagnose'
	exits "$screen" 1
	names "$screen" "$1"
	says_not "$screen" redis/failover
	refused managed "$2" --input new=node2
	names "$screen" "$1"
}

@test "Sentinel is noticed while the primary is down" {
	printf '%s\n' "sentinel monitor lab $(address_of node1) 6379 2" "sentinel auth-pass lab \"$REDISCLI_AUTH\"" |
		on node3 'cat >/run/sentinel.conf; systemd-run --quiet redis-server /run/sentinel.conf --sentinel'
	until_ 30 eval 'cli node2 client list | grep name=sentinel-'
	lose_primary_now
	is_left_to Sentinel 'down alone alone'
}

@test "a server of Redis Cluster is noticed while it runs, and while it is down" {
	lose_primary_now
	on node1 "echo 'cluster-enabled yes' >>/etc/redis/redis.conf"
	is_left_to 'Redis Cluster' 'down alone alone'
	on node1 "systemctl reset-failed; systemctl start $unit"
	diagnoses redis.managed_elsewhere
	names findings 'Redis Cluster'
}

@test "a server in a container is refused while it runs, and while it is stopped" {
	local step
	on node3 "systemctl disable --now $unit; systemctl start docker"
	on node3 "cd \$(mktemp -d) && ln -s usr/lib usr/lib64 . && tar -c . | docker import - empty"
	on node3 "docker run -d --name cache --network host -v /usr:/usr:ro empty" \
		"/usr/bin/redis-server --replicaof $(address_of node1) 6379"
	for step in true 'docker stop cache'; do
		on node3 "$step"
		type_in 'quorate check --live'
		exits "$screen" 1
		says "$screen" 'container'
		type_in 'quorate run redis/rejoin --input node=node3'
		exits "$screen" 4
		says "$screen" 'container'
	done
	same inactive on node3 "systemctl is-active $unit || true"
}

@test "a role in the unit's command line prevents only the promotion of this member" {
	local server='/usr/bin/redis-server /etc/redis/redis.conf --supervised systemd --daemonize no'
	printf '%s\n' '[Service]' ExecStart= "ExecStart=$server --replicaof $(address_of node1) 6379" |
		on node2 "install -D /dev/stdin /etc/systemd/system/$unit.service.d/role.conf; systemctl daemon-reload"
	lose_primary_now
	refuses role redis/failover --input new=node2
	refusal_names daemon-reload replicaof
	type_in 'quorate run redis/failover --input new=node3'
	exits "$screen" 0
	same 'down alone primary' roles
}

@test "check --live names what a restart would change" {
	local config=/etc/redis/redis.conf text
	printf '%s\n' "include $config" 'port 6380' 'dbfilename other.rdb' 'appendonly no' |
		on node1 'cat >/etc/redis/redis-other.conf; systemctl enable --quiet redis-server@other'
	printf '%s\n' '[Service]' "ExecStartPre=+/bin/cp /etc/redis/template $config" |
		on node2 "install -D /dev/stdin /etc/systemd/system/$unit.service.d/copy.conf; systemctl daemon-reload"
	on node3 "printf '%s\n' 'bind 127.0.0.1' 'include /etc/redis/gone.conf' 'dir /tmp' >>$config"
	sed -i "s/^    # with:.*/    with: { unit: $unit }/" "$QUORATE_SITE"
	type_in 'quorate check --live'
	exits "$screen" 1
	for text in "also reads $config" "node2 writes $config" 'change bind' 'with /tmp' 'gone.conf is missing'; do
		same 1 eval "said $screen | tr -s ' \n' ' ' | grep -oF '$text' | wc -l"
	done
	names "$screen" redis-server@other.service
}

@test "a member that starts as a primary against its file is fenced again" {
	printf '%s\n' '[Service]' 'ExecStartPre=+/bin/sed -i /^replicaof/d /etc/redis/redis.conf' |
		on node3 "install -D /dev/stdin /etc/systemd/system/$unit.service.d/edit.conf; systemctl daemon-reload"
	type_in 'quorate run redis/rejoin --input node=node3'
	exits "$screen" 1
	step_ended start.start_replica failed
	names "$screen" 'fenced it again'
	same 'primary replica down' roles
}

@test "a unit that never hears from its server does not block a rejoin" {
	printf '%s\n' '[Service]' TimeoutStartSec=infinity ExecStart= \
		'ExecStart=/usr/bin/redis-server /etc/redis/redis.conf --supervised no --daemonize no --include /etc/redis/role.conf' |
		on node3 "install -D /dev/stdin /etc/systemd/system/$unit.service.d/silent.conf; systemctl daemon-reload"
	on node3 "echo 'replicaof no one' >/etc/redis/role.conf"
	type_in 'quorate run redis/rejoin --input node=node3'
	exits "$screen" 0
	led_by node1
	same "replicaof $(address_of node1) 6379" on node3 cat /etc/redis/role.conf
}

@test "a server that a person has started with its own file is not sent to the package's unit" {
	on node3 "systemctl disable --now $unit; mkdir /opt/data; sed 's,^dir .*,dir /opt/data,' /etc/redis/redis.conf >/opt/own.conf"
	on node3 'systemd-run --quiet --scope redis-server /opt/own.conf --daemonize yes'
	until_ 20 led_by node1
	type_in 'quorate check --live'
	names "$screen" 'without a systemd'
	says_not "$screen" 'systemctl start'
	type_in 'quorate diagnose'
	says "$screen" /opt/own.conf
}

@test "the printed command moves a server that root has started into its unit" {
	local command
	on node3 "systemctl disable --now $unit; rm /var/log/redis/*; echo 'appendonly yes' >>/etc/redis/redis.conf"
	on node3 'systemd-run --quiet --scope redis-server /etc/redis/redis.conf'
	until_ 20 led_by node1
	cli node1 config set min-replicas-to-write 1
	cli node1 config set appendonly no
	type_in 'quorate check --live -v'
	names "$screen" 'node3 boots' 'node2: min-replicas-to-write 1' 'only append-only files'
	command=$(said "$screen" | tr -s ' \n' ' ' | grep -oE "chown [^;]*; systemctl enable --now $unit" | head -n 1)
	cli node3 shutdown save
	on node3 "$command"
	until_ 20 led_by node1
}
