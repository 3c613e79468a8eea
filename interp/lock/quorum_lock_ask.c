#include "lock/quorum_lock_priv.h"

#include <assert.h>
#include <string.h>

/* maximum age of the label check when quorate removes the marker. For slow nodes, see max_looks */
static const int64_t fresh_ms = 1000;
/* after this many slow answers, quorate ignores fresh_ms. Otherwise, quorate could never remove the marker from a node that is
 * always slow */
enum { max_looks = 3 };

/* ---- one request ---- */

static void on_answer(void *ud, const struct lock_reply *r);

static void send_request(struct lock_node *e) {
    struct quorum_lock *k = e->k;
    const struct lock_answer *ans = &k->answers[e->at];
    struct lock_holder who = k->who;
    struct lock_call call = {.node = k->spec.nodes[e->via], .request = LOCK_READ, .done = on_answer, .ud = e,
                             .expects_marker = ans->seen == LOCK_OURS || ans->seen == LOCK_OTHERS};
    call.is_first = e->op == OP_LOOK && !call.expects_marker;
    if (e->op == OP_CREATE || e->op == OP_EXTEND) {
        who.node = k->spec.nodes[e->at];
        call.request = LOCK_CREATE;
        call.holder = &who;
    } else if (e->op == OP_REMOVE) {
        call.request = LOCK_REMOVE;
        call.holder = &ans->holder;
    }
    e->busy = true;
    k->spec.wire->call(k->spec.wire, &call);
}

void quorum_lock_ask(struct lock_node *e, enum op op) {
    assert(!e->busy);
    e->op = op;
    e->removed |= op == OP_REMOVE;
    send_request(e);
}

/* A node can have several node names. Selects the next name. Returns false after quorate has tried all names. */
static bool next_name(struct lock_node *e) {
    const struct quorum_lock *k = e->k;
    do
        e->via = (e->via + 1) % k->n;
    while (e->via != e->at && k->nodes[e->via].same != e);
    return e->via != e->at;
}

static bool is_ours(const struct quorum_lock *k, const struct lock_holder *h) {
    return k->who.token && !strcmp(h->token, k->who.token) && !strcmp(h->run, k->who.run);
}

/* Whether the marker is from an earlier attempt of this run to acquire the lock. */
static bool is_earlier(const struct lock_node *e, const struct lock_holder *h) {
    return e->before && !strcmp(h->run, e->k->who.run) && h->fence < e->k->who.fence;
}

/* A marker that has replaced this run's marker is never a leftover. */
static bool is_leftover(const struct lock_node *e, const struct lock_holder *h) {
    const struct quorum_lock_spec *spec = &e->k->spec;
    return !e->k->had[e->at] && spec->is_leftover && spec->is_leftover(spec->ud, h);
}

/* Stores the holder of the marker as the node's answer. Copies the strings only if the holder has changed. A watch can last for
 * hours, and the arena never frees the old copies. */
static void seen_holder(struct lock_node *e, const struct lock_holder *h) {
    struct quorum_lock *k = e->k;
    struct lock_answer *ans = &k->answers[e->at];
    const struct lock_holder *old = &ans->holder;
    e->maybe = false; /* the marker exists, so a delayed request of this run can no longer create the marker */
    /* A node that is reachable again may still have an earlier marker of this run. This marker does not belong to another run,
     * but it does not count for the current lock either. */
    ans->seen = is_ours(k, h) ? LOCK_OURS : k->watching && (is_earlier(e, h) || is_leftover(e, h)) ? LOCK_SILENT : LOCK_OTHERS;
    e->ours = ans->seen == LOCK_OURS;
    if (old->run && lock_same(old, h) && !strcmp(old->node, h->node))
        return;
    ans->holder = *h;
    ans->holder.run = arena_strdup(k->arena, h->run);
    ans->holder.user = arena_strdup(k->arena, h->user);
    ans->holder.host = arena_strdup(k->arena, h->host);
    ans->holder.token = arena_strdup(k->arena, h->token);
    ans->holder.process = arena_strdup(k->arena, h->process);
    ans->holder.node = arena_strdup(k->arena, h->node);
}

/* Each marker has a label with the node name under which quorate created it. So if quorate finds the same marker under two node
 * names, both names belong to the same node. Returns the other node, or NULL if no other node has this marker. */
static struct lock_node *same_node(const struct lock_node *e, const struct lock_holder *h) {
    struct quorum_lock *k = e->k;
    const bool ours = is_ours(k, h);
    for (size_t i = 0; *h->node && i < k->n; i++) {
        struct lock_node *other = &k->nodes[i];
        const struct lock_answer *ans = &k->answers[i];
        const bool shows = ours ? !strcmp(k->spec.nodes[i], h->node)
                                : ans->seen == LOCK_OTHERS && lock_same(&ans->holder, h) &&
                                      !strcmp(ans->holder.node, h->node);
        if (shows)
            other = other->same ? other->same : other;
        if (shows && other != e)
            return other;
    }
    return NULL;
}

/* Treats `e` as another name of `other`. From now on, quorate asks and counts only `other`. */
static void join(struct lock_node *e, struct lock_node *other, const struct lock_holder *h) {
    struct quorum_lock *k = e->k;
    for (size_t i = 0; i < k->n; i++)
        if (k->nodes[i].same == e || &k->nodes[i] == e) {
            k->nodes[i].same = other;
            k->answers[i] =
                (struct lock_answer){.node = k->spec.nodes[i], .seen = LOCK_SAME, .same_as = k->spec.nodes[other->at]};
        }
    k->had[e->at] = e->ours = e->maybe = false;
    other->before |= e->before;
    if (other->busy || k->answers[other->at].seen != LOCK_SILENT)
        return;
    other->via = e->at; /* the node does not answer under the name of `other`, but it answers under the name of `e` */
    seen_holder(other, h);
}

/* Returns false if the reply does not show whether the marker exists. During a watch, the last answer then stays valid. */
static bool take_answer(struct lock_node *e, const struct lock_reply *r) {
    struct lock_answer *ans = &e->k->answers[e->at];
    if (r->why) {
        e->maybe |= (e->op == OP_CREATE || e->op == OP_EXTEND) && r->may_have_acted;
        if (e->op != OP_WATCH && e->op != OP_EXTEND) {
            ans->seen = LOCK_SILENT;
            ans->why = arena_strdup(e->k->arena, r->why);
        }
    } else if (!r->holder) {
        ans->seen = LOCK_FREE;
        e->ours = false;
        e->maybe &= e->op != OP_REMOVE;
    } else {
        struct lock_node *other = same_node(e, r->holder);
        if (other)
            join(e, other, r->holder);
        else
            seen_holder(e, r->holder);
    }
    return !r->why;
}

/* ---- rounds: operations on several nodes ---- */

void quorum_lock_round_begin(struct quorum_lock *k, void (*next)(struct quorum_lock *k)) {
    k->next = next;
    k->pending = 1; /* keeps the round open until quorate has asked all nodes. quorum_lock_round_one_over subtracts this 1 */
}

void quorum_lock_round_one_over(struct quorum_lock *k) {
    if (--k->pending == 0)
        k->next(k);
}

void quorum_lock_round_ask(struct lock_node *e, enum op op) {
    e->round = true;
    e->k->pending++;
    quorum_lock_ask(e, op);
}

void quorum_lock_round_clear(struct lock_node *e) {
    e->looks = 0;
    if (!e->busy) {
        quorum_lock_round_ask(e, OP_CLEAR);
        return;
    }
    e->clear = true;
    e->k->pending++;
}

static bool may_remove(const struct lock_node *e) {
    const struct quorum_lock *k = e->k;
    const struct lock_answer *ans = &k->answers[e->at];
    if (e->removed)
        return false;
    if (ans->seen != LOCK_OTHERS)
        return ans->seen == LOCK_OURS;
    return (k->gives_back && is_earlier(e, &ans->holder)) || (e->theirs.run && lock_same(&ans->holder, &e->theirs));
}

static void on_answer(void *ud, const struct lock_reply *r) {
    struct lock_node *e = ud;
    struct quorum_lock *k = e->k;
    const bool round = e->round;
    e->busy = false;
    const bool told = e->same || take_answer(e, r);
    if (!told && r->is_unreached && e->op != OP_REMOVE && next_name(e)) {
        send_request(e);
        return;
    }
    e->round = false;
    if (e->op == OP_CLEAR && told && may_remove(e)) {
        const bool fresh = loop_now(k->spec.loop) - r->asked <= fresh_ms || ++e->looks == max_looks;
        e->round = true;
        quorum_lock_ask(e, fresh ? OP_REMOVE : OP_CLEAR);
        return;
    }
    /* create the new marker immediately, so that no other run finds the lock free */
    if (e->op == OP_REMOVE && told && k->replaces) {
        e->removed = false;
        e->round = true;
        quorum_lock_ask(e, OP_CREATE);
        return;
    }
    if (e->clear) {
        e->clear = false;
        e->round = true;
        quorum_lock_ask(e, OP_CLEAR);
        return;
    }
    if (round)
        quorum_lock_round_one_over(k);
    else
        quorum_lock_watched(e);
}
