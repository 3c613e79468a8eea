#include "session/secrets/sudo.h"

#include "session/secrets/secret.h"
#include "ui/terminal/out.h"

#include <string.h>

struct sudo_password {
    struct sudo_password *next;
    struct app *app;
    const char *what;
    const char **from;
    const char *value, *why_missing; /* both are NULL until quorate has tried the sources */
};

static void hide(struct app *c, const struct val *owner) {
    for (const char **from = site_sudo_read(c->arena, owner, err_new(c->arena)); from && *from; from++)
        secret_hide(c, *from);
}

void sudo_hide_sources(struct app *c) {
    const struct val *doc = c->site ? c->site->doc : NULL, *nodes = val_get(doc, "nodes");
    hide(c, doc);
    for (size_t i = 0; val_is(nodes, VAL_MAP) && i < val_len(nodes); i++)
        hide(c, nodes->map.pairs[i].val);
}

/* The password may be missing here, because it is only needed if sudo asks for it. */
static bool read_password(struct sudo_password *p) {
    struct app *c = p->app;
    struct val *tried = val_list_new(c->arena);
    if (p->value || p->why_missing)
        return true;
    if (!secret_find(c, p->what, p->from, tried, &p->value)) {
        p->why_missing = c->err->last->message;
        return false;
    }
    if (p->value && strchr(p->value, '\n')) { /* sudo reads one line, and the shell after it would run the others */
        p->why_missing = arena_printf(c->arena, "%s has more than one line", p->what);
        p->value = NULL;
    } else if (!p->value) {
        p->why_missing = arena_printf(c->arena, "sudo asks for a password, but quorate did not find %s", p->what);
        for (size_t i = 0; i < val_len(tried); i++)
            p->why_missing = arena_printf(c->arena, "%s. %s", p->why_missing, val_cstr(val_at(tried, i)));
    }
    return true;
}

static const char *give_password(void *ud, const char **ret_why) {
    struct sudo_password *p = ud;
    struct err *outer = p->app->err;
    p->app->err = err_new(p->app->arena); /* the step reports the error */
    (void)read_password(p);
    p->app->err = outer;
    *ret_why = p->why_missing;
    return p->value;
}

static struct sudo_password *add_password(struct app *c, const char **from, const char *place) {
    struct sudo_password **last = &c->sudo_passwords;
    while (*last)
        last = &(*last)->next;
    *last = arena_new_of(c->arena, struct sudo_password);
    **last = (struct sudo_password){.app = c, .from = from, .what = arena_printf(c->arena, "the password for sudo %s", place)};
    return *last;
}

const char *sudo_log_warning(struct arena *a, const char *login) {
    return arena_printf(a, " records the input of commands, so its log gets their secrets. To prevent this, add "
                           "'Defaults:%s !log_input' with visudo%s", login ? login : "USER", login ? "" : ", for your ssh user");
}

static void warn_of_log(const char *machine) {
    struct arena *a = arena_new();
    out_printf(stderr, "quorate: warning: sudo on %s%s\n", machine, sudo_log_warning(a, NULL));
    arena_free(a);
}

void sudo_add_passwords(struct app *c) {
    const struct site *s = c->site;
    shells_set_log_warning(c->task_world.shells, warn_of_log);
    struct sudo_password *common = s->sudo_from ? add_password(c, s->sudo_from, "on the nodes") : NULL;
    if (common)
        shells_set_password(c->task_world.shells, NULL, give_password, common);
    for (const struct site_node *n = s->nodes; n < s->nodes + s->nnodes; n++) {
        struct sudo_password *p = n->sudo_from ? add_password(c, n->sudo_from, arena_printf(c->arena, "on %s", n->name)) : common;
        if (p)
            shells_set_password(c->task_world.shells, n->name, give_password, p);
    }
}

static bool has_become(const struct val *v) {
    const struct val *become = val_get(v, "become");
    bool found = become && (!val_is(become, VAL_BOOL) || become->boolean);
    for (size_t i = 0; !found && (val_is(v, VAL_MAP) || val_is(v, VAL_LIST)) && i < val_len(v); i++)
        found = has_become(v->kind == VAL_MAP ? v->map.pairs[i].val : v->list.items[i]);
    return found;
}

static bool runbook_has_become(const struct runbook *rb) {
    bool found = has_become(rb->doc);
    for (size_t i = 0; !found && i < rb->nall; i++)
        found = rb->all[i]->sub && runbook_has_become(rb->all[i]->sub);
    return found;
}

bool sudo_read_passwords(struct app *c, const struct runbook *rb) {
    if (!c->sudo_passwords || !(has_become(c->site->doc) || (rb && runbook_has_become(rb))))
        return true;
    for (struct sudo_password *p = c->sudo_passwords; p; p = p->next)
        if (!read_password(p))
            return false;
    return true;
}

bool sudo_needs_prompt(struct app *c, const char *node) {
    const struct site_node *n = node ? site_node(c->site, node) : NULL;
    const char **from = n && n->sudo_from ? n->sudo_from : c->site->sudo_from;
    for (const struct sudo_password *p = c->sudo_passwords; p; p = p->next)
        for (const char **source = from; p->from == from && !p->value && *source; source++)
            if (!strcmp(*source, "prompt"))
                return true;
    return false;
}
