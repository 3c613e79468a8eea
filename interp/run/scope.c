#include "run/engine_internal.h"

#include "plan/fixes.h"
#include "plan/warnings.h"
#include "plan/wording/wording.h"
#include "run/ask/internal.h"

#include <string.h>

const struct item *home_of(const struct item *it) {
    return origin_home(origin_of_item(it));
}

struct evaluated live_eval(struct live *l, eval_fn *key) {
    return key(&l->x->ev, origin_of_item(l->item));
}

bool live_require(struct live *l, struct evaluated r) {
    if (!r.ok)
        end_item(l, OUT_FAILED, NULL, r.why, NULL);
    return r.ok;
}

const char *live_title(struct live *l, const struct val *with) {
    const struct scope sc = eval_scope(&l->x->ev, origin_of_item(l->item));
    return step_title(l->x->scratch, l->x->spec->ld, l->item->fan->step, &sc, with);
}

const char *live_caution(struct live *l) {
    const struct scope sc = eval_scope(&l->x->ev, origin_of_item(l->item));
    return step_note(l->x->scratch, l->x->spec->ld->sandbox, l->item->fan->step, &sc);
}

const char *with_caution(struct live *l, const char *text) {
    const char *note = live_caution(l);
    const struct step *st = l->item->fan->step;
    if (note && strchr(text, '\n')) /* the last line can be a command */
        return arena_printf(l->x->scratch, "%s%s%s", text, text[strlen(text) - 1] == '\n' ? "" : "\n", note);
    if (note && st->kind == STEP_COMMAND && !st->title && !st->approve) /* a period would look like a part of the command */
        return arena_printf(l->x->scratch, "%s (%s)", text, note);
    const bool has_stop = *text && strchr(".?!", text[strlen(text) - 1]);
    return note ? arena_printf(l->x->scratch, "%s%s %s", text, has_stop ? "" : ".", note) : text;
}

struct evaluated live_check_runbook(struct live *l, bool post) {
    struct exec *x = l->x;
    const struct scope sc = eval_scope(&x->ev, origin_of_runbook(l->item));
    struct err *errs = err_new(x->scratch);
    struct plan_check *checks;
    size_t n;
    if (!plan_checks(x->scratch, x->spec->ld, l->item->rb, post, &sc, KNOWN_PROBED, &checks, &n, errs))
        return (struct evaluated){.status = CALL_ERROR, .why = eval_error_text(x->scratch, errs)};
    const struct plan_check *failed = first_failed_check(checks, n);
    if (!failed && !post) {
        struct val *warnings = val_map_new(x->scratch);
        warnings_collect(x->scratch, x->spec->ld, l->item->rb, &sc, warnings);
        note_warnings(x, warnings);
    }
    if (!failed)
        return (struct evaluated){.status = CALL_OK, .ok = true};
    l->checks = val_copy(x->arena, failed_checks_val(x->scratch, failed, post ? n - (size_t)(failed - checks) : 1));
    return (struct evaluated){.status = failed->untold ? CALL_UNOBSERVED : CALL_OK, .why = failed->message};
}

struct plan_check live_check_preconditions(struct live *l, bool only_lasting) {
    struct exec *x = l->x;
    const struct step *st = l->item->fan->step;
    const struct scope sc = eval_scope(&x->ev, origin_of_item(l->item));
    struct val *warnings = val_map_new(x->scratch);
    for (size_t i = 0; i < st->npre; i++) {
        if (only_lasting && !st->pre[i].is_lasting)
            continue;
        const struct plan_check result = plan_check_leniently(x->scratch, x->spec->ld, &st->pre[i], &sc);
        if (!result.held && !st->pre[i].is_warning)
            return result;
        warnings_add(x->scratch, &result, warnings);
    }
    note_warnings(x, warnings);
    return (struct plan_check){.held = true};
}
