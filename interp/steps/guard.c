#include "steps/guard.h"

struct fans {
    const struct fan *first, *end;
};

static struct fans fans_of(const struct item *guard, enum step_role role) {
    const struct fan *work = guard->fans + guard->nsetup, *end = guard->fans + guard->nfans, *always = end - guard->nalways;
    return role == ROLE_SETUP  ? (struct fans){guard->fans, work}
           : role == ROLE_WORK ? (struct fans){work, always}
                               : (struct fans){always, end};
}

static size_t count_ended(struct fans list) {
    size_t n = 0;
    for (const struct fan *f = list.first; f < list.end; f++)
        n += f->status == FAN_OVER;
    return n;
}

bool guard_has_ended(const struct item *guard, enum step_role role) {
    const struct fans list = fans_of(guard, role);
    /* The work can have thousands of steps, so its number is computed from the two short lists. */
    const size_t ended = role != ROLE_WORK ? count_ended(list)
                         : guard->fans_over - count_ended(fans_of(guard, ROLE_SETUP)) - count_ended(fans_of(guard, ROLE_ALWAYS));
    return ended == (size_t)(list.end - list.first);
}

bool guard_has_failed(const struct item *guard, enum step_role role) {
    const struct fans list = fans_of(guard, role);
    for (const struct fan *f = list.first; f < list.end; f++)
        if (f->status == FAN_OVER && fan_blocks(f))
            return true;
    return false;
}

static bool is_set_up(const struct item *guard) {
    return !guard->cleaning && guard_has_ended(guard, ROLE_SETUP) && !guard_has_failed(guard, ROLE_SETUP);
}

bool guard_work_is_over(const struct item *guard) {
    return guard_has_ended(guard, ROLE_SETUP) && (guard_has_failed(guard, ROLE_SETUP) || guard_has_ended(guard, ROLE_WORK));
}

bool guard_is_due(const struct item *guard) {
    return guard->nalways && !guard->cleaning && guard_work_is_over(guard);
}

const char *guard_outcome(const struct item *guard) {
    const enum outcome outcome = inside_outcome(guard);
    return outcome == OUT_OK ? "ok" : outcome == OUT_UNKNOWN ? "unknown" : "failed";
}

/* ---- single steps ---- */

bool fan_is_released(const struct fan *f) {
    const struct item *guard = f->owner;
    if (!item_is_guard(guard) || f->list != guard->fans)
        return true;
    return f->step->role == ROLE_WORK ? is_set_up(guard) : guard->cleaning == (f->step->role == ROLE_ALWAYS);
}

bool fan_is_cleanup(const struct fan *f) {
    while (f && f->step->role != ROLE_ALWAYS)
        f = f->owner->fan;
    return f != NULL;
}

bool fan_waits_for_setup(const struct fan *f) {
    for (; f && f->step->role != ROLE_ALWAYS; f = f->owner->fan)
        if (!fan_is_released(f))
            return true;
    return false;
}

bool fan_blocks_user(const struct fan *need, const struct fan *user) {
    return fan_blocks(need) && (user->step->role != ROLE_ALWAYS || val_get(user->step->doc, "needs"));
}

const struct item *fan_cleaned_guard(const struct fan *f) {
    while (f && f->step->role != ROLE_ALWAYS)
        f = f->step->parent ? f->owner->fan : NULL;
    return f ? f->owner : NULL;
}

/* ---- transitions ---- */

static void release(struct agenda *g, struct item *guard) {
    for (struct fan *f = guard->fans; f < guard->fans + guard->nfans; f++)
        if (fan_is_due(f))
            agenda_add(g, f, NULL);
}

void guard_clean(struct agenda *g, struct item *guard, const char *outcome) {
    guard->cleaning = true;
    guard->cleanup_outcome = outcome;
    release(g, guard);
    guard_continue(g, guard, ROLE_ALWAYS); /* the operator may have skipped all always steps */
}

void guard_continue(struct agenda *g, struct item *guard, enum step_role ended) {
    if (ended == ROLE_SETUP)
        release(g, guard);
    const bool is_clean = guard->cleaning && guard_has_ended(guard, ROLE_ALWAYS);
    guard->cleaned |= is_clean;
    if (!guard_work_is_over(guard) || guard->reentered || guard->for_undo)
        return;
    guard->inside_over = is_clean || !guard->nalways;
    agenda_add(g, NULL, guard);
}
