#include "io/http/file.h"

#include "value/file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

void http_file_init(struct http_file *f) {
    *f = (struct http_file){.fd = -1};
}

static bool failed(struct http_file *f, const char *why) {
    snprintf(f->error, sizeof f->error, "%s: %s", f->path, why);
    http_file_close(f);
    return false;
}

/* Stores the descriptor. Returns false if opening has failed (fd is -1), or if the path is not a regular file. Callers open files with O_NONBLOCK, because
 * opening a FIFO could block the loop (fifo(7)). */
static bool opened(struct http_file *f, const char *path, int fd, struct stat *st) {
    const int error = errno;
    const size_t len = strlen(path), most = sizeof f->path - 1;
    snprintf(f->path, sizeof f->path, "%s", path + (len > most ? len - most : 0));
    f->fd = fd;
    if (fd < 0 || fstat(fd, st))
        return failed(f, strerror(fd < 0 ? error : errno));
    return S_ISREG(st->st_mode) || failed(f, "it is not a regular file");
}

bool http_file_send(struct http_file *f, const char *path) {
    struct stat st;
    if (!opened(f, path, open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC | O_NOCTTY), &st))
        return false;
    f->size = (uint64_t)st.st_size;
    return true;
}

bool http_file_take(struct http_file *f, const char *path) {
    struct stat st;
    return opened(f, path, file_anew(path), &st);
}

size_t http_file_read(char *data, size_t size, size_t n, void *ud) {
    struct http_file *f = ud;
    const uint64_t left = f->size - f->bytes;
    const size_t room = size * n, want = left < room ? (size_t)left : room;
    if (!want)
        return 0;
    ssize_t got;
    do
        got = read(f->fd, data, want);
    while (got < 0 && errno == EINTR);
    if (got <= 0) { /* quorate cannot send all announced bytes. Abort the transfer, so that the server does not accept an incomplete file */
        failed(f, got < 0 ? strerror(errno) : "the file became shorter while quorate sent it");
        return HTTP_FILE_ABORT;
    }
    f->bytes += (uint64_t)got;
    return (size_t)got;
}

size_t http_file_write(struct http_file *f, const char *data, size_t len) {
    for (size_t done = 0; done < len;) {
        const ssize_t n = write(f->fd, data + done, len - done);
        if (n < 0 && errno == EINTR)
            continue;
        if (n <= 0) {
            failed(f, n < 0 ? strerror(errno) : "quorate cannot write more data to this file");
            return 0;
        }
        done += (size_t)n;
    }
    f->bytes += len;
    return len;
}

bool http_file_sync(struct http_file *f) {
    return !fsync(f->fd) || failed(f, strerror(errno));
}

void http_file_close(struct http_file *f) {
    if (f->fd >= 0)
        close(f->fd);
    f->fd = -1;
}
