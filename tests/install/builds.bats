#!/usr/bin/env bats
# shellcheck disable=SC2154
# Builds quorate with other compilers and flags, in a folder whose name contains spaces.

load install

# builds MAKE-WORD...: builds without warnings, installs, tests and uninstalls the program.
builds() {
	cd "$BATS_TEST_TMPDIR" || return
	copy_sources "Ann's source folder"
	local make=(make -k -C "Ann's source folder" WERROR=1 "$@" "DESTDIR=$PWD/new root" PREFIX=/usr)
	"${make[@]}" install
	diff <(dpkg-deb --fsys-tarfile "$package" | tar -t | grep -vE '/$|/changelog.gz$' | sed 's/\.gz$//' | sort) <(cd "new root" && find . -type f | sort)
	"new root/usr/bin/quorate" test swarm/recover-quorum
	diff <("$QUORATE" "${rehearsal[@]}") <("new root/usr/bin/quorate" "${rehearsal[@]}")
	"${make[@]}" uninstall
	same "" find "new root" -type f
}

@test "clang builds the program, and make installs the files of the package" { builds CC=clang-22 CFLAGS=-O2; }
@test "gcc builds the program with -O3" { builds CFLAGS=-O3; }
