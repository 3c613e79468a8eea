#include "lock/quorum_lock_priv.h"

#include <stdlib.h>
#include <string.h>

static const int64_t watch_ms = 3000;    /* time between two checks */
/* After a resumed run has replaced its earlier lock, quorate waits this long to detect a second `resume` of the same run. A
 * second `resume` that has already read the labels of the earlier marker can still delete the new marker. Unless a node is slow,
 * that deletion happens within fresh_ms + lock_remove_ms (see quorum_lock_ask.c). */
static const int64_t settle_ms = 4500;
/* minimum delay after LOCK_WAIT before quorate tries again to create the markers. quorate adds a random delay */
static const int64_t jitter_ms = 300;
static const int64_t asleep_ms = 10000;  /* if the last check is older than this, the process or its machine may have been suspended */
enum { max_tries = 8 };                  /* after this many LOCK_WAIT verdicts, quorate stops trying to acquire the lock */

struct quorum_lock *quorum_lock_new(struct arena *a, const struct quorum_lock_spec *spec) {
    struct quorum_lock *k = arena_new_of(a, struct quorum_lock);
    *k = (struct quorum_lock){.arena = a, .spec = *spec, .who = spec->who};
    while (spec->nodes[k->n])
        k->n++;
    k->nodes = arena_array(a, struct lock_node, k->n + 1);
    k->answers = arena_array(a, struct lock_answer, k->n + 1);
    k->had = arena_array(a, bool, k->n + 1);
    for (size_t i = 0; i < k->n; i++) {
        k->nodes[i] = (struct lock_node){.k = k, .at = i, .via = i, .before = strings_has(spec->held, spec->nodes[i])};
        k->answers[i] = (struct lock_answer){.node = spec->nodes[i], .why = "not asked"};
        k->had[i] = false;
    }
    return k;
}

struct quorum_lock *quorum_lock_renew(const struct quorum_lock *k) {
    return quorum_lock_new(k->arena, &k->spec);
}

/* ---- acquiring the lock ---- */

static void finish(struct quorum_lock *k, enum lock_verdict v) {
    k->verdict = v;
    for (size_t i = 0; i < k->n; i++)
        k->had[i] = k->answers[i].seen == LOCK_OURS;
    k->minority = v == LOCK_MINORITY;
    k->done(k->ud);
}

static void given_back(struct quorum_lock *k) {
    finish(k, LOCK_REFUSED);
}

static bool may_be_left(const struct quorum_lock *k, size_t i) {
    const struct lock_node *e = &k->nodes[i];
    return e->ours || e->maybe || (k->gives_back && e->before && k->answers[i].seen == LOCK_SILENT);
}

static void clear_all(struct quorum_lock *k, void (*next)(struct quorum_lock *k)) {
    quorum_lock_round_begin(k, next);
    for (size_t i = 0; i < k->n; i++)
        if (may_be_left(k, i) || (k->nodes[i].busy && k->nodes[i].op == OP_EXTEND))
            quorum_lock_round_clear(&k->nodes[i]);
    quorum_lock_round_one_over(k);
}

static void refuse(struct quorum_lock *k) {
    k->refused_for = arena_array(k->arena, struct lock_answer, k->n + 1);
    memcpy(k->refused_for, k->answers, k->n * sizeof *k->answers);
    if (k->resumed && k->stopped)
        given_back(k);
    else
        clear_all(k, given_back);
}

static void create(struct quorum_lock *k);

static void again(void *ud) {
    struct quorum_lock *k = ud;
    k->timer = 0;
    create(k);
}

static void judge(struct quorum_lock *k) {
    const enum lock_verdict v = k->stopped ? LOCK_REFUSED : lock_judge(k->answers, k->n, k->who.run);
    if (v == LOCK_REFUSED || (v == LOCK_WAIT && ++k->tries >= max_tries)) {
        refuse(k);
    } else if (v == LOCK_WAIT) {
        struct clock *c = loop_clock(k->spec.loop);
        k->timer = loop_timer(k->spec.loop, jitter_ms + (int64_t)(c->random(c) % (uint64_t)(jitter_ms * k->tries)), again, k);
    } else {
        finish(k, v);
    }
}

static void confirm(void *ud) {
    struct quorum_lock *k = ud;
    k->timer = 0;
    quorum_lock_round_begin(k, judge);
    for (size_t i = 0; i < k->n; i++)
        if (k->answers[i].seen == LOCK_OURS)
            quorum_lock_round_ask(&k->nodes[i], OP_LOOK);
    quorum_lock_round_one_over(k);
}

static void created(struct quorum_lock *k) {
    if (!k->took_over || k->stopped) {
        judge(k);
        return;
    }
    k->took_over = false;
    k->timer = loop_timer(k->spec.loop, settle_ms, confirm, k);
}

static void create(struct quorum_lock *k) {
    quorum_lock_round_begin(k, created);
    for (size_t i = 0; i < k->n && !k->stopped; i++)
        if (k->answers[i].seen == LOCK_FREE || k->answers[i].seen == LOCK_OTHERS)
            quorum_lock_round_ask(&k->nodes[i], OP_CREATE);
    quorum_lock_round_one_over(k);
}

static void replaced(struct quorum_lock *k) {
    k->replaces = false;
    create(k);
}

/* Removes the markers that belonged to `run` in the last check. */
static void clear_theirs(struct quorum_lock *k, const char *run, void (*next)(struct quorum_lock *k)) {
    quorum_lock_round_begin(k, next);
    for (size_t i = 0; i < k->n; i++)
        if (k->answers[i].seen == LOCK_OTHERS && !strcmp(k->answers[i].holder.run, run)) {
            k->nodes[i].theirs = k->answers[i].holder;
            quorum_lock_round_clear(&k->nodes[i]);
        }
    quorum_lock_round_one_over(k);
}

void quorum_lock_set_fence(struct quorum_lock *k, int64_t least) {
    k->spec.least_fence = least;
}

static void name_holder(struct quorum_lock *k) {
    struct clock *c = loop_clock(k->spec.loop);
    k->who.since = c->wall_ms(c);
    k->who.fence = lock_fence(k->answers, k->n, k->spec.least_fence ? k->spec.least_fence : k->who.since);
    k->who.token = arena_printf(k->arena, "%016llx", (unsigned long long)c->random(c));
}

static void looked(struct quorum_lock *k) {
    bool own = false, others = k->stopped;
    for (size_t i = 0; i < k->n; i++)
        if (k->answers[i].seen == LOCK_OTHERS) {
            const bool same_run = k->spec.held && !strcmp(k->answers[i].holder.run, k->who.run);
            own |= same_run;
            others |= !same_run;
        }
    if (others) { /* quorate has not changed anything yet */
        refuse(k);
        return;
    }
    name_holder(k);
    if (!own) {
        create(k);
        return;
    }
    k->took_over = k->resumed = k->replaces = true;
    clear_theirs(k, k->who.run, replaced);
}

static void look_all(struct quorum_lock *k, void (*next)(struct quorum_lock *k)) {
    quorum_lock_round_begin(k, next);
    for (size_t i = 0; i < k->n; i++)
        if (!k->nodes[i].same)
            quorum_lock_round_ask(&k->nodes[i], OP_LOOK);
    quorum_lock_round_one_over(k);
}

void quorum_lock_take(struct quorum_lock *k, quorum_lock_fn *done, void *ud) {
    k->done = done;
    k->ud = ud;
    look_all(k, looked);
}

void quorum_lock_stop(struct quorum_lock *k) {
    k->stopped = true;
}

enum lock_verdict quorum_lock_verdict(const struct quorum_lock *k) {
    return k->verdict;
}

const struct lock_answer *quorum_lock_answers(const struct quorum_lock *k, size_t *ret_n) {
    *ret_n = k->n;
    return k->refused_for ? k->refused_for : k->answers;
}

bool quorum_lock_left(const struct quorum_lock *k, size_t i) {
    return may_be_left(k, i) || (k->nodes[i].removed && k->answers[i].seen == LOCK_SILENT);
}

const struct lock_holder *quorum_lock_holder(const struct quorum_lock *k) {
    return &k->who;
}

const struct lock_wire *quorum_lock_wire(const struct quorum_lock *k) {
    return k->spec.wire;
}

/* ---- watching ---- */

static void tell(void *ud) {
    struct quorum_lock *k = ud;
    if (k->told && k->lost) {
        void (*told)(void *, const char *) = k->told;
        k->told = NULL;
        told(k->told_ud, k->lost);
    }
}

static const char *lost_text(struct quorum_lock *k) {
    struct buf b = BUF_INIT;
    buf_adds(&b, "this run has lost the lock:");
    const size_t intro_len = b.len;
    for (size_t i = 0; i < k->n; i++) {
        const struct lock_answer *ans = &k->answers[i];
        if (ans->seen == LOCK_OTHERS) {
            buf_printf(&b, " %s has the lock of ", ans->node);
            lock_describe(&ans->holder, &b);
            buf_addc(&b, '.');
        } else if (k->had[i] && ans->seen == LOCK_FREE) {
            buf_printf(&b, " %s lock is gone from %s.", b.len == intro_len ? "the" : "The", ans->node);
        }
    }
    const char *s = arena_strndup(k->arena, b.data, b.len - 1);
    buf_done(&b);
    return s;
}

static void judge_watched(struct lock_node *e) {
    struct quorum_lock *k = e->k;
    struct lock_answer *ans = &k->answers[e->at];
    if (e->is_carried && ans->seen == LOCK_FREE && e->op == OP_WATCH) {
        ans->seen = LOCK_OURS; /* as for a silent node, the last answer stays valid until the next one */
        quorum_lock_ask(e, OP_EXTEND);
        return;
    }
    if (e->op == OP_EXTEND && e->ours)
        e->is_carried = false;
    if (k->minority && ans->seen == LOCK_FREE && !k->had[e->at] && !e->removed && e->op == OP_WATCH) {
        quorum_lock_ask(e, OP_EXTEND);
        return;
    }
    size_t ours = 0, others = 0;
    /* check all answers: if e is another name of a known node, the answer of that node may have changed */
    for (size_t i = 0; i < k->n; i++) {
        k->had[i] |= k->answers[i].seen == LOCK_OURS;
        ours += k->answers[i].seen == LOCK_OURS;
        others += k->answers[i].seen == LOCK_OTHERS;
    }
    if (k->minority && ours >= lock_majority(lock_node_count(k->answers, k->n)) && !others)
        k->minority = false;
    if (!k->lost && lock_lost(k->answers, k->had, k->n, k->minority)) {
        k->lost = lost_text(k);
        tell(k);
    }
}

static bool any_busy(const struct quorum_lock *k) {
    for (size_t i = 0; i < k->n; i++)
        if (k->nodes[i].busy)
            return true;
    return false;
}

void quorum_lock_watched(struct lock_node *e) {
    struct quorum_lock *k = e->k;
    if (!k->watching)
        return;
    if (e->again) {
        e->again = false;
        quorum_lock_ask(e, OP_WATCH);
        return;
    }
    judge_watched(e);
    while (k->waiting && !any_busy(k)) {
        const struct waiting_act *w = k->waiting;
        k->waiting = w->next;
        if (!k->partner || quorum_lock_sure(k->partner, w->go, w->ud))
            w->go(w->ud);
    }
}

static void look_again(void *ud) {
    struct quorum_lock *k = ud;
    struct clock *c = loop_clock(k->spec.loop);
    k->timer = 0;
    if (!k->watching)
        return;
    k->looked_mono = c->mono_ms(c);
    k->looked_wall = c->wall_ms(c);
    for (size_t i = 0; i < k->n; i++)
        if (!k->nodes[i].busy && !k->nodes[i].same && (k->minority || k->had[i]))
            quorum_lock_ask(&k->nodes[i], OP_WATCH);
    k->timer = loop_timer(k->spec.loop, watch_ms, look_again, k);
}

void quorum_lock_watch(struct quorum_lock *k) {
    k->watching = true;
    look_again(k);
}

void quorum_lock_carry(struct quorum_lock *k, const char *node) {
    for (size_t i = 0; i < k->n; i++)
        if (!strcmp(k->spec.nodes[i], node) && k->answers[i].seen == LOCK_OURS)
            k->nodes[i].is_carried = true;
}

void quorum_lock_pair(struct quorum_lock *k, struct quorum_lock *partner) {
    k->partner = partner;
}

struct quorum_lock *quorum_lock_partner(const struct quorum_lock *k) {
    return k->partner;
}

void quorum_lock_tell(struct quorum_lock *k, void (*told)(void *ud, const char *why), void *ud) {
    if (k->partner)
        quorum_lock_tell(k->partner, told, ud);
    k->told = told;
    k->told_ud = ud;
    k->used |= told != NULL;
    if (told && k->lost)
        loop_timer(k->spec.loop, 0, tell, k);
}

static void add_waiting(struct quorum_lock *k, struct waiting_act **list, quorum_lock_fn *go, void *ud) {
    struct waiting_act *w = arena_new_of(k->arena, struct waiting_act);
    *w = (struct waiting_act){.next = *list, .go = go, .ud = ud};
    *list = w;
}

void quorum_lock_hold(struct quorum_lock *k, bool holds) {
    k->holds = holds;
    while (!k->holds && k->held_back) {
        const struct waiting_act *w = k->held_back;
        k->held_back = w->next;
        if (quorum_lock_sure(k, w->go, w->ud))
            w->go(w->ud);
    }
}

bool quorum_lock_sure(struct quorum_lock *k, quorum_lock_fn *go, void *ud) {
    if (k->holds) {
        add_waiting(k, &k->held_back, go, ud);
        return false;
    }
    struct clock *c = loop_clock(k->spec.loop);
    /* the monotonic clock stops while the machine is suspended, but the wall clock continues (clock_gettime(2)) */
    const bool is_old = c->mono_ms(c) - k->looked_mono > asleep_ms || c->wall_ms(c) - k->looked_wall > asleep_ms;
    /* After a suspension, the timer can have begun a new check, whose answers are still missing. */
    const size_t suspensions = loop_suspensions(k->spec.loop);
    const bool slept = is_old || suspensions != k->suspensions;
    k->suspensions = suspensions;
    if (!k->watching || (!slept && !k->waiting))
        return !k->partner || quorum_lock_sure(k->partner, go, ud);
    add_waiting(k, &k->waiting, go, ud);
    if (!slept)
        return false;
    for (size_t i = 0; i < k->n; i++)
        k->nodes[i].again = k->nodes[i].busy;
    loop_timer_stop(k->spec.loop, k->timer);
    look_again(k);
    return false;
}

bool quorum_lock_untouched(const struct quorum_lock *k) {
    return k->resumed && !k->used;
}

const char *quorum_lock_lost(const struct quorum_lock *k) {
    return k->lost || !k->partner ? k->lost : k->partner->lost;
}

static void unwatch(struct quorum_lock *k) {
    k->watching = false;
    k->waiting = k->held_back = NULL;
    loop_timer_stop(k->spec.loop, k->timer);
    k->timer = 0;
}

void quorum_lock_keep(struct quorum_lock *k) {
    unwatch(k);
    k->kept = true;
    if (k->partner)
        quorum_lock_keep(k->partner);
}

bool quorum_lock_kept(const struct quorum_lock *k) {
    return k->kept;
}

/* ---- releasing the lock, and removing the lock of another run ---- */

static void done(struct quorum_lock *k) {
    k->done(k->ud);
}

void quorum_lock_release(struct quorum_lock *k, quorum_lock_fn *fn, void *ud) {
    unwatch(k);
    k->gives_back = true;
    k->done = fn;
    k->ud = ud;
    clear_all(k, done);
}

void quorum_lock_look(struct quorum_lock *k, quorum_lock_fn *fn, void *ud) {
    k->done = fn;
    k->ud = ud;
    look_all(k, done);
}

void quorum_lock_break(struct quorum_lock *k, const char *run, quorum_lock_fn *fn, void *ud) {
    k->done = fn;
    k->ud = ud;
    clear_theirs(k, run, done);
}
