#include "session/locks/lock.h"

#include "docker/volume_wire.h"
#include "lock/shell_wire.h"
#include "runbook/site/clusters.h"
#include "session/drilled.h"
#include "session/locks/lock_needs.h"
#include "session/round.h"
#include "ui/terminal/out.h"
#include "value/suggest.h"

#include <string.h>
#include <unistd.h>

/* ---- acquiring the lock ---- */

static void interrupted(void *ud, int signo) {
    (void)signo;
    struct lock_waiting *w = ud;
    w->c->interrupted = true;
    w->over |= w->asking;
    if (w->lock)
        quorum_lock_stop(w->lock);
}

const char *const *lock_inventory(struct app *c) {
    const char **names = arena_array(c->arena, const char *, c->site->nnodes + 1);
    size_t n = 0;
    for (size_t i = 0; i < c->site->nnodes; i++)
        if (!c->site->src || c->site->nodes[i].engines[0])
            names[n++] = c->site->nodes[i].name;
    names[n] = NULL;
    return names;
}

static struct quorum_lock *lock_new(struct app *c, struct lock_wire *wire, const char *const *nodes, const char *run_id,
                                    const char *const *held) {
    const char *user = user_name();
    const struct quorum_lock_spec spec = {.loop = c->loop, .wire = wire, .nodes = nodes, .held = held,
                                     .is_leftover = leftover_is_known, .ud = c,
                                     .who = {.run = run_id, .user = user ? user : "", .host = lock_own_host(c->arena), .process = lock_own_process(c->arena),
                                             .pid = getpid()}};
    return quorum_lock_new(c->arena, &spec);
}

struct quorum_lock *lock_on_engines(struct app *c, const char *run_id, const char *const *held) {
    const char *const *nodes = lock_inventory(c);
    return nodes[0] ? lock_new(c, volume_wire_new(c->arena, c->loop, c->engines), nodes, run_id, held) : NULL;
}

struct quorum_lock *lock_on_members(struct app *c, const struct runbook *rb, const char *run_id, const char *const *held) {
    const struct val *members = rb ? runbook_cluster_hosts(c->arena, rb) : site_cluster_hosts(c->arena, c->site);
    const char **nodes = arena_array(c->arena, const char *, val_len(members) + 1);
    size_t n = 0;
    for (size_t i = 0; i < val_len(members); i++)
        if (shells_kind(c->task_world.shells, val_cstr(val_at(members, i))) != SHELL_NONE)
            nodes[n++] = val_cstr(val_at(members, i));
    nodes[n] = NULL;
    return n ? lock_new(c, shell_wire_new(c->arena, c->loop, c->task_world.shells, NULL), nodes, run_id, held) : NULL;
}

/* A run locks each node that answers, so a few nodes are enough. */
enum { glance_nodes = 16, glance_ms = 2000 };

static const struct lock_answer *glance_at(struct app *c, struct store *s, struct lock_wire *wire, const char *const *nodes) {
    struct lock_waiting *w = arena_new_of(c->arena, struct lock_waiting); /* answers can arrive after the timeout */
    size_t n;
    w->lock = lock_new(c, wire, nodes, "", NULL);
    quorum_lock_look(w->lock, lock_over, w);
    const uint64_t timer = loop_timer(c->loop, glance_ms, lock_over, w);
    lock_wait(c, w);
    loop_timer_stop(c->loop, timer);
    const struct lock_answer *answers = quorum_lock_answers(w->lock, &n);
    bool has_read = false;
    for (size_t i = 0; i < n; i++) {
        if (answers[i].seen != LOCK_OTHERS || !*answers[i].holder.run)
            continue;
        if (!has_read)
            leftovers_read(c, w->lock);
        has_read = true;
        if (!lock_is_leftover(c, s, &answers[i].holder))
            return &answers[i];
    }
    return NULL;
}

const struct lock_answer *lock_glance(struct app *c, struct store *s) {
    const char **engines = arena_array(c->arena, const char *, glance_nodes + 1),
               **members = arena_array(c->arena, const char *, glance_nodes + 1);
    const struct val *hosts = site_cluster_hosts(c->arena, c->site);
    size_t nengines = 0, nmembers = 0;
    for (const struct site_node *n = c->site->nodes; c->engines && n < c->site->nodes + c->site->nnodes; n++) {
        if (nengines < glance_nodes && engines_is_reached(c->engines, n->name))
            engines[nengines++] = n->name;
        if (nmembers < glance_nodes && names_has(hosts, n->name) &&
            shells_contact(c->task_world.shells, n->name) == SHELL_REACHED)
            members[nmembers++] = n->name;
    }
    const struct lock_answer *found = nengines ? glance_at(c, s, volume_wire_new(c->arena, c->loop, c->engines), engines) : NULL;
    return found || !nmembers ? found : glance_at(c, s, shell_wire_new(c->arena, c->loop, c->task_world.shells, NULL), members);
}

static void answered(void *ud, bool yes, const char *how) {
    struct lock_waiting *w = ud;
    w->over = true;
    w->yes = yes;
    w->how = arena_strdup(w->c->arena, how); /* the asker wipes a typed line */
}

static void ask(struct app *c, struct asker *asker, const struct question *q, struct lock_waiting *w) {
    w->asking = true;
    w->yes = false; /* if a signal interrupts the question, the asker does not call `answered` */
    asker->ask(asker, q, answered, w);
    lock_wait(c, w);
    w->asking = false;
}

const struct lock_waiting *lock_ask(struct app *c, struct asker *asker, const struct question *q) {
    struct lock_waiting *w = arena_new_of(c->arena, struct lock_waiting); /* the signal handlers of the loop keep this pointer */
    *w = (struct lock_waiting){.c = c};
    loop_signals_end(c->loop, interrupted, w);
    ask(c, asker, q, w);
    return w;
}

static const struct val *names_of(struct app *c, const struct lock_answer *answers, size_t n, enum lock_seen seen) {
    struct val *list = val_list_new(c->arena);
    for (size_t i = 0; i < n; i++)
        if (answers[i].seen == seen)
            val_list_add(c->arena, list, val_str(c->arena, answers[i].node));
    return list;
}

static const struct val *silent_of(struct app *c, const struct lock_answer *answers, size_t n) {
    struct val *m = val_map_new(c->arena);
    for (size_t i = 0; i < n; i++)
        if (answers[i].seen == LOCK_SILENT)
            val_map_set(c->arena, m, answers[i].node, val_str(c->arena, answers[i].why));
    return m;
}

static const struct val *told(struct app *c, const struct quorum_lock *k, const char *how) {
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    struct val *m = val_map_new(c->arena);
    const struct val *on = names_of(c, answers, n, LOCK_OURS), *silent = silent_of(c, answers, n);
    struct buf b = BUF_INIT;
    const size_t nodes = lock_node_count(answers, n);
    buf_printf(&b, "held on %zu of %zu %s%s%s", val_len(on), nodes, quorum_lock_wire(k)->noun, nodes == 1 ? "" : "s",
               val_len(on) || val_len(silent) ? ": " : "");
    for (size_t i = 0; i < val_len(on); i++)
        lock_add_name(&b, val_cstr(val_at(on, i)), !i);
    for (size_t i = 0; i < val_len(silent); i++) {
        buf_adds(&b, i ? ", " : val_len(on) ? ". quorate got no answer from " : "quorate got no answer from ");
        lock_visible(&b, silent->map.pairs[i].key);
    }
    lock_add_same(answers, n, &b);
    if (how)
        buf_printf(&b, ". lock.minority was approved by %s", how);
    val_map_set(c->arena, m, "what", val_str(c->arena, how ? "minority" : "held"));
    val_map_set(c->arena, m, "fence", val_int(c->arena, quorum_lock_holder(k)->fence));
    val_map_set(c->arena, m, "on", on);
    if (val_len(silent))
        val_map_set(c->arena, m, "silent", silent);
    if (how)
        val_map_set(c->arena, m, "how", val_str(c->arena, how));
    val_map_set(c->arena, m, "text", val_str(c->arena, b.data));
    buf_done(&b);
    return m;
}

/* Returns one record for the two locks of a run. */
static const struct val *join_records(struct arena *a, const struct val *first, const struct val *second) {
    const struct val *both = val_get(second, "how") || !(val_get(first, "on") || val_get(first, "how")) ? second : first;
    struct val *on = val_list_new(a), *silent = val_map_new(a);
    struct map *listed = map_new(a);
    const struct val *const records[] = {first, second};
    for (size_t r = 0; r < 2; r++) {
        const struct val *nodes = val_get(records[r], "on"), *reasons = val_get(records[r], "silent");
        for (size_t i = 0; i < val_len(nodes); i++)
            if (!map_get(listed, val_cstr(val_at(nodes, i)))) {
                map_put(listed, val_cstr(val_at(nodes, i)), on);
                val_list_add(a, on, val_at(nodes, i));
            }
        val_map_set_all(a, silent, reasons);
    }
    both = val_map_with(a, val_len(silent) ? val_map_with(a, both, "silent", silent) : both, "on", on);
    if (val_get(first, "names"))
        both = val_map_with(a, both, "names", val_get(first, "names"));
    const struct val *text = val_printf(a, "%s. Also %s", val_get_str(first, "text", ""), val_get_str(second, "text", ""));
    return val_map_with(a, both, "text", text);
}

/* Appends the nodes from which quorate could not remove the lock. */
static void add_left(const struct quorum_lock *k, struct buf *b) {
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    bool first = true;
    for (size_t i = 0; i < n; i++)
        if (quorum_lock_left(k, i)) {
            buf_adds(b, first ? "quorate: the lock could not be removed from " : ", ");
            lock_visible(b, answers[i].node);
            first = false;
        }
    if (!first)
        lock_suggest(b, ". To remove it later", "unlock", quorum_lock_holder(k)->run);
}

static int refused(struct app *c, struct store *s, const struct quorum_lock *k) {
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    struct buf b = BUF_INIT;
    if (c->interrupted) {
        buf_adds(&b, "quorate: the command was interrupted while it was taking the lock. Nothing was changed\n");
    } else {
        bool known = false; /* whether any of the markers has the labels of a run */
        for (size_t i = 0; i < n; i++)
            known |= answers[i].seen == LOCK_OTHERS && *answers[i].holder.run;
        buf_printf(&b, "quorate: the command is refused, because %s. Nothing was changed\n",
                   known ? "another run holds the lock of this cluster" : "the lock of this cluster is not free");
        lock_show_holders(c, answers, n, &b);
        lock_show_way(c, s, k, &b);
    }
    if (!quorum_lock_untouched(k))
        add_left(k, &b);
    lock_say(&b);
    buf_done(&b);
    return c->interrupted ? EXIT_INTERRUPTED : EXIT_LOCKED;
}

static const char *const questions[] = {"lock.minority", "lock.none"};

bool lock_is_question(const char *word) {
    for (size_t i = 0; i < sizeof questions / sizeof *questions; i++)
        if (!strcmp(word, questions[i]))
            return true;
    return false;
}

bool lock_approved(struct app *c, const char *name, const struct buf *text, bool resume, struct asker *asker, struct lock_waiting *w) {
    const struct question q = {.path = name, .text = arena_strdup(c->arena, text->data)};
    if (!c->opt.yes && isatty(STDOUT_FILENO)) { /* on a terminal, a screen normally prints the question, but no screen exists yet */
        lock_say(text);
        out_adds(stderr, "\n");
    }
    ask(c, asker, &q, w);
    if (w->yes)
        return true;
    struct buf b = BUF_INIT;
    if (!isatty(STDIN_FILENO))
        buf_printf(&b, "%s\n", q.text);
    buf_printf(&b, "quorate: %s was not approved (%s), so nothing was changed", name, w->how ? w->how : "interrupted");
    if (!c->round)
        buf_adds(&b, ". To approve it, add --yes");
    if (resume && !c->round)
        buf_printf(&b, " or --approve %s", name);
    buf_addc(&b, '\n');
    lock_say(&b);
    buf_done(&b);
    return false;
}

/* Asks whether to continue without a majority of the nodes. */
static bool minority(struct app *c, const struct quorum_lock *k, bool resume, struct asker *asker, struct lock_waiting *w) {
    size_t n;
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    bool is_expected = c->approved_silent != NULL;
    for (size_t i = 0; i < n; i++)
        is_expected &= answers[i].seen != LOCK_SILENT || val_get(c->approved_silent, answers[i].node);
    if (is_expected) {
        w->how = ANSWER_WITH_PLAN;
        return true;
    }
    if (round_has_attested(c, silent_of(c, answers, n))) {
        w->how = "the attestation of the silent machines";
        return true;
    }
    struct buf b = BUF_INIT;
    buf_printf(&b, "Another run could change the cluster at the same time. The lock is held on %zu of %zu %ss of site ",
               val_len(names_of(c, answers, n, LOCK_OURS)), lock_node_count(answers, n), quorum_lock_wire(k)->noun);
    lock_visible(&b, c->site->name);
    lock_add_same(answers, n, &b);
    buf_printf(&b, ", but a majority needs %zu.\n", lock_majority(lock_node_count(answers, n)));
    lock_show_silent(answers, n, &b);
    buf_adds(&b, "Continue without a majority?");
    const bool yes = lock_approved(c, "lock.minority", &b, resume, asker, w);
    buf_done(&b);
    return yes;
}

/* Returns the nodes that this run had locked, according to its records. The list ends with NULL. */
static const char *const *held_before(struct app *c, const struct lock_before *before) {
    struct val *on = val_list_new(c->arena);
    for (size_t i = 0; i < before->n; i++) {
        const struct event *e = before->events[i];
        const struct val *nodes = e->type == EV_LOCK ? val_get(e->data, "on") : NULL;
        if (e->type == EV_LOCK && !strcmp(val_get_str(e->data, "what", ""), "released"))
            on = val_list_new(c->arena);
        val_list_add_all(c->arena, on, nodes);
    }
    const char **names = arena_array(c->arena, const char *, val_len(on) + 1);
    for (size_t i = 0; i < val_len(on); i++)
        names[i] = val_cstr(val_at(on, i));
    names[val_len(on)] = NULL;
    return names;
}

/* Asks whether the holder's process has ended. quorate cannot check a process on another machine. */
static bool has_ended(struct app *c, const struct lock_holder *h, struct asker *asker, struct lock_waiting *w) {
    struct buf b = BUF_INIT;
    buf_adds(&b, "The lock of this run belongs to ");
    lock_describe(h, &b);
    buf_adds(&b, ", and quorate cannot check from here whether this process still runs. Two processes that continue the same run can carry out a step twice.\n"
                 "Are you certain that this process has ended?");
    const struct question q = {.path = "lock.holder", .text = arena_strdup(c->arena, b.data), .fact = true};
    buf_addc(&b, '\n');
    if (isatty(STDOUT_FILENO) || !isatty(STDIN_FILENO)) /* in all other cases, the asker shows the text */
        lock_say(&b);
    buf_done(&b);
    ask(c, asker, &q, w);
    if (!w->yes)
        out_printf(stderr, "quorate: you did not confirm that the process has ended (%s). Because the command was refused, nothing was changed. "
                           "If the process has ended, remove its lock: %s\n",
                   w->how ? w->how : "interrupted", suggest(c->arena, "unlock", h->run, NULL));
    return w->yes;
}

/* Checks that no other process still works on this run, because `resume` takes over the lock of the run. Returns 0 or the exit status. */
static int goes_on(struct app *c, struct quorum_lock *k, const struct lock_before *before, struct asker *asker,
                   struct lock_waiting *w) {
    size_t n;
    const char *asked = "";
    quorum_lock_look(k, lock_over, w);
    lock_wait(c, w);
    const struct lock_answer *answers = quorum_lock_answers(k, &n);
    for (size_t i = 0; i < n; i++) {
        const struct lock_holder *h = &answers[i].holder;
        if (answers[i].seen != LOCK_OTHERS || strcmp(h->run, quorum_lock_holder(k)->run) != 0)
            continue;
        const enum owner_life p = lock_process(h);
        if (p == OWNER_ALIVE) {
            out_printf(stderr, "quorate: the run %s is in use by process %lld on this machine, so nothing was changed\n", h->run, (long long)h->pid);
            return EXIT_LOCKED;
        }
        if (p == OWNER_ELSEWHERE && !before->alone && strcmp(asked, h->token) != 0) {
            if (!has_ended(c, h, asker, w))
                return c->interrupted ? EXIT_INTERRUPTED : EXIT_LOCKED;
            asked = h->token;
        }
    }
    return 0;
}

static enum lock_verdict try_to_take(struct app *c, struct quorum_lock *k, struct lock_waiting *w) {
    *w = (struct lock_waiting){.c = c, .lock = k};
    quorum_lock_take(k, lock_over, w);
    lock_wait(c, w);
    return quorum_lock_verdict(k);
}

/* The attempts of a run get rising numbers, also on machines with different clocks. Both locks of an attempt get one number,
 * which the journal stores. */
static int64_t choose_fence(struct app *c, const struct lock_before *before, const struct execution *e) {
    if (e->lock)
        return quorum_lock_holder(e->lock)->fence;
    int64_t fence = c->clock->wall_ms(c->clock);
    for (size_t i = 0; before && i < before->n; i++) {
        const int64_t earlier = before->events[i]->type == EV_LOCK ? val_get_int(before->events[i]->data, "fence", 0) : 0;
        if (earlier >= fence && earlier < INT64_MAX)
            fence = earlier + 1;
    }
    return fence;
}

/* Can replace *lock by a new lock. */
static int take(struct app *c, struct quorum_lock **lock, const struct lock_before *before, struct lock_waiting *w,
                struct execution *e) {
    struct quorum_lock *k = *lock;
    w->lock = k;
    const int alive = before ? goes_on(c, k, before, e->asker, w) : 0;
    if (alive)
        return alive;
    quorum_lock_set_fence(k, choose_fence(c, before, e));
    if (try_to_take(c, k, w) == LOCK_REFUSED && !c->interrupted && leftovers_remove(c, e->store, k) && !c->interrupted)
        (void)try_to_take(c, *lock = k = quorum_lock_renew(k), w);
    if (quorum_lock_verdict(k) == LOCK_REFUSED)
        return refused(c, e->store, k);
    if (quorum_lock_verdict(k) == LOCK_MINORITY) /* the watch also asks the nodes that return */
        leftovers_read(c, k);
    quorum_lock_watch(k);
    const bool is_second = e->lock != NULL, has_record = is_second || val_get(e->locked, "names") || val_get(e->locked, "how");
    if (is_second)
        quorum_lock_pair(e->lock, k);
    else
        e->lock = k;
    if (quorum_lock_verdict(k) == LOCK_MINORITY && !minority(c, k, before != NULL, e->asker, w))
        return c->interrupted ? EXIT_INTERRUPTED : EXIT_APPROVAL;
    c->task_world.lock = e->lock;
    e->locked = has_record ? join_records(c->arena, e->locked, told(c, k, w->how)) : told(c, k, w->how);
    return 0;
}

/* The reset and the faults of a drill destroy engines with their locks, so these runs would always lose the lock. */
static bool destroys_engines(const struct app *c) {
    const char *part = c->drill ? val_get_str(c->drill->mark, "part", "") : "";
    return !strcmp(part, "reset") || !strcmp(part, "break");
}

/* The runbook can have another `lock` by now. A resumed run must also release the locks that it has kept. */
static const struct val *names_to_take(struct arena *a, const struct runbook *rb, const struct lock_before *before) {
    struct val *names = lock_names(a, rb);
    for (size_t i = 0; before && i < before->n; i++) {
        const struct val *earlier = before->events[i]->type == EV_LOCK ? val_get(before->events[i]->data, "names") : NULL;
        for (size_t k = 0; k < val_len(earlier); k++)
            if (val_cstr(val_at(earlier, k)) && !names_has(names, val_cstr(val_at(earlier, k))))
                val_list_add(a, names, val_at(earlier, k));
    }
    return names;
}

int lock_begin(struct app *c, const struct runbook *rb, const struct lock_before *before, struct execution *e) {
    if (!c->runner->real)
        return 0;
    const char *const *held = before ? held_before(c, before) : NULL;
    struct quorum_lock *members = lock_on_members(c, rb, e->run_id, held);
    const struct val *names = names_to_take(c->arena, rb, before);
    const bool has_own_lock = rb->lock && (!before || val_get(val_get(before->events[0]->data, "about"), "lock"));
    const bool needs_site = has_own_lock ? runbook_reaches_beyond_lock(c, rb) : members || runbook_needs_lock(c, rb);
    if (!members && !needs_site && !val_len(names))
        return memory_begin(c, e, NULL) ? 0 : EXIT_JOURNAL;
    c->runner->stopped = &c->interrupted;
    /* allocated in the arena, because the signal handlers of the loop keep this pointer */
    struct lock_waiting *w = arena_new_of(c->arena, struct lock_waiting);
    *w = (struct lock_waiting){.c = c};
    loop_signals_end(c->loop, interrupted, w);
    struct quorum_lock *engines = needs_site && !destroys_engines(c) ? lock_on_engines(c, e->run_id, held) : NULL;
    const bool is_site_in_journal = needs_site && !engines && (e->store->excludes || !members);
    if (!before)
        lock_abandon_killed_routine(c, rb, e);
    int status = is_site_in_journal || val_len(names) ? lock_journal(c, names, is_site_in_journal, before != NULL, w, e) : 0;
    if (!status && engines)
        status = take(c, &engines, before, w, e);
    if (!status && members)
        status = take(c, &members, before, w, e);
    return status || memory_begin(c, e, members) ? status : EXIT_JOURNAL;
}

static void give_back(struct app *c, struct quorum_lock *k, struct buf *b) {
    struct lock_waiting w = {.lock = k};
    quorum_lock_release(k, lock_over, &w);
    lock_wait(c, &w);
    const size_t len = b->len;
    add_left(k, b);
    if (b->len > len)
        leftovers_announce(c, k, quorum_lock_holder(k));
}

void lock_end(struct app *c, struct execution *e) {
    struct buf b = BUF_INIT;
    memory_end(c);
    for (size_t i = 0; i < val_len(e->journal_locks); i++)
        e->store->ops->give_site(e->store, val_cstr(val_at(e->journal_locks, i)), e->broke_off, c->err);
    bool is_kept = false;
    for (struct quorum_lock *k = e->lock; k; k = quorum_lock_partner(k)) {
        if (quorum_lock_untouched(k))
            quorum_lock_keep(k);
        is_kept |= quorum_lock_kept(k);
        if (!quorum_lock_kept(k))
            give_back(c, k, &b);
    }
    if (is_kept)
        lock_suggest(
            &b, "quorate: the run keeps its lock for a later resume. If you will never continue the run", "unlock", e->run_id);
    if (b.len)
        lock_say(&b);
    buf_done(&b);
}
