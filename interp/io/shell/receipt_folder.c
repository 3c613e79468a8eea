#include "io/shell/script.h"
#include "io/shell/shell_priv.h"

#include <string.h>

/* A disk can hang. A command must still be able to run there, for example to reboot the machine. */
static const int64_t open_ms = 15 * 1000, remove_ms = 5000;

struct receipt_folder {
    struct shells *shells;
    const char *node, *user;
    bool is_known;
    bool has_answered, was_silent;    /* whether q_open has finished this time; whether it has ever ended without an answer */
    const char *path, *memory, *boot; /* path and memory can be NULL */
    const char *stored;               /* see shell_command.stored */
    struct shell_session *session;
    struct folder_wait *waits;
    uint64_t timer;
};

static const char *copy_text(struct arena *a, const char *s) {
    return s && *s ? arena_strdup(a, s) : NULL;
}

static struct receipt_folder *folder_of(struct shells *s, const char *node, const char *user) {
    struct arena *a = arena_new();
    const char *key = arena_printf(a, "%s\n%s", node ? node : "", user ? user : "");
    struct receipt_folder *f = map_get(s->folders, key);
    if (!f) {
        f = arena_new_of(s->arena, struct receipt_folder);
        *f = (struct receipt_folder){.shells = s, .node = copy_text(s->arena, node), .user = copy_text(s->arena, user)};
        map_put(s->folders, key, f);
    }
    arena_free(a);
    return f;
}

/* The ID of an imported run can have any characters. */
static const char *folder_prefix(struct arena *a, const char *run) {
    const size_t len = strspn(run, "0123456789abcdef-");
    return arena_printf(a, "quorate-%.*s.", (int)(len < 40 ? len : 40), run);
}

static struct shell_session *call(struct shells *s, const char *node, struct session_spec spec, const char *text) {
    struct arena *a = arena_new();
    spec.way = shells_way(s, node);
    spec.id = shells_new_id(a);
    spec.request = shell_script_call(a, &(struct receipt){.id = spec.id}, 0, text);
    struct shell_session *n = session_start(s, &spec);
    arena_free(a);
    return n;
}

/* ---- making a folder ---- */

static void end_waits(struct receipt_folder *f, const struct session_end *failure) {
    loop_timer_stop(f->shells->loop, f->timer);
    f->is_known = !failure;
    for (struct folder_wait *w; (w = f->waits);) {
        f->waits = w->next;
        w->done(w->ud, failure);
    }
}

static void on_too_slow(void *ud) {
    struct receipt_folder *f = ud;
    session_drop(&f->session);
    end_waits(f, NULL);
}

static void on_word(void *ud, bool is_err, const char *word, const char *rest) {
    (void)is_err;
    struct receipt_folder *f = ud;
    if (!strcmp(word, "boot")) {
        f->boot = arena_strdup(f->shells->arena, rest);
        f->timer = loop_timer(f->shells->loop, open_ms, on_too_slow, f);
    } else {
        f->has_answered |= !strcmp(word, "folder");
        *(!strcmp(word, "memory") ? &f->memory : &f->path) = copy_text(f->shells->arena, rest);
    }
}

static void on_opened(void *ud, const struct session_end *end) {
    struct receipt_folder *f = ud;
    struct session_end failure = *end;
    f->session = NULL;
    /* No answer is no proof of a full disk, so quorate asks once more. After that, the command runs without a receipt. */
    if (!end->stage && !f->has_answered && !f->was_silent)
        failure.is_cut = f->was_silent = true;
    if (!end->stage && failure.is_cut && !f->path) {
        failure.stage = SHELL_CONNECT;
        failure.failure = (struct ssh_failure){.cause = SSH_OTHER, .text = "ssh: the connection was closed after the login"};
    }
    end_waits(f, failure.stage ? &failure : NULL);
}

/* Each folder has a new name. If a lost folder were made again, its commands would look as if they had not started. */
bool folder_wait(struct shells *s, const char *run, const char *node, const char *user, struct folder_wait *w) {
    struct receipt_folder *f = w->folder = folder_of(s, node, user);
    if (f->is_known)
        return true;
    struct folder_wait **last = &f->waits;
    while (*last)
        last = &(*last)->next;
    *last = w;
    w->next = NULL;
    if (f->session)
        return false;
    struct arena *a = arena_new();
    f->path = f->memory = f->boot = f->stored = NULL;
    f->has_answered = false;
    const struct session_spec spec = {.become = user, .label = w->label, .on_word = on_word, .on_end = on_opened, .ud = f};
    f->session = call(s, node, spec, arena_printf(a, "q_open %s%s", folder_prefix(a, run), shells_new_id(a)));
    arena_free(a);
    return false;
}

void folder_wait_stop(struct folder_wait *w) {
    struct receipt_folder *f = w->folder;
    if (!f)
        return;
    for (struct folder_wait **link = &f->waits; *link; link = &(*link)->next)
        if (*link == w) {
            *link = w->next;
            break;
        }
    if (!f->waits) {
        loop_timer_stop(f->shells->loop, f->timer);
        session_drop(&f->session);
    }
}

/* ---- using it ---- */

struct receipt folder_new_receipt(struct receipt_folder *f, struct arena *a, bool has_secrets) {
    return (struct receipt){.node = f->node, .user = f->user, .id = shells_new_id(a), .folder = f->path, .boot = f->boot,
                            .output = f->path && has_secrets ? f->memory : f->path};
}

void folder_forget(struct receipt_folder *f, const struct receipt *r) {
    if (f->path == r->folder)
        f->is_known = false;
}

void receipt_release(struct shells *s, const struct receipt *r) {
    enum { max_stored = 8192 }; /* bytes. Further outputs stay until the end of the run */
    struct receipt_folder *f = folder_of(s, r->node, r->user);
    const char *before = f->stored ? f->stored : "";
    if (r->output && f->path && !strcmp(f->path, r->folder) && strlen(before) < max_stored)
        f->stored = arena_printf(s->arena, "%s %s/%s", before, r->output, r->id);
}

const char *folder_take_stored(struct receipt_folder *f) {
    const char *stored = f->stored;
    f->stored = NULL;
    return stored;
}

/* ---- removing it ---- */

struct removal {
    struct loop *loop;
    struct shell_session *session;
    uint64_t timer;
    int *pending;
};

static void on_removal_too_slow(void *ud) {
    struct removal *m = ud;
    session_drop(&m->session);
    --*m->pending;
}

static void on_removed(void *ud, const struct session_end *end) {
    (void)end;
    struct removal *m = ud;
    loop_timer_stop(m->loop, m->timer);
    --*m->pending;
}

void receipts_remove(struct shells *s, const char *run, const struct receipt *r, int *pending) {
    const struct ssh_failure *failure = r->node ? shells_failure(s, r->node) : NULL;
    if (!shells_way(s, r->node) || (failure && failure->is_recognized)) /* a lost machine must not delay the end */
        return;
    struct removal *m = arena_new_of(s->arena, struct removal);
    *m = (struct removal){.loop = s->loop, .pending = pending, .timer = loop_timer(s->loop, remove_ms, on_removal_too_slow, m)};
    m->session = call(s, r->node, (struct session_spec){.become = r->user, .may_share = true, .on_end = on_removed, .ud = m},
                      arena_printf(s->arena, "q_remove %s", folder_prefix(s->arena, run)));
    folder_of(s, r->node, r->user)->is_known = false;
    ++*pending;
}
