# shellcheck shell=bash disable=SC2154
# Each kind of state of Redis: https://redis.io/docs/latest/develop/data-types/. installation.sh adds a user.

seed_state() {
	local command words
	while read -r command; do
		read -ra words <<<"$command"
		ask node1 -e "${words[@]}"
	done <<-'END'
		set seed:session cart exat 4102444800
		hset seed:profile name Ada town London
		sadd seed:tags red green
		zadd seed:ranks 1.5 Ada 2 Grace
		setbit seed:bits 100 1
		pfadd seed:visitors Ada Grace
		geoadd seed:places 13.36 38.11 Palermo
		xadd seed:jobs 1-1 charge card
		xadd seed:jobs 2-1 send mail
		xadd seed:jobs 3-1 print label
		xgroup create seed:jobs workers 0
		xreadgroup group workers first count 2 streams seed:jobs >
		xack seed:jobs workers 1-1
		-n 5 set seed:other value
	END
	ask node1 -e function load $'#!lua name=seed_library\nredis.register_function("seed_answer", function() return 42 end)'
}

# read_value NODE DATABASE KEY
read_value() {
	local own=(ask "$1" -e -n "$2")
	case $("${own[@]}" type "$3") in
	string) "${own[@]}" get "$3" | sha256sum ;;
	list) "${own[@]}" lrange "$3" 0 -1 ;;
	hash) "${own[@]}" hgetall "$3" | paste - - | sort ;;
	set) "${own[@]}" smembers "$3" | sort ;;
	zset) "${own[@]}" zrange "$3" 0 -1 withscores ;;
	stream)
		"${own[@]}" xrange "$3" - +
		"${own[@]}" xinfo groups "$3" | head -n 8
		"${own[@]}" xpending "$3" workers ;;
	esac
	"${own[@]}" pexpiretime "$3"
}

dump_state() {
	local database key
	for database in $(ask "$1" -e info keyspace | sed -n 's/^db\([0-9]*\):.*/\1/p'); do
		for key in $(ask "$1" -e -n "$database" --scan | grep -vE '^(key-|probe-|stamp$)'); do
			printf 'shared\t%s\t%s\n' "$key" "$database $key $(read_value "$1" "$database" "$key" | tr -s '\t\n' ' ')"
		done
	done
	ask "$1" -e function list withcode | sed '/^$/d; s/^/shared\tseed_library\t/' &&
		ask "$1" -e acl list | awk '{ print "own\t" $2 "\t" $0 }' &&
		ask "$1" -e "${config_command:-config}" get '*' | paste - - |
		awk -F '\t' '$1 !~ /^(replica|slave)of$/ { print "own\t" $1 "\t" $1 " " $2 }'
}
