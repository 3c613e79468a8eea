#include "run/exec.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

/* Returns false if another process of this machine has the ID. The kernel frees an abstract socket when its process ends
 * (unix(7)). */
static bool reserve(const char *id) {
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    snprintf(address.sun_path + 1, sizeof address.sun_path - 1, "quorate-run-%s", id);
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0 || !bind(fd, (const struct sockaddr *)&address, sizeof address))
        return true;
    const bool is_taken = errno == EADDRINUSE;
    close(fd);
    return !is_taken;
}

/* The last part of a real ID grows with the millisecond, so a run cannot get the ID of a run that has ended. */
const char *exec_run_id(struct arena *a, struct clock *c) {
    enum { per_ms = 0x10000 / 1000 };
    const bool is_real = c == clock_system();
    for (;;) {
        const int64_t now = c->wall_ms(c);
        const uint64_t part = is_real ? (uint64_t)(now % 1000) * per_ms + c->random(c) % per_ms : c->random(c) & 0xffff;
        struct buf b = BUF_INIT;
        time_print(&b, now); /* 2026-03-01T12:00:00Z */
        assert(b.len >= 19);
        const char *id = arena_printf(a, "%.4s%.2s%.2s-%.2s%.2s%.2s-%04x", b.data, b.data + 5, b.data + 8, b.data + 11,
                                      b.data + 14, b.data + 17, (unsigned)part);
        buf_done(&b);
        if (!is_real || reserve(id))
            return id;
    }
}
