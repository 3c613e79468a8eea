#include "session/advice/vet.h"

#include <string.h>

/* The `first_try` of a finding, such as the start of a crashed server, comes before its other repairs, but only once. */

bool approvals_choose(const struct words *approvals, const struct map *spent, const char *runbook) {
    for (size_t i = 0; i < approvals->n; i++) {
        const char *word = approvals->items[i];
        if (strcspn(word, "@") == strlen(runbook) && !strncmp(word, runbook, strlen(runbook)) && !(spent && map_get(spent, word)))
            return true;
    }
    return false;
}

static bool is_other_way_chosen(const struct words *approvals, const struct map *spent, const struct finding *f) {
    for (size_t i = 0; i < val_len(f->advice.fixes); i++)
        if (approvals_choose(approvals, spent, val_get_str(val_at(f->advice.fixes, i), "runbook", "")))
            return true;
    return f->is_accepted && approvals_choose(approvals, spent, val_get_str(f->repair, "runbook", ""));
}

static bool has_run(const struct val *runs, const struct val *fix) {
    for (size_t i = 0; i < val_len(runs); i++)
        if (val_equal(val_get(val_at(runs, i), "runbook"), val_get(fix, "runbook")) &&
            !strcmp(val_get_str(val_at(runs, i), "cluster", ""), val_get_str(fix, "cluster", "")))
            return true;
    return false;
}

/* If the ordinary repair is the same runbook, it would run without the advice of the first try, so --yes would answer. */
static bool has_had_its_try(const struct val *runs, const struct finding *f, const struct val *fix) {
    return has_run(runs, fix) && !(f->is_accepted && val_equal(val_get(f->repair, "runbook"), val_get(fix, "runbook")));
}

void vet_first_tries(struct vetter *v, struct findings *all, const struct words *approvals, const struct map *spent,
                     const struct val *runs) {
    for (struct finding *f = all->list; f < all->list + all->n; f++) {
        const struct val *fix = f->first_try ? val_at(f->first_try->fixes, 0) : NULL;
        if (!fix || has_had_its_try(runs, f, fix))
            continue;
        if (is_other_way_chosen(approvals, spent, f) && !approvals_choose(approvals, spent, val_get_str(fix, "runbook", "")))
            continue;
        vetter_renew(v);
        const struct vetted r = vet_fix(v, fix, true);
        if (r.kind != VET_ACCEPTED || !r.is_lossless)
            continue;
        f->is_first_try = true;
        f->evidence = f->first_try->evidence;
        f->advice = f->first_try->advice;
        f->alternatives = f->first_try->alternatives;
        f->refusal = (struct remedy){0};
        f->repair = r.fix;
        f->is_accepted = true;
        f->has_loss = false;
        f->only_before_loss = f->first_try->only_before_loss;
    }
}
