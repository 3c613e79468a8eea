#include "world.h"

#include "run/events/record.h"
#include "run/resume/rest.h"
#include "session/prepare/prepare.h"
#include "session/session.h"
#include "store/spool.h"

#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const int64_t endless_ms = 1767225600000 + 20LL * 24 * 3600 * 1000; /* twenty days after the beginning of the trial */
static const long endless_points = 400 * 1000;

const char *record_of(const struct shared *sh, size_t i) {
    return sh->text + sh->offset[i];
}

void fault_found(struct shared *sh, const char *fmt, ...) {
    va_list ap;
    va_start(ap, fmt);
    if (!*sh->fault)
        vsnprintf(sh->fault, sizeof sh->fault, fmt, ap);
    va_end(ap);
}

void schedule_add(struct shared *sh, const char *fmt, ...) {
    va_list ap;
    va_start(ap, fmt);
    const size_t n = strlen(sh->schedule);
    vsnprintf(sh->schedule + n, sizeof sh->schedule - n, fmt, ap);
    va_end(ap);
}

int64_t world_now(struct world *w) {
    return w->clock.wall;
}

void world_point(struct world *w, const char *what) {
    struct shared *sh = w->sh;
    sh->now = world_now(w);
    if (*sh->fault)
        _exit(EXIT_FAULT);
    if (++sh->points > endless_points || sh->now > endless_ms)
        _exit(EXIT_ENDLESS);
    if (sh->interrupt_at && !--sh->interrupt_at) {
        sh->interrupted = true;
        schedule_add(sh, "  life %d: interrupted at record %zu, %s\n", sh->life, sh->nrecords, what);
        raise(SIGINT);
        if (below(&w->r, 3) == 0)
            sh->interrupt_at = 1 + below(&w->r, 10);
    }
    if (sh->die_at && !--sh->die_at) {
        sh->deaths++;
        schedule_add(sh, "  life %d: killed at record %zu, %s\n", sh->life, sh->nrecords, what);
        _exit(EXIT_DIED);
    }
}

/* ---- the store: an in-memory journal that survives the process ---- */

struct append {
    struct world *w;
    store_done *done;
    void *ud;
    size_t last;
    bool ok;
};

static void append_due(void *ud) {
    const struct append *p = ud;
    if (p->ok) {
        world_point(p->w, "after records are stored and before they are confirmed");
        p->w->sh->acked = p->last;
    } else
        p->w->sh->store_failed = true;
    p->done(p->ud, p->ok, p->ok ? NULL : "the store is gone");
    world_point(p->w, "when records are confirmed");
}

static void keep(struct world *w, const char *json) {
    struct shared *sh = w->sh;
    const size_t len = strlen(json) + 1;
    if (sh->nrecords == MAX_RECORDS || sh->used + len > sizeof sh->text)
        _exit(EXIT_ENDLESS);
    memcpy(sh->text + sh->used, json, len);
    sh->offset[sh->nrecords++] = sh->used;
    sh->used += len;
}

static void store_append(struct store *s, const char *run_id, const char *const *json, size_t n, store_done *done, void *ud) {
    (void)run_id;
    struct world *w = WORLD_OF(s, store);
    struct shared *sh = w->sh;
    world_point(w, "before records are stored");
    const bool fails = sh->store_failed || (sh->fail_at && ++sh->appends == sh->fail_at);
    if (fails && !sh->store_failed)
        schedule_add(sh, "  life %d: the store fails after record %zu; the new records are %s\n", sh->life, sh->nrecords, sh->fail_stored ? "stored" : "lost");
    for (size_t i = 0; i < n && (!fails || (sh->fail_stored && !sh->store_failed)); i++)
        keep(w, json[i]);
    struct append *p = arena_new_of(w->arena, struct append);
    *p = (struct append){.w = w, .done = done, .ud = ud, .last = sh->nrecords, .ok = !fails};
    loop_timer(w->runner.loop, below(&w->r, 10) ? 0 : below(&w->r, 8000), append_due, p);
}

static bool store_create(struct store *s, const char *run_id, struct err *err) {
    (void)s, (void)run_id, (void)err;
    return true;
}

static bool store_read(struct store *s, const char *run_id, struct arena *a, struct store_record **ret, size_t *ret_n, struct err *err) {
    (void)run_id, (void)err;
    const struct shared *sh = WORLD_OF(s, store)->sh;
    *ret = arena_array(a, struct store_record, sh->nrecords + 1);
    for (size_t i = 0; i < sh->nrecords; i++)
        (*ret)[i] = (struct store_record){.seq = (int64_t)i + 1, .json = record_of(sh, i), .len = strlen(record_of(sh, i))};
    *ret_n = sh->nrecords;
    return true;
}

static const struct store_ops store_ops = {.create = store_create, .append = store_append, .read = store_read};

/* ---- the screen, which must receive only stored records, in the order of the journal ---- */

static void told(struct screen *s, const struct event *e, const struct run *r) {
    (void)r;
    struct world *w = WORLD_OF(s, screen);
    struct shared *sh = w->sh;
    struct buf b = BUF_INIT;
    event_print(e, &b);
    const size_t at = sh->life_began + sh->told_records++;
    if (at >= sh->acked || strcmp(record_of(sh, at), b.data) != 0)
        fault_found(sh, "a screen got an event that differs from record %zu of the journal: %s", at + 1, b.data);
    buf_done(&b);
}

/* ---- the operator, who knows the true state of the simulated cluster ---- */

struct answer {
    struct world *w;
    answer_fn *done;
    void *ud;
    bool yes;
    const char *how;
};

static void answer_due(void *ud) {
    const struct answer *a = ud;
    world_point(a->w, "before an answer");
    a->done(a->ud, a->yes, a->how);
}

static void ask(struct asker *k, const struct question *q, answer_fn *done, void *ud) {
    struct world *w = WORLD_OF(k, asker);
    struct shared *sh = w->sh;
    struct answer *a = arena_new_of(w->arena, struct answer);
    *a = (struct answer){.w = w, .done = done, .ud = ud, .yes = true, .how = "terminal"};
    if (sh->refusals_left && below(&w->r, 6) == 0) {
        sh->refusals_left--;
        sh->refused++;
        a->yes = false;
        a->how = below(&w->r, 2) || q->fact ? "no terminal" : "denied";
        schedule_add(sh, "  life %d: a question about '%s' is answered with: %s\n", sh->life, q->path, a->how);
    } else if (q->fact) {
        const struct act *act = world_last_act(sh, q->path);
        a->yes = act && act->landed;
        a->how = a->yes ? "terminal" : ANSWER_NO;
    }
    loop_timer(w->runner.loop, below(&w->r, 2) ? 0 : below(&w->r, 20000), answer_due, a);
}

/* ---- one life: a process from its start to its end ---- */

/* Resumes the run from its journal, like `quorate resume`. */
static int take_up(struct arena *a, struct exec_spec *spec, const struct prepare_spec *prepare, struct world *w, struct err *err) {
    const struct shared *sh = w->sh;
    const struct event **events = arena_array(a, const struct event *, sh->nrecords + 1);
    for (size_t i = 0; i < sh->nrecords; i++) {
        struct event *e;
        if (!event_parse(a, record_of(sh, i), strlen(record_of(sh, i)), &e, err))
            return 9;
        events[i] = e;
    }
    struct prepared p;
    w->acts = true;
    if (!prepare_bind(a, prepare, &p, err))
        return 9;
    const char **claims = arena_array(a, const char *, 2);
    if (sh->claims)
        claims[0] = judge_open(w->judge, &w->r);
    const struct act *act = claims[0] ? world_last_act(w->sh, claims[0]) : NULL;
    const bool done = act && act->landed && judge_begun(w->judge, claims[0]);
    if (claims[0])
        schedule_add(w->sh, "  life %d: --%s %s\n", sh->life, done ? "done" : "skip", claims[0]);
    const bool retry = sh->retry && judge_can_retry(w->judge);
    if (retry)
        schedule_add(w->sh, "  life %d: --retry\n", sh->life);
    struct resume *resume = arena_new_of(a, struct resume);
    *resume = (struct resume){.events = events, .n = sh->nrecords, .undo = sh->undo, .how = sh->undo ? "test" : NULL,
                                  .undo_choices = sh->undo ? judge_choose(w->judge, a) : NULL,
                                  .done = done ? claims : NULL, .skip = done ? NULL : claims, .because = "so it is", .retry = retry};
    const struct plan_spec planning = {.ld = prepare->ld, .bind = p.bind, .rb = p.rb, .state = p.state, .site = prepare->site,
                                       .run = prepare->run};
    struct rest rest; /* must accept the same options as the executor, and must not change what it does */
    if (!sh->undo && !rest_plan(a, spec->run_id, &planning, p.plan, *resume, &rest, err))
        return EXIT_USAGE;
    spec->plan = p.plan;
    spec->state = p.state;
    spec->resume = resume;
    return exec_run(a, spec, err);
}

static int begin_new(struct arena *a, struct exec_spec *spec, const struct prepare_spec *prepare, struct world *w, struct err *err) {
    struct prepared p;
    if (!prepare_plan(a, prepare, &p, err))
        return 9;
    spec->plan = p.plan;
    spec->state = p.state;
    w->acts = true;
    return exec_run(a, spec, err);
}

int world_live(struct arena *a, struct loader *ld, struct shared *sh, const struct made *m, struct err *err) {
    struct world *w = arena_new_of(a, struct world);
    *w = (struct world){.arena = a, .sh = sh, .m = m, .r = mix(sh->seed ^ (uint64_t)sh->life << 40 ^ 0x6c69u)};
    clock_virtual_init(&w->clock, sh->now, 1);
    struct loop *loop = loop_new(&w->clock.base);
    w->runner = (struct runner){.ops = &world_ops, .loop = loop, .real = sh->real};
    w->store = (struct store){.ops = &store_ops, .url = "memory", .loop = loop};
    w->asker.ask = ask;
    w->screen.event = told;
    world_begin(w);
    const struct runbook *rb;
    size_t kept = 0;
    if (!runbook_load(ld, "x/t", mark_none(), &rb, err) || !spool_reconcile(&w->store, "model", &kept, err))
        return 9;
    if (kept)
        schedule_add(sh, "  life %d: %zu records come from the spool\n", sh->life, kept);
    sh->acked = sh->life_began = sh->nrecords; /* a new process can read all stored records */
    w->judge = judge_new(a, sh, m);
    judge_read(w->judge, true);
    if (sh->owes)
        judge_told(w->judge, sh->owes, sh->owes_from);
    sh->owes = 0;
    const struct val *site = site_seen(a, ld->site, site_nodes_val(ld->site, a));
    const struct val *run = val_map_with(a, run_seen(a, val_list_new(a), !sh->real), "id", val_str(a, "model"));
    const struct prepare_spec prepare = {.ld = ld, .runner = &w->runner, .rb = rb, .given = val_map_new(a), .site = site, .run = run};
    struct screen *screens[] = {&w->screen, NULL};
    struct exec_spec spec = {.ld = ld, .loop = loop, .store = &w->store, .runner = &w->runner, .asker = &w->asker, .screens = screens, .run_id = "model",
                             .site = site, .run = run, .about = val_map_new(a), .parallel = m->parallel};
    const int status = sh->nrecords ? take_up(a, &spec, &prepare, w, err) : begin_new(a, &spec, &prepare, w, err);
    sh->now = world_now(w);
    return status;
}
