#include "fake_engine.h"

#include <assert.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { max_clients = 32 };

struct fake_engine {
    pthread_t thread;
    int listener, stop[2];
    char path[108];
    char volume[2048]; /* body of the request that created the volume, or "" if there is no volume. Only the engine's thread uses this field */
};

static void reply(int fd, int status, const char *body) {
    char head[128];
    const int n = snprintf(head, sizeof head, "HTTP/1.1 %d X\r\nApi-Version: 1.41\r\nContent-Length: %zu\r\nConnection: close\r\n\r\n", status, strlen(body));
    if (write(fd, head, (size_t)n) < 0 || write(fd, body, strlen(body)) < 0)
        return; /* the client has closed the connection */
}

/* Like a real engine, returns the existing volume if a request tries to create it again (create in moby's volume/service/store.go). */
static void serve_volume(struct fake_engine *f, int fd, const char *method, const char *body) {
    if (!strcmp(method, "POST")) {
        if (!*f->volume)
            snprintf(f->volume, sizeof f->volume, "%s", body);
        reply(fd, 201, f->volume);
    } else if (!*f->volume) {
        reply(fd, 404, "{\"message\":\"get: no such volume\"}");
    } else if (!strcmp(method, "DELETE")) {
        *f->volume = 0;
        reply(fd, 204, "");
    } else {
        reply(fd, 200, f->volume);
    }
}

/* Whether the request has arrived completely. */
static bool is_whole(const char *request) {
    const char *end = strstr(request, "\r\n\r\n"), *length = strstr(request, "Content-Length: ");
    return end && (!length || length > end || strlen(end + 4) >= strtoul(length + 16, NULL, 10));
}

static void serve(struct fake_engine *f, int fd) {
    char request[8192];
    size_t len = 0;
    while (len < sizeof request - 1) {
        struct pollfd p = {.fd = fd, .events = POLLIN};
        const ssize_t n = poll(&p, 1, 5000) > 0 ? read(fd, request + len, sizeof request - 1 - len) : 0;
        if (n <= 0)
            return;
        len += (size_t)n;
        request[len] = 0;
        if (is_whole(request))
            break;
    }
    char method[16] = "", path[512] = "";
    const char *end = strstr(request, "\r\n\r\n");
    if (!end || sscanf(request, "%15s %511s", method, path) != 2)
        return;
    if (strstr(path, "/volumes/"))
        serve_volume(f, fd, method, end + 4);
    else if (strstr(path, "/_ping"))
        reply(fd, 200, strcmp(method, "HEAD") ? "OK" : "");
    else
        reply(fd, 404, "{\"message\":\"page not found\"}");
}

static void *run(void *ud) {
    struct fake_engine *f = ud;
    for (;;) {
        struct pollfd p[2] = {{.fd = f->listener, .events = POLLIN}, {.fd = f->stop[0], .events = POLLIN}};
        poll(p, 2, -1);
        if (p[1].revents)
            return NULL;
        const int fd = accept(f->listener, NULL, NULL);
        if (fd >= 0) {
            serve(f, fd);
            close(fd);
        }
    }
}

struct fake_engine *fake_engine_start(const char *path) {
    struct fake_engine *f = calloc(1, sizeof *f);
    struct sockaddr_un addr = {.sun_family = AF_UNIX};
    assert(f && strlen(path) < sizeof addr.sun_path);
    snprintf(addr.sun_path, sizeof addr.sun_path, "%s", path);
    snprintf(f->path, sizeof f->path, "%s", path);
    f->listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    int rc = bind(f->listener, (struct sockaddr *)&addr, sizeof addr);
    assert(!rc);
    rc = listen(f->listener, max_clients);
    assert(!rc);
    rc = pipe(f->stop);
    assert(!rc);
    rc = pthread_create(&f->thread, NULL, run, f);
    assert(!rc);
    return f;
}

void fake_engine_stop(struct fake_engine *f) {
    if (write(f->stop[1], "x", 1) != 1)
        abort();
    pthread_join(f->thread, NULL);
    close(f->listener);
    close(f->stop[0]);
    close(f->stop[1]);
    unlink(f->path);
    free(f);
}
