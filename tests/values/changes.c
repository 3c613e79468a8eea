/* changes QUORATE SITE...: changes one node, word or user at a time in the runbooks of a site. The transcript of the runbook's
 * test must find each change. Only `undo` steps are left out, because no test runs them.
 *
 * QUORATE_TRIALS=N tries about N changes, which SEED chooses. Without it, the program tries all. */
#include "kit.h"

#include "runbook/step/keys.h"
#include "value/file.h"
#include "value/yaml.h"
#include "value/yaml_print.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct change {
    const char *site, *file, *key;
    const struct val *doc, *old, *new;
    bool is_typed; /* quorate can reject the new value, for example as a duration or a URL */
};

static struct arena *arena;
static struct change *changes;
static size_t nchanges, capacity;

/* ---- finding the changes ---- */

static void add(struct change c, const struct val *old, const char *new) {
    c.old = old;
    c.new = val_str(arena, new);
    *arena_push(arena, changes, nchanges, capacity) = c;
}

static void change_node(struct change c, const struct val *v) {
    const char *text = val_cstr(v), *open = strstr(text, "${{");
    const char *node = open ? arena_strndup(arena, open + 3, strlen(open) - 5) : arena_printf(arena, "'%s'", text);
    add(c, v, arena_printf(arena, "${{ keys(site.nodes)[(%s) == keys(site.nodes)[1] and 2 or 1] }}", node));
}

/* Appends a letter to each word. An expression belongs to the word around it. */
static void change_words(struct change c, const struct val *v) {
    for (size_t i = 0; i < val_len(v); i++)
        change_words(c, v->kind == VAL_MAP ? v->map.pairs[i].val : val_at(v, i));
    if (val_is(v, VAL_INT))
        add(c, v, arena_printf(arena, "%lld", (long long)v->integer + 1));
    const char *text = val_cstr(v);
    for (const char *at = text; at && *(at += strspn(at, " \n"));) {
        while (*at && !strchr(" \n", *at))
            at = strncmp(at, "${{", 3) ? at + 1 : strstr(at, "}}") + 2;
        add(c, v, arena_printf(arena, "%.*sx%s", (int)(at - text), text, at));
    }
}

static bool is_one_of(const char *key, const char *words) {
    return strstr(words, arena_printf(arena, " %s ", key)) != NULL;
}

static void change_step(struct change c, const struct val *step) {
    for (const struct val_pair *p = step->map.pairs; p < step->map.pairs + val_len(step); p++) {
        c.key = p->key;
        c.is_typed = is_one_of(p->key, " http copy fetch with sleep ");
        if (!strcmp(p->key, "on"))
            change_node(c, p->val);
        else if (!strcmp(p->key, "become"))
            add(c, p->val, "intruder");
        else if (!strcmp(p->key, "command") && val_cstr(p->val))
            add(c, p->val, kit_replace(arena, kit_replace(arena, val_cstr(p->val), "${{", "${{ concat("), "}}", ", 'x') }}"));
        else if (c.is_typed || is_one_of(p->key, " command shell stdin env cwd manual fail "))
            change_words(c, p->val);
        for (size_t i = 0; step_key_has_steps(p->key) && strcmp(p->key, "undo") != 0 && i < val_len(p->val); i++)
            change_step(c, val_at(p->val, i));
    }
}

static void change_runbook(const char *site, const char *file) {
    static const char *const lists[] = {"setup", "steps", "always"};
    const struct source *src;
    struct err *err = err_new(arena);
    struct change c = {.site = site, .file = file};
    if (!file_read(arena, file, NULL, 1 << 20, &src, err) || !yaml_parse(arena, src, NULL, &c.doc, err)) {
        printf("Bail out! %s: %s\n", file, err->first->message);
        exit(1);
    }
    const struct val *state = val_get(c.doc, "state");
    for (size_t i = 0; i < val_len(state); i++)
        if (!val_get(state->map.pairs[i].val, "probe"))
            change_step(c, state->map.pairs[i].val);
    for (size_t k = 0; k < sizeof lists / sizeof *lists; k++)
        for (size_t i = 0; i < val_len(val_get(c.doc, lists[k])); i++)
            change_step(c, val_at(val_get(c.doc, lists[k]), i));
}

static void change_site(const char *site) {
    const char *found = RUN(arena, "sh", "-c", "find \"$1\" -name '*.test.yaml' | LC_ALL=C sort", "sh", site).stdout_only;
    for (size_t len; *found; found += len + 1) {
        len = strcspn(found, "\n");
        change_runbook(site, kit_replace(arena, arena_strndup(arena, found, len), ".test.yaml", ".yaml"));
    }
}

/* ---- trying them ---- */

static const struct val *changed(struct arena *a, const struct val *v, const struct change *c) {
    if (v == c->old || !val_len(v))
        return v == c->old ? c->new : v;
    struct val *copy = v->kind == VAL_MAP ? val_map_new(a) : val_list_new(a);
    for (size_t i = 0; i < val_len(v); i++)
        if (v->kind == VAL_MAP)
            val_map_set(a, copy, v->map.pairs[i].key, changed(a, v->map.pairs[i].val, c));
        else
            val_list_add(a, copy, changed(a, val_at(v, i), c));
    return copy;
}

static struct ran test_with(struct arena *a, const char *quorate, const struct change *c, const struct val *doc) {
    struct buf b = BUF_INIT;
    yaml_print(doc, &b);
    kit_write(c->file, b.data);
    buf_done(&b);
    const struct ran ran = RUN(a, quorate, "test", "--site", arena_printf(a, "%s/site.yaml", c->site), c->file);
    kit_write(c->file, c->doc->mark.src->text);
    return ran;
}

int main(int argc, char **argv) {
    arena = arena_new();
    char *top = arena_printf(arena, "%s/changes.XXXXXX", getenv("TMPDIR") ? getenv("TMPDIR") : "/tmp");
    if (argc < 3 || !mkdtemp(top) || chdir(top))
        return 2;
    for (int i = 2; i < argc; i++) {
        const char *site = arena_printf(arena, "%d-%s", i, strrchr(argv[i], '/') + 1);
        if (RUN(arena, "cp", "-r", argv[i], site).status)
            return 2;
        change_site(site);
    }
    const size_t wanted = (size_t)kit_number("QUORATE_TRIALS", (long)nchanges);
    size_t found = 0, rejected = 0, missed = 0;
    const char *passed = NULL;
    kit_seed((uint64_t)kit_number("SEED", 1));
    for (const struct change *c = changes; c < changes + nchanges; c++) {
        if (kit_below(nchanges) >= wanted)
            continue;
        struct arena *a = arena_new();
        const bool is_sound = c->file == passed || !test_with(a, argv[1], c, c->doc).status;
        const struct ran ran = test_with(a, argv[1], c, changed(a, c->doc, c));
        passed = is_sound ? c->file : NULL;
        if (is_sound && ran.status == 1 && strstr(ran.output, "the case differs from")) {
            found++;
        } else if (is_sound && ran.status == 3 && c->is_typed) {
            rejected++;
        } else {
            missed++;
            printf("not ok - %s:%u: %s\n", c->file, c->old->mark.line,
                is_sound ? "no transcript finds the change" : "the test fails");
            kit_comment(arena_printf(a, "%s: %s", c->key, kit_json(a, c->new)));
            kit_comment(ran.status ? ran.output : "");
        }
        arena_free(a);
    }
    printf("%s - transcripts find the changes\n", found && !missed ? "ok" : "not ok");
    printf("# %zu of %zu changes: transcripts found %zu, quorate rejected %zu\n", found + rejected + missed, nchanges, found,
        rejected);
    (void)RUN(arena, "rm", "-rf", top);
    arena_free(arena);
    return !found || missed;
}
