#include "plan/explore/step.h"

#include "steps/change.h"

/* Steps that change the members of a cluster (steps/change.h).
 *
 * A run checks the rules just before such a step, and refuses the step after an objection. So an objection after a failure or an
 * event is only another way for the run to end. An objection in an undisturbed run refuses the plan. */

struct objections {
    struct change_objection *list;
    size_t n;
};

static struct key change_key(const char *what, const struct machine *m, const struct item *it, const struct val *change) {
    struct key k = key_of(what);
    key_add_ptr(&k, it->fan->step->change->model);
    key_add_ptr(&k, change);
    key_add_ptr(&k, m->at);
    return k;
}

/* Returns the state after a stage, or NULL if the stage is impossible. */
static const struct cluster *after_stage(struct machine *m, const struct item *it, enum change_stage stage) {
    struct key k = change_key("stage", m, it, it->change);
    key_add(&k, stage);
    const void *found = table_get(m->memo, k);
    if (!found) {
        struct model *model = model_branch(m->at->model);
        const bool is_possible = !change_apply(m->scratch, model, it->fan->step, it->change, stage);
        if (!is_possible)
            model_free(model);
        found = is_possible ? (const void *)cluster_intern(m->set, model) : m;
        *table_slot(m->memo, k) = (void *)(uintptr_t)found;
    }
    return found == m ? NULL : found;
}

static void apply_stage(struct machine *m, const struct item *it, enum change_stage stage) {
    const struct cluster *after = after_stage(m, it, stage);
    m->at = after ? after : m->at;
}

static bool is_refused(struct machine *m, const struct item *it, const struct val *change) {
    const struct key k = change_key("objections", m, it, change);
    struct objections *all = table_get(m->memo, k);
    if (!all) {
        all = arena_new_of(m->arena, struct objections);
        all->n = change_objections(m->arena, m->spec->ld->lib, m->at->model, it->fan->step,
                                   change_with_discards(m->scratch, change, m->spec->run), &all->list);
        *table_slot(m->memo, k) = all;
    }
    bool refused = false;
    for (size_t i = 0; i < all->n; i++)
        refused |= !rule_is_accepted(m->spec->accepted, all->list[i].rule);
    for (size_t i = 0; m->calm && i < all->n; i++)
        *arena_push(m->scratch, m->refusals, m->nrefusals, m->caprefusals) =
            (struct refusal){{all->list[i].rule, all->list[i].message}, {.step = it->path, .how = "begins", .after = m->at}};
    if (refused && !m->calm)
        machine_note(m, it->path, "is refused by a rule", "refused", OUT_REFUSED);
    return refused;
}

/* If an earlier step chooses the member of `promotes`, the search tries each member that the run would accept. */
static const struct val *choose_member(struct machine *m, const struct item *it, const struct val *change) {
    void **slot = table_slot(m->memo, change_key("candidates", m, it, change));
    if (!*slot) {
        const struct val *all = change_candidates(m->scratch, m->spec->ld->lib, m->at->model, it->fan->step, change, m->spec->run,
                                                  m->spec->accepted);
        *slot = (void *)(uintptr_t)val_copy(m->arena, all ? all : val_null());
    }
    const struct val *candidates = *slot;
    const unsigned n = (unsigned)val_len(candidates);
    return n ? cluster_val(m->set, val_at(candidates, machine_choose(m, n))) : NULL;
}

bool change_begin(struct machine *m, struct item *it) {
    const struct step *st = it->fan->step;
    const struct evaluated r = machine_eval(m, eval_change, origin_of_item(it), NULL, st->change->with);
    if (!r.ok) {
        machine_note(m, it->path, "fails because it names no member", "failed", machine_end(it, OUT_FAILED));
        machine_end_attempt(m, it, OUT_FAILED);
        return false;
    }
    const struct val *change = plan_has_unknown(r.value) ? choose_member(m, it, r.value) : r.value;
    if (!change) {
        map_put(m->left_out, it->path, m);
        return true;
    }
    if (is_refused(m, it, change)) {
        m->nowhere |= m->calm;
        machine_end_attempt(m, it, OUT_REFUSED);
        return false;
    }
    it->change = change;
    machine_attest(m, st->change->model, it->change);
    apply_stage(m, it, CHANGE_BEGIN);
    return true;
}

bool change_work(struct machine *m, struct item *it) {
    const struct cluster *done = after_stage(m, it, CHANGE_WORK);
    if (done) {
        m->at = done;
        return true;
    }
    machine_note(m, it->path, "fails", "failed", machine_end(it, OUT_FAILED));
    machine_end_attempt(m, it, OUT_FAILED);
    return false;
}

void change_end(struct machine *m, struct item *it, enum outcome end) {
    if (end != OUT_OK && !m->calm && machine_choose(m, 2) == 1) /* a step can fail after its work */
        apply_stage(m, it, CHANGE_WORK);
    apply_stage(m, it, end == OUT_OK ? CHANGE_OK : CHANGE_FAILED);
    it->change = NULL;
}
