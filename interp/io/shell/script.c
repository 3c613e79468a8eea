#include "io/shell/script.h"

#include "base/redact.h"

#include <ctype.h>
#include <string.h>

extern const char node_script[], start_script[], calls_script[]; /* the Makefile generates them from node.sh and so on */

enum { max_word = 128 * 1024 - 1 /* MAX_ARG_STRLEN in execve(2) */, max_label = 1000, block_size = 512 /* of `ulimit -f` */ };

/* The login shell may be csh or fish, so these scripts have no line break, no '!' and no backslash. $1 is `reader`, and $2 the
 * process group in which sudo runs, or 0. A new session is only needed if sh does not lead a process group. sudo can also give
 * the command a terminal (use_pty in sudoers(5)), whose end would hang up the command. */
#define IN_NEW_SESSION "if command -v setsid >/dev/null; then setsid sh -c \"$1\" sh 0 0; exit; fi"
/* Another shell that gets a request ends at this word. `reader` needs it, so it never runs the rest of a partly read request. */
#define FIRST_WORD "exit;:quorate;"
#define SAY_READY "echo >&2; echo " SHELL_READY " >&2; echo; echo " SHELL_READY
static const char reader[] = "q_group=$2 q_call=; " SAY_READY "; "
                             "read -r q_word q_line && [ \"$q_word\" = \"" FIRST_WORD "\" ] && eval \"$q_line\"";
static const char as_user[] = "kill -0 -$$ 2>/dev/null || " IN_NEW_SESSION "; eval \"$1\"";
static const char after_sudo[] = IN_NEW_SESSION "; eval \"$1\"";

const char **shell_script_argv(struct arena *a) {
    const char *const argv[] = {"sh", "-c", as_user, "sh", reader, "0", NULL};
    return memcpy(arena_alloc(a, sizeof argv), argv, sizeof argv);
}

/* PAM counts the end of the input at a prompt as a failed authentication (https://github.com/linux-pam/linux-pam/issues/422), and
 * sudo prompts again after a wrong password. So this guard kills sudo if the input ends before its second line, also after the
 * death of quorate. The first line is the password, unless sudo has not asked. Each request has two lines.
 * In mksh, printf is a program, which would show the password in its arguments. */
static const char guard[] = "exec 3<&0; { (exec <&3 3<&- 2>/dev/null; "
                            "q_pass() { IFS= read -r q_line || return; case $KSH_VERSION in ?*) print -r -- \"$q_line\" ;; "
                            "*) printf %s \"$q_line\" && echo ;; esac; }; "
                            "q_pass && q_pass && exec cat; kill -9 -$$) & }";
/* Runs $1 as the leader of a process group, which the guard needs. */
static const char as_leader[] = "q_line=$1; shift; kill -0 -$$ 2>/dev/null || if command -v setsid >/dev/null; then "
                                "setsid sh -c \"$q_line\" sh \"$@\"; exit; fi; eval \"$q_line\"";
/* sudo prints %% as %. So a wrapper that prints this command line does not print the prompt. */
static const char asking_sudo[] = "echo; echo " SHELL_SUDO "; exec sudo -Spquorate-%%-password \"$@\" $$ 3<&-";
static const char silent_sudo[] = "echo; echo " SHELL_SUDO "; exec sudo -n \"$@\" $$";
/* In this version, which Ubuntu 22.04 has, `sudo -n` counts as a failure (https://github.com/sudo-project/sudo/issues/131). */
static const char if_counting_sudo[] = "case $(LC_ALL=C sudo -V 2>&1 </dev/null) in \"Sudo version 1.9.9\"*)";

const char **shell_script_sudo(struct arena *a, const char *user, bool has_password, bool is_first) {
    const char *show_input = is_first ? "echo; ls -iL " SHELL_INPUT " 2>/dev/null; " : "";
    const char *guarded = arena_printf(a, "%s | { %s%s; }", guard, show_input, asking_sudo), *outer = as_leader;
    if (!has_password && is_first) {
        outer = arena_printf(a, "%s %s ;; *) shift; %s%s ;; esac", if_counting_sudo, as_leader, show_input, silent_sudo);
    } else if (!has_password) {
        outer = arena_printf(a, "shift; %s", silent_sudo);
        guarded = ":";
    }
    const char *inner = arena_printf(a, "%s%s", show_input, after_sudo);
    const char *const argv[] = {"sh", "-c", outer, "sh", guarded, "-H", "-u", user, "--", "sh", "-c", inner, "sh", reader, NULL};
    return memcpy(arena_alloc(a, sizeof argv), argv, sizeof argv);
}

static void add_quoted(struct buf *b, const char *word) {
    buf_addc(b, '\'');
    for (; *word; word++)
        if (*word == '\'')
            buf_adds(b, "'\\''");
        else
            buf_addc(b, *word);
    buf_addc(b, '\'');
}

static void add_words(struct buf *b, const char *const *words) {
    for (; *words; words++) {
        buf_addc(b, ' ');
        add_quoted(b, *words);
    }
}

static const char *take_text(struct arena *a, struct buf *b) {
    const char *text = arena_strndup(a, b->data, b->len);
    explicit_bzero(b->data, b->len);
    buf_done(b);
    return text;
}

const char *shell_line(struct arena *a, const char *const *argv) {
    struct buf b = BUF_INIT;
    buf_adds(&b, "exec"); /* the command then leads the process group that sshd has created */
    add_words(&b, argv);
    return take_text(a, &b);
}

const char *shell_line_label(struct arena *a, const char *const *argv) {
    struct buf b = BUF_INIT;
    buf_adds(&b, "; :");
    for (; *argv && b.len < max_label; argv++) {
        char *word = arena_strndup(a, *argv, strnlen(*argv, max_label));
        for (char *c = word; *c; c++)
            if (*c < ' ' || *c > '~' || *c == '!' || *c == '\\')
                *c = ' ';
        add_words(&b, (const char *const[]){word, NULL});
    }
    return take_text(a, &b);
}

/* ---- requests ---- */

static void add_variable(struct buf *b, const char *name, const char *value) {
    buf_printf(b, "%s=", name);
    add_quoted(b, value ? value : "");
    buf_addc(b, '\n');
}

/* The braces make an incomplete request a syntax error. */
static void begin_request(struct buf *b, const char *script, const struct receipt *r) {
    buf_adds(b, node_script);
    buf_adds(b, script);
    buf_adds(b, "{\n");
    add_variable(b, "q_folder", r->folder);
    add_variable(b, "q_output", r->output);
    add_variable(b, "q_since", r->boot);
}

/* `read` takes one byte at a time, so it only reads a short first line. dd is as slow, but leaves further input in the pipe. */
static const char *end_request(struct arena *a, struct buf *b, const char *id, bool has_more) {
    buf_adds(b, "\n}\n");
    const char *read = has_more ? arena_printf(a, "dd bs=1 count=%zu 2>/dev/null", b->len) : "exec cat";
    const char *body = take_text(a, b);
    buf_adds(b, FIRST_WORD " q_id=");
    add_quoted(b, id);
    buf_printf(b, "; eval \"$(export PATH=\"/usr/bin:/bin:$PATH\" LC_ALL=C; %s)\"\n%s", read, body);
    return take_text(a, b);
}

/* Whether sh can export NAME=VALUE. bash has read-only variables, also as sh, and shells compute some others. */
static bool is_exportable(const char *variable) {
    static const char *const fixed[] = {"UID=",    "EUID=",   "PPID=",   "SHELLOPTS=", "BASHOPTS=", "BASH_VERSINFO=",
                                        "OPTIND=", "RANDOM=", "LINENO=", "q_program="};
    const size_t len = strspn(variable, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_0123456789");
    for (size_t i = 0; i < sizeof fixed / sizeof *fixed; i++)
        if (!strncmp(variable, fixed[i], len + 1))
            return false;
    return len && variable[len] == '=' && !isdigit((unsigned char)*variable);
}

const char *shell_script_refusal(const struct process_spec *p) {
    for (const char *const *word = p->argv; *word; word++)
        if (strlen(*word) > max_word)
            return "one of its arguments is longer than 128 KiB. Pass long texts in stdin";
    for (const char *const *v = p->env; v && *v; v++)
        if (!is_exportable(*v) && (redact_found(*v, strlen(*v)) || **v == '-' || strchr(*p->argv, '=')))
            return "the name of a variable in its environment must consist of letters, digits and '_'";
    return NULL;
}

/* printf is part of the shell, so the input is in no argument list. A here-document could become a file. */
static void add_printer(struct buf *b, const char *name, const char *input, size_t len) {
    buf_printf(b, "q_has_%s=1\nq_%s() { printf '", name, name);
    for (size_t i = 0; i < len; i++) {
        const unsigned char c = (unsigned char)input[i];
        if (c == '%')
            buf_adds(b, "%%");
        else if (c != '\n' && (c < ' ' || c > '~' || c == '\\' || c == '\'' || (c == '-' && !i)))
            buf_add(b, (const char[]){'\\', (char)('0' + (c >> 6)), (char)('0' + (c >> 3 & 7)), (char)('0' + (c & 7))}, 4);
        else
            buf_addc(b, (char)c);
    }
    buf_adds(b, "'; }\n");
}

static bool contains_any(const char *text, const char *const *words) {
    while (*words && !strstr(text, *words))
        words++;
    return *words != NULL;
}

/* A script that starts itself again would find its pipe empty, and succeed. So a script that reads its own name gets a file.
 * In a shell, a bare $0 usually belongs to awk. Such a script closes the pipe instead, so that a second start fails. */
static void add_script(struct arena *a, struct buf *b, const char *program, const char *script) {
    static const char *const in_shells[] = {"\"$0\"", "${0}", "BASH_SOURCE", NULL};
    static const char *const in_others[] = {"$0", "${0", "argv", "__file", "__FILE__", "PROGRAM_NAME", NULL};
    const char *name = strrchr(program, '/') ? strrchr(program, '/') + 1 : program;
    const bool is_shell = !strcmp(name, "sh") || !strcmp(name, "bash") || !strcmp(name, "dash");
    const bool needs_file = contains_any(script, is_shell ? in_shells : in_others);
    add_variable(b, "q_needs_file", needs_file ? "1" : "");
    if (!needs_file && contains_any(script, in_others))
        script = arena_printf(a, "exec 9<&-; %s", script);
    add_printer(b, "script", script, strlen(script));
}

/* Adds the variables that sh can export, or the others. */
static void add_environment(struct buf *b, const char *const *env, bool by_export) {
    for (bool is_first = true; env && *env; env++) {
        if (is_exportable(*env) != by_export)
            continue;
        buf_adds(b, by_export ? "; export " : is_first ? " /usr/bin/env " : " ");
        add_quoted(b, *env);
        is_first = false;
    }
}

const char *shell_script_start(struct arena *a, const struct receipt *r, const struct shell_command *c) {
    const struct process_spec *p = c->process;
    struct buf b = BUF_INIT;
    begin_request(&b, start_script, r);
    buf_printf(&b, "q_blocks=%zu q_is_changing=%s\n", p->max_output / block_size + 2, c->is_changing ? "1" : "");
    add_variable(&b, "q_stored", c->stored);
    add_variable(&b, "q_cwd", p->cwd);
    add_variable(&b, "q_program", *p->argv);
    if (p->input_len)
        add_printer(&b, "input", p->input, p->input_len);
    if (c->script)
        add_script(a, &b, *p->argv, c->script);
    buf_adds(&b, "q_export() { :");
    add_environment(&b, p->env, true);
    buf_adds(&b, "; }\n$q_call q_start");
    add_environment(&b, p->env, false);
    add_words(&b, p->argv);
    buf_adds(&b, p->in_path ? "" : " </dev/null");
    return end_request(a, &b, r->id, p->in_path != NULL);
}

const char *shell_script_call(struct arena *a, const struct receipt *r, long group, const char *call) {
    struct buf b = BUF_INIT;
    begin_request(&b, calls_script, r);
    buf_printf(&b, "q_group=%ld\n$q_call %s", group, call);
    return end_request(a, &b, r->id, false);
}

const char *shell_script_encode(struct arena *a, const char *request) {
    return arena_printf(a, FIRST_WORD " q_call=q_call_encoded;%s", request + strlen(FIRST_WORD));
}

/* ---- a shared shell ---- */

const char shell_script_share[] = FIRST_WORD " exec sh -s \"$q_group\"\nq_group=$1 q_call=\n";
const char shell_script_wake[] = SAY_READY "\n";

const char *shell_script_body(const char *request) {
    return strchr(request, '\n') + 1;
}

/* Nothing runs before the last line is complete. */
const char *shell_script_run_shared(struct arena *a, const char *id, size_t number, const char *body) {
    const char *definition = body ? arena_printf(a, "q_request_%zu() (\n%s)\n", number, body) : "";
    return arena_printf(a, "%s{ q_id=%s; q_request_%zu </dev/null; printf '\\036%s idle\\n'; printf '\\036%s idle\\n' >&2; }\n",
                        definition, id, number, id, id);
}
