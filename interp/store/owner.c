#include "store/owner.h"

#include "base/clock.h"
#include "base/sha256.h"
#include "value/json.h"

#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *text_of(struct arena *a, const char *path) {
    char text[1024];
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    const ssize_t n = fd < 0 ? 0 : read(fd, text, sizeof text);
    if (fd >= 0)
        close(fd);
    return n > 0 ? arena_strndup(a, text, strcspn(arena_strndup(a, text, (size_t)n), "\n")) : "";
}

/* Uses a hash, because the machine's ID should stay confidential (machine-id(5)). */
static const char *machine_of(struct arena *a) {
    const char *id = text_of(a, "/etc/machine-id"), *of_us = arena_printf(a, "quorate %s", id);
    char hex[65];
    sha256_hex(of_us, strlen(of_us), hex);
    return *id ? arena_printf(a, "%.32s", hex) : "";
}

static const char *space_of(struct arena *a) {
    char text[128];
    const ssize_t n = readlink("/proc/self/ns/pid", text, sizeof text);
    return n > 0 ? arena_strndup(a, text, (size_t)n) : "";
}

/* Returns the start time of a process: field 22 of /proc/PID/stat (proc(5)). Counts the fields from the end of the process name, because the name may
 * contain spaces and brackets. Returns -1 if the process does not exist, or if the file cannot be read. */
static int64_t started_of(struct arena *a, int64_t pid) {
    const char *s = strrchr(text_of(a, arena_printf(a, "/proc/%lld/stat", (long long)pid)), ')');
    for (int i = 0; s && i < 20; i++) {
        s = strchr(s, ' ');
        s = s ? s + 1 : NULL;
    }
    return s ? strtoll(s, NULL, 10) : -1;
}

/* A killed process keeps its ID, with the state Z (field 3 in proc(5)), until its parent collects the status. In a container
 * without an init, this can be for ever. */
static bool is_zombie(struct arena *a, int64_t pid) {
    const char *s = strrchr(text_of(a, arena_printf(a, "/proc/%lld/stat", (long long)pid)), ')');
    return s && !strncmp(s, ") Z ", 4);
}

const char *user_name(void) {
    const char *name = getenv("SUDO_USER") ? getenv("SUDO_USER") : getenv("USER");
    const struct passwd *pw = name ? NULL : getpwuid(getuid());
    return name ? name : pw ? pw->pw_name : NULL;
}

const struct store_owner *owner_self(struct arena *a, int64_t since, const char *token) {
    struct store_owner *o = arena_new_of(a, struct store_owner);
    char host[256] = "?";
    gethostname(host, sizeof host - 1);
    const char *user = user_name();
    *o = (struct store_owner){.run = "", .host = arena_strdup(a, host), .user = arena_strdup(a, user ? user : ""), .pid = getpid(), .since = since,
                              .machine = machine_of(a), .boot = text_of(a, "/proc/sys/kernel/random/boot_id"), .space = space_of(a),
                              .started = started_of(a, getpid()), .token = token};
    return o;
}

const struct store_owner *owner_of_run(struct arena *a, const char *run_id, int64_t since, const char *token) {
    struct store_owner *o = arena_new_of(a, struct store_owner);
    *o = *owner_self(a, since, token);
    o->run = arena_strdup(a, run_id);
    return o;
}

void owner_print(const struct store_owner *o, struct buf *json) {
    struct arena *a = arena_new();
    struct val *m = val_map_new(a);
    val_map_set(a, m, "run", val_str(a, o->run));
    val_map_set(a, m, "host", val_str(a, o->host));
    val_map_set(a, m, "user", val_str(a, o->user));
    val_map_set(a, m, "pid", val_int(a, o->pid));
    val_map_set(a, m, "since", val_int(a, o->since));
    val_map_set(a, m, "machine", val_str(a, o->machine));
    val_map_set(a, m, "boot", val_str(a, o->boot));
    val_map_set(a, m, "space", val_str(a, o->space));
    val_map_set(a, m, "started", val_int(a, o->started));
    val_map_set(a, m, "token", val_str(a, o->token));
    json_print(m, JSON_COMPACT, json);
    arena_free(a);
}

bool owner_parse(struct arena *a, const char *json, size_t len, struct store_owner *ret) {
    const struct val *m;
    if (!json_parse(a, "owner", json, len, &m, err_new(a)) || !val_is(m, VAL_MAP))
        return false;
    *ret = (struct store_owner){.run = val_get_str(m, "run", ""), .host = val_get_str(m, "host", "?"), .user = val_get_str(m, "user", ""), .pid = val_get_int(m, "pid", 0),
                                .since = val_get_int(m, "since", 0), .machine = val_get_str(m, "machine", ""), .boot = val_get_str(m, "boot", ""), .space = val_get_str(m, "space", ""),
                                .started = val_get_int(m, "started", -1), .token = val_get_str(m, "token", "")};
    return true;
}

enum owner_life owner_life(const struct store_owner *o) {
    struct arena *a = arena_new();
    const struct store_owner *self = owner_self(a, 0, "");
    const bool known = *o->boot && *self->boot, same_boot = known && !strcmp(o->boot, self->boot);
    enum owner_life life = OWNER_ELSEWHERE;
    if (same_boot && *o->space && o->pid > 0 && !strcmp(o->space, self->space)) {
        const int64_t started = started_of(a, o->pid);
        const bool gone = (kill((pid_t)o->pid, 0) && errno == ESRCH) || (started >= 0 && o->started >= 0 && started != o->started);
        life = gone || is_zombie(a, o->pid) ? OWNER_GONE : OWNER_ALIVE;
    } else if (known && !same_boot && *o->machine && !strcmp(o->machine, self->machine) && !strcmp(o->host, self->host)) {
        /* this machine has restarted since the process started. The host name must also match, because machines that were cloned from one disk image can have
         * the same machine ID (machine-id(5)) */
        life = OWNER_GONE;
    }
    arena_free(a);
    return life;
}

const char *owner_text(struct arena *a, const struct store_owner *o) {
    struct buf b = BUF_INIT;
    buf_printf(&b, "%s%s%s, process %lld, since ", o->user, *o->user ? "@" : "", o->host, (long long)o->pid);
    time_print(&b, o->since);
    const char *s = arena_strdup(a, b.data);
    buf_done(&b);
    return s;
}

bool site_stays_locked(const struct site_taker *by, const char *run_id) {
    return by->owner && *by->owner->run && strcmp(by->owner->run, run_id) != 0;
}
