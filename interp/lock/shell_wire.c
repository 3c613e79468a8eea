#include "lock/shell_wire.h"

#include "base/map.h"
#include "value/json.h"

#include <stdlib.h>
#include <string.h>

static const int64_t request_ms = 5000, first_login_ms = 10000, grace_ms = 500;
static const int64_t recent_ms = 15000; /* see RECENT in folders.sh. A watch asks every 3 s */

enum { status_unchanged = 1, status_denied = 3 }; /* of folders.sh */

extern const char folders_script[]; /* the Makefile generates it from folders.sh */

static const char *const usual_folders[] = {"/var/tmp/quorate-lock", "/run/lock/quorate-lock", "/dev/shm/quorate-lock",
                                            LOCK_LASTING_FOLDER};

/* The links that this wire has asked a node to create. */
struct own_links {
    const char *labels, *held, *token; /* the variables of folders.sh, with their names */
};

struct shell_wire {
    struct lock_wire wire;
    struct loop *loop;
    struct shells *shells;
    const char *const *folders;
    struct map *own;        /* node → struct own_links */
    struct request *unused;
    struct request *denied; /* removals that wait for their second try, with sudo */
    size_t running;
    int64_t confirmed_ms;   /* when the last request was sent that has found own links. The wall clock also counts a suspend */
    struct arena *arena;
};

/* A watch sends requests for hours, so the wire uses the memory of finished requests again. */
struct request {
    struct shell_wire *wire;
    struct request *next;
    struct lock_call call;
    int64_t asked, asked_wall;
    const char *token;  /* for a removal: the variable TOKEN */
    const char *denial; /* why the removal has failed without sudo, or NULL */
};

static const char *const *command_in(struct arena *a, const char *const *folders, const char *request, const char *name) {
    const char *const argv[] = {"sh", "-c", folders_script, "sh", request, name,
                                folders[0], folders[1], folders[2], folders[3], NULL};
    return memcpy(arena_alloc(a, sizeof argv), argv, sizeof argv);
}

const char *const *shell_wire_command(struct arena *a, const char *request, const char *name) {
    return command_in(a, usual_folders, request, name);
}

const char *shell_wire_failure(struct arena *a, const struct shell_result *r) {
    const struct process_result *p = &r->process;
    if (p->error)
        return p->error;
    if (p->timed_out)
        return "it did not answer in time";
    if (r->is_broken)
        return "the ssh connection broke";
    const size_t len = p->err.len ? strcspn(p->err.data, "\n") : 0;
    if (!len)
        return arena_printf(a, "the command for the lock ended with status %d and no answer", p->exit_status);
    /* ln repeats the labels in its message, and the reason comes last */
    return len > 200 ? arena_printf(a, "%.60s ... %.100s", p->err.data, p->err.data + len - 100)
                     : arena_strndup(a, p->err.data, len);
}

/* Returns the rest of the line that begins with this text, or NULL. The user's login files can print other lines. */
static const char *find_line(struct arena *a, const struct process_result *p, const char *beginning) {
    const char *found = !p->exit_status && p->out.len ? strstr(p->out.data, arena_printf(a, "\n%s", beginning)) : NULL;
    if (!found)
        return NULL;
    found += 1 + strlen(beginning);
    return arena_strndup(a, found, strcspn(found, "\n"));
}

static void give_reply(struct request *q, const struct shell_result *r) {
    struct shell_wire *w = q->wire;
    const struct process_result *p = &r->process;
    const struct lock_call call = q->call;
    struct arena *a = arena_new();
    struct lock_holder holder;
    struct lock_reply reply = {.asked = q->asked};
    const char *found = find_line(a, p, "quorate-lock answer: "), *held = find_line(a, p, "quorate-lock held: ");
    struct own_links *own = map_get(w->own, call.node);
    if (own && held)
        own->held = arena_printf(w->arena, "HELD=%s", held);
    if (call.request == LOCK_CREATE && find_line(a, p, "quorate-lock is private")) {
        reply.why = "its users share no folder, so the lock keeps out only your own login. Run there: " LOCK_LASTING_COMMAND;
        reply.may_have_acted = true;
    } else if (found) {
        const struct val *labels = NULL;
        const bool is_json = json_parse(a, "lock", found, strlen(found), &labels, err_new(a));
        holder = lock_holder_of(a, is_json ? labels : NULL, "a file quorate-lock/holder");
        reply.holder = *found ? &holder : NULL;
        if (own && !strcmp(found, strchr(own->labels, '=') + 1))
            w->confirmed_ms = q->asked_wall;
    } else {
        reply.why = q->denial ? q->denial : shell_wire_failure(a, r);
        reply.is_unreached = p->error || p->timed_out || r->is_broken;
        reply.may_have_acted = !p->error && p->exit_status != status_unchanged;
    }
    q->next = w->unused;
    w->unused = q;
    call.done(call.ud, &reply);
    arena_free(a);
}

static void start_request(struct request *q);

/* sudo can make quorate ask for a password. Other requests would then time out, so the second tries wait for them. */
static void on_end(void *ud, const struct shell_result *r) {
    struct request *q = ud;
    struct shell_wire *w = q->wire;
    const bool is_last = !--w->running;
    if (q->call.request == LOCK_REMOVE && r->process.exit_status == status_denied && !q->denial) {
        q->denial = shell_wire_failure(w->arena, r);
        q->next = w->denied;
        w->denied = q;
    } else {
        give_reply(q, r);
    }
    for (const struct request *d = w->denied; is_last && d; d = d->next)
        (void)shells_why_no_password(w->shells, d->call.node);
    while (is_last && w->denied) {
        struct request *d = w->denied;
        w->denied = d->next;
        start_request(d);
    }
}

int64_t shell_wire_timeout(const struct shells *shells, const char *node) {
    return shells_contact(shells, node) == SHELL_UNTRIED ? first_login_ms : request_ms;
}

static void start_request(struct request *q) {
    static const char *const verbs[] = {[LOCK_READ] = "read", [LOCK_CREATE] = "create", [LOCK_REMOVE] = "remove"};
    static const struct own_links none = {"LABELS=", "HELD=", "TOKEN="};
    struct shell_wire *w = q->wire;
    const struct lock_call *call = &q->call;
    const bool is_removal = call->request == LOCK_REMOVE;
    const struct own_links *own = map_get(w->own, call->node);
    if (!own || is_removal)
        own = &none;
    struct arena *a = arena_new();
    struct clock *clock = loop_clock(w->loop);
    q->asked_wall = clock->wall_ms(clock);
    const char *recent = llabs(q->asked_wall - w->confirmed_ms) <= recent_ms ? "RECENT=yes" : "RECENT=";
    const char *const env[] = {"LC_ALL=C", own->labels, own->held, is_removal ? q->token : own->token, recent, NULL};
    /* The script compares the token, so the longer time with sudo cannot remove the link of the next holder. */
    const int64_t timeout_ms = is_removal && !q->denial ? lock_remove_ms : shell_wire_timeout(w->shells, call->node);
    const struct process_spec process = {.argv = command_in(a, w->folders, verbs[call->request], ""), .env = env,
                                         .timeout_ms = timeout_ms, .grace_ms = grace_ms, .ud = q};
    const struct shell_spec spec = {.node = call->node, .become = q->denial ? "root" : NULL, .is_look = call->is_first,
                                    .is_tidy = true, .process = process, .done = on_end};
    w->running++;
    shell_start(w->shells, &spec);
    arena_free(a);
}

static const char *json_variable(struct arena *a, const char *name, const struct val *value) {
    struct buf b = BUF_INIT;
    json_print(value, JSON_COMPACT, &b);
    const char *variable = arena_printf(a, "%s=%s", name, b.data);
    buf_done(&b);
    return variable;
}

static void send_call(struct lock_wire *wire, const struct lock_call *call) {
    struct shell_wire *w = (struct shell_wire *)wire;
    struct arena *a = w->arena;
    struct request *q = w->unused ? w->unused : arena_new_of(a, struct request);
    w->unused = w->unused ? q->next : NULL;
    *q = (struct request){.wire = w, .call = *call, .asked = loop_now(w->loop)};
    if (call->request == LOCK_CREATE) {
        struct own_links *own = arena_new_of(a, struct own_links);
        *own = (struct own_links){json_variable(a, "LABELS", lock_labels(a, call->holder)), "HELD=",
                                  json_variable(a, "TOKEN", val_str(a, call->holder->token))};
        map_put(w->own, call->node, own);
    } else if (call->request == LOCK_REMOVE) {
        q->token = json_variable(a, "TOKEN", val_str(a, call->holder->token));
    }
    start_request(q);
}

struct lock_wire *shell_wire_new(struct arena *a, struct loop *l, struct shells *shells, const char *const *folders) {
    struct shell_wire *w = arena_new_of(a, struct shell_wire);
    *w = (struct shell_wire){.loop = l, .shells = shells, .folders = folders ? folders : usual_folders, .own = map_new(a),
                             .arena = a};
    w->wire = (struct lock_wire){.call = send_call, .noun = "member", .has_files = true};
    w->wire.removal = arena_printf(a, "quorate does not know who created this file. If nothing needs it, remove it on these "
                                      "nodes: rm -f %s/holder %s/holder %s/holder %s/holder",
                                   w->folders[0], w->folders[1], w->folders[2], w->folders[3]);
    return &w->wire;
}
