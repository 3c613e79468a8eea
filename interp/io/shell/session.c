#include "io/shell/script.h"
#include "io/shell/shell_priv.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>

enum { mark_byte = 036, max_line = 400, turn_ms = 20 /* between two calls of sudo_answer */ };
enum { verdict_ms = 30 * 1000 }; /* how long a dropped session waits for sudo's verdict on its password */
enum { idle_ms = 10 * 1000, max_idle = 32, max_functions = 32 }; /* limits of shared shells */
enum { leaving_look_ms = 10, max_leaving_looks = 300 };

struct stream {
    bool is_ready;   /* SHELL_READY has arrived. The text before it comes from the login shell or from sudo */
    char line[max_line + 1]; /* before SHELL_READY: the present line. Afterwards: the beginning of a line of q_say */
    size_t len;
    char said[max_line + 1]; /* the last line before SHELL_READY */
    bool is_idle;            /* a shared shell has ended its request */
    unsigned digits;         /* of an encoded answer: 0, or 16 plus the first digit of a byte */
};

struct shell_session {
    struct shells *shells;
    struct shell_session *next, *prev;
    struct arena *arena;
    struct arena *request_arena; /* for `spec`, `label` and `mark`. A shared shell gets a new one for each request */
    struct session_spec spec;
    const char *label; /* of `spec`, see shell_line_label */
    const char *line; /* the command for ssh */
    const char *mark; /* the beginning of the lines of q_say */
    struct process *process;
    struct ssh_request *request;
    struct stream streams[2];
    bool has_own_login; /* `process` is an ssh process, so the answer is encoded */
    bool has_sent;
    bool has_sent_early; /* the request has gone out with the command for ssh */
    bool is_dropped;    /* see session_drop */
    bool is_idle;       /* a shared shell without a request */
    bool is_leaving;    /* an idle shell that was told to end */
    int leaving_looks;  /* how often this session has found such a shell */
    const char *functions[max_functions]; /* the bodies of the requests that a shared shell knows */
    size_t nfunctions;                    /* 0: the shell is not shared */
    struct sudo_try sudo;
    struct session_end end;
    uint64_t timer;
};

static void open_shell(struct shell_session *n);

static void close_shell(struct shell_session *n) {
    sudo_end(&n->sudo, n->arena, n->end.is_cut);
    if (n->request)
        ssh_drop(n->request);
    if (n->process)
        process_drop(n->process);
    n->request = NULL;
    n->process = NULL;
}

static void session_free(void *ud) {
    struct shell_session *n = ud;
    close_shell(n);
    loop_timer_stop(n->shells->loop, n->timer);
    *(n->prev ? &n->prev->next : &n->shells->sessions) = n->next;
    if (n->next)
        n->next->prev = n->prev;
    arena_free(n->request_arena);
    arena_free(n->arena);
}

void sessions_free(struct shells *s) {
    while (s->sessions)
        session_free(s->sessions);
}

static void call_later(struct shell_session *n, int64_t ms, loop_fn *fn) {
    loop_timer_stop(n->shells->loop, n->timer);
    n->timer = loop_timer(n->shells->loop, ms, fn, n);
}

void session_drop(struct shell_session **session) {
    struct shell_session *n = *session;
    *session = NULL;
    if (n && n->sudo.is_on_trial) {
        n->is_dropped = true;
        call_later(n, verdict_ms, session_free);
    } else if (n) {
        session_free(n);
    }
}

bool session_has_sent(const struct shell_session *n) {
    return n->has_sent || n->has_sent_early;
}

bool session_is_logged_in(const struct shell_session *n) {
    return n->process && (!n->nfunctions || n->has_sent);
}

/* ---- shared shells ---- */

void session_stop_sharing(struct shell_session *n) {
    if (n)
        n->spec.may_share = false;
}

static void forget_answer(struct shell_session *n) {
    n->streams[0] = n->streams[1] = (struct stream){0};
    n->end = (struct session_end){0};
    n->has_sent = false;
}

static void send_shared(struct shell_session *n) {
    const char *body = shell_script_body(n->spec.request), *start = n->nfunctions ? "" : shell_script_share;
    size_t number = 0;
    while (number < n->nfunctions && strcmp(n->functions[number], body) != 0)
        number++;
    const bool is_new = number == n->nfunctions;
    if (is_new)
        n->functions[n->nfunctions++] = arena_strdup(n->arena, body);
    const char *text = arena_printf(n->request_arena, "%s%s", start,
                                    shell_script_run_shared(n->request_arena, n->spec.id, number, is_new ? body : NULL));
    ssh_set_use(n->request, SSH_BUSY);
    process_send(n->process, text, strlen(text), false);
}

/* The callback can already use this shell for its next request. */
static void become_idle(void *ud) {
    struct shell_session *n = ud;
    const struct session_spec spec = n->spec;
    size_t count = 0;
    bool is_in_way = false;
    for (const struct shell_session *other = n->shells->sessions; other; other = other->next) {
        count += other->is_idle;
        is_in_way |= spec.become && other->spec.is_of_site && other->spec.way == spec.way;
    }
    if (spec.may_share && !is_in_way && n->request && n->nfunctions < max_functions && count < max_idle) {
        n->is_idle = true;
        forget_answer(n);
        ssh_set_use(n->request, SSH_IDLE);
        call_later(n, idle_ms, session_free);
    } else {
        session_free(n);
    }
    spec.on_end(spec.ud, &(struct session_end){0});
}

static struct shell_session *find_idle(struct shells *s, const struct session_spec *spec) {
    for (struct shell_session *n = s->sessions; n; n = n->next)
        if (n->is_idle && !n->is_leaving && n->spec.way == spec->way &&
            !strcmp(n->spec.become ? n->spec.become : "", spec->become ? spec->become : ""))
            return n;
    return NULL;
}

static void replace_shell(void *ud) {
    struct shell_session *n = ud;
    close_shell(n);
    forget_answer(n);
    n->nfunctions = 0;
    n->sudo = (struct sudo_try){0};
    open_shell(n);
}

/* Returns true if a shared shell has ended between two requests. The next request was not sent, so a new shell gets it. */
static bool has_lost_idle_shell(struct shell_session *n) {
    if (!n->nfunctions || n->has_sent)
        return false;
    call_later(n, 0, n->is_idle ? session_free : replace_shell);
    n->is_idle = false;
    n->end.stage = SHELL_CONNECT; /* on_data ignores what is left */
    return true;
}

/* ---- the end ---- */

static void finish(void *ud) {
    struct shell_session *n = ud;
    n->spec.way->is_reached |= n->end.stage != SHELL_CONNECT;
    if (!n->is_dropped)
        n->spec.on_end(n->spec.ud, &n->end);
    session_free(n);
}

static void set_failure(struct shell_session *n, enum shell_stage stage, const char *text) {
    n->end.stage = stage;
    n->end.failure = (struct ssh_failure){.cause = SSH_OTHER};
    snprintf(n->end.failure.text, sizeof n->end.failure.text, "%s", text);
}

/* The shell has ended before it was ready. */
static void explain_early_end(struct shell_session *n, const struct process_result *r) {
    const struct stream *s = &n->streams[*n->streams[1].said || n->streams[1].len];
    const char *said = s->len ? arena_strndup(n->arena, s->line, s->len) : s->said, *colon = *said ? ": " : "";
    const struct ssh_failure f = ssh_failure_of(r->err.data);
    if (n->has_own_login && r->exit_status == 255 && !n->sudo.has_begun) {
        n->end.stage = SHELL_CONNECT;
        n->end.failure = *f.text ? f : n->end.failure;
    } else if (n->end.is_cut) {
        set_failure(n, SHELL_CONNECT, "ssh: the connection was closed after the login");
    } else if (n->sudo.has_begun) {
        set_failure(n, SHELL_BECOME, sudo_explain(&n->sudo, n->arena, said));
    } else {
        set_failure(n, SHELL_START,
                    arena_printf(n->arena, "the user's shell ended with status %d%s%s", r->exit_status, colon, said));
    }
}

/* Without SHELL_READY, an early request has certainly not run if the login shell or sudo has failed. The shell of node.sh has no
 * such status after a start. In all other cases, only the receipt can tell, because the mark may be lost. */
static bool is_unread(const struct shell_session *n, const struct process_result *r) {
    return !n->has_sent && (!n->has_sent_early || (!n->end.is_cut && r->exit_status > 0 && r->exit_status < 128));
}

static void on_process_end(void *ud, const struct process_result *r) {
    struct shell_session *n = ud;
    /* ssh ends with 255 after an error (ssh(1)). If a signal ends it, a wrapper's shell reports 128 plus the signal. */
    const bool has_logged_in = n->has_sent || n->sudo.has_begun;
    n->end.is_cut |= n->has_own_login && (r->signal || (r->exit_status > 128 && (r->exit_status < 255 || has_logged_in)));
    n->process = NULL;
    n->end.in_errno = r->in_errno;
    if (r->error)
        set_failure(n, SHELL_START, r->error);
    else if (n->has_own_login && strstr(r->out.data, arena_printf(n->arena, "%sunencodable\n", n->mark)))
        set_failure(n, SHELL_START, "ssh cannot share a connection, so the node needs dd, od and tr to encode the output. "
                                    "One of them is missing or has failed there. Install the POSIX versions of these programs");
    else if (is_unread(n, r) && !n->end.stage)
        explain_early_end(n, r);
    finish(n);
}

/* ---- before the shell is ready ---- */

/* Only the prompt of sudo gets the password, so it never reaches a command. */
static void answer_sudo(void *ud) {
    struct shell_session *n = ud;
    const char *why, *line = sudo_answer(&n->sudo, n->arena, &why);
    if (line) {
        process_send(n->process, line, strlen(line), false);
    } else if (why) {
        set_failure(n, SHELL_BECOME, why);
        call_later(n, 0, finish);
    } else {
        call_later(n, turn_ms, answer_sudo);
    }
}

static bool ends_with(const struct stream *s, const char *text) {
    const size_t len = strlen(text);
    return s->len >= len && !memcmp(s->line + s->len - len, text, len);
}

static void on_ready(struct shell_session *n, bool is_err) {
    n->spec.way->is_reached = true;
    if (n->spec.become && !n->nfunctions)
        sudo_pass(&n->sudo);
    if (n->is_dropped) {
        set_failure(n, SHELL_START, "the session was dropped");
        call_later(n, 0, finish);
        return;
    }
    if (n->spec.become && !is_err)
        sudo_note_request(&n->sudo, n->spec.has_secrets);
    if (n->has_sent)
        return;
    n->has_sent = true;
    if (n->spec.may_share && n->request)
        send_shared(n);
    else if (!n->has_sent_early)
        process_send(n->process, n->spec.request, strlen(n->spec.request), true);
}

static void take_early_byte(struct shell_session *n, struct stream *s, char c) {
    if (c != '\n') {
        if (c != '\r' && s->len < max_line)
            s->line[s->len++] = c;
        if (n->spec.become && !n->has_sent && !n->nfunctions && ends_with(s, SHELL_PROMPT)) {
            s->len = 0;
            answer_sudo(n);
        }
        return;
    }
    s->line[s->len] = '\0';
    s->is_ready = !strcmp(s->line, SHELL_READY);
    if (s->len && !(n->spec.become && sudo_take_line(&n->sudo, s->line)))
        memcpy(s->said, s->line, s->len + 1);
    s->len = 0;
    if (s->is_ready)
        on_ready(n, s == &n->streams[1]);
}

/* ---- the answer ---- */

static void pass_on(struct shell_session *n, bool is_err, const char *data, size_t len) {
    if (len && n->spec.on_data)
        n->spec.on_data(n->spec.ud, is_err, data, len);
}

static void take_word(struct shell_session *n, bool is_err, struct stream *s) {
    s->line[s->len] = '\0';
    char *word = s->line + strlen(n->mark), *rest = word + strcspn(word, " ");
    if (*rest)
        *rest++ = '\0';
    s->len = 0;
    if (n->nfunctions && !strcmp(word, "idle")) {
        s->is_idle = true;
        if (n->streams[!is_err].is_idle)
            call_later(n, 0, become_idle);
    } else if (n->spec.on_word) {
        n->spec.on_word(n->spec.ud, is_err, word, rest);
    }
}

/* Returns the number of bytes that it has used. A line of q_say can be incomplete if the file of the output was full. */
static size_t take_answer(struct shell_session *n, bool is_err, const char *data, size_t len) {
    struct stream *s = &n->streams[is_err];
    if (!s->len && *data != mark_byte) {
        const char *mark = memchr(data, mark_byte, len);
        pass_on(n, is_err, data, mark ? (size_t)(mark - data) : len);
        return mark ? (size_t)(mark - data) : len;
    }
    const bool is_marked = s->len >= strlen(n->mark);
    if (is_marked ? *data == mark_byte : *data != n->mark[s->len]) {
        pass_on(n, is_err, s->line, is_marked ? 0 : s->len);
        s->len = 0;
        return 0;
    }
    if (*data == '\n')
        take_word(n, is_err, s);
    else if (s->len < max_line)
        s->line[s->len++] = *data;
    return 1;
}

/* ssh, its proxy command and a wrapper write to the same streams as the machine, at any time. Their texts have no SHELL_DIGITS.
 * Returns the number of bytes that it has used. */
static size_t take_encoded_answer(struct shell_session *n, bool is_err, const char *data, size_t len) {
    static const char digits[] = SHELL_DIGITS;
    struct stream *s = &n->streams[is_err];
    char bytes[4096];
    size_t used = 0, count = 0;
    for (; used < len && count < sizeof bytes; used++) {
        const char *digit = memchr(digits, data[used], sizeof digits - 1);
        if (!digit)
            continue;
        const unsigned value = (unsigned)(digit - digits);
        if (s->digits)
            bytes[count++] = (char)((s->digits - 16) << 4 | value);
        s->digits = s->digits ? 0 : 16 + value;
    }
    for (size_t at = 0; at < count;)
        at += take_answer(n, is_err, bytes + at, count - at);
    return used;
}

static void on_data(void *ud, bool is_err, const char *data, size_t len) {
    struct shell_session *n = ud;
    struct stream *s = &n->streams[is_err];
    for (size_t at = 0; at < len && !n->end.stage && !n->is_idle && !s->is_idle;)
        if (!s->is_ready)
            take_early_byte(n, s, data[at++]);
        else
            at += (n->has_own_login ? take_encoded_answer : take_answer)(n, is_err, data + at, len - at);
}

/* ---- starting ---- */

static struct process_spec process_of(struct shell_session *n, const char *const *argv) {
    return (struct process_spec){.argv = argv, .in_path = n->spec.in_path, .holds_input = true, .spares_group = true,
                                 .max_output = 64 << 10, .data = on_data, .done = on_process_end, .ud = n};
}

static bool open_streams(void *ud, int fds[3]) {
    struct shell_session *n = ud;
    const struct process_spec spec = process_of(n, NULL);
    n->process = process_open_streams(n->shells->loop, &spec, fds);
    if (fds[0] < 0)
        n->request = NULL;
    return fds[0] >= 0;
}

static void on_input_sent(void *ud) {
    ((struct shell_session *)ud)->has_sent_early = true;
}

static void on_ssh_end(void *ud, const struct ssh_result *r) {
    struct shell_session *n = ud;
    n->request = NULL;
    if (has_lost_idle_shell(n))
        return;
    n->end.is_cut = r->failure ? r->has_lost_login : r->exit_status < 0;
    if (!r->failure) {
        process_set_ended(n->process, r->exit_status < 0 ? 128 + SIGTERM : r->exit_status);
        return;
    }
    n->end.failure = *r->failure;
    if (r->failure->is_recognized || n->process) {
        n->end.stage = SHELL_CONNECT;
        finish(n);
        return;
    }
    /* The program `ssh` may be a wrapper that cannot share a connection. */
    const struct process_spec spec = process_of(n, ssh_host_argv(n->spec.way->host, n->line, n->arena));
    n->has_own_login = true;
    n->spec.request = shell_script_encode(n->arena, n->spec.request);
    n->process = process_start(n->shells->loop, &spec);
}

static void open_shell(struct shell_session *n) {
    const struct session_spec *spec = &n->spec;
    struct arena *a = n->arena;
    const char **argv =
        spec->become ? sudo_begin(&n->sudo, a, n->shells, spec->way, arena_strdup(a, spec->become)) : shell_script_argv(a);
    if (!spec->way->host) {
        argv[0] = "/bin/sh";
        const struct process_spec process = process_of(n, argv);
        n->process = process_start(n->shells->loop, &process);
        return;
    }
    n->line = arena_printf(a, "%s%s", shell_line(a, argv), n->label);
    spec->way->is_used = true;
    const struct ssh_spec request = {.command = n->line, .early_input = spec->may_send_early ? spec->request : NULL,
                                     .open_streams = open_streams, .on_input_sent = on_input_sent, .done = on_ssh_end, .ud = n};
    n->request = ssh_start(spec->way->host, &request);
}

/* Ends the idle shells of other users on the machine, and waits until they are gone. */
static void open_alone(void *ud) {
    struct shell_session *n = ud;
    bool has_other = false;
    for (struct shell_session *other = n->shells->sessions; other; other = other->next) {
        if (!other->is_idle || !other->spec.become || other->spec.way != n->spec.way)
            continue;
        if (!other->is_leaving)
            process_send(other->process, "exit\n", strlen("exit\n"), true);
        other->is_leaving = has_other = true;
    }
    if (has_other && n->leaving_looks++ < max_leaving_looks)
        call_later(n, leaving_look_ms, open_alone);
    else
        open_shell(n);
}

static struct shell_session *session_new(struct shells *s) {
    struct arena *a = arena_new();
    struct shell_session *n = arena_new_of(a, struct shell_session);
    arena_wipe(a);
    *n = (struct shell_session){.shells = s, .next = s->sessions, .arena = a};
    if (s->sessions)
        s->sessions->prev = n;
    return s->sessions = n;
}

struct shell_session *session_start(struct shells *s, const struct session_spec *spec) {
    struct arena *a = arena_new();
    arena_wipe(a);
    struct shell_session *idle = spec->may_share ? find_idle(s, spec) : NULL, *n = idle ? idle : session_new(s);
    arena_free(n->request_arena);
    n->request_arena = a;
    n->mark = arena_printf(a, "%c%s ", mark_byte, spec->id);
    n->label = spec->label ? shell_line_label(a, spec->label) : "";
    n->spec = *spec;
    n->spec.id = arena_strdup(a, spec->id);
    n->spec.request = arena_strdup(a, spec->request);
    n->spec.become = spec->become ? arena_strdup(a, spec->become) : NULL;
    n->spec.in_path = spec->in_path ? arena_strdup(a, spec->in_path) : NULL;
    if (!idle) {
        if (spec->is_of_site)
            open_alone(n);
        else
            open_shell(n);
        return n;
    }
    n->is_idle = false;
    loop_timer_stop(s->loop, n->timer);
    ssh_set_use(n->request, SSH_AWAITED);
    process_send(n->process, shell_script_wake, strlen(shell_script_wake), false);
    return n;
}
