#include "cmd/cmd.h"

#include "io/archive.h"
#include "io/crypto.h"
#include "io/linkage.h"
#include "ui/terminal/out.h"

#include <jansson.h>
#include <lua.h>
#include <sqlite3.h>
#include <uv.h>
#include <yaml.h>

extern const char build_commit[]; /* make writes this text into build/commit.c */

static void print_row(const char *name, const char *text) {
    out_printf(stdout, "  %-10s  %s\n", name, text);
}

void version_print(void) {
    struct arena *a = arena_new();
    const char *curl = http_library_version(a), *archive = archive_library_version(a);
    out_adds(stdout, "quorate " QUORATE_VERSION "\n");
    print_row("commit", build_commit);
    print_row("linkage", linkage_name);
    print_row("Lua", LUA_VERSION_MAJOR "." LUA_VERSION_MINOR "." LUA_VERSION_RELEASE);
    print_row("libyaml", yaml_get_version_string());
    print_row("jansson", jansson_version_str());
    print_row("SQLite", sqlite3_libversion());
    print_row("libuv", uv_version_string());
    print_row("libcurl", curl ? curl : HTTP_LIBRARY_MISSING);
    print_row("libarchive", archive ? archive : ARCHIVE_LIBRARY_MISSING);
    print_row("libcrypto", crypto_libcrypto_version());
    print_row("libsodium", crypto_libsodium_version());
    arena_free(a);
}
