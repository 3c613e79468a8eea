#include "io/ssh/ssh_priv.h"

#include "base/buf.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { max_logins = 32, max_refusals = 8, max_losses = 3 };
static const int64_t patience_ms = 1000; /* after this wait for a free session, another login is worth its cost */
static const int64_t freeing_ms = 5000;  /* sshd frees the session of an idle command only after its shell and sudo have ended */
/* A failure is evidence for one more attempt, which lasts 5 s (ConnectTimeout in login.c). */
static const int64_t evidence_ms = 6000, watch_ms = 30 * 1000;

struct ssh_request {
    struct ssh_host *host;
    struct ssh_request *next, *prev;
    struct ssh_spec spec;
    char *text;              /* the command, or the remote socket */
    const char *local;       /* the forwarded socket */
    struct ssh_login *login; /* NULL: the request waits, or its login has ended */
    struct mux *mux;         /* this and `channel` are NULL while the request waits */
    struct channel *channel;
    int fds[3];              /* kept until the server accepts the session, because the request may need another attempt */
    bool has_fds, has_sent_input, is_opened, is_failing;
    enum ssh_use use;
    int refusals, losses;
    int64_t since;
};

/* A repair has new connections for each look and each round. They continue the watches of the last ones. */
struct left_watch {
    struct ssh_failure failure;
    int64_t at; /* when a login has last shown this failure */
};
static struct arena *left_arena;
static struct map *left_watches; /* the key of a host → struct left_watch */

struct ssh *ssh_new(struct loop *l, const char *folder) {
    struct arena *a = arena_new();
    struct ssh *s = arena_new_of(a, struct ssh);
    *s = (struct ssh){.loop = l, .arena = a, .folder = {.arena = a, .path = arena_strdup(a, folder)}, .hosts = map_new(a)};
    return s;
}

void ssh_keep_logins(struct ssh *s) {
    s->keeps_logins = true;
}

const char *ssh_new_socket(struct ssh *s) {
    return ssh_folder_socket(&s->folder);
}

struct ssh_host *ssh_host(struct ssh *s, const char *const *words, bool is_strict) {
    struct buf key = BUF_INIT;
    size_t n = 0;
    for (; words[n]; n++)
        buf_printf(&key, "%s\n", words[n]);
    struct ssh_host *h = map_get(s->hosts, key.data);
    if (!h) {
        h = arena_new_of(s->arena, struct ssh_host);
        *h = (struct ssh_host){.ssh = s, .words = arena_array(s->arena, const char *, n + 1)};
        for (size_t i = 0; i < n; i++)
            h->words[i] = arena_strdup(s->arena, words[i]);
        h->key = arena_strdup(s->arena, key.data);
        map_put(s->hosts, key.data, h);
    }
    h->is_strict |= is_strict;
    buf_done(&key);
    return h;
}

const struct ssh_failure *ssh_host_failure(const struct ssh_host *h) {
    return h->failure.cause != SSH_OK ? &h->failure : NULL;
}

static bool is_unreached(const struct ssh_failure *f) {
    return f->cause == SSH_UNREACHABLE || f->cause == SSH_SILENT;
}

static bool is_still_unreached(const struct ssh_host *h) {
    const bool is_watched = h->logins && h->logins->is_watch;
    return is_watched && is_unreached(&h->failure) && loop_now(h->ssh->loop) - h->failed_at <= evidence_ms;
}

/* A watch that has only just begun proves nothing, so it does not renew the evidence. */
static void leave_watch(const struct ssh_host *h) {
    const int64_t now = loop_now(h->ssh->loop);
    if (!left_watches)
        left_watches = map_new(left_arena = arena_new());
    struct left_watch *w = map_get(left_watches, h->key);
    if (!w)
        map_put(left_watches, h->key, w = arena_new_of(left_arena, struct left_watch));
    const bool has_tried = h->logins->started && now - h->logins->started >= patience_ms;
    *w = (struct left_watch){h->failure, has_tried ? now : h->failed_at};
}

static void continue_watch(struct ssh_host *h, int64_t now) {
    struct left_watch *w = left_watches ? map_get(left_watches, h->key) : NULL;
    if (w && is_unreached(&w->failure) && now - w->at <= evidence_ms && !h->logins && !h->first && !h->watched_until) {
        h->failure = w->failure;
        h->failed_at = w->at;
        h->was_slow = true;
        ssh_login_start(h);
        h->logins->is_watch = true;
    }
    if (w)
        w->failure.cause = SSH_OK;
}

const struct ssh_failure *ssh_host_watch(struct ssh_host *h) {
    const int64_t now = loop_now(h->ssh->loop);
    continue_watch(h, now);
    h->watched_until = now + watch_ms;
    return is_still_unreached(h) ? &h->failure : NULL;
}

/* ---- the end of a request ---- */

static bool is_waiting(const struct ssh_request *r) {
    return !r->mux && !r->channel;
}

static void close_fds(struct ssh_request *r) {
    for (int i = 0; r->has_fds && i < 3; i++)
        close(r->fds[i]);
    r->has_fds = false;
}

static void leave_login(struct ssh_request *r) {
    struct ssh_login *g = r->login;
    if (!g)
        return;
    g->sessions -= r->spec.command ? 1 : 0;
    g->opened -= r->is_opened ? 1 : 0;
    g->quiet -= r->use != SSH_BUSY ? 1 : 0;
    g->last_used = loop_now(r->host->ssh->loop);
    r->login = NULL;
}

/* After a power cut, a connection is silent until the user's ServerAliveInterval ends it, which can take minutes. Only a new
 * login shows that the machine is unreachable. */
static bool is_unanswered(const struct ssh_request *r) {
    const struct ssh_login *g = r->login;
    return g && !is_waiting(r) && r->use != SSH_IDLE && g->opened == g->quiet && !g->forwards &&
           loop_now(r->host->ssh->loop) - r->since >= patience_ms;
}

void ssh_set_use(struct ssh_request *r, enum ssh_use use) {
    if (r->login && (use == SSH_BUSY) != (r->use == SSH_BUSY))
        r->login->quiet = use == SSH_BUSY ? r->login->quiet - 1 : r->login->quiet + 1;
    r->use = use;
    r->since = loop_now(r->host->ssh->loop);
    ssh_schedule(r->host, 0);
}

void ssh_drop(struct ssh_request *r) {
    struct ssh_host *h = r->host;
    struct ssh_login *silent = is_unanswered(r) ? r->login : NULL;
    if (r->mux)
        mux_drop(r->mux);
    if (r->channel)
        channel_drop(r->channel);
    leave_login(r);
    if (silent)
        ssh_login_ended(silent, NULL);
    close_fds(r);
    *(r->prev ? &r->prev->next : &h->first) = r->next;
    *(r->next ? &r->next->prev : &h->last) = r->prev;
    free(r->text);
    free(r);
    h->is_crowded &= h->first != NULL;
    ssh_schedule(h, 0);
}

static void finish(struct ssh_request *r, const struct ssh_result *result) {
    const struct ssh_spec spec = r->spec;
    ssh_drop(r);
    spec.done(spec.ud, result);
}

static void fail(struct ssh_request *r, enum ssh_cause cause, const char *text, const char *more) {
    struct ssh_failure f = {.cause = cause, .is_recognized = true};
    snprintf(f.text, sizeof f.text, "%s%s", text, more);
    finish(r, &(struct ssh_result){.failure = &f, .has_lost_login = r->losses > 0, .exit_status = -1});
}

/* ---- answers of ssh ---- */

/* The server has not accepted the request, so the request can be sent again. */
static void retry_later(struct ssh_request *r, struct ssh_login *g, int64_t ms) {
    if (g)
        g->paused_until = loop_now(r->host->ssh->loop) + ms;
    ssh_schedule(r->host, 0);
}

static void on_event(void *ud, enum mux_event event, int status, const char *text) {
    struct ssh_request *r = ud;
    struct ssh_host *h = r->host;
    struct ssh_login *g = r->login;
    if (event == MUX_OPENED) {
        r->is_opened = true;
        r->has_fds &= !r->channel; /* a channel takes them over */
        close_fds(r);
        if (g && ++g->opened > h->most_opened) {
            h->most_opened = g->opened;
            ssh_schedule(h, 0);
        }
        return;
    }
    r->mux = NULL;
    r->channel = NULL;
    leave_login(r);
    if (event == MUX_DONE && g && !r->spec.command) {
        g->forwards = g->forwards ? g->forwards : map_new(h->ssh->arena);
        map_put(g->forwards, r->text, (void *)(uintptr_t)r->local);
    }
    if (event == MUX_DONE || r->is_opened || r->has_sent_input) {
        finish(r, &(struct ssh_result){.exit_status = status, .socket = r->local});
    } else if (event == MUX_LOST &&
               ++r->losses < max_losses) { /* for example, the machine has restarted since the last command */
        retry_later(r, g, 100);
    } else if (event == MUX_LOST) {
        fail(r, SSH_OTHER, "ssh: the connection was closed after each login", "");
    } else if (r->spec.command && loop_now(h->ssh->loop) < h->freeing_until) {
        retry_later(r, g, 50);
    } else if (r->spec.command && ++r->refusals < max_refusals) { /* the server may also need a moment to free an ended session */
        h->has_refused = true;
        retry_later(r, g, (int64_t)r->refusals * 20);
    } else {
        fail(r, SSH_LOGIN, "ssh: ", text);
    }
}

void ssh_login_ended(struct ssh_login *g, const struct ssh_failure *failure) {
    struct ssh_host *h = g->host;
    const int64_t now = loop_now(h->ssh->loop);
    const bool was_slow = now - g->started >= patience_ms, was_watch = g->is_watch;
    for (struct ssh_request *r = h->first; r; r = r->next)
        if (r->login == g)
            r->login = NULL; /* the request still receives the end of its control connection */
    ssh_login_close(g);
    ssh_schedule(h, 0);
    if (!failure)
        return;
    h->is_crowded = h->logins != NULL;
    if (h->is_crowded)
        return;
    h->failure = *failure;
    h->failed_at = now;
    /* All attempts that wait for one ARP request fail together, so a single quick failure says nothing about the next one. */
    const bool may_be_slow = was_slow || (was_watch && h->was_slow);
    h->was_slow = was_slow;
    if (may_be_slow && is_unreached(failure) && now < h->watched_until) {
        ssh_login_start(h);
        h->logins->is_watch = true;
    }
    for (struct ssh_request *r = h->first; r; r = r->next)
        r->is_failing = is_waiting(r);
    for (struct ssh_request *r = h->first; r;) { /* a callback can start and drop other requests */
        if (r->is_failing) {
            finish(r, &(struct ssh_result){.failure = failure, .has_lost_login = r->losses > 0, .exit_status = -1});
            r = h->first;
        } else {
            r = r->next;
        }
    }
}

/* ---- sending ---- */

static struct ssh_login *find_login(const struct ssh_request *r, int64_t now) {
    const struct ssh_host *h = r->host;
    const size_t limit = !h->has_refused ? usual_sessions : h->most_opened ? h->most_opened : 1;
    for (struct ssh_login *g = h->logins; g; g = g->next)
        if (g->is_ready && g->paused_until <= now && (!r->spec.command || g->sessions < limit))
            return g;
    return NULL;
}

/* Returns false if a callback may have changed the list of requests. */
static bool send_request(struct ssh_request *r, struct ssh_login *g) {
    struct ssh *s = r->host->ssh;
    const char *known = !r->spec.command && g->forwards ? map_get(g->forwards, r->text) : NULL;
    if (known) {
        finish(r, &(struct ssh_result){.socket = known});
        return false;
    }
    if (r->spec.command && !r->has_fds && !(r->has_fds = r->spec.open_streams(r->spec.ud, r->fds))) {
        ssh_drop(r);
        return false;
    }
    if (r->spec.command && g->proxy) {
        r->channel = channel_start(g->proxy, r->text, r->fds, on_event, r);
    } else if (r->spec.command) {
        r->mux = mux_session(s->loop, g->control, r->text, r->fds, on_event, r);
    } else {
        r->local = ssh_new_socket(s);
        r->mux = mux_forward(s->loop, g->control, r->local, r->text, on_event, r);
    }
    r->login = g;
    g->sessions += r->spec.command ? 1 : 0;
    r->has_sent_input = r->channel && r->spec.early_input && channel_send_input(r->channel, r->spec.early_input);
    if (r->has_sent_input)
        r->spec.on_input_sent(r->spec.ud);
    if (!is_waiting(r))
        return true;
    if (errno == ECONNREFUSED || errno == ENOENT || errno == EPIPE || errno == ECONNRESET) /* ssh is ending */
        on_event(r, MUX_LOST, -1, "");
    else
        fail(r, SSH_OTHER, "quorate cannot pass the request to ssh: ", strerror(errno));
    return false;
}

static void add_login_if_needed(const struct ssh_request *oldest, int64_t now) {
    struct ssh_host *h = oldest->host;
    size_t n = 0;
    bool is_connecting = false, is_paused = false;
    for (const struct ssh_login *g = h->logins; g; g = g->next, n++) {
        is_connecting |= !g->is_ready;
        is_paused |= g->paused_until > now;
    }
    const int64_t left = oldest->since + patience_ms - now;
    if (is_paused)
        ssh_schedule(h, 20);
    else if (n && (is_connecting || h->is_crowded || n >= max_logins || h->ssh->keeps_logins))
        return;
    else if (n && left > 0)
        ssh_schedule(h, left);
    else
        ssh_login_start(h);
}

static void dispatch(void *ud) {
    struct ssh_host *h = ud;
    const int64_t now = loop_now(h->ssh->loop);
    const struct ssh_request *oldest = NULL;
    struct ssh_request *idle = NULL;
    for (struct ssh_request *r = h->first; r; r = r->next) {
        struct ssh_login *g = is_waiting(r) ? find_login(r, now) : NULL;
        if (g && !send_request(r, g))
            return; /* the end of the request has scheduled the next call */
        if (is_waiting(r) && !oldest)
            oldest = r;
        if (r->use == SSH_IDLE && !idle)
            idle = r;
    }
    if (idle && (oldest || !idle->login)) {
        h->freeing_until = now + freeing_ms;
        finish(idle, &(struct ssh_result){.exit_status = -1});
    } else if (oldest) {
        add_login_if_needed(oldest, now);
    }
}

void ssh_schedule(struct ssh_host *h, int64_t ms) {
    loop_timer_stop(h->ssh->loop, h->timer);
    h->timer = h->first ? loop_timer(h->ssh->loop, ms, dispatch, h) : 0;
}

struct ssh_request *ssh_start(struct ssh_host *h, const struct ssh_spec *spec) {
    struct ssh_request *r = mem_alloc(sizeof *r);
    *r = (struct ssh_request){.host = h,
                              .prev = h->last,
                              .spec = *spec,
                              .text = mem_strdup(spec->command ? spec->command : spec->socket),
                              .since = loop_now(h->ssh->loop)};
    r->spec.command = spec->command ? r->text : NULL;
    *(h->last ? &h->last->next : &h->first) = r;
    h->last = r;
    if (h->logins && h->logins->is_watch && !h->logins->is_ready) /* it may have begun before the machine was back */
        ssh_login_close(h->logins);
    ssh_schedule(h, 0);
    return r;
}

void ssh_free(struct ssh *s) {
    for (struct map_iter it = map_iter(s->hosts); map_next(&it);) {
        struct ssh_host *h = it.value;
        if (is_still_unreached(h))
            leave_watch(h);
        while (h->first)
            ssh_drop(h->first);
        while (h->logins)
            ssh_login_close(h->logins);
    }
    ssh_folder_remove(&s->folder);
    arena_free(s->arena);
}
