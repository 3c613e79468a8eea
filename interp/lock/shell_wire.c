#include "lock/shell_wire.h"

#include "value/json.h"

#include <stdlib.h>
#include <string.h>

static const int64_t request_ms = 5000, first_login_ms = 10000, grace_ms = 500;

const char *const shell_wire_folders[] = {"/var/tmp/quorate-lock", "/run/lock/quorate-lock"};

#define ANSWER "quorate-lock answer: "

/* The arguments are the request and the two folders. The script prints the target of the link, or nothing if no link exists.
 * It ends with status 1 if it cannot find out, and then leaves no link of this request behind.
 *
 * Two runs can create links in different folders at the same time. Each run reads the other folder afterwards, so at
 * least one run sees the other link and removes its own. The script is one line without '!', see shell_script.c. */
static const char script[] =
    "one=$2 two=$3; umask 0; "
    "answer() { printf \"\\n" ANSWER "%s\\n\" \"$found\"; exit 0; }; "
    "look() { found=$(readlink \"$1/holder\" 2>/dev/null) && return; "
    "  if [ -L \"$1/holder\" ]; then found=$(readlink \"$1/holder\"); "
    "  elif [ -e \"$1/holder\" ]; then found=unknown; "
    "  elif [ -d \"$1\" ]; then [ -x \"$1\" ] || { echo \"the user may not read $1\" >&2; false; }; fi; }; "
    "answer_if_held() { look \"$1\" || exit 1; [ -z \"$found\" ] || answer; }; "
    "create() { [ -d \"$1\" ] || mkdir \"$1\" || [ -d \"$1\" ] || return; "
    "  if [ -L \"$1\" ]; then echo \"$1 is a symbolic link\" >&2; return; fi; "
    "  if ln -sn \"$LABELS\" \"$1/holder\"; then "
    "    if look \"$2\" && [ -z \"$found\" ]; then found=$LABELS; answer; fi; "
    "    rm -f \"$1/holder\" || exit 2; answer_if_held \"$2\"; "
    "  else answer_if_held \"$1\"; fi; }; "
    "remove() { look \"$1\" || exit 1; case $found in *\"$TOKEN\"*) rm -f \"$1/holder\" || exit 1 ;; esac; }; "
    "if [ \"$1\" = remove ]; then remove \"$one\"; remove \"$two\"; fi; "
    "answer_if_held \"$one\"; answer_if_held \"$two\"; "
    "[ \"$1\" = create ] || answer; "
    "create \"$one\" \"$two\"; create \"$two\" \"$one\"; exit 1";

struct shell_wire {
    struct lock_wire wire;
    struct loop *loop;
    struct shells *shells;
    const char *const *folders;
    struct request *unused;
    struct arena *arena;
};

/* A watch sends requests for hours, so the wire uses the memory of finished requests again. */
struct request {
    struct shell_wire *wire;
    struct request *next;
    struct lock_call call;
    int64_t asked;
};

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

static void on_end(void *ud, const struct shell_result *r) {
    struct request *q = ud;
    const struct process_result *p = &r->process;
    const struct lock_call call = q->call;
    struct arena *a = arena_new();
    struct lock_holder holder;
    struct lock_reply reply = {.asked = q->asked};
    /* the user's login files can print text before the answer */
    const char *found = !p->exit_status && p->out.len ? strstr(p->out.data, "\n" ANSWER) : NULL;
    if (found) {
        const struct val *labels = NULL;
        found += strlen("\n" ANSWER);
        const bool is_json = json_parse(a, "lock", found, strcspn(found, "\n"), &labels, err_new(a));
        holder = lock_holder_of(a, is_json ? labels : NULL, "a file quorate-lock/holder");
        reply.holder = *found == '\n' ? NULL : &holder;
    } else {
        reply.why = shell_wire_failure(a, r);
        reply.is_unreached = p->error || p->timed_out || r->is_broken;
        reply.may_have_acted = !p->error && p->exit_status != 1;
    }
    q->next = q->wire->unused;
    q->wire->unused = q;
    call.done(call.ud, &reply);
    arena_free(a);
}

int64_t shell_wire_timeout(const struct shells *shells, const char *node) {
    return shells_contact(shells, node) == SHELL_UNTRIED ? first_login_ms : request_ms;
}

static void send_call(struct lock_wire *wire, const struct lock_call *call) {
    static const char *const verbs[] = {[LOCK_READ] = "read", [LOCK_CREATE] = "create", [LOCK_REMOVE] = "remove"};
    struct shell_wire *w = (struct shell_wire *)wire;
    struct request *q = w->unused ? w->unused : arena_new_of(w->arena, struct request);
    w->unused = w->unused ? q->next : NULL;
    *q = (struct request){.wire = w, .call = *call, .asked = loop_now(w->loop)};
    struct arena *a = arena_new();
    struct buf variable = BUF_INIT;
    buf_adds(&variable, call->request == LOCK_CREATE ? "LABELS=" : "TOKEN=");
    if (call->request == LOCK_CREATE)
        json_print(lock_labels(a, call->holder), JSON_COMPACT, &variable);
    else if (call->request == LOCK_REMOVE)
        json_print(val_str(a, call->holder->token), JSON_COMPACT, &variable);
    const char *const argv[] = {"sh", "-c", script, "sh", verbs[call->request], w->folders[0], w->folders[1], NULL};
    const char *const env[] = {variable.data, "LC_ALL=C", NULL};
    const int64_t timeout_ms = call->request == LOCK_REMOVE ? lock_remove_ms : shell_wire_timeout(w->shells, call->node);
    const struct process_spec process = {.argv = argv, .env = env, .timeout_ms = timeout_ms, .grace_ms = grace_ms, .ud = q};
    const struct shell_spec spec = {.node = call->node, .is_look = call->is_first, .process = process, .done = on_end};
    shell_start(w->shells, &spec);
    buf_done(&variable);
    arena_free(a);
}

struct lock_wire *shell_wire_new(struct arena *a, struct loop *l, struct shells *shells, const char *const *folders) {
    struct shell_wire *w = arena_new_of(a, struct shell_wire);
    *w = (struct shell_wire){.loop = l, .shells = shells, .folders = folders ? folders : shell_wire_folders, .arena = a};
    w->wire = (struct lock_wire){.call = send_call, .noun = "member", .has_files = true};
    w->wire.removal = arena_printf(a, "quorate does not know who created this file. If nothing needs it, remove it on these "
                                      "nodes: rm -f %s/holder %s/holder", w->folders[0], w->folders[1]);
    return &w->wire;
}
