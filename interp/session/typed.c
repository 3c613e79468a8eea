#include "session/picture.h"

#include "value/suggest.h"

#include <string.h>

static void add_names(struct buf *b, const char *names) {
    static const char separators[] = ", \t\n";
    for (const char *s = names; *(s += strspn(s, separators)); s += strcspn(s, separators))
        buf_printf(b, "%s%.*s", b->len ? "," : "", (int)strcspn(s, separators), s);
}

static uint64_t options_of(const char *command) {
    const struct command_info *i = command_infos;
    while (i->name && strcmp(i->name, command) != 0)
        i++;
    return i->options;
}

/* The options that select the cluster, the runbooks and the journal. Each suggested command keeps them. */
enum { place_options = OPT_SITE | OPT_LIBRARY | OPT_REV | OPT_WORLD | OPT_STORE };

static void add(struct arena *a, struct val *words, const char *option, const char *value) {
    val_list_add(a, words, val_printf(a, "--%s", option));
    val_list_add(a, words, val_str(a, value));
}

static void add_options(struct arena *a, const struct options *opt, uint64_t bits, struct val *to) {
    for (const struct option_info *o = option_infos; o->name; o++) {
        const void *at = (const char *)opt + o->at;
        const struct words *words = at;
        if (!(o->bit & bits))
            continue;
        if (o->kind == KIND_TEXT && *(const char *const *)at)
            add(a, to, o->name, *(const char *const *)at);
        for (size_t i = 0; o->kind == KIND_WORDS && i < words->n; i++)
            add(a, to, o->name, words->items[i]);
    }
}

static void add_place(void *ud, struct arena *a, const char *verb, struct val *words) {
    const struct app *c = ud;
    add_options(a, &c->opt, options_of(verb) & place_options, words);
}

void typed_remember(struct app *c) {
    suggest_set_options(add_place, c);
}

static bool sets_input(const struct val *inputs, const char *word) {
    for (size_t i = 0; i < val_len(inputs); i++)
        if (!strncmp(val_cstr(val_at(inputs, i)), word, strcspn(word, "=") + 1))
            return true;
    return false;
}

/* fix: its inputs replace the user's inputs with the same names; or NULL. */
static const char *repeat(struct app *c, const char *command, const char *word, const struct val *fix, const char *attest) {
    const uint64_t takes = options_of(command),
                   dropped = OPT_VERBOSE | OPT_OUTPUT | OPT_YES | OPT_SAVE | OPT_ATTEST | place_options;
    struct arena *a = c->arena;
    const struct val *changed = fix_inputs(a, fix);
    struct val *inputs = val_list_new(a), *more = val_list_new(a);
    struct options others = c->opt;
    struct buf names = BUF_INIT;
    for (size_t i = 0; takes & OPT_INPUT && i < c->opt.inputs.n; i++)
        if (!sets_input(changed, c->opt.inputs.items[i]))
            val_list_add(a, inputs, val_str(a, c->opt.inputs.items[i]));
    val_list_add_all(a, inputs, changed);
    others.inputs.n = 0;
    add_options(a, &others, takes & ~dropped, more);
    fix_add_risks(a, fix, more);
    for (size_t i = 0; takes & OPT_ATTEST && i < c->opt.attest.n; i++)
        add_names(&names, c->opt.attest.items[i]);
    add_names(&names, attest ? attest : "");
    if (names.len)
        add(a, more, "attest", names.data);
    buf_done(&names);
    return suggestion_text(a, (struct suggestion){command, word, inputs, more});
}

const char *typed_as(struct app *c, const char *command, const char *word, const char *attest) {
    return repeat(c, command, word, NULL, attest);
}

const char *typed_fix(struct app *c, const struct runbook *rb, const struct val *fix, const char *command) {
    if (c->saved || strcmp(val_get_str(fix, "runbook", ""), rb->name) != 0)
        return fix_command(c->arena, fix);
    return repeat(c, command, c->argv[0], fix, fix_attest(c->arena, fix));
}
