#include "session/drilled.h"

#include "session/prepare/prepare.h"

#include <stdlib.h>

static bool number_option(struct app *c, const char *name, const char *text, long least, long most, long *ret) {
    if (!text)
        return true;
    char *end;
    const long n = strtol(text, &end, 10);
    if (!*text || *end || n < least || n > most) {
        err_add(c->err, mark_none(), "usage", "--%s needs a number from %ld to %ld, not '%s'", name, least, most, text);
        return false;
    }
    *ret = n;
    return true;
}

/* Returns the names of --accept-risk in *ret, ended by NULL. Adds an error for each name that is not a rule. */
static bool accepted_rules(struct app *c, const char *const **ret) {
    const struct def *const *all = NULL;
    size_t n = c->opt.accept_risk.n;
    const size_t before = c->err->nerrors;
    if (c->drill && c->drill->ignores_rules && !library_of_kind(c->lib, DEF_RULE, &all, &n, c->err))
        return false;
    const char **names = arena_array(c->arena, const char *, n + 1);
    for (size_t i = 0; i < n; i++) {
        names[i] = all ? all[i]->name : c->opt.accept_risk.items[i];
        (void)library_get(c->lib, names[i], DEF_RULE, mark_none(), c->err);
    }
    *ret = names;
    return c->err->nerrors == before;
}

bool explore_options(struct app *c, struct explore_limits *ret_limits, const char *const **ret_accepted) {
    long events = 1, states = 200000, seconds = 10;
    if (!number_option(c, "events", c->opt.events, 0, 8, &events) ||
        !number_option(c, "max-states", c->opt.max_states, 1, 50000000, &states) ||
        !number_option(c, "max-seconds", c->opt.max_seconds, 1, 86400, &seconds) || !accepted_rules(c, ret_accepted))
        return false;
    *ret_limits = (struct explore_limits){.events = events ? (int)events : -1, .max_states = (size_t)states, .max_ms = (int64_t)seconds * 1000};
    return true;
}
