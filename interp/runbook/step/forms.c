#include "runbook/load.h"

#include "runbook/step/keys.h"

#include <string.h>

/* Rewrites the convenient forms of a step as the few forms that the rest of quorate knows. */

static const struct val *one_key(struct arena *a, const char *key, struct mark at, const struct val *v) {
    struct val *m = val_map_new(a);
    val_map_set_marked(a, m, key, at, v);
    return val_marked(a, m, v->mark);
}

/* A runbook and its files belong together, so a relative `src` does not depend on the working directory. */
static const struct val *with_own_folder(struct loading *ld, const struct val *with, struct mark at) {
    const char *file = source_path(ld->rb->src), *slash = strrchr(file, '/');
    if (!slash || !val_get(with, "src") || val_get(with, "folder"))
        return with;
    return val_map_with(
        ld->arena, with, "folder", val_marked(ld->arena, val_strn(ld->arena, file, (size_t)(slash - file) + 1), at));
}

static void check_source(struct loading *ld, const struct val *with, struct mark at) {
    const struct val_pair *content = val_pair(with, "content");
    if (!!val_get(with, "src") + !!content + !!val_get(with, "json") != 1)
        err_add(ld->err, at, "copy-source", "'copy' needs exactly one of 'src', 'content' and 'json'");
    else if (content && (val_is(content->val, VAL_MAP) || val_is(content->val, VAL_LIST)))
        diag_hint(ld->err,
            err_add(ld->err, content->mark, "wrong-type", "'content' must be text, not %s", val_kind_name(content->val->kind)),
            "to write this value as JSON, use 'json'");
}

/* A computed value is checked by the action. */
static void check_auth(struct loading *ld, const struct val *auth) {
    static const struct field fields[] = {
        {"user", F_ANY, true, "the user", NULL, NULL}, {"password", F_ANY, true, "the password", NULL, NULL}, {0}};
    if (val_is(auth, VAL_MAP))
        (void)schema_check(auth, fields, NULL, "'auth'", ld->err);
}

const struct val *step_expand(struct loading *ld, const struct val *v) {
    struct arena *a = ld->arena;
    for (const struct step_key *form = step_keys; form->field; form++) {
        const struct val_pair *p = form->action ? val_pair(v, form->field->key) : NULL;
        if (!p)
            continue;
        const struct val *with = form->input ? one_key(a, form->input, p->mark, p->val) : p->val;
        if (!strcmp(p->key, "copy")) {
            check_source(ld, with, p->mark);
            with = with_own_folder(ld, with, p->mark);
        }
        if (!strcmp(p->key, "http"))
            check_auth(ld, val_get(with, "auth"));
        if (!strcmp(p->key, "http") && val_get(v, "until")) /* the condition judges the answer */
            with = val_map_with(a, with, "any_status", val_bool(a, true));
        return val_map_with(a, val_map_with(a, v, "uses", val_marked(a, val_str(a, form->action), p->mark)), "with", with);
    }
    return v;
}

/* ---- setup and always on a step that is not a plain group ---- */

bool step_needs_wrapper(const struct val *v) {
    if (val_get(v, "manual") && step_change_key(v)) /* the checks must come before the person begins */
        return true;
    return (val_get(v, "setup") || val_get(v, "always")) &&
           (!val_get(v, "steps") || val_get(v, "rescue") || val_get(v, "verify") || val_get(v, "undo"));
}

static bool is_for_wrapper(const struct val *v, const char *key) {
    return (step_key_named(key)->flags & KEY_FOR_WRAPPER) ||
           ((!strcmp(key, "title") || !strcmp(key, "approve")) && val_get(v, "steps"));
}

const struct val *step_wrap(struct loading *ld, const struct val *v) {
    struct val *outer = val_map_new(ld->arena), *inner = val_map_new(ld->arena), *steps = val_list_new(ld->arena);
    for (size_t i = 0; i < val_len(v); i++) {
        const struct val_pair *p = &v->map.pairs[i];
        val_map_set_marked(ld->arena, is_for_wrapper(v, p->key) ? outer : inner, p->key, p->mark, p->val);
    }
    val_list_add(ld->arena, steps, val_marked(ld->arena, inner, v->mark));
    val_map_set_marked(ld->arena, outer, "steps", v->mark, steps);
    return outer;
}

/* ---- the undo step that an action declares ---- */

const struct val *step_declared_undo(struct loading *ld, const struct step *st) {
    const char *action = st->kind == STEP_ACTION && st->def ? val_get_str(st->def->decl, "undo", NULL) : NULL;
    if (!action)
        return NULL;
    struct val *steps = val_list_new(ld->arena);
    val_list_add(
        ld->arena, steps, one_key(ld->arena, "uses", st->mark, val_marked(ld->arena, val_str(ld->arena, action), st->uses_mark)));
    return steps;
}
