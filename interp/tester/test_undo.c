/* Rolls the run of a case back, like `quorate undo`. */
#include "tester/test.h"

#include "run/resume/undo_plan.h"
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

static void roll_back(struct trial *x, struct exec_spec spec, const struct prepared *p, struct err *err) {
    const struct resume resume = {.events = (const struct event *const *)x->events, .n = x->nevents, .undo = true,
                                  .how = "the case"};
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
    x->t->interrupted |= status == EXIT_INTERRUPTED;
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
    const struct rollback *r = undo_plan(x->arena, run->run_id, &spec, p.plan, x->events, x->nevents, err);
    if (r)
        add_heading(x, r);
    if (r && r->nsections)
        roll_back(x, *run, &p, err);
    model_free(p.state);
}
