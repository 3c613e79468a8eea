#include "session/drilled.h"

#include "runbook/site/system.h"
#include "session/secrets/secret.h"
#include "store/store.h"
#include "ui/terminal/out.h"

#include <string.h>

static void on_note(void *ud, const char *text) {
    (void)ud;
    for (size_t len; *text; text += len + (text[len] == '\n')) { /* the text has one line for each etcd member that does not answer */
        len = strcspn(text, "\n");
        out_printf(stderr, "quorate: %.*s\n", (int)len, text);
    }
}

/* Copies the certificates and the account for the journal from the site file to spec. Adds nothing for a URL from --store. */
static bool access_of(struct app *c, struct store_spec *spec) {
    const struct site_store *a = c->opt.store || !c->site ? NULL : c->site->store_access;
    if (!a)
        return true;
    spec->tls = a->tls;
    spec->username = a->username;
    if (!a->username)
        return true;
    struct val *tried = val_list_new(c->arena);
    const char *what = arena_printf(c->arena, "the password of %s at %s", a->username, spec->url);
    if (!c->store_password && !secret_find(c, what, a->password_from, tried, &c->store_password))
        return false;
    spec->password = c->store_password;
    if (!spec->password) {
        struct diag *d = err_add(c->err, spec->at, "journal", "quorate did not find %s", what);
        for (size_t i = 0; i < val_len(tried); i++)
            diag_note(c->err, d, "%s", val_cstr(val_at(tried, i)));
        return false;
    }
    return true;
}

const char *journal_others(struct app *c) {
    const bool is_default = !c->opt.store && !(c->site && c->site->store);
    return is_default ? "each account has its own journal. To use the journal of another account: --store sqlite:/home/NAME/.local/state/quorate/journal.db"
                      : NULL;
}

bool journal_open(struct app *c, enum journal_use use, struct store **ret) {
    const bool write = use == JOURNAL_WRITE;
    struct store_spec spec = {.loop = write ? c->loop : NULL, .read_only = !write, .note = on_note};
    spec.url = c->world ? "sqlite::memory:" : app_store(c, &spec.at);
    *ret = NULL;
    if ((!c->world && !access_of(c, &spec)) || !store_open_spec(c->arena, &spec, ret, c->err))
        return false;
    if (!*ret && use != JOURNAL_LOOK) {
        out_printf(stderr, "quorate: the journal %s does not exist or is empty, so it has no runs\n", spec.url);
        if (journal_others(c))
            out_printf(stderr, "quorate: %s\n", journal_others(c));
    }
    return true;
}

struct store *journal_if_readable(struct app *c, const char **ret_why) {
    struct store *s = NULL;
    struct err *outer = c->err, *errors = c->err = err_new(c->arena);
    if (!journal_open(c, JOURNAL_LOOK, &s) && ret_why)
        *ret_why = errors->first ? errors->first->message : "no reason is known";
    c->err = outer;
    return s;
}

const struct event *event_of(struct arena *a, const char *json) {
    struct event *e;
    return json && event_parse(a, json, strlen(json), &e, err_new(a)) ? e : NULL;
}

bool run_is_of_site(const struct app *c, const struct event *first) {
    const char *trial = val_get_str(drill_mark_of(first), "trial", NULL);
    if (trial && (!c->drill || strcmp(trial, val_get_str(c->drill->mark, "trial", "")) != 0))
        return false;
    return first && val_get_bool(first->data, "real", true) && !strcmp(val_get_str(first->data, "site", "local"), c->site->name);
}

bool run_is_finished(const struct event *last) {
    const int64_t status = val_get_int(last->data, "exit", EXIT_JOURNAL);
    const bool has_done_all = status == EXIT_DONE || (status == EXIT_POSTCONDITION && !val_get(last->data, "step"));
    return last->type == EV_RUN_ENDED && (has_done_all || run_end_is_outdated(last->data));
}

const struct runbook *runbook_then(struct app *c, const struct event *first) {
    const struct runbook *rb;
    const char *name = val_get_str(first->data, "runbook", ""), *digest = val_get_str(first->data, "digest", "");
    const char *const names[] = {name, val_get_str(first->data, "file", name)};
    for (size_t i = 0; i < 2; i++)
        if (runbook_load_for(&c->loader, names[i], val_get_str(first->data, "cluster", NULL), &rb, err_new(c->arena)) &&
            !strcmp(rb->digest, digest))
            return rb;
    return NULL;
}
