#include "session/picture.h"

#include <string.h>

static void add(struct app *c, struct buf *b, const char *option, const char *word) {
    buf_printf(b, " --%s %s", option, arena_shell_word(c->arena, word));
}

static void add_names(struct buf *b, const char *names) {
    static const char separators[] = ", \t\n";
    for (const char *s = names; *(s += strspn(s, separators)); s += strcspn(s, separators))
        buf_printf(b, "%s%.*s", b->len ? "," : "", (int)strcspn(s, separators), s);
}

static unsigned options_of(const char *command) {
    const struct command_info *i = command_infos;
    while (i->name && strcmp(i->name, command) != 0)
        i++;
    return i->options;
}

const char *typed_as(struct app *c, const char *command, const char *word, const char *attest) {
    const unsigned takes = options_of(command) & ~(unsigned)(OPT_VERBOSE | OPT_OUTPUT | OPT_YES | OPT_SAVE | OPT_ATTEST);
    struct buf b = BUF_INIT, names = BUF_INIT;
    buf_printf(&b, "quorate %s%s%s", command, word ? " " : "", word ? arena_shell_word(c->arena, word) : "");
    for (const struct option_info *o = option_infos; o->name; o++) {
        const void *at = (const char *)&c->opt + o->at;
        const struct words *words = at;
        if (!(o->bit & takes))
            continue;
        if (o->kind == KIND_TEXT && *(const char *const *)at)
            add(c, &b, o->name, *(const char *const *)at);
        for (size_t i = 0; o->kind == KIND_WORDS && i < words->n; i++)
            add(c, &b, o->name, words->items[i]);
    }
    for (size_t i = 0; options_of(command) & OPT_ATTEST && i < c->opt.attest.n; i++)
        add_names(&names, c->opt.attest.items[i]);
    add_names(&names, attest ? attest : "");
    if (names.len)
        add(c, &b, "attest", names.data);
    const char *s = arena_strdup(c->arena, b.data);
    buf_done(&b);
    buf_done(&names);
    return s;
}
