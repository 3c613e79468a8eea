#include "session/suggestion.h"

#include "session/picture.h"

#include <string.h>

static bool skip(const char **s, const char *text) {
    const bool found = !strncmp(*s, text, strlen(text));
    *s += found ? strlen(text) : 0;
    return found;
}

static const char *find_last(const char *s, const char *text) {
    const char *last = NULL;
    for (; (s = strstr(s, text)); s++)
        last = s;
    return last;
}

/* Returns the full stop after the first sentence, or NULL. Ignores full stops inside parentheses. */
static const char *find_sentence_end(const char *s) {
    for (int depth = 0; *s; s++) {
        depth += (*s == '(') - (*s == ')');
        if (depth <= 0 && s[0] == '.' && s[1] == ' ')
            return s;
    }
    return NULL;
}

/* Reads a word. Spaces inside single quotes belong to the word. */
static const char *read_word(struct arena *a, const char **s) {
    struct buf b = BUF_INIT;
    for (bool quoted = false; **s && (quoted || **s != ' '); ++*s)
        if (**s == '\'')
            quoted = !quoted;
        else
            buf_addc(&b, **s);
    const char *word = arena_strdup(a, b.data);
    buf_done(&b);
    return word;
}

static bool has_input(const struct val *inputs, const char *word) {
    for (size_t i = 0; i < val_len(inputs); i++)
        if (!strncmp(val_cstr(val_at(inputs, i)), word, strcspn(word, "=") + 1))
            return true;
    return false;
}

bool suggestion_parse(struct app *c, const struct runbook *rb, const char *message, const char *verb, struct cut_command *ret) {
    struct arena *a = c->arena;
    const char *colon = message && !c->saved ? find_last(message, ": quorate ") : NULL, *s = colon;
    if (!s || !(skip(&s, ": quorate run ") || skip(&s, ": quorate plan ")))
        return false;
    const char *name = read_word(a, &s), *head = arena_strndup(a, message, (size_t)(colon + 1 - message)), *stop = find_sentence_end(head);
    struct val *inputs = val_list_new(a);
    while (skip(&s, " --input "))
        val_list_add(a, inputs, val_str(a, read_word(a, &s)));
    if (*s || !stop || strchr(".)", s[-1]))
        return false;
    struct app other = *c;
    const bool same = !strcmp(name, rb->name);
    if (!same)
        other.opt = (struct options){.site = c->opt.site, .store = c->opt.store, .world = c->opt.world, .rev = c->opt.rev, .library = c->opt.library};
    other.opt.inputs = (struct words){.items = arena_array(a, const char *, c->opt.inputs.n + 1)};
    for (size_t i = 0; same && i < c->opt.inputs.n; i++)
        if (!has_input(inputs, c->opt.inputs.items[i]))
            other.opt.inputs.items[other.opt.inputs.n++] = c->opt.inputs.items[i];
    words_from(c, &other.opt.inputs, inputs);
    *ret = (struct cut_command){.reason = arena_strndup(a, head, (size_t)(stop + 1 - head)), .condition = stop + 2,
                               .command = typed_as(&other, same ? verb : "plan", same ? c->argv[0] : name, NULL)};
    return true;
}
