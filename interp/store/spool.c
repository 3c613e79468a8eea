#include "store/spool.h"

#include "value/file.h"
#include "value/json.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const size_t max_spool = (size_t)1 << 30; /* bytes */

const char *spool_path(struct arena *a, const char *run_id) {
    return arena_printf(a, "%s/spool/%s.jsonl", store_state_dir(a), run_id);
}

/* ---- reading ---- */

struct spooled {
    int64_t after;
    const char **records;
    size_t n;
    size_t whole; /* total length of the complete lines, in bytes */
};

/* Reads {"seq":N,"record":…}. Returns the text of the record without any change. */
static bool line_of(struct arena *a, const char *line, size_t len, int64_t *ret_seq, const char **ret) {
    static const char head[] = "{\"seq\":", middle[] = ",\"record\":";
    char *end;
    if (len < sizeof head || strncmp(line, head, sizeof head - 1) != 0 || line[len - 1] != '}')
        return false;
    *ret_seq = strtoll(line + sizeof head - 1, &end, 10);
    if (strncmp(end, middle, sizeof middle - 1) != 0)
        return false;
    end += sizeof middle - 1;
    *ret = arena_strndup(a, end, (size_t)(line + len - 1 - end));
    const struct val *v;
    return json_parse(a, "spool", *ret, strlen(*ret), &v, err_new(a));
}

static bool bad(const char *path, struct err *err, const char *what) {
    struct diag *d = err_add(err, mark_none(), "spool", "%s %s", path, what);
    diag_hint(err, d, "this file has records that quorate could not write to the journal. Move the file away only if the journal has the same records");
    return false;
}

static bool load(struct arena *a, const char *path, struct spooled *ret, struct err *err) {
    const struct source *src;
    *ret = (struct spooled){0};
    if (access(path, F_OK) != 0 && errno == ENOENT)
        return true;
    if (!file_read(a, path, NULL, max_spool, &src, err))
        return false;
    size_t lines = 0;
    for (size_t i = 0; i < src->len; i++)
        lines += src->text[i] == '\n';
    ret->records = arena_array(a, const char *, lines + 1);
    for (const char *s = src->text, *end; (end = memchr(s, '\n', (size_t)(src->text + src->len - s))); s = end + 1) {
        int64_t seq = 0;
        if (!line_of(a, s, (size_t)(end - s), &seq, &ret->records[ret->n]))
            return bad(path, err, "has a line that is not a record");
        if (!ret->n)
            ret->after = seq - 1;
        if (seq != ret->after + (int64_t)ret->n + 1 || seq < 1)
            return bad(path, err, "has records that are not in sequence");
        ret->n++;
        ret->whole = (size_t)(end + 1 - src->text);
    }
    return true;
}

static bool conflict(const struct store *s, const char *run_id, const char *path, struct err *err, const char *how) {
    struct diag *d = err_add(err, mark_none(), "spool-conflict", "the run %s %s", run_id, how);
    diag_note(err, d, "the journal is %s", s->url);
    diag_note(err, d, "the records that quorate could not write to the journal are in %s", path);
    diag_hint(err, d, "compare the journal with the file below. If the journal has all important records, move the file away");
    return false;
}

bool spool_missing(const struct store *s, const char *run_id, struct arena *a, const struct store_record *records, size_t n, const char *const **ret,
                   size_t *ret_n, struct err *err) {
    struct spooled k;
    *ret_n = 0;
    if (!store_is_run_id(run_id))
        return true;
    const char *path = spool_path(a, run_id);
    if (!load(a, path, &k, err))
        return false;
    if (!k.n)
        return true;
    if ((int64_t)n < k.after)
        return conflict(s, run_id, path, err, "has fewer records in the journal now than it had when a write to the journal failed");
    const size_t there = n - (size_t)k.after;
    for (size_t i = 0; i < there; i++)
        if (i >= k.n || strcmp(records[(size_t)k.after + i].json, k.records[i]) != 0)
            return conflict(s, run_id, path, err, i >= k.n ? "has newer records in the journal than on this machine"
                                                           : "has different records in the journal and on this machine");
    *ret = k.records + there;
    *ret_n = k.n - there;
    return true;
}

/* ---- writing ---- */

/* Syncs the folder, so that the creation or removal of a file survives a power failure (fsync(2)). */
static void sync_folder(struct arena *a, const char *path) {
    const int fd = open(path_dir(a, path), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd >= 0) {
        fsync(fd);
        close(fd);
    }
}

/* Returns the number of bytes written. If this number is less than len, errno has the reason. */
static size_t write_most(int fd, const char *data, size_t len) {
    size_t at = 0;
    while (at < len) {
        const ssize_t n = write(fd, data + at, len - at);
        if (n < 0 && errno != EINTR)
            break;
        at += n > 0 ? (size_t)n : 0;
    }
    return at;
}

/* Appends lines after the first `whole` bytes of the file. Returns the length, in bytes, of the complete lines that it has written and synced. */
static size_t add_lines(struct arena *a, const char *path, size_t whole, const struct buf *lines, struct err *err) {
    const int folders = store_make_folders(a, path), fd = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (fd < 0 && errno == ENOENT && folders)
        errno = folders;
    size_t len = fd >= 0 && ftruncate(fd, (off_t)whole) == 0 ? write_most(fd, lines->data, lines->len) : 0;
    if (len < lines->len)
        err_add(err, mark_none(), "spool", "cannot write %s: %s", path, strerror(errno));
    while (len && lines->data[len - 1] != '\n')
        len--;
    if (len && fsync(fd)) {
        err_add(err, mark_none(), "spool", "cannot write %s: %s", path, strerror(errno));
        len = 0;
    }
    if (fd >= 0 && len < lines->len && ftruncate(fd, (off_t)(whole + len))) { /* if the incomplete line stays, the next call removes it. Readers ignore this line */
    }
    if (fd >= 0)
        close(fd);
    if (len)
        sync_folder(a, path);
    return len;
}

size_t spool_write(const char *run_id, int64_t after_seq, const char *const *json, size_t n, struct err *err) {
    struct arena *a = arena_new();
    struct spooled s;
    if (!store_is_run_id(run_id)) {
        arena_free(a);
        err_add(err, mark_none(), "spool", "'%s' is not a valid run ID", run_id);
        return 0;
    }
    const char *path = spool_path(a, run_id);
    bool ok = load(a, path, &s, err);
    if (ok && s.n && after_seq != s.after + (int64_t)s.n)
        ok = bad(path, err, "has records of this run, but the new records do not directly follow them");
    struct buf lines = BUF_INIT;
    for (size_t i = 0; ok && i < n; i++)
        buf_printf(&lines, "{\"seq\":%" PRId64 ",\"record\":%s}\n", after_seq + 1 + (int64_t)i, json[i]);
    const size_t len = ok ? add_lines(a, path, s.whole, &lines, err) : 0;
    size_t kept = 0;
    for (size_t i = 0; i < len; i++)
        kept += lines.data[i] == '\n';
    buf_done(&lines);
    arena_free(a);
    return kept;
}

/* ---- moving records back to the journal ---- */

static bool reconcile(struct store *s, const char *run_id, struct arena *a, size_t *ret_n, struct err *err) {
    struct store_record *records;
    const char *const *missing;
    size_t n;
    const char *path = spool_path(a, run_id);
    if (access(path, F_OK) != 0 && errno == ENOENT)
        return true;
    if (!s->ops->read(s, run_id, a, &records, &n, err) || !spool_missing(s, run_id, a, records, n, &missing, ret_n, err) ||
        (*ret_n && !store_append_wait(s, run_id, missing, *ret_n, err)))
        return false;
    if (unlink(path) == 0)
        sync_folder(a, path);
    return true;
}

bool spool_reconcile(struct store *s, const char *run_id, size_t *ret_n, struct err *err) {
    *ret_n = 0;
    if (!store_is_run_id(run_id))
        return true;
    struct arena *a = arena_new();
    const bool ok = reconcile(s, run_id, a, ret_n, err);
    arena_free(a);
    return ok;
}
