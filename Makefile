# This is the only Makefile of quorate. Programs and test results go to build/.
#
#   make            build/quorate                     make demo      from an empty machine to a rehearsed recovery
#   make test       the short test set                make install   PREFIX=/usr/local DESTDIR=
#   make help       the other targets and the variables

# `make` and `make install` need only a POSIX shell. The other targets need bash.
SHELL := $(or $(wildcard /bin/bash),/bin/sh)
.SUFFIXES:
.DELETE_ON_ERROR:
MAKEFLAGS += --no-builtin-rules --no-print-directory
JOBS ?= $(shell nproc)
ifeq ($(MAKELEVEL)$(filter -j%,$(MAKEFLAGS)),0)
MAKEFLAGS += -j$(JOBS)
endif

# The sources are C23, and need GCC 16 or clang 22. The fuzzers, the lint and the builds for another architecture use clang.
CLANG := clang-22
CLANG_TIDY := clang-tidy-22
USUAL_CC := $(shell interp/packaging/libraries cc)
ifeq ($(origin CC),default)
CC := $(USUAL_CC)
endif
CFLAGS ?= -O2 -g
PKG_CONFIG ?= pkg-config
OBJCOPY ?= objcopy
PREFIX ?= /usr/local
# Sanitizers, as in SAN=address,undefined. Each choice of compiler and sanitizers has its own output folder.
SAN ?=
# Folders of interp/ to compile, as in DIRS="base value".
DIRS ?= $(sort $(patsubst interp/%/,%,$(dir $(wildcard interp/*/*.c interp/*/*/*.c))))
# Selects tests by a part of their names, as in T=yaml. Unit tests and the lab accept several words: T="arena buf". `make fuzz` needs the full name.
T ?=

# --- names ---------------------------------------------------------------------------------------------------------

comma := ,
VARIANT := $(filter-out $(USUAL_CC) gcc cc,$(notdir $(lastword $(CC))))$(if $(SAN),-$(subst $(comma),-,$(SAN)))
VARIANT := $(or $(patsubst -%,%,$(VARIANT)),plain)
OUT := build/$(VARIANT)
BIN := $(if $(filter plain,$(VARIANT)),build/quorate,$(OUT)/quorate)

SRC := $(sort $(wildcard $(DIRS:%=interp/%/*.c)))
HDR := $(sort $(wildcard $(DIRS:%=interp/%/*.h)))
OBJ := $(SRC:%.c=$(OUT)/%.o)
MAIN := $(OUT)/interp/cmd/main.o
LIB := $(OUT)/libquorate.a
SCRIPTS := $(patsubst %,build/%_script.c,node start calls folders)
LIBOBJ := $(filter-out $(MAIN),$(OBJ)) $(OUT)/embedded.o $(SCRIPTS:%.c=$(OUT)/%.o)

# Files to embed in the binary: the library, the runbooks, the HTML templates, and texts for `quorate doc` and `quorate new`. The list is sorted, so that its
# order is the same on every machine.
EMBED := $(shell { find -L stdlib runbooks -type f \( -name '*.lua' -o -name '*.yaml' -o -name '*.sh' \); \
    find interp/cmd/new/skeleton -type f; \
    find runbooks/examples -type f \( -name .gitignore -o ! -name '.*' \) ! -name '*~'; \
    ls runbooks/COOKBOOK.md interp/runbook/*.yaml interp/session/*/*.yaml interp/cmd/*/*.yaml interp/ui/html/*.html \
        interp/ui/html/*.css; } 2>/dev/null | LC_ALL=C sort -u)
# Runs before format 1.7 continue with the runbooks of their release. These are embedded as stdlib/released/VERSION.
RELEASED := build/stdlib/released

UNIT_ALL := $(sort $(wildcard tests/unit/test_*.c))
UNIT_SRC := $(if $(T),$(sort $(foreach t,$(T),$(wildcard tests/unit/test_*$(t)*.c))),$(UNIT_ALL))
UNIT_BIN := $(UNIT_SRC:%.c=$(OUT)/%)
UNIT_HELP := $(patsubst %.c,$(OUT)/%.o,$(filter-out $(UNIT_ALL),$(wildcard tests/unit/*.c)))
TEST_OBJ := $(UNIT_ALL:%.c=$(OUT)/%.o) $(UNIT_HELP) $(patsubst %.c,$(OUT)/%.o,$(wildcard tests/fuzz/*.c tests/bench/*.c tests/crash/*.c tests/model/*.c tests/torture/*.c tests/engines/*.c tests/values/*.c))

# --- flags ---------------------------------------------------------------------------------------------------------

# libcurl is not in this list, because quorate is not linked with it. quorate loads libcurl at the first request.
PKGS = $(LUA_PKG) yaml-0.1 sqlite3 libuv jansson
LIBRARIES = CC='$(CC)' CPPFLAGS='$(subst ','\'',$(CPPFLAGS))' PKG_CONFIG='$(PKG_CONFIG)' interp/packaging/libraries
# make calls pkg-config only when a rule needs the flags, because `make deps` must work before pkg-config is installed.
LUA_PKG = $(eval LUA_PKG := $$(shell $$(LIBRARIES) lua))$(LUA_PKG)
PKG_CFLAGS = $(eval PKG_CFLAGS := $$(shell $(PKG_CONFIG) --cflags $(PKGS) libcurl libarchive zlib libcrypto libsodium))$(PKG_CFLAGS)
# Lua is linked statically if liblua5.4.a is installed. With the shared library, an exploration spends a tenth of its time on the overhead of calls.
PKG_LIBS = $(eval PKG_LIBS := $$(patsubst -llua5.4,$$(LUA_LIB),$$(shell $(PKG_CONFIG) --libs $(PKGS))))$(PKG_LIBS)
LUA_LIB = $(firstword $(wildcard $(shell $(PKG_CONFIG) --variable=libdir $(LUA_PKG))/liblua5.4.a) -llua5.4)

WARN := -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wformat=2 $(if $(WERROR),-Werror)
OPTIMIZED := $(filter -O1 -O2 -O3 -Os,$(CFLAGS))
HARDEN := -fPIE -fstack-protector-strong $(if $(SAN),,$(if $(OPTIMIZED),-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2))
# With -O1 and full debug information, this build takes half as long again. Reports need only the line numbers of -g1.
SANFLAGS := $(if $(SAN),-Og -g1 -fsanitize=$(SAN) -fno-sanitize-recover=all -fno-omit-frame-pointer)
BASEFLAGS := -std=gnu23 -Iinterp "-ffile-prefix-map=$$PWD=."
ALL_CFLAGS = $(BASEFLAGS) $(WARN) $(HARDEN) $(PKG_CFLAGS) $(CPPFLAGS) $(CFLAGS) $(SANFLAGS)
# musl gives a thread only 128 KiB of stack, unless the program asks for more (https://wiki.musl-libc.org/functional-differences-from-glibc.html).
ALL_LDFLAGS = -pie -Wl,-z,relro,-z,now,-z,stack-size=2097152 -Wl,--as-needed $(CFLAGS) $(SANFLAGS) $(LDFLAGS)
ALL_LIBS = $(PKG_LIBS) -ldl -lm -lpthread $(LDLIBS)

Q := $(if $(V),,@)
say = @$(if $(V),:,printf '  %-5s %s\n' '$(1)' '$(2)')

# --- the program ---------------------------------------------------------------------------------------------------

.PHONY: all
all: $(BIN)

$(BIN): $(MAIN) $(OUT)/build/commit.o $(LIB)
	$(call say,LINK,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) -o $@ $^ $(ALL_LIBS)

# This rule deletes the old archive first. Otherwise the archive would keep the objects of deleted sources.
$(LIB): $(LIBOBJ) $(OUT)/objects.list
	$(Q)rm -f $@ && ar qcs $@ $(LIBOBJ)

.PHONY: objs
objs: $(OBJ) $(OUT)/embedded.o $(TEST_OBJ)

# Stores the warnings beside the object, so that `make lint` can report them without compiling everything again.
compile = $(CC) $(ALL_CFLAGS) -MMD -MP -c -o $@ $< 2>$@.warn || { cat $@.warn >&2; rm -f $@; exit 1; }; cat $@.warn >&2

$(OUT)/%.o: %.c $(OUT)/flags
	@mkdir -p $(@D)
	$(call say,CC,$@)
	$(Q)$(compile)

$(OUT)/embedded.o: build/embedded.c $(EMBED) $(OUT)/flags
	@mkdir -p $(@D)
	$(call say,CC,$@)
	$(Q)$(compile)

# A compiler cache may not see the files of #embed (ccache 4.7 is older than C23). The checksum of these files prevents an outdated object.
build/embedded.c: build/embedded.list interp/session/embed.awk $(EMBED) $(RELEASED).list
	$(Q){ LC_ALL=C sort $< $(RELEASED).list | sed 's,^stdlib/released/,build/&,' | xargs sha256sum | \
		LC_ALL=C awk -f interp/session/embed.awk; \
		echo "static_assert(1, \"$$(cat $(EMBED) stdlib/released.tar.gz | sha256sum)\");"; } >$@

$(RELEASED).list: stdlib/released.tar.gz
	$(Q)rm -rf $(RELEASED) && mkdir -p $(RELEASED) && tar -C $(RELEASED) -xozf $<
	$(Q)(cd build && find stdlib/released -type f) >$@

# Each request to a node sends such a script, so it loses its comment lines and its indentation.
build/node_script.c: interp/io/shell/node.sh
build/start_script.c: interp/io/shell/start.sh
build/calls_script.c: interp/io/shell/calls.sh
build/folders_script.c: interp/lock/folders.sh
$(SCRIPTS):
	@mkdir -p $(@D)
	$(Q){ echo 'const char $(basename $(@F))[] ='; sed -E 's/^ +//; /^(#|$$)/d; s/[\\"?]/\\&/g; s/.*/"&\\n"/' $<; echo ';'; } >$@

# Writes flags or a list of files to the target, but only if the text has changed. So make does not rebuild the files that depend on an unchanged target.
define remember
	@mkdir -p $(@D)
	@[ -e $@ ] && [ "$$(printf '%s\n' $(1))" = "$$(cat $@)" ] || printf '%s\n' $(1) >$@
endef

.PHONY: FORCE
FORCE:
.PHONY: libraries
libraries:
	@$(LIBRARIES) check
$(OUT)/flags: libraries
	$(call remember,'$(CC) $(filter-out -Werror,$(ALL_CFLAGS))')
$(OUT)/objects.list: FORCE
	$(call remember,$(LIBOBJ))
# git is called only if the source folder has its own .git. Otherwise git could report a commit of another project that contains this folder.
COMMIT = $(or $(if $(wildcard .git),$(shell git describe --always --abbrev=12 --dirty --exclude='*' 2>/dev/null)),unknown)
build/commit.c: FORCE
	$(call remember,'const char build_commit[] = "$(COMMIT)";')
build/embedded.list: libraries
	$(call remember,$(EMBED))

-include $(OBJ:.o=.d) $(TEST_OBJ:.o=.d)

# --- installation --------------------------------------------------------------------------------------------------

.PHONY: install uninstall portable deb clean
install: $(BIN)
	$(Q)interp/packaging/files install $(BIN) "$(DESTDIR)$(PREFIX:~/%=$(HOME)/%)"

uninstall:
	$(Q)interp/packaging/files uninstall "$(DESTDIR)$(PREFIX:~/%=$(HOME)/%)"

# This rule calls make again after the Debian packages for the build are installed. A single call builds both the portable file and quorate.deb, so that two
# processes never write the same object.
.PHONY: packages
portable deb: packages
	@:
packages: deps-package
	@+$(if $(IS_CROSS),$(make_cross),$(MAKE) $(if $(filter portable,$(MAKECMDGOALS)),$(PORTABLE)/quorate) $(if $(filter deb,$(MAKECMDGOALS)),build/quorate.deb))

# Only the command line sets ARCH, because other builds export this name with other values.
TARGET_ARCH := $(if $(filter command,$(origin ARCH)),$(subst aarch64,arm64,$(subst x86_64,amd64,$(ARCH))))
TRIPLET_arm64 := aarch64-linux-gnu
TRIPLET_amd64 := x86_64-linux-gnu
TRIPLET := $(if $(TARGET_ARCH),$(or $(TRIPLET_$(TARGET_ARCH)),$(error ARCH=$(ARCH) is not supported. Accepted: arm64, amd64)))
PORTABLE := build/portable$(TARGET_ARCH:%=-%)
IS_CROSS := $(filter-out $(if $(TRIPLET),$(shell uname -m))-linux-gnu,$(TRIPLET))
ifneq ($(and $(IS_CROSS),$(filter deb,$(MAKECMDGOALS))),)
$(error make deb builds only for this machine. For $(TARGET_ARCH), run: make portable ARCH=$(TARGET_ARCH))
endif

# Debian's cross compiler is too old for the sources, but brings the linker and the runtime.
# -B puts the C library of the sysroot before that of the cross compiler, which gets no security updates.
define make_cross
.ci/install 'To build for $(TARGET_ARCH)' $(CLANG) gcc-$(subst _,-,$(TRIPLET)) && \
root=$$(interp/packaging/sysroot $(TARGET_ARCH) $(foreach p,$(filter lib% %-dev,$(DEPS) $(DEPS_PORTABLE)),$(firstword $(subst |, ,$(p))))) && \
PKG_CONFIG_SYSROOT_DIR=$$root PKG_CONFIG_LIBDIR=$$root/usr/lib/$(TRIPLET)/pkgconfig:$$root/usr/share/pkgconfig \
$(MAKE) CC=$(CLANG) VARIANT=$(TRIPLET) OBJCOPY=$(TRIPLET)-objcopy SYSROOT="$$root" $(PORTABLE)/quorate
endef
ifeq ($(origin SYSROOT),command line)
CROSS_FLAGS := --target=$(TRIPLET) --sysroot=$(SYSROOT) -B$(SYSROOT)/usr/lib/$(TRIPLET)
override LDFLAGS += --gcc-install-dir=$(dir $(shell $(TRIPLET)-gcc -print-libgcc-file-name))
override CPPFLAGS += $(CROSS_FLAGS)
override LDFLAGS += $(CROSS_FLAGS)
endif

build/quorate.deb: $(BIN) LICENSE $(wildcard interp/packaging/* *.md runbooks/*.md runbooks/*/*.md stdlib/*.md)
	$(call say,DEB,$@)
	$(Q)interp/packaging/deb $(BIN) $@

# These objects come before $(LIB), so the linker uses them instead of the normal objects. The portable and the normal program share all other objects.
PORTABLE_OBJ := $(patsubst %.c,$(OUT)/portable/%.o,$(shell grep -l '"io/linkage.h"' $(SRC) /dev/null))
$(PORTABLE_OBJ): private BASEFLAGS += -DQUORATE_PORTABLE
$(PORTABLE_OBJ): $(OUT)/portable/%.o: %.c $(OUT)/flags
	@mkdir -p $(@D)
	$(call say,CC,$@)
	$(Q)$(compile)
-include $(PORTABLE_OBJ:.o=.d)

$(PORTABLE)/libcurl.a: FORCE
	@mkdir -p $(@D)
	$(Q)folder=$$(JOBS=$(JOBS) interp/packaging/libcurl $(if $(CROSS_FLAGS),$(TRIPLET) $(SYSROOT))) && { cmp -s "$$folder/libcurl.a" $@ || cp "$$folder/libcurl.a" $@; }

# This rule renames jansson's internal function utf8_encode (src/utf.c in jansson), because base/utf8.c has a function with the same name.
$(PORTABLE)/libjansson.a: FORCE
	@mkdir -p $(@D)
	$(Q)$(OBJCOPY) --redefine-sym utf8_encode=jansson_utf8_encode "$$($(CC) $(CROSS_FLAGS) -print-file-name=libjansson.a)" $@

# Tables for unwinding take 0.9 MB in these libraries. They are C, so no exception passes through them.
WITHOUT_UNWINDING := $(patsubst %,$(PORTABLE)/lib%.a,quorate ssl crypto sqlite3)
$(WITHOUT_UNWINDING): $(PORTABLE)/%: $(LIB) FORCE
	@mkdir -p $(@D)
	$(Q)$(OBJCOPY) -R .eh_frame $(if $(filter libquorate.a,$*),$<,"$$($(CC) $(CROSS_FLAGS) -print-file-name=$*)") $@

# Packed relocations save 0.7 MB. A static program applies them itself, which glibc can since 2.36; its elf.h then has DT_RELR
# (https://sourceware.org/bugzilla/show_bug.cgi?id=27924). The linker of binutils 2.40 cannot pack them for arm64.
PACK_RELOCATIONS = $(shell echo 'int x = DT_RELR + __x86_64__;' | $(CC) $(CROSS_FLAGS) -include elf.h -fsyntax-only -xc - \
    2>/dev/null && echo -Wl,-z,pack-relative-relocs)

# sed hides the linker's warnings about glibc functions that load shared libraries, because interp/io/linkage.c prevents this loading.
$(PORTABLE)/quorate: $(MAIN) $(OUT)/build/commit.o $(PORTABLE_OBJ) $(WITHOUT_UNWINDING) $(PORTABLE)/libcurl.a \
	$(PORTABLE)/libjansson.a
	$(call say,LINK,$@)
	$(Q)set -o pipefail; LC_ALL=C $(CC) -static-pie -s -Wl,--gc-sections $(filter-out -pie,$(ALL_LDFLAGS)) -o $@ $^ \
		-L$(PORTABLE) $(PACK_RELOCATIONS) \
		$$($(PKG_CONFIG) --static --libs $(PKGS:libuv=libuv-static) libarchive libsodium openssl) $(LDLIBS) 2>&1 | sed '/: in function /d; /in statically linked applications/d; /: note: the message above/d' >&2

clean:
	rm -rf build

# --- required packages ---------------------------------------------------------------------------------------------

# Each word is a package, or a|b if one of two packages is enough. If both are missing, .ci/install installs package a.
DEPS := gcc libc6-dev binutils pkgconf|pkg-config liblua5.4-dev libyaml-dev libsqlite3-dev libuv1-dev libjansson-dev \
	libcurl4-openssl-dev|libcurl4-gnutls-dev|libcurl4-nss-dev uthash-dev libarchive-dev zlib1g-dev libssl-dev libsodium-dev
# The tests start their own etcd, so they do not need the services of these packages.
DEPS_ETCD := etcd-server etcd-client
DEPS_TEST := ca-certificates openssl openssh-client libcmocka-dev bats jq valgrind libc6-dbg \
	shellcheck lua-check $(CLANG) lib$(subst -,-rt-,$(CLANG))-dev $(CLANG_TIDY) lua5.4 git gpg gpg-agent sudo acl attr sqlite3 busybox|busybox-static \
	python3-jsonschema python3-yaml lua-dkjson flake8 mypy

DEPS_PORTABLE := libacl1-dev libbz2-dev liblz4-dev liblzma-dev libxml2-dev libzstd-dev nettle-dev
DEPS_INSTALL_TEST := mmdebstrap lintian man-db bash-completion zsh fish pre-commit strace dnsmasq-base musl-tools tcl qemu-user

.PHONY: deps deps-package deps-test deps-lab
deps:
	@if command -v apt-get >/dev/null; then \
		.ci/install 'To build' $(foreach p,$(DEPS),'$(p)') $$($(LIBRARIES) cc >/dev/null || echo $(CLANG)); \
	else $(LIBRARIES) check; fi
deps-package: deps
	@.ci/install 'To build the package and the portable file' dpkg-dev cmake $(DEPS_PORTABLE)
deps-test: deps
	@.ci/install 'To test' $(foreach p,$(DEPS_TEST),'$(p)')
	@.ci/install --no-services 'To test' $(DEPS_ETCD)
# The lab starts its own engines and ssh servers, so it does not need the services of these packages.
deps-lab: deps-test
	@.ci/install --no-services 'For the lab' $$(tests/lab/lab deps)
	@tests/lab/engines prepare
	@tests/lab/compose >/dev/null || true

# --- the demonstration ---------------------------------------------------------------------------------------------

.PHONY: demo demo-live
demo: deps
	@+$(MAKE) build/quorate
	@tests/demo build/quorate

demo-live:
	@packages=$$(tests/demo-live --deps) && .ci/install --no-services 'For the demonstration' $$packages
	@+$(MAKE) deps
	@+$(MAKE) build/quorate
	@tests/demo-live build/quorate

# --- tests ---------------------------------------------------------------------------------------------------------

.PHONY: test test-medium test-long test-unit test-stdlib test-san test-valgrind test-cases test-corpus test-mutate test-fuzz test-store test-crash test-model test-plans test-repair test-members test-screen test-torture test-lab bench
# Only root can use the lab, so only root installs the lab's packages. Some unit tests also need the sshd of these packages, and are skipped without sshd.
DEPS_SET := $(if $(filter 0,$(shell id -u)),deps-lab,deps-test)
ifneq ($(VARIANT),plain)
ifneq ($(filter test test-medium test-long,$(MAKECMDGOALS)),)
$(error The test sets choose compilers and sanitizers themselves: run make without CC= and SAN=)
endif
endif
test: $(DEPS_SET)
	@+MAKE='$(MAKE)' tests/set short
test-medium test-long: $(DEPS_SET)
	@+MAKE='$(MAKE)' tests/set $(@:test-%=%)

SUITE := $(if $(filter plain,$(VARIANT)),,-$(VARIANT))

test-unit: $(UNIT_BIN)
	@tests/run unit unit$(SUITE) $(UNIT_BIN)

test-valgrind: $(UNIT_BIN)
	@tests/run valgrind valgrind$(SUITE) $(UNIT_BIN)

ENGINES := $(OUT)/tests/engines
test-cases: $(BIN) $(ENGINES)/play $(ENGINES)/skip_waits.so
	@tests/run cases cases$(SUITE) $(BIN) $(ENGINES)

test-stdlib:
	@tests/run stdlib stdlib

SANITIZED := SAN=address,undefined
test-san:
	@+$(MAKE) $(SANITIZED) test-unit

# Each fuzz target is built as two programs. replay_NAME reads input files, and is built like the unit tests. fuzz_NAME is built for libFuzzer, with clang.
FUZZ_NAMES := $(patsubst tests/fuzz/fuzz_%.c,%,$(sort $(wildcard tests/fuzz/fuzz_*.c)))
test-corpus:
	@+$(MAKE) $(SANITIZED) corpus
test-mutate:
	@+$(MAKE) $(SANITIZED) mutate

.PHONY: corpus mutate fuzz-all fuzz fuzz-one
corpus: $(FUZZ_NAMES:%=$(OUT)/tests/fuzz/replay_%)
	@tests/run corpus corpus $^
mutate: $(OUT)/tests/fuzz/mutate_check
	@tests/run mutate mutate $^

FUZZER := CC=$(CLANG) SAN=address,undefined,fuzzer-no-link
test-fuzz:
	@+$(MAKE) $(FUZZER) fuzz-all
fuzz-all: $(FUZZ_NAMES:%=$(OUT)/tests/fuzz/fuzz_%)
	@QUORATE_SECONDS='$(SECONDS)' tests/run fuzz fuzz $^
# `make fuzz T=NAME SECONDS=N` runs one fuzz target, and stores new inputs in build/fuzz.
fuzz:
	@+$(MAKE) $(FUZZER) fuzz-one T='$(T)' SECONDS='$(SECONDS)'
fuzz-one: $(patsubst %,$(OUT)/tests/fuzz/fuzz_%,$(filter $(T),$(FUZZ_NAMES)))
	@tests/run fuzz_one '$(SECONDS)' $(or $^,$(error there is no such target: T=$(T). There are: $(FUZZ_NAMES)))

test-crash: $(OUT)/tests/crash/matrix
	@tests/run crash crash $(OUT)/tests/crash/matrix

test-model: $(OUT)/tests/model/model
	@QUORATE_SECONDS='$(SECONDS)' tests/run model model $(OUT)/tests/model/model

test-plans: $(OUT)/tests/model/model
	@QUORATE_SECONDS='$(SECONDS)' tests/run plans plans $(OUT)/tests/model/model

test-screen: $(BIN)
	@tests/run screen screen $(BIN)

.PHONY: test-edits
test-edits: $(BIN)
	@tests/run edits edits $(BIN)

test-members: $(BIN)
	@tests/run members members $(BIN)

# The programs of this test never have sanitizers, because they start thousands of times.
VALUES := build/plain/tests/values
.PHONY: test-values test-transcripts
test-values: $(VALUES)/trials $(VALUES)/record
	@+$(MAKE) $(SANITIZED) all
	@tests/run values values build/address-undefined/quorate $<

test-transcripts: $(BIN) $(VALUES)/changes
	@tests/run transcripts transcripts $^

test-repair: $(BIN)
	@tests/run repair repair $(BIN)

# The validator, axe-core and the driver for Chromium come from npm. Debian has no Node.js 26, which package.json demands.
build/browser/installed: tests/browser/package.json tests/browser/package-lock.json
	@command -v npm >/dev/null || { echo 'The tests of the HTML pages need Node.js 26 or later, with npm.' >&2; exit 1; }
	$(Q)mkdir -p $(@D) && cp $^ $(@D) && cd $(@D) && npm ci --engine-strict --ignore-scripts --no-audit --no-fund && touch $(@F)

.PHONY: test-browser
test-browser: $(BIN) build/browser/installed
	@command -v "$${CHROMIUM:-chromium}" >/dev/null || .ci/install --no-services 'For the HTML pages' chromium
	@tests/run browser browser $(BIN)

.PHONY: picture
picture: $(BIN)
	@command -v "$${CHROMIUM:-chromium}" >/dev/null || .ci/install --no-services 'For the HTML pages' chromium
	@tests/browser/picture $(BIN) interp/ui/html/report.png

TORTURE := $(OUT)/tests/torture
test-torture: $(BIN) $(TORTURE)/torture $(TORTURE)/fault.so
	@tests/run torture torture$(SUITE) $^

test-lab: $(BIN)
	@tests/run lab lab $(BIN)

.PHONY: test-mesh
test-mesh: $(BIN) $(DEPS_SET)
	@tests/mesh/guest prepare
	@tests/run mesh mesh $(BIN)

.PHONY: test-installations
test-installations: $(BIN)
	@tests/run installations installations $(BIN)

.PHONY: test-install
test-install: deps-package
	@.ci/install --no-services 'To test the installation' $(DEPS_INSTALL_TEST)
	@+$(MAKE) build/portable/quorate build/quorate.deb
	@tests/run install install $(BIN)

test-store: $(BIN)
	@tests/run store store $(BIN)

BENCH := $(OUT)/tests/bench/explore
bench: $(BIN) $(BENCH)
	@tests/bench/run $(BIN) $(BENCH)
	@$(if $(filter-out ssh,$(T)),:,$(MAKE) bench-ssh)

.PHONY: bench-ssh bench-live bench-switchover bench-restore bench-dumps bench-recovery bench-app bench-apps bench-journal
bench-journal: $(BIN) deps-test
	@.ci/install 'To measure memory' time
	@tests/bench/journal $(BIN)

bench-apps: $(BIN) deps-lab
	@tests/bench/apps $(BIN)

bench-app: $(BIN) deps-lab
	@.ci/install 'To measure memory' time
	@tests/bench/app $(BIN)

bench-restore: $(BIN)
	@.ci/install --no-services 'To compare with pgBackRest' postgresql pgbackrest time
	@tests/bench/restore $(BIN)

bench-dumps: $(BIN) deps-lab
	@tests/bench/dumps $(BIN)

bench-switchover: $(BIN)
	@.ci/install --no-services 'To compare with repmgr' postgresql repmgr linux-perf
	@tests/bench/switchover $(BIN)

bench-recovery: $(BIN) deps-lab
	@tests/bench/recovery $(BIN) $(T)

bench-live: $(BIN)
	@.ci/install --no-services 'To count logins' openssh-client openssh-server
	@tests/bench/live $(BIN)

bench-ssh: $(BIN) $(OUT)/tests/bench/delay
	@.ci/install --no-services 'To compare with Ansible' ansible-core openssh-client openssh-server
	@tests/bench/ssh $^

UNIT_OBJ := $(UNIT_ALL:%.c=$(OUT)/%.o)
# `private` prevents $(OUT)/flags, a prerequisite of these objects, from inheriting this flag (see "Suppressing Inheritance" in the manual of GNU make).
$(UNIT_OBJ) $(UNIT_HELP): private BASEFLAGS += -Itests/unit
.SECONDARY: $(UNIT_OBJ) $(UNIT_HELP) $(TEST_OBJ)

$(OUT)/tests/unit/%: $(OUT)/tests/unit/%.o $(UNIT_HELP) $(LIB)
	$(call say,LINK,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) -o $@ $^ -lcmocka $(ALL_LIBS)

$(OUT)/tests/fuzz/fuzz_%: $(OUT)/tests/fuzz/fuzz_%.o $(OUT)/tests/fuzz/desk.o $(LIB)
	$(call say,LINK,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) -fsanitize=fuzzer -o $@ $^ $(ALL_LIBS)

$(OUT)/tests/fuzz/replay_%: $(OUT)/tests/fuzz/fuzz_%.o $(OUT)/tests/fuzz/replay.o $(OUT)/tests/fuzz/desk.o $(LIB)
	$(call say,LINK,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) -o $@ $^ $(ALL_LIBS)

$(OUT)/tests/fuzz/%: $(OUT)/tests/fuzz/%.o $(LIB)
	$(call say,LINK,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) -o $@ $^ $(ALL_LIBS)

$(OUT)/tests/crash/matrix: $(patsubst %.c,$(OUT)/%.o,$(wildcard tests/crash/*.c)) $(LIB)
	$(call say,LINK,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) -Wl,--wrap=asker_of -o $@ $^ $(ALL_LIBS)

$(OUT)/tests/model/model: $(patsubst %.c,$(OUT)/%.o,$(wildcard tests/model/*.c)) $(LIB)
	$(call say,LINK,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) -o $@ $^ $(ALL_LIBS)

$(VALUES)/trials: $(VALUES)/make.o
$(VALUES)/trials $(VALUES)/record $(VALUES)/changes: %: %.o $(VALUES)/kit.o $(LIB)
	$(call say,LINK,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) -o $@ $(filter %.o,$^) $(LIB) $(ALL_LIBS)

$(TORTURE)/torture: $(TORTURE)/torture.o $(TORTURE)/engine.o
	$(call say,LINK,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) -o $@ $^ -lpthread

$(ENGINES)/play: $(ENGINES)/play.o $(ENGINES)/cluster.o $(LIB)
	$(call say,LINK,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) -o $@ $^ $(ALL_LIBS)

# These shared objects replace functions of the C library. They are compiled without _FORTIFY_SOURCE, because glibc's headers would otherwise define some of
# these functions, such as read() in bits/unistd.h.
LOADED := $(TORTURE)/fault $(ENGINES)/skip_waits
$(LOADED:=.o): private HARDEN := -fPIC $(if $(SAN),-DWITHOUT_ALLOC)
$(LOADED:=.o): private SANFLAGS :=
$(LOADED:=.so): %.so: %.o
	$(call say,LINK,$@)
	$(Q)$(CC) -shared $(CFLAGS) -o $@ $^ -ldl

$(OUT)/tests/bench/%: $(OUT)/tests/bench/%.o $(LIB)
	$(call say,LINK,$@)
	$(Q)$(CC) $(ALL_LDFLAGS) -o $@ $^ $(ALL_LIBS)

# --- lint: each file that passes gets a stamp, so that only changed files are checked again ------------------------

LINT := build/lint
LINT_SRC := $(SRC) $(UNIT_ALL) $(wildcard tests/fuzz/*.c tests/bench/*.c tests/crash/*.c tests/model/*.c tests/torture/*.c tests/engines/*.c tests/values/*.c)
LINT_HDR := $(HDR:%=$(LINT)/header/%.ok)
# Maximum number of states that clang's analyzer explores in a function (max-nodes in clang's AnalyzerOptions.def). With clang's default, 225000, the analyzer
# takes three times as long.
NODES := 75000
LINT_FLAGS = $(BASEFLAGS) $(WARN) $(PKG_CFLAGS) -Itests/unit

.PHONY: lint lint-analyzer lint-standin lint-warnings lint-headers lint-tidy lint-analyze
lint lint-analyzer lint-standin:
	@+MAKE='$(MAKE)' tests/lint/run $(@:lint-%=%)

lint-warnings: $(OBJ) $(OUT)/embedded.o $(TEST_OBJ)
	@! cat $(^:%.o=%.o.warn) /dev/null | grep .

lint-headers: $(LINT_HDR)
lint-tidy: $(LINT_SRC:%=$(LINT)/tidy/%.ok)
lint-analyze: $(LINT_SRC:%=$(LINT)/analyze/%.ok)

$(LINT)/header/%.ok: % Makefile
	@mkdir -p $(@D)
	@$(CC) $(LINT_FLAGS) -Werror -fsyntax-only -MMD -MP -MT $@ -MF $@.d -x c -include $< /dev/null
	@touch $@

# Without the checks of the analyzer, clang-tidy takes a tenth of the time.
$(LINT)/tidy/%.ok: TIDY = --checks=-clang-analyzer-* $< -- $(LINT_FLAGS)
$(LINT)/analyze/%.ok: TIDY = $< -- $(LINT_FLAGS) -Xclang -analyzer-config -Xclang max-nodes=$(NODES)
define tidy
	@mkdir -p $(@D)
	@$(CC) $(LINT_FLAGS) -MM -MP -MT $@ -MF $@.d $<
	@$(CLANG_TIDY) --quiet $(TIDY) >$@.log 2>/dev/null || { cat $@.log; exit 1; }
	@touch $@
endef
$(LINT)/tidy/%.ok: % .clang-tidy Makefile
	$(tidy)
$(LINT)/analyze/%.ok: % .clang-tidy Makefile
	$(tidy)

-include $(LINT_HDR:=.d) $(LINT_SRC:%=$(LINT)/tidy/%.ok.d) $(LINT_SRC:%=$(LINT)/analyze/%.ok.d)

define HELP
  make                 build/quorate
  make demo            install missing packages, build quorate, and rehearse the recovery of a swarm without a leader
  make demo-live       the same as root with three real engines, on which you practise quorate repair
  make test            install missing packages and run the short test set: about 6 minutes on two processors
  make test-medium     the rest of CI: each public runbook on its real server, sanitizers, old releases, lint of all files
  make test-long       run all other tests

  make test-unit       unit tests; T=yaml selects by name; SAN=address,undefined or CC=clang-22 selects another build
  make test-san        unit tests with the sanitizers for addresses and undefined behaviour
  make test-cases      complete outputs, tests/cases; T= selects by name, UPDATE=1 accepts the actual output
  make test-stdlib     the pure functions and effects of the library
  make test-corpus     the fuzz targets on the inputs that the repository keeps
  make fuzz T=NAME     one fuzz target (tests/fuzz/fuzz_NAME.c) for SECONDS=N (600)
  make test-lab        real servers, as root; T="recover ucp" selects files, T=recover@28 an engine, FULL=1 all versions
  make lint            layers, warnings, clang-tidy, shellcheck, luac, luacheck, sizes; SET=short: slow checks only for changed files
  make bench           what planning costs, and commands over ssh beside ansible-playbook (alone: make bench-ssh)
  make bench-switchover a switchover of PostgreSQL beside repmgr, on three lab hosts. It needs root
  make bench-recovery  recoveries of each system beside the bare commands of its manual; T=etcd selects one. It needs root
  make bench-restore   a restore of PostgreSQL beside pgBackRest's own commands, on a lab host. It needs root
  make bench-dumps     a test of a dump beside initdb, pg_restore and ANALYZE, on a lab host. It needs root
  make bench-app       a backup and a restore of an application beside restic's own commands. It needs root
  make bench-apps      app/list with 1,000 snapshots, and diagnose with 30 projects. It needs root
  make bench-journal   the memory and the time of commands with 10, 1,000 and 10,000 runs in the journal
  make bench-live      the time and the logins of check --live, for 100 hosts and 50 runbooks
  make picture         renew the picture of a report in README.md
  make objs            compile all sources without linking; DIRS="base value" limits the folders
  make install         the program, manual pages, completions and schemas; PREFIX=/usr/local DESTDIR=; also: make uninstall
  make deb             build/quorate.deb, a Debian package with the same files
  make portable        build/portable/quorate, one static file that needs no libraries; ARCH=arm64: build/portable-arm64/quorate
  make deps deps-test deps-lab   install missing packages

Long tests. Run a test after a change in its folders. SEED=N or QUORATE_SEED=N repeats a random test:
endef

.PHONY: help
help:
	$(info $(HELP))@tests/set folders
	@printf '\n  V=1 shows the commands. Your CFLAGS, CPPFLAGS, LDFLAGS and LDLIBS are added to the flags of the Makefile.\n'
