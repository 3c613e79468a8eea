# shellcheck shell=bash disable=SC2154,SC2034
# draw.sh: chooses the traits and the fault of a trial. The choice depends only on the seed and on the files in $system
# and in hardening/.

set_size=12    # each run of so many seeds covers all traits and faults
most_traits=4
first_hardened_seed=1000
first_userland_seed=100000
hardened_set_size=2 # an even seed and its successor cover all traits of the hosts

list_names() { basename -s .sh "$system/$1"/*.sh | LC_ALL=C sort; }

# read_field TRAIT NAME: prints the value of a line NAME=VALUE.
read_field() { sed -n "s/^$2=//p" "$system/traits/$1.sh" | tr -d "'"; }

# next_number LIMIT: sets `number` below LIMIT. The sequence of $RANDOM differs between versions of bash.
next_number() {
	generator=$(((generator * 1103515245 + 12345) % 2147483648))
	number=$((generator / 65536 % $1))
}

# Adds a trait, unless the trial is full or has a trait of the same group.
add_trait() {
	local other group word
	((${#traits[@]} < most_traits)) || return 0
	group=$(read_field "$1" group)
	for other in "${traits[@]}"; do
		[[ $other != "$1" ]] || return 0
		for word in $group; do
			[[ " $(read_field "$other" group) " != *" $word "* ]] || return 0
		done
	done
	traits+=("$1")
}

list_hardening() { basename -s .sh "$here"/hardening/*.sh | LC_ALL=C sort; }

# The other traits of the hosts need sshd with PAM, or the options of the classic sudo.
draw_userland() {
	local userlands=(rust busybox)
	hardening=("userlands/${userlands[$1 % 2]}")
	(($1 / 2 % 2 == 0)) || hardening+=(sudo-password)
}

# Each pair of seeds divides the traits of the hosts in another way.
draw_hardening() {
	local trait generator=$(($1 / hardened_set_size)) number
	hardening=()
	if (($1 < first_hardened_seed && $1 % 3 == 2)) && grep -qx has_fences=yes "$system/installation.sh"; then
		hardening=(userlands/systemd)
	fi
	(($1 >= first_hardened_seed)) || return 0
	if (($1 >= first_userland_seed)); then
		draw_userland "$1"
		return
	fi
	for trait in $(list_hardening); do
		next_number $hardened_set_size
		((number != $1 % hardened_set_size)) || hardening+=("$trait")
	done
}

# deal PLACE TRAIT...: sets `traits` for this place in a set of seeds. A trait whose group is taken there goes to the next place.
deal() {
	local hands=() i=0 place trait
	for trait in "${@:2}"; do
		for ((place = i++; place < i + set_size; place++)); do
			read -ra traits <<<"${hands[place % set_size]-}"
			add_trait "$trait"
			[[ ${traits[-1]} != "$trait" ]] || { hands[place % set_size]=${traits[*]}; break; }
		done
	done
	read -ra traits <<<"${hands[$1]-}"
}

# draw SEED: sets `traits`, `hardening`, `fault` and `remedies` (yes or no).
draw() {
	local all faults i generator=$(($1 % 2147483648)) number round=$(($1 / set_size))
	mapfile -t all < <(list_names traits)
	mapfile -t faults < <(list_names faults)
	deal $(($1 % set_size)) "${all[@]}"
	for i in 1 2 3; do
		next_number ${#all[@]}
		add_trait "${all[number]}"
	done
	# Each round shifts a short list against the traits. The shift omits a seed's fault, so a long list has none.
	i=$((${#faults[@]} * 2 <= set_size ? $1 + round : $1))
	fault=${faults[i % ${#faults[@]}]}
	draw_hardening "$1"
	remedies=yes
	((($1 + round) % 4 != 3)) || remedies=no
}
