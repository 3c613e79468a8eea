#include "session/locks/lock.h"
#include "session/picture.h"
#include "session/saved/replan.h"

#include "plan/attest.h"
#include "session/prepare/prepare.h"
#include "session/saved/saved.h"

#include <unistd.h>

/* Asks for the attestations of a plan before the first step. So the operator checks the machines while nothing has changed yet,
 * and the runbook can depend on the answers (run.attested). */

static struct question question_for(struct app *c, const struct plan *p, const struct val *all, const struct val_pair *member) {
    struct arena *a = c->arena;
    const bool disk = val_get(p->disks, member->key) != NULL;
    struct val *alike = val_map_new(a);
    for (size_t i = 0; i < val_len(all); i++) {
        const struct val_pair *other = &all->map.pairs[i];
        if (other == member || (!disk && !val_get(p->disks, other->key)))
            val_map_set(a, alike, other->key, other->val);
    }
    return (struct question){.path = "plan", .text = attest_text(a, c->site, member->key, member->val), .attest = member->key,
                             .missing = attest_names(a, c->site, alike), .disk = disk,
                             .allows_return = attest_allows_return(p->rb),
                             .is_untried = attest_untried(c->site, member->key)};
}

/* Adds the attested machines to the option --attest. Returns 0 or the exit status. */
static int ask_all(struct app *c, const char *word, const struct plan *p, struct asker *asker) {
    for (size_t i = 0; i < val_len(p->attests); i++) {
        struct question *q = arena_new_of(c->arena, struct question);
        *q = question_for(c, p, p->attests, &p->attests->map.pairs[i]);
        const struct lock_waiting *w = lock_ask(c, asker, q);
        if (c->interrupted)
            return interrupted_before(c);
        if (w->yes)
            continue;
        struct buf b = BUF_INIT;
        lock_visible(&b, arena_printf(c->arena, "quorate: you did not attest %s (%s), so nothing was changed.",
                                      q->attest, w->how));
        buf_printf(&b, "\n%s Then plan again: %s\n",
                   q->disk ? "Keep a copy of its old data." : "If the machine can start again, start it.",
                   typed_as(c, "plan", word, NULL));
        lock_say(&b);
        buf_done(&b);
        return EXIT_APPROVAL;
    }
    struct val *names = val_list_new(c->arena);
    val_list_add(c->arena, names, val_str(c->arena, attest_names(c->arena, c->site, p->attests)));
    words_from(c, &c->opt.attest, names);
    return 0;
}

static int plan_again(struct app *c, const char *word, struct prepared *p, bool *ret_differs) {
    struct prepared now;
    if (!attest_observed(c, p->rb, p->state) || !prepare_with_state(c, p, p->plan->before, &now))
        return EXIT_INVALID;
    *ret_differs = !val_equal(p->plan->inputs, now.plan->inputs) || plans_compare(c, p, &now, NULL).n;
    prepared_free(p);
    *p = now;
    const int status = saved_moved(c, p);
    return status ? status : check_runnable(c, p->plan, word);
}

static int ask_needed(struct app *c, const char *word, struct prepared *p, struct asker *asker, bool *ret_differs) {
    const int status = val_len(p->plan->attests) ? ask_all(c, word, p->plan, asker) : discard_ask(c, word, p->plan, asker);
    return status ? status : plan_again(c, word, p, ret_differs);
}

/* Only a runbook that is planned during the run needs these attestations, so the operator can leave them open. */
static int ask_later(struct app *c, const char *word, struct prepared *p, struct asker *asker, bool *ret_differs) {
    const struct val *open = files_has_embedded(c->files, p->rb->src) ? p->plan->attests_later : NULL;
    struct val *attested = val_map_new(c->arena), *names = val_list_new(c->arena);
    for (size_t i = 0; i < val_len(open); i++) {
        struct question *q = arena_new_of(c->arena, struct question);
        *q = question_for(c, p->plan, open, &open->map.pairs[i]);
        q->is_optional = true;
        if (lock_ask(c, asker, q)->yes)
            val_map_set(c->arena, attested, q->attest, open->map.pairs[i].val);
        if (c->interrupted)
            return interrupted_before(c);
    }
    if (!val_len(attested))
        return 0;
    val_list_add(c->arena, names, val_str(c->arena, attest_names(c->arena, c->site, attested)));
    words_from(c, &c->opt.attest, names);
    return plan_again(c, word, p, ret_differs);
}

int attest_ask(struct app *c, const char *word, struct prepared *p, struct asker *asker, plan_show_fn *show) {
    for (bool has_offered = !isatty(STDIN_FILENO);;) {
        const bool is_needed = val_len(p->plan->attests) || val_len(p->plan->discards);
        bool differs = false;
        if (!is_needed && has_offered)
            return 0;
        has_offered |= !is_needed;
        const int status = (is_needed ? ask_needed : ask_later)(c, word, p, asker, &differs);
        if (status)
            return status;
        if (differs)
            show(c, p);
    }
}
