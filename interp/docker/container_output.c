#include "docker/container_output.h"

#include "base/arena.h"
#include "base/redact.h"
#include "value/file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { max_line = 4 << 10 };

void output_init(struct container_output *s, size_t max_out, size_t max_err, void (*tell)(void *ud, bool is_err, const char *line, size_t len), void *ud) {
    *s = (struct container_output){.err = {.is_err = true}, .fd = -1, .tell = tell, .ud = ud};
    buf_init(&s->out.kept, max_out);
    buf_init(&s->err.kept, max_err);
    buf_init(&s->out.line, 0);
    buf_init(&s->err.line, 0);
    sha256_init(&s->sha);
}

void output_free(struct container_output *s) {
    buf_done(&s->out.kept);
    buf_done(&s->out.line);
    buf_done(&s->err.kept);
    buf_done(&s->err.line);
    free(s->path);
}

/* ---- reporting and keeping lines ---- */

static void tell_line(struct container_output *s, struct output_stream *of) {
    static const char note[] = " [line shortened]";
    if (of->line.len > max_line) {
        of->line.len = max_line - strlen(note);
        of->line.len -= redact_tail(of->line.data, of->line.len); /* remove an incomplete secret, because redact_text finds only complete secrets */
        buf_adds(&of->line, note);
    }
    if (s->tell && of->line.len)
        s->tell(s->ud, of->is_err, of->line.data, of->line.len);
    buf_clear(&of->line);
}

static void keep(struct container_output *s, struct output_stream *of, const char *data, size_t len) {
    if (of->is_err && of->kept.len + len > of->kept.max) { /* keep only the last part of standard error */
        size_t drop = of->kept.len / 2;
        const char *nl = memchr(of->kept.data + drop, '\n', of->kept.len - drop);
        if (nl) /* keep only whole lines */
            drop = (size_t)(nl + 1 - of->kept.data);
        memmove(of->kept.data, of->kept.data + drop, of->kept.len - drop);
        of->kept.len -= drop;
    }
    redact_keep(&of->kept, data, len);
    while (len) {
        const char *end = memchr(data, '\n', len);
        const size_t n = end ? (size_t)(end - data) : len, room = max_line + 1 - of->line.len; /* one more byte shows that the line is too long */
        buf_add(&of->line, data, n < room ? n : room);
        if (end)
            tell_line(s, of);
        len -= n + (end != NULL);
        data += n + (end != NULL);
    }
}

void output_end(struct container_output *s) {
    tell_line(s, &s->out);
    tell_line(s, &s->err);
}

/* ---- the file ---- */

static bool file_failed(struct container_output *s) {
    snprintf(s->why, sizeof s->why, "%s could not be written: %s", s->path, strerror(errno));
    return false;
}

bool output_to_file(struct container_output *s, const char *path) {
    s->path = mem_strdup(path);
    s->fd = file_anew(path);
    if (s->fd >= 0)
        return true;
    snprintf(s->why, sizeof s->why, "%s cannot be written: %s", path, strerror(errno));
    return false;
}

static bool file_add(struct container_output *s, const char *data, size_t len) {
    while (len) {
        const ssize_t n = write(s->fd, data, len);
        if (n < 0 && errno == EINTR)
            continue;
        if (n < 0)
            return file_failed(s);
        data += n;
        len -= (size_t)n;
    }
    return true;
}

/* fsync can also report errors of earlier writes (fsync(2)). */
bool output_sync(struct container_output *s) {
    if (s->fd < 0)
        return true;
    const bool ok = !fsync(s->fd) || errno == EINVAL || file_failed(s);
    close(s->fd);
    s->fd = -1;
    return ok;
}

/* ---- input ---- */

static bool take(struct container_output *s, int which, const char *data, size_t len) {
    if (which == 2) {
        keep(s, &s->err, data, len);
        return true;
    }
    if (which != 1)
        return true; /* ignore stream 0, which is standard input */
    s->bytes += len;
    sha256_add(&s->sha, data, len);
    if (s->fd >= 0)
        return file_add(s, data, len);
    keep(s, &s->out, data, len);
    return true;
}

/* The engine sends frames. Each frame begins with a header: one byte for the stream, three zero bytes, and the length of the data as four big-endian bytes
 * (ContainerAttach in https://docs.docker.com/reference/api/engine/version/v1.51/). */
bool output_add(struct container_output *s, const char *data, size_t len) {
    while (len) {
        if (s->frame_len < output_frame_head) {
            s->frame[s->frame_len++] = (unsigned char)*data++;
            len--;
            if (s->frame_len < output_frame_head)
                continue;
            if (s->frame[0] > 2 || s->frame[1] || s->frame[2] || s->frame[3]) {
                snprintf(s->why, sizeof s->why, "the container's output has an unknown format: quorate can read only the output of containers without a terminal");
                return false;
            }
            s->frame_left = (uint32_t)s->frame[4] << 24 | (uint32_t)s->frame[5] << 16 | (uint32_t)s->frame[6] << 8 | s->frame[7];
        }
        const size_t n = len < s->frame_left ? len : s->frame_left;
        if (n && !take(s, s->frame[0], data, n))
            return false;
        s->frame_left -= (uint32_t)n;
        data += n;
        len -= n;
        if (!s->frame_left)
            s->frame_len = 0;
    }
    return true;
}

bool output_is_cut(const struct container_output *s) {
    return s->frame_len || s->frame_left;
}
