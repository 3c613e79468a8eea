#include "judge.h"

#include <string.h>

/* `resume --retry` retries the steps that made the run fail. A failed step is not retried if a rescue, an alternative or another item has replaced it. */

/* Whether the step is the last alternative that its first_of has tried. */
static bool is_last_tried(struct judge *j, const struct seen *s, const struct seen *owner) {
    int n, last = -1;
    const int *list = made_list(j->m, owner->step, STEPS, &n);
    for (int i = 0; i < n; i++) {
        const struct end e = judge_step(j, owner->path, list[i]);
        if (!j->m->steps[list[i]].dropped && e.over && (e.outcome != OUT_SKIPPED || e.bad))
            last = list[i];
    }
    return last == s->step;
}

/* Whether the try_each has tried another item after this item. */
static bool is_passed_by(struct judge *j, const struct seen *s) {
    const char *fan = judge_fan(j, s->path);
    bool after = false, passed = false;
    for (int k = 0; k < s->st->nitems && s->st->try_each; k++) {
        const struct seen *it = judge_item(j, fan, s->st, k);
        passed |= after && it->state == OVER && it->outcome != OUT_SKIPPED;
        after |= it == s;
    }
    return passed;
}

static bool can_retry(struct judge *j, const struct seen *s) {
    if (s->state != OVER || s->st->kind >= GROUP || s->rescuing || !s->mendable)
        return false;
    for (;;) {
        const char *up = judge_owner(j, s->path);
        const struct end e = judge_step(j, up, s->step);
        if (!e.over || !e.bad)
            return false;
        if (!*up)
            return true;
        const struct seen *owner = judge_seen(j, up);
        if (judge_role(owner) != s->st->role || is_passed_by(j, owner) || (owner->st->kind == FIRST_OF && s->st->role == STEPS && !is_last_tried(j, s, owner)))
            return false;
        s = owner;
    }
}

bool judge_can_retry(struct judge *j) {
    const bool ended = j->status == 1 || j->status == 6; /* with any other exit status, the run can continue without --retry, or an outcome is unknown */
    for (const struct seen *s = ended ? j->first : NULL; s; s = s->next)
        if (can_retry(j, s))
            return true;
    return false;
}

void judge_retry(struct judge *j) {
    for (struct seen *s = j->first; s; s = s->next)
        s->retried = can_retry(j, s);
    for (struct seen *s = j->first; s; s = s->next) /* in a second loop, because can_retry() reads the states of other steps */
        if (s->retried) {
            s->state = OPENED;
            s->approved = false;
        }
}
