#include "run/live/command_live.h"

#include "base/redact.h"
#include "runbook/script.h"
#include "value/json.h"

#include <string.h>

static const size_t max_message = 400; /* maximum bytes of a command's last output line in a message */

/* Returns a string, a number or a boolean as text. Returns NULL for other values, and for a string with a NUL byte. */
static const char *word_of(struct arena *a, const struct val *v) {
    v = v ? val_as_text(a, v) : NULL;
    return val_cstr(v) && strlen(v->string.s) == v->string.len ? v->string.s : NULL;
}

static const char *read_environment(struct arena *a, const struct val *map, struct process_spec *ret) {
    const char **env = arena_array(a, const char *, val_len(map) + 1);
    ret->env = env;
    for (size_t i = 0; val_is(map, VAL_MAP) && i < val_len(map); i++) {
        const char *text = word_of(a, map->map.pairs[i].val);
        if (!text)
            return "a value in 'env' is not text, or contains a NUL byte";
        env[i] = arena_printf(a, "%s=%s", map->map.pairs[i].key, text);
    }
    return NULL;
}

static void read_input(struct arena *a, const struct val *input, struct process_spec *ret) {
    struct buf json = BUF_INIT;
    if (val_is_null(input))
        return;
    input = val_as_text(a, input);
    if (!val_cstr(input)) {
        json_print(input, JSON_COMPACT, &json);
        input = val_strn(a, json.data, json.len);
        explicit_bzero(json.data, json.len);
        buf_done(&json);
    }
    ret->input = input->string.s;
    ret->input_len = input->string.len;
}

const char *command_prepare(struct arena *a, const struct val *with, struct shell_spec *ret) {
    static const char not_text[] = "an argument of the command is not text, or contains a NUL byte";
    const struct val *words = command_words(with), *cwd = val_get(with, "cwd"), *become = val_get(with, "become");
    const char **argv = arena_array(a, const char *, val_len(words) + 2);
    if (command_tells(with))
        return command_tells(with);
    for (size_t i = 0; i < val_len(words); i++)
        if (!(argv[i] = word_of(a, val_at(words, i))))
            return not_text;
    if (!*argv)
        return not_text;
    ret->script = val_get_str(with, "script", NULL);
    if (ret->script)
        argv[val_len(words) - 1] = SHELL_SCRIPT_PATH;
    /* In the text of `shell`, $0 would be sh. Started again, it would read an empty input, and succeed. */
    const bool is_shell = val_len(words) == 4 && !strcmp(argv[0], "sh") && !strcmp(argv[1], "-e") && !strcmp(argv[2], "-c");
    if (is_shell && (strstr(argv[3], "$0") || strstr(argv[3], "${0")))
        argv[4] = "inline-shell-step";
    if (val_has_secret(with))
        arena_wipe(a);
    ret->process.argv = argv;
    ret->node = command_node(with);
    ret->process.cwd = word_of(a, cwd);
    ret->become = word_of(a, become);
    if ((cwd && !ret->process.cwd) || (become && !ret->become))
        return "'cwd' or 'become' is not text, or contains a NUL byte";
    read_input(a, val_get(with, "stdin"), &ret->process);
    return read_environment(a, val_get(with, "env"), &ret->process);
}

static const char *last_words(struct arena *a, const struct buf *said) {
    struct buf masked = BUF_INIT, *b = &masked;
    if (said->over) /* `said` has only the beginning of the output */
        return "see the last lines of its output";
    redact_text(said->data, said->len, &masked); /* mask secrets first, because masking cannot find a truncated secret */
    size_t end = b->len;
    while (end && (b->data[end - 1] == '\n' || b->data[end - 1] == ' '))
        end--;
    const size_t limit = end > max_message ? end - max_message : 0;
    size_t start = end;
    while (start > limit && b->data[start - 1] != '\n')
        start--;
    /* An indented line continues the line before it, as in the errors of dpkg and Java. */
    for (size_t i = end; i-- > limit;)
        if ((!i || b->data[i - 1] == '\n') && !strchr(" \t\r\n", b->data[i])) {
            start = i;
            break;
        }
    const char *words = val_cstr(val_one_line(a, val_str(a, arena_strndup(a, b->data + start, end - start))));
    buf_done(&masked);
    return words;
}

/* If quorate did not keep the whole output of a command, adds a line to the log and returns an unobserved value. A step that
 * reads this output then fails, so no step uses truncated output. Otherwise returns NULL. */
static const struct val *cut_output(const struct act_call *call, struct arena *a, const char *program, const char *what,
                                    const struct buf *b, int read_errno) {
    if (!b->over)
        return NULL;
    const char *cause = read_errno ? arena_printf(a, "quorate could not read all of it (%s)", capture_loss_text(read_errno))
                                   : "quorate keeps at most 1 MiB of it. Write it to a file, or make the command print less";
    const char *why = arena_printf(a, "the %s of %s is incomplete: %s", what, program, cause);
    call->log(call->ud, why);
    return val_unobserved(a, why);
}

static const struct val *outputs_of(const struct act_call *call, struct arena *a, const char *program,
                                    const struct shell_result *result) {
    const struct process_result *r = &result->process;
    struct val *out = val_map_new(a);
    const struct val *cut = cut_output(call, a, program, "output", &r->out, r->out_errno), *value = NULL;
    val_map_set(a, out, "stdout", cut ? cut : val_strn(a, r->out.data, r->out.len));
    if (cut)
        val_map_set(a, out, "value", cut);
    cut = cut_output(call, a, program, "error output", &r->err, r->err_errno);
    val_map_set(a, out, "stderr", cut ? cut : val_strn(a, r->err.data, r->err.len));
    val_map_set(a, out, "status", val_int(a, r->exit_status));
    if (r->out.len && !r->out.over && (value = json_of_output(a, r->out.data, r->out.len)))
        val_map_set(a, out, "value", value);
    if (result->stage)
        val_map_set(a, out, "failure", val_str(a, shell_stage_name(result->stage)));
    if (result->stage && r->error)
        val_map_set(a, out, "error", val_str(a, r->error));
    if (result->cause)
        val_map_set(a, out, "cause", val_str(a, ssh_cause_name(result->cause)));
    return out;
}

void command_report(const struct act_call *call, const struct shell_result *result) {
    const struct process_result *r = &result->process;
    struct arena *a = arena_new();
    const char *node = call->attach ? call->attach->node : command_node(call->with);
    const char *name = call->attach && call->step->def ? "its command" : word_of(a, val_at(command_words(call->with), 0));
    if (call->step->script_file)
        name = arena_printf(a, "%s %s", name, call->step->script_file->name);
    const char *program = node ? arena_printf(a, "%s on %s", name, node) : name, *message = NULL;
    const struct val *out = outputs_of(call, a, program, result);
    enum outcome outcome = OUT_UNKNOWN;
    if (r->error) {
        outcome = OUT_FAILED;
        message = arena_printf(a, "%s could not be started: %s", program, r->error);
    } else if ((r->timed_out || r->cancelled) && result->is_broken) {
        message = arena_printf(a, "%s %s, but quorate could not end it. It may still be running", program,
                               r->timed_out ? "timed out" : "was cancelled");
    } else if (r->timed_out || r->cancelled) {
        message = arena_printf(a, r->timed_out ? "%s timed out, so quorate ended it" : "%s was cancelled", program);
    } else if (result->is_broken) {
        message = arena_printf(a, "%s, so the outcome of %s is unknown%s", result->why_broken, program,
                               call->keeper && call->keeper->may_run ? ". It may still be running" : "");
    } else if (r->signal || r->exit_status) {
        outcome = OUT_FAILED;
        const char *words = last_words(a, r->err.len ? &r->err : &r->out);
        message = r->signal ? arena_printf(a, "%s was ended by signal %d", program, r->signal)
                            : arena_printf(a, "%s ended with status %d%s%s", program, r->exit_status, *words ? ": " : "", words);
    } else {
        outcome = OUT_OK;
    }
    call->done(call->ud, outcome, outcome == OUT_UNKNOWN ? NULL : out, message);
    arena_free(a);
}
