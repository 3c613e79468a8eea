#define _GNU_SOURCE
#include "engine.h"

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { max_containers = 64, step_ms = 5, patience_ms = 15000 };

struct container {
    char word[64], labels[1024];
    enum { MADE, ENDED, GONE } state;
};

static struct engine {
    pthread_mutex_t lock;
    struct container containers[max_containers];
    int n;
    char volume[2048]; /* body of the request that has created the volume; "": there is no volume */
    const char *log;
} engine = {.lock = PTHREAD_MUTEX_INITIALIZER};

/* ---- answers ---- */

static void say(int fd, const void *data, size_t len) {
    for (const char *p = data; len;) {
        const ssize_t n = send(fd, p, len, MSG_NOSIGNAL);
        if (n <= 0)
            return;
        p += n;
        len -= (size_t)n;
    }
}

static void reply(int fd, int status, const char *body) {
    char text[4096];
    const int n = snprintf(text, sizeof text, "HTTP/1.1 %d X\r\nApi-Version: 1.41\r\nContent-Type: application/json\r\nContent-Length: %zu\r\nConnection: close\r\n\r\n%s",
                           status, strlen(body), body);
    say(fd, text, (size_t)n);
}

static void frame(int fd, int which, const char *text) {
    const size_t len = strlen(text);
    const unsigned char head[8] = {(unsigned char)which, 0, 0, 0, 0, 0, 0, (unsigned char)len};
    say(fd, head, sizeof head);
    say(fd, text, len);
}

/* ---- containers ---- */

/* Copies the text between `head` and `end`, and truncates it if it is too long. */
static void cut(const char *from, const char *head, const char *end, char *out, size_t size) {
    const char *a = strstr(from, head), *b = a ? strstr(a + strlen(head), end) : NULL;
    snprintf(out, size, "%.*s", b ? (int)(b - a - (ssize_t)strlen(head)) : 0, b ? a + strlen(head) : "");
}

static void create(int fd, const char *body) {
    char answer[64];
    pthread_mutex_lock(&engine.lock);
    const int i = engine.n < max_containers ? engine.n++ : -1;
    if (i >= 0) {
        cut(body, "\"Cmd\":[\"", "\"", engine.containers[i].word, sizeof engine.containers[i].word);
        cut(body, "\"Labels\":{", "}", engine.containers[i].labels, sizeof engine.containers[i].labels);
    }
    pthread_mutex_unlock(&engine.lock);
    snprintf(answer, sizeof answer, "{\"Id\":\"%012d\",\"Warnings\":[]}", i);
    reply(fd, i >= 0 ? 201 : 500, answer);
}

static void start(int fd, struct container *c) {
    pthread_mutex_lock(&engine.lock);
    const bool now = c->state == MADE;
    if (now) {
        const int log = open(engine.log, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600);
        char line[80];
        const int n = snprintf(line, sizeof line, "%s\n", c->word);
        if (log < 0 || write(log, line, (size_t)n) != n)
            abort();
        close(log);
        c->state = ENDED;
    }
    pthread_mutex_unlock(&engine.lock);
    if (now)
        reply(fd, 204, "");
    else
        reply(fd, 304, "");
}

/* The client attaches before it starts the container. The connection stays open until the container has ended, but for at most patience_ms. */
static void attach(int fd, const struct container *c) {
    static const char head[] = "HTTP/1.1 101 UPGRADED\r\nContent-Type: application/vnd.docker.raw-stream\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n";
    char text[128];
    bool over = false;
    say(fd, head, sizeof head - 1);
    for (int waited = 0; !over && waited < patience_ms; waited += step_ms) {
        struct pollfd p = {.fd = fd, .events = POLLRDHUP};
        poll(&p, 1, step_ms);
        pthread_mutex_lock(&engine.lock);
        over = c->state != MADE;
        pthread_mutex_unlock(&engine.lock);
        if (p.revents & (POLLHUP | POLLERR))
            return;
    }
    snprintf(text, sizeof text, "%s, it says\n", c->word);
    frame(fd, 1, text);
    frame(fd, 2, text);
}

static void list(int fd, const char *query) {
    char body[3000] = "[", step[128];
    for (int i = 0; i < engine.n; i++) {
        const struct container *c = &engine.containers[i];
        snprintf(step, sizeof step, "step%%3D%s%%22", c->word);
        const size_t len = strlen(body);
        if (c->state != GONE && strstr(query, step))
            snprintf(body + len, sizeof body - len, "%s{\"Id\":\"%012d\",\"State\":\"%s\",\"Labels\":{%s}}", len > 1 ? "," : "", i, c->state == ENDED ? "exited" : "created",
                     c->labels);
    }
    const size_t end = strlen(body);
    snprintf(body + end, sizeof body - end, "]");
    reply(fd, 200, body);
}

static void inspect(int fd, int i) {
    char body[2000];
    const struct container *c = &engine.containers[i];
    snprintf(body, sizeof body, "{\"Id\":\"%012d\",\"Created\":\"\",\"State\":{\"Status\":\"%s\",\"Running\":false,\"ExitCode\":0},\"Config\":{\"Image\":\"x\",\"Labels\":{%s}}}", i,
             c->state == ENDED ? "exited" : "created", c->labels);
    reply(fd, 200, body);
}

static void serve_container(int fd, const char *method, const char *path) {
    char *end;
    const long i = strtol(path, &end, 10);
    if (end == path || i < 0 || i >= engine.n || engine.containers[i].state == GONE) {
        reply(fd, 404, "{\"message\":\"No such container\"}");
    } else if (!strncmp(end, "/start", 6)) {
        start(fd, &engine.containers[i]);
    } else if (!strncmp(end, "/attach", 7)) {
        attach(fd, &engine.containers[i]);
    } else if (!strncmp(end, "/wait", 5)) {
        reply(fd, 200, "{\"StatusCode\":0}");
    } else if (!strcmp(method, "DELETE")) {
        engine.containers[i].state = GONE;
        reply(fd, 204, "");
    } else {
        inspect(fd, (int)i);
    }
}

/* ---- the volume, and requests ---- */

/* Like a real engine, returns the existing volume if a request tries to create it again (create in moby's volume/service/store.go). */
static void serve_volume(int fd, const char *method, const char *body) {
    pthread_mutex_lock(&engine.lock);
    if (!strcmp(method, "POST") && !*engine.volume)
        snprintf(engine.volume, sizeof engine.volume, "%s", body);
    const bool there = *engine.volume;
    char text[sizeof engine.volume];
    snprintf(text, sizeof text, "%s", engine.volume);
    if (!strcmp(method, "DELETE"))
        *engine.volume = 0;
    pthread_mutex_unlock(&engine.lock);
    if (!there)
        reply(fd, 404, "{\"message\":\"get quorate-lock: no such volume\"}");
    else if (!strcmp(method, "DELETE"))
        reply(fd, 204, "");
    else
        reply(fd, !strcmp(method, "POST") ? 201 : 200, text);
}

static void answer(int fd, const char *request) {
    char method[16] = "", path[1024] = "";
    const char *body = strstr(request, "\r\n\r\n") + 4;
    if (sscanf(request, "%15s %1023s", method, path) != 2)
        return;
    const char *p = strncmp(path, "/v1.", 4) ? path : strchr(path + 1, '/');
    if (!p)
        return;
    if (!strncmp(p, "/_ping", 6))
        reply(fd, 200, !strcmp(method, "HEAD") ? "" : "OK");
    else if (!strncmp(p, "/containers/create", 18))
        create(fd, body);
    else if (!strncmp(p, "/containers/json", 16))
        list(fd, p);
    else if (!strncmp(p, "/containers/", 12))
        serve_container(fd, method, p + 12);
    else if (!strncmp(p, "/volumes/", 9))
        serve_volume(fd, method, body);
    else
        reply(fd, 404, "{\"message\":\"page not found\"}");
}

static bool is_whole(const char *request) {
    const char *end = strstr(request, "\r\n\r\n"), *length = strcasestr(request, "Content-Length: ");
    return end && (!length || length > end || strlen(end + 4) >= strtoul(length + 16, NULL, 10));
}

static void *serve(void *ud) {
    const int fd = (int)(intptr_t)ud;
    char request[8192] = "";
    for (size_t len = 0; len < sizeof request - 1 && !is_whole(request);) {
        struct pollfd p = {.fd = fd, .events = POLLIN};
        const ssize_t n = poll(&p, 1, patience_ms) > 0 ? recv(fd, request + len, sizeof request - 1 - len, 0) : 0;
        if (n <= 0)
            break;
        len += (size_t)n;
        request[len] = 0;
    }
    if (is_whole(request))
        answer(fd, request);
    close(fd);
    return NULL;
}

pid_t engine_start(const char *socket_path, const char *log_path) {
    struct sockaddr_un addr = {.sun_family = AF_UNIX};
    snprintf(addr.sun_path, sizeof addr.sun_path, "%s", socket_path);
    unlink(socket_path);
    const int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (listener < 0 || bind(listener, (const struct sockaddr *)&addr, sizeof addr) || listen(listener, 32))
        return -1;
    const pid_t parent = getpid(), pid = fork();
    if (pid) {
        close(listener);
        return pid;
    }
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent)
        _exit(0);
    engine.log = log_path;
    for (;;) {
        pthread_t thread;
        const int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
        if (fd >= 0 && !pthread_create(&thread, NULL, serve, (void *)(intptr_t)fd))
            pthread_detach(thread);
    }
}
