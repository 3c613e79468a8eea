/* Rolls the run of a case back, like `quorate undo`. */
#include "tester/test.h"

#include "run/resume/undo_plan.h"
#include "run/step_name.h"
#include "session/prepare/prepare.h"

void test_keep_event(struct trial *x, const struct event *e) {
    struct buf b = BUF_INIT;
    struct event *read;
    event_print(e, &b); /* a rollback gets only what the journal has, so it must restore the secrets */
    if (event_parse(x->arena, arena_strndup(x->arena, b.data, b.len), b.len, &read, err_new(x->arena)))
        *arena_push(x->arena, x->events, x->nevents, x->capevents) = read;
    buf_done(&b);
}

static void add_heading(struct trial *x, const struct rollback *r) {
    buf_adds(&x->transcript, r->nsections ? "-- undo\n" : "-- undo: no completed step has 'undo'\n");
    for (size_t i = 0; r->nsections && i < r->nlosses; i++)
        if (r->losses[i].is_crossed)
            transcript_line(x, r->losses[i].path, "is a point of no return, which the rollback crosses", "");
}

/* Skips the undo steps of each half-done step, unless `approve` names it. */
static const struct val *choose(struct trial *x, const struct rollback *r, struct err *err) {
    struct arena *a = x->arena;
    const struct val *names = test_value(x->f, x->kase, "approve");
    struct val *choices = val_map_new(a);
    for (size_t i = 0; i < r->nhalves; i++)
        val_map_set(a, choices, r->halves[i].path, val_map_with(a, val_map_new(a), "run", val_bool(a, false)));
    for (size_t k = 0; val_is(names, VAL_LIST) && k < val_len(names); k++) {
        const char *name = val_cstr(val_at(names, k)) ? val_cstr(val_at(names, k)) : "";
        const struct named_step *steps;
        (void)step_name_resolve(a, x->f->rb, name, false, val_at(names, k)->mark, &steps, err);
        for (size_t i = 0; i < r->nhalves; i++)
            if (step_name_fits(name, r->halves[i].path))
                val_map_set(a, choices, r->halves[i].path, val_map_with(a, val_map_new(a), "run", val_bool(a, true)));
    }
    return choices;
}

static void roll_back(struct trial *x, struct exec_spec spec, const struct prepared *p, const struct val *choices,
                      struct err *err) {
    const struct resume resume = {.events = (const struct event *const *)x->events, .n = x->nevents, .undo = true,
                                  .how = "the case", .undo_choices = choices};
    struct plan *plan = arena_new_of(x->arena, struct plan);
    *plan = *p->plan;
    plan->lines = x->prepared.plan->lines;
    plan->nlines = x->prepared.plan->nlines;
    plan->shown = x->prepared.plan->shown;
    spec.plan = plan;
    spec.state = p->state;
    spec.resume = &resume;
    const char *message = x->message;
    const struct val *checks = x->checks;
    const int status = exec_run(x->arena, &spec, err);
    if (status != EXIT_DONE && !err->nerrors)
        test_fault(x, "expected that the rollback succeeds, but it ends with exit status %d: %s", status, x->message);
    x->message = message; /* the expectations about the end are those of the run */
    x->checks = checks;
}

void test_undo(struct trial *x, const struct exec_spec *run, struct err *err) {
    const struct prepare_spec again = {.ld = &x->ld, .runner = x->runner, .rb = x->f->rb, .given = x->inputs, .site = x->site,
                                       .run = x->run, .resumed = true, .vars = bind_vars(x->prepared.plan->bind)};
    struct prepared p;
    if (!prepare_bind(x->arena, &again, &p, err))
        return;
    const struct plan_spec spec = {.ld = &x->ld, .bind = p.bind, .rb = p.rb, .state = p.state, .site = x->site, .run = x->run};
    const struct rollback *r = undo_plan(x->arena, run->run_id, &spec, p.plan, x->events, x->nevents, NULL, err);
    const struct val *choices = r ? choose(x, r, err) : NULL;
    if (val_len(choices))
        r = undo_plan(x->arena, run->run_id, &spec, p.plan, x->events, x->nevents, choices, err);
    if (r)
        add_heading(x, r);
    if (r && r->nsections)
        roll_back(x, *run, &p, choices, err);
    model_free(p.state);
}
