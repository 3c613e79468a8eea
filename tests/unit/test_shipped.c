/* Checks of all shipped runbooks and definitions. */
#include "lua_kit.h"

#include "runbook/site/system.h"
#include "session/embedded.h"

#include <ctype.h>
#include <stdio.h>

struct shipped {
    struct kit *k;
    struct loader loader;
    const char *const *names;
    size_t n;
};

static struct shipped shipped_open(struct kit *k) {
    k->files = files_new(k->a);
    files_add_embedded(k->files, embedded_files);
    k->lib = library_new(k->a, k->sandbox, k->files);
    struct shipped s = {.k = k, .loader = {.arena = k->a, .sandbox = k->sandbox, .files = k->files, .lib = k->lib, .site = site_none(k->a)}};
    s.n = runbook_names(&s.loader, &s.names);
    assert_true(s.n > 10);
    return s;
}

static const struct runbook *load(struct shipped *s, size_t i) {
    const struct runbook *rb = NULL;
    if (!runbook_load_to_read(&s->loader, s->names[i], &rb, s->k->err))
        fail_msg("%s: %s", s->names[i], kit_errors(s->k));
    return rb;
}

/* Counts the occurrences of inputs.NAME in the text. */
static int uses_of(const char *text, const char *name) {
    static const char prefix[] = "inputs.";
    const size_t len = strlen(name);
    int n = 0;
    for (const char *at = text; (at = strstr(at, prefix));) {
        at += sizeof prefix - 1;
        n += !strncmp(at, name, len) && !isalnum((unsigned char)at[len]) && at[len] != '_';
    }
    return n;
}

static void every_input_is_used(void **state) {
    struct shipped s = shipped_open(*state);
    for (size_t i = 0; i < s.n; i++) {
        const struct runbook *rb = load(&s, i);
        for (size_t k = 0; k < rb->ninputs; k++)
            if (!uses_of(rb->src->text, rb->inputs[k].name))
                fail_msg("%s has an input '%s' that nothing reads", rb->name, rb->inputs[k].name);
    }
}

static bool has_input(const struct runbook *rb, const struct input *in) {
    for (size_t i = 0; i < rb->ninputs; i++)
        if (!strcmp(rb->inputs[i].name, in->name) && !strcmp(rb->inputs[i].type, in->type))
            return true;
    return false;
}

/* How often the runbook passes inputs.NAME to the runbooks that its steps use. */
static int handed_on(const struct runbook *rb, const char *name) {
    int n = 0;
    for (size_t i = 0; i < rb->nall; i++) {
        const struct val *with = rb->all[i]->sub ? val_get(rb->all[i]->doc, "with") : NULL;
        for (size_t k = 0; k < val_len(with); k++)
            if (with->map.pairs[k].val->kind == VAL_STRING)
                n += uses_of(with->map.pairs[k].val->string.s, name);
    }
    return n;
}

/* If a runbook only forwards an input, then every called runbook with an input of the same name must receive the value. */
static void inputs_are_passed_to_all_used_runbooks_that_have_them(void **state) {
    struct shipped s = shipped_open(*state);
    int handed = 0;
    for (size_t i = 0; i < s.n; i++) {
        const struct runbook *rb = load(&s, i);
        for (size_t k = 0; k < rb->nall; k++) {
            const struct step *st = rb->all[k];
            for (size_t n = 0; st->sub && n < st->sub->ninputs; n++) {
                const struct input *in = &st->sub->inputs[n];
                if (!has_input(rb, in) || uses_of(rb->src->text, in->name) > handed_on(rb, in->name))
                    continue;
                if (!val_get(val_get(st->doc, "with"), in->name))
                    fail_msg("%s: step '%s' does not pass the input '%s' to %s", rb->name, st->id, in->name, st->sub->name);
                handed++;
            }
        }
    }
    assert_true(handed > 5);
}

/* `quorate check` has no advice for any shipped definition. */
static void shipped_definitions_cause_no_advice(void **state) {
    struct shipped s = shipped_open(*state);
    const struct def *const *defs;
    size_t n;
    s.k->err->advice = true;
    for (int kind = DEF_ACTION; kind <= DEF_FUNC; kind++)
        if (!library_of_kind(s.k->lib, (enum def_kind)kind, &defs, &n, s.k->err) || !n)
            fail_msg("%s", kit_errors(s.k));
    for (size_t i = 0; i < s.n; i++)
        (void)load(&s, i);
    if (s.k->err->first)
        fail_msg("%s", kit_errors(s.k));
}

int main(void) {
    static const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(shipped_definitions_cause_no_advice, kit_setup, kit_teardown),
        cmocka_unit_test_setup_teardown(every_input_is_used, kit_setup, kit_teardown),
        cmocka_unit_test_setup_teardown(inputs_are_passed_to_all_used_runbooks_that_have_them, kit_setup, kit_teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
