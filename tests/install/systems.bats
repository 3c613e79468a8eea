#!/usr/bin/env bats
# shellcheck disable=SC2154,SC2016
# Builds quorate for musl and for arm64, and on systems with other tools or without the libraries. -O0 saves time.

load install

compiler=$(command -v "$("$root/interp/packaging/libraries" cc)")

setup_file() { copy_sources "$BATS_FILE_TMPDIR/sources"; }
setup() { cd "$BATS_FILE_TMPDIR/sources" || return; }

# works PROGRAM-WORD...: the program rehearses like the normal one, and runs real commands.
works() {
	local demo=(repair -w swarm/worlds/lost-quorum --approve swarm/recover-quorum --attest 'node2,node3') folder=$BATS_TEST_TMPDIR
	same "$("$QUORATE" "${demo[@]}" </dev/null)" "$@" "${demo[@]}" </dev/null
	cat >"$folder/book.yaml" <<-END
		steps:
		  - { id: each, for_each: [1, 2, 3], parallel: 3, cwd: $folder, shell: 'echo "\$N" >>numbers', env: { N: "\${{ item }}" } }
		  - { id: sorted, command: [sort, $folder/numbers] }
		  - { copy: { content: "\${{ steps.sorted.outputs.stdout }}", dest: $folder/copy } }
		  - { shell: exit 3 }
	END
	run -1 "$@" run "$folder/book.yaml" --yes --store "sqlite:$folder/journal.db"
	[[ $output = *'status 3'* ]]
	same $'1\n2\n3' cat "$folder/copy"
}

# with_programs FOLDER NAME...: links these programs of the machine into the folder.
with_programs() {
	local name
	mkdir -p "$1"
	for name in "${@:2}"; do
		if [[ $name = gcc ]]; then ln -sf "$compiler" "$1/gcc"; else ln -sf "$(PATH=/usr/bin command -v "$name")" "$1/$name"; fi
	done
}

need_userland() {
	need_namespaces
	userland=$("$root/tests/lab/userlands")
}

@test "with musl, BusyBox and Fedora's name for Lua, make builds and installs a working program" {
	[[ $compiler = */gcc* ]] || skip 'musl-gcc needs GCC 16'
	need_userland
	libraries=$("$root/tests/install/musl")
	bin=$BATS_TEST_TMPDIR/bin
	mkdir "$bin"
	"$userland/usr/bin/busybox" --install -s "$bin"
	with_programs "$bin" make musl-gcc gcc as ld ar pkg-config
	REALGCC=gcc PATH=$bin PKG_CONFIG_LIBDIR=$libraries/lib/pkgconfig \
		make SHELL="$bin/sh" CC=musl-gcc CFLAGS=-O0 WERROR=1 install PREFIX="$BATS_TEST_TMPDIR/usr"
	readelf -l "$BATS_TEST_TMPDIR/usr/bin/quorate" | grep ld-musl
	works "$BATS_TEST_TMPDIR/usr/bin/quorate"
}

@test "the portable file for arm64 works" {
	make portable ARCH=arm64 CFLAGS=-O0 WERROR=1
	readelf -h build/portable-arm64/quorate | grep AArch64
	works qemu-aarch64 "$PWD/build/portable-arm64/quorate"
}

@test "a missing library stops make, which prints the command of the system's package manager" {
	bin=$BATS_TEST_TMPDIR/bin
	with_programs "$bin" make gcc as ar pkg-config awk find xargs sed tr ls sort nproc grep id
	mkdir "$BATS_TEST_TMPDIR/pc"
	cp "$(pkg-config --variable=pcfiledir lua5.4)"/*.pc "$BATS_TEST_TMPDIR/pc"
	rm "$BATS_TEST_TMPDIR"/pc/{lua*,jansson}.pc
	printf '%s\n' 'Name: Lua' 'Description: Lua' 'Version: 5.3.6' >"$BATS_TEST_TMPDIR/pc/lua.pc"
	for command in 'pacman -S' 'apk add' 'dnf install'; do
		ln -s /bin/false "$bin/${command% *}"
		for target in all deps; do
			run -2 env PATH="$bin" PKG_CONFIG_LIBDIR="$BATS_TEST_TMPDIR/pc:/usr/share/pkgconfig" make "$target"
			# Parallel jobs of make can print before this.
			[[ $output = *'missing: Lua 5.4, jansson.'*$'\n'"    $command "* ]]
		done
	done
}

@test "an old compiler stops make, which names the versions, and is not its choice" {
	cd "$BATS_TEST_TMPDIR"
	mkdir bin
	printf '%s\n' '#!/bin/sh' 'exec clang-22 -U__clang_major__ -D__clang_major__=21 "$@"' >bin/gcc
	chmod +x bin/gcc
	run -2 make -C "$BATS_FILE_TMPDIR/sources" CC="$PWD/bin/gcc"
	[[ $output = *'missing: GCC 16 or clang 22.'* ]]
	run -0 env PATH="$PWD/bin:$PATH" "$root/interp/packaging/libraries" cc
	[[ $output != gcc ]]
}

@test "with another version of Lua, the advice for dnf does not repeat lua-devel" {
	cd "$BATS_TEST_TMPDIR"
	with_programs bin gcc as ar pkg-config awk find xargs sed tr
	ln -s /bin/false bin/dnf
	mkdir pc
	cp "$(pkg-config --variable=pcfiledir lua5.4)"/*.pc pc
	rm pc/lua*.pc
	check=(env PATH="$PWD/bin" CC=gcc PKG_CONFIG_LIBDIR=pc:/usr/share/pkgconfig "$root/interp/packaging/libraries" check)
	run -1 "${check[@]}"
	[[ ${lines[2]} = *'dnf install'*lua-devel* ]]
	printf '%s\n' 'Name: Lua' 'Description: Lua' 'Version: 5.5.0' >pc/lua.pc
	run -1 "${check[@]}"
	[[ $output = *'version 5.5.0'*'container image'* && $output != *'dnf install'* ]]
	rm pc/jansson.pc
	run -1 "${check[@]}"
	[[ ${lines[2]} = *jansson-devel* && ${lines[2]} != *lua-devel* && $output = *'version 5.5.0'* ]]
}

@test "make finds Lua 5.4 under each usual name" {
	cd "$BATS_TEST_TMPDIR"
	for name in lua lua54 lua-5.4 lua5.4; do
		printf '%s\n' 'Name: Lua' 'Description: Lua' 'Version: 5.4.8' >"$name.pc"
		same $name env PKG_CONFIG_LIBDIR=. "$root/interp/packaging/libraries" lua
	done
}

@test "with the Rust coreutils of Debian stable and testing, make install works twice" {
	for suite in stable testing; do
		QUORATE_USERLANDS_SUITE=$suite need_userland
		for _ in 1 2; do
			PATH=$userland/usr/lib/cargo/bin/coreutils:$PATH make -C "$root" -o build/quorate install PREFIX="$BATS_TEST_TMPDIR/$suite"
		done
		make -C "$root" -o build/quorate install PREFIX="$BATS_TEST_TMPDIR/own"
		diff -r "$BATS_TEST_TMPDIR"/{own,"$suite"}
	done
}
