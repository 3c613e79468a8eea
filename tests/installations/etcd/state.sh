# shellcheck shell=bash disable=SC2154
# Each kind of state of etcd: https://etcd.io/docs/v3.5/learning/api/. With api=2, the v3 store stays empty on purpose.

seed_state() {
	local lease
	if ((api == 2)); then store_key node1 /seed/name Ada; return; fi
	lease=$(kv node1 lease grant 900000 | cut -d ' ' -f 2)
	kv node1 "put /seed/session cart --lease $lease && kv put /seed/name Grace && kv put /seed/name Ada"
	kv node1 'role add seed_readers && kv role grant-permission seed_readers --prefix read /seed/'
	kv node1 'user add seed_ada:secret && kv user grant-role seed_ada seed_readers'
}

# list_objects NODE KIND COMMAND: prints a line for each name that `KIND list` has.
list_objects() {
	local names name
	names=$(kv "$1" "$2 list") || return
	for name in $(grep -v '^found' <<<"$names"); do
		printf 'shared\t%s\t%s\n' "$name" "$(kv "$1" "$2 $3 $name" | sed 's/, remaining([0-9]*s)//' | tr -s '\t\n' ' ')"
	done
}

dump_state() {
	local key
	if ((api == 2)); then
		for key in $(on "$1" 'ETCDCTL_API=2 kv --no-sync ls -rp /' | grep -vE '^/keys|/$'); do
			printf 'shared\t%s\t%s\n' "$key" "$key $(read_key "$1" "$key" | tr '\t\n' '  ')"
		done
		return
	fi
	kv "$1" get "''" --prefix -w fields | awk '$1 == "\"Key\"" { key = substr($3, 2, length($3) - 2); entry = "" }
		{ entry = entry " " $0 } $1 == "\"Lease\"" && key !~ /^(\/keys\/|filler)/ { print "shared\t" key "\t" entry }' &&
		list_objects "$1" lease 'timetolive --keys' && list_objects "$1" user 'get --detail' && list_objects "$1" role get
}
