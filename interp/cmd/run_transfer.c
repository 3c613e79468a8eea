#include "cmd/cmd.h"

#include "store/run_transfer.h"
#include "ui/terminal/out.h"
#include "value/file.h"

#include <string.h>
#include <sys/resource.h>

static const size_t max_file = (size_t)512 << 20; /* maximum size of an exported run, in bytes */

static const char **texts_of(struct arena *a, const struct store_record *records, size_t n) {
    const char **texts = arena_array(a, const char *, n + 1);
    for (size_t i = 0; i < n; i++)
        texts[i] = records[i].json;
    return texts;
}

static bool export_run(struct app *c, struct store *s) {
    const char *id;
    struct store_record *records;
    size_t n;
    const struct store_owner *by = NULL;
    if (!find_run(c, s, c->argv[0], &id) || !read_records(c, s, id, true, &records, &n))
        return false;
    if (s->ops->owner(s, id, c->arena, &by, err_new(c->arena)) && by)
        out_printf(stderr, "quorate: the run is still in use by %s, so the file will not contain its later records\n", owner_text(c->arena, by));
    struct buf b = BUF_INIT;
    transfer_print(id, texts_of(c->arena, records, n), n, &b);
    out_record(stdout, b.data, b.len);
    buf_done(&b);
    return true;
}

int cmd_export(struct app *c) {
    struct store *s = NULL;
    if (!app_language(c) || !journal_open(c, JOURNAL_READ, &s))
        return app_report(c);
    if (!s)
        return EXIT_INVALID;
    const bool ok = export_run(c, s);
    s->ops->close(s);
    const int status = app_report(c);
    return ok ? EXIT_DONE : status ? status : EXIT_INVALID;
}

/* ---- import ---- */

static bool records_known(struct app *c, const struct moved *m) {
    const size_t errors = c->err->nerrors;
    struct arena *a = arena_new();
    for (size_t i = 0; i < m->n && c->err->nerrors == errors; i++) {
        struct event *e;
        if (!event_parse(a, m->records[i], strlen(m->records[i]), &e, c->err))
            err_while(c->err, NULL, "while reading the record %zu of the run %s", i + 1, m->run_id);
        arena_clear(a);
    }
    arena_free(a);
    return c->err->nerrors == errors;
}

/* Compares the run in the file with the journal. Returns 1 if the journal has the same records. Returns 0 if the run in the journal has no records yet. Returns
 * -1 if the records differ, or after an error. */
static int compare(struct app *c, struct store *s, const struct moved *m) {
    struct store_record *records;
    size_t n;
    char digest[65];
    if (!s->ops->read(s, m->run_id, c->arena, &records, &n, c->err))
        return -1;
    transfer_digest(texts_of(c->arena, records, n), n, digest);
    if (!strcmp(digest, m->digest))
        return 1;
    if (!n)
        return 0;
    struct diag *d = err_add(c->err, mark_none(), "run-differs", "the journal %s has the run %s with different records", s->url, m->run_id);
    diag_note(c->err, d, "SHA-256 of the journal's %zu record%s: %s", n, n == 1 ? "" : "s", digest);
    diag_note(c->err, d, "SHA-256 of the file's records (%zu): %s", m->n, m->digest);
    diag_hint(c->err, d, "nothing was changed. If the run continued after the export, use the copy that has more records");
    return -1;
}

static bool is_there(struct app *c, struct store *s, const char *id, bool *ret) {
    struct store_run *runs;
    size_t n;
    if (!s->ops->runs(s, c->arena, &runs, &n, c->err))
        return false;
    *ret = false;
    for (size_t i = 0; i < n; i++)
        *ret |= !strcmp(runs[i].id, id);
    return true;
}

static bool import_run(struct app *c, struct store *s, const struct moved *m) {
    bool there;
    if (!is_there(c, s, m->run_id, &there))
        return false;
    const int same = there ? compare(c, s, m) : 0;
    if (same > 0)
        out_printf(stdout, "the run %s is in %s already, with the same %zu record%s. Nothing was changed\n", m->run_id, s->url, m->n, m->n == 1 ? "" : "s");
    if (same)
        return same > 0;
    if (!s->ops->own(s, m->run_id, c->err) || (!there && !s->ops->create(s, m->run_id, c->err)))
        return false;
    const bool ok = !m->n || store_append_wait(s, m->run_id, m->records, m->n, c->err);
    if (ok)
        out_printf(stdout, "the run %s is now in %s: %zu record%s, SHA-256 %s\n", m->run_id, s->url, m->n, m->n == 1 ? "" : "s", m->digest);
    s->ops->disown(s, m->run_id);
    return ok;
}

/* An import needs several copies of the file in memory. */
static bool read_export(struct app *c, const struct source **ret) {
    enum { copies = 8 };
    struct rlimit memory;
    const bool is_short = !getrlimit(RLIMIT_AS, &memory) && memory.rlim_cur / copies < max_file;
    if (file_read(c->arena, c->argv[0], NULL, is_short ? (size_t)memory.rlim_cur / copies : max_file, ret, c->err))
        return true;
    if (is_short && !strcmp(c->err->last->code, "too-large"))
        diag_hint(c->err, c->err->last, "this limit is an eighth of `ulimit -v`. With more memory, it is 512 MiB");
    return false;
}

int cmd_import(struct app *c) {
    struct store *s = NULL;
    const struct source *src;
    struct moved m;
    if (!read_export(c, &src) || !transfer_parse(c->arena, src, &m, c->err) || !records_known(c, &m) || !app_language(c))
        return app_report(c);
    c->loop = loop_new(clock_system());
    if (!journal_open(c, JOURNAL_WRITE, &s))
        return app_report(c);
    const bool ok = import_run(c, s, &m);
    s->ops->close(s);
    const int status = app_report(c);
    return ok ? EXIT_DONE : status ? status : EXIT_INVALID;
}
