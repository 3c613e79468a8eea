#include "plan/fixes.h"

#include "runbook/site/system.h"
#include "value/suggest.h"

#include <string.h>

/* Adds the results of one entry of `fix`. An expression can return one fix, a list of fixes, or nothing. Returns the reason for a
 * failure, or NULL. */
static const char *add_fix(struct arena *a, struct loader *ld, const struct fix *fix, const struct scope *scope, struct val *to) {
    struct call_signal sig = {0};
    struct err *errors = err_new(a);
    const struct val *v = NULL;
    bool applies = true;
    enum call_result r = fix->cond ? expr_test(ld->sandbox, fix->cond, scope, a, &applies, &sig, errors) : CALL_OK;
    if (r == CALL_OK && applies)
        r = tmpl_eval(ld->sandbox, fix->value, scope, false, a, &v, &sig, errors);
    if (r != CALL_OK) /* a missing fact is not a mistake of the runbook */
        return r == CALL_ERROR && errors->first ? errors->first->message : NULL;
    const bool is_empty = val_is_null(v) || (val_is(v, VAL_BOOL) && !v->boolean) || (val_is(v, VAL_MAP) && !val_len(v));
    for (size_t i = 0; i < (val_is(v, VAL_LIST) ? val_len(v) : !is_empty); i++) {
        const struct val *one = val_is(v, VAL_LIST) ? val_at(v, i) : v;
        if (!fix_is_valid(one))
            return fix_form;
        val_list_add(a, to, one);
    }
    return NULL;
}

void fixes_eval(struct arena *a, struct loader *ld, const struct check *c, const struct scope *scope, struct plan_check *result) {
    struct val *fixes = val_list_new(a);
    for (size_t i = 0; i < c->nfixes; i++) {
        const char *error = add_fix(a, ld, &c->fixes[i], scope, fixes);
        if (error)
            result->message = arena_printf(a, "%s (the fix of this check has an error: %s)", result->message, error);
    }
    for (size_t i = 0; c->in && c->in->cluster && i < val_len(fixes); i++)
        fixes->list.items[i] = fix_for_cluster(a, ld, val_at(fixes, i), c->in->cluster->name);
    result->fixes = fixes;
}

static const struct val *failed_check_val(struct arena *a, const struct plan_check *c) {
    struct val *m = val_map_new(a);
    if (c->id)
        val_map_set(a, m, "id", val_str(a, c->id));
    val_map_set(a, m, "check", val_str(a, c->text));
    val_map_set(a, m, "message", val_str(a, c->message));
    if (c->untold)
        val_map_set(a, m, "unknown", val_bool(a, true));
    if (val_len(c->fixes))
        val_map_set(a, m, "fix", c->fixes);
    return m;
}

const struct val *failed_checks_val(struct arena *a, const struct plan_check *checks, size_t n) {
    struct val *list = val_list_new(a);
    for (size_t i = 0; i < n; i++)
        if (!checks[i].held)
            val_list_add(a, list, failed_check_val(a, &checks[i]));
    return list;
}

const struct plan_check *first_failed_check(const struct plan_check *checks, size_t n) {
    for (size_t i = 0; i < n; i++)
        if (!checks[i].held)
            return &checks[i];
    return NULL;
}

const struct val *fixes_of_checks(struct arena *a, const struct val *started, const struct val *checks) {
    struct val *all = val_list_new(a), *commands = val_map_new(a);
    for (size_t i = 0; i < val_len(checks); i++) {
        const struct val *fixes = val_get(val_at(checks, i), "fix");
        for (size_t k = 0; k < val_len(fixes); k++) {
            const struct val *fix = val_at(fixes, k), *limit = val_get(started, "limit");
            if (limit && val_equal(val_get(fix, "runbook"), val_get(started, "runbook")))
                fix = val_map_with(a, fix, "limit", limit);
            const char *command = fix_command(a, fix);
            if (!val_get(commands, command))
                val_list_add(a, all, fix);
            val_map_set(a, commands, command, val_null());
        }
    }
    return all;
}

const struct val *fixes_with_commands(struct arena *a, const struct val *fixes) {
    struct val *list = val_list_new(a);
    for (size_t i = 0; i < val_len(fixes); i++) {
        const struct val *fix = val_at(fixes, i);
        val_list_add(a, list, val_get(fix, "command") ? fix : val_map_with(a, fix, "command", val_str(a, fix_command(a, fix))));
    }
    return list;
}

const char *with_period(struct arena *a, const char *text) {
    return !*text || strchr(".!?", text[strlen(text) - 1]) ? text : arena_printf(a, "%s.", text);
}

const char *message_with_fixes(struct arena *a, const char *message, const struct val *fixes) {
    for (size_t i = 0; i < val_len(fixes); i++) {
        const char *advice = fix_advice(a, val_at(fixes, i)), *command = fix_command(a, val_at(fixes, i));
        const char *gap = *message ? " " : "";
        advice = advice ? advice : i ? "Or:" : "Next:";
        message = with_period(a, message);
        message = i + 1 == val_len(fixes) ? arena_printf(a, "%s%s%s %s", message, gap, advice, command)
                                          : arena_printf(a, "%s%s%.*s (%s)", message, gap, (int)strlen(advice) - 1, advice,
                                                         command);
    }
    return message;
}
