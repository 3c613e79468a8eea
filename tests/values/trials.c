/* trials QUORATE BIN: gives each key of a step each kind of value, in random runbooks (make.c). check, plan, test, run and resume
 * must end with a documented status and show no secret. The program `record` must receive what the plan has named.
 *
 * BIN is the folder with the stand-ins for ssh and sudo. SEED is the first seed, and QUORATE_TRIALS the number of trials. The
 * default gives each key each kind of value three times. KEEP=1 keeps the folder of the last trial. */
#include "make.h"

#include "lua/sandbox/sandbox.h"
#include "runbook/command.h"
#include "value/file.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { paused = 5, highest_status = 11, killed = 128 + SIGKILL };

struct judge {
    struct arena *a;
    const char *quorate;
    struct trial trial;
    const char *fault; /* the first one, or NULL */
    const struct val *records;
};

static size_t complete_runs, compared;

static void fail(struct judge *j, const char *what, const char *details) {
    if (!j->fault)
        j->fault = arena_printf(j->a, "%s\n%s", what, details);
}

/* ---- quorate ---- */

static struct ran call(struct judge *j, const char *line) {
    const struct ran ran = RUN(j->a, "sh", "-c", arena_printf(j->a, "exec \"$0\" %s --site site.yaml", line), j->quorate);
    const bool is_run = !strncmp(line, "run ", 4), may_pause = is_run || !strncmp(line, "resume ", 7);
    const bool is_interrupted = (may_pause && ran.status == paused) || (is_run && j->trial.is_killed && ran.status == killed);
    const char *what = NULL;
    if (strstr(ran.output, SECRET))
        what = "shows a secret";
    else if ((ran.status > highest_status && !is_interrupted) || strstr(ran.output, "internal error"))
        what = "crashes";
    else if (ran.status && !is_interrupted && j->trial.must_succeed)
        what = "fails";
    if (what)
        fail(j, arena_printf(j->a, "quorate %s %s, with status %d", line, what, ran.status), ran.output);
    return ran;
}

static int run_to_end(struct judge *j, const char *what) {
    int status = call(j, arena_printf(j->a, "run %s --yes", what)).status;
    if (status == killed || status == paused)
        status = call(j, status == killed ? "resume last --yes" : "resume last --yes --done gate").status;
    const bool has_prompt = !strncmp(j->trial.name, "prompt:", 7);
    if (status == paused)
        status = call(j, has_prompt ? "resume last --yes --answer t=x" : "resume last --yes --done t").status;
    if (status && j->trial.must_succeed)
        fail(j, "the run has not ended", call(j, "show last").output);
    const struct ran journal = RUN(j->a, "sh", "-c", "cat journal.db* | grep -ac " SECRET);
    if (!journal.status)
        fail(j, "the journal has a secret", "");
    return status;
}

/* ---- comparing the plan with the records ---- */

static const struct val *read_records(struct arena *a) {
    struct val *records = val_list_new(a);
    const char *text = val_cstr(kit_read(a, getenv("RECORD_LOG")));
    for (size_t len; text && *text; text += len + 1) {
        len = strcspn(text, "\n");
        const struct val *pair = kit_parse(a, arena_strndup(a, text, len));
        val_list_add(a, records, val_with_bytes(a, val_at(pair, 0), val_at(pair, 1)));
    }
    return records;
}

/* Whether two JSON values are equal wherever the plan names a value. */
static bool json_agrees(const struct val *planned, const struct val *got) {
    if (val_unknown_provider(planned) || (val_cstr(planned) && strstr(val_cstr(planned), "***")))
        return got != NULL;
    if (!got || !val_len(planned) || planned->kind != got->kind || val_len(planned) != val_len(got))
        return got && val_equal(planned, got) && (got->is_digits || !planned->is_digits);
    for (size_t i = 0; i < val_len(planned); i++) {
        const struct val_pair *p = planned->kind == VAL_MAP ? &planned->map.pairs[i] : NULL;
        if (!(p ? json_agrees(p->val, val_get(got, p->key)) : json_agrees(val_at(planned, i), val_at(got, i))))
            return false;
    }
    return true;
}

/* `got` is a text that a program has received, or NULL. */
static bool text_agrees(struct arena *a, const struct val *planned, const struct val *got) {
    if (val_is_null(planned) || !got)
        return val_is_null(planned) && (!got || !got->string.len);
    if (val_cstr(planned) && strstr(val_cstr(planned), "***"))
        return strstr(val_cstr(got), SECRET) != NULL;
    if (val_cstr(planned))
        return val_equal(planned, got);
    return val_unknown_provider(planned) || json_agrees(planned, kit_parse(a, val_cstr(got)));
}

static bool words_agree(struct arena *a, const struct val *planned, const struct val *got) {
    for (size_t i = 0; i < val_len(planned); i++)
        if (val_unknown_provider(val_at(planned, i))) /* it can become several words */
            return true;
        else if (!text_agrees(a, val_at(planned, i), val_at(got, i)))
            return false;
    return val_len(planned) == val_len(got);
}

static bool command_agrees(struct arena *a, const struct val *with, const struct val *record) {
    static const char *const keys[] = {"on", "become", "stdin"};
    const struct val *env = val_get(with, "env"), *cwd = val_get(with, "cwd");
    bool agrees = words_agree(a, command_words(with), val_get(record, "command"));
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++)
        agrees &= text_agrees(a, val_get(with, keys[i]), val_get(record, keys[i]));
    agrees &= text_agrees(a, cwd ? cwd : val_str(a, "trial"), val_get(record, "cwd"));
    if (val_unknown_provider(env))
        return agrees;
    for (size_t i = 0; i < val_len(env); i++)
        agrees &= text_agrees(a, env->map.pairs[i].val, val_get(val_get(record, "env"), env->map.pairs[i].key));
    return agrees && val_len(env) == val_len(val_get(record, "env"));
}

/* Returns the name of the step in a line of the plan that sends something to the recorder, or NULL. */
static const char *tag_of(const struct val *with) {
    const char *url = val_get_str(with, "url", NULL), *program = val_cstr(val_at(command_words(with), 0));
    if (url)
        return strrchr(url, '/') + 1;
    const char *tag = program && !strcmp(program, "record") ? val_cstr(val_at(command_words(with), 1)) : NULL;
    return tag && strcmp(tag, "--kill") != 0 ? tag : NULL;
}

static bool has_tag(const struct val *record, const char *tag) {
    const char *own = val_get_str(record, "path", val_cstr(val_at(val_get(record, "command"), 1)));
    return tag && own && !strcmp(own, tag);
}

static bool line_agrees(struct arena *a, const struct val *with, const struct val *record) {
    if (!has_tag(record, tag_of(with)))
        return false;
    return val_get(with, "url") ? text_agrees(a, val_get(with, "body"), val_get(record, "body"))
        : command_agrees(a, with, record);
}

static void judge_records(struct judge *j, const struct val *lines) {
    for (size_t i = 0; i < val_len(j->records); i++) {
        const struct val *record = val_at(j->records, i), *named = NULL;
        bool is_planned = false;
        for (size_t k = 0; k < val_len(lines); k++) {
            const struct val *with = val_get(val_at(lines, k), "with");
            named = has_tag(record, tag_of(with)) ? with : named;
            is_planned |= line_agrees(j->a, with, record);
        }
        compared += named != NULL;
        if (named && !is_planned)
            fail(j, "the run differs from the plan",
                arena_printf(j->a, "plan: %s\nrun:  %s", kit_json(j->a, named), kit_json(j->a, record)));
    }
}

static void judge_line(struct judge *j, const struct val *line, bool is_complete) {
    const struct val *with = val_get(line, "with"), *json = val_get(with, "json");
    const bool is_due = is_complete && j->trial.must_succeed && !strcmp(val_get_str(line, "will", ""), "run");
    const bool is_copy = !strcmp(val_get_str(line, "uses", ""), "host.copy");
    const struct val *file = is_copy ? kit_read(j->a, val_get_str(with, "dest", "")) : NULL;
    bool has_run = !tag_of(with);
    for (size_t i = 0; i < val_len(j->records); i++)
        has_run |= line_agrees(j->a, with, val_at(j->records, i));
    if (is_due && !has_run)
        fail(j, "a planned step has not run", kit_json(j->a, line));
    compared += file != NULL;
    if (file && !(json ? json_agrees(json, kit_parse(j->a, val_cstr(file))) : text_agrees(j->a, val_get(with, "content"), file)))
        fail(j, "a file differs from the plan", arena_printf(j->a, "plan: %s\nfile: %s", kit_json(j->a, with), val_cstr(file)));
}

/* The plan and the run could change a value in the same way. So the steps `echo_…` are also compared with their source. */
static void judge_echo(struct judge *j, bool is_complete) {
    const struct val *file = kit_read(j->a, "echo_copy.file");
    size_t n = file != NULL;
    if (file && !json_agrees(j->trial.sent, kit_parse(j->a, val_cstr(file))))
        fail(j, "copy has changed a value", val_cstr(file));
    for (size_t i = 0; i < val_len(j->records); i++) {
        const struct val *record = val_at(j->records, i);
        const bool is_request = has_tag(record, "echo_http"), has_bytes = has_tag(record, "echo_bytes");
        n += is_request || has_bytes;
        if ((is_request && !json_agrees(j->trial.sent, kit_parse(j->a, val_get_str(record, "body", "")))) ||
            (has_bytes && !val_equal(val_get(record, "stdin"), kit_read(j->a, "bytes"))))
            fail(j, "a step has changed a value", kit_json(j->a, record));
    }
    if (is_complete && n != 3)
        fail(j, "the steps echo_… have not each run once", kit_json(j->a, j->records));
}

/* ---- trials ---- */

static void judge_trial(struct judge *j) {
    if (call(j, "check r.yaml").status)
        return;
    (void)call(j, "test r.yaml --update");
    (void)call(j, kit_below(2) ? "plan r.yaml --inputs inputs.yaml" : "plan r.yaml --inputs inputs.yaml -v");
    const struct ran plan = call(j, "plan r.yaml --inputs inputs.yaml -o json --out saved.json");
    const bool is_complete = !run_to_end(j, !plan.status && kit_below(2) ? "saved.json" : "r.yaml --inputs inputs.yaml");
    const struct val *lines = val_get(kit_parse(j->a, strchr(plan.stdout_only, '\n')), "lines"); /* after the version */
    if (!plan.status && !val_len(lines))
        fail(j, "the plan has no lines", plan.output);
    complete_runs += is_complete;
    j->records = read_records(j->a);
    judge_records(j, lines);
    for (size_t i = 0; i < val_len(lines); i++)
        judge_line(j, val_at(lines, i), is_complete);
    judge_echo(j, is_complete);
}

static bool run_trial(const char *quorate, const char *top, long seed, const char *port) {
    struct judge j = {.a = arena_new(), .quorate = quorate};
    if (chdir(top) || RUN(j.a, "rm", "-rf", "trial", "log").status || mkdir("trial", 0700) || chdir("trial"))
        exit(2);
    j.trial = make_trial(j.a, (uint64_t)seed, port);
    judge_trial(&j);
    if (j.fault) {
        printf("not ok - SEED=%ld, %s\n", seed, j.trial.name);
        kit_comment(j.fault);
        kit_comment(val_cstr(kit_read(j.a, "r.yaml")));
    }
    arena_free(j.a);
    return !j.fault;
}

/* Returns the port. The server ends with this process, because its standard input ends. */
static const char *start_server(struct arena *a) {
    int to[2], from[2];
    char *port = arena_array(a, char, 16);
    if (pipe(to) || pipe(from))
        exit(2);
    if (!fork()) {
        dup2(to[0], 0);
        dup2(from[1], 1);
        close(to[1]);
        execlp("record", "record", "--serve", (char *)NULL);
        _exit(2);
    }
    close(from[1]);
    if (fcntl(to[1], F_SETFD, FD_CLOEXEC) || read(from[0], port, 15) <= 0)
        exit(2);
    port[strcspn(port, "\n")] = 0;
    return port;
}

int main(int argc, char **argv) {
    struct arena *a = arena_new();
    char *top = arena_printf(a, "%s/values.XXXXXX", getenv("TMPDIR") ? getenv("TMPDIR") : "/tmp");
    if (argc != 3 || !mkdtemp(top))
        return 2;
    setenv("PATH", arena_printf(a, "%s:%s:%s", argv[2], path_dir(a, argv[0]), getenv("PATH")), 1);
    setenv("RECORD_LOG", arena_printf(a, "%s/log", top), 1);
    setenv("TRIAL_SECRET", SECRET, 1);
    const char *missing = make_missing_key(), *port = start_server(a);
    printf("%s - make.c can build a step with each key%s%s\n", missing ? "not ok" : "ok",
        missing ? ": add " : "", missing ? missing : "");
    const long first = kit_number("SEED", 1), trials = missing ? 0 : kit_number("QUORATE_TRIALS", 3 * (long)make_pairs());
    long failures = 0, seed = first;
    for (; seed < first + trials && failures < 20; seed++)
        failures += !run_trial(argv[1], top, seed, port);
    failures += trials >= 3 && !compared;
    printf("%s - values stay what they are\n", failures ? "not ok" : "ok");
    printf("# %ld trials from SEED=%ld: %zu complete runs, %zu comparisons with a plan\n", seed - first, first, complete_runs,
        compared);
    if (getenv("KEEP"))
        printf("# the last trial is in %s\n", top);
    else if (!chdir(top))
        (void)RUN(a, "rm", "-rf", top);
    arena_free(a);
    return missing || failures;
}
